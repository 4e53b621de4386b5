#include "storage/state/mesh/mesh_links.hpp"

#include "protocol/model/expansion_limits.hpp"
#include "storage/state/catalog/member_catalog.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

using model::entry_kind;

// A service or a wildcard in a gateway's entry.
struct service_mention {
  const std::string* name = nullptr;
  const model::linked_service* terminated = nullptr;
  const model::ingress_listener* listener = nullptr;
  const model::ingress_service* ingress = nullptr;

  bool is_wildcard() const { return *name == model::any_service; }
};

std::vector<service_mention> mentions_in(const model::config_entry& gateway) {
  std::vector<service_mention> mentions;
  if (const auto* body =
          std::get_if<model::terminating_gateway>(&gateway.body)) {
    for (const auto& service : model::or_empty(body->services))
      mentions.push_back({&service.name, &service});
    return mentions;
  }
  PRAETOR_ASSERT(kind_of(gateway) == entry_kind::ingress_gateway);
  if (const auto& listeners =
          std::get<model::ingress_gateway>(gateway.body).listeners)
    for (const auto& listener : *listeners)
      for (const auto& service : model::or_empty(listener.services))
        mentions.push_back({&service.name, nullptr, &listener, &service});
  return mentions;
}

model::gateway_link link_for(const model::config_entry& gateway,
                             const service_mention& mention) {
  PRAETOR_ASSERT(mention.name);
  model::gateway_link link;
  link.gateway = gateway.name;
  link.service = *mention.name;
  link.kind = model::name_of(kind_of(gateway));
  link.from_wildcard = mention.is_wildcard();
  link.created = link.modified = gateway.linked;
  if (const auto* service = mention.terminated) {
    link.ca_file = service->ca_file;
    link.cert_file = service->cert_file;
    link.key_file = service->key_file;
    link.sni = service->sni;
    return link;
  }
  PRAETOR_ASSERT(mention.listener && mention.ingress);
  link.port = mention.listener->port;
  link.protocol = mention.listener->protocol;
  link.hosts = mention.ingress->hosts.value_or(link.hosts);
  return link;
}

std::size_t link_size(const model::gateway_link& link) {
  return sizeof link + link.gateway.size() + link.service.size() +
         link.ca_file.size() + link.cert_file.size() + link.key_file.size() +
         link.sni.size();
}

// A longer name does not fit into a TLS server name, so no proxy can reach the
// service. It must not use up the budget of a gateway that others share.
bool fits_wildcard(const std::string& service) {
  constexpr std::size_t server_name_bytes_max = 255;
  return service.size() <= server_name_bytes_max;
}

bool is_usual(const model::service& instance) {
  return instance.kind.empty() && instance.name != server_service;
}

bool has_destination(const model::config_entry_ptr& defaults) {
  return defaults &&
         std::get<model::service_defaults>(defaults->body).destination;
}

// The services that "*" stands for in an entry of that kind, each with the
// index of its first instance.
std::map<std::string, modify_index> wildcard_services(const state& from,
                                                      entry_kind kind) {
  std::map<std::string, modify_index> services;
  from.catalog.instance_counts().services().each("", [&](auto& name,
                                                         auto& counts) {
    if (auto since = counts.first_created(); since && name != server_service)
      services.emplace_hint(services.end(), name, *since);
    return true;
  });
  if (kind == entry_kind::terminating_gateway)
    for (auto& defaults : mesh_of(from).list(entry_kind::service_defaults))
      if (has_destination(defaults))
        services.try_emplace(defaults->name, defaults->created);
  return services;
}

// A wildcard in a listener includes only services with its protocol. Those of a
// terminating gateway are under the empty protocol.
auto wildcard_services_by_protocol(const state& from,
                                   const model::config_entry& gateway) {
  std::map<std::string, std::map<std::string, modify_index>> groups;
  const bool is_ingress = kind_of(gateway) == entry_kind::ingress_gateway;
  if (has_wildcard(gateway))
    for (const auto& [name, since] : wildcard_services(from, kind_of(gateway)))
      if (fits_wildcard(name))
        groups[is_ingress ? protocol_of(mesh_of(from), name) : ""][name] =
            since;
  return groups;
}

} // namespace

bool has_wildcard(const model::config_entry& gateway) {
  return std::ranges::any_of(mentions_in(gateway),
                             &service_mention::is_wildcard);
}

