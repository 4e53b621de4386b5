#include "protocol/model/local_definitions.hpp"

#include "protocol/base/ascii.hpp"
#include "protocol/model/filter/filter_text.hpp"
#include "protocol/model/later_json.hpp"

#include <algorithm>
#include <ranges>

namespace praetor::model {
namespace {

constexpr const char* check_copy_mark = ":copy-for:";
// The agent lists these warnings after every registration.
constexpr std::size_t check_warnings_max = 32;

std::string copied_check_id(const std::string& id,
                            const std::string& service_id) {
  return id + check_copy_mark + (service_id.empty() ? "_node" : service_id);
}

std::string check_owner_text(const std::string& service_id) {
  return service_id.empty() ? "the node" : "service " + quoted(service_id);
}

std::string definition_subject(const service_definition& definition) {
  return "service " + quoted(definition.service.id);
}

std::string definition_subject(const check_definition& definition) {
  return "check " + quoted(definition.id) + " of " +
         check_owner_text(definition.service_id);
}

std::string overridden_warning(const std::string& subject) {
  return subject + " is defined more than once, and only one definition "
                   "counts; give each its own id";
}

// A later file may override a definition on purpose, so both cannot run.
template <class Definition>
void drop_overridden(std::vector<Definition>& definitions,
                     std::vector<std::string>& warnings) {
  std::map<std::string, std::size_t> positions;
  std::vector<Definition> remaining;
  for (auto& definition : std::views::reverse(definitions)) {
    auto [entry, is_last] =
        positions.emplace(definition_subject(definition), remaining.size());
    if (is_last)
      remaining.push_back(std::move(definition));
    else if (definition != remaining[entry->second])
      warnings.push_back(overridden_warning(entry->first));
  }
  std::ranges::reverse(remaining);
  definitions = std::move(remaining);
}

struct declared_ids {
  std::set<std::string> services;
  std::set<std::pair<std::string, std::string>>
      checks; // with the service first
  /// The services whose new definition is unusable, and which stay as they are.
  std::set<std::string> unchanged;

