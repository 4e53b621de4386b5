#include "protocol/model/mesh/discovery_chain.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/base/blake2b.hpp"
#include "protocol/base/uuid.hpp"
#include "protocol/model/filter/filter_text.hpp"
#include "protocol/model/mesh/chain_budget.hpp"
#include "protocol/model/mesh/chain_graph.hpp"
#include "protocol/model/mesh/chain_hash.hpp"
#include "protocol/model/mesh/chain_place.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace praetor::model {
namespace {

constexpr span connect_timeout_default = std::chrono::seconds(5);

// Longer IDs are replaced by their digest while a chain is only validated.
constexpr std::size_t plain_id_bytes_max = 256;
// What a node, a target or a route takes beside its text.
constexpr std::size_t chain_item_bytes = 384;
constexpr std::size_t chain_split_bytes = 40;

// How much of a chain the compiler builds.
enum class chain_detail : std::uint8_t {
  complete,
  target_ids, // succeeds exactly if `complete` does
  nodes,      // likewise, unless a failover target is invalid
};

const std::string& or_else(const std::string& text, const std::string& other) {
  return text.empty() ? other : text;
}

class compiler {
  using place = chain_place;

public:
  compiler(const chain_request& asked, const entry_source& entries,
           chain_detail detail, expansion_budget& budget)
      : asked_(asked), entries_(entries), detail_(detail), budget_(budget),
        skips_routes_(!asked.protocol.empty() &&
                      !is_http_like(asked.protocol)) {}

  result<compiled_chain> run() {
    if (asked_.service.empty())
      return bad_input("serviceName is required");
    auto start = assemble();
    if (!start)
      return start.failure();
    out_.start = *start;
    out_.service = asked_.service;
    if (auto ok = flatten_chain(out_, budget_); !ok)
      return ok.failure();
    PRAETOR_ASSERT(out_.nodes.contains(out_.start));
    if (!is_http_like(out_.protocol) && routes_)
      return bad_input("discovery chain " + quoted(asked_.service) +
                       " uses a protocol " + quoted(out_.protocol) +
                       " that does not permit advanced routing or splitting "
                       "behavior");
    if (!asked_.protocol.empty() && asked_.protocol != out_.protocol) {
      out_.protocol = asked_.protocol;
      changed_protocol();
    }
    out_.datacenter = asked_.datacenter;
    out_.customization = changed_.hash();
    return std::move(out_);
  }

  bool has_invalid_failover() const { return has_invalid_failover_; }

private:
  error over_budget() const { return chain_too_large(asked_.service, budget_); }

  std::string compact(std::string id) const {
    if (detail_ == chain_detail::complete || id.size() <= plain_id_bytes_max)
      return id;
    return id.substr(0, plain_id_bytes_max) + to_hex(blake2b_256(id));
  }

  void changed_protocol() {
    changed_.protocol = asked_.protocol;
    changed_.is_any = true;
  }

  place place_of(std::string service, std::string subset = {},
                 std::string name_space = {}) const {
    return {std::move(service), std::move(subset),
            or_else(name_space, default_namespace), asked_.datacenter};
  }

  status note_protocol(const std::string& service) {
    if (consistent_.contains(service))
      return {};
    auto protocol = protocol_of(entries_, service);
    budget_.spend(protocol.size());
    if (out_.protocol.empty())
      out_.protocol = protocol;
    if (out_.protocol == protocol) {
      consistent_.insert(service);
      return {};
    }
    return bad_input("discovery chain " + quoted(asked_.service) +
                     " uses inconsistent protocols; service " +
                     quoted(service) + " has " + quoted(protocol) +
                     " which is not " + quoted(out_.protocol));
  }

  std::string keep(chain_node node) {
    auto key = key_of(node);
    out_.nodes.insert_or_assign(key, std::move(node));
    return key;
  }

