#include "http/records/encode_change.hpp"

#include "http/records/mesh/encode_mesh.hpp"
#include "http/records/operator/client_limits.hpp"
#include "http/records/operator/encode_operator.hpp"
#include "protocol/model/acl/acl_templates.hpp"
#include "protocol/model/change_types.hpp"

#include <algorithm>
#include <set>

namespace praetor::http {
namespace {

// The output of a check, as far as a journal shows it.
constexpr std::size_t output_bytes_max = 512;

void write_names(json_writer& json, const char* name,
                 const std::vector<std::string>& all) {
  json.key_text(name);
  json.begin_array();
  for (auto& one : all)
    json.string(one);
  json.end_array();
}

void write_shown(json_writer& json, const model::kv_entry& x) {
  write(json, x);
}
void write_shown(json_writer& json, const model::node& x) {
  write(json, x);
}
void write_shown(json_writer& json, const model::session& x) {
  write(json, x);
}
void write_shown(json_writer& json, const model::service& x) {
  write_stored_service(json, x);
}
void write_shown(json_writer& json, const model::check& x) {
  if (x.output.size() <= output_bytes_max)
    return write_stored_check(json, x);
  auto cut = x;
  cut.output.resize(output_bytes_max);
  write_stored_check(json, cut);
}
void write_shown(json_writer& json, const model::prepared_query& x) {
  auto shown = x;
  shown.token.clear();
  write(json, shown);
}
// Certificates have a key with them.
void write_shown(json_writer& json, const model::config_entry& x) {
  if (kind_of(x) == model::entry_kind::inline_certificate)
    return json.raw("{}");
  write(json, x);
}
void write_shown(json_writer& json, const model::intention& x) {
  write(json, x);
}
void write_shown(json_writer& json, const model::autopilot_config& x) {
  write(json, x);
}
void write_shown(json_writer& json, const model::client_limit& x) {
  write(json, x);
}

void write_shown(json_writer& json, const model::raft_server& x) {
  json.begin_object();
  json.field("ID", x.id);
  json.field("Node", x.name);
  json.field("Address", x.address);
  json.field("Voter", x.is_voter);
  if (x.in_term != 0)
    json.field("Term", x.in_term);
  json.end_object();
}

// Of access control: who may do what, never with which secret.
void write_grants(json_writer& json, const model::acl_grants& x) {
  write_names(json, "Policies", x.policies);
  std::vector<std::string> services;
  for (auto& one : x.services)
    services.push_back(one.service);
  write_names(json, "ServiceIdentities", services);
  std::vector<std::string> nodes;
  for (auto& one : x.nodes)
    nodes.push_back(one.node);
  write_names(json, "NodeIdentities", nodes);
  std::vector<std::string> templates;
  for (auto& link : x.templates)
    templates.push_back(
        model::is_custom_template(link.name)
            ? link_label(link)
            : link.name + (link.variables ? ":" + link.variables->name : ""));
  if (!templates.empty())
    write_names(json, "TemplatedPolicies", templates);
}
void write_shown(json_writer& json, const model::acl_token& x) {
  json.begin_object();
  json.field("AccessorID", x.accessor);
  json.field("Description", x.description);
  write_grants(json, x.grants);
  write_names(json, "Roles", x.roles);
  json.field("AuthMethod", x.auth_method);
  if (!x.user.empty())
    json.field("User", x.user);
  json.field("Local", x.local);
  json.end_object();
}
void write_shown(json_writer& json, const model::acl_policy& x) {
  json.begin_object();
  json.field("ID", x.id);
  json.field("Name", x.name);
  json.field("Description", x.description);
  json.field("Rules", x.rules);
  write_names(json, "Datacenters", x.datacenters);
  json.end_object();
}
void write_shown(json_writer& json, const model::acl_role& x) {
  json.begin_object();
  json.field("ID", x.id);
  json.field("Name", x.name);
  json.field("Description", x.description);
  write_grants(json, x.grants);
  json.end_object();
}
void write_shown(json_writer& json, const model::acl_binding_rule& x) {
  json.begin_object();
  json.field("ID", x.id);
  json.field("Description", x.description);
  json.field("AuthMethod", x.auth_method);
  json.field("Selector", x.selector);
  json.field("BindType", x.bind_type);
  json.field("BindName", x.bind_name);
  if (x.bind_variables) {
    json.key("BindVars");
    json.begin_object();
    json.field("name", x.bind_variables->name);
    for (const auto& [name, value] : x.bind_variables->others) {
      json.key_text(name);
      json.string(value);
    }
    json.end_object();
  }
  json.end_object();
}
void write_shown(json_writer& json, const model::acl_auth_method& x) {
  json.begin_object();
  json.field("Name", x.name);
  json.field("Type", x.type);
  json.field("Description", x.description);
  json.end_object();
}

void write_version(json_writer& json, const char* name, model::change_kind kind,
                   const void* record) {
  json.key_text(name);
  if (!record)
    return json.null();
  model::with_type(kind, [&](auto type) {
    using type_of_record = typename decltype(type)::type;
    write_shown(json, *static_cast<const type_of_record*>(record));
  });
}

// The oldest retained version of a key has lost the record before it. The
// records of `?snapshot` have no time, and are all reported as created.
bool is_update(const model::change& change) {
  if (change.before || change.kind != model::change_kind::key || change.at == 0)
    return change.before != nullptr;
  const auto* entry = change.now<model::kv_entry>();
  return entry->created != entry->modified;
}

const char* action_of(const model::change& one) {
  return one.kind == model::change_kind::restore ? "restore"
         : !one.after                            ? "delete"
         : is_update(one)                        ? "update"
                                                 : "create";
}

} // namespace

void write(json_writer& json, const model::change& one,
           const model::change_answer& found) {
  json.begin_object();
  json.field("Index", one.index);
  json.key("Time");
  // 1 stands for a time that nobody knew.
  if (one.at > 1)
    json.string(format_rfc3339(one.at));
  else
    json.null();
  json.field("Kind", name_of(one.kind));
  json.field("Name", name_of(one));
  json.field("Action", action_of(one));
  json.key("By");
  if (one.by) {
    json.begin_object();
    json.field("AccessorID", one.by->accessor);
    if (!one.by->user.empty() && !found.hides_users)
      json.field("User", one.by->user);
    if (auto token = found.token_descriptions.find(one.by->accessor);
        token != found.token_descriptions.end() && !token->second.empty())
      json.field("Description", token->second);
    json.field("Node", one.by->node);
    json.field("Address", one.by->address);
    json.end_object();
  } else {
    json.null();
  }
  write_version(json, "Before", one.kind, one.before.get());
  write_version(json, "After", one.kind, one.after.get());
  json.end_object();
}

void write_removed(json_writer& json, const model::read_answer& answer) {
  if (!answer.delta)
    return json.raw("[]");
  std::set<std::pair<std::string_view, std::string_view>> listed;
  if (auto* entries = std::get_if<model::entry_list>(&answer.records))
    for (auto& one : *entries)
      listed.emplace(one.service->node, one.service->id);
  json.begin_array();
  for (auto& one : answer.delta->touched) {
    if (one.kind == model::change_kind::key) {
      if (!one.after)
        json.string(name_of(one));
    } else if (auto& instance = one.any<model::service>();
               !listed.contains({instance.node, instance.id})) {
      json.begin_object();
      json.field("Node", instance.node);
      json.field("ServiceID", instance.id);
      json.end_object();
    }
  }
  json.end_array();
}

std::string events_of(const model::change_answer& found, modify_index index) {
  std::string out;
  for (std::size_t i = 0; i < found.changes.size(); ++i) {
    auto& one = found.changes[i];
    out += "event: change\ndata: ";
    json_writer json(out, false);
    write(json, one, found);
    // Whoever comes back with an id goes on behind all changes of that index.
    bool is_last = i + 1 == found.changes.size() ||
                   found.changes[i + 1].index != one.index;
    // A snapshot that breaks off has to be read again.
    if (is_last && !found.is_snapshot)
      out += "\nid: " + std::to_string(one.index);
    out += "\n\n";
  }
  if (found.is_snapshot)
    out +=
        "event: snapshot\ndata: " + std::to_string(found.changes.size()) + "\n";
  // An id alone is no event, but keeps the connection open and its client up
  // to date.
  out += "id: " + std::to_string(index) + "\n\n";
  return out;
}

std::string error_event(std::string_view why) {
  std::string line(why.substr(0, why.find_last_not_of("\r\n") + 1));
  std::replace_if(
      line.begin(), line.end(), [](char c) { return c == '\r' || c == '\n'; },
      ' ');
  return "event: error\ndata: " + line + "\n\n";
}

std::string journal_fault(const model::change_answer& found) {
  if (!found.is_kept)
    return "the change history is not available: journal.enabled is false";
  if (!found.hidden_key.empty())
    return "the value of " + model::quoted(found.hidden_key) +
           " at that index is hidden: it was erased, or it was gone before "
           "this token was created and the token lacks key:write";
  if (found.is_cut)
    return "the change history does not reach back to that index or time: the "
           "journal begins after index " +
           std::to_string(found.begins_after) + ". Start again with ?snapshot";
  return {};
}

} // namespace praetor::http
