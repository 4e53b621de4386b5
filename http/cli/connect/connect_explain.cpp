// connect explain: may one service call another, and which rule says so.

#include "http/cli/commands.hpp"
#include "http/cli/connect/proxy_engine.hpp"
#include "http/cli/text.hpp"
#include "http/client/json.hpp"
#include "http/xds/inquiry.hpp"
#include "http/xds/jwt/requirement.hpp"
#include "http/xds/responses.hpp"
#include "http/xds/safeguards.hpp"

#include <boost/json.hpp>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

constexpr int not_explained = 2; // the exit code, as of `intention check`

std::string intention_words(const json::value& one) {
  auto action = text_of(one, "Action");
  return printable(text_of(one, "SourceName") + " => " +
                   text_of(one, "DestinationName")) +
         " (" + (action.empty() ? "L7 permissions" : action) + ", precedence " +
         std::to_string(number_of(one, "Precedence")) + ")";
}

// Null if it is absent, or if the token may not read it.
json::value read_if_permitted(const client::client& api, std::string path) {
  auto body = fetch(api, api.read(std::move(path)));
  return body ? *std::move(body) : json::value();
}

bool are_acls_disabled(const client::client& api) {
  auto response = api.call(api.read("/v1/acl/replication"));
  return response && response->status == 401;
}

struct destination_proxies {
  std::string closing_setting; // why they deny all clients, despite intentions
  bool see_requests = false;
};

destination_proxies inspect_proxies(const client::client& api,
                                    const std::string& service) {
  bool see_requests = false;
  auto entry = [&](const std::string& key) {
    return json::serialize(read_if_permitted(api, "/v1/config/" + key));
  };
  auto mesh = xds::read_entry<model::mesh_config>(entry("mesh/mesh"));
  auto global =
      xds::read_entry<model::proxy_defaults>(entry("proxy-defaults/global"));
  auto own = xds::read_entry<model::service_defaults>(
      entry("service-defaults/" + service));
  auto proxies =
      items_of(read_if_permitted(api, "/v1/catalog/connect/" + service));
  if (proxies.empty())
    proxies.emplace_back(); // the defaults hold for future proxies
  for (auto& instance : proxies) {
    auto proxy = xds::read_registration(json::serialize(
        json::object{{"Proxy", member_of(instance, "ServiceProxy")}}));
    if (!proxy)
      return {proxy.failure().text};
    auto all = effective_settings(proxy->own, xds::settings_in(own),
                                  xds::settings_in(global));
    if (auto ok = xds::check_public_listener(all.config); !ok)
      return {ok.failure().text};
    if (auto fault = xds::read_safeguards(mesh, all).inbound_fault;
        !fault.empty())
      return {fault};
    see_requests = see_requests || xds::has_requests(all.protocol());
  }
  return {"", see_requests};
}

bool carries_call(call& c, const client::client& api,
                  const json::value& proxy) {
  auto service = text_of(proxy, "Service");
  if (text_of(proxy, "Kind") == "terminating-gateway")
    for (auto& link : items_of(
             read_if_permitted(api, "/v1/catalog/gateway-services/" + service)))
      if (text_of(member_of(link, "Service"), "Name") == c.arguments()[1])
        return true;
  return service == c.arguments()[0] || service == c.arguments()[1];
}

// A proxy that lacks a part of its configuration may not act as explained.
json::array refusing_proxies(call& c, const client::client& api) {
  auto proxies = read_if_permitted(api, "/v1/connect/proxies");
  if (proxies.is_null())
    proxies = read_if_permitted(api, "/v1/agent/connect/proxies");
  json::array refusing;
  for (auto& proxy : items_of(proxies))
    if (text_of(proxy, "Status") == "refused" && carries_call(c, api, proxy))
      refusing.push_back(proxy);
  return refusing;
}

void warn_of_proxies(call& c, const json::array& refusing) {
  for (auto& proxy : refusing)
    c.say(printable("Warning: the proxy " + text_of(proxy, "ID") + " on " +
                    text_of(proxy, "Node") +
                    " has rejected or cannot apply its configuration: " +
                    text_of(proxy, "Error")));
}

// "a JWT of PROVIDER", or empty if the rule needs none.
std::string required_jwt(const json::value& rule) {
  std::string words;
  const model::stored_requirement field{
      json::serialize(member_of(rule, "JWT"))};
  for (auto& token : xds::jwt::read_requirement(field.decode()))
    words += (words.empty() ? "a JWT of " : " or ") + token.name +
             (token.verify_claims.empty() ? "" : " with matching claims");
  return printable(words);
}

