#pragma once

// The part of the `diagnostics` actor that examines this agent every second and
// sends the result to the servers. On a server, it also holds their reports.

#include "actors/agent/diagnostics/self_checks.hpp"
#include "protocol/doctor/fleet.hpp"
#include "protocol/doctor/links.hpp"
#include "protocol/doctor/observer.hpp"
#include "protocol/doctor/report_schedule.hpp"
#include "protocol/doctor/request_window.hpp"
#include <set>

namespace praetor::actors {

class health_monitor {
public:
  static constexpr span tick_interval = std::chrono::seconds(1);

  health_monitor(caf::scheduled_actor* self, agent_context_ptr context,
                 agent_actor agent);

  void start();
  void tick();
  void on_event(const pool_event& event);
  /// Returns the receipt, or nothing if the report is rejected.
  std::string on_report(std::string_view bytes);
  /// Updates `problems` now instead of at the next tick.
  void refresh();

  const agent_problems& problems() const { return problems_; }
  const health::fleet_table& fleet() const { return fleet_; }
  const health::observer& observer() const { return observer_; }
  span uptime() const { return context_->time->now() - started_; }
  bool is_enrolled() const { return context_->config().tls.enrollment.enabled; }
  /// Another server that claims over gossip to be the leader, if any.
  std::string reported_leader() const { return schedule_.leader(); }

private:
  struct server_addresses {
    gossip::endpoint gossip;
    std::string rpc;
  };

  void on_wan_change(const gossip::member_change& change);
  std::string connection_failure() const;
  void check_server_connections();
  void probe_servers();
  void run_periodic_checks();
  void collect_symptoms();
  void collect_problems();
  void send_report(const std::string& server);
  health::agent_report own_report() const;

  caf::scheduled_actor* self_;
  agent_context_ptr context_;
  agent_actor agent_;
  health::fleet_table fleet_;
  health::report_schedule schedule_;
  health::request_window requests_;
  health::observer observer_;
  health::packet_size_test sizes_;
  instant started_;
  std::map<std::string, server_addresses> servers_;     // live, except this one
  std::map<std::string, server_addresses> wan_servers_; // of other datacenters
  std::set<std::string> failed_wan_servers_;
  agent_problems problems_;
  agent_problems host_problems_;
  token_store::ptr checked_tokens_;
  instant next_token_check_{};
  instant next_host_check_{};
  instant next_probe_{};
  std::optional<instant> next_sync_; // while anti-entropy fails
  bool encrypts_gossip_ = true;
  bool is_cut_off_ = false; // a client agent that reaches no server
};

} // namespace praetor::actors
