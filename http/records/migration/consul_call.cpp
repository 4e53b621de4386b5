#include "http/records/migration/consul_call.hpp"

#include "http/json/write.hpp"
#include "http/record_path.hpp"
#include "http/uri.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/model/migration/migration.hpp"

#include <algorithm>
#include <array>

namespace praetor::http {
namespace {

constexpr std::string_view agent_health_check = "serfHealth";

// In the order of `model::kv_verb`.
constexpr std::array consul_kv_verbs = {"set",
                                        "cas",
                                        "lock",
                                        "unlock",
                                        "delete",
                                        "delete-cas",
                                        "delete-tree",
                                        "get",
                                        "get-tree",
                                        "get-or-empty",
                                        "check-index",
                                        "check-session",
                                        "check-not-exists"};
static_assert(consul_kv_verbs.size() ==
              static_cast<std::size_t>(model::kv_verb_last) + 1);

void set_session_path(consul_call& call, const std::string& endpoint) {
  call.path = "/v1/session/" + endpoint;
  call.is_about_sessions = true;
}

status add_consul_txn(consul_call& call, const model::transaction& batch) {
  call.method = "PUT";
  call.path = "/v1/txn";
  json_writer json(call.body);
  json.begin_array();
  for (const auto& step : batch.operations) {
    if (const auto* invalid = std::get_if<model::impossible_operation>(&step))
      return fail(errc::bad_input, invalid->why);
    const auto* operation = std::get_if<model::kv_operation>(&step);
    if (!operation)
      return unavailable_before_cutover(
          "a transaction on both keys and the catalog");
    json.begin_object();
    json.key("KV");
    json.begin_object();
    json.field("Verb",
               consul_kv_verbs[static_cast<std::size_t>(operation->verb)]);
    json.field("Key", operation->key);
    if (!operation->value.empty()) {
      json.key("Value");
      json.base64(operation->value);
    }
    json.field("Flags", operation->flags);
    json.field("Index", operation->index);
    json.field("Session", operation->session);
    json.end_object();
    json.end_object();
  }
  json.end_array();
  return {};
}

void add_consul_kv_write(consul_call& call,
                         const model::kv_operation& operation) {
  using model::kv_verb;
  auto verb = operation.verb;
  call.path = "/v1/kv/" + operation.key;
  call.body = operation.value;
  if (verb == kv_verb::remove || verb == kv_verb::remove_cas ||
      verb == kv_verb::remove_tree)
    call.method = "DELETE";
  if (operation.flags != 0)
    call.query.emplace_back("flags", std::to_string(operation.flags));
  if (verb == kv_verb::cas || verb == kv_verb::remove_cas)
    call.query.emplace_back("cas", std::to_string(operation.index));
  else if (verb == kv_verb::lock)
    call.query.emplace_back("acquire", operation.session);
  else if (verb == kv_verb::unlock)
    call.query.emplace_back("release", operation.session);
  else if (verb == kv_verb::remove_tree)
    call.query.emplace_back("recurse", "");
}

std::string with_agent_health_check(std::string sessions) {
  std::string_view mirrored = model::mirrored_health_check;
  auto quoted = '"' + std::string(mirrored) + '"';
  for (auto at = sessions.find(quoted); at != std::string::npos;
       at = sessions.find(quoted, at))
    sessions.replace(at + 1, mirrored.size(), agent_health_check);
  return sessions;
}

} // namespace

std::string consul_call::target(bool may_block) const {
  auto parameters = query;
  if (pretty)
    parameters.emplace_back("pretty", "");
  if (options.level != consistency::leader)
    parameters.emplace_back(
        options.level == consistency::stale ? "stale" : "consistent", "");
  if (may_block && options.index > 0) {
    parameters.emplace_back("index", std::to_string(options.index));
    parameters.emplace_back("wait", format_duration(options.wait));
  }
  auto text = encode_record_path(path);
  char separator = '?';
  for (const auto& [name, value] : parameters)
    text += std::exchange(separator, '&') + encode_query(name) + '=' +
            encode_query(value);
  return text;
}

bool is_forwardable_token(std::string_view token) {
  auto is_control = [](unsigned char c) { return c < ' ' || c == '\x7f'; };
  auto is_visible = [](unsigned char c) { return c > ' ' && c <= '~'; };
  return std::ranges::any_of(token, is_visible) &&
         std::ranges::none_of(token, is_control) && !token.starts_with(' ') &&
         !token.ends_with(' ');
}

result<consul_call> to_consul(const read_action& read) {
  using model::query_kind;
  const auto& query = read.query;
  if (query.delta_after)
    return unavailable_before_cutover("?delta on keys");
  consul_call call{.path = "/v1/kv/" + query.name,
                   .options = read.options,
                   .pretty = read.pretty};
  // Consul's age is unknown here, so its leader answers.
  if (read.options.max_stale > span{} &&
      read.options.level == consistency::stale)
    call.options.level = consistency::leader;
  if (query.kind == query_kind::kv_list)
    call.query = {{"recurse", ""}};
  else if (query.kind == query_kind::kv_keys)
    call.query = {{"keys", ""}, {"separator", query.separator}};
  else if (query.kind == query_kind::session_info)
    set_session_path(call, "info/" + query.name);
  else if (query.kind == query_kind::session_node)
    set_session_path(call, "node/" + query.name);
  else if (query.kind == query_kind::session_list)
    set_session_path(call, "list");
  else if (query.kind != query_kind::kv_get)
    return unavailable_before_cutover("key history (?history, ?at)");
  else if (read.raw)
    call.query = {{"raw", ""}};
  return call;
}

result<consul_call> to_consul(const transaction_read& read) {
  consul_call call{.options = read.options, .pretty = read.pretty};
  call.options.index = 0;
  if (auto added = add_consul_txn(call, read.what); !added)
    return added.failure();
  return call;
}

result<consul_call> to_consul(const write_action& write) {
  if (write.origin)
    return to_consul(*write.origin, write.token);
  const auto& command = write.command;
  consul_call call{.kind = consul_call::kind_of::write,
                   .method = "PUT",
                   .options = {.token = write.token},
                   .pretty = write.response.pretty};
  if (const auto* operation = std::get_if<model::kv_operation>(&command)) {
    if (begins_time(command))
      return unavailable_before_cutover("a key TTL (?ttl, ?renew)");
    add_consul_kv_write(call, *operation);
  } else if (const auto* batch = std::get_if<model::transaction>(&command)) {
    if (auto added = add_consul_txn(call, *batch); !added)
      return added.failure();
  } else if (const auto* create =
                 std::get_if<model::session_create>(&command)) {
    if (begins_time(command))
      return unavailable_before_cutover("ExactTTL");
    set_session_path(call, "create");
    call.session = create->session;
  } else if (const auto* destroy =
                 std::get_if<model::session_destroy>(&command)) {
    set_session_path(call, "destroy/" + destroy->id);
  } else {
    return unavailable_before_cutover("this write");
  }
  return call;
}

consul_call to_consul(const request& origin, const std::string& token) {
  consul_call call{.kind = consul_call::kind_of::replicated_write,
                   .method = origin.method_text,
                   .path = origin.path,
                   .query = origin.query,
                   .body = origin.body,
                   .options = {.token = token}};
  std::erase_if(call.query,
                [](const auto& pair) { return pair.first == "token"; });
  return call;
}

consul_call renewal_to_consul(const agent_action& renewal) {
  return {.method = "PUT",
          .path = "/v1/session/renew/" +
                  std::get<agent::renew_session>(renewal.request).id,
          .options = {.token = renewal.token},
          .pretty = renewal.pretty,
          .is_about_sessions = true};
}

std::string consul_session_body(const model::session& session,
                                bool is_node_on_praetor) {
  std::string body;
  json_writer json(body);
  json.begin_object();
  json.field("Name", session.name);
  json.field("Node", session.node);
  json.field("LockDelay", format_duration(session.lock_delay));
  json.field("Behavior", session.behavior == model::session_behavior::remove
                             ? "delete"
                             : "release");
  json.field("TTL", session.ttl);
  auto write_checks = [&](const std::vector<std::string>& ids) {
    json.begin_array();
    for (const auto& id : ids)
      json.string(is_node_on_praetor && id == agent_health_check
                      ? model::mirrored_health_check
                      : id);
    json.end_array();
  };
  json.key("NodeChecks");
  write_checks(session.node_checks);
  // An empty list in this older field would also clear NodeChecks.
  if (!session.hidden_checks.empty()) {
    json.key("Checks");
    write_checks(session.hidden_checks);
  }
  if (!session.service_checks.empty()) {
    json.key("ServiceChecks");
    json.begin_array();
    for (const auto& id : session.service_checks) {
      json.begin_object();
      json.field("ID", id);
      json.end_object();
    }
    json.end_array();
  }
  json.end_object();
  return body;
}

rendered_ptr from_consul(const consul_call& call, rendered response) {
  for (auto& line : std::exchange(response.headers, {})) {
    if (equals_ignoring_case(line.name, "Content-Type"))
      response.content_type = line.value;
    else if (equals_ignoring_case(line.name,
                                  "X-Consul-Results-Filtered-By-ACLs"))
      response.headers.push_back(std::move(line));
  }
  // Consul 1.8 lets browsers run a raw value as HTML.
  if (response.status == 200 && call.query == query_pairs{{"raw", ""}}) {
    response.content_type = "text/plain";
    response.headers = {{"X-Content-Type-Options", "nosniff"},
                        {"Content-Security-Policy", "sandbox"}};
  }
  if (call.is_about_sessions)
    response.body = std::make_shared<const std::string>(
        with_agent_health_check(*response.body));
  return std::make_shared<const rendered>(std::move(response));
}

error unavailable_before_cutover(std::string_view feature) {
  return fail(errc::unsupported,
              std::string(feature) +
                  " is not available while a migration keeps the state in "
                  "Consul; see 'praetor migrate status'");
}

} // namespace praetor::http
