#include "http/xds/proxy.hpp"

#include "http/xds/jwt/requirement.hpp"
#include "protocol/model/stored_types.hpp"

#include <algorithm>

namespace praetor::http::xds {
namespace {

// The first condition that is set decides.
struct text_conditions {
  std::string_view exact, prefix, suffix, contains, regex;
};

text_pattern first_condition(const text_conditions& match,
                             bool ignores_case = false) {
  using enum text_pattern::form;
  for (auto [form, text] :
       {std::pair(exact, match.exact), std::pair(prefix, match.prefix),
        std::pair(suffix, match.suffix), std::pair(contains, match.contains),
        std::pair(regex, match.regex)})
    if (!text.empty())
      return {form, std::string(text), ignores_case};
  return {};
}

request_pattern permitted_requests(const model::http_permission& http) {
  request_pattern pattern{
      .path = first_condition({http.exact, http.prefix, {}, {}, http.regex}),
      .methods = http.methods};
  for (const auto& [name, present, exact, prefix, suffix, contains, regex,
                    invert, ignore_case] : http.headers)
    pattern.headers.push_back(
        {name,
         first_condition({exact, prefix, suffix, contains, regex}, ignore_case),
         invert});
  return pattern;
}

} // namespace

request_pattern pattern_of(const model::service_route& route) {
  const auto& http = or_empty(or_empty(route.match).http);
  request_pattern pattern{
      .path = first_condition(
          {http.path_exact, http.path_prefix, {}, {}, http.path_regex}),
      .methods = http.methods};
  for (const auto& [name, present, exact, prefix, suffix, regex, invert] :
       http.headers)
    pattern.headers.push_back(
        {name, first_condition({exact, prefix, suffix, {}, regex}), invert});
  for (const auto& [name, present, exact, regex] : http.parameters)
    pattern.parameters.push_back(
        {name, first_condition({.exact = exact, .regex = regex})});
  return pattern;
}

permission permission_of(const model::intention& intention) {
  permission compiled{.source = intention.source.name,
                      .is_allowed = intention.action == "allow",
                      .tokens =
                          jwt::read_requirement(intention.token_json.decode()),
                      .peer = peer_of(intention.source)};
  compiled.requires_jwt = !compiled.tokens.empty();
  for (const auto& [action, http, token] :
       intention.permissions_json.decode()) {
    compiled.rules.push_back({permitted_requests(or_empty(http)),
                              action == "allow",
                              jwt::read_requirement(or_empty(token))});
    if (!compiled.rules.back().tokens.empty())
      compiled.requires_jwt = true;
  }
  return compiled;
}

const model::chain_resolver* chain::resolver_at(const std::string& key) const {
  return std::get_if<model::chain_resolver>(&nodes.at(key).what);
}

std::vector<const model::chain_resolver*> chain::resolvers() const {
  std::vector<const model::chain_resolver*> found;
  for (const auto& [key, node] : nodes)
    if (const auto* resolver = std::get_if<model::chain_resolver>(&node.what))
      found.push_back(resolver);
  return found;
}

std::vector<std::pair<const model::chain_resolver*, double>>
chain::shares_of(const std::string& key) const {
  if (const auto* resolver = resolver_at(key))
    return {{resolver, 1.}};
  const auto& node = nodes.at(key).what;
  std::vector<std::pair<const model::chain_resolver*, double>> shares;
  if (const auto* routes = std::get_if<model::chain_routes>(&node))
    return routes->empty() ? shares : shares_of(routes->back().next);
  for (const auto& split : std::get<model::chain_splits>(node)) {
    auto weight = std::clamp(split.weight.hundredths, 0, model::whole_traffic);
    for (auto [resolver, part] : shares_of(split.next))
      shares.emplace_back(resolver, part * weight / model::whole_traffic);
  }
  return shares;
}

chain direct_chain(model::chain_target target) {
  chain direct;
  direct.protocol = "tcp";
  direct.start = target.name;
  direct.nodes[direct.start].what =
      model::chain_resolver{.target = target.name};
  direct.targets[direct.start] = std::move(target);
  return direct;
}

std::string or_else(const std::string& text, std::string_view fallback) {
  return text.empty() ? std::string(fallback) : text;
}

int to_port(int number) {
  return std::clamp(number, 0, int{UINT16_MAX});
}

std::uint64_t to_milliseconds(span time) {
  return static_cast<std::uint64_t>(std::max(time, span{}) /
                                    std::chrono::milliseconds(1));
}

} // namespace praetor::http::xds
