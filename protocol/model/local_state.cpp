#include "protocol/model/local_state.hpp"

#include "protocol/base/ip_address.hpp"
#include "protocol/model/later_json.hpp"
#include "protocol/model/local_definitions.hpp"
#include "protocol/model/local_tags.hpp"
#include "protocol/model/query.hpp"

#include <algorithm>
#include <optional>
#include <string_view>

namespace praetor::model {
namespace {

// "ipv4", "ipv6", or null for anything else, such as a host name. An
// IPv4-mapped address counts as IPv4 only in its usual notation.
const char* family_of(std::string_view text) {
  constexpr std::string_view mapped_prefix = "::ffff:";
  auto address = parse_ip_address(text, leading_zeros::allowed);
  if (!address)
    return nullptr;
  bool is_dotted_mapped =
      address->is_v4_mapped() && text.find('.') != text.npos &&
      equal_folded(text.substr(0, mapped_prefix.size()), mapped_prefix);
  return address->is_v4() || is_dotted_mapped ? "ipv4" : "ipv6";
}

error limit_error(const char* what, std::size_t most) {
  return fail(errc::unavailable, std::string("this agent already has ") +
                                     std::to_string(most) + " " + what +
                                     ", which is the limit");
}

check make_record(const check_definition& definition, const std::string& node,
                  const service* owner) {
  check record;
  record.node = node;
  record.id = definition.id;
  record.name = definition.name;
  record.notes = definition.notes;
  record.type = kind_of(definition);
  set_check_timing(record, definition.interval, definition.timeout);
  if (!definition.status.empty())
    record.status = definition.status;
  if (owner) {
    record.service_id = owner->id;
    record.service_name = owner->name;
    record.service_tags = owner->tags;
  }
  return record;
}

bool continues_check(const check_definition& next, const local_check& old) {
  // A program that starts again registers as passing what has expired
  // meanwhile.
  if (next.ttl > span{} && next.status == check_status::passing &&
      old.record.status == check_status::critical &&
      (!old.has_result || old.record.output.starts_with("TTL expired")))
    return false;
  return is_same_check(packed_definition(next), old.definition) ||
         (next.status.empty() && next.service_id == old.record.service_id &&
          old.definition.kind() == kind_of(next));
}

// Whether the API corrects the owner of a check, as opposed to reusing its ID.
bool moves_check(check_definition next, const local_check& old) {
  next.service_id = old.record.service_id;
  // The TTL checks of two programs may differ in nothing but the token.
  return !old.from_files &&
         (next.service_id.empty() ||
          (next.token == old.definition.open().token &&
           is_same_check(packed_definition(next), old.definition)));
}

// The records of the ids that the list has under that name.
template <class Record>
std::vector<const Record*>
listed(const std::set<std::pair<std::string, std::string>>& list,
       const std::string& name, const std::map<std::string, Record>& records) {
  std::vector<const Record*> found;
  for (auto at = list.lower_bound({name, ""});
       at != list.end() && at->first == name; ++at)
    found.push_back(&records.at(at->second));
  return found;
}

} // namespace

void probe_changes::append(const probe_changes& more) {
  start.insert(start.end(), more.start.begin(), more.start.end());
  stop.insert(stop.end(), more.stop.begin(), more.stop.end());
}

std::string joined_faults(const std::vector<std::string>& faults) {
  std::string text = std::to_string(faults.size()) +
                     (faults.size() == 1 ? " error" : " errors") +
                     " occurred:\n";
  for (auto& one : faults)
    text += "\t* " + one + "\n";
  return text + "\n";
}

std::string check_id_of(const service_definition& definition,
                        std::size_t position) {
  auto& service = definition.service;
  if (auto& id = definition.checks.at(position).id; !id.empty())
    return id;
  auto id = "service:" + (service.id.empty() ? service.name : service.id);
  bool is_only = definition.checks.size() == 1;
  return is_only ? id : id + ":" + std::to_string(position + 1);
}

void complete(service& what) {
  if (what.id.empty())
    what.id = what.name;
  service_address own{what.address, what.port};
  auto* family = family_of(what.address);
  if (!family)
    return;
  auto& tagged = what.tagged_addresses ? *what.tagged_addresses
                                       : what.tagged_addresses.emplace();
  tagged.emplace(std::string("lan_") + family, own);
  tagged.emplace(std::string("wan_") + family, own);
}

namespace {

// A gateway does not stand for one service, so it must not name one.
std::vector<std::string> gateway_faults(const service& what) {
  std::vector<std::string> faults;
  if (what.port == 0 && what.kind != "ingress-gateway" &&
      what.kind != "api-gateway")
    faults.push_back("Port must be non-zero for a " + what.kind);
  auto refuse = [&](const char* field) {
    faults.push_back("The Proxy." + std::string(field) +
                     " configuration is invalid for a " + what.kind);
  };
  if (!what.proxy->destination_name.empty())
    refuse("DestinationServiceName");
  if (!what.proxy->destination_id.empty())
    refuse("DestinationServiceID");
  if (!what.proxy->local_address.empty())
    refuse("LocalServiceAddress");
  if (what.proxy->local_port != 0)
    refuse("LocalServicePort");
  auto& upstreams = what.proxy->upstreams_json.text;
  if (!upstreams.empty() && upstreams != "[]" && upstreams != "null")
    refuse("Upstreams");
  return faults;
}

bool is_gateway(const service& what) {
  return what.kind == "mesh-gateway" || what.kind == "terminating-gateway" ||
         what.kind == "ingress-gateway" || what.kind == "api-gateway";
}

} // namespace

std::vector<std::string> proxy_faults(const service& what) {
  std::vector<std::string> faults;
  if (is_gateway(what))
    faults = gateway_faults(what);
  if (what.kind != "connect-proxy")
    return faults;
  if (what.proxy->destination_name.empty())
    faults.push_back("Proxy.DestinationServiceName must be non-empty for "
                     "Connect proxy services");
  if (what.port == 0 && what.socket_path.empty())
    faults.push_back("Port must be set for a Connect proxy");
  if (what.connect_native)
    faults.push_back(
        "A Proxy cannot also be Connect Native, only typical services");
  return faults;
}

bool is_any_address(std::string_view address) {
  return address == "0.0.0.0" || address == "::" || address == "[::]";
}

std::string fault_of(const service_definition& definition) {
  auto& what = definition.service;
  if (what.name.empty())
    return "Missing service name";
  if (is_any_address(what.address))
    return "Invalid service address";
  if (what.weights.passing < 1)
    return "Invalid Weights: Passing must be greater than 0";
  if (what.weights.warning < 0)
    return "Invalid Weights: Warning must be greater or equal than 0";
  for (auto& check : definition.checks)
    if (!check.status.empty() && !check_status::is_known(check.status))
      return "Status for checks must 'passing', 'warning', 'critical'";
  return {};
}

void local_state::put_check(const check_definition& definition,
                            const service* owner, bool from_files,
                            probe_changes& changes) {
  PRAETOR_ASSERT(scripts.check(definition, from_files));
  local_check made{make_record(definition, node, owner),
                   packed_definition(definition), from_files};
  bool is_reported = false;
  if (!definition.tags_when_passing.empty()) {
    // An assumed status adds no tag, but the client of a TTL check may report
    // a result with the registration.
    is_reported = !from_files && made.definition.kind() == "ttl" &&
                  !definition.status.empty();
    made.tag_status = is_reported ? made.record.status : check_status::critical;
    made.set_result(made.tag_status, "");
  }
  if (auto old = checks.find(definition.id); old != checks.end()) {
    if (!is_reported)
      made.inherit_result(old->second);
    erase_check(definition.id);
  }
  changes.start.push_back(definition.id);
  if (declared_check_id(definition.id) != definition.id)
    copied_checks.insert(definition.id);
  checks_by_service_.emplace(made.record.service_id, definition.id);
  if (made.definition.kind() == "alias") {
    aliases.insert(definition.id);
    stale_aliases.insert(definition.id);
    aliases_by_target_.emplace(definition.alias_service, definition.id);
    if (!definition.alias_node.empty())
      aliases_with_node.insert(definition.id);
  }
  auto added = checks.emplace(definition.id, std::move(made)).first;
  outdate_aliases_of(added->second.record.service_id);
  if (added->second.is_tag_check()) {
    tag_checks_by_service_.emplace(definition.service_id, definition.id);
    retag(definition.service_id);
  }
}

// An alias counts the checks of the node, those of its target, and those that
// the target's own aliases repeat.
void local_state::outdate_aliases_of(const std::string& service) {
  if (service.empty() || aliases.empty()) {
    stale_aliases = aliases;
    return;
  }
  std::set<std::string> seen{service};
  for (std::vector<std::string> left{service}; !left.empty();) {
    auto found = listed(aliases_by_target_, left.back(), checks);
    left.pop_back();
    for (auto* one : found) {
      stale_aliases.insert(one->record.id);
      auto& owner = one->record.service_id;
      if (!owner.empty() && seen.insert(owner).second)
        left.push_back(owner);
    }
  }
}

bool local_state::erase_check(const std::string& id) {
  auto found = checks.find(id);
  if (found == checks.end())
    return false;
  auto owner = found->second.record.service_id;
  checks_by_service_.erase({owner, id});
  copied_checks.erase(id);
  if (aliases.erase(id) > 0) {
    aliases_by_target_.erase(
        {found->second.definition.open().alias_service, id});
    aliases_with_node.erase(id);
    stale_aliases.erase(id);
  }
  bool was_tag_check = tag_checks_by_service_.erase({owner, id}) > 0;
  checks.erase(found);
  if (was_tag_check)
    retag(owner);
  outdate_aliases_of(owner);
  return true;
}

void local_state::unlist_service(const std::string& id) {
  if (auto old = services.find(id); old != services.end())
    services_by_name_.erase({old->second.definition.service.name, id});
  proxies.erase(id);
  outdate_aliases_of(id);
}

result<probe_changes> local_state::add_service(service_definition definition,
                                               bool replace_checks,
                                               bool from_files) {
  if (auto ok = scripts.check(definition, from_files); !ok)
    return ok.failure();
  complete(definition.service);
  auto id = definition.service.id;
  PRAETOR_ASSERT(!id.empty());
  definition.service.node = node;
  if (!services.contains(id) && services.size() >= local_services_max)
    return limit_error("services", local_services_max);
  fill_checks(definition);
  auto added =
      std::count_if(definition.checks.begin(), definition.checks.end(),
                    [&](auto& check) { return !checks.contains(check.id); });
  if (added > 0 &&
      checks.size() + static_cast<std::size_t>(added) > local_checks_max)
    return limit_error("checks", local_checks_max);
  if (auto ok = check_tag_limit(id, definition.checks, replace_checks); !ok)
    return ok.failure();
  probe_changes changes;
  std::vector<std::string> kept;
  for (auto& check : definition.checks) {
    check.id = claim_check_id(check, from_files, changes);
    kept.push_back(check.id);
    put_check(check, &definition.service, from_files, changes);
  }
  const bool keeps_file_checks = detached_checks.contains(id);
  if (replace_checks)
    for (auto* old : checks_of(id))
      if (auto check_id = old->record.id;
          (!old->from_files || !keeps_file_checks) &&
          !is_maintenance_id(check_id) &&
          std::ranges::find(kept, check_id) == kept.end())
        remove_check(check_id, changes);
  if (!from_files)
    drop_echoed_tags(definition.service);
  // The checks repeat the service's name and tags, which may be new.
  for (auto* owned : checks_of(id)) {
    auto& record = checks.at(owned->record.id).record;
    record.service_name = definition.service.name;
    record.service_tags = definition.service.tags;
  }
  unlist_service(id);
  services_by_name_.emplace(definition.service.name, id);
  if (!definition.service.kind.empty())
    proxies.insert(id);
  auto& entry = services[id];
  if (!entry.check_tags.empty())
    retagged.try_emplace(id, entry.check_tags);
  entry = {std::move(definition), from_files};
  if (!tag_checks_by_service_.empty())
    retag(id);
  attach_file_checks(id, changes);
  return changes;
}

bool local_state::remove_service(const std::string& id,
                                 probe_changes& changes) {
  unlist_service(id);
  if (services.erase(id) == 0)
    return false;
  std::vector<std::string> doomed;
  for (auto* one : checks_of(id))
    doomed.push_back(one->record.id);
  for (auto& check : doomed)
    remove_check(check, changes);
  return true;
}

result<probe_changes> local_state::add_check(check_definition definition,
                                             bool from_files) {
  if (auto ok = scripts.check(definition, from_files); !ok)
    return ok.failure();
  if (definition.id.empty())
    definition.id = definition.name;
  PRAETOR_ASSERT(!definition.id.empty());
  const service* owner = nullptr;
  if (!definition.service_id.empty()) {
    auto found = services.find(definition.service_id);
    if (found == services.end())
      return fail(errc::not_found,
                  "ServiceID \"" + definition.service_id + "\" does not exist");
    owner = &found->second.definition.service;
  }
  if (!checks.contains(definition.id) && checks.size() >= local_checks_max)
    return limit_error("checks", local_checks_max);
  if (auto ok = check_tag_limit(definition.service_id, {&definition, 1}, false);
      !ok)
    return ok.failure();
  probe_changes changes;
  if (auto old = checks.find(definition.id);
      from_files || old == checks.end() ||
      find_check(definition.service_id, definition.id) ||
      !moves_check(definition, old->second))
    definition.id = claim_check_id(definition, from_files, changes);
  // `put_check` has the rules for tag checks, and for reloads.
  if (auto old = checks.find(definition.id);
      old != checks.end() && !from_files &&
      definition.tags_when_passing.empty() &&
      !continues_check(definition, old->second))
    erase_check(definition.id);
  put_check(definition, owner, from_files, changes);
  return changes;
}

bool local_state::remove_check(const std::string& id, probe_changes& changes) {
  if (!erase_check(id))
    return false;
  changes.stop.push_back(id);
  return true;
}

bool local_state::set_status(const std::string& id, const std::string& status,
                             const std::string& output, bool is_early_failure) {
  auto found = checks.find(id);
  if (found == checks.end())
    return false;
  auto& entry = found->second;
  auto kept = discards_output ? std::string() : output;
  const bool is_marked = is_early_failure && !entry.is_tag_check();
  if (entry.own_status() == status && entry.own_output() == kept &&
      is_unconfirmed(entry.record) == is_marked)
    return false;
  entry.set_result(status, kept);
  set_unconfirmed(entry.record, is_marked);
  if (entry.is_tag_check())
    retag(entry.record.service_id);
  outdate_aliases_of(entry.record.service_id);
  if (aliases.contains(id))
    stale_aliases.insert(id);
  return true;
}

std::vector<const local_check*>
local_state::checks_of(const std::string& service) const {
  return listed(checks_by_service_, service, checks);
}

std::vector<const local_check*>
local_state::tag_checks_of(const std::string& service) const {
  return listed(tag_checks_by_service_, service, checks);
}

std::vector<const local_check*>
local_state::checks_around(const std::set<std::string>& ids) const {
  auto found = checks_of({});
  for (auto& id : ids)
    if (!id.empty())
      std::ranges::copy(checks_of(id), std::back_inserter(found));
  std::ranges::sort(
      found, {}, [](auto* one) -> auto& { return one->record.id; });
  return found;
}

std::vector<const local_service*>
local_state::instances_of(const std::string& name) const {
  return listed(services_by_name_, name, services);
}

check_definition maintenance_check(const std::string& service_id,
                                   const std::string& reason) {
  bool of_node = service_id.empty();
  check_definition out;
  out.id = of_node ? std::string(node_maintenance_id)
                   : service_maintenance_prefix + service_id;
  out.name = of_node ? "Node Maintenance Mode" : "Service Maintenance Mode";
  out.notes = reason;
  if (reason.empty())
    out.notes = std::string("Maintenance mode is enabled for this ") +
                (of_node ? "node" : "service") +
                ", but no reason was provided. This is a default message.";
  out.service_id = service_id;
  out.status = check_status::critical;
  return out;
}

} // namespace praetor::model
