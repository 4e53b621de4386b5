#include "storage/state/history/change_summary.hpp"

#include "protocol/base/bytes.hpp"

#include <algorithm>
#include <bit>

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

bool change_summary::may_have_prefix(std::string_view prefix) const {
  auto slash = prefix.rfind('/', summary_folder_bytes_max - 1);
  return slash == std::string_view::npos || may_have(prefix.substr(0, slash));
}

// Looks for the names that the rules grant. Only keys are indexed by prefix.
bool change_summary::may_have_readable(const model::authorizer& reader,
                                       model::resource resource) const {
  if (reader.allows_by_default())
    return reader.allows_reading_any(resource);
  const bool is_key = resource == model::resource::key;
  auto grants_name = [&](const std::string& name, model::access level) {
    return level >= model::access::read &&
           may_have(is_key ? name : model::fold(name));
  };
  auto grants_prefix = [&](const std::string& prefix, model::access level) {
    return level >= model::access::read && (!is_key || may_have_prefix(prefix));
  };
  using named = model::acl_rules::named;
  return reader.has_rule(resource, &named::prefixes, grants_prefix) ||
         reader.has_rule(resource, &named::exact, grants_name);
}

// A necessary condition for `model::hide_unreadable` to leave a change visible.
bool change_summary::may_show(const model::authorizer& reader,
                              model::change_kind kind) const {
  using enum model::change_kind;
  using model::access;
  using model::resource;
  // A token that may write a service sees all records imported from peers.
  auto sees_in_catalog = [&](resource named) {
    return reader.allows_any_service_write() ||
           may_have_readable(reader, named);
  };
  switch (kind) {
  case key:
    return may_have_readable(reader, resource::key);
  case node:
    return sees_in_catalog(resource::node);
  case service:
  case check: // a node's check has an empty service name
    return sees_in_catalog(resource::node) &&
           (sees_in_catalog(resource::service) || may_have(""));
  case session:
    return may_have_readable(reader, resource::session);
  case query:
    return reader.allows(resource::acl, access::write) ||
           reader.allows_reading_any(resource::query);
  case token:
  case policy:
  case role:
  case binding_rule:
  case auth_method:
    return reader.allows(resource::acl, access::read);
  case autopilot:
  case leader:
  case server:
  case rate_limit:
    return reader.allows(resource::operators, access::read);
  case intention:
    return reader.allows_reading_any(resource::intention);
  case config_entry: // every token may read some kinds
  case restore:
    break;
  }
  return true;
}

bool change_summary::may_show_any(const model::authorizer& reader) const {
  for (auto kinds = kinds_; kinds != 0; kinds &= kinds - 1)
    if (may_show(reader,
                 static_cast<model::change_kind>(std::countr_zero(kinds))))
      return true;
  return false;
}

bool change_summary::may_match(const model::change_filter& filter) const {
  auto has_kind = [&](model::change_kind kind) {
    return (kinds_ & kind_bit(kind)) != 0;
  };
  auto has_name = [&](std::string_view name) { return may_have(name); };
  auto has_prefix = [&](std::string_view prefix) {
    return has_kind(model::change_kind::key) && may_have_prefix(prefix);
  };
  if (filter.key)
    return has_name(*filter.key);
  if (has_kind(model::change_kind::restore))
    return true;
  if (!filter.kinds.empty() && std::ranges::none_of(filter.kinds, has_kind))
    return false;
  if (filter.reader != nullptr && !may_show_any(*filter.reader))
    return false;
  return !filter.has_names() ||
         std::ranges::any_of(filter.prefixes, has_prefix) ||
         std::ranges::any_of(filter.services, has_name) ||
         std::ranges::any_of(filter.nodes, has_name);
}

} // namespace praetor::storage