  // Builds the graph and returns the key of its first node.
  result<std::string> assemble() {
    auto router = entries_.find(entry_kind::service_router, asked_.service);
    if (router && skips_routes_) {
      router = nullptr;
      changed_protocol();
    }
    if (!router)
      return split_or_resolve(place_of(asked_.service));
    routes_ = true;
    if (auto ok = note_protocol(router->name); !ok)
      return ok.failure();
    chain_routes all;
    auto& body = std::get<service_router>(router->body);
    for (auto& route : or_empty(body.routes)) {
      auto next = follow(route);
      if (!next)
        return next;
      if (!budget_.spend(chain_item_bytes + next->size() +
                         route_sizes_[*next].bytes))
        return over_budget();
      all.push_back(
          {detail_ == chain_detail::complete ? route : service_route(),
           *std::move(next)});
    }
    auto rest = split_or_resolve(place_of(router->name));
    if (!rest)
      return rest;
    service_route last;
    last.match.emplace().http.emplace().path_prefix = "/";
    last.destination.emplace().service = router->name;
    last.destination->name_space = default_namespace;
    all.push_back({std::move(last), *std::move(rest)});
    return keep({router->name + "." + default_namespace, std::move(all)});
  }

  result<std::string> follow(const service_route& route) {
    auto& to = or_empty(route.destination);
    auto where =
        place_of(or_else(to.service, asked_.service), to.subset, to.name_space);
    return to.subset.empty() ? split_or_resolve(where) : resolve(where);
  }

  result<std::string> split_or_resolve(const place& where) {
    auto found = split(where.service, where.name_space);
    if (!found || !found->empty())
      return found;
    return resolve(where);
  }

  // Returns the key of the service's splitter; empty if it has none.
  result<std::string> split(const std::string& service,
                            const std::string& name_space) {
    auto entry = entries_.find(entry_kind::service_splitter, service);
    if (entry && skips_routes_) {
      entry = nullptr;
      changed_protocol();
    }
    if (!entry)
      return std::string();
    chain_node node{compact(service + "." + name_space), chain_splits()};
    budget_.spend(service.size() + name_space.size());
    auto key = key_of(node);
    if (out_.nodes.contains(key))
      return key;
    if (++depth_ > chain_depth_max)
      return bad_input("discovery chain " + quoted(asked_.service) +
                       " has more than " + std::to_string(chain_depth_max) +
                       " nested splitters");
    keep(node); // ends a circle, which `flatten_chain` reports
    chain_splits all;
    route_size total;
    for (auto& one : std::get<service_splitter>(entry->body).splits) {
      auto& target = or_else(one.service, service);
      auto& space = or_else(one.name_space, name_space);
      result<std::string> next = std::string();
      if ((target != service || space != name_space) && one.subset.empty())
        next = split(target, space);
      if (next && next->empty())
        next = resolve(place_of(target, one.subset, space));
      if (!next)
        return next;
      auto [clusters, bytes] = route_sizes_[*next];
      bytes += clusters * header_change_bytes(one);
      total = {total.clusters + clusters, total.bytes + bytes};
      if (!budget_.spend(chain_split_bytes + next->size() + bytes))
        return over_budget();
      all.push_back({one.weight, *std::move(next)});
      if (detail_ == chain_detail::complete)
        all.back().origins = {&one};
    }
    route_sizes_[key] = total;
    PRAETOR_ASSERT(depth_ > 0);
    --depth_;
    routes_ = true;
    node.what = std::move(all);
    return keep(std::move(node));
  }

  // Follows redirects and default subsets to the final target. Stops early at a
  // target that already has a node.
  result<std::pair<place, config_entry_ptr>> settle(place where) {
    std::vector<std::string> way;
    while (true) {
      auto id = where.id();
      if (!budget_.spend(sizeof(place) + id.size() + way.size()))
        return over_budget();
      if (!where.peer.empty() || out_.nodes.contains("resolver:" + compact(id)))
        return std::pair(where, config_entry_ptr());
      if (auto ok = note_protocol(where.service); !ok)
        return ok.failure();
      auto entry = entries_.find(entry_kind::service_resolver, where.service);
      bool was_here = std::find(way.begin(), way.end(), id) != way.end();
      way.push_back(id);
      if (was_here)
        return bad_input("detected circular resolver redirect: [" +
                         joined_steps(way) + "]");
      auto* body = entry ? &std::get<service_resolver>(entry->body) : nullptr;
      if (body && body->redirect &&
          (asked_.follows_peers || body->redirect->peer.empty())) {
        auto& to = *body->redirect;
        auto next = where.moved(
            {to.service, to.subset, to.name_space, to.datacenter, to.peer});
        if (!next.peer.empty()) // the redirecting entry sets the timeout
          return std::pair(next, entry);
        if (next.id() != id) {
          where = std::move(next);
          continue;
        }
      }
      if (!body || body->default_subset.empty() || !where.subset.empty())
        return std::pair(where, entry);
      where.subset = body->default_subset;
    }
  }

