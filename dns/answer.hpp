#pragma once

// Answers one DNS query from a view of the catalogue: bytes in, bytes out. The
// result depends on the arguments alone: the caller brings random numbers, and
// the view the time. If the answer needs a recursor, another datacenter or a
// prepared query, the outcome says so; the caller fetches it and calls again
// with a supplement.

#include "protocol/base/prng.hpp"
#include "protocol/base/time.hpp"
#include "protocol/model/discovery/zones.hpp"
#include "protocol/model/records.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::dns {

enum class transport : std::uint8_t { udp, tcp };

/// Timers of the zone's SOA record (RFC 1035, section 3.3.13), in seconds.
struct soa_timers {
  std::uint32_t refresh = 3600;
  std::uint32_t retry = 600;
  std::uint32_t expire = 86400;
  /// Resolvers cache a negative answer for so long.
  std::uint32_t min_ttl = 0;
};

struct settings {
  std::string domain = "consul";
  std::string alt_domain; // empty: none
  std::string datacenter = "dc1";
  std::string node_name;
  span node_ttl{};
  /// The keys are lower case names, prefixes ("web*"), or "*" for all others.
  std::map<std::string, span, std::less<>> service_ttl;
  bool only_passing = false;
  /// The most answers over UDP to a client without EDNS; at most eight.
  int udp_answer_limit = 3;
  /// The most A or AAAA records in a reply; 0: no limit.
  int a_record_limit = 0;
  bool enable_truncate = false;
  bool disable_compression = false;
  bool node_meta_txt = true;
  /// Answers about another datacenter use the addresses tagged "wan".
  bool translate_wan_addrs = false;
  bool has_recursors = false;
  soa_timers soa;
  /// The labels before a service's name may be several tags.
  bool multiple_tags = false;
  /// Instances come first in A and AAAA answers in proportion to their weights.
  bool weighted_order = false;
  /// Of the agent that the client has asked.
  model::locality location = {};
};

using service_entries = std::vector<model::service_entry>;

/// Restricts and orders instances. It is applied only to those that are drawn
/// for a response, as far as possible.
struct instance_filter {
  /// Filters with the same key must give the same results.
  std::string key;
  /// That of `catalogue_view::visibility` may be copied to outlive the query.
  std::function<bool(const model::service_entry&)> admits;
  /// Lower ranks come first; never NaN. Empty: all instances rank the same.
  std::function<float(const model::service_entry&)> rank = {};
};

class selection_cache;

/// Reads the catalogue of one datacenter. Names are passed in lower case and
/// match registered names of any case.
class catalogue_view {
public:
  virtual ~catalogue_view();

  /// Null when unknown.
  virtual std::shared_ptr<const model::node>
  node(std::string_view name) const = 0;
  /// All instances, whatever their health; null or empty when unknown.
  virtual std::shared_ptr<const service_entries>
  service(std::string_view name) const = 0;
  /// How far a caller is sent among a subset of the instances that the last
  /// lookup has returned. Nothing: the view does not count them.
  virtual std::optional<model::proximity>
  reach(const model::instance_subset& subset, const settings& rules) const;
  /// The proxies and Connect-native instances of the service.
  virtual std::shared_ptr<const service_entries>
  connect(std::string_view name) const = 0;
  /// The ingress gateways of the service.
  virtual std::shared_ptr<const service_entries>
  ingress(std::string_view name) const;
  /// Must admit every instance from this view that a response shows. Null: all
  /// are visible.
  virtual const instance_filter* visibility() const { return nullptr; }
  /// Null: selections are not cached.
  virtual selection_cache* selections() const { return nullptr; }
  /// The virtual IP of the service; empty if it has none.
  virtual std::string virtual_ip(std::string_view name) const;
  // Lookups among the records that were imported from a peer.
  virtual std::shared_ptr<const model::node>
  imported_node(std::string_view peer, std::string_view name) const;
  virtual std::shared_ptr<const service_entries>
  imported_service(std::string_view peer, std::string_view name) const;
  virtual std::string imported_virtual_ip(std::string_view peer,
                                          std::string_view name) const;
  virtual bool has_peer(std::string_view name) const;
  // Names with dots make the names above them exist (RFC 8020). "a.b" is below
  // "b". An empty `peer` selects the local catalog.
  virtual std::vector<std::shared_ptr<const model::node>>
  nodes_below(std::string_view peer, std::string_view name) const;
  virtual bool has_query_below(std::string_view name) const;
  /// `ip` is as format_address() writes it.
  virtual std::vector<std::shared_ptr<const model::node>>
  nodes_at(std::string_view ip) const = 0;
  /// Names of services with an instance that has this address of its own.
  virtual std::vector<std::string> services_at(std::string_view ip) const = 0;
  /// Whether there ever was a leader; before, the catalogue may be incomplete.
  virtual bool has_leader() const = 0;
  /// Whether another datacenter of this name is known.
  virtual bool has_datacenter(std::string_view name) const;
  /// The SOA serial: seconds since 1970, so that it never goes back.
  virtual std::uint32_t zone_serial() const = 0;
};

/// What a prepared query found.
struct prepared_result {
  enum class kind : std::uint8_t { found, unknown, failed };
  kind what = kind::found;
  std::shared_ptr<const service_entries> entries;
  std::string service;    // for the TTL when the query has none
  std::string datacenter; // where the entries are
  std::optional<span> ttl;
  std::string peer = {}; // of imported entries
  /// Null: the entries are already filtered and in order.
  std::shared_ptr<const instance_filter> filter = {};
};

/// What the caller fetched for an earlier outcome.
struct supplement {
  const prepared_result* prepared = nullptr;
  /// The view of `datacenter`, when that was asked for.
  const catalogue_view* elsewhere = nullptr;
  std::string datacenter;
  /// The response to each of `outcome::queries`, by its name in
  /// `outcome::names`; empty if none arrived.
  std::map<std::string, std::string, std::less<>> resolved;
};

/// Finds the addresses of a host name that an answer refers to.
struct host_query {
  std::string packet;
  std::string datacenter; // that must answer it; empty: a recursor
};

struct outcome {
  enum class kind : std::uint8_t {
    reply,    // send `bytes`
    drop,     // send nothing
    recurse,  // forward the packet to a recursor; the name is not ours
    resolve,  // send `queries`, one for each of `names`, then ask again
    prepared, // execute the query `names[0]` for `datacenter`, then ask again
    elsewhere // fetch a view of `datacenter`, then ask again
  };
  kind what = kind::drop;
  std::string bytes; // without the length that TCP puts before it
  std::vector<std::string> names;
  std::string datacenter; // empty: our own
  std::vector<host_query> queries = {};
};

/// `chance` advances only with a reply, so that calling again is repeatable.
outcome answer(std::string_view packet, transport via, const settings& rules,
               const catalogue_view& view, prng& chance,
               const supplement& more = {});

/// The TTL of records of this service, in seconds.
std::uint32_t ttl_of_service(const settings& rules, std::string_view name);

} // namespace praetor::dns
