#include "protocol/model/mesh/discovery_chain.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/model/filter/filter_text.hpp"
#include "protocol/model/mesh/chain_hash.hpp"
#include "protocol/model/mesh/chain_place.hpp"

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

namespace praetor::model {
namespace {

constexpr span connect_timeout_default = std::chrono::seconds(5);

/// Limits for nested splitters and for the parts of one split: more than
/// anybody can follow. Without them, entries that refer to one another could
/// multiply without end.
constexpr std::size_t chain_depth_max = 64;
constexpr std::size_t chain_splits_max = 4096;

std::string joined(const std::vector<std::string>& steps) {
  std::string out;
  for (auto& one : steps)
    out += (out.empty() ? "" : " -> ") + one;
  return out;
}

const std::string& or_else(const std::string& text, const std::string& other) {
  return text.empty() ? other : text;
}

class compiler {
  using place = chain_place;

public:
  compiler(const chain_request& asked, const entry_source& entries)
      : asked_(asked), entries_(entries),
        skips_routes_(!asked.protocol.empty() &&
                      !is_http_like(asked.protocol)) {}

  result<compiled_chain> run() {
    if (asked_.service.empty())
      return bad_input("serviceName is required");
    auto start = assemble();
    if (!start)
      return start.failure();
    out_.start = *start;
    std::vector<std::string> way;
    if (auto ok = check_circles(out_.start, way); !ok)
      return ok.failure();
    if (auto ok = flatten_splitters(); !ok)
      return ok.failure();
    drop_unused();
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
    out_.service = asked_.service;
    out_.datacenter = asked_.datacenter;
    out_.customization = changed_.hash();
    return std::move(out_);
  }

private:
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
    auto protocol = protocol_of(entries_, service);
    if (out_.protocol.empty())
      out_.protocol = protocol;
    if (out_.protocol == protocol)
      return {};
    return bad_input("discovery chain " + quoted(asked_.service) +
                     " uses inconsistent protocols; service " +
                     quoted(service) + " has " + quoted(protocol) +
                     " which is not " + quoted(out_.protocol));
  }

