// Chooses a client agent's server, and decides whether there is an outage.
//
// A slow or failed request proves little: it may be that request's own fault,
// and during an election no server is faster. So the agent tests each server
// that it waits for, and abandons one only if it fails a test that another
// server has passed since. There are two tests. Every server in use must report
// that it is current. One with a late request must also confirm its leader with
// a quorum, and fails that test only if it takes several times as long as
// another server.
//
// A small probe may pass where requests do not, so an abandoned server is
// avoided for minutes, and twice as long after each further failure.

#pragma once

#include "protocol/base/ids.hpp"
#include "protocol/base/prng.hpp"
#include "protocol/base/time.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace praetor::agent {

/// What the best server offers, in ascending order.
enum class service_level : std::uint8_t { none, stale_reads, full };

enum class probe_kind : std::uint8_t {
  ping,   // is the server current?
  status, // the same, and which cluster does it belong to?
  quorum,
};

/// What the agent is waiting for at one server.
struct server_load {
  span round_trip{};
  /// When the oldest request was sent that should take no time.
  std::optional<instant> oldest_request = {};
  bool has_watches = false;
  bool is_uploading = false; // which delays the probes
};

struct selector_output {
  std::vector<std::pair<node_id, probe_kind>> probes;
  /// Their reads must move to the chosen server.
  std::vector<node_id> abandoned;
  /// They do not even respond to pings, so their writes are probably lost.
  std::vector<node_id> lost;
  /// They respond, but cannot reach the leader that another server reaches.
  std::vector<node_id> cut_off;
  /// When to call `advance`, unless there is input before.
  std::optional<instant> next;
};

class server_selector {
public:
  /// A request is late after this time, and so is the probe that follows.
  static constexpr span request_patience = std::chrono::milliseconds(150);
  /// For a server that has only blocking queries. The interval is below that of
  /// the transport's pings, which these therefore replace.
  static constexpr span ping_interval = std::chrono::milliseconds(400);
  static constexpr span ping_patience = std::chrono::milliseconds(500);
  /// A server that is silent for this long does not delay the next one's probe.
  static constexpr span probe_spacing = std::chrono::milliseconds(100);
  /// After an election, all servers confirm the leader within this time.
  static constexpr span quorum_skew = std::chrono::milliseconds(50);
  /// Silence counts towards an outage after this time.
  static constexpr span outage_patience = std::chrono::milliseconds(600);
  /// How long reads wait for the search for a current server.
  static constexpr span search_patience = std::chrono::milliseconds(250);
  /// Agents spread over the servers about this often, as in Consul.
  static constexpr span rebalance_interval = std::chrono::minutes(2);
  static constexpr span avoidance_min = std::chrono::minutes(4);
  static constexpr span avoidance_max = std::chrono::minutes(64);

  explicit server_selector(std::uint64_t seed = 1) : chance_(seed) {}

  bool has_servers() const { return chosen_.has_value(); }
  const node_id& chosen() const;
  service_level level() const { return level_; }
  /// When the level became `none`, or the servers have changed since.
  instant outage_start() const { return outage_start_; }
  bool suspects_outage() const { return suspected_since_.has_value(); }
  /// After this time, the response to the next ping is overdue.
  span silence_max(const node_id& id);
  /// Whether the chosen server should refuse a read unless it is current. Once
  /// it has refused one, that holds only while another server may be better.
  bool expects_current(instant now) const;

  /// A large fleet probes less often, so that it does not flood its servers.
  void set_agents(std::size_t count) { agents_ = count; }
  void set_servers(const std::vector<node_id>& ids, instant now);
  void rebalance_if_due(instant now);
  /// Only this server can continue a transfer.
  void pin(const node_id& id, instant now);

  /// Asks for a server's status. Only `is_news` shortens the pause for that.
  void suspect_outage(instant now, bool is_news = false);
  /// A server has executed an ordinary request.
  void on_success(instant now);
  /// Any response shows that the server is not silent.
  void on_response(const node_id& id, instant now);
  /// The server has refused a request, or `is_unreachable`.
  void on_failure(const node_id& id, bool is_unreachable, instant now);
  /// The server has refused a read because of `expects_current`.
  void on_not_current(const node_id& id, instant now);
  void on_status(const node_id& id, service_level level, bool is_current,
                 instant now);
  void on_quorum(const node_id& id, bool is_confirmed, instant now);

  selector_output advance(const std::map<node_id, server_load>& loads,
                          instant now);

private:
  /// Extends `service_level`.
  enum class grade : std::uint8_t { none, leaderless, behind, passed };

  struct test {
    std::optional<probe_kind> awaited;
    instant awaited_since{};
    std::optional<instant> sent_at;
    std::optional<grade> result;
    instant answered_at{};
    span duration{};    // of the last probe
    instant retry_at{}; // after a bad result
    /// Set only while the server is in use.
    std::optional<instant> failing_since;

    bool is_bad() const { return result && *result != grade::passed; }
  };

  struct record {
    node_id id;
    bool is_listed = true;
    server_load load = {};
    test status = {};
    test quorum = {};
    instant heard_at{};
    instant failed_at = instant::min();
    instant avoided_until = instant::min();
    span avoidance{};
    bool is_abandoned = false; // for the failure that still lasts
  };

  using test_of = test record::*;

  record* find(const node_id& id);
  int fleet_factor() const;
  bool is_late(const record& server, instant now) const;
  bool is_silent(const record& server, test_of which, instant now) const;
  grade grade_of(const record& server, instant now) const;
  bool may_be_current(const record& server, instant now) const;
  std::vector<record*> by_preference(instant now);
  void choose_best(instant now, const record* unreachable = nullptr);
  void rebalance(instant now);
  void set_result(test& done, grade result, instant now);
  void probe(record& server, probe_kind kind, instant now);
  bool test_status(record& server, instant now);
  bool test_quorum(record& server, instant now);
  void search(record& failing, test_of which, instant now);
  void abandon(record& failing, const record& better, test_of which,
               instant now);
  void settle_level(instant now);
  void wake_at(instant time);

  prng chance_;
  std::size_t agents_ = 1;
  std::vector<record> servers_; // in random order
  std::optional<node_id> chosen_;
  instant rebalance_due_{};
  instant moved_at_ = instant::min();
  int futile_moves_ = 0; // in a row, each to a server that failed at once
  service_level level_ = service_level::full;
  std::optional<instant> suspected_since_;
  instant outage_start_{};
  instant served_at_ = instant::min();
  selector_output output_;
};

} // namespace praetor::agent