  bool add(const check_definition& definition) {
    checks.emplace(definition.service_id,
                   copied_check_id(definition.id, definition.service_id));
    return checks.emplace(definition.service_id, definition.id).second;
  }
};

// What the API has added to a service of a file stays. A service that a file
// takes over from the API keeps only its maintenance mode.
probe_changes remove_undeclared(local_state& local,
                                const declared_ids& declared) {
  probe_changes changes;
  std::vector<std::string> ids;
  for (const auto& [id, instance] : local.services)
    if (instance.from_files && !declared.services.contains(id) &&
        !declared.unchanged.contains(id))
      ids.push_back(id);
  for (const auto& id : std::exchange(ids, {}))
    local.remove_service(id, changes);
  for (const auto& [id, entry] : local.checks) {
    const auto& owner = entry.record.service_id;
    const bool is_taken_over = declared.services.contains(owner) &&
                               !local.services.at(owner).from_files;
    if ((entry.from_files || (is_taken_over && !is_maintenance_id(id))) &&
        !declared.checks.contains({owner, id}) &&
        !declared.unchanged.contains(owner))
      ids.push_back(id);
  }
  for (const auto& id : ids)
    local.remove_check(id, changes);
  return changes;
}

std::string missing_service_warning(const local_state& local,
                                    const check_definition& definition) {
  const auto namesakes = local.instances_of(definition.service_id);
  return "check " + quoted(definition.id) +
         " does not run while no service has the ID " +
         quoted(definition.service_id) +
         (namesakes.empty()
              ? "; define the service, or remove the check"
              : "; set service_id to an ID such as " +
                    quoted(namesakes.front()->definition.service.id) +
                    ", not to the name");
}

} // namespace

void fill_checks(service_definition& definition) {
  const auto& instance = definition.service;
  std::map<std::string, const check_definition*> later;
  for (auto i = definition.checks.size(); i-- > 0;) {
    auto& entry = definition.checks[i];
    entry.service_id = instance.id;
    entry.id = check_id_of(definition, i);
    if (entry.name.empty())
      entry.name = "Service '" + instance.name + "' check";
    if (*later.emplace(entry.id, &entry).first->second != entry)
      entry.id =
          copied_check_id(entry.id, instance.id) + ":" + std::to_string(i + 1);
  }
}

// -- checks that share an ID --------------------------------------------------

std::string_view declared_check_id(std::string_view id) {
  return id.substr(0, id.find(check_copy_mark));
}

std::vector<const local_check*> checks_declared_as(const local_state& local,
                                                   const std::string& id) {
  std::vector<const local_check*> found;
  if (auto holder = local.checks.find(id); holder != local.checks.end())
    found.push_back(&holder->second);
  const auto prefix = id + check_copy_mark;
  for (auto copy = local.checks.lower_bound(prefix);
       copy != local.checks.end() && copy->first.starts_with(prefix); ++copy)
    found.push_back(&copy->second);
  return found;
}

const local_check* local_state::find_check(const std::string& service_id,
                                           const std::string& id) const {
  for (const auto& candidate : {id, copied_check_id(id, service_id)})
    if (checks_by_service_.contains({service_id, candidate}))
      return &checks.at(candidate);
  return nullptr;
}

void local_state::rename_check(const std::string& id, const std::string& new_id,
                               probe_changes& changes) {
  const auto former = checks.at(id);
  auto definition = former.definition.open();
  definition.id = new_id;
  erase_check(id);
  const auto owner = services.find(definition.service_id);
  put_check(definition,
            owner == services.end() ? nullptr
                                    : &owner->second.definition.service,
            former.from_files, changes);
  set_status(new_id, former.own_status(), former.own_output());
  checks.at(new_id).has_result = former.has_result;
}

std::string local_state::claim_check_id(const check_definition& definition,
                                        bool from_files,
                                        probe_changes& changes) {
  const auto& id = definition.id;
  const auto* own = find_check(definition.service_id, id);
  auto own_id = own != nullptr ? own->record.id : "";
  const auto holder = checks.find(id);
  // Two programs that register periodically must not take turns. Files always
  // claim, so that a reload and a restart give the same IDs.
  if (own_id == id || (own != nullptr && holder != checks.end() && !from_files))
    return own_id;
  // Nothing could end the copy of a maintenance mode.
  if (holder != checks.end() && !is_maintenance_id(id) &&
      checks.size() < local_checks_max)
    rename_check(id, copied_check_id(id, holder->second.record.service_id),
                 changes);
  if (!own_id.empty() &&
      checks_by_service_.contains({definition.service_id, own_id})) {
    rename_check(own_id, id, changes);
    changes.stop.push_back(own_id);
  }
  return id;
}

// -- files --------------------------------------------------------------------

void local_state::attach_file_checks(const std::string& service_id,
                                     probe_changes& changes) {
  const auto found = detached_checks.find(service_id);
  if (found == detached_checks.end())
    return;
  for (const auto& definition : found->second)
    if (find_check(service_id, definition.id) == nullptr)
      if (auto added = add_check(definition, true))
        changes.append(*added);
}

probe_changes
local_state::set_definitions(std::vector<service_definition> wanted_services,
                             std::vector<check_definition> wanted_checks,
                             std::vector<std::string>& warnings) {
  auto accepts = [&](const auto& definition, const auto& outcome) {
    if (!outcome)
      warnings.push_back("failed to register " +
                         definition_subject(definition) + ": " +
                         outcome.failure().text);
    return outcome.has_value();
  };
  for (auto& definition : wanted_services) {
    complete(definition.service);
    fill_checks(definition);
  }
  for (auto& definition : wanted_checks)
    if (definition.id.empty())
      definition.id = definition.name;
  drop_overridden(wanted_services, warnings);
  drop_overridden(wanted_checks, warnings);

  declared_ids declared;
  for (const auto& definition : wanted_services) {
    const auto& id = definition.service.id;
    const bool fits =
        accepts(definition, check_tag_limit(id, definition.checks, true));
    (fits ? declared.services : declared.unchanged).insert(id);
    for (const auto& entry : definition.checks)
      declared.add(entry);
  }
  for (const auto& definition : wanted_checks)
    if (!declared.add(definition))
      warnings.push_back(overridden_warning(definition_subject(definition)));

  auto changes = remove_undeclared(*this, declared);
  detached_checks.clear();
  for (const auto& definition : wanted_services)
    if (declared.services.contains(definition.service.id))
      if (auto added = add_service(definition, false, true);
          accepts(definition, added))
        changes.append(*added);
  for (const auto& definition : wanted_checks) {
    const auto& owner = definition.service_id;
    if (!owner.empty() && !declared.services.contains(owner))
      detached_checks[owner].push_back(definition);
    if (owner.empty() || services.contains(owner))
      if (auto added = add_check(definition, true); accepts(definition, added))
        changes.append(*added);
  }
  // The checker of an unchanged check reports only a new result.
  if (discards_output)
    for (const auto& [id, entry] : checks)
      set_status(id, std::string(entry.own_status()), "",
                 is_unconfirmed(entry.record));
  // A shared ID has passed through all its checks.
  std::set<std::string> started;
  std::erase_if(changes.start, [&](const auto& id) {
    return !checks.contains(id) || !started.insert(id).second;
  });
  return changes;
}

// -- warnings -----------------------------------------------------------------

std::string taken_id_warning(const local_state& local,
                             const std::string& service_id,
                             const std::string& check_id) {
  const auto holder = local.checks.find(check_id);
  if (holder == local.checks.end() ||
      holder->second.record.service_id == service_id)
    return {};
  return check_owner_text(service_id) + " reuses the check ID " +
         quoted(check_id) + " of " +
         check_owner_text(holder->second.record.service_id) +
         "; give each check its own ID";
}

std::string removal_warning(const local_state& local, const std::string& id) {
  if (declared_check_id(id) != id || checks_declared_as(local, id).size() < 2)
    return {};
  return "several checks have the ID " + quoted(id) + ", and that of " +
         check_owner_text(local.checks.at(id).record.service_id) +
         " was removed; give each check its own ID";
}

std::vector<std::string> check_warnings(const local_state& local) {
  std::vector<std::string> warnings;
  for (const auto& [service_id, definitions] : local.detached_checks)
    for (const auto& definition : definitions)
      if (warnings.size() < check_warnings_max &&
          !local.services.contains(service_id))
        warnings.push_back(missing_service_warning(local, definition));
  std::string id;
  for (const auto& copy : local.copied_checks) {
    if (warnings.size() == check_warnings_max)
      break;
    if (declared_check_id(copy) == id)
      continue;
    id = declared_check_id(copy);
    const auto sharers = checks_declared_as(local, id);
    if (sharers.size() > 1)
      warnings.push_back(std::to_string(sharers.size()) +
                         " checks have the ID " + quoted(id) +
                         ", so they run under IDs such as " + quoted(copy) +
                         (sharers.back()->definition.kind() == "ttl"
                              ? ", and a TTL report counts for only one of them"
                              : "") +
                         "; give each check its own ID");
  }
  return warnings;
}

std::string dns_name_warning(const std::string& name) {
  constexpr std::size_t label_bytes_max = 63; // RFC 1035, 2.3.4
  if (name.size() <= label_bytes_max && consists_of(name, "-_"))
    return {};
  return "service name " + quoted(name.substr(0, 4 * label_bytes_max)) +
         " will not be discoverable via DNS; use at most 63 letters, digits, "
         "dashes and underscores";
}

std::vector<std::string> dns_name_warnings(const local_state& local) {
  std::set<std::string> warnings;
  for (const auto& [id, instance] : local.services)
    if (instance.from_files && instance.definition.service.kind.empty())
      warnings.insert(dns_name_warning(instance.definition.service.name));
  warnings.erase("");
  return {warnings.begin(), warnings.end()};
}

} // namespace praetor::model
