#pragma once

namespace praetor::actors {

/// What a client agent does without its servers.
struct outage_settings {
  bool serve_stale = true;
  bool serve_default_reads = false;
  bool save_key_values = false;
  bool save_private_keys = false;
  bool reject_other_cluster = false;
  friend bool operator==(const outage_settings&,
                         const outage_settings&) = default;
};

} // namespace praetor::actors
