#pragma once

// The mesh as one proxy sees it: typed questions, and where the connections of
// an upstream go. Envoy and the built-in proxy are both planned from this.
// Results point into answers, and last for one round of planning.

#include "http/xds/budget.hpp"
#include "http/xds/inquiry.hpp"
#include "http/xds/proxy.hpp"
#include "http/xds/safeguards.hpp"

#include <forward_list>

namespace praetor::http::xds {

/// The time to connect where nobody names another, as in Consul.
inline constexpr std::uint64_t usual_connect_ms = 5000;
/// Where a service listens unless its registration says otherwise.
inline constexpr const char* local_host = "127.0.0.1";

struct agent_facts {
  std::string datacenter;
  std::string address;
  bool allows_by_default = true; // where no intention matches
  // For the version constraints of extensions; empty if unknown.
  std::string envoy_version = {};
  std::string domain = "consul."; // in the TLS names of servers
  bool has_acls = false;
};

using instances = std::vector<instance>;

/// Reads an entry of a health query. `from_afar` selects its WAN address.
instance read_instance(const boost::json::value& entry, bool only_passing,
                       bool from_afar);

/// Whether the instances affect nothing but the endpoints of their cluster.
bool are_plain_endpoints(const instances& endpoints);

/// Roughly what a cluster with these endpoints takes, for the budget.
std::size_t cluster_bytes(const instances& endpoints);

/// A service that a proxy calls.
struct upstream {
  std::string name; // of its listener and its routes
  settings how;
  const xds::chain* chain = nullptr; // null: not known
  const instances* found = nullptr;  // by a prepared query
};

/// One destination of a resolver, as the proxy reaches it.
struct way {
  std::string sni;
  std::vector<std::string> uris; // the other end has to prove one of them
  instances places;
  std::optional<peer_authority> peer; // replaces the local CA
  bool is_up() const;
  bool has_gateway() const;
};

/// The question for a service's certificate, which needs `service:write`.
std::string identity_question(const std::string& service);
/// The question for its discovery chain, which needs `service:read`.
std::string chain_question(const std::string& service);

/// The question for the mesh services that peers export to this cluster.
inline constexpr const char* imported_upstreams_question =
    "/v1/internal/imported-upstreams";

/// Finds a peer with a CA in a result of `mesh::peers_of`.
std::optional<peer_authority> trusted_peer(const boost::json::value& peers,
                                           const std::string& name);
/// Whether an address from a peer is an IP address or a host name, and so not
/// the path of a local socket.
bool is_network_host(const std::string& address);

class mesh {
public:
  using need = inquiry::need;

  mesh(inquiry& known, agent_facts here)
      : agent(std::move(here)), known_(known) {}

  /// JSON's null until there is an answer.
  const boost::json::value& json(const std::string& question,
                                 need how = need::optional);
  const boost::json::value& registration(const std::string& proxy);
  const boost::json::value& entry(const char* kind, const std::string& name,
                                  need how = need::optional);
  /// `first` counts most, then the defaults of the service, then those of all.
  settings settings_of(const std::string& service, settings first = {});
  /// What the `mesh` entry and these settings demand of a proxy.
  safeguards safeguards_of(const settings& proxy);

  // Null until there is an answer.
  const authority* trust();
  const identity* identity_of(const std::string& service, need how);
  /// Also makes `agent` deny by default if the servers do.
  const std::vector<permission>* permissions_of(const std::string& service,
                                                need how);
  /// Includes the intentions whose source is in a peer.
  const std::vector<permission>*
  permissions_with_peers(const std::string& service);
  /// `overrides` are the settings of an upstream.
  const chain* chain_of(const std::string& service,
                        const std::string& datacenter = {},
                        const settings& overrides = {});

  /// The proxies of a destination, or its instances themselves.
  const instances& proxies_of(const destination& where);
  const instances& instances_of(const destination& where);
  const instances& gateways_of(const std::string& datacenter);
  /// Notes that one call of `proxies_of` has returned plain endpoints, and that
  /// any others would have led to the same plan. Returns the query.
  std::string mark_endpoints_only(const destination& where);

  /// `given` is an element of `Upstreams`; `own` are the proxy's settings.
  upstream upstream_of(const boost::json::value& given, const settings& own);
  /// The first destination, then those that it fails over to, as far as the
  /// budget allows.
  std::vector<way> ways_of(const upstream& from, const resolver& to,
                           const settings& own);

  /// The peers and, unless `service` is empty, their entrances to it.
  const boost::json::value& peers_of(const std::string& service,
                                     bool is_gateway = false);
  /// Leads to the peer's mesh gateways. Without a usable export, it has no
  /// endpoints and no `peer`.
  way way_to_peer(const destination& where);

  /// The name in TLS of a datacenter, and of a service there.
  std::string sni_of(const std::string& datacenter);
  std::string sni_of(const std::string& datacenter, const std::string& service);
  /// The SPIFFE ID in a service's certificate.
  std::string uri_of(const std::string& datacenter, const std::string& service);

  agent_facts agent;
  /// A stored setting that had to be ignored, and why; empty if there is none.
  std::string ignored_setting;
  proxy_budget budget;

private:
  const instances& health(const char* path, const destination& where);
  const instances& places(const std::string& question, const destination& of);
  const chain* chain_to_peer(const std::string& service,
                             const std::string& peer);

  inquiry& known_;
  std::forward_list<chain> peer_chains_;
};

/// The parts of the traffic that end at each resolver. Shares of shares
/// multiply; of routes, the last one counts, which takes every request.
std::vector<std::pair<const resolver*, double>>
shares_of(const chain& in, const chain_node& from);

} // namespace praetor::http::xds
