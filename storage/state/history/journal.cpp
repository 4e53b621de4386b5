#include "storage/state/history/journal.hpp"

#include "storage/state/history/change_block.hpp"
#include "storage/state/history/change_records.hpp"

#include <algorithm>
#include <map>

namespace praetor::storage {
namespace {

// One more change is dropped at once for each so many bytes of the bounds.
constexpr std::uint64_t bytes_per_dropped_change = 1024;

// Without a disk, memory limits are percentages of the size limit. A journal
// that is smaller than the default may use as much memory as the default.
std::uint64_t memory_percent(const journal_bounds& bounds) {
  return std::max(bounds.bytes, journal_bounds().bytes) / 100;
}

// 44 MiB by default, so that changes which compress to a quarter reach the
// size limit first.
std::uint64_t recent_memory_max(const journal_bounds& bounds) {
  return std::min(bounds.bytes / 4 * 3, 22 * memory_percent(bounds));
}

// 10 MiB by default.
std::uint64_t older_memory_max(const journal_bounds& bounds) {
  return std::min(bounds.bytes / 4, 5 * memory_percent(bounds));
}

// Superseded output-only updates get another 2%, which is 4 MiB by default.
std::uint64_t output_memory_max(const journal_bounds& bounds) {
  return bounds.bytes / 100 * 2;
}

bool exceeds_bounds(const key_versions& older, const journal_bounds& bounds) {
  return older.bytes() > bounds.bytes / 4 ||
         (!bounds.has_disk && older.memory() > older_memory_max(bounds));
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
  set_bounds(bounds);
}

std::uint64_t journal::capacity() const {
  return bounds_.has_disk ? bounds_.bytes / 4 * 3 : recent_memory_max(bounds_);
}

void journal::set_bounds(const journal_bounds& chosen) {
  bounds_ = chosen;
  recent_.set_block_weight(chosen.block_weight);
}

std::uint64_t journal::memory() const {
  auto memory = recent_.memory() + older_.memory() + outputs_.memory();
  for (std::size_t i = 0; i < recent_.block_count(); ++i)
    memory += recent_.block(i).memory() - recent_.block(i).initial_memory();
  return memory;
}

void journal::drop_unreadable() {
  while (has_unreadable())
    drop_lost(recent_.unreadable_through());
}

// The older versions go too. With a gap after them, a read at an index in the
// gap would return an outdated value.
void journal::drop_lost(modify_index index) {
  PRAETOR_ASSERT(is_kept_);
  lost_through_ = std::max(lost_through_, index);
  begins_after_ = std::max(begins_after_, std::min(index, last_index_));
  recent_.drop_through(begins_after_);
  outputs_.drop_through(begins_after_);
  older_ = {};
  PRAETOR_ASSERT(size() == 0 || recent_.oldest(0).change.index > index);
}

void journal::begin(modify_index after, key_versions older) {
  end();
  is_kept_ = true;
  begins_after_ = last_index_ = after;
  older_ = std::move(older);
}

bool journal::begins_with_restore() const {
  bool is_restore = false;
  recent_.each_after(begins_after_, {}, [&](const model::change& first) {
    is_restore = first.kind == model::change_kind::restore &&
                 first.index == begins_after_ + 1;
    return false;
  });
  return is_restore;
}

void journal::append(model::change one) {
  // The first changes of a large command may have left before its last come.
  PRAETOR_ASSERT(is_kept_ && one.index >= last_index_);
  last_index_ = one.index;
  last_time_ = one.at;
  auto bytes_before = recent_.bytes();
  auto memory_before = recent_.memory();
  if (one.kind == model::change_kind::check && one.before)
    outputs_.supersede(*one.old<model::check>(), output_memory_max(bounds_));
  if (!is_output_only(one))
    recent_.append(std::move(one));
  else if (one.index > begins_after_)
    outputs_.add(std::move(one));
  trim(bytes_before, memory_before);
  drop_unreadable();
}

bool journal::erase_values(const std::string& key,
                           const model::kv_entry* current) {
  auto erase = [&](record_ptr& version, const model::kv_entry* kept) {
    const auto* entry = static_cast<const model::kv_entry*>(version.get());
    if (!entry || has_hidden_value(*entry) || (kept && *entry == *kept))
      return false;
    version = without_value(*entry);
    return true;
  };
  bool is_known = false;
  auto edit = [&](model::change& one) {
    if (one.kind != model::change_kind::key)
      return false;
    is_known = true;
    bool is_edited = erase(one.before, nullptr);
    return erase(one.after, current) || is_edited;
  };
  recent_.rewrite({.key = key}, edit);
  auto versions = older_.find(key);
  std::vector<const model::change*> edited;
  for (auto& version : versions) {
    edit(version);
    edited.push_back(&version);
  }
  if (!edited.empty())
    older_.add(edited, edited.size());
  drop_unreadable();
  return is_known;
}

// Output-only updates come last among the changes of their index.
void journal::each_after(modify_index index, const model::change_filter& filter,
                         const change_visitor& visit) const {
  auto outputs = outputs_.find_after(index, filter);
  auto next = outputs.begin();
  auto visit_outputs_before = [&](modify_index end) {
    while (next != outputs.end() && (*next)->index < end)
      if (!visit(**next++))
        return false;
    return true;
  };
  if (recent_.each_after(index, filter, [&](const model::change& change) {
        return visit_outputs_before(change.index) && visit(change);
      }))
    visit_outputs_before(UINT64_MAX);
}

void journal::each_newest_first(modify_index index,
                                const model::change_filter& filter,
                                const change_visitor& visit) const {
  auto outputs = outputs_.find_after(index, filter);
  auto visit_outputs_from = [&](modify_index first) {
    for (; !outputs.empty() && outputs.back()->index >= first;
         outputs.pop_back())
      if (!visit(*outputs.back()))
        return false;
    return true;
  };
  if (recent_.each_newest_first(
          index, filter, [&](const model::change& change) {
            return visit_outputs_from(change.index) && visit(change);
          }))
    visit_outputs_from(0);
}

modify_index journal::index_before(wall_ns time) const {
  auto index = recent_.index_before(time);
  for (const auto* update : outputs_.find_after(index, {})) {
    if (update->at >= time)
      break;
    index = update->index;
  }
  return index;
}

bool journal::is_expired(std::size_t position) const {
  return position < size() && bounds_.age != span::max() &&
         last_time_ - recent_.oldest(position).change.at > bounds_.age.count();
}

// Drops in batches, and at least as many bytes as were just added. A journal
// that is far above its bounds, because they were lowered, shrinks gradually:
// one change never pays for all of it.
void journal::trim(std::uint64_t bytes_before, std::uint64_t memory_before) {
  auto step = std::clamp<std::size_t>(bounds_.bytes / bytes_per_dropped_change,
                                      1, block_changes_max);
  auto batch = [&] {
    return recent_.oldest_batch(step, recent_memory_max(bounds_) / 16);
  };
  auto older_before = older_.memory();
  // One expired change stays. It proves that the journal covers all of
  // `bounds_.age`: the times of dropped changes are not stored.
  if (is_expired(1) && is_expired(batch()))
    drop_recent(batch());
  auto bytes_max = std::max(bounds_.bytes / 4 * 3, bytes_before);
  auto memory_max = bounds_.has_disk
                        ? UINT64_MAX
                        : std::max(recent_memory_max(bounds_), memory_before);
  while (size() > 1 &&
         (recent_.bytes() > bytes_max || recent_.memory() > memory_max))
    drop_recent(batch());
  for (std::size_t i = 0; exceeds_bounds(older_, bounds_) &&
                          (i < step || older_.memory() > older_before);
       ++i)
    older_.drop_oldest();
}

void journal::drop_recent(std::size_t count) {
  std::map<std::string_view, std::vector<const model::change*>> by_key;
  for (std::size_t i = 0; i < count; ++i) {
    const auto& [change, cost, weight] = recent_.oldest(i);
    dropped_bytes_ += weight;
    begins_after_ = change.index;
    if (change.kind == model::change_kind::key)
      by_key[key_of(change)].push_back(&change);
  }
  for (auto& [key, changes] : by_key)
    older_.add(changes, bounds_.versions);
  recent_.drop(count);
  outputs_.drop_through(begins_after_);
  if (dropped_bytes_ >
      std::min(recent_memory_max(bounds_) / 16, bounds_.block_weight)) {
    recent_.free_dropped();
    dropped_bytes_ = 0;
  }
}

key_versions journal::last_versions(
    const std::function<bool(const std::string&)>& is_selected) const {
  key_versions versions;
  // These versions take memory in addition to the journal's own.
  auto bounds = bounds_;
  bounds.has_disk = false;
  auto add = [&](const model::change& change) {
    if (change.kind == model::change_kind::key && is_selected(key_of(change)))
      versions.add(std::array{&change}, bounds_.versions);
    while (exceeds_bounds(versions, bounds))
      versions.drop_oldest();
    return true;
  };
  for (auto key = older_.first_key_from(""); key;
       key = older_.first_key_from(*key + '\0'))
    std::ranges::for_each(older_.find(*key), add);
  recent_.each_after(0, {.kinds = {model::change_kind::key}}, add);
  return versions;
}

void journal::restore_older(const model::change& version) {
  PRAETOR_ASSERT(is_kept_ && size() == 0);
  older_.add(std::array{&version}, bounds_.versions);
}

void journal::restore_block(block_ptr block) {
  PRAETOR_ASSERT(is_kept_ && block->header().last_index >= last_index_);
  last_index_ = block->header().last_index;
  recent_.append(std::move(block));
}

void journal::restore_superseded(const model::check& version) {
  outputs_.supersede(version, UINT64_MAX);
}

void journal::check_invariants() const {
  PRAETOR_ASSERT(is_kept_ || size() == 0);
  auto last = begins_after_;
  each_after(0, {}, [&](const model::change& change) {
    PRAETOR_ASSERT(change.index >= last);
    PRAETOR_ASSERT(change.before || change.after ||
                   change.kind == model::change_kind::restore);
    last = change.index;
    return true;
  });
  PRAETOR_ASSERT(last <= last_index_);
  recent_.check_invariants();
  older_.check_invariants(begins_after_);
}

} // namespace praetor::storage