  result<std::string> resolve(const place& from) {
    auto settled = settle(from);
    if (!settled)
      return settled.failure();
    auto& [where, entry] = *settled;
    auto id = compact(where.id());
    auto key = "resolver:" + id;
    if (out_.nodes.contains(key))
      return key;
    auto resolver = describe(where, entry);
    if (!resolver)
      return resolver.failure();
    keep({id, *resolver});
    route_sizes_[key] = {1, chain_split_bytes + where.id().size() +
                                hash_policy_bytes(entry)};
    budget_.spend(chain_item_bytes + route_sizes_[key].bytes);
    auto targets = fail_over(where, entry);
    if (!targets)
      return targets.failure();
    resolver->failover = *std::move(targets);
    return keep({id, *std::move(resolver)});
  }

  result<std::vector<std::string>> fail_over(const place& where,
                                             const config_entry_ptr& entry) {
    std::vector<std::string> targets;
    if (!entry || !where.peer.empty())
      return targets;
    auto& all = std::get<service_resolver>(entry->body).failover;
    auto found = all.find(where.subset);
    if (found == all.end())
      found = all.find(any_service);
    if (found == all.end())
      return targets;
    auto& to = found->second;
    auto datacenters = to.datacenters;
    if (datacenters.empty())
      datacenters.emplace_back(); // the same one
    for (auto& one : datacenters) {
      auto next = where.moved({to.service, to.subset, to.name_space, one});
      if (!budget_.spend(sizeof(one) + next.service.size() + one.size()))
        return over_budget();
      if (next.id() == where.id())
        continue;
      auto described = described_;
      if (auto ok = add_failover(next, targets); !ok)
        return ok.failure();
      // Without a redirect, a target is valid in all datacenters or in none.
      if (detail_ == chain_detail::nodes && described_ > described &&
          !has_redirect(next.service))
        break;
    }
    if (detail_ == chain_detail::nodes)
      return targets;
    // A target that does not resolve is skipped. Failing would reject
    // entries that stored logs have applied.
    for (auto& [service, subset, name_space, datacenter, peer] : to.targets) {
      if (!budget_.spend(sizeof(place) + where.service.size() + service.size() +
                         peer.size()))
        return over_budget();
      if (auto next =
              where.moved({service, subset, name_space, datacenter, peer});
          (asked_.follows_peers || peer.empty()) && next.id() != where.id())
        (void)add_failover(next, targets);
    }
    return targets;
  }

  bool has_redirect(const std::string& service) const {
    auto* resolver =
        entries_.body<service_resolver>(entry_kind::service_resolver, service);
    return resolver && resolver->redirect;
  }

  status add_failover(const place& next, std::vector<std::string>& targets) {
    auto settled = settle(next);
    if (!settled)
      return settled.failure();
    auto& [target, resolver] = *settled;
    if (!target_ids_.contains(compact(target.id())))
      if (auto ok = describe(target, resolver); !ok) {
        has_invalid_failover_ = true;
        return ok.failure();
      }
    if (detail_ == chain_detail::complete)
      targets.push_back(target.id());
    return {};
  }

  // Stores the target and returns the resolver that leads to it.
  result<chain_resolver> describe(const place& where,
                                  const config_entry_ptr& entry) {
    static const service_resolver usual;
    auto& body = entry ? std::get<service_resolver>(entry->body) : usual;
    if (!where.subset.empty() && !body.subsets.contains(where.subset))
      return bad_input("service " + quoted(where.service) +
                       " does not have a subset named " + quoted(where.subset));
    chain_target target{where.id(),
                        where.service,
                        where.subset,
                        where.name_space,
                        where.datacenter,
                        {},
                        {},
                        false,
                        where.id() + ".internal." + asked_.trust_domain,
                        {}};
    target.name = target.sni;
    if (auto how = body.subsets.find(where.subset); how != body.subsets.end())
      target.how = how->second;
    auto defaults = entries_.find(entry_kind::service_defaults, where.service);
    auto* own =
        defaults ? &std::get<service_defaults>(defaults->body) : nullptr;
    if (!where.peer.empty()) {
      target.peer = where.peer;
      target.sni.clear(); // the peer chooses it
      target.name = where.service + ".default." + where.peer + ".external." +
                    asked_.trust_domain;
    } else if (own && !own->external_sni.empty()) {
      target.sni = own->external_sni;
      target.external = true;
      if (auto ok = check_external(where.service, body); !ok)
        return ok.failure();
    }
    if (!target.external && where.datacenter != asked_.own_datacenter)
      target.mesh_gateway_mode = gateway_mode(own);
    // The ID is also part of the key, the names and each reference.
    constexpr std::size_t id_copies = 6;
    if (!budget_.spend(chain_item_bytes + id_copies * target.id.size() +
                       target.sni.size() + target.how.filter.size() +
                       target.mesh_gateway_mode.size()))
      return over_budget();
    ++described_;
    if (detail_ != chain_detail::nodes)
      target_ids_.insert(compact(target.id));
    auto made = resolver_for(body);
    if (detail_ == chain_detail::complete) {
      made.target = target.id;
      target.connect_timeout = made.connect_timeout;
      out_.targets.insert_or_assign(made.target, std::move(target));
    }
    return made;
  }

