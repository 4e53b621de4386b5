#pragma once

// The mesh as one proxy sees it: typed questions, and where the connections of
// an upstream go. Envoy and the built-in proxy are both planned from this.
// Results point into answers, and last for one round of planning.

#include "http/xds/budget.hpp"
#include "http/xds/inquiry.hpp"
#include "http/xds/responses.hpp"
#include "http/xds/safeguards.hpp"

#include <forward_list>

namespace praetor::http::xds {

/// The time to connect where nobody names another, as in Consul.
inline constexpr std::uint64_t usual_connect_ms = 5000;
/// Where a service listens unless its registration says otherwise.
inline constexpr const char* local_host = "127.0.0.1";

/// Where a proxy runs. A server can describe this for a proxy without an agent.
struct proxy_site {
  std::string datacenter;
  std::string address;           // of the node, which may call exposed checks
  bool allows_by_default = true; // where no intention matches
  // For the version constraints of extensions; empty if unknown.
  std::string envoy_version = {};
  std::string domain = "consul."; // in the TLS names of servers
  bool has_acls = false;
  model::locality location = {}; // of the node, unless the proxy has its own
};

/// Whether the instances affect nothing but the endpoints of their cluster.
bool are_plain_endpoints(const instances& endpoints);
bool is_plain_endpoint(const instance& endpoint);

/// Roughly what a cluster with these endpoints takes, for the budget.
std::size_t cluster_bytes(const instances& endpoints);

/// A service that a proxy calls.
struct upstream {
  std::string name; // of its listener and its routes
  upstream_options options;
  const xds::chain* chain = nullptr; // null: not known
  const instances* found = nullptr;  // by a prepared query
  std::string peer = {};             // its DestinationPeer
};

/// One destination of a resolver, as the proxy reaches it.
struct way {
  std::string sni;
  std::vector<std::string> uris; // the other end has to prove one of them
  instances places;
  const model::mesh_peer* peer = nullptr; // replaces the local CA
  bool is_up() const;
  bool has_gateway() const;
};

/// The question for a service's certificate, which needs `service:write`.
std::string identity_question(const std::string& service);
/// The question for its discovery chain, which needs `service:read`.
std::string chain_question(const std::string& service);

/// Null unless there is such a peer with a CA.
const model::mesh_peer* trusted_peer(const model::mesh_peers& peers,
                                     const std::string& name);
/// Whether an address from a peer is an IP address or a host name, and so not
/// the path of a local socket.
bool is_network_host(const std::string& address);

/// The failure of a plan that lacks a vital response.
error not_available_yet();

class mesh {
public:
  using need = inquiry::need;

  mesh(inquiry& known, proxy_site here)
      : site(std::move(here)), known_(known) {}

  /// The decoded response; empty until there is one.
  template <class T>
  const T& read(const std::string& question,
                result<T> (*decode)(std::string_view),
                need how = need::optional) {
    return or_blank(known_.ask(question, how).as<T>(as_record, decode));
  }
  /// The same for a health query, whose response may have records.
  template <class T>
  const T& read(const std::string& question,
                result<T> (*decode)(std::string_view),
                T (*convert)(const model::record_set&)) {
    const answer& response = known_.ask(question);
    return or_blank(response.derive<T>(as_record, [&]() -> result<T> {
      if (const auto& records = response.records())
        return convert(*records);
      return decode(response.body());
    }));
  }
  /// A proxy of the local agent; null until there is a response.
  const proxy_registration* registration(const std::string& proxy);

  const std::vector<entry_response>& entries(model::entry_kind kind,
                                             need how = need::optional);
  /// Null if it does not exist, or is not known yet.
  const entry_response* find(model::entry_kind kind, const std::string& name,
                             need how = need::optional);
  /// Empty where `find` is null.
  template <class Body>
  const Body& entry(const std::string& name, need how = need::optional) {
    const auto* found = find(model::kind_of_body<Body>(), name, how);
    return or_blank(found ? &std::get<Body>(found->body) : nullptr);
  }
  const model::mesh_config& mesh_entry();
  const proxy_settings& service_settings(const std::string& service);
  const proxy_settings& global_settings();
  const model::gateway_link_list& links_of(const std::string& gateway);
  /// The mesh services that peers export to this cluster.
  const model::intention_upstream_list& imported_upstreams();

  // Null until there is an answer.
  const authority* trust();
  const identity* identity_of(const std::string& service, need how);
  /// Also makes `site` deny by default if the servers do.
  const std::vector<permission>* permissions_of(const std::string& service,
                                                need how);
  /// Includes the intentions whose source is in a peer.
  const std::vector<permission>*
  permissions_with_peers(const std::string& service);
  const chain* chain_of(const std::string& service,
                        const std::string& datacenter = {},
                        const upstream_options& overrides = {});

  /// The proxies of a destination, or its instances themselves.
  const instances& proxies_of(const model::chain_target& where);
  const instances& instances_of(const model::chain_target& where);
  const instances& gateways_of(const std::string& datacenter);
  /// Notes that one call of `proxies_of`, or of `instances_of` for a proxyless
  /// client, has returned plain endpoints, and that any others would have led
  /// to the same plan. Returns the query.
  std::string mark_endpoints_only(const model::chain_target& where,
                                  bool is_proxyless = false);

  /// `own` are the proxy's settings.
  upstream upstream_of(const model::upstream& definition,
                       const proxy_settings& own);
  /// The first destination, then those that it fails over to, as far as the
  /// budget allows.
  std::vector<way> ways_of(const upstream& from,
                           const model::chain_resolver& to,
                           const proxy_settings& own);

  /// The peers and, unless `service` is empty, their entrances to it.
  const model::mesh_peers& peers_of(const std::string& service,
                                    bool is_gateway = false);
  /// Leads to the peer's mesh gateways. Without a usable export, it has no
  /// endpoints and no `peer`.
  way way_to_peer(const model::chain_target& where);

  /// The name in TLS of a datacenter, and of a service there.
  std::string sni_of(const std::string& datacenter);
  std::string sni_of(const std::string& datacenter, const std::string& service);
  /// The SPIFFE ID in a service's certificate.
  std::string uri_of(const std::string& datacenter, const std::string& service);

  proxy_site site;
  /// A stored setting that had to be ignored, and why; empty if there is none.
  std::string ignored_setting;
  proxy_budget budget;

private:
  // The keys for `answer::as`. Instances have the numbers below.
  static constexpr int as_record = 4;
  static constexpr int as_settings = 5;

  template <class T>
  static const T& or_blank(const T* value) {
    static const T blank{};
    return value ? *value : blank;
  }
  template <class Defaults>
  const proxy_settings& defaults(const std::string& name);
  static const std::vector<entry_response>& entries_in(const answer& response,
                                                       model::entry_kind kind);
  const instances& health(const char* path, const model::chain_target& where);
  const instances& places(const std::string& question,
                          const model::chain_target& of);
  const chain* chain_to_peer(const std::string& service,
                             const std::string& peer);

  inquiry& known_;
  std::forward_list<chain> peer_chains_;
};

} // namespace praetor::http::xds
