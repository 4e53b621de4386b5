#include "storage/state/journal.hpp"

#include "protocol/base/bytes.hpp"
#include "protocol/model/acl/acl_archive.hpp"
#include "protocol/model/change_types.hpp"
#include "protocol/model/mesh/mesh_change.hpp"
#include "protocol/model/query_fields.hpp"
#include "protocol/model/record_fields.hpp"

#include <algorithm>
#include <map>

namespace praetor::storage {
namespace {

// A shared record has a counter beside it, and texts have memory of their own.
constexpr std::uint64_t allocation_bytes = 40;
// A leaf of a radix tree, and its share of the forks above it.
constexpr std::uint64_t tree_place_bytes = 160;
// Among so many of the last changes, one with the same author is looked for.
constexpr std::size_t authors_near = 8;

// One more change is dropped at once for each so many bytes of the bounds.
constexpr std::uint64_t bytes_per_dropped_change = 1024;

// The least that the texts of a record take, each in a block of its own.
constexpr std::uint64_t usual_text_bytes = 256;

template <class T>
std::uint64_t bytes_behind(const rare<T>& field) {
  return field ? sizeof(T) + allocation_bytes : 0;
}

template <class Record>
std::uint64_t encoded_bytes(const Record& x) {
  return model::archive::written([&](auto& out) { fields(out, x); }).size();
}
std::uint64_t encoded_bytes(const model::config_entry& x) {
  return model::encode_entry(x).size();
}
std::uint64_t encoded_bytes(const model::intention& x) {
  return model::encode_intention(x).size();
}

// The memory that a record points to.
std::uint64_t bytes_behind(const model::kv_entry& x) {
  return x.key.size() + x.value.size() + bytes_behind(x.session);
}
std::uint64_t bytes_behind(const model::check& x) {
  return encoded_bytes(x) + bytes_behind(x.definition);
}
std::uint64_t bytes_behind(const model::service& x) {
  return std::max(usual_text_bytes, encoded_bytes(x)) + bytes_behind(x.proxy);
}
template <class Record>
std::uint64_t bytes_behind(const Record& x) {
  return std::max(usual_text_bytes, encoded_bytes(x));
}

template <class Record>
std::uint64_t record_bytes(const Record* record) {
  return record ? sizeof(Record) + 2 * allocation_bytes + bytes_behind(*record)
                : 0;
}

std::uint64_t version_bytes(model::change_kind kind, const void* record) {
  if (!record) // a restore has none, and no type
    return 0;
  return model::with_type(kind, [&](auto type) {
    using record_type = typename decltype(type)::type;
    return record_bytes(static_cast<const record_type*>(record));
  });
}

std::uint64_t cost_of(const model::change& one) {
  return sizeof(one) + version_bytes(one.kind, one.before.get());
}

// With the key's places in two trees, and a record that names a deleted key.
std::uint64_t cost_of(const std::string& key, const journal::versions& all) {
  auto bytes = sizeof(all) + 2 * (tree_place_bytes + key.size());
  for (auto& one : all)
    bytes += sizeof(one) + record_bytes(one.old<model::kv_entry>()) +
             record_bytes(one.now<model::kv_entry>());
  return bytes;
}

// Sorts by the oldest version.
std::string order_of(const std::string& key, const journal::versions& all) {
  PRAETOR_ASSERT(!all.empty());
  std::string text(sizeof(modify_index) + key.size(), '\0');
  put_u64(text.data(), __builtin_bswap64(all.front().index));
  key.copy(text.data() + sizeof(modify_index), key.size());
  return text;
}

const std::string& key_of(const model::change& one) {
  return one.any<model::kv_entry>().key;
}

} // namespace

std::uint64_t bytes_of(const model::change& one) {
  return version_bytes(one.kind, one.before.get()) +
         version_bytes(one.kind, one.after.get());
}

const model::roster& journal::roster() const {
  static const model::roster nobody;
  return roster_ ? *roster_ : nobody;
}

void journal::set_roster(model::roster now) {
  PRAETOR_ASSERT(is_kept_);
  roster_ = std::make_shared<const model::roster>(std::move(now));
}

void journal::end() {
  auto bounds = bounds_;
  *this = {};
  bounds_ = bounds;
}

void journal::begin(modify_index after) {
  end();
  is_kept_ = true;
  begins_after_ = after;
}

void journal::append(model::change one) {
  // The first changes of a large command may have left before its last come.
  PRAETOR_ASSERT(is_kept_ && one.index >= begins_after_);
  PRAETOR_ASSERT(size() == 0 || one.index >= at(size() - 1).index);
  for (std::size_t i = 1; one.by && i <= std::min(size(), authors_near); ++i)
    if (auto& known = at(size() - i).by; known && *known == *one.by) {
      one.by = known;
      break;
    }
  auto bytes_before = std::exchange(bytes_, bytes_ + cost_of(one));
  recent_.append(std::move(one));
  trim(bytes_before);
}

// The first position for which the test holds; it holds for all after it.
template <class Test>
std::size_t journal::first_where(Test test) const {
  std::size_t first = 0;
  auto last = size();
  while (first < last) {
    auto middle = first + (last - first) / 2;
    if (test(at(middle)))
      last = middle;
    else
      first = middle + 1;
  }
  return first;
}

std::size_t journal::position_after(modify_index index) const {
  return first_where([&](auto& one) { return one.index > index; });
}

modify_index journal::index_before(wall_ns time) const {
  auto first = first_where([&](auto& one) { return one.at >= time; });
  return first == 0 ? 0 : at(first - 1).index;
}

journal::versions_ptr journal::older_versions(std::string_view key) const {
  auto* found = older_.find(key);
  return found ? *found : nullptr;
}

// How many of the oldest changes go together: a quarter of the room at most,
// and never the newest.
std::size_t journal::oldest_batch(std::size_t count_max) const {
  PRAETOR_ASSERT(size() > 1);
  std::size_t count = 1;
  for (auto bytes = cost_of(at(0)); count < std::min(count_max, size() - 1);
       ++count) {
    bytes += cost_of(at(count));
    if (bytes > bounds_.bytes / 4)
      break;
  }
  return count;
}

// Drops in batches, and at least as many bytes as were just added. A journal
// that is far above its bounds, because they were lowered, shrinks gradually:
// one change never pays for all of it.
void journal::trim(std::uint64_t bytes_before) {
  auto step = std::clamp<std::size_t>(bounds_.bytes / bytes_per_dropped_change,
                                      1, recent_.chunk_size);
  auto older_before = older_bytes_;
  // One expired change stays. It proves that the journal covers all of
  // `bounds_.age`: the times of dropped changes are not stored.
  if (size() > step && at(size() - 1).at - at(step).at > bounds_.age.count())
    drop_recent(step);
  while (size() > 1 && bytes_ > bounds_.bytes / 4 * 3 && bytes_ > bytes_before)
    drop_recent(oldest_batch(step));
  for (std::size_t i = 0; older_bytes_ > bounds_.bytes / 4 &&
                          (i < step || older_bytes_ > older_before);
       ++i)
    drop_older();
}

void journal::drop_recent(std::size_t count) {
  // Changes of one index stay together, so that none is told without the rest.
  std::map<std::string_view, std::vector<const model::change*>> of_keys;
  for (std::size_t i = 0; i < count; ++i) {
    auto& one = at(i);
    auto bytes = cost_of(one);
    bytes_ -= bytes;
    dropped_bytes_ += bytes;
    begins_after_ = one.index;
    if (one.kind == model::change_kind::key && bounds_.versions > 0)
      of_keys[key_of(one)].push_back(&one);
  }
  for (auto& [key, some] : of_keys)
    add_older(some);
  recent_.drop(count);
  if (dropped_bytes_ > bounds_.bytes / 16) {
    recent_.free_dropped();
    dropped_bytes_ = 0;
  }
}

// `known` are the versions of the key so far.
void journal::set_older(const std::string& key, const versions_ptr& known,
                        versions kept) {
  bool keeps_place =
      known && !kept.empty() && known->front().index == kept.front().index;
  if (known)
    older_bytes_ -= cost_of(key, *known);
  if (known && !keeps_place)
    older_order_.erase(order_of(key, *known));
  if (kept.empty()) {
    older_.erase(key);
    return;
  }
  older_bytes_ += cost_of(key, kept);
  if (!keeps_place)
    older_order_.put(order_of(key, kept), true);
  older_.put(key, std::make_shared<const versions>(std::move(kept)));
}

void journal::add_older(std::span<const model::change* const> newer) {
  auto& key = key_of(*newer.front());
  auto room = std::max<std::uint64_t>(bounds_.versions, 1);
  newer = newer.last(std::min<std::size_t>(newer.size(), room));
  versions next;
  auto known = older_versions(key);
  if (known) {
    auto count = std::min<std::size_t>(known->size(), room - newer.size());
    next.reserve(count + newer.size());
    next.assign(known->end() - static_cast<std::ptrdiff_t>(count),
                known->end());
  }
  for (auto* version : newer) {
    PRAETOR_ASSERT(version->kind == model::change_kind::key);
    auto& added = next.emplace_back(*version);
    // The version before it is the one that was added before.
    added.before = nullptr;
    if (!added.after)
      added.before =
          std::make_shared<const model::kv_entry>(model::kv_entry{.key = key});
  }
  set_older(key, known, std::move(next));
}

void journal::drop_older() {
  std::string key;
  older_order_.each("", [&](const std::string& first, bool) {
    key = first.substr(sizeof(modify_index));
    return false;
  });
  auto known = older_versions(key);
  PRAETOR_ASSERT(known);
  set_older(key, known, {known->begin() + 1, known->end()});
}

void journal::restore_older(model::change version) {
  PRAETOR_ASSERT(is_kept_ && size() == 0);
  add_older(std::array{&std::as_const(version)});
}

void journal::check_invariants() const {
  PRAETOR_ASSERT(is_kept_ || size() == 0);
  std::uint64_t bytes = 0;
  auto last = begins_after_;
  for (std::size_t i = 0; i < size(); ++i) {
    auto& one = at(i);
    PRAETOR_ASSERT(one.index >= last && one.index > 0);
    PRAETOR_ASSERT(one.before || one.after ||
                   one.kind == model::change_kind::restore);
    last = one.index;
    bytes += cost_of(one);
  }
  PRAETOR_ASSERT(bytes == bytes_);
  std::uint64_t older = 0;
  older_.each("", [&](const std::string& key, const versions_ptr& known) {
    PRAETOR_ASSERT(known && !known->empty());
    for (auto& one : *known)
      PRAETOR_ASSERT(key_of(one) == key && one.index <= begins_after_);
    PRAETOR_ASSERT(older_order_.find(order_of(key, *known)));
    older += cost_of(key, *known);
    return true;
  });
  PRAETOR_ASSERT(older == older_bytes_);
  PRAETOR_ASSERT(older_order_.size() == older_.size());
}

} // namespace praetor::storage
