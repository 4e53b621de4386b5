#include "protocol/model/mesh/chain_graph.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/model/filter/filter_text.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace praetor::model {
namespace {

std::vector<std::string> successors_of(const chain_node& node) {
  std::vector<std::string> keys;
  if (const auto* routes = std::get_if<chain_routes>(&node.what))
    for (const auto& route : *routes)
      keys.push_back(route.next);
  if (const auto* splits = std::get_if<chain_splits>(&node.what))
    for (const auto& split : *splits)
      keys.push_back(split.next);
  return keys;
}

status check_cycles(const compiled_chain& chain, const std::string& key,
                    std::vector<std::string>& path,
                    std::set<std::string>& acyclic) {
  if (acyclic.contains(key))
    return {};
  const bool is_cycle = std::ranges::find(path, key) != path.end();
  path.push_back(key);
  if (is_cycle)
    return bad_input("detected circular reference: [" + joined_steps(path) +
                     "]");
  if (path.size() > chain_depth_max)
    return bad_input("discovery chain " + quoted(chain.service) +
                     " has more than " + std::to_string(chain_depth_max) +
                     " consecutive steps");
  for (const auto& next : successors_of(chain.nodes.at(key)))
    if (auto ok = check_cycles(chain, next, path, acyclic); !ok)
      return ok;
  PRAETOR_ASSERT(path.back() == key);
  path.pop_back();
  acyclic.insert(key);
  return {};
}

// Replaces the splits that lead to other splitters by the splits of those. True
// if there were any. Stops early above `chain_splits_max`.
bool merge_inner_splits(const compiled_chain& chain, chain_splits& splits) {
  chain_splits flat;
  bool has_changed = false;
  for (const auto& outer : splits) {
    const auto* inner =
        std::get_if<chain_splits>(&chain.nodes.at(outer.next).what);
    if (inner == nullptr) {
      flat.push_back(outer);
      continue;
    }
    PRAETOR_ASSERT(inner != &splits);
    has_changed = true;
    for (const auto& split : *inner) {
      auto share = std::lround(static_cast<double>(outer.weight.hundredths) *
                               split.weight.hundredths / whole_traffic);
      flat.push_back({{static_cast<int>(share)}, split.next, outer.origins});
      auto& origins = flat.back().origins;
      origins.insert(origins.end(), split.origins.begin(), split.origins.end());
    }
    if (flat.size() > chain_splits_max)
      break;
  }
  splits = std::move(flat);
  return has_changed;
}

void drop_unreachable(compiled_chain& chain) {
  std::set<std::string> reached;
  std::vector<std::string> pending = {chain.start};
  while (!pending.empty()) {
    auto key = std::move(pending.back());
    pending.pop_back();
    if (reached.insert(key).second)
      for (auto& next : successors_of(chain.nodes.at(key)))
        pending.push_back(std::move(next));
  }
  std::erase_if(chain.nodes,
                [&](auto& node) { return !reached.contains(node.first); });
}

void override_headers(std::optional<header_modifiers>& merged,
                      const std::optional<header_modifiers>& later) {
  if (!later)
    return;
  auto& headers = merged ? *merged : merged.emplace();
  for (const auto& [name, value] : later->add)
    headers.add[name] = value;
  for (const auto& [name, value] : later->set)
    headers.set[name] = value;
  std::set<std::string> removed(headers.remove.begin(), headers.remove.end());
  for (const auto& name : later->remove)
    if (removed.insert(name).second)
      headers.remove.push_back(name);
}

// A request passes the outermost split first, and a response passes it last.
service_split merged_split(const std::vector<const service_split*>& origins) {
  PRAETOR_ASSERT(!origins.empty());
  auto merged = *origins.back();
  merged.request_headers.reset();
  for (std::size_t i = 0; i < origins.size(); ++i) {
    override_headers(merged.request_headers, origins[i]->request_headers);
    override_headers(merged.response_headers,
                     origins[origins.size() - 1 - i]->response_headers);
  }
  return merged;
}

} // namespace

status flatten_chain(compiled_chain& chain, const expansion_budget& budget) {
  // The compiler has counted the merged splits already.
  if (budget.is_exceeded())
    return chain_too_large(chain.service, budget);
  std::vector<std::string> path;
  std::set<std::string> acyclic;
  if (auto ok = check_cycles(chain, chain.start, path, acyclic); !ok)
    return ok;
  PRAETOR_ASSERT(path.empty());
  PRAETOR_ASSERT(acyclic.contains(chain.start));
  for (bool has_changed = true; std::exchange(has_changed, false);)
    for (auto& [key, node] : chain.nodes) {
      auto* splits = std::get_if<chain_splits>(&node.what);
      if (splits == nullptr || !merge_inner_splits(chain, *splits))
        continue;
      has_changed = true;
      if (splits->size() > chain_splits_max)
        return bad_input("discovery chain " + quoted(chain.service) +
                         " splits its traffic into more than " +
                         std::to_string(chain_splits_max) + " splits");
    }
  drop_unreachable(chain);
  return {};
}