  std::string keep(chain_node node) {
    auto key = key_of(node);
    PRAETOR_ASSERT(!key.empty());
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
    for (std::size_t i = 0; body.routes && i < body.routes->size(); ++i) {
      auto& route = (*body.routes)[i];
      auto next = follow(route);
      if (!next)
        return next;
      all.push_back({route, *std::move(next)});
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
    static const route_destination own;
    auto& to = route.destination ? *route.destination : own;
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
    chain_node node{service + "." + name_space, chain_splits()};
    auto key = key_of(node);
    if (out_.nodes.contains(key))
      return key;
    if (++depth_ > chain_depth_max)
      return bad_input("discovery chain " + quoted(asked_.service) +
                       " has more than " + std::to_string(chain_depth_max) +
                       " nested splitters");
    keep(node); // ends a circle, which `check_circles` reports
    chain_splits all;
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
      all.push_back({one.weight, *std::move(next)});
    }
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
      if (!where.peer.empty() || out_.nodes.contains("resolver:" + where.id()))
        return std::pair(where, config_entry_ptr());
      if (auto ok = note_protocol(where.service); !ok)
        return ok.failure();
      auto entry = entries_.find(entry_kind::service_resolver, where.service);
      bool was_here =
          std::find(way.begin(), way.end(), where.id()) != way.end();
      way.push_back(where.id());
      if (was_here)
        return bad_input("detected circular resolver redirect: [" +
                         joined(way) + "]");
      auto* body = entry ? &std::get<service_resolver>(entry->body) : nullptr;
      if (body && body->redirect &&
          (asked_.follows_peers || body->redirect->peer.empty())) {
        auto& to = *body->redirect;
        auto next = where.moved(
            {to.service, to.subset, to.name_space, to.datacenter, to.peer});
        if (!next.peer.empty()) // the redirecting entry sets the timeout
          return std::pair(next, entry);
        if (next.id() != where.id()) {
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
    auto key = "resolver:" + where.id();
    if (out_.nodes.contains(key))
      return key;
    auto resolver = describe(where, entry);
    if (!resolver)
      return resolver.failure();
    keep({where.id(), *resolver});
    PRAETOR_ASSERT(out_.targets.contains(resolver->target));
    auto targets = fail_over(where, entry);
    if (!targets)
      return targets.failure();
    resolver->failover = *std::move(targets);
    return keep({where.id(), *std::move(resolver)});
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
    PRAETOR_ASSERT(!datacenters.empty());
    for (auto& one : datacenters) {
      auto next = where.moved({to.service, to.subset, to.name_space, one});
      if (next.id() == where.id())
        continue;
      if (auto ok = add_failover(next, targets); !ok)
        return ok.failure();
    }
    // A target that does not resolve is skipped. Failing would reject log
    // entries that servers of earlier releases apply.
    for (auto& [service, subset, name_space, datacenter, peer] : to.targets)
      if (auto next =
              where.moved({service, subset, name_space, datacenter, peer});
          (asked_.follows_peers || peer.empty()) && next.id() != where.id())
        (void)add_failover(next, targets);
    return targets;
  }

  status add_failover(const place& next, std::vector<std::string>& targets) {
    auto settled = settle(next);
    if (!settled)
      return settled.failure();
    auto& [target, resolver] = *settled;
    if (!out_.targets.contains(target.id()))
      if (auto ok = describe(target, resolver); !ok)
        return ok.failure();
    PRAETOR_ASSERT(out_.targets.contains(target.id()));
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
    PRAETOR_ASSERT(!target.id.empty());
    out_.targets.insert_or_assign(target.id, target);
    chain_resolver made;
    made.target = target.id;
    made.is_default = body == usual;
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

  static status check_external(const std::string& service,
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

  static std::vector<std::string> next_of(const chain_node& node) {
    std::vector<std::string> found;
    if (auto* routes = std::get_if<chain_routes>(&node.what))
      for (auto& one : *routes)
        found.push_back(one.next);
    if (auto* splits = std::get_if<chain_splits>(&node.what))
      for (auto& one : *splits)
        found.push_back(one.next);
    return found;
  }

  status check_circles(const std::string& key, std::vector<std::string>& way) {
    if (straight_.contains(key))
      return {};
    bool was_here = std::find(way.begin(), way.end(), key) != way.end();
    way.push_back(key);
    if (was_here)
      return bad_input("detected circular reference: [" + joined(way) + "]");
    if (way.size() > chain_depth_max)
      return bad_input("discovery chain " + quoted(asked_.service) +
                       " has more than " + std::to_string(chain_depth_max) +
                       " consecutive steps");
    for (auto& one : next_of(out_.nodes.at(key)))
      if (auto ok = check_circles(one, way); !ok)
        return ok;
    PRAETOR_ASSERT(way.back() == key);
    way.pop_back();
    straight_.insert(key);
    return {};
  }

  // Replaces the splits that lead to other splitters by the splits of those.
  // True if there were any.
  bool flatten(chain_splits& splits) const {
    chain_splits flat;
    bool changed = false;
    for (auto& one : splits) {
      auto& next = out_.nodes.at(one.next);
      auto* inner = std::get_if<chain_splits>(&next.what);
      if (!inner) {
        flat.push_back(one);
        continue;
      }
      changed = true;
      for (auto& each : *inner) {
        auto share = std::lround(static_cast<double>(one.weight.hundredths) *
                                 each.weight.hundredths / whole_traffic);
        flat.push_back({{static_cast<int>(share)}, each.next});
      }
    }
    splits = std::move(flat);
    return changed;
  }

  status flatten_splitters() {
    for (bool changed = true; std::exchange(changed, false);)
      for (auto& [key, node] : out_.nodes) {
        auto* splits = std::get_if<chain_splits>(&node.what);
        if (!splits || !flatten(*splits))
          continue;
        changed = true;
        if (splits->size() > chain_splits_max)
          return bad_input("discovery chain " + quoted(asked_.service) +
                           " splits its traffic into more than " +
                           std::to_string(chain_splits_max) + " splits");
      }
    return {};
  }

  void drop_unused() {
    std::set<std::string> used;
    std::vector<std::string> left = {out_.start};
    while (!left.empty()) {
      auto key = std::move(left.back());
      left.pop_back();
      if (!used.insert(key).second)
        continue;
      auto& node = out_.nodes.at(key);
      for (auto& one : next_of(node))
        left.push_back(one);
    }
    std::erase_if(out_.nodes,
                  [&](auto& one) { return !used.contains(one.first); });
    PRAETOR_ASSERT(out_.nodes.contains(out_.start));
  }

  const chain_request& asked_;
  const entry_source& entries_;
  bool skips_routes_;              // the client's protocol has no routes
  bool routes_ = false;            // there is a router or splitter
  std::size_t depth_ = 0;          // of the current splitter
  std::set<std::string> straight_; // nodes that do not lead into a circle
  chain_customization changed_;
  compiled_chain out_;
};

} // namespace

result<compiled_chain> compile_chain(const chain_request& asked,
                                     const entry_source& entries) {
  return compiler(asked, entries).run();
}

} // namespace praetor::model
