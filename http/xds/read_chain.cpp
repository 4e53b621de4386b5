// Reads what decides about connections and requests: intentions and discovery
// chains.

#include "http/xds/format_string.hpp"
#include "http/xds/jwt/requirement.hpp"
#include "http/xds/proxy.hpp"
#include "http/xds/read_json.hpp"

#include <re2/re2.h>

#include <algorithm>

namespace praetor::http::xds {
namespace {

namespace json = boost::json;

std::vector<std::string> read_texts(const json::value& all) {
  std::vector<std::string> out;
  for (auto& one : elements_of(all))
    if (one.is_string())
      out.emplace_back(one.get_string());
  return out;
}

text_pattern read_pattern(const json::value& from, const std::string& before) {
  using form = text_pattern::form;
  bool ignores_case = truth_of(from, "IgnoreCase");
  for (auto& [name, how] :
       {std::pair("Exact", form::exact), std::pair("Prefix", form::prefix),
        std::pair("Suffix", form::suffix),
        std::pair("Contains", form::contains), std::pair("Regex", form::regex)})
    if (auto text = text_of(from, before + name); !text.empty())
      return {how, text, ignores_case};
  return {};
}

std::vector<field_pattern> read_fields(const json::value& all) {
  std::vector<field_pattern> out;
  for (auto& one : elements_of(all))
    out.push_back(
        {text_of(one, "Name"), read_pattern(one, ""), truth_of(one, "Invert")});
  return out;
}

request_pattern read_request_pattern(const json::value& http) {
  return {read_pattern(http, "Path"), read_fields(member_of(http, "Header")),
          read_fields(member_of(http, "QueryParam")),
          read_texts(member_of(http, "Methods"))};
}

permission read_permission(const json::value& given) {
  permission out;
  out.source = text_of(given, "SourceName");
  out.peer = text_of(given, "SourcePeer");
  out.tokens = jwt::read_requirement(member_of(given, "JWT"));
  out.requires_jwt = !out.tokens.empty();
  out.is_allowed = text_of(given, "Action") == "allow";
  for (auto& one : elements_of(member_of(given, "Permissions"))) {
    out.rules.push_back({read_request_pattern(member_of(one, "HTTP")),
                         text_of(one, "Action") == "allow",
                         jwt::read_requirement(member_of(one, "JWT"))});
    out.requires_jwt = out.requires_jwt || !out.rules.back().tokens.empty();
  }
  return out;
}

resolver read_resolver(const json::value& given) {
  return {milliseconds_of(given, "ConnectTimeout"), text_of(given, "Target"),
          read_texts(member_of(member_of(given, "Failover"), "Targets"))};
}

share read_share(const json::value& given) {
  auto& weight = member_of(given, "Weight");
  auto percent = weight.is_number() ? weight.to_number<double>() : 0;
  return {static_cast<std::uint64_t>(std::clamp(percent, 0., 100.) * 100 + 0.5),
          text_of(given, "NextNode")};
}

bool is_valid_match(const request_pattern& match) {
  auto compiles = [](const text_pattern& pattern) {
    return pattern.how != text_pattern::form::regex ||
           re2::RE2(pattern.text, re2::RE2::Quiet).ok();
  };
  auto is_valid = [&](const field_pattern& field) {
    return field.name.size() <= matched_name_bytes_max &&
           !has_header_delimiter(field.name) && compiles(field.value);
  };
  return compiles(match.path) && std::ranges::all_of(match.headers, is_valid) &&
         std::ranges::all_of(match.parameters, is_valid);
}

route read_route(const json::value& given) {
  auto& definition = member_of(given, "Definition");
  auto& to = member_of(definition, "Destination");
  route out;
  out.match =
      read_request_pattern(member_of(member_of(definition, "Match"), "HTTP"));
  out.next = text_of(given, "NextNode");
  out.prefix_rewrite = text_of(to, "PrefixRewrite");
  out.is_valid =
      is_valid_match(out.match) && !has_header_delimiter(out.prefix_rewrite);
  out.timeout_ms = milliseconds_of(to, "RequestTimeout");
  out.retries = number_of(to, "NumRetries");
  out.retries_connecting = truth_of(to, "RetryOnConnectFailure");
  for (auto& one : elements_of(member_of(to, "RetryOnStatusCodes")))
    if (auto code = whole_number(one); code > 0)
      out.retried_codes.push_back(static_cast<std::uint64_t>(code));
  return out;
}

chain_node read_node(const json::value& given) {
  if (auto& found = member_of(given, "Resolver"); found.is_object())
    return read_resolver(found);
  if (auto& found = member_of(given, "Splits"); found.is_array()) {
    std::vector<share> out;
    for (auto& one : elements_of(found))
      out.push_back(read_share(one));
    return out;
  }
  std::vector<route> out;
  for (auto& one : elements_of(member_of(given, "Routes")))
    out.push_back(read_route(one));
  return out;
}

destination read_destination(const json::value& given) {
  auto& subset = member_of(given, "Subset");
  return {text_of(given, "Name"),
          text_of(given, "SNI"),
          text_of(given, "Service"),
          text_of(given, "Datacenter"),
          text_of(subset, "Filter"),
          truth_of(subset, "OnlyPassing"),
          text_of(member_of(given, "MeshGateway"), "Mode"),
          text_of(given, "ServiceSubset"),
          text_of(given, "Peer")};
}

// Whether what a node names is there.
bool leads_on(const chain& in, const chain_node& from) {
  if (auto* one = std::get_if<resolver>(&from)) {
    auto is_known = [&](auto& id) { return in.destinations.count(id) > 0; };
    return is_known(one->target) &&
           std::all_of(one->failover.begin(), one->failover.end(), is_known);
  }
  auto is_known = [&](auto& one) { return in.nodes.count(one.next) > 0; };
  if (auto* all = std::get_if<std::vector<share>>(&from))
    return std::all_of(all->begin(), all->end(), is_known);
  auto& all = std::get<std::vector<route>>(from);
  return std::all_of(all.begin(), all.end(), is_known);
}

} // namespace

result<std::vector<permission>> read_permissions(std::string_view body,
                                                 bool with_peers) {
  auto given = parse_json(body);
  if (!given)
    return given.failure();
  std::vector<permission> out;
  if (given->is_object())
    for (auto& [service, all] : given->get_object())
      for (auto& one : elements_of(all))
        // Every certificate is of the default namespace.
        if (auto space = text_of(one, "SourceNS");
            space.empty() || space == "default" || space == "*")
          out.push_back(read_permission(one));
  if (!with_peers)
    std::erase_if(out, [](auto& rule) { return !rule.peer.empty(); });
  return out;
}

result<chain> read_chain(std::string_view body) {
  auto given = parse_json(body);
  if (!given)
    return given.failure();
  auto& whole = member_of(*given, "Chain");
  chain out;
  out.service = text_of(whole, "ServiceName");
  out.datacenter = text_of(whole, "Datacenter");
  out.protocol = text_of(whole, "Protocol");
  out.start = text_of(whole, "StartNode");
  if (auto& all = member_of(whole, "Targets"); all.is_object())
    for (auto& [id, one] : all.get_object())
      out.destinations[std::string(id)] = read_destination(one);
  // An upstream with overrides must not share the clusters of others.
  if (auto hash = text_of(whole, "CustomizationHash"); !hash.empty())
    for (auto& [id, target] : out.destinations)
      target.name.insert(0, hash + "~");
  if (auto& all = member_of(whole, "Nodes"); all.is_object())
    for (auto& [name, one] : all.get_object())
      out.nodes[std::string(name)] = read_node(one);
  bool is_whole =
      out.nodes.count(out.start) > 0 &&
      std::all_of(out.nodes.begin(), out.nodes.end(),
                  [&](auto& one) { return leads_on(out, one.second); });
  if (!is_whole)
    return fail(errc::corrupt, "the discovery chain has no target");
  return out;
}

result<chain> read_query(const std::string& name, std::string_view body) {
  auto given = parse_json(body);
  if (!given)
    return given.failure();
  destination to;
  to.service = text_of(*given, "Service");
  to.datacenter = text_of(*given, "Datacenter");
  to.peer = text_of(*given, "PeerName");
  to.name = name + ".default." + (to.peer.empty() ? to.datacenter : to.peer) +
            ".query";
  chain out;
  out.protocol = "tcp";
  out.start = name;
  out.nodes[name] = resolver{0, name, {}};
  out.destinations[name] = to;
  return out;
}

} // namespace praetor::http::xds