bool is_behind(const state& from, const model::config_entry& gateway,
               const std::string& service) {
  for (const auto& mention : mentions_in(gateway))
    if (model::equal_folded(*mention.name, service))
      return true;
  if (!has_wildcard(gateway))
    return false;
  if (kind_of(gateway) == entry_kind::terminating_gateway &&
      has_destination(
          mesh_of(from).find(entry_kind::service_defaults, service)))
    return true;
  bool has_usual = false;
  from.catalog.each_instance(service, [&](auto& instance) {
    has_usual = is_usual(*instance);
    return !has_usual;
  });
  return has_usual;
}

result<model::gateway_link_list>
gateway_links(const state& from, const model::config_entry& gateway,
              bool with_instances) {
  model::expansion_budget budget(model::limit_on::link_bytes);
  model::gateway_link_list links;
  auto add = [&](model::gateway_link link) {
    if (with_instances)
      for (const auto& instance : from.catalog.instances(link.service)) {
        auto entry = from.catalog.entry_of(instance);
        if (!budget.spend(sizeof entry + entry.checks.size() * sizeof instance))
          break;
        link.instances.push_back(std::move(entry));
      }
    return budget.spend(link_size(links.emplace_back(std::move(link))));
  };
  auto too_large = [&] {
    return budget.check("the services of the gateway " + gateway.name)
        .failure();
  };
  std::set<std::pair<std::string, int>> named;
  auto mentions = mentions_in(gateway);
  // Of a service that is named twice for one port, the last mention counts.
  for (auto index = mentions.size(); index > 0; --index)
    if (auto link = link_for(gateway, mentions[index - 1]);
        !link.from_wildcard &&
        named.emplace(model::fold(link.service), link.port).second &&
        !add(link))
      return too_large();
  std::erase_if(mentions, [](auto& mention) { return !mention.is_wildcard(); });
  auto groups = wildcard_services_by_protocol(from, gateway);
  for (const auto& mention : mentions) {
    auto link = link_for(gateway, mention);
    PRAETOR_ASSERT(link.from_wildcard);
    for (const auto& [service, since] : groups[link.protocol]) {
      link.service = service;
      link.created = link.modified = std::max(gateway.linked, since);
      if (!named.contains({model::fold(service), link.port}) && !add(link))
        return too_large();
    }
  }
  std::stable_sort(links.begin(), links.end(), [](auto& a, auto& b) {
    return std::pair(model::fold(a.service), a.port) <
           std::pair(model::fold(b.service), b.port);
  });
  return links;
}

result<model::exported_services>
expand_exports(const state& from, const model::exported_services& exports,
               const std::string& consumer) {
  std::map<std::string, std::set<std::string_view>> peers; // by service
  for (const auto& service : exports.services) {
    auto& names = peers[service.name];
    for (const auto& listed : service.consumers)
      if (!listed.peer.empty() && (consumer.empty() || listed.peer == consumer))
        names.insert(listed.peer);
  }
  model::expansion_budget budget(model::limit_on::link_bytes);
  if (auto wildcard = peers.extract(model::any_service))
    for (const auto& [service, since] :
         wildcard_services(from, entry_kind::exported_services)) {
      auto& names = peers[service];
      for (auto peer : wildcard.mapped()) {
        if (!budget.spend(sizeof(model::service_consumer) + peer.size()))
          return budget.check("the exported services").failure();
        names.insert(peer);
      }
    }
  model::exported_services expanded;
  for (const auto& [service, names] : peers) {
    if (names.empty() || service == server_service)
      continue;
    auto& added = expanded.services.emplace_back();
    added.name = service;
    for (auto peer : names)
      added.consumers.push_back({"", std::string(peer), ""});
  }
  return expanded;
}

status check_link_sizes(const state& from, const model::config_entry& entry) {
  if (const auto* exports = std::get_if<model::exported_services>(&entry.body))
    if (auto expanded = expand_exports(from, *exports, ""); !expanded)
      return expanded.failure();
  if (kind_of(entry) == entry_kind::ingress_gateway ||
      kind_of(entry) == entry_kind::terminating_gateway)
    if (auto links = gateway_links(from, entry, false); !links)
      return links.failure();
  return {};
}

} // namespace praetor::storage
