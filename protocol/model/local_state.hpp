#pragma once

// The services and checks of one agent: their definitions, from files or from
// the API, and the state of the checks. The agent is the authority for its own
// node, and the catalogue follows it.

#include "protocol/base/result.hpp"
#include "protocol/model/command.hpp"
#include "protocol/model/packed_definition.hpp"
#include "protocol/model/script_permit.hpp"

#include <map>
#include <memory>
#include <set>
#include <span>

namespace praetor::model {

/// The most services, and the most checks, of one agent: endless registrations
/// must not exhaust the memory.
inline constexpr std::size_t local_services_max = 65'536;
inline constexpr std::size_t local_checks_max = 65'536;

/// Tags that follow checks, and whether each is present.
using check_tag_map = std::map<std::string, bool>;

struct local_service {
  service_definition definition;
  bool from_files = false;
  /// The proxy settings as registered, if defaults were merged into them.
  std::optional<service_proxy> own_proxy = {};
  /// `definition` includes those that are present. Its other tags are static.
  check_tag_map check_tags = {};
};

struct local_check {
  check record;                 // as the catalogue should show it
  packed_definition definition; // shared with the prober
  bool from_files = false;
  /// The real status of a tag check (local_tags.hpp); empty for other checks.
  std::string tag_status = {};
  /// False while the status is assumed: configured, or taken from the catalog
  /// or from a check with another definition.
  bool has_result = false;

  bool is_tag_check() const { return !tag_status.empty(); }
  /// The result as the probe or the client has reported it.
  const std::string& own_status() const {
    return is_tag_check() ? tag_status : record.status;
  }
  std::string own_output() const;
  void set_result(const std::string& state, const std::string& output);
  /// Continues with the result of the check that this one replaces, unless that
  /// could add a tag for which no probe has passed.
  void inherit_result(const local_check& former);
};

/// Whether the definitions are equal, apart from their tokens.
bool is_same_check(const packed_definition& first,
                   const packed_definition& second);

/// The checks whose probes must start or stop after a change.
struct probe_changes {
  std::vector<std::string> start; // check ids: new or changed
  std::vector<std::string> stop;  // check ids: gone

  void append(const probe_changes& more);
};

struct local_state {
  explicit local_state(std::string node_name = {}, script_permit permit = {})
      : node(std::move(node_name)), scripts(permit) {}

  std::string node;
  /// An agent runs only the checks that are in this state, so no program starts
  /// without this permit.
  script_permit scripts;
  bool discards_output = false; // do not store the outputs of checks
  std::map<std::string, local_service> services; // by id
  std::map<std::string, local_check> checks;     // by id
  /// Ids of the few among thousands that others depend on.
  std::set<std::string> aliases; // checks that repeat others
  std::set<std::string> proxies; // services that have a kind
  /// The aliases that name a node, which may be another one.
  std::set<std::string> aliases_with_node;
  /// The aliases whose status may be out of date, as something here has
  /// changed. Whoever brings one up to date takes it out.
  std::set<std::string> stale_aliases;
  /// The former `check_tags` of services whose tags may have changed, by ID.
  /// The agent's core removes the entries when it updates the catalog.
  std::map<std::string, check_tag_map> retagged;
  /// The IDs of the checks that have yielded theirs; see local_definitions.hpp.
  std::set<std::string> copied_checks;
  /// By service ID: the checks that files define for a service that they do not
  /// define. They run whenever the API has registered that service.
  std::map<std::string, std::vector<check_definition>> detached_checks;

  /// Adds or replaces a service with the checks that came with it. Its other
  /// checks stay, unless `replace_checks`; maintenance mode always does. A
  /// check that is registered again keeps its status.
  result<probe_changes> add_service(service_definition definition,
                                    bool replace_checks, bool from_files);
  /// False if there is no such service.
  bool remove_service(const std::string& id, probe_changes& changes);

  /// A check that is registered again keeps its status, unless the definition
  /// has changed and names a status, another service or another kind of probe.
  /// Its ID is the last of those that start.
  result<probe_changes> add_check(check_definition definition, bool from_files);
  bool remove_check(const std::string& id, probe_changes& changes);

  /// True if the check's record has changed.
  bool set_status(const std::string& id, const std::string& status,
                  const std::string& output, bool is_early_failure = false);

  /// Replaces everything that came from files by these definitions. One that
  /// cannot be used adds a line to `warnings`, and affects no other.
  probe_changes set_definitions(std::vector<service_definition> wanted_services,
                                std::vector<check_definition> wanted_checks,
                                std::vector<std::string>& warnings);

  /// The check that the service has registered with this ID, or null.
  const local_check* find_check(const std::string& service_id,
                                const std::string& id) const;
  /// Sorted by id, as the next two are. Those of the node have no service.
  std::vector<const local_check*> checks_of(const std::string& service) const;
  /// The checks of these services and of the node.
  std::vector<const local_check*>
  checks_around(const std::set<std::string>& ids) const;
  std::vector<const local_service*> instances_of(const std::string& name) const;
  std::vector<const local_check*>
  tag_checks_of(const std::string& service) const;

private:
  // local_tags.cpp
  status check_tag_limit(const std::string& service_id,
                         std::span<const check_definition> added,
                         bool replaces_checks) const;
  void drop_echoed_tags(service& instance) const;
  /// Updates the tags of the service and its sidecar from the tag checks.
  void retag(const std::string& service_id);

  // local_definitions.cpp
  /// Returns the ID under which the check runs, which no other service has now.
  std::string claim_check_id(const check_definition& definition,
                             bool from_files, probe_changes& changes);
  void rename_check(const std::string& id, const std::string& new_id,
                    probe_changes& changes);
  void attach_file_checks(const std::string& service_id,
                          probe_changes& changes);

  void put_check(const check_definition& definition, const service* owner,
                 bool from_files, probe_changes& changes);
  bool erase_check(const std::string& id);
  void unlist_service(const std::string& id);
  void outdate_aliases_of(const std::string& service);

  std::set<std::pair<std::string, std::string>> checks_by_service_;
  std::set<std::pair<std::string, std::string>> tag_checks_by_service_;
  std::set<std::pair<std::string, std::string>> services_by_name_;
  std::set<std::pair<std::string, std::string>> aliases_by_target_;
};

/// The ids of the checks that represent maintenance mode.
inline constexpr const char* node_maintenance_id = "_node_maintenance";
inline constexpr const char* service_maintenance_prefix =
    "_service_maintenance:";
inline bool is_maintenance_id(std::string_view id) {
  return id == node_maintenance_id ||
         id.starts_with(service_maintenance_prefix);
}

/// The ID that the service's check at this position has, or gets by default.
std::string check_id_of(const service_definition& definition,
                        std::size_t position);

/// Fills in what a service leaves out: its id, weights, addresses by family.
void complete(service& what);

/// Whether the address means "all addresses", so that no client can connect to
/// it.
bool is_any_address(std::string_view address);

/// Why the definition is invalid, worded as in Consul; empty if it is valid.
std::string fault_of(const service_definition& definition);

/// The errors in the registration of a proxy or gateway, except those in its
/// upstreams, which are plain text here.
std::vector<std::string> proxy_faults(const service& what);

/// "2 errors occurred:\n\t* a\n\t* b\n\n".
std::string joined_faults(const std::vector<std::string>& faults);

/// The check that marks an instance as in maintenance; without an id, the node.
check_definition maintenance_check(const std::string& service_id,
                                   const std::string& reason);

} // namespace praetor::model