void add_load_balancers(compiled_chain& chain, const entry_source& entries) {
  // Writes do not limit these copies, so the excess is omitted.
  expansion_budget budget(limit_on::balancer_bytes);
  auto copy = [&](const load_balancer_config& balancer, chain_node& node) {
    for (const auto& hash : balancer.hash_policies)
      if (!budget.spend(sizeof hash + hash.field.size() +
                        hash.field_value.size() +
                        or_empty(hash.cookie).path.size()))
        return;
    if (budget.spend(sizeof balancer + balancer.policy.size()))
      node.load_balancer = balancer;
  };
  // The keys of resolvers sort before those of splitters.
  for (auto& [key, node] : chain.nodes)
    if (const auto* resolver = std::get_if<chain_resolver>(&node.what)) {
      const auto& target = chain.targets.at(resolver->target);
      const auto* entry = entries.body<service_resolver>(
          entry_kind::service_resolver, target.service);
      if (entry != nullptr && entry->load_balancer)
        copy(*entry->load_balancer, node);
    } else if (const auto* splits = std::get_if<chain_splits>(&node.what)) {
      for (const auto& split : *splits)
        if (const auto& inner =
                or_empty(chain.nodes.at(split.next).load_balancer);
            inner.is_hash_based() && !node.load_balancer)
          copy(inner, node);
    }
}

void add_definitions(compiled_chain& chain, const entry_source& entries) {
  expansion_budget budget(limit_on::definition_bytes);
  auto fits = [&](const service_split* split) {
    return budget.spend(sizeof(service_split) + split->service.size() +
                        split->subset.size() + split->name_space.size() +
                        split->partition.size() + header_change_bytes(*split));
  };
  for (auto& [key, node] : chain.nodes)
    if (auto* splits = std::get_if<chain_splits>(&node.what))
      for (auto& split : *splits)
        if (auto origins = std::exchange(split.origins, {});
            !budget.is_exceeded() && std::ranges::all_of(origins, fits))
          node.split_definitions.push_back(merged_split(origins));
  auto dials_directly = [](const auto* defaults) {
    return defaults != nullptr && defaults->transparent_proxy.dialed_directly;
  };
  const auto* global =
      entries.body<proxy_defaults>(entry_kind::proxy_defaults, global_defaults);
  for (auto& [id, target] : chain.targets)
    target.is_dialed_directly =
        target.peer.empty() &&
        (dials_directly(global) ||
         dials_directly(entries.body<service_defaults>(
             entry_kind::service_defaults, target.service)));
}

status check_external(const std::string& service,
                      const service_resolver& body) {
  auto* what = body.redirect            ? "redirects"
               : !body.subsets.empty()  ? "subsets"
               : !body.failover.empty() ? "failover"
                                        : nullptr;
  if (!what)
    return {};
  return bad_input("service " + quoted(service) +
                   " has an external SNI set; cannot define " + what +
                   " for external services");
}

std::size_t header_change_bytes(const service_split& split) {
  constexpr std::size_t header_overhead_bytes = 16;
  std::size_t bytes = 0;
  for (const auto* changes :
       {&split.request_headers, &split.response_headers}) {
    if (!*changes)
      continue;
    const auto& change = **changes;
    for (const auto* headers : {&change.add, &change.set})
      for (const auto& [name, value] : *headers)
        bytes += header_overhead_bytes + name.size() + value.size();
    for (const auto& name : change.remove)
      bytes += header_overhead_bytes + name.size();
  }
  return bytes;
}

std::size_t hash_policy_bytes(const config_entry_ptr& resolver) {
  constexpr std::size_t policy_overhead_bytes = 16;
  std::size_t bytes = 0;
  if (resolver)
    if (const auto& balancer =
            std::get<service_resolver>(resolver->body).load_balancer)
      for (const auto& policy : balancer->hash_policies)
        bytes += policy_overhead_bytes + policy.field_value.size() +
                 (policy.cookie ? policy.cookie->path.size() : 0);
  return bytes;
}

std::string joined_steps(const std::vector<std::string>& steps) {
  PRAETOR_ASSERT(steps.size() > 1);
  return join_with(steps, " -> ");
}

error chain_too_large(const std::string& service,
                      const expansion_budget& budget) {
  PRAETOR_ASSERT(budget.is_exceeded());
  return budget.check("discovery chain " + quoted(service)).failure();
}

} // namespace praetor::model
