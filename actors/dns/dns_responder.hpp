#pragma once

#include "actors/acl/access.hpp"
#include "actors/base/clock.hpp"
#include "actors/dns/dns_memory.hpp"
#include "actors/dns/dns_times.hpp"
#include "actors/messages/dns_recursors.hpp"
#include "actors/messages/remote_interfaces.hpp"
#include "actors/runtime/loop.hpp"
#include "dns/answer.hpp"
#include "protocol/base/fair/fair_quota.hpp"

#include <unordered_map>

namespace praetor::actors {

class answer_store;
struct serving_parts;
struct waiting_queries;

/// The catalogue for one query: the same state from its first look-up to its
/// last, however long other nodes are asked in between.
class dns_view : public dns::catalogue_view {
public:
  dns_view(dns_memory& memory, held_state state)
      : memory_(memory), state_(std::move(state)) {}

  std::shared_ptr<const model::node> node(std::string_view name) const override;
  std::shared_ptr<const dns::service_entries>
  service(std::string_view name) const override;
  std::shared_ptr<const dns::service_entries>
  connect(std::string_view name) const override;
  std::shared_ptr<const dns::service_entries>
  ingress(std::string_view name) const override;
  std::string virtual_ip(std::string_view name) const override;
  std::shared_ptr<const model::node>
  imported_node(std::string_view peer, std::string_view name) const override;
  std::shared_ptr<const dns::service_entries>
  imported_service(std::string_view peer, std::string_view name) const override;
  std::string imported_virtual_ip(std::string_view peer,
                                  std::string_view name) const override;
  bool has_peer(std::string_view name) const override;
  std::vector<std::shared_ptr<const model::node>>
  nodes_below(std::string_view peer, std::string_view name) const override;
  bool has_query_below(std::string_view name) const override;
  std::vector<std::shared_ptr<const model::node>>
  nodes_at(std::string_view ip) const override;
  std::vector<std::string> services_at(std::string_view ip) const override;
  std::optional<model::proximity>
  reach(const model::instance_subset& subset,
        const dns::settings& rules) const override {
    return memory_.reach(subset, rules);
  }
  dns::selection_cache* selections() const override {
    return &memory_.selections();
  }
  bool has_leader() const override;
  bool has_datacenter(std::string_view name) const override;
  const held_state& state() const { return state_; }
  std::uint32_t zone_serial() const override { return memory_.now(); }
  /// Whether an answer needed the catalogue: whoever looks into it first asks
  /// for a leader. Names that spell an address do without.
  bool was_asked() const { return was_asked_; }

private:
  dns_memory& memory_;
  held_state state_;
  mutable bool was_asked_ = false;
};

/// How old the state may be that queries are answered from (Consul's
/// dns_config).
struct dns_freshness {
  /// Any server answers from its own state. Otherwise it first makes sure that
  /// it has what the leader has.
  bool allow_stale = true;
  /// The same counts for a server that has not heard of the leader for so long.
  span max_stale = span::max();
  /// A client agent answers from a current copy from the first query on, and
  /// after any failure from one up to this age; 0: of any age. Implies
  /// `allow_stale`.
  bool use_cache = false;
  span cache_max_age{};
  bool serves_stale = false; // outage.serve_stale
  bool forwards_all = false; // `use_cache` is explicitly false

  /// Whether a client agent may answer from a copy that notices keep current.
  bool allows_current_copy() const {
    constexpr span unnoticed_age_max = std::chrono::seconds(2);
    return use_cache
               ? saved_age_max() >= unnoticed_age_max
               : allow_stale && !forwards_all && max_stale >= unnoticed_age_max;
  }

  /// The oldest data that a client agent answers from; negative: none.
  span saved_age_max() const {
    if (!use_cache)
      return allow_stale && serves_stale ? max_stale : span::min();
    return cache_max_age > span{} ? std::min(cache_max_age, max_stale)
                                  : max_stale;
  }
};

/// What the responder asks for what this node does not know. Each may be none.
struct dns_helpers {
  std::shared_ptr<dns_recursors> recursors;
  /// Answer all queries in place of an agent without a state of its own.
  cluster_client_actor servers;
  datacenters_actor datacenters;
  access_control* access = nullptr; // of the same loop
  std::shared_ptr<token_store> tokens;
  /// Tells when this node's state, or that of its server, has caught up with
  /// the leader's.
  cluster_client_actor cluster;
  const clock* time = nullptr;
  /// Null: any state will do.
  std::shared_ptr<const dns_freshness> freshness;
  /// Gets the times of queries, which also needs `time`.
  std::shared_ptr<metrics_registry> measured = {};
  /// Of the same loop. Null: clients are neither counted nor limited.
  const serving_parts* serving = nullptr;
  /// Of a client agent. It needs `freshness` and `time`.
  std::shared_ptr<answer_store> store = {};
  std::shared_ptr<metrics_registry> counters = {}; // of stale answers
};

/// Queries that wait for a server. It is below the limit on all forwarded
/// requests, so that a flood of datagrams does not displace those of HTTP.
inline constexpr std::size_t dns_forwards_max = 32'768;

/// Queries that wait for their client's turn on a contended loop.
inline constexpr std::size_t dns_queued_max = 4096;

/// Answers DNS queries: one packet in, at most one out.
struct dns_responder_state {
  dns_responder_state() = default;
  static inline const char* name = "dns_responder";
  std::shared_ptr<const dns::settings> rules;
  std::unique_ptr<dns_memory> memory;
  prng chance{1};
  dns_helpers help;
  fair_quota recursions{dns_recursions_max};
  fair_quota forwards{dns_forwards_max};
  fair_quota queued{dns_queued_max};
  /// For each service and token whose records are being fetched, the queries
  /// that wait for the next fetch; null if there are none.
  std::unordered_map<std::string, std::shared_ptr<waiting_queries>> fetches;
  bool has_forwarded = false; // the latest query, which a server then counts
};

using dns_responder_ptr =
    io::pinned_ptr<dns_responder_actor, dns_responder_state>;

/// Forwards the query, and relays the response or SERVFAIL.
void ask_server(dns_responder_ptr self, const cluster_client_actor& by,
                const dns_question& question);

dns_responder_actor::behavior_type
dns_responder(dns_responder_ptr self,
              std::shared_ptr<const dns::settings> rules,
              std::shared_ptr<shared_state> readers, std::uint64_t seed,
              dns_helpers help);

} // namespace praetor::actors
