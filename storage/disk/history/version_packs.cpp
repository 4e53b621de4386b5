#include "storage/disk/history/version_packs.hpp"

#include "storage/disk/snapshot_file.hpp"

#include <climits>

namespace praetor::storage {
namespace {

// A pack ends with the key that takes it beyond this size.
constexpr std::size_t pack_bytes = std::size_t{256} << 10;

void write_packed_version(model::archive::writer& out,
                          const model::change& version) {
  PRAETOR_ASSERT(version.kind == model::change_kind::key);
  out.number(version.index);
  out.wide(version.at);
  out.flag(version.by != nullptr);
  if (version.by)
    encode_author(out, *version.by);
  out.flag(version.after != nullptr);
  encode_record(out, version.kind, &version.any<model::kv_entry>());
}

void read_packed_version(model::archive::reader& in, model::change& version) {
  in.number(version.index);
  in.wide(version.at);
  if (in.in.boolean())
    version.by = decode_author(in);
  auto& record = in.in.boolean() ? version.after : version.before;
  record = decode_record(in, model::change_kind::key);
}

bool is_key_selected(std::string_view bits, std::size_t position) {
  auto byte = position / CHAR_BIT;
  return byte < bits.size() && (bits[byte] & (1 << (position % CHAR_BIT))) != 0;
}

std::string live_key_bits(const std::vector<std::weak_ptr<const void>>& keys) {
  std::vector<unsigned char> bits((keys.size() + CHAR_BIT - 1) / CHAR_BIT);
  for (std::size_t i = 0; i < keys.size(); ++i)
    if (!keys[i].expired())
      bits[i / CHAR_BIT] |= static_cast<unsigned char>(1U << (i % CHAR_BIT));
  return {bits.begin(), bits.end()};
}

} // namespace

result<pack_selection> pack_selection::find(extent_files& files,
                                            std::string_view reference) {
  byte_reader in(reference);
  auto stored = files.find(in.view());
  if (!stored)
    return stored.failure();
  return pack_selection{*std::move(stored), in.bytes()};
}

std::string pack_selection::reference() const {
  return model::archive::written([&](model::archive::writer& out) {
    out.text(pack->reference());
    out.text(key_bits);
  });
}

result<std::vector<model::change>> pack_selection::read() const {
  auto bytes = pack->read();
  if (!bytes)
    return bytes.failure();
  model::archive::reader in{byte_reader(*bytes)};
  std::vector<model::change> versions;
  for (std::size_t key = 0; !in.in.at_end(); ++key) {
    auto count_before = versions.size();
    in.list(versions, read_packed_version);
    if (in.failed())
      return pack->report_invalid();
    if (!is_key_selected(key_bits, key))
      versions.resize(count_before);
  }
  return versions;
}

// Forgets the stored keys that have changed. Returns the others, sorted.
std::vector<const void*>
version_packs::retain_current(const key_versions& versions) {
  std::vector<const void*> current;
  versions.each_key([&](const std::string&, const record_ptr& identity) {
    current.push_back(identity.get());
  });
  std::ranges::sort(current);
  std::vector<const void*> unchanged;
  for (auto& stored : packs_)
    for (auto& key : stored.keys) {
      auto identity = key.lock();
      if (std::ranges::binary_search(current, identity.get()))
        unchanged.push_back(identity.get());
      else
        key.reset();
    }
  PRAETOR_ASSERT(unchanged.size() <= current.size());
  std::erase_if(packs_, [](const pack& stored) {
    return std::ranges::all_of(stored.keys,
                               [](const auto& key) { return key.expired(); });
  });
  std::ranges::sort(unchanged);
  return unchanged;
}

status version_packs::append_changed(const key_versions& versions) {
  auto unchanged = retain_current(versions);
  std::string bytes;
  std::vector<std::weak_ptr<const void>> keys;
  std::uint64_t unsynced = 0;
  auto append_pack = [&]() -> status {
    PRAETOR_ASSERT(!keys.empty());
    unsynced += bytes.size();
    auto stored = writer_.append(bytes);
    if (!stored)
      return stored.failure();
    bytes.clear();
    packs_.push_back({*std::move(stored), std::exchange(keys, {})});
    if (unsynced < snapshot_sync_bytes)
      return {};
    unsynced = 0;
    return writer_.sync();
  };
  status ok;
  versions.each_key([&](const std::string& key, const record_ptr& identity) {
    if (!ok || std::ranges::binary_search(unchanged, identity.get()))
      return;
    model::archive::append(bytes, [&](model::archive::writer& out) {
      out.list(versions.find(key), write_packed_version);
    });
    keys.push_back(identity);
    if (bytes.size() >= pack_bytes)
      ok = append_pack();
  });
  if (ok && !keys.empty())
    ok = append_pack();
  return ok ? writer_.sync() : ok;
}

result<std::vector<pack_selection>>
version_packs::save(const key_versions& versions) {
  // Outdated versions accumulate until everything is written to a new file.
  if (writer_.rotate(versions.memory() / 2 * 3))
    clear();
  if (auto ok = append_changed(versions); !ok) {
    clear();
    return ok.failure();
  }
  std::vector<pack_selection> selections;
  selections.reserve(packs_.size());
  for (const auto& [stored, keys] : packs_)
    selections.push_back({stored, live_key_bits(keys)});
  return selections;
}

} // namespace praetor::storage
