// Checks whether a change of one configuration entry breaks any others.

#include "protocol/base/assert.hpp"
#include "protocol/model/filter/filter_json.hpp"
#include "protocol/model/filter/filter_text.hpp"
#include "protocol/model/mesh/chain_budget.hpp"
#include "protocol/model/mesh/discovery_chain.hpp"
#include "protocol/model/query.hpp"

#include <algorithm>
#include <set>

namespace praetor::model {
namespace {

// The entries as they will be after the change.
class changed_source final : public entry_source {
public:
  changed_source(const entry_source& now, entry_kind kind,
                 const std::string& name, const config_entry_ptr& next)
      : now_(now), kind_(kind), name_(name), next_(next) {
    PRAETOR_ASSERT(!next || kind_of(*next) == kind);
  }

  config_entry_ptr find(entry_kind kind, std::string_view name) const override {
    bool is_it = kind == kind_ && equal_folded(name, name_);
    return is_it ? next_ : now_.find(kind, name);
  }
  config_entry_list list(entry_kind kind) const override {
    auto all = now_.list(kind);
    if (kind != kind_)
      return all;
    std::erase_if(all,
                  [&](auto& one) { return equal_folded(one->name, name_); });
    if (next_)
      all.push_back(next_);
    return all;
  }

private:
  const entry_source& now_;
  entry_kind kind_;
  const std::string& name_;
  const config_entry_ptr& next_;
};

constexpr entry_kind chain_kinds[] = {entry_kind::service_router,
                                      entry_kind::service_splitter,
                                      entry_kind::service_resolver};

bool names(const config_entry& entry, std::string_view service) {
  auto all = related_services(entry);
  return std::any_of(all.begin(), all.end(),
                     [&](auto& one) { return equal_folded(one, service); });
}

status check_gateway_names(const entry_source& entries, entry_kind kind,
                           const std::string& name) {
  bool is_ingress = kind == entry_kind::ingress_gateway;
  if (!is_ingress && kind != entry_kind::terminating_gateway)
    return {};
  auto other = is_ingress ? entry_kind::terminating_gateway
                          : entry_kind::ingress_gateway;
  if (!entries.find(other, name))
    return {};
  return bad_input("cannot create a " + quoted(name_of(kind)) +
                   " config entry with name " + quoted(name) + ", a " +
                   quoted(name_of(other)) +
                   " config entry with that name already exists");
}

status check_listeners(const config_entry& gateway,
                       const std::map<std::string, std::string>& protocols) {
  PRAETOR_ASSERT(kind_of(gateway) == entry_kind::ingress_gateway);
  auto& listeners = std::get<ingress_gateway>(gateway.body).listeners;
  for (auto& listener : or_empty(listeners)) {
    for (auto& exposed : or_empty(listener.services)) {
      auto& service = exposed.name;
      if (service == any_service)
        continue;
      PRAETOR_ASSERT(protocols.contains(service));
      auto& protocol = protocols.at(service);
      if (protocol != listener.protocol)
        return bad_input("service " + quoted(service) + " has protocol " +
                         quoted(protocol) +
                         ", which does not match defined listener protocol " +
                         quoted(listener.protocol));
    }
  }
  return {};
}

struct relations {
  std::set<std::string>& found;
  bool is_complete = false; // also failover targets, and a service named "*"

