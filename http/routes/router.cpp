#include "http/routes/router.hpp"

#include "http/record_path.hpp"
#include "http/routes/acl_home.hpp"
#include "http/routes/bodies.hpp"
#include "http/routes/origins.hpp"
#include "http/routes/path_prefix.hpp"
#include "http/routes/request_metric.hpp"
#include "http/routes/routes.hpp"
#include "http/routes/unsupported.hpp"
#include "http/scope.hpp"
#include "http/uri.hpp"

#include <algorithm>

namespace praetor::http {
namespace {

bool allows(const route& one, std::string_view method) {
  return std::any_of(
      std::begin(one.operations), std::end(one.operations),
      [&](auto& each) { return each.method == method && each.below.empty(); });
}

// A location as HTML: only a query can have such characters.
std::string escaped(const std::string& location) {
  std::string out;
  for (char c : location)
    switch (c) {
    case '&':
      out += "&amp;";
      break;
    case '<':
      out += "&lt;";
      break;
    case '>':
      out += "&gt;";
      break;
    case '"':
      out += "&#34;";
      break;
    case '\'':
      out += "&#39;";
      break;
    default:
      out += c;
    }
  return out;
}

action redirect(const request& from, const std::string& path) {
  auto location = redirect_location(encode_path(path), from);
  if (!from.raw_query.empty())
    location += "?" + from.raw_query;
  auto answer = std::make_shared<rendered>();
  answer->status = 301;
  if (from.verb == method::get || from.verb == method::head) {
    answer->content_type = "text/html; charset=utf-8";
    answer->body = std::make_shared<const std::string>(
        "<a href=\"" + escaped(location) + "\">Moved Permanently</a>.\n\n");
  }
  answer->headers.push_back({"Location", std::move(location)});
  return reply(answer);
}

action at_root(const request& from, const node_context& node) {
  if (auto rejection = reject_unsupported_route(from.path))
    return reply(rejection);
  if (from.path != "/")
    return reply(empty_reply(404));
  if (node.ui)
    return redirect(from, node.ui_path);
  return reply_action{error_reply(200, "Praetor Agent")};
}

action with_allow(rendered_ptr plain, const route& one) {
  auto answer = std::make_shared<rendered>(*plain);
  answer->headers.push_back({"Allow", "OPTIONS," + methods_of(one)});
  return reply(std::move(answer));
}

// Whoever asks for the first token may have an old one in the environment.
bool is_first_token(const model::command& command) {
  auto* change = std::get_if<model::acl_change>(&command);
  auto* put =
      change ? std::get_if<model::acl_token_put>(&change->what) : nullptr;
  return put && put->how == model::acl_token_put::kind::bootstrap;
}

// Every action that access control looks at is told whose request it is; a
// new one has to be named here. What is open to everybody is not: there a token
// that does not exist does no harm.
struct token_stamp {
  const std::string& token;

