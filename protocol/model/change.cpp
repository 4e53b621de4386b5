#include "protocol/model/change.hpp"

#include "protocol/base/strings.hpp"
#include "protocol/model/change_types.hpp"
#include "protocol/model/command.hpp"
#include "protocol/model/peering/peering.hpp"

#include <algorithm>
#include <array>

namespace praetor::model {
namespace {

constexpr std::array kind_names = {
    "key",         "node",      "service", "check",  "session", "query",
    "config",      "intention", "token",   "policy", "role",    "binding-rule",
    "auth-method", "autopilot", "leader",  "server", "restore", "rate-limit",
};
static_assert(kind_names.size() ==
              static_cast<std::size_t>(change_kind_last) + 1);

template <class Record>
std::string record_name(const Record& x) {
  if constexpr (among<Record, kv_entry>)
    return x.key;
  else if constexpr (among<Record, service, check>)
    return x.node + "/" + x.id;
  else if constexpr (among<Record, session, acl_binding_rule, client_limit>)
    return x.id;
  else if constexpr (among<Record, prepared_query, raft_server>)
    return x.name.empty() ? x.id : x.name;
  else if constexpr (among<Record, config_entry>)
    return std::string(name_of(kind_of(x))) + "/" + x.name;
  else if constexpr (among<Record, intention>)
    return x.source.name + " -> " + x.destination.name;
  else if constexpr (among<Record, acl_token>)
    return x.accessor;
  else if constexpr (among<Record, autopilot_config>)
    return "";
  else
    return x.name;
}

std::string_view peer_of_change(const change& update) {
  switch (update.kind) {
  case change_kind::node:
    return peer_of(update.any<node>());
  case change_kind::service:
    return peer_of(update.any<service>());
  case change_kind::check:
    return peer_of(update.any<check>());
  default:
    return {};
  }
}

} // namespace

const char* name_of(change_kind kind) {
  return kind_names[static_cast<std::size_t>(kind)];
}

std::optional<change_kind> change_kind_named(std::string_view name) {
  for (std::size_t i = 0; i < kind_names.size(); ++i)
    if (name == kind_names[i])
      return static_cast<change_kind>(i);
  return std::nullopt;
}

std::string change_kinds() {
  return join_with({kind_names.begin(), kind_names.end()}, ", ");
}

change_filter filter_of(const read_query& query) {
  auto out = *query.changes;
  out.peer = fold(query.peer);
  return out;
}

// No session has this ID, so the mark needs no field in any stored format.
constexpr std::string_view hidden_value_mark = "hidden";

std::shared_ptr<const kv_entry> without_value(const kv_entry& version) {
  auto hidden = std::make_shared<kv_entry>(kv_entry{.key = version.key});
  hidden->session = std::string(hidden_value_mark);
  hidden->created = version.created;
  hidden->modified = version.modified;
  return hidden;
}

bool has_hidden_value(const kv_entry& version) {
  return *version.session == hidden_value_mark;
}

bool is_output_only(const change& update) {
  if (update.kind != change_kind::check || !update.before || !update.after ||
      update.old<check>()->status != update.now<check>()->status)
    return false;
  auto expected = *update.old<check>();
  expected.output = update.now<check>()->output;
  expected.modified = update.now<check>()->modified;
  return expected == *update.now<check>();
}

change_subjects subjects_of(const change& one) {
  switch (one.kind) {
  case change_kind::node:
    return {&one.any<node>().name};
  case change_kind::service:
    return {&one.any<service>().node, &one.any<service>().name,
            one.before ? &one.old<service>()->name : nullptr};
  case change_kind::check:
    return {&one.any<check>().node, &one.any<check>().service_name,
            one.before ? &one.old<check>()->service_name : nullptr};
  case change_kind::session:
    return {&one.any<session>().node};
  case change_kind::leader:
  case change_kind::server:
    return {&one.any<raft_server>().name};
  default:
    return {};
  }
}

bool matches(const change_filter& by, const change& one) {
  if (one.index >= by.before)
    return false;
  if (by.key)
    return one.kind == change_kind::key && one.any<kv_entry>().key == *by.key;
  if (one.kind == change_kind::restore)
    return true; // whatever is followed has changed
  if (by.peer && *by.peer != peer_of_change(one))
    return false;
  if (!by.kinds.empty() &&
      std::find(by.kinds.begin(), by.kinds.end(), one.kind) == by.kinds.end())
    return false;
  if (!by.has_names())
    return true;
  if (one.kind == change_kind::key) {
    auto& key = one.any<kv_entry>().key;
    return std::any_of(by.prefixes.begin(), by.prefixes.end(),
                       [&](auto& prefix) { return key.starts_with(prefix); });
  }
  auto has = [](auto& names, const std::string* wanted) {
    return wanted && std::ranges::find(names, fold(*wanted)) != names.end();
  };
  auto subjects = subjects_of(one);
  return has(by.nodes, subjects.node) || has(by.services, subjects.service) ||
         has(by.services, subjects.old_service);
}

std::string name_of(const change& one) {
  if (one.kind == change_kind::restore)
    return "";
  return with_type(one.kind, [&](auto type) {
    return record_name(one.any<typename decltype(type)::type>());
  });
}

} // namespace praetor::model
