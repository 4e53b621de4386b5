#pragma once

// An agent that takes over the data directory of a Consul client agent persists
// services and checks in Consul's format, so that Consul can start on the
// directory again at any time.

#include "actors/agent/local_store.hpp"
#include "http/records/migration/consul_files.hpp"

#include <set>

namespace praetor::actors {

/// Selects the format if Consul has used the directory. For the first start.
status adopt_consul_format(const std::string& data_dir);
bool has_consul_format(const std::string& data_dir);

/// Changes nothing. Unreadable files are skipped and described in `damaged`.
result<model::kept_local> read_consul_files(storage::disk& disk,
                                            const std::string& data_dir,
                                            std::vector<std::string>& damaged);

class consul_local_files final : public local_persistence {
public:
  consul_local_files(std::shared_ptr<storage::disk> disk, std::string data_dir,
                     std::string node);

  result<model::kept_local> load() override;
  status save(const model::service_definition& definition) override;
  status save(const model::kept_check& check) override;
  status save(const model::kept_expiries& expiries) override;
  status save(const model::saved_results& results) override;
  status mark_tags(const std::string& id, bool is_unsynced) override;
  status remove_service(const std::string& id) override;
  status remove_check(const std::string& id) override;

private:
  /// Returns whether the service has gained or lost its sidecar.
  bool track_sidecar(const model::service_definition& owner);
  status write_service(const model::service_definition& definition);
  status write(const char* subdirectory, const std::string& id,
               std::string_view text);
  status remove(const char* subdirectory, const std::string& id);

  std::shared_ptr<storage::disk> disk_;
  std::string data_dir_;
  std::string node_;
  std::set<std::string> sidecar_ids_;
  std::map<std::string, http::persisted_check_state> ttl_states_;
};

} // namespace praetor::actors
