#include "storage/consul/log_command.hpp"

#include "protocol/model/mesh/mesh_change.hpp"
#include "protocol/model/metadata.hpp"
#include "storage/consul/fields.hpp"
#include "storage/consul/mesh.hpp"
#include "storage/consul/records.hpp"

#include <array>

namespace praetor::storage {
namespace {

using maybe_command = std::optional<model::command>;

template <class Verb, std::size_t N>
std::optional<Verb>
named(const std::array<std::pair<std::string_view, Verb>, N>& verbs,
      std::string_view name) {
  for (auto& [known, verb] : verbs)
    if (known == name)
      return verb;
  return std::nullopt;
}

using model::kv_verb;
constexpr std::array<std::pair<std::string_view, kv_verb>, 13> kv_verbs{{
    {"set", kv_verb::set},
    {"delete", kv_verb::remove},
    {"delete-cas", kv_verb::remove_cas},
    {"delete-tree", kv_verb::remove_tree},
    {"cas", kv_verb::cas},
    {"lock", kv_verb::lock},
    {"unlock", kv_verb::unlock},
    {"get", kv_verb::get},
    {"get-tree", kv_verb::get_tree},
    {"get-or-empty", kv_verb::get_or_empty},
    {"check-index", kv_verb::check_index},
    {"check-session", kv_verb::check_session},
    {"check-not-exists", kv_verb::check_not_exists},
}};

using model::record_verb;
constexpr std::array<std::pair<std::string_view, record_verb>, 5> record_verbs{{
    {"get", record_verb::get},
    {"set", record_verb::set},
    {"cas", record_verb::cas},
    {"delete", record_verb::remove},
    {"delete-cas", record_verb::remove_cas},
}};

std::optional<model::kv_operation> kv_operation_of(std::string_view verb,
                                                   const value& entry) {
  auto known = named(kv_verbs, verb);
  if (!known)
    return std::nullopt;
  model::kv_operation out;
  out.verb = *known;
  out.key = entry.text("Key");
  out.value = entry.text("Value");
  out.flags = entry.number("Flags");
  out.index = entry.number("ModifyIndex");
  out.session = entry.text("Session");
  return out;
}

// Weights that cannot be count as none, as in Consul's own catalogue.
model::service service_of(const std::string& node, const value& from) {
  auto out = consul_service(node, from);
  if (!model::weights_fault(out.weights).empty())
    out.weights = {};
  return out;
}

maybe_command kv_command(const value& request) {
  auto made = kv_operation_of(request.text("Op"), part(request, "DirEnt"));
  if (!made || made->verb >= kv_verb::get)
    return std::nullopt;
  return model::command(*std::move(made));
}

model::command register_command(const value& request) {
  model::catalog_register made;
  made.node = consul_node(request);
  made.skip_node_update = request.flag("SkipNodeUpdate");
  auto& node = made.node.name;
  if (is_there(request, "Service"))
    made.service = service_of(node, part(request, "Service"));
  auto take_check = [&](const value& from) {
    auto& check = made.checks.emplace_back(consul_check(from));
    if (check.node.empty())
      check.node = node;
  };
  if (is_there(request, "Check"))
    take_check(part(request, "Check"));
  for (auto& one : request.items("Checks"))
    take_check(one);
  return made;
}

maybe_command session_command(const value& request) {
  auto made = consul_session(part(request, "Session"));
  auto what = request.text("Op");
  if (made.id.empty())
    return std::nullopt;
  if (what == "create")
    return model::session_create{std::move(made)};
  if (what == "destroy")
    return model::session_destroy{made.id};
  return std::nullopt;
}

maybe_command query_command(const value& request) {
  auto made = consul_query(part(request, "Query"));
  auto what = request.text("Op");
  if (made.id.empty())
    return std::nullopt;
  if (what == "create" || what == "update")
    return model::query_put{std::move(made), false};
  if (what == "delete")
    return model::query_remove{made.id};
  return std::nullopt;
}

model::command coordinate_command(const value& updates) {
  model::coordinate_update made;
  for (auto& one : updates.elements())
    if (auto place = consul_coordinate(one))
      made.updates.push_back(*std::move(place));
  return made;
}

model::command autopilot_command(const value& request) {
  using condition = model::autopilot_set::condition;
  model::autopilot_set made;
  made.config = consul_autopilot(part(request, "Config"));
  made.index = made.config.modified;
  made.only_if = request.flag("CAS") ? condition::index : condition::always;
  return made;
}

// -- transactions ------------------------------------------------------------

std::optional<model::operation> operation_of(const value& from) {
  if (is_there(from, "KV")) {
    auto& about = part(from, "KV");
    auto made = kv_operation_of(about.text("Verb"), part(about, "DirEnt"));
    if (!made)
      return std::nullopt;
    return model::operation(*std::move(made));
  }
  for (auto* kind : {"Node", "Service", "Check"}) {
    if (!is_there(from, kind))
      continue;
    auto& about = part(from, kind);
    auto verb = named(record_verbs, about.text("Verb"));
    if (!verb)
      return std::nullopt;
    auto& record = part(about, kind);
    if (*kind == 'N') {
      auto node = consul_node(record);
      node.meta = text_map(record, "Meta"); // no registration here
      return model::operation(model::node_operation{*verb, std::move(node)});
    }
    if (*kind == 'S')
      return model::operation(model::service_operation{
          *verb, service_of(about.text("Node"), record)});
    return model::operation(
        model::check_operation{*verb, consul_check(record)});
  }
  return std::nullopt;
}

maybe_command transaction_command(const value& request) {
  model::transaction made;
  for (auto& one : request.items("Ops")) {
    auto operation = operation_of(one);
    if (!operation)
      return std::nullopt;
    made.operations.push_back(*std::move(operation));
  }
  return made;
}

// -- the service mesh --------------------------------------------------------

model::command in_mesh(const model::mesh_change& change) {
  return model::mesh_command{model::encode_change(change)};
}

maybe_command intention_command(const value& request) {
  auto made = consul_intention(part(request, "Intention"));
  auto what = request.text("Op");
  if (what == "delete")
    return in_mesh(model::intention_remove{made.id});
  if (what == "create" || what == "update")
    return in_mesh(model::intention_put{std::move(made), false});
  return std::nullopt;
}

maybe_command intentions_command(const value& record, bool removes,
                                 consul_state& report) {
  model::intentions_set made;
  made.destination = consul_intentions_destination(record);
  if (removes)
    return in_mesh(made);
  for (auto& one : consul_service_intentions(record, report.findings))
    if (one && fault_of(*one).empty())
      made.all.push_back(*std::move(one));
    else
      ++report.left_out[intricate_intentions];
  return in_mesh(made);
}

maybe_command entry_command(const value& record, consul_state& report) {
  auto what = consul_entry_operation(record);
  // The index of a status update counts for the next check-and-set.
  if (what == "upsert-with-status-cas")
    what = "upsert-cas";
  bool removes = what == "delete" || what == "delete-cas";
  if (!removes && what != "upsert" && what != "upsert-cas")
    return std::nullopt;
  if (consul_entry_kind(record) == "service-intentions")
    return intentions_command(record, removes, report);
  auto made = consul_config_entry(record, report.findings);
  if (!made)
    return std::nullopt;
  auto kind = kind_of(*made);
  auto index = made->modified;
  if (what == "delete")
    return in_mesh(model::config_remove{kind, made->name});
  if (removes)
    return in_mesh(model::config_remove_if{kind, made->name, index});
  return in_mesh(
      model::config_put{*std::move(made), what == "upsert-cas", index});
}

} // namespace

std::optional<model::command>
consul_command(consul_kind kind, const value& request, consul_state& report) {
  switch (kind) {
  case consul_kind::registration:
    return register_command(request);
  case consul_kind::deregistration:
    return model::catalog_deregister{request.text("Node"),
                                     request.text("ServiceID"),
                                     request.text("CheckID")};
  case consul_kind::kv:
    return kv_command(request);
  case consul_kind::session:
    return session_command(request);
  case consul_kind::tombstone:
    return model::reap_tombstones{request.number("ReapIndex")};
  case consul_kind::coordinates:
    return coordinate_command(request);
  case consul_kind::prepared_query:
    return query_command(request);
  case consul_kind::transaction:
    return transaction_command(request);
  case consul_kind::autopilot:
    return autopilot_command(request);
  case consul_kind::intention:
    return intention_command(request);
  case consul_kind::config_entry:
    return entry_command(request, report);
  default:
    return std::nullopt;
  }
}

} // namespace praetor::storage
