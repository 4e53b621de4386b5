#pragma once

// Which probe stands behind which kind of check.

#include "actors/agent/health_checker.hpp"
#include "actors/config/config.hpp"
#include "actors/probes/http_probe.hpp"
#include "actors/probes/tcp_probe.hpp"

namespace praetor::actors {

/// What the configuration allows probes.
praetor::io::probe_rules_ptr make_probe_rules(const agent_config& config);

/// The probes of one loop, used on its thread alone. Destroying it ends those
/// that libcurl makes.
class loop_probes {
public:
  loop_probes(io::loop& on, praetor::io::probe_rules_ptr rules);

  /// The wish is of a kind that is probed.
  praetor::io::probe start(const model::check_definition& definition,
                           const health::settings& rules,
                           praetor::io::probe_callback done);

  /// Applies the TLS settings of a reloaded configuration, and has the CA files
  /// parsed again. Any thread.
  void reload(const agent_config& config);

private:
  /// Checks with different rules share nothing, not even a connection.
  struct probe_set {
    praetor::io::probe_rules_ptr rules;
    std::shared_ptr<praetor::io::tcp_probe_means> tcp;
    /// Made when it is first needed: libcurl is large.
    std::unique_ptr<praetor::io::http_prober> prober;
  };

  void set_rules(praetor::io::probe_rules rules);
  praetor::io::probe start_by_curl(probe_set& with,
                                   const model::check_definition& definition,
                                   const health::settings& rules,
                                   praetor::io::probe_callback done);

  io::loop& loop_;
  probe_set of_files_;
  probe_set of_others_;
};

} // namespace praetor::actors
