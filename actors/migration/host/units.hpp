#pragma once

// The two systemd units of a host, and the files that record its move.

#include "actors/migration/host/drop_in.hpp"
#include "protocol/model/migration/host_move.hpp"

namespace praetor::actors::host_move {

using model::host_agent;

/// What a later run needs, even if no agent is running then.
struct move_record {
  std::string consul_unit = "consul.service";
  std::vector<std::string> agent_flags;
  std::string directory = "/";
  std::vector<std::string> servers; // gossip addresses
  bool is_pending = false;
  model::host_health health; // before the pending move
};

/// An unknown unit has the "LoadState" "not-found".
result<unit_properties> show_unit(const std::string& unit);

class host_units {
public:
  /// An empty `consul_unit` selects that of the record.
  static result<host_units> read(const std::string& consul_unit);
  static host_agent selected();

  std::string name(host_agent agent) const;
  /// As of `read`.
  const unit_properties& properties(host_agent agent) const {
    return agent == host_agent::consul ? consul_ : praetor_;
  }
  /// Whether the units allow a move to `target`.
  status check(host_agent target) const;
  bool has_failed(host_agent agent) const;

  status save_record() const;
  /// Writes the drop-in of praetor's unit.
  status adopt(const std::vector<std::string>& further_flags) const;
  status enable_both() const;
  static status select(host_agent agent);
  status stop(host_agent agent) const;
  status start(host_agent agent) const;
  status disable(host_agent agent) const;

  move_record record;

private:
  void read_consul_process();

  unit_properties consul_;
  unit_properties praetor_;
};

} // namespace praetor::actors::host_move
