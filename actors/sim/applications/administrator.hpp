#pragma once

// The operator of the cluster, who edits ACLs, keys and config entries, and
// restores backups, through the HTTP API of the servers.

#include "actors/sim/applications/site.hpp"

namespace praetor::actors::sim::apps {

class administrator {
public:
  explicit administrator(site& where) : site_(where) {}

  /// These let time pass until they are done, and return false after an error.
  bool create_acls();
  bool save_backup();

  std::vector<storm_event> events();
  bool is_idle() const { return pending_ == 0; }
  /// Deletes what has filled the quota.
  void repair();

private:
  void send(const char* method, const std::string& path,
            const std::string& body = {}, const response_handler& done = {});
  http_response await(const char* method, const std::string& path,
                      const std::string& body = {});
  /// Creates or updates a record, and remembers its ID.
  void put_record(const std::string& kind, const std::string& name,
                  const std::string& fields);
  void edit_template(prng& rng);
  void edit_token(prng& rng);
  void rotate_token(prng& rng);
  void edit_key(prng& rng);
  void edit_zones(prng& rng);
  void leak(std::size_t bytes);
  void restore();
  void rebuild(prng& rng);

  site& site_;
  std::size_t pending_ = 0;
  std::size_t serial_ = 0;                 // of secrets and values
  std::map<std::string, std::string> ids_; // of policies and roles, by name
  std::string backup_;
  bool is_restoring_ = false;
};

} // namespace praetor::actors::sim::apps
