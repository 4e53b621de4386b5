#include "storage/state/history/change_summary.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

// Deeper folders are not indexed, which bounds the work for a long key.
constexpr std::size_t summary_folder_bytes_max = 128;

} // namespace

std::size_t change_summary::bit_of(std::string_view name) {
  return std::hash<std::string_view>()(name) % name_bits;
}

void change_summary::add_key(std::string_view key) {
  names_.set(bit_of(key));
  for (auto slash = key.find('/'); slash < summary_folder_bytes_max;
       slash = key.find('/', slash + 1))
    names_.set(bit_of(key.substr(0, slash)));
}

void change_summary::add(const model::change& change) {
  kinds_.set(static_cast<std::size_t>(change.kind));
  if (change.kind == model::change_kind::key) {
    add_key(change.any<model::kv_entry>().key);
    return;
  }
  auto [node, service, old_service] = model::subjects_of(change);
  for (const auto* name : {node, service, old_service})
    if (name != nullptr)
      names_.set(bit_of(model::fold(*name)));
}

bool change_summary::may_match(const model::change_filter& filter) const {
  PRAETOR_ASSERT(kinds_.any());
  auto has_kind = [&](model::change_kind kind) {
    return kinds_[static_cast<std::size_t>(kind)];
  };
  auto has_name = [&](std::string_view name) { return names_[bit_of(name)]; };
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
