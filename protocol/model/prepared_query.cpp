#include "protocol/model/prepared_query.hpp"

#include "protocol/base/duration.hpp"
#include "protocol/model/expansion_limits.hpp"
#include "protocol/model/interpolation.hpp"
#include "protocol/model/metadata.hpp"
#include "protocol/model/pattern_budget.hpp"
#include "protocol/model/peering/peering.hpp"

#include <functional>
#include <span>

namespace praetor::model {
namespace {

// Replaces a token in answers to those who may not see it.
constexpr std::string_view redacted_token = "<hidden>";

// A packed peer target is the marker, the peer, the separator and the
// datacenter.
constexpr const char* targets_marker = "\1";
constexpr char target_separator = '\2';

// Is called with each text of a query that may hold "${...}" and the name that
// errors give it; the first failure ends the visit.
using visitor = std::function<status(const std::string& path, std::string&)>;

status visit_list(const char* name,
                  std::optional<std::vector<std::string>>& list,
                  const visitor& visit) {
  if (!list)
    return {};
  for (std::size_t i = 0; i < list->size(); ++i)
    if (auto ok = visit(std::string(name) + "[" + std::to_string(i) + "]",
                        (*list)[i]);
        !ok)
      return ok;
  return {};
}

status visit_map(const char* name, std::optional<string_map>& map,
                 const visitor& visit) {
  if (!map)
    return {};
  for (auto& [key, value] : *map)
    if (auto ok = visit(std::string(name) + "[" + key + "]", value); !ok)
      return ok;
  return {};
}

status visit_texts(service_query& wanted, const visitor& visit) {
  if (auto ok = visit(".Service", wanted.service); !ok)
    return ok;
  if (auto ok = visit_list(".Failover.Datacenters", wanted.failover.datacenters,
                           visit);
      !ok)
    return ok;
  for (auto& target : wanted.failover.targets)
    if (auto ok = visit(".Failover.Targets", target.datacenter); !ok)
      return ok;
  if (auto ok = visit_list(".IgnoreCheckIDs", wanted.ignore_check_ids, visit);
      !ok)
    return ok;
  if (auto ok = visit(".Near", wanted.near); !ok)
    return ok;
  if (auto ok = visit_list(".Tags", wanted.tags, visit); !ok)
    return ok;
  if (auto ok = visit_map(".NodeMeta", wanted.node_meta, visit); !ok)
    return ok;
  return visit_map(".ServiceMeta", wanted.service_meta, visit);
}

error about(const char* what, const std::string& text, const std::string& path,
            const error& why) {
  return bad_input(std::string(what) + " '" + text + "' in Service" + path +
                   ": " + why.text);
}

result<text_pattern_ptr> compile_regexp(const std::string& pattern,
                                        pattern_compiler compile) {
  auto made = pattern_budget(compile).compile(pattern);
  if (!made)
    return bad_input("Bad Regexp: " + made.failure().text);
  return made;
}

} // namespace

status check_query(const prepared_query& query) {
  // A query without a name can only end with its session.
  if (query.name.empty() && !is_template(query) && query.session.empty())
    return bad_input("Must be bound to a session");
  if (query.token == redacted_token)
    return bad_input(
        "Bad Token '" + query.token +
        "', it looks like a query definition with a redacted token "
        "was submitted");
  auto& wanted = query.wanted;
  if (wanted.service.empty())
    return bad_input("Must provide a Service name to query");
  if (wanted.failover.nearest_n < 0)
    return bad_input("Bad NearestN '" +
                     std::to_string(wanted.failover.nearest_n) +
                     "', must be >= 0");
  if (wanted.node_meta)
    if (auto why = metadata_fault(*wanted.node_meta, reserved_prefix);
        !why.empty())
      return bad_input(std::move(why));
  if (query.dns_ttl.empty())
    return {};
  auto ttl = parse_duration(query.dns_ttl);
  if (!ttl)
    return bad_input("Bad DNS TTL '" + query.dns_ttl +
                     "': " + ttl.failure().text);
  if (*ttl < span{})
    return bad_input("DNS TTL '" + std::to_string(ttl->count()) +
                     "', must be >=0");
  return {};
}

status check_targets(const service_query& wanted) {
  if (wanted.service.find(target_separator) != std::string::npos)
    return bad_input("Service cannot contain control characters");
  if (!wanted.peer.empty()) {
    if (wanted.service.empty())
      return bad_input("Must provide a Service name to query");
    if (auto ok = check_peer_name(wanted.peer); !ok)
      return bad_input("Bad Peer: " + ok.failure().text);
  }
  auto& failover = wanted.failover;
  if (!failover.targets.empty() &&
      (failover.nearest_n != 0 ||
       (failover.datacenters && !failover.datacenters->empty())))
    return bad_input(
        "Targets cannot be populated with NearestN or Datacenters");
  for (auto& target : failover.targets) {
    auto names = target.peer + target.datacenter;
    if (names.find_first_of("\1\2") != names.npos)
      return bad_input("Failover.Targets cannot contain control characters");
    // The stored form packs such a target into one text.
    if (!target.peer.empty() && names.find('$') != names.npos)
      return bad_input("Failover.Targets with a Peer cannot use interpolation");
  }
  return {};
}

query_failover pack_targets(query_failover failover) {
  if (failover.targets.empty())
    return failover;
  auto& names = failover.datacenters.emplace(1, targets_marker);
  for (auto& [peer, datacenter] : failover.targets)
    names.push_back(peer.empty() ? datacenter
                                 : targets_marker + peer + target_separator +
                                       datacenter);
  failover.targets.clear();
  return failover;
}

void unpack_targets(query_failover& failover) {
  PRAETOR_ASSERT(failover.targets.empty());
  auto& names = failover.datacenters;
  if (!names || names->size() < 2 || names->front() != targets_marker)
    return;
  for (auto& name : std::span(*names).subspan(1)) {
    auto end = name.find(target_separator);
    if (name.starts_with(targets_marker) && end != name.npos && end > 1)
      failover.targets.push_back(
          {name.substr(1, end - 1), name.substr(end + 1)});
    else
      failover.targets.push_back({"", name});
  }
  names.reset();
}

std::string pack_service_peer(const service_query& wanted) {
  return wanted.peer.empty() ? wanted.service
                             : wanted.service + target_separator + wanted.peer;
}

void unpack_service_peer(service_query& wanted) {
  PRAETOR_ASSERT(wanted.peer.empty());
  auto end = wanted.service.find(target_separator);
  if (end == 0 || end == std::string::npos ||
      !check_peer_name(wanted.service.substr(end + 1)))
    return;
  wanted.peer = wanted.service.substr(end + 1);
  wanted.service.resize(end);
}

status check_template_size(const prepared_query& query, std::string_view name) {
  if (!is_template(query))
    return {};
  expansion_budget budget(limit_on::template_bytes);
  auto fields = query.wanted;
  return visit_texts(fields, [&](auto&, auto& text) {
    for (auto* variable : {"name.", "match"})
      for (auto at = text.find(variable); at != text.npos;
           at = text.find(variable, at + 1))
        budget.spend(name.size());
    return budget.check("the template");
  });
}

namespace {

result<prepared_query> evaluate_template(const prepared_query& query,
                                         std::string_view name,
                                         pattern_compiler compile,
                                         bool is_trial) {
  PRAETOR_ASSERT(is_template(query));
  auto out = query;
  interpolation_scope scope;
  scope.discards_result = is_trial;
  scope.names["name.full"] = name;
  scope.names["name.prefix"] = query.name;
  scope.names["name.suffix"] =
      name.starts_with(query.name) ? name.substr(query.name.size()) : name;
  scope.names["agent.segment"] = ""; // there is one only
  if (!query.pattern.regexp.empty()) {
    auto compiled = compile_regexp(query.pattern.regexp, compile);
    if (!compiled)
      return compiled.failure();
    scope.matches = (*compiled)->captures(name);
  }
  auto ok = visit_texts(out.wanted, [&](auto& path, auto& text) -> status {
    auto parsed = interpolation::parse(text);
    if (!parsed)
      return about("Bad format", text, path, parsed.failure());
    auto value = parsed->evaluate(scope);
    if (!value)
      return about("Bad evaluation for", text, path, value.failure());
    text = *std::move(value);
    return {};
  });
  if (!ok)
    return ok.failure();
  if (out.pattern.remove_empty_tags && out.wanted.tags)
    std::erase(*out.wanted.tags, "");
  return out;
}

} // namespace

result<prepared_query> render(const prepared_query& query,
                              std::string_view name, pattern_compiler compile) {
  if (auto ok = check_template_size(query, name); !ok)
    return ok.failure();
  return evaluate_template(query, name, compile, false);
}

status check_template(const prepared_query& query, pattern_compiler compile) {
  if (!is_template(query))
    return {};
  if (query.pattern.type != template_by_prefix)
    return bad_input("Bad Template.Type '" + query.pattern.type + "'");
  auto copy = query.wanted;
  auto ok = visit_texts(copy, [](auto& path, auto& text) -> status {
    if (auto parsed = interpolation::parse(text); !parsed)
      return about("Bad format", text, path, parsed.failure());
    return {};
  });
  if (!ok)
    return ok;
  // Rendering takes the pattern's captures.
  if (!compile && !query.pattern.regexp.empty())
    return {};
  // A trial with the shortest name that the template stands for.
  if (auto rendered = evaluate_template(query, query.name, compile, true);
      !rendered)
    return rendered.failure();
  return {};
}

status check_template(const prepared_query& query) {
  return check_template(query, nullptr);
}

} // namespace praetor::model
