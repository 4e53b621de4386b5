#include "storage/state/views/record_patch.hpp"

#include "protocol/base/blake2b.hpp"
#include "protocol/model/record_fields.hpp"
#include "storage/state/quota/record_bytes.hpp"

#include <set>

namespace praetor::storage {
namespace patch_format {
namespace {

using model::archive::reader;
using model::archive::writer;

enum class step : std::uint8_t { put, erase_key, erase_hash };

// Encoding a longer value is little more than a copy of its text.
constexpr std::size_t retained_encoding_max = 4096;

template <class Record>
void transfer(writer& archive, const std::shared_ptr<const Record>& record) {
  fields(archive, *record);
}

template <class Record>
void transfer(reader& archive, std::shared_ptr<const Record>& record) {
  auto decoded = std::make_shared<Record>();
  fields(archive, *decoded);
  record = std::move(decoded);
}

// Both rules are optional at the end of a record.
void transfer_rules(writer& archive, const model::service_entry& entry) {
  const unsigned marks = (entry.priority ? 2 * (*entry.priority + 1U) : 0) +
                         (entry.is_held ? 1 : 0);
  if (marks != 0 || entry.location)
    archive.out.varint(marks);
  if (entry.location)
    in_order(archive, entry.location->region, entry.location->zone);
}

void transfer_rules(reader& archive, model::service_entry& entry) {
  auto marks = archive.in.at_end() ? 0 : archive.in.varint();
  entry.is_held = marks % 2 == 1;
  if (marks >= 2)
    entry.priority = static_cast<std::uint8_t>((marks / 2) - 1);
  if (archive.in.at_end())
    return;
  auto location = std::make_shared<model::locality>();
  in_order(archive, location->region, location->zone);
  entry.location = std::move(location);
}

void transfer(auto& archive, model::is_a<model::service_entry> auto& entry) {
  auto& [node, service, checks, location, is_held, local_priority] = entry;
  transfer(archive, node);
  transfer(archive, service);
  archive.list(checks,
               [](auto& inner, auto& check) { transfer(inner, check); });
  transfer_rules(archive, entry);
}

void transfer(auto& archive, model::is_a<model::listed_key> auto& key) {
  transfer(archive, key.entry);
  archive.maybe(key.limit, [](auto& inner, auto& limit) {
    auto& [ttl, end, renewed] = limit;
    in_order(inner, ttl, end, renewed);
  });
}

std::size_t memory_of(const auto& record) {
  return record_bytes(*record);
}

std::size_t memory_of(const model::listed_key& key) {
  return record_bytes(*key.entry);
}

std::size_t memory_of(const model::service_entry& entry) {
  auto bytes = memory_of(entry.node) + memory_of(entry.service);
  for (const auto& check : entry.checks)
    bytes += memory_of(check);
  return bytes;
}

// The estimate for the state includes indexes, which are as large as the JSON
// of a usual record. Long texts exist twice, once escaped or in Base64.
void set_sizes(model::listed_record& record, std::string_view encoded) {
  auto may_be_escaped = [](unsigned char byte) {
    return byte < '('
               ? byte != ' '
               : byte > '~' || byte == '<' || byte == '>' || byte == '\\';
  };
  auto growth = std::holds_alternative<model::listed_key>(record.value)
                    ? encoded.size() / 3
                    : 5 * static_cast<std::size_t>(
                              std::ranges::count_if(encoded, may_be_escaped));
  auto stored = std::visit([](const auto& value) { return memory_of(value); },
                           record.value);
  record.encoded_size = encoded.size();
  record.weight =
      listed_record_overhead + std::max(stored, (2 * encoded.size()) + growth);
}

std::string encode(const model::listed_record& record) {
  return model::archive::written([&](writer& archive) {
    archive.text(record.key);
    archive.number(record.value.index());
    std::visit([&](const auto& value) { transfer(archive, value); },
               record.value);
  });
}

// Returns null for malformed bytes.
model::listed_record_ptr decode(std::uint64_t hash, std::string_view bytes) {
  static const std::array<model::listed_value,
                          std::variant_size_v<model::listed_value>>
      blanks = {model::service_entry(), std::shared_ptr<const model::check>(),
                std::shared_ptr<const model::node>(), model::listed_key()};
  auto record = std::make_shared<model::listed_record>();
  reader archive{byte_reader(bytes)};
  archive.text(record->key);
  auto type = archive.in.varint();
  if (type >= blanks.size())
    return nullptr;
  record->value = blanks.at(type);
  std::visit([&](auto& value) { transfer(archive, value); }, record->value);
  if (archive.failed() || !archive.in.at_end())
    return nullptr;
  record->hash = hash;
  set_sizes(*record, bytes);
  return record;
}

void transfer_head(auto& archive, auto& list, auto& has_base) {
  auto& [query, index, digest] = list.identity;
  auto& [is_flat, is_pretty, shows_wan_addresses] = list.form;
  in_order(archive, query, index, digest, is_flat, is_pretty,
           shows_wan_addresses, has_base);
}

std::string begin_patch(const record_list& target, const bool has_base) {
  return model::archive::written(
      [&](writer& archive) { transfer_head(archive, target, has_base); });
}

byte_writer add_step(std::string& patch, step kind) {
  patch += static_cast<char>(kind);
  return byte_writer(patch);
}

void add_record(std::string& patch, const model::listed_record& record) {
  auto fields = add_step(patch, step::put);
  fields.u64(record.hash);
  if (record.encoded.empty())
    fields.bytes(encode(record));
  else
    fields.bytes(record.encoded);
}

// `record_for` takes a hash and an encoding. Returns false for malformed steps.
bool apply_steps(byte_reader& input, record_list& list,
                 const auto& record_for) {
  std::set<std::uint64_t> erased;
  while (!input.at_end()) {
    auto kind = static_cast<step>(input.u8());
    if (kind == step::erase_key) {
      list.erase(input.bytes());
    } else if (kind == step::erase_hash) {
      erased.insert(input.u64());
    } else {
      auto hash = input.u64();
      auto record = record_for(hash, input.view());
      if (kind != step::put || !record)
        return false;
      list.put(record);
    }
  }
  if (!erased.empty())
    record_list(list).each([&](const auto& record) {
      if (erased.contains(record->hash))
        list.erase(record->key);
    });
  return !input.failed();
}

} // namespace
} // namespace patch_format

std::uint64_t short_hash(std::string_view bytes) {
  return byte_reader(blake2b_256(bytes)).u64();
}

model::listed_record_ptr make_listed_record(std::string key,
                                            model::listed_value value) {
  auto record = std::make_shared<model::listed_record>();
  record->key = std::move(key);
  record->value = std::move(value);
  const auto bytes = patch_format::encode(*record);
  record->hash = short_hash(bytes);
  patch_format::set_sizes(*record, bytes);
  if (bytes.size() <= patch_format::retained_encoding_max)
    record->encoded = bytes; // the copy has no spare capacity
  return record;
}

std::string make_patch(const record_list* base, const record_list& target) {
  constexpr std::size_t step_overhead = 16;
  auto patch = patch_format::begin_patch(target, base != nullptr);
  if (base == nullptr)
    patch.reserve(patch.size() + target.encoded_size +
                  (target.size() * step_overhead));
  target.each_change_since(base, [&](const auto& before, const auto& after) {
    if (after)
      patch_format::add_record(patch, *after);
    else
      add_step(patch, patch_format::step::erase_key).bytes(before->key);
  });
  return patch;
}

std::string make_inventory(const model::record_set& list) {
  std::string hashes;
  list.each([&](const auto& record) { byte_writer(hashes).u64(record->hash); });
  return hashes;
}

std::string make_patch_for_inventory(std::string_view inventory,
                                     const record_list& target) {
  std::vector<std::uint64_t> held;
  for (byte_reader input(inventory); !input.at_end();)
    held.push_back(input.u64());
  std::ranges::sort(held);
  std::vector<bool> is_current(held.size());
  auto patch = patch_format::begin_patch(target, true);
  target.each([&](const auto& record) {
    auto found = std::ranges::lower_bound(held, record->hash);
    if (found != held.end() && *found == record->hash)
      is_current[static_cast<std::size_t>(found - held.begin())] = true;
    else
      patch_format::add_record(patch, *record);
  });
  for (std::size_t i = 0; i < held.size(); ++i)
    if (!is_current[i])
      add_step(patch, patch_format::step::erase_hash).u64(held[i]);
  return patch;
}

result<model::record_set_ptr>
record_pool::apply(const model::record_set_ptr& base,
                   std::string_view patch) const {
  constexpr const char* malformed = "the server sent malformed records";
  model::archive::reader archive{byte_reader(patch)};
  record_list head;
  bool has_base = false;
  patch_format::transfer_head(archive, head, has_base);
  if (archive.failed())
    return fail(errc::corrupt, malformed);
  if (base && base->identity.digest == head.identity.digest &&
      base->form == head.form)
    return base;
  if (auto known = lists_.find(head.identity); known != lists_.end())
    return known->second.item;
  auto list = has_base && base ? as_list(*base) : record_list();
  auto record_for = [&](std::uint64_t hash, std::string_view bytes) {
    auto known = records_.find(hash);
    return known != records_.end() &&
                   known->second.item->key == byte_reader(bytes).view()
               ? known->second.item
               : patch_format::decode(hash, bytes);
  };
  if (!patch_format::apply_steps(archive.in, list, record_for))
    return fail(errc::corrupt, malformed);
  if (list.identity.digest != head.identity.digest)
    return fail(has_base ? errc::conflict : errc::corrupt, malformed);
  list.identity = head.identity;
  list.form = head.form;
  return model::record_set_ptr(std::make_shared<record_list>(std::move(list)));
}

void record_pool::replace(const model::record_set_ptr& previous,
                          const model::record_set_ptr& next) {
  if (previous == next)
    return;
  if (next)
    ++lists_.insert({next->identity, {next}}).first->second.views;
  if (previous && --lists_.at(previous->identity).views == 0)
    lists_.erase(previous->identity);
  auto count = [&](const auto& before, const auto& after) {
    if (after &&
        ++records_.insert({after->hash, {after}}).first->second.views == 1)
      weight_ += after->weight;
    if (before && --records_.at(before->hash).views == 0)
      weight_ -= records_.extract(before->hash).mapped().item->weight;
  };
  if (next)
    next->each_change_since(previous.get(), count);
  else
    previous->each(
        [&](const auto& record) { count(record, model::listed_record_ptr()); });
}

} // namespace praetor::storage