  void add(const std::string& name) const {
    if (!name.empty() && (is_complete || name != any_service))
      found.insert(name);
  }
  void operator()(const service_router& x) const {
    for (auto& one : or_empty(x.routes))
      if (one.destination)
        add(one.destination->service);
  }
  void operator()(const service_splitter& x) const {
    for (auto& one : x.splits)
      add(one.service);
  }
  void operator()(const service_resolver& x) const {
    if (x.redirect)
      add(x.redirect->service);
    for (auto& [subset, to] : x.failover) {
      add(to.service);
      if (is_complete)
        for (auto& target : to.targets)
          add(target.service);
    }
  }
  void operator()(const ingress_gateway& x) const {
    for (auto& listener : or_empty(x.listeners))
      for (auto& one : or_empty(listener.services))
        add(one.name);
  }
  template <class Other>
  void operator()(const Other&) const {}
};

// The chains and ingress gateways that `check_change` validates.
std::pair<std::set<std::string>, config_entry_list>
direct_dependents(const entry_source& after, entry_kind kind,
                  const std::string& name, const config_entry_ptr& next) {
  bool is_global = kind == entry_kind::proxy_defaults;
  std::set<std::string> services;
  for (auto each : chain_kinds)
    for (auto& entry : after.list(each))
      if (is_global || names(*entry, name))
        services.insert(entry->name);
  config_entry_list gateways;
  for (auto& gateway : after.list(entry_kind::ingress_gateway))
    if (is_global || gateway == next || names(*gateway, name)) {
      gateways.push_back(gateway);
      auto all = related_services(*gateway);
      services.insert(all.begin(), all.end());
    }
  return {std::move(services), std::move(gateways)};
}

// The folded names of all chains that may read the entries of the service.
std::set<std::string> all_dependents(const entry_source& entries,
                                     const std::string& service) {
  std::multimap<std::string, config_entry_ptr> referrers;
  for (auto kind : chain_kinds)
    for (auto& entry : entries.list(kind)) {
      std::set<std::string> targets;
      std::visit(relations{targets, true}, entry->body);
      for (auto& target : targets)
        referrers.emplace(fold(target), entry);
    }
  std::set<std::string> dependents = {fold(service)};
  std::set<config_entry_ptr> visited;
  for (std::vector pending = {fold(service)}; !pending.empty();) {
    auto [at, end] = referrers.equal_range(pending.back());
    pending.pop_back();
    for (; at != end; ++at)
      if (visited.insert(at->second).second &&
          dependents.insert(fold(at->second->name)).second)
        pending.push_back(fold(at->second->name));
  }
  return dependents;
}

// The destinations of L7 intentions whose chain the change may alter.
std::set<std::string> dependents_with_permissions(const entry_source& entries,
                                                  entry_kind kind,
                                                  const std::string& name) {
  auto services = entries.services_with_permissions();
  if (services.empty() || kind == entry_kind::proxy_defaults)
    return services;
  auto dependents = all_dependents(entries, name);
  std::erase_if(services, [&](auto& service) {
    return !dependents.contains(fold(service));
  });
  return services;
}

} // namespace

std::vector<std::string> related_services(const config_entry& entry) {
  std::set<std::string> found;
  std::visit(relations{found}, entry.body);
  PRAETOR_ASSERT(!found.contains(any_service));
  // Requests that match no route go to the router's own service.
  if (kind_of(entry) == entry_kind::service_router)
    found.insert(entry.name);
  return {found.begin(), found.end()};
}

status check_permitted(const entry_source& entries,
                       const std::string& service) {
  if (service == any_service)
    return {};
  auto chain = chain_protocol(service, entries);
  if (!chain)
    return chain.failure();
  auto& protocol = *chain;
  if (is_http_like(protocol))
    return {};
  return bad_input("service " + quoted(service) + " has protocol " +
                   quoted(protocol) +
                   ", which is incompatible with L7 intentions permissions");
}

std::string protocol_of(const entry_source& entries, std::string_view service) {
  std::string found;
  if (auto own = entries.find(entry_kind::service_defaults, service)) {
    found = std::get<service_defaults>(own->body).protocol;
  } else if (auto global =
                 entries.find(entry_kind::proxy_defaults, global_defaults)) {
    json_any(std::get<proxy_defaults>(global->body).config.json, {"protocol"},
             "", [&](const std::string& text) {
               found = text;
               return true;
             });
  }
  return found.empty() ? "tcp" : fold(found);
}

status check_change(const entry_source& entries, entry_kind kind,
                    const std::string& name, const config_entry_ptr& next) {
  if (auto ok = check_gateway_names(entries, kind, name); !ok)
    return ok;
  if (kind >= entry_kind::exported_services)
    return {}; // no chain depends on these
  changed_source after(entries, kind, name, next);
  bool is_global = kind == entry_kind::proxy_defaults;
  auto [services, gateways] = direct_dependents(after, kind, name, next);
  std::vector<std::string> in_order(services.begin(), services.end());
  if (!is_global)
    in_order.insert(in_order.begin(), name);
  std::map<std::string, std::string> protocols;
  for (auto& one : in_order) {
    if (protocols.contains(one))
      continue;
    auto made = chain_protocol(one, after);
    if (!made)
      return made.failure();
    protocols[one] = *made;
  }
  for (auto& one : gateways)
    if (auto ok = check_listeners(*one, protocols); !ok)
      return ok;
  // Only what this change breaks: others would have to wait for one another.
  for (auto& service : dependents_with_permissions(entries, kind, name))
    if (auto ok = check_permitted(after, service);
        !ok && check_permitted(entries, service))
      return ok;
  return {};
}

status check_chain_sizes(const entry_source& entries, entry_kind kind,
                         const std::string& name,
                         const config_entry_ptr& next) {
  if (kind >= entry_kind::exported_services)
    return {};
  // A stored chain that is too large must be removable step by step.
  if (!next && (!entries.find(kind, name) || !measure_chain(name, entries)))
    return {};
  changed_source after(entries, kind, name, next);
  auto services = direct_dependents(after, kind, name, next).first;
  services.merge(all_dependents(after, name));
  services.merge(dependents_with_permissions(entries, kind, name));
  services.insert(name);
  auto limit = limit_on::compiled_bytes;
  if (kind == entry_kind::proxy_defaults) // it affects the whole mesh
    limit.max *= 8;
  expansion_budget total(limit);
  std::pair<std::size_t, std::string> largest;
  for (auto& service : services) {
    auto bytes = measure_chain(service, after);
    if (!bytes)
      return bytes.failure();
    largest = std::max(largest, {*bytes, service});
    if (!total.spend(*bytes))
      break;
  }
  return total.check("the affected discovery chains, such as " +
                     quoted(largest.second) + ",");
}

} // namespace praetor::model