  void operator()(reply_action&) const {}
  void operator()(forward_action&) const {} // goes there with its headers
  void operator()(read_action& x) const {
    x.options.token = token;
    // What one token is shown is not kept for another.
    x.cache_key += std::string("\0token=", 7) + token;
  }
  void operator()(query_action& x) const {
    x.options.token = token;
    x.cache_key += std::string("\0token=", 7) + token;
  }
  void operator()(transaction_read& x) const { x.options.token = token; }
  void operator()(snapshot_action& x) const { x.options.token = token; }
  void operator()(acl_action& x) const { x.options.token = token; }
  void operator()(key_restore_action& x) const { x.options.token = token; }
  void operator()(write_action& x) const {
    if (!is_first_token(x.command))
      x.token = token;
  }
  void operator()(agent_action& x) const {
    if (!std::holds_alternative<agent::datacenter_coordinates>(x.request))
      x.token = token;
  }
  void operator()(peering_action& x) const { x.token = token; }
  void operator()(monitor_action& x) const { x.token = token; }
  void operator()(migration_action& x) const { x.token = token; }
  void operator()(cluster_action& x) const { x.token = token; }
  void operator()(clients_action& x) const { x.token = token; }
};

// A key's value and a transaction have limits of their own, and say so.
action without_body(const request& from, const route& one) {
  PRAETOR_ASSERT(from.body_too_large);
  auto text = "Request body(" + std::to_string(from.body_length) +
              " bytes) too large, max size: " + std::to_string(from.body_max) +
              " bytes for " + std::string(one.pattern);
  if (auto setting = body_setting(from.policy().body); !setting.empty())
    text.append(". See ").append(setting).append(".");
  return refuse(413, std::move(text));
}

bool is_blocked(const request& from, const node_context& node) {
  return std::any_of(
      node.blocked.begin(), node.blocked.end(),
      [&](auto& prefix) { return from.path.starts_with(prefix); });
}

} // namespace

std::string methods_of(const route& one) {
  std::string out;
  for (auto& each : one.operations)
    if (!each.method.empty() && each.below.empty())
      out += (out.empty() ? "" : ",") + std::string(each.method);
  return out;
}

std::string request_metric(const request& from) {
  auto* found = from.match.row;
  if (!found)
    return {};
  auto name = "http." + from.method_text + std::string(found->pattern);
  std::replace(name.begin(), name.end(), '/', '.');
  return found->pattern.ends_with('/') ? name + "_" : name;
}

namespace {

std::string route_template(const route& one, const request& from) {
  std::string out(one.pattern);
  if (one.rest.empty())
    return out;
  out += "{" + std::string(one.rest) + "}";
  for (auto& each : one.operations)
    if (!each.below.empty() && from.path.ends_with(each.below))
      return out.append(each.below);
  return out;
}

} // namespace

tracing::request_facts facts_of(const request& from,
                                const std::string& datacenter) {
  tracing::request_facts out;
  // Any word may stand for a method; OpenTelemetry has a name for the odd ones.
  out.method = from.verb == method::other ? "_OTHER" : from.method_text;
  if (auto* found = from.match.row)
    out.route = route_template(*found, from);
  out.datacenter = datacenter;
  out.may_wait = from.verb == method::get && from.has_query("index");
  return out;
}

namespace {

// Why the route does not take this request, if it does not.
std::optional<action> objection(const request& from, const node_context& node,
                                const route& one) {
  if (is_blocked(from, node))
    return refuse(403, "Endpoint is blocked by agent configuration");
  if (auto refused = refuse_other_site(from, node))
    return reply(refused);
  if (auto ok = check_query_limits(from); !ok)
    return refuse(413, ok.failure().text);
  if (from.query_malformed)
    return reply(empty_reply(500));
  // As in Consul, a read takes any other value for true.
  if (from.verb != method::get)
    for (const auto& [name, value] : from.query)
      if (!flag_value(value) && is_flag_parameter(name))
        return refuse(400,
                      "Invalid value for ?" + name + ": must be true or false");
  if (!one.policy.has(trait::checks_method) && from.verb == method::options)
    return with_allow(empty_reply(200), one);
  if (!one.policy.has(trait::checks_method) && !allows(one, from.method_text))
    return with_allow(
        error_reply(405, "method " + from.method_text + " not allowed"), one);
  if (from.refused.status != 0)
    return refuse(from.refused.status, from.refused.text);
  if (from.body_too_large && !from.policy().has(trait::checks_body_size))
    return without_body(from, one);
  if (auto refused = refused_scope(from))
    return reply(refused);
  return std::nullopt;
}

// Consul must generate the IDs and apply its own defaults for these writes.
void attach_origin(const request& from, action& routed_action) {
  if (auto* write = std::get_if<write_action>(&routed_action)) {
    if (std::holds_alternative<model::acl_change>(write->command) ||
        std::holds_alternative<model::mesh_command>(write->command) ||
        std::holds_alternative<model::query_put>(write->command) ||
        std::holds_alternative<model::query_remove>(write->command))
      write->origin = std::make_shared<const request>(from);
  } else if (auto* access = std::get_if<acl_action>(&routed_action)) {
    if (std::holds_alternative<acl::login>(access->request))
      access->origin = std::make_shared<const request>(from);
  }
}

action call_handler(const route& row, const call& c) {
  if (row.policy.has(trait::needs_acls) && !c.node.acl)
    return refuse(401, "ACL support disabled");
  if (row.policy.has(trait::acl_home))
    return route_acl_request(row, c);
  return row.handle(c);
}

// Actions are large: this one is made where the caller keeps it.
routed handle(const request& from, const node_context& node, const route& one,
              const std::string& token) {
  auto rest = std::string_view(from.path).substr(one.pattern.size());
  routed out{.what = call_handler(one, {from, node, rest, token}),
             .matched = true,
             .writes = is_write(from)};
  out.placement = placement_of(out.what);
  select_peer(from, out.what);
  attach_origin(from, out.what);
  if (node.acl)
    std::visit(token_stamp{token}, out.what);
  if (auto* local = std::get_if<agent_action>(&out.what))
    local->has_default_token = token_of(from).empty();
  return out;
}

} // namespace

routed dispatch(const request& from, const node_context& node,
                const std::string& token) {
  if (auto refused = refuse_host(from, node))
    return {reply(refused)};
  if (node.refuses_unprintable && has_unprintable(from.path) &&
      !allows_unprintable(from))
    return {reply(empty_reply(400))};
  if (!is_clean_path(from.path) && !has_literal_name(from))
    return {redirect(from, clean_path(from.path))};
  auto* found = from.match.row;
  if (node.ui && !found && (from.path + "/").starts_with(node.ui_path)) {
    if (from.path.size() < node.ui_path.size())
      return {redirect(from, node.ui_path)};
    found = &routes::web_view_route;
  }
  if (!node.ui && from.policy().has(trait::needs_ui))
    found = nullptr;
  // A longer route is meant before a shorter one that takes any name.
  if (from.match.lacks_slash)
    return {redirect(from, from.path + "/")};
  if (!found)
    return {at_root(from, node)};
  if (auto refused = objection(from, node, *found))
    return {.what = *std::move(refused), .matched = true};
  return handle(from, node, *found, token);
}

} // namespace praetor::http
