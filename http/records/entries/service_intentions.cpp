#include "http/records/entries/service_intentions.hpp"

#include "http/records/entries/rules.hpp"
#include "http/records/mesh/mesh_checks.hpp"
#include "http/records/mesh/permissions.hpp"
#include "http/scope.hpp"
#include "protocol/model/filter/filter_text.hpp"
#include "protocol/model/mesh/intention_names.hpp"
#include "protocol/model/request_limits.hpp"
#include "protocol/model/stored_fields.hpp"

#include <set>
#include <utility>

namespace praetor::http::entries {

using model::blank;

namespace {

struct source_input {
  model::intention intention;
  std::vector<model::intention_permission> permissions;
  std::string peer;
};

void describe(lenient_reader& reader, source_input& source) {
  auto& intention = source.intention;
  reader.field("Name", intention.source.name, blank::shown);
  reader.field("Namespace", intention.source.name_space, blank::left_out);
  reader.field("Action", intention.action, blank::left_out);
  reader.field("Permissions", source.permissions, blank::left_out);
  reader.field("Type", intention.source_type, blank::shown);
  reader.field("Description", intention.description, blank::left_out);
  reader.default_scope();
  for (auto* name :
       {"Precedence", "LegacyID", "LegacyCreateTime", "LegacyUpdateTime"})
    reader.ignore(name);
  reader.unsupported("LegacyMeta", "use the Meta of the entry");
  reader.field("Peer", source.peer, blank::left_out);
  reader.unsupported("SamenessGroup", model::no_sameness_groups);
}

// The text after "Sources[INDEX]".
std::string source_fault(const model::intention& intention) {
  if (intention.source.name.empty())
    return ".Name is required";
  bool has_permissions = !intention.permissions_json.empty();
  if (!has_permissions && !is_one_of(intention.action, {"allow", "deny"}))
    return ".Action must be set to 'allow' or 'deny'";
  if (has_permissions && !intention.action.empty())
    return ".Action must be omitted if Permissions are specified";
  if (has_permissions && intention.destination.name == model::any_service)
    return ".Permissions cannot be specified on intentions with wildcarded "
           "destinations";
  if (intention.source_type != "consul")
    return ".Type must be set to 'consul'";
  return prefixed(": ", model::fault_of(intention));
}

std::string sources_fault(const service_intentions_entry& entry) {
  if (entry.name.empty())
    return "Name is required";
  if (entry.sources.empty())
    return "At least one source is required";
  if (auto ok = check_written_intentions(entry.sources); !ok)
    return ok.failure().text;
  std::set<std::pair<std::string_view, std::string_view>> seen;
  return item_fault(entry.sources, "Sources", "", [&](auto& intention) {
    auto& [name_space, name] = intention.source;
    if (!seen.emplace(name_space, name).second)
      return " defines " + model::quoted(name) + " more than once";
    return source_fault(intention);
  });
}

} // namespace

void set_source_peer(model::intention& intention, const std::string& peer) {
  auto& name_space = intention.source.name_space;
  if (!peer.empty() &&
      (name_space == model::any_service || is_default_scope(name_space)))
    name_space = model::peer_namespace(peer);
}

std::string foreign_namespace(const model::intention& intention) {
  auto source = intention.source;
  source.name_space = shown_namespace(source);
  for (auto [field, end] : {std::pair("SourceNS", &std::as_const(source)),
                            std::pair("DestinationNS", &intention.destination)})
    if (end->name_space != model::any_service &&
        !is_default_scope(end->name_space))
      // The Terraform provider's tests match Consul's wording.
      return "Invalid " + std::string(field) + "(" + end->name_space +
             "): Namespaces is a Consul Enterprise feature";
  return peer_fault("SourcePeer", peer_of(intention.source));
}

result<service_intentions_entry> read_sources(lenient_reader& reader,
                                              const std::string& name,
                                              const model::string_map& meta) {
  std::vector<source_input> sources;
  std::optional<model::jwt_requirement> requirement;
  reader.field("Sources", sources, blank::shown);
  reader.field("JWT", requirement, blank::left_out);
  auto requirement_json = stored_requirement(requirement);
  auto copied_bytes = name.size() + requirement_json.text.size();
  for (auto& [key, value] : meta)
    copied_bytes += 2 * sizeof(std::string) + key.size() + value.size();
  if (auto ok = check_limit(model::limit_on::copied_source_bytes, "Sources",
                            copied_bytes * sources.size());
      !ok)
    return ok.failure();
  service_intentions_entry entry{name, {}, {}};
  for (auto& [intention, permissions, peer] : sources) {
    set_source_peer(intention, peer);
    intention.destination = model::entry_destination(name);
    intention.meta = meta;
    intention.token_json = requirement_json;
    intention.permissions_json = stored_permissions(
        std::move(permissions), entry.sources.size(), entry.fault);
    model::normalize(intention);
    if (auto fault = foreign_namespace(intention); !fault.empty())
      return bad_input(fault);
    entry.sources.push_back(std::move(intention));
  }
  if (entry.fault.empty())
    entry.fault = sources_fault(entry);
  return entry;
}

void stamp_sources(std::vector<model::intention>& sources, wall_ns now,
                   const std::function<std::string()>& make_id) {
  for (auto& intention : sources) {
    intention.id = make_id();
    intention.created_at = intention.updated_at = format_rfc3339(now++);
  }
}

model::intention_list in_entry_order(model::intention_list sources) {
  // Without the final "Z", times in UTC sort as text, whatever their precision.
  std::ranges::stable_sort(sources, {}, [](const model::intention_ptr& source) {
    std::string_view time = source->updated_at;
    return std::pair(-precedence_of(*source), time.substr(0, time.find('Z')));
  });
  return sources;
}

} // namespace praetor::http::entries
