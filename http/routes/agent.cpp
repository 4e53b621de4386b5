// /v1/agent/

#include "http/json/write.hpp"
#include "http/record_path.hpp"
#include "http/records/acl/decode_acl.hpp"
#include "http/records/decode.hpp"
#include "http/routes/acl_row.hpp"
#include "http/routes/registration.hpp"
#include "http/routes/routes.hpp"
#include "http/uri.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/model/limit_checks.hpp"
#include "protocol/model/local_state.hpp"
#include "protocol/model/metadata.hpp"

namespace praetor::http::routes {
namespace {

action ask(const call& c, agent::request request) {
  return agent_action{std::move(request), pretty(c)};
}

// `?enable=`, which maintenance mode requires.
std::variant<bool, rendered_ptr> read_enable(const call& c) {
  if (!c.from.has_query("enable"))
    return error_reply(400, "Missing value for enable");
  auto text = c.from.query_value("enable");
  auto on = parse_bool(text);
  if (!on)
    return error_reply(400, "Invalid value for enable: \"" + std::string(text) +
                                "\"");
  return *on;
}

// Text is meant when it comes first among what the client accepts.
bool wants_text(const call& c) {
  auto* accept = c.from.find_header("Accept");
  return (accept && accept->starts_with("text/plain")) ||
         c.from.query_value("format") == "text";
}

// What only the API refuses: a service of a file, or one that was kept, is
// there already.
std::string registration_fault(const model::service_definition& wanted) {
  if (auto fault = model::fault_of(wanted); !fault.empty())
    return fault;
  auto& service = wanted.service;
  if (auto fault = model::weights_fault(service.weights); !fault.empty())
    return "Invalid Weights: " + fault;
  if (auto fault = model::metadata_fault(service); !fault.empty())
    return "Invalid Service Meta: " + fault;
  return {};
}

// A sidecar that cannot be read is rejected when it is registered.
status check_with_sidecar(const model::service_definition& definition) {
  auto ok = model::check_limits(definition);
  if (!ok || definition.sidecar_json.empty())
    return ok;
  auto sidecar = read_agent_service(definition.sidecar_json);
  if (!sidecar)
    return {};
  if (sidecar->service.tags.empty())
    sidecar->service.tags = definition.service.tags; // it inherits them
  return model::check_limits(*sidecar);
}

// The agent could never sync a name with a zero byte to the catalog.
status check_local_name(const std::string& field, const std::string& name) {
  if (name.find('\0') != std::string::npos)
    return bad_input(field + ": must not contain a zero byte");
  return check_addressable(field, name);
}

status check_local_names(const model::service_definition& definition) {
  const auto& service = definition.service;
  for (auto [field, name] :
       {std::pair{"Name", &service.name},
        {"ID", &service.id},
        {"Proxy.DestinationServiceName", &service.proxy->destination_name}})
    if (auto ok = check_local_name(field, *name); !ok)
      return ok;
  for (const auto& check : definition.checks)
    if (auto ok = check_local_name("CheckID", check.id); !ok)
      return ok;
  if (definition.sidecar_json.empty())
    return {};
  auto sidecar = read_agent_service(definition.sidecar_json);
  if (sidecar)
    sidecar->sidecar_json.clear(); // a nested sidecar is rejected later
  return sidecar ? check_local_names(*sidecar) : status();
}

action update(const call& c, const char* status) {
  return ask(c, agent::update_check{std::string(c.rest), status,
                                    std::string(c.from.query_value("note"))});
}

action agent_self(const call& c) {
  return ask(c, agent::self{});
}

// There are no segments: only those names are known that stand for all.
action agent_members(const call& c) {
  bool wan = !c.from.query_value("wan").empty();
  auto segment = c.from.query_value("segment");
  if (segment.empty() || segment == "_all")
    return ask(c,
               agent::members{wan, std::string(c.from.query_value("filter"))});
  if (wan)
    return refuse(400, "Cannot provide a segment with wan=true");
  return refuse(500,
                "Network segments are not supported in this version of Consul");
}

action agent_metrics_targets(const call& c) {
  return ask(c, agent::members{.as_targets = true});
}

action agent_version(const call& c) {
  std::string body;
  json_writer json(body, pretty(c));
  json.begin_object();
  json.field("SHA", "");
  json.field("BuildDate", no_time);
  json.field("HumanVersion", c.node.version);
  json.field("FIPS", "");
  json.end_object();
  return ask(c, agent::told{json_reply(std::move(body), pretty(c))});
}

action agent_metrics(const call& c) {
  auto* accept = c.from.find_header("Accept");
  bool prometheus =
      c.from.query_value("format") == "prometheus" ||
      (accept && (accept->starts_with("application/openmetrics-text") ||
                  accept->starts_with("text/plain; version=0.4.0")));
  if (prometheus && !c.node.prometheus)
    return ask(c, agent::told{error_reply(
                      415, "Prometheus is not enabled since its retention time "
                           "is not positive")});
  return ask(c, agent::metrics{prometheus});
}

action agent_dns(const call& c) {
  return ask(c, agent::explain_dns{std::string(c.from.query_value("name"))});
}

action agent_jobs(const call& c) {
  return ask(c, agent::problems{});
}

action agent_doctor(const call& c) {
  return ask(c, agent::doctor{});
}

action agent_metrics_stream(const call& c) {
  return ask(c, agent::metrics{.is_stream = c.from.verb == method::get});
}

action agent_host(const call& c) {
  return ask(c, agent::host{});
}

action agent_monitor(const call& c) {
  std::string level(c.from.query_value("loglevel"));
  if (level.empty())
    level = "INFO";
  auto upper = upper_case(level);
  for (auto known : {"TRACE", "DEBUG", "INFO", "WARN", "ERR", "ERROR"})
    if (upper == known)
      return monitor_action{upper, c.from.has_query("logjson")};
  return ask(c, agent::told{error_reply(
                    400, "Bad request: Unknown log level: " + level)});
}

action agent_reload(const call& c) {
  return ask(c, agent::reload{});
}
action agent_leave(const call& c) {
  return ask(c, agent::leave{});
}

action agent_join(const call& c) {
  return ask(
      c, agent::join{std::string(c.rest), !c.from.query_value("wan").empty()});
}

action agent_force_leave(const call& c) {
  return ask(c,
             agent::force_leave{std::string(c.rest), c.from.has_query("prune"),
                                c.from.has_query("wan")});
}

action agent_maintenance(const call& c) {
  auto on = read_enable(c);
  if (auto* refused = std::get_if<rendered_ptr>(&on))
    return reply(*refused);
  return ask(
      c, agent::node_maintenance{std::get<bool>(on),
                                 std::string(c.from.query_value("reason"))});
}

action agent_services(const call& c) {
  return ask(c,
             agent::list_services{std::string(c.from.query_value("filter"))});
}

action agent_service(const call& c) {
  auto waiting = parse_waiting(c.from, c.node);
  if (auto* refused = std::get_if<rendered_ptr>(&waiting))
    return reply(*refused);
  agent::get_service request;
  request.id = c.rest;
  request.hash = c.from.query_value("hash");
  request.as_registered = c.from.has_query("as-registered");
  request.wait = std::get<read_options>(waiting).wait;
  return ask(c, std::move(request));
}

action agent_checks(const call& c) {
  return ask(c, agent::list_checks{std::string(c.from.query_value("filter"))});
}

action agent_service_register(const call& c) {
  auto definition = read_agent_service(c.from.body);
  if (!definition)
    return decode_failed(definition.failure());
  if (auto refusal = refuse_invalid_service(*definition))
    return reply_action{refusal};
  bool replace = false;
  if (c.from.has_query("replace-existing-checks")) {
    auto text = c.from.query_value("replace-existing-checks");
    auto value = flag_value(text);
    if (!value)
      return refuse(400, "Invalid value for ?replace-existing-checks: must be "
                         "true or false");
    replace = *value;
  }
  return ask(c, agent::register_service{*std::move(definition), replace});
}

action agent_service_deregister(const call& c) {
  if (c.rest.empty())
    return refuse(500, "ServiceID missing");
  return ask(c, agent::deregister_service{std::string(c.rest)});
}

action agent_service_maintenance(const call& c) {
  if (c.rest.empty())
    return refuse(400, "Missing service ID");
  auto on = read_enable(c);
  if (auto* refused = std::get_if<rendered_ptr>(&on))
    return reply(*refused);
  return ask(
      c, agent::service_maintenance{std::string(c.rest), std::get<bool>(on),
                                    std::string(c.from.query_value("reason"))});
}

action agent_check_register(const call& c) {
  auto definition = read_agent_check(c.from.body);
  if (!definition)
    return decode_failed(definition.failure());
  if (auto ok = model::check_limits(*definition); !ok)
    return refuse(413, ok.failure().text);
  const auto& id = definition->id.empty() ? definition->name : definition->id;
  if (auto ok = check_local_name("CheckID", id); !ok)
    return refuse(400, ok.failure().text);
  return ask(c, agent::register_check{*std::move(definition)});
}

action agent_check_deregister(const call& c) {
  if (c.rest.empty())
    return refuse(500, "CheckID missing");
  return ask(c, agent::deregister_check{std::string(c.rest)});
}

action agent_check_pass(const call& c) {
  return update(c, "passing");
}
action agent_check_warn(const call& c) {
  return update(c, "warning");
}
action agent_check_fail(const call& c) {
  return update(c, "critical");
}

action agent_check_update(const call& c) {
  auto word = read_check_update(c.from.body);
  if (!word)
    return decode_failed(word.failure());
  for (auto known : {"passing", "warning", "critical"})
    if (word->status == known)
      return ask(c, agent::update_check{std::string(c.rest), word->status,
                                        word->output});
  return refuse(400, "Invalid check status: '" + word->status + "'");
}

action agent_health_by_id(const call& c) {
  if (c.rest.empty())
    return refuse(400, "Bad request: Missing serviceID");
  return ask(c, agent::health_by_id{std::string(c.rest), wants_text(c)});
}

action agent_health_by_name(const call& c) {
  if (c.rest.empty())
    return refuse(400, "Bad request: Missing service Name");
  return ask(c, agent::health_by_name{std::string(c.rest), wants_text(c)});
}

// The names of the configuration, also those that it had before.
action agent_token(const call& c) {
  using kind = agent::set_token::kind;
  constexpr std::pair<std::string_view, kind> known[] = {
      {"default", kind::user},
      {"acl_token", kind::user},
      {"agent", kind::agent},
      {"acl_agent_token", kind::agent},
      {"agent_master", kind::agent_master},
      {"acl_agent_master_token", kind::agent_master},
      {"agent_recovery", kind::agent_master},
      {"replication", kind::replication},
      {"acl_replication_token", kind::replication},
      {"config_file_service_registration", kind::files},
      {"dns", kind::dns}};
  auto tell_writers = [&](int status, std::string text) {
    return ask(c, agent::told{error_reply(status, std::move(text)),
                              agent::told::to::writers});
  };
  auto secret = read_agent_token(c.from.body);
  if (!secret)
    return tell_writers(400, "Request decode failed: " + secret.failure().text);
  for (auto& [name, which] : known)
    if (name == c.rest)
      return ask(c, agent::set_token{which, *secret});
  return tell_writers(404, "Token \"" + std::string(c.rest) + "\" is unknown");
}

constexpr auto agent_rows = std::to_array({
    route("/v1/agent/check/deregister/{check_id}", agent_check_deregister,
          preset::registration,
          {{"PUT", "Deregister a check", "nothing", "", "", "404"}}),
    route(
        "/v1/agent/check/fail/{check_id}", agent_check_fail,
        preset::registration,
        {{"PUT", "Set a TTL check to critical", "nothing", "note", "", "404"}}),
    route(
        "/v1/agent/check/pass/{check_id}", agent_check_pass,
        preset::registration,
        {{"PUT", "Set a TTL check to passing", "nothing", "note", "", "404"}}),
    route("/v1/agent/check/register", agent_check_register,
          preset::registration,
          {{"PUT", "Register a check", "nothing", "", "object", "404"}}),
    route("/v1/agent/check/update/{check_id}", agent_check_update,
          preset::registration,
          {{"PUT", "Update a TTL check", "nothing", "", "object", "404"}}),
    route(
        "/v1/agent/check/warn/{check_id}", agent_check_warn,
        preset::registration,
        {{"PUT", "Set a TTL check to warning", "nothing", "note", "", "404"}}),
    route("/v1/agent/checks", agent_checks, preset::registration,
          {{"GET", "List this agent's checks", "map:AgentCheck", "filter"}}),
    route("/v1/agent/dns", agent_dns, preset::agent_api,
          {{"GET", "Test DNS", "object", "name"}}),
    route("/v1/agent/doctor", agent_doctor, preset::agent_api,
          {{"GET", "Diagnose problems", "array"}}),
    route("/v1/agent/force-leave/{node}", agent_force_leave,
          preset::agent_api.with(path_name::record),
          {{"PUT", "Force a failed member into the left state", "nothing",
            "prune,wan"}}),
    route("/v1/agent/health/service/id/{service_id}", agent_health_by_id,
          preset::registration.with(trait::health_status),
          {{"GET", "Read the health of a local service instance by ID",
            "object,text", "format", "", "404,429,503"}}),
    route("/v1/agent/health/service/name/{service}", agent_health_by_name,
          preset::registration.with(trait::health_status),
          {{"GET", "Read the health of local service instances by name",
            "array,text", "format", "", "404,429,503"}}),
    route("/v1/agent/host", agent_host, preset::agent_api,
          {{"GET", "Read host details", "object"}}),
    route(
        "/v1/agent/jobs", agent_jobs, preset::agent_api,
        {{"GET", "List this agent's background jobs and problems", "object"}}),
    route("/v1/agent/join/{address}", agent_join, preset::agent_api,
          {{"PUT", "Join the cluster of another agent", "nothing", "wan"}}),
    route("/v1/agent/leave", agent_leave, preset::agent_api,
          {{"PUT", "Leave the cluster gracefully and shut down", "nothing"}}),
    route("/v1/agent/maintenance", agent_maintenance, preset::agent_api,
          {{"PUT", "Set the node's maintenance mode", "nothing",
            "enable,reason"}}),
    route("/v1/agent/members", agent_members,
          preset::node_data.with(trait::unlimited),
          {{"GET", "List the members of the cluster", "array",
            "wan,segment,filter"}}),
    route("/v1/agent/metrics", agent_metrics, preset::agent_api,
          {{"GET", "Read metrics", "object,text", "format", "", "415"}}),
    route("/v1/agent/metrics/stream", agent_metrics_stream, preset::agent_api,
          {{"GET", "Stream metrics every ten seconds", "object"}}),
    route("/v1/agent/metrics/targets", agent_metrics_targets, preset::agent_api,
          {{"GET", "List the agents as Prometheus targets", "array"}}),
    route("/v1/agent/monitor", agent_monitor, preset::agent_api,
          {{"GET", "Stream the agent's log", "text", "loglevel,logjson"}}),
    route("/v1/agent/reload", agent_reload, preset::agent_api,
          {{"PUT", "Reload configuration files", "nothing"}}),
    route("/v1/agent/self", agent_self, preset::agent_api,
          {{"GET", "Describe this agent", "object"}}),
    route("/v1/agent/service/{service_id}", agent_service, preset::registration,
          {{"GET", "Read a local service instance", "AgentService",
            "as-registered,hash,wait", "", "404"}}),
    route("/v1/agent/service/deregister/{service_id}", agent_service_deregister,
          preset::registration,
          {{"PUT", "Deregister a service", "nothing", "", "", "404"}}),
    route("/v1/agent/service/maintenance/{service_id}",
          agent_service_maintenance, preset::registration,
          {{"PUT", "Set a service's maintenance mode", "nothing",
            "enable,reason", "", "404"}}),
    route("/v1/agent/service/register", agent_service_register,
          preset::registration,
          {{"PUT", "Register a service", "nothing", "replace-existing-checks",
            "object"}}),
    route(
        "/v1/agent/services", agent_services, preset::registration,
        {{"GET", "List this agent's services", "map:AgentService", "filter"}}),
    acl_row("/v1/agent/token/{name}", agent_token,
            preset::agent_api.with(body_class::agent_write, trait::needs_acls),
            "PUT", "Set one of this agent's ACL tokens", "nothing"),
    route("/v1/agent/version", agent_version, preset::agent_api,
          {{"GET", "Read the version of this agent", "object"}}),
});

} // namespace

const route_rows agent_routes = agent_rows;

rendered_ptr refuse_invalid_service(const model::service_definition& wanted) {
  if (auto fault = registration_fault(wanted); !fault.empty())
    return error_reply(400, fault);
  if (auto ok = check_with_sidecar(wanted); !ok)
    return error_reply(413, ok.failure().text);
  if (auto ok = check_local_names(wanted); !ok)
    return error_reply(400, ok.failure().text);
  return nullptr;
}

} // namespace praetor::http::routes
