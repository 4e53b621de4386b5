#include "storage/state/quota/owner_table.hpp"

#include "protocol/model/mesh/config_fields.hpp"
#include "protocol/model/mesh/intention.hpp"
#include "protocol/model/query.hpp"
#include "storage/state/quota/record_bytes.hpp"

namespace praetor::storage {
namespace {

constexpr std::size_t owner_name_bytes_max = 64;

std::string bounded_name(std::string_view name) {
  if (name.size() <= owner_name_bytes_max)
    return std::string(name);
  auto size = owner_name_bytes_max;
  // Do not split a UTF-8 sequence.
  while (size > 0 && static_cast<unsigned char>(name[size]) >> 6U == 2)
    --size;
  return std::string(name.substr(0, size)) + '*';
}

// Replaces what looks generated: "job17" becomes "job*", "job-af3c-x" "job-*".
std::string name_pattern(std::string_view name) {
  auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  auto is_letter = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
  };
  const auto head = name.substr(0, owner_name_bytes_max);
  const auto* digit = std::ranges::find_if(head, is_digit);
  if (digit == head.end())
    return bounded_name(name);
  const auto* word = digit;
  while (word != head.begin() && is_letter(*std::prev(word)))
    --word;
  const auto* rest = std::find_if_not(digit, head.end(), is_digit);
  const bool is_numbered_word =
      (rest == head.end() || !is_letter(*rest)) &&
      std::string_view(word, digit).find_first_not_of("abcdefABCDEF") !=
          std::string_view::npos;
  return std::string(head.begin(), is_numbered_word ? digit : word) + '*';
}

// People choose names such as "team1" and "k8s".
std::string name_unless_generated(std::string_view name) {
  const auto digits =
      std::ranges::count_if(name, [](char c) { return c >= '0' && c <= '9'; });
  return digits <= 2 ? bounded_name(name) : name_pattern(name);
}

record_owner named_owner(record_kind kind, std::string_view name) {
  return {kind, name_pattern(name), bounded_name(name)};
}

record_owner node_owner(std::string_view name) {
  return named_owner(record_kind::node, model::fold(name));
}

// Teams share an auth method, but its binding rules give them different rights.
// The result must not depend on the order of the lists.
std::string login_identity(const model::acl_token& token) {
  std::string_view lowest;
  auto consider = [&](std::string_view name) {
    if (lowest.empty() || (!name.empty() && name < lowest))
      lowest = name;
  };
  for (const auto& identity : token.grants.services)
    consider(identity.service);
  for (const auto& link : token.grants.templates)
    if (link.variables)
      consider(link.variables->name);
  if (!lowest.empty())
    return name_unless_generated(lowest);
  // Teams may share some of their roles and policies.
  auto links = token.roles;
  links.insert(links.end(), token.grants.policies.begin(),
               token.grants.policies.end());
  std::ranges::sort(links);
  links.erase(std::unique(links.begin(), links.end()), links.end());
  constexpr std::size_t id_prefix_bytes = 8;
  std::string ids;
  for (const auto& id : links)
    ids += (ids.empty() ? "" : ",") + id.substr(0, id_prefix_bytes);
  return bounded_name(ids);
}

struct owner_finder {
  using enum record_kind;

