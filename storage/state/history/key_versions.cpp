#include "storage/state/history/key_versions.hpp"

#include "storage/state/history/change_records.hpp"

namespace praetor::storage {

enum class version_form : std::uint8_t { deleted, encoded, large };

namespace {

// A key's list, its leaves in two trees, and its share of their inner nodes.
constexpr std::uint64_t listed_key_bytes = 344;

std::uint64_t key_overhead(const std::string& key) {
  return listed_key_bytes + 2 * key.size();
}

// The part of a version that is needed to skip it.
struct version_frame {
  explicit version_frame(byte_reader& in)
      : index(in.varint()), cost(in.varint()),
        form(static_cast<version_form>(in.u8())), body(in.view()) {
    PRAETOR_ASSERT(!in.failed());
  }

  modify_index index;
  std::uint64_t cost;
  version_form form;
  std::string_view body;
};

std::string encode_version_body(const model::change& change,
                                version_form form) {
  return model::archive::written([&](model::archive::writer& out) {
    out.wide(change.at);
    out.flag(change.by != nullptr);
    if (change.by)
      encode_author(out, *change.by);
    if (form != version_form::encoded)
      return;
    out.text(change.now<model::kv_entry>()->value);
    encode_key_metadata(out, *change.now<model::kv_entry>(), change.index);
  });
}

// The caller adds a large record.
model::change decode_key_version(const std::string& key,
                                 const version_frame& frame) {
  model::archive::reader in{byte_reader(frame.body)};
  model::change change{.index = frame.index};
  in.wide(change.at);
  if (in.in.boolean())
    change.by = decode_author(in);
  auto entry = std::make_shared<model::kv_entry>(model::kv_entry{.key = key});
  if (frame.form == version_form::encoded) {
    in.text(entry->value);
    decode_key_metadata(in, *entry, frame.index);
    change.after = std::move(entry);
  } else if (frame.form == version_form::deleted) {
    change.before = std::move(entry);
  }
  PRAETOR_ASSERT(!in.failed() && in.in.at_end());
  return change;
}

} // namespace

struct key_versions::list {
  std::string frames;
  std::vector<record_ptr> large_records;
  std::uint64_t count = 0;
  std::uint64_t bytes = 0;
  std::uint64_t large_bytes = 0;

  std::uint64_t memory() const { return frames.size() + large_bytes; }
  modify_index oldest_index() const { return byte_reader(frames).varint(); }

  void append(const model::change& change) {
    PRAETOR_ASSERT(change.kind == model::change_kind::key);
    const auto* entry = change.after.get();
    auto form = version_form::deleted;
    std::uint64_t cost = sizeof(change) + sizeof(model::kv_entry);
    if (entry != nullptr) {
      form = is_large_record(change.kind, entry) ? version_form::large
                                                 : version_form::encoded;
      cost = sizeof(change) + version_bytes(change.kind, entry);
    }
    model::archive::append(frames, [&](model::archive::writer& out) {
      out.number(change.index);
      out.number(cost);
      out.small(form, version_form::large);
      out.text(encode_version_body(change, form));
    });
    if (form == version_form::large) {
      large_records.push_back(change.after);
      large_bytes += cost;
    }
    bytes += cost;
    ++count;
  }

  void retain_newest(std::uint64_t count_max) {
    byte_reader in(frames);
    for (; count > count_max; --count) {
      version_frame frame(in);
      bytes -= frame.cost;
      if (frame.form == version_form::large) {
        PRAETOR_ASSERT(!large_records.empty());
        large_records.erase(large_records.begin());
        large_bytes -= frame.cost;
      }
    }
    frames.erase(0, frames.size() - in.left());
  }
};

void key_versions::replace(const std::string& key, const list* previous,
                           list next) {
  if (previous != nullptr) {
    bytes_ -= key_overhead(key) + previous->bytes;
    memory_ -= key_overhead(key) + previous->memory();
    by_oldest_index_.erase(index_order_key(previous->oldest_index(), key));
  }
  if (next.count == 0) {
    PRAETOR_ASSERT(next.bytes == 0 && next.memory() == 0);
    by_key_.erase(key);
    return;
  }
  release_capacity(next.frames);
  bytes_ += key_overhead(key) + next.bytes;
  memory_ += key_overhead(key) + next.memory();
  by_oldest_index_.put(index_order_key(next.oldest_index(), key), true);
  by_key_.put(key, std::make_shared<const list>(std::move(next)));
}

void key_versions::add(std::span<const model::change* const> changes,
                       std::uint64_t count_max) {
  PRAETOR_ASSERT(!changes.empty());
  const auto& key = changes.front()->any<model::kv_entry>().key;
  changes = changes.last(std::min<std::size_t>(changes.size(), count_max));
  const auto* found = by_key_.find(key);
  const auto* previous = found != nullptr ? found->get() : nullptr;
  auto next = previous != nullptr ? *previous : list();
  next.retain_newest(count_max - changes.size());
  for (const auto* change : changes)
    next.append(*change);
  replace(key, previous, std::move(next));
}

void key_versions::drop_oldest() {
  std::string key;
  by_oldest_index_.each("", [&](const std::string& first, bool) {
    key = first.substr(sizeof(modify_index));
    return false;
  });
  const auto* found = by_key_.find(key);
  PRAETOR_ASSERT(found != nullptr);
  auto next = **found;
  next.retain_newest(next.count - 1);
  replace(key, found->get(), std::move(next));
}

std::vector<model::change> key_versions::find(const std::string& key) const {
  std::vector<model::change> versions;
  const auto* found = by_key_.find(key);
  if (found == nullptr)
    return versions;
  auto large_record = (*found)->large_records.begin();
  for (byte_reader in((*found)->frames); !in.at_end();) {
    version_frame frame(in);
    versions.push_back(decode_key_version(key, frame));
    if (frame.form == version_form::large)
      versions.back().after = *large_record++;
  }
  PRAETOR_ASSERT(versions.size() == (*found)->count);
  return versions;
}

std::optional<std::string>
key_versions::first_key_from(std::string_view from) const {
  std::optional<std::string> first;
  by_key_.each_from(from, [&](const std::string& key, const auto&) {
    first = key;
    return false;
  });
  return first;
}

void key_versions::each_key(
    const std::function<void(const std::string&, const record_ptr&)>& visit)
    const {
  by_key_.each("", [&](const std::string& key, const auto& versions) {
    visit(key, versions);
    return true;
  });
}

void key_versions::check_invariants(modify_index index_max) const {
  std::uint64_t bytes = 0;
  std::uint64_t memory = 0;
  by_key_.each("", [&](const std::string& key, const auto& versions) {
    PRAETOR_ASSERT(versions->count > 0 && find(key).back().index <= index_max);
    PRAETOR_ASSERT(
        by_oldest_index_.find(index_order_key(versions->oldest_index(), key)));
    bytes += key_overhead(key) + versions->bytes;
    memory += key_overhead(key) + versions->memory();
    return true;
  });
  PRAETOR_ASSERT(bytes == bytes_ && memory == memory_);
  PRAETOR_ASSERT(by_oldest_index_.size() == by_key_.size());
}

} // namespace praetor::storage
