#include "http/routes/openapi.hpp"

#include "http/json/write.hpp"
#include "http/route_policy.hpp"
#include "http/routes/openapi_schemas.hpp"
#include "http/routes/routes.hpp"

#include <algorithm>
#include <map>

namespace praetor::http {
namespace {

struct parameter {
  std::string_view name;
  std::string_view type; // "flag": a boolean that is true without a value
  std::string_view meaning;
};

// Sorted by name; a test of the table finds one that is missing.
constexpr parameter parameters[] = {
    {"access", "string", "The access level: read, list, write or write-prefix"},
    {"accessor", "string",
     "The accessor ID of a token; the default is the token of the request"},
    {"acquire", "string",
     "Acquire the lock on the key for the session with this ID"},
    {"address", "string", "The Raft address of the server, as IP:port"},
    {"as-registered", "flag",
     "Do not merge the defaults of config entries into a proxy"},
    {"at", "integer", "Use the keys as they were at this index"},
    {"authmethod", "string", "Return only results of this auth method"},
    {"before", "integer", "Return only changes with a lower index"},
    {"by", "string", "Match intentions by source or by destination"},
    {"cached", "flag", "Allow a response from the agent's cache"},
    {"cas", "integer",
     "Check-and-set: write only if ModifyIndex equals this value; 0 requires "
     "that the entry does not exist"},
    {"check-output", "boolean",
     "Include updates that changed only the output of a check"},
    {"client", "string",
     "A name for this client in the list of blocking queries"},
    {"compile-dc", "string", "Compile the chain as seen from this datacenter"},
    {"connect", "boolean",
     "Return only instances that support the service mesh"},
    {"consistent", "flag",
     "Have the leader confirm its leadership with a quorum before it responds"},
    {"datacenters", "flag",
     "Name the secondary datacenter of each local token that the primary "
     "stores"},
    {"dc", "string",
     "The datacenter to query; the default is the agent's datacenter"},
    {"debug", "integer",
     "If greater than 0, return readable text instead of the pprof format"},
    {"delta", "flag", "Return only what changed since the index in ?index"},
    {"destination", "string", "The name of the destination service"},
    {"dry-run", "flag", "Report what would change, without changing it"},
    {"enable", "boolean", "Enable (true) or disable (false) maintenance mode"},
    {"expanded", "flag", "Include the policies and roles of the token"},
    {"filter", "string", "A filter expression that results must match"},
    {"flags", "integer",
     "An unsigned 64-bit integer that is stored with the key for the client's "
     "use"},
    {"force", "flag", "Continue even if data may be lost"},
    {"format", "string",
     "The response format: text for agent health, prometheus for metrics, "
     "consul for snapshots"},
    {"gateway", "flag", "Return the data for a mesh gateway"},
    {"global", "flag", "Include all known datacenters"},
    {"hash", "string", "Block until the content hash differs from this value"},
    {"history", "flag",
     "Return the versions of the key that the change history contains"},
    {"health", "string", "With paged, return only rows in this state"},
    {"id", "string", "The ID of the server"},
    {"if-passing", "integer",
     "The weight of the instance while all its checks are passing"},
    {"if-warning", "integer",
     "The weight of the instance while a check is in the warning state"},
    {"index", "integer", "Block until the result changes after this index"},
    {"keep-locked", "flag", "Skip keys that are locked by a session"},
    {"key", "string", "The name of a key"},
    {"instance-health", "flag", "Count instances instead of checks"},
    {"keys", "flag", "Return only key names, without values"},
    {"kind", "string",
     "Return only changes of this kind, such as key, service or check"},
    {"last", "integer", "Return only this number of the most recent changes"},
    {"leader", "flag", "Ignore the agent's discovery_max_stale setting"},
    {"limit", "integer", "The maximum number of results"},
    {"literal", "flag",
     "Accept a key with unprintable characters, or write one with escaped "
     "empty or dot segments"},
    {"local-only", "boolean", "Query only the local agent"},
    {"logjson", "flag", "Format each log line as JSON"},
    {"loglevel", "string", "The log level: trace, debug, info, warn or err"},
    {"max_stale", "string",
     "Allow a stale response from a server that has heard from the leader "
     "within this duration; does not limit the age of a cached response"},
    {"merge-central-config", "flag",
     "Merge proxy-defaults and service-defaults into the proxy configuration"},
    {"name", "string", "Return only results with this name"},
    {"near", "string",
     "Sort by round-trip time from this node; _agent means the local agent, "
     "and _zone sorts the instances of a service by that agent's locality"},
    {"node", "string", "A node name; for events, a regular expression"},
    {"node-id", "string", "The ID of a node"},
    {"proxy-id", "string", "The service ID of a proxy"},
    {"node-meta", "string",
     "Return only nodes with this metadata, as key:value"},
    {"note", "string", "The output to store with the check"},
    {"override-connect-timeout", "string", "Use this connect timeout"},
    {"override-mesh-gateway", "string", "Use this mesh gateway mode"},
    {"override-protocol", "string", "Use this protocol"},
    {"only", "string",
     "The part of the snapshot to restore: kv/PREFIX, service/NAME, queries, "
     "config, intentions or acl"},
    {"offset", "integer", "With paged, the number of rows to skip"},
    {"paged", "flag", "Return an object with counts and one page of summaries"},
    {"part", "integer", "The number of a part of 2 MiB, starting at 0"},
    {"passing", "boolean",
     "Return only instances whose checks are all passing"},
    {"peer", "string", "Read the services that were imported from this peer"},
    {"peers", "flag", "Include sources in peers in a blocking query"},
    {"pem", "boolean", "Return PEM instead of JSON"},
    {"policy", "string",
     "Return only results linked to the policy with this ID"},
    {"pretty", "flag", "Indent the JSON response"},
    {"prefix", "string", "Return only changes to keys with this prefix"},
    {"prune", "flag", "Also remove the member from the member list"},
    {"raw", "flag", "Return the raw value, without JSON or base64 encoding"},
    {"reason", "string",
     "The reason for the maintenance, shown in the check's notes"},
    {"recurse", "flag",
     "Treat the key as a prefix, and include all keys that have it"},
    {"relay-factor", "integer",
     "The number of other nodes that relay each response, from 0 to 5"},
    {"release", "string",
     "Release the lock that the session with this ID holds on the key"},
    {"renew", "flag", "Restart the key's TTL without changing its value"},
    {"replace-existing-checks", "boolean",
     "Remove the service's checks that are not in the request"},
    {"resource", "string", "The ACL resource, such as key or service"},
    {"role", "string", "Return only tokens linked to the role with this ID"},
    {"seconds", "integer",
     "The duration of the profile in seconds; the default is 30"},
    {"seen-default", "string",
     "Block only while the default intention policy equals this value (allow "
     "or deny)"},
    {"search", "string",
     "With paged or keys, return only results that contain this text"},
    {"segment", "string",
     "Only _all is accepted; network segments are not supported"},
    {"separator", "string", "List key names only up to this separator"},
    {"service", "string", "A service name; for events, a regular expression"},
    {"service-id", "string",
     "Apply the operation to this service instance instead of the node"},
    {"servicename", "string", "Return only tokens with this service identity"},
    {"since", "string",
     "Return changes after this index, RFC 3339 time or duration ago (such as "
     "15m or 1d)"},
    {"snapshot", "flag", "Begin with the current state, followed by changes"},
    {"source", "string", "The name of the source service"},
    {"source-type", "string", "The type of the source, which must be consul"},
    {"sort", "string",
     "The column to sort by; with paged, a leading minus reverses the order"},
    {"stale", "flag", "Allow any server to respond, possibly with stale data"},
    {"status", "integer", "The HTTP status with which the operation ended"},
    {"tag", "string", "Return only results with this tag"},
    {"templates", "flag",
     "Include custom templates, as policies named template:NAME"},
    {"ttl", "string",
     "Delete the key after this duration (such as 30s) unless it is written or "
     "renewed"},
    {"user", "flag", "Include the user from an OIDC login, as by default"},
    {"wait", "string", "The maximum duration of a blocking query, such as 30s"},
    {"wan", "flag", "Use the WAN gossip pool instead of the LAN pool"},
};

constexpr std::pair<std::string_view, std::string_view> groups[] = {
    {"+read", "dc,stale,consistent,cached,index,wait,client"},
    {"+select", "filter,near,node-meta"},
};

struct status_text {
  std::string_view status;
  std::string_view meaning;
};

// Those of every operation, and then those that operations name.
constexpr status_text common_failures[] = {
    {"400", "The request is malformed"},
    {"403", "The ACL token is unknown or lacks a permission, or the agent's "
            "configuration blocks the request"},
    {"500", "The request was rejected or failed; the body gives the reason"},
    {"503",
     "The agent cannot serve the request now, or a health check is critical"},
};
constexpr status_text own_failures[] = {
    {"401", "ACLs are disabled, or a logout has no token"},
    {"404", "The resource does not exist"},
    {"409", "A conflict prevented the change; the body gives the reason"},
    {"410", "The change history no longer reaches back to the requested index "
            "or time"},
    {"413", "The request body is too large"},
    {"415", "The requested format is disabled"},
    {"429", "Too many requests or blocking queries, or a health check is in "
            "the warning state"},
    {"501", "The feature is not supported"},
};

// Calls `each` for the parts of a list with commas.
template <class Fn>
void each_of(std::string_view list, Fn each) {
  while (!list.empty()) {
    auto comma = std::min(list.find(','), list.size());
    each(list.substr(0, comma));
    list.remove_prefix(std::min(comma + 1, list.size()));
  }
}

std::string_view media_type(std::string_view kind) {
  if (kind == "bytes")
    return "application/octet-stream";
  if (kind == "gzip")
    return "application/x-gzip";
  if (kind == "pem")
    return "application/pem-certificate-chain";
  if (kind == "text")
    return "text/plain";
  return kind == "html" ? "text/html" : "application/json";
}

bool is_json(std::string_view kind) {
  return kind != "nothing" && media_type(kind) == "application/json";
}

void begin_named_object(json_writer& json, std::string_view name) {
  json.key_text(name);
  json.begin_object();
}

void write_reference(json_writer& json, const char* kind,
                     std::string_view name) {
  json.begin_object();
  json.field("$ref",
             "#/components/" + std::string(kind) + "/" + std::string(name));
  json.end_object();
}

// "object" is an object with any fields, "object?" one or null, "Node" what
// the schemas say of it, and "array:Node" and "map:Node" many of them.
void write_schema(json_writer& json, std::string_view kind) {
  auto colon = kind.find(':');
  bool is_map = kind.starts_with("map:");
  bool nullable = kind.ends_with('?');
  auto type = is_map ? "object"
                     : kind.substr(0, std::min(colon, kind.size() - nullable));
  if (type.front() >= 'A' && type.front() <= 'Z')
    return write_reference(json, "schemas", type);
  json.begin_object();
  write_schema_type(json, is_json(type) ? type : "string", nullable);
  if (colon != std::string_view::npos) {
    json.key_text(is_map ? "additionalProperties" : "items");
    write_schema(json, kind.substr(colon + 1));
  }
  json.end_object();
}

// The media types of a body, and for each the first kind that has it.
void write_content(json_writer& json, std::string_view kinds) {
  std::map<std::string_view, std::vector<std::string_view>> by_type;
  each_of(kinds, [&](auto kind) {
    if (kind != "nothing")
      by_type[media_type(kind)].push_back(kind);
  });
  if (by_type.empty())
    return;
  begin_named_object(json, "content");
  for (auto& [type, all] : by_type) {
    begin_named_object(json, type);
    json.key("schema");
    if (all.size() > 1) {
      json.begin_object();
      json.key("anyOf");
      json.begin_array();
      for (auto kind : all)
        write_schema(json, kind);
      json.end_array();
      json.end_object();
    } else {
      write_schema(json, all.front());
    }
    json.end_object();
  }
  json.end_object();
}

void write_query_parameters(json_writer& json, std::string_view list) {
  each_of(list, [&](auto name) {
    auto* group = std::find_if(std::begin(groups), std::end(groups),
                               [&](auto& one) { return one.first == name; });
    if (group != std::end(groups))
      write_query_parameters(json, group->second);
    else
      write_reference(json, "parameters", name);
  });
}

void write_parameters(json_writer& json, const route& one,
                      const operation& each) {
  bool shows_json = false;
  each_of(each.answer, [&](auto kind) { shows_json |= is_json(kind); });
  if (one.rest.empty() && each.parameters.empty() && !shows_json)
    return;
  json.key("parameters");
  json.begin_array();
  if (!one.rest.empty()) {
    json.begin_object();
    json.field("name", one.rest);
    json.field("in", "path");
    json.field("required", true);
    json.field("description",
               "The rest of the path, which may contain slashes");
    json.key("schema");
    write_schema(json, "string");
    json.end_object();
  }
  write_query_parameters(json, each.parameters);
  if (each.parameters.starts_with("+read"))
    write_query_parameters(json, one.policy.has(trait::max_stale)
                                     ? "leader,max_stale"
                                     : "max_stale");
  if (shows_json)
    write_reference(json, "parameters", "pretty");
  json.end_array();
}

void write_responses(json_writer& json, const operation& each) {
  begin_named_object(json, "responses");
  if (!each.answer.empty()) {
    begin_named_object(json, "200");
    json.field("description", "Success");
    write_content(json, each.answer);
    json.end_object();
  }
  std::vector<std::string_view> statuses;
  for (auto& one : common_failures)
    statuses.push_back(one.status);
  each_of(each.failures, [&](auto status) { statuses.push_back(status); });
  if (!each.body.empty())
    statuses.push_back("413");
  if (each.parameters.find("+read") != std::string_view::npos)
    statuses.push_back("429");
  std::sort(statuses.begin(), statuses.end());
  statuses.erase(std::unique(statuses.begin(), statuses.end()), statuses.end());
  for (auto status : statuses) {
    json.key_text(status);
    write_reference(json, "responses", status);
  }
  json.end_object();
}

// "/v1/agent/check/pass/" belongs to "agent".
std::string_view area_of(std::string_view pattern) {
  if (!pattern.starts_with("/v1/"))
    return "other";
  auto area = pattern.substr(4);
  return area.substr(0, area.find_first_of("/."));
}

void write_operation(json_writer& json, const route& one,
                     const operation& each) {
  begin_named_object(json, model::fold(each.method));
  json.key("tags");
  json.begin_array();
  json.string(area_of(one.pattern));
  json.end_array();
  json.field("summary", each.summary);
  write_parameters(json, one, each);
  if (!each.body.empty()) {
    begin_named_object(json, "requestBody");
    write_content(json, each.body);
    json.end_object();
  }
  write_responses(json, each);
  json.end_object();
}

void write_route(json_writer& json, const route& one) {
  std::map<std::string_view, std::vector<const operation*>> by_path;
  for (auto& each : one.operations)
    if (!each.method.empty())
      by_path[each.below].push_back(&each);
  for (auto& [below, all] : by_path) {
    std::string path(one.pattern);
    if (!one.rest.empty())
      path += "{" + std::string(one.rest) + "}" + std::string(below);
    begin_named_object(json, path);
    for (auto* each : all)
      write_operation(json, one, *each);
    json.end_object();
  }
}

void write_parameter(json_writer& json, const parameter& one) {
  bool is_flag = one.type == "flag";
  begin_named_object(json, one.name);
  json.field("name", one.name);
  json.field("in", "query");
  json.field("description", one.meaning);
  if (is_flag)
    json.field("allowEmptyValue", true);
  json.key("schema");
  write_schema(json, is_flag ? "string" : one.type);
  json.end_object();
}

void write_failure(json_writer& json, const status_text& one) {
  begin_named_object(json, one.status);
  json.field("description", one.meaning);
  // Some health checks and the transaction are told by status as well.
  bool shows_json =
      one.status == "409" || one.status == "429" || one.status == "503";
  write_content(json, shows_json ? "text,object,array" : "text");
  json.end_object();
}

void write_components(json_writer& json) {
  begin_named_object(json, "components");
  begin_named_object(json, "schemas");
  write_schemas(json);
  json.end_object();
  begin_named_object(json, "parameters");
  for (auto& one : parameters)
    write_parameter(json, one);
  json.end_object();
  begin_named_object(json, "responses");
  for (auto& one : common_failures)
    write_failure(json, one);
  for (auto& one : own_failures)
    write_failure(json, one);
  json.end_object();
  json.end_object();
}

} // namespace

bool is_flag_parameter(std::string_view name) {
  return std::ranges::any_of(parameters, [name](const parameter& one) {
    return one.name == name && one.type == "flag";
  });
}

std::string openapi_document(bool pretty) {
  std::string out;
  json_writer json(out, pretty);
  json.begin_object();
  json.field("openapi", "3.1.0");
  begin_named_object(json, "info");
  json.field("title", "praetor");
  json.field("version", "1");
  json.field("description",
             "The Consul-compatible HTTP API of praetor. /debug/ requires "
             "enable_debug or ACLs. /robots.txt is served only if the web UI "
             "is enabled.");
  json.end_object();
  begin_named_object(json, "paths");
  for (const auto* row : all_routes())
    write_route(json, *row);
  json.end_object();
  write_components(json);
  json.end_object();
  return out;
}

namespace routes {
namespace {

action openapi(const call& c) {
  static const auto plain = openapi_document(false);
  static const auto indented = openapi_document(true);
  bool is_pretty = pretty(c);
  return reply(json_reply(is_pretty ? indented : plain, is_pretty));
}

constexpr auto openapi_rows = std::to_array({
    route("/v1/openapi.json", openapi, preset::standard,
          {{"GET", "Read the API schema", "object"}}),
});

} // namespace

const route_rows openapi_routes = openapi_rows;

} // namespace routes
} // namespace praetor::http