  record_owner operator()(const model::node& record) const {
    return node_owner(record.name);
  }
  record_owner operator()(const model::node_coordinate& record) const {
    return node_owner(record.node);
  }
  record_owner operator()(const model::service& record) const {
    return named_owner(service, record.name);
  }
  record_owner operator()(const model::check& record) const {
    return record.service_name.empty()
               ? node_owner(record.node)
               : named_owner(service, record.service_name);
  }
  // Programs share a node, and one program may leak on all its nodes.
  record_owner operator()(const model::session& record) const {
    return {session, name_pattern(record.name),
            bounded_name(model::fold(record.node))};
  }
  record_owner operator()(const model::prepared_query& record) const {
    return named_owner(query, record.wanted.service);
  }
  record_owner operator()(const model::acl_token& record) const {
    return {token, bounded_name(model::fold(record.auth_method)),
            record.auth_method.empty() ? name_pattern(record.description)
                                       : login_identity(record)};
  }
  record_owner operator()(const model::acl_policy& record) const {
    return named_owner(policy, record.name);
  }
  record_owner operator()(const model::acl_role& record) const {
    return named_owner(role, record.name);
  }
  record_owner operator()(const model::acl_auth_method& record) const {
    return named_owner(auth_method, record.name);
  }
  record_owner operator()(const model::acl_binding_rule& record) const {
    return named_owner(auth_method, record.auth_method);
  }
  record_owner operator()(const model::config_entry& record) const {
    return named_owner(config_entry, record.name);
  }
  record_owner operator()(const model::intention& record) const {
    return named_owner(intention, record.destination.name);
  }
};

} // namespace

// Teams often share the first segment, as in "service/web/".
record_owner owner_of_key(std::string_view key) {
  const auto first = key.find('/');
  auto group = name_pattern(key.substr(0, first));
  if (first == std::string_view::npos)
    return {record_kind::key, group, group};
  auto name = bounded_name(key.substr(0, first)) + '/';
  key.remove_prefix(first + 1);
  if (auto second = key.find('/'); second != std::string_view::npos)
    name += name_unless_generated(key.substr(0, second)) + '/';
  return {record_kind::key, std::move(group) + '/', std::move(name)};
}

template <class Record>
record_owner owner_of_record(const Record& record) {
  return owner_finder()(record);
}

template record_owner owner_of_record(const model::node&);
template record_owner owner_of_record(const model::node_coordinate&);
template record_owner owner_of_record(const model::service&);
template record_owner owner_of_record(const model::check&);
template record_owner owner_of_record(const model::session&);
template record_owner owner_of_record(const model::prepared_query&);
template record_owner owner_of_record(const model::acl_token&);
template record_owner owner_of_record(const model::acl_policy&);
template record_owner owner_of_record(const model::acl_role&);
template record_owner owner_of_record(const model::acl_auth_method&);
template record_owner owner_of_record(const model::acl_binding_rule&);
template record_owner owner_of_record(const model::config_entry&);
template record_owner owner_of_record(const model::intention&);

owner_path::owner_path(const record_owner& owner)
    : group_size_(2 + owner.group.size()) {
  key_.reserve(group_size_ + 1 + owner.name.size());
  key_ += static_cast<char>(owner.kind);
  key_ += static_cast<char>(owner.group.size());
  key_.append(owner.group).append("/").append(owner.name);
}

std::optional<std::string_view> owner_path::group_at(std::string_view key) {
  if (key.size() < 2 || key.size() - 2 != static_cast<unsigned char>(key[1]))
    return std::nullopt;
  return key.substr(2);
}

void owner_table::resize(const record_owner& owner, std::uint64_t before,
                         std::uint64_t after) {
  if (before == after)
    return;
  const owner_path path(owner);
  bool is_added = false; // the entry of the previous level
  bool is_removed = false;
  for (auto key : {path.owner(), path.group(), path.kind()}) {
    auto& total = totals_.edit(key);
    PRAETOR_ASSERT(total.bytes >= before);
    total.members = total.members + (is_added ? 1 : 0) - (is_removed ? 1 : 0);
    is_added = total.bytes == 0;
    total.bytes = total.bytes - before + after;
    is_removed = total.bytes == 0;
    if (is_removed)
      totals_.erase(key);
  }
}

std::uint64_t owner_table::excess_bytes() const {
  constexpr std::size_t usual_entries = 4096;
  return (totals_.size() - std::min(totals_.size(), usual_entries)) *
         index_bytes(owner_name_bytes_max / 2);
}

} // namespace praetor::storage