  chain_resolver resolver_for(const service_resolver& body) {
    chain_resolver made;
    made.request_timeout = body.request_timeout;
    made.is_default = body == service_resolver();
    made.connect_timeout = body.connect_timeout > span{}
                               ? body.connect_timeout
                               : connect_timeout_default;
    if (asked_.connect_timeout > span{} &&
        asked_.connect_timeout != made.connect_timeout) {
      made.connect_timeout = changed_.connect_timeout = asked_.connect_timeout;
      changed_.is_any = true;
    }
    return made;
  }

  std::string gateway_mode(const service_defaults* own) {
    auto mode = own ? own->mesh_gateway.mode : std::string();
    auto global = entries_.find(entry_kind::proxy_defaults, global_defaults);
    if (mode.empty() && global)
      mode = std::get<proxy_defaults>(global->body).mesh_gateway.mode;
    auto& wanted = asked_.mesh_gateway_mode;
    if (wanted.empty() || wanted == mode)
      return mode;
    changed_.mesh_gateway_mode = wanted;
    changed_.is_any = true;
    return wanted;
  }

  // What a proxy's route to a node consists of.
  struct route_size {
    std::size_t clusters = 0;
    std::size_t bytes = 0;
  };

  const chain_request& asked_;
  const entry_source& entries_;
  chain_detail detail_;
  expansion_budget& budget_;
  bool skips_routes_;         // the client's protocol has no routes
  bool routes_ = false;       // there is a router or splitter
  std::size_t depth_ = 0;     // of the current splitter
  std::size_t described_ = 0; // targets, with repetitions
  bool has_invalid_failover_ = false;
  std::set<std::string> target_ids_;
  std::set<std::string> consistent_; // services with the chain's protocol
  std::map<std::string, route_size> route_sizes_; // by node
  chain_customization changed_;
  compiled_chain out_;
};

} // namespace

result<compiled_chain> compile_chain(const chain_request& asked,
                                     const entry_source& entries) {
  // A write is checked without the reader's datacenter and trust domain, which
  // make the names longer.
  auto limit = limit_on::chain_bytes;
  limit.max *= 2;
  expansion_budget budget(limit);
  auto chain = compiler(asked, entries, chain_detail::complete, budget).run();
  if (chain) {
    add_load_balancers(*chain, entries);
    add_definitions(*chain, entries);
  }
  return chain;
}

result<std::string> chain_protocol(const std::string& service,
                                   const entry_source& entries,
                                   expansion_budget budget) {
  const chain_request request{service, "dc1", "dc1", "x"};
  compiler quick(request, entries, chain_detail::nodes, budget);
  auto chain = quick.run();
  // An invalid failover target passes if an earlier one has the same ID.
  if (quick.has_invalid_failover())
    chain = compiler(request, entries, chain_detail::target_ids, budget).run();
  if (!chain)
    return chain.failure();
  return chain->protocol;
}

result<std::size_t> measure_chain(const std::string& service,
                                  const entry_source& entries) {
  const chain_request request{service, "dc1", "dc1", "x"};
  expansion_budget budget(limit_on::chain_bytes);
  (void)compiler(request, entries, chain_detail::target_ids, budget).run();
  if (budget.is_exceeded())
    return chain_too_large(service, budget);
  return budget.spent();
}

} // namespace praetor::model
