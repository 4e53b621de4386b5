#include "storage/state/history/change_summary.hpp"

#include "protocol/base/bytes.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

// Deeper folders are not indexed, which bounds the work for a long key.
constexpr std::size_t summary_folder_bytes_max = 128;

std::uint64_t kind_bit(model::change_kind kind) {
  return std::uint64_t{1} << static_cast<unsigned>(kind);
}

} // namespace

// Summaries are stored in files, so the hash must be the same in every build.
void change_summary::add_name(std::string_view name) {
  auto bit = crc32c(name) % name_bits;
  names_[bit / word_bits] |= std::uint64_t{1} << (bit % word_bits);
}

bool change_summary::may_have(std::string_view name) const {
  auto bit = crc32c(name) % name_bits;
  return ((names_[bit / word_bits] >> (bit % word_bits)) & 1) != 0;
}

void change_summary::add_key(std::string_view key) {
  add_name(key);
  for (auto slash = key.find('/'); slash < summary_folder_bytes_max;
       slash = key.find('/', slash + 1))
    add_name(key.substr(0, slash));
}

void change_summary::add(const model::change& change) {
  kinds_ |= kind_bit(change.kind);
  if (change.kind == model::change_kind::key) {
    add_key(change.any<model::kv_entry>().key);
    return;
  }
  auto [node, service, old_service] = model::subjects_of(change);
  for (const auto* name : {node, service, old_service})
    if (name != nullptr)
      add_name(model::fold(*name));
}

bool change_summary::may_match(const model::change_filter& filter) const {
  auto has_kind = [&](model::change_kind kind) {
    return (kinds_ & kind_bit(kind)) != 0;
  };
  auto has_name = [&](std::string_view name) { return may_have(name); };
  auto has_prefix = [&](std::string_view prefix) {
    auto slash = prefix.rfind('/', summary_folder_bytes_max - 1);
    return has_kind(model::change_kind::key) &&
           (slash == std::string_view::npos ||
            has_name(prefix.substr(0, slash)));
  };
  if (filter.key)
    return has_name(*filter.key);
  if (has_kind(model::change_kind::restore))
    return true;
  if (!filter.kinds.empty() && std::ranges::none_of(filter.kinds, has_kind))
    return false;
  return !filter.has_names() ||
         std::ranges::any_of(filter.prefixes, has_prefix) ||
         std::ranges::any_of(filter.services, has_name) ||
         std::ranges::any_of(filter.nodes, has_name);
}

} // namespace praetor::storage