void report_decision(call& c, bool is_allowed,
                     const std::vector<json::value>& intentions,
                     const std::string& policy, const json::array& refusing,
                     const std::string& fault = {}) {
  c.report({{"Allowed", is_allowed},
            {"Intentions", json::array(intentions.begin(), intentions.end())},
            {"DefaultPolicy", policy},
            {"RejectingProxies", refusing},
            {"UnenforceableSetting", fault}});
}

// `rules` are the intentions that match, the strongest first.
int explain_call(call& c, const std::vector<json::value>& rules,
                 const std::string& policy, const std::string& acl_policy,
                 bool sees_requests, const json::array& refusing) {
  auto source = printable(c.arguments()[0]);
  auto target = printable(c.arguments()[1]);
  auto usual = policy != (acl_policy.empty() ? "allow" : acl_policy)
                   ? "the default intention policy is \"" + policy + "\""
               : acl_policy.empty()
                   ? "ACLs are disabled, so all connections are allowed"
                   : "acl.default_policy is \"" + policy + "\"";
  auto first = rules.empty() ? json::value() : rules.front();
  auto permissions = items_of(member_of(first, "Permissions"));
  bool needs_token = !required_jwt(first).empty();
  bool may = rules.empty() || !permissions.empty()
                 ? policy != "deny"
                 : text_of(first, "Action") == "allow";
  for (auto& one : permissions)
    may = may || text_of(one, "Action") == "allow";
  may = may && (!needs_token || sees_requests);
  report_decision(c, may, rules, policy, refusing);
  c.say(!may ? source + " may not call " + target + "."
        : permissions.empty() && !needs_token
            ? source + " may call " + target + "."
            : source + " may send some requests to " + target + ".");
  c.say(rules.empty()
            ? "No intention matches, and " + usual + "."
            : "The intention " + intention_words(first) + " decides.");
  if (needs_token)
    c.say("It requires " + required_jwt(first) +
          ", which only Envoy verifies, and only for HTTP protocols.");
  if (!permissions.empty()) {
    c.say("The first of its permissions that matches a request applies:");
    for (auto& one : permissions)
      c.say("  " + text_of(one, "Action") + " " +
            printable(compact(member_of(one, "HTTP"))) +
            (required_jwt(one).empty() ? "" : " with " + required_jwt(one)));
    c.say("For other requests, " + usual + ".");
  }
  for (std::size_t i = 1; i < rules.size(); ++i)
    c.say("It overrides " + intention_words(rules[i]) + ".");
  warn_of_proxies(c, refusing);
  return may ? 0 : 1;
}

} // namespace

int connect_explain(call& c) {
  auto api = c.begin([&] {
    return c.arguments().size() == 2
               ? nullptr
               : "Error: command requires exactly two arguments: SOURCE and "
                 "DESTINATION";
  });
  if (!api)
    return api.exit_code() == 0 ? 0 : not_explained;
  if (c.arguments()[0].starts_with("peer:")) {
    c.refuse("Error: a source in a peer is not supported; use intention check");
    return not_explained;
  }
  auto& target = c.arguments()[1];
  if (target.starts_with("peer:")) {
    c.refuse("Error: the peer's intentions decide; run intention check there");
    return not_explained;
  }
  auto ask = api->read("/v1/connect/intentions/match");
  ask.query.insert(ask.query.end(), {{"by", "destination"}, {"name", target}});
  auto got = api->call(ask);
  auto found = client::json_or_explanation(got);
  if (!found) {
    c.refuse("Error reading the intentions: " + found.failure().text);
    return not_explained;
  }
  auto rules = items_of(member_of(*found, target));
  std::erase_if(rules, [&](auto& one) {
    auto source = text_of(one, "SourceName");
    return !text_of(one, "SourcePeer").empty() ||
           (source != "*" && source != c.arguments()[0]);
  });
  auto refusing = refusing_proxies(c, *api);
  auto [fault, sees_requests] = inspect_proxies(*api, target);
  if (!fault.empty()) {
    report_decision(
        c, false, rules,
        xds::default_intention_policy(client::to_api_response(*got)), refusing,
        fault);
    c.say(printable(c.arguments()[0] + " may not call " + target) + ".");
    c.say("Its proxies deny all clients, because a setting cannot be "
          "enforced: " +
          printable(fault) + ".");
    warn_of_proxies(c, refusing);
    return 1;
  }
  auto policy = xds::default_intention_policy(client::to_api_response(*got));
  auto acl_policy = got->headers["x-consul-default-acl-policy"];
  if (acl_policy == "allow" && are_acls_disabled(*api))
    acl_policy.clear();
  return explain_call(c, rules, policy, acl_policy, sees_requests, refusing);
}

} // namespace praetor::http::cli
