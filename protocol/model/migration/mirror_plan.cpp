#include "protocol/model/migration/mirror_plan.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/model/filter/filter_json.hpp"
#include "protocol/model/later_json.hpp"
#include "protocol/model/migration/migration.hpp"

#include <algorithm>

namespace praetor::model {
namespace {

constexpr const char* serf_check_id = "serfHealth";
// Each side finds its own servers through this service, so it is not mirrored.
constexpr const char* servers_service_id = "consul";

mirror_side opposite(mirror_side side) {
  return side == mirror_side::consul ? mirror_side::praetor
                                     : mirror_side::consul;
}

const char* side_name(mirror_side side) {
  return side == mirror_side::consul ? "consul" : "praetor";
}

const char* copied_check_id(mirror_side origin) {
  return origin == mirror_side::consul ? consul_health_check
                                       : mirrored_health_check;
}

const std::optional<node_records>& records_on(mirror_side side,
                                              const mirror_input& input) {
  return side == mirror_side::consul ? input.consul : input.praetor;
}

bool has_copy_on(mirror_side side, const mirror_input& input) {
  const auto& records = records_on(side, input);
  return records && is_copy_from(opposite(side), records->node);
}

enum class agent_liveness : std::uint8_t { none, failed, alive };

agent_liveness liveness_of(const std::optional<node_records>& records) {
  if (!records || !records->checks.contains(serf_check_id))
    return agent_liveness::none;
  return records->checks.at(serf_check_id).status == check_status::passing
             ? agent_liveness::alive
             : agent_liveness::failed;
}

node_records without_marks(node_records records) {
  if (records.node.meta)
    records.node.meta->erase(mirror_meta_key);
  records.checks.erase(consul_health_check);
  records.checks.erase(mirrored_health_check);
  return records;
}

node_records marked_copy(node_records records, mirror_side origin) {
  auto meta = records.node.meta.value_or(string_map());
  meta[mirror_meta_key] = side_name(origin);
  records.node.meta = std::move(meta);
  if (auto liveness = records.checks.extract(serf_check_id)) {
    liveness.key() = liveness.mapped().id = copied_check_id(origin);
    records.checks.insert(std::move(liveness));
    records.services.erase(servers_service_id);
  }
  return records;
}

// -- comparison, without the fields that each catalog fills in ---------------

template <class Record>
void clear_indexes_and_empty_maps(Record& record) {
  record.created = record.modified = 0;
  if (record.meta && record.meta->empty())
    record.meta.reset();
  if (record.tagged_addresses && record.tagged_addresses->empty())
    record.tagged_addresses.reset();
}

node comparable(node record) {
  clear_indexes_and_empty_maps(record);
  record.datacenter.clear();
  return record;
}

service comparable(service record) {
  clear_indexes_and_empty_maps(record);
  record.node.clear();
  if (record.proxy->expose_json.text == "{}")
    record.proxy.edit()->expose_json = {};
  return record;
}

check comparable(check record) {
  record.created = record.modified = 0;
  record.node.clear();
  record.service_name.clear();
  record.service_tags.clear();
  return record;
}

template <class Record>
const Record* record_with_id(const std::map<std::string, Record>& records,
                             const std::string& id) {
  auto found = records.find(id);
  return found == records.end() ? nullptr : &found->second;
}

template <class Record>
bool records_differ(const Record* left, const Record* right) {
  return left && right ? comparable(*left) != comparable(*right)
                       : left != right;
}

// -- fields that an older Consul lacks ---------------------------------------

void drop_unknown_field(node_records& records, const std::string& field) {
  bool has_agent = records.checks.contains(serf_check_id);
  set_later_member(records.node.later_json.text, field, "");
  for (auto& [id, instance] : records.services) {
    set_later_member(instance.later_json.text, field, "");
    if (field == "SocketPath")
      instance.socket_path.clear();
    auto proxy = instance.proxy.edit();
    set_later_member(proxy->later_json.text, field, "");
    // Only the proxy's own agent reads its upstreams.
    if (!has_agent && proxy->upstreams_json.text.find('"' + field + "\":") !=
                          std::string::npos)
      proxy->upstreams_json = {};
  }
  for (auto& [id, health] : records.checks)
    set_later_member(health.definition.edit()->later_json.text, field, "");
}

// What Consul has after it was sent these records. It drops unknown fields of
// check definitions silently, which must not count as a user's change.
node_records as_stored_by_consul(node_records records,
                                 const node_records& in_consul,
                                 const std::set<std::string>& unknown_fields) {
  for (const auto& field : unknown_fields)
    drop_unknown_field(records, field);
  for (auto& [id, health] : records.checks) {
    const auto* stored = record_with_id(in_consul.checks, id);
    auto sent = json_members(health.definition->later_json.text);
    auto was_sent = [&](const auto& member) {
      return std::ranges::find(sent, member) != sent.end();
    };
    if (stored &&
        std::ranges::all_of(json_members(stored->definition->later_json.text),
                            was_sent))
      health.definition.edit()->later_json = stored->definition->later_json;
  }
  return records;
}

// -- writes ------------------------------------------------------------------

// Registers a service together with its checks, and after the node's checks, so
// that it never looks healthier than it is.
void add_registrations(mirror_plan& plan, mirror_side target,
                       const node_records& current,
                       const node_records& wanted) {
  std::map<std::string, catalog_register> by_service; // "" is the node
  if (records_differ(&current.node, &wanted.node))
    by_service.try_emplace("");
  for (const auto& [id, instance] : wanted.services)
    if (records_differ(record_with_id(current.services, id), &instance))
      by_service[id].service = instance;
  for (const auto& [id, health] : wanted.checks) {
    const auto& owner = health.service_id;
    if (!owner.empty() && !wanted.services.contains(owner))
      continue;
    const auto* registration = record_with_id(by_service, owner);
    if ((registration && registration->service) ||
        records_differ(record_with_id(current.checks, id), &health))
      by_service[owner].checks.push_back(health);
  }
  for (auto& [id, registration] : by_service) {
    registration.node = wanted.node;
    registration.skip_node_update = !id.empty();
    plan.writes.push_back({target, std::move(registration)});
  }
}

void add_mirror_writes(mirror_plan& plan, const mirror_input& input,
                       mirror_side target, node_records wanted) {
  const auto& name = wanted.node.name;
  if (target == mirror_side::consul)
    for (const auto& field : input.unknown_fields)
      drop_unknown_field(wanted, field);
  auto current = records_on(target, input).value_or(node_records());
  if (input.is_id_taken)
    wanted.node.id = current.node.id;
  add_registrations(plan, target, current, wanted);
  for (const auto& [id, instance] : current.services) {
    PRAETOR_ASSERT(!id.empty()); // that would deregister the node
    if (!wanted.services.contains(id))
      plan.writes.push_back({target, catalog_deregister{name, id, ""}});
  }
  for (const auto& [id, health] : current.checks) {
    PRAETOR_ASSERT(!id.empty());
    if (!wanted.checks.contains(id) &&
        (health.service_id.empty() ||
         wanted.services.contains(health.service_id)))
      plan.writes.push_back({target, catalog_deregister{name, "", id}});
  }
}

// The original is written first: a new leader takes it for complete.
mirror_plan plan_both_sides(const mirror_input& input, mirror_side origin,
                            const node_records& original) {
  PRAETOR_ASSERT(!is_copy_from(opposite(origin), original.node));
  mirror_plan plan;
  add_mirror_writes(plan, input, origin, original);
  add_mirror_writes(plan, input, opposite(origin),
                    marked_copy(original, origin));
  return plan;
}

mirror_write node_removal(mirror_side target, const node_records& records) {
  return {target, catalog_deregister{records.node.name, "", ""},
          records.node.modified};
}

// -- nodes with an agent -----------------------------------------------------

mirror_plan plan_agent_node(const mirror_input& input, mirror_side owner,
                            const node_records& original) {
  PRAETOR_ASSERT(original.checks.contains(serf_check_id));
  auto plan = plan_both_sides(input, owner, without_marks(original));
  const auto& other = records_on(opposite(owner), input);
  bool had_agent = liveness_of(other) != agent_liveness::none;
  plan.replaces_consul_member =
      owner == mirror_side::praetor &&
      (had_agent || !other || !other->checks.contains(mirrored_health_check));
  plan.may_overwrite_agent =
      other && !had_agent && !has_copy_on(opposite(owner), input);
  return plan;
}

// Consul's leader ignores the join of a member that was pruned in the last five
// minutes. Until its next full reconciliation, the host could not create
// sessions, and would look like an external node.
mirror_plan plan_missing_serf_check(const node& member) {
  check health;
  health.id = serf_check_id;
  health.name = "Serf Health Status";
  health.status = check_status::passing;
  health.output = "Agent alive and reachable";
  mirror_plan plan;
  plan.writes.push_back(
      {mirror_side::consul, catalog_register{member, true, {}, {health}}});
  return plan;
}

// -- external nodes ----------------------------------------------------------

// Applies Consul's changes to `merged`, which starts with praetor's records.
// If both sides have changed a record, praetor's version stays.
template <class Records>
void merge_consul_changes(Records& merged, const Records& base,
                          const Records& consul, const Records& consul_base) {
  auto candidates = consul;
  candidates.insert(base.begin(), base.end());
  for (const auto& [id, candidate] : candidates) {
    const auto* in_consul = record_with_id(consul, id);
    if (!records_differ(in_consul, record_with_id(consul_base, id)) ||
        records_differ(record_with_id(merged, id), record_with_id(base, id)))
      continue;
    if (in_consul)
      merged[id] = candidate;
    else
      merged.erase(id);
  }
}

node_records merge_external(const mirror_input& input,
                            const node_records& consul, node_records merged) {
  PRAETOR_ASSERT(!consul.checks.contains(serf_check_id));
  // A new leader has no base, and assumes that a marked copy is unchanged.
  node_records base;
  if (input.base)
    base = *input.base;
  else if (has_copy_on(mirror_side::consul, input))
    base = consul;
  else if (has_copy_on(mirror_side::praetor, input))
    base = merged;
  auto consul_base = as_stored_by_consul(base, consul, input.unknown_fields);
  if (records_differ(&consul.node, &consul_base.node) &&
      !records_differ(&merged.node, &base.node))
    merged.node = consul.node;
  merge_consul_changes(merged.services, base.services, consul.services,
                       consul_base.services);
  merge_consul_changes(merged.checks, base.checks, consul.checks,
                       consul_base.checks);
  return merged;
}

mirror_plan plan_external_node(const mirror_input& input, node_records merged) {
  PRAETOR_ASSERT(!merged.checks.contains(serf_check_id));
  bool is_from_consul =
      input.home == mirror_side::consul &&
      (!input.praetor || has_copy_on(mirror_side::praetor, input));
  auto plan = plan_both_sides(
      input, is_from_consul ? mirror_side::consul : mirror_side::praetor,
      merged);
  plan.merged = std::move(merged);
  return plan;
}

// The node is either new, or was deregistered on the other side.
mirror_plan plan_one_sided_node(const mirror_input& input, mirror_side side,
                                const node_records& records) {
  PRAETOR_ASSERT(!records_on(opposite(side), input));
  if (!input.base && !has_copy_on(side, input))
    return plan_external_node(input, without_marks(records));
  mirror_plan plan;
  plan.writes.push_back(node_removal(side, records));
  return plan;
}

} // namespace

bool is_copy_from(mirror_side origin, const node& record) {
  const auto* mark =
      record.meta ? record_with_id(*record.meta, mirror_meta_key) : nullptr;
  return mark && *mark == side_name(origin);
}

mirror_plan plan_mirror(const mirror_input& input) {
  if (input.consul && input.consul->node.name == consul_fence_name)
    return {};
  auto in_consul = liveness_of(input.consul);
  auto in_praetor = liveness_of(input.praetor);
  if (input.consul && input.is_live_consul_member &&
      in_consul == agent_liveness::none)
    return plan_missing_serf_check(input.consul->node);
  if (input.consul && in_consul > in_praetor)
    return plan_agent_node(input, mirror_side::consul, *input.consul);
  if (input.praetor && in_praetor > in_consul)
    return plan_agent_node(input, mirror_side::praetor, *input.praetor);
  PRAETOR_ASSERT(in_consul == in_praetor);
  mirror_plan no_writes;
  no_writes.has_two_agents = in_consul == agent_liveness::alive;
  if (in_consul != agent_liveness::none)
    return no_writes;
  if (input.consul && input.praetor)
    return plan_external_node(
        input, merge_external(input, without_marks(*input.consul),
                              without_marks(*input.praetor)));
  if (input.consul)
    return plan_one_sided_node(input, mirror_side::consul, *input.consul);
  if (input.praetor)
    return plan_one_sided_node(input, mirror_side::praetor, *input.praetor);
  return no_writes;
}

bool exclude_from_base(mirror_plan& plan, const mirror_input& input,
                       const mirror_write& rejected) {
  const auto* change = std::get_if<catalog_register>(&rejected.change);
  if (!plan.merged || !change || !change->skip_node_update)
    return false;
  auto stored = records_on(rejected.target, input).value_or(node_records());
  auto revert = [](auto& base, auto& target, const std::string& id) {
    base.erase(id);
    base.insert(target.extract(id));
  };
  if (change->service)
    revert(plan.merged->services, stored.services, change->service->id);
  for (const auto& health : change->checks)
    revert(plan.merged->checks, stored.checks, health.id);
  return true;
}

mirror_plan plan_mirror_cleanup(const mirror_input& input) {
  mirror_plan plan;
  for (auto side : {mirror_side::praetor, mirror_side::consul}) {
    const auto& records = records_on(side, input);
    if (!records)
      continue;
    if (records->checks.contains(copied_check_id(opposite(side))) &&
        liveness_of(records) == agent_liveness::none)
      plan.writes.push_back(node_removal(side, *records));
    else
      add_mirror_writes(plan, input, side, without_marks(*records));
  }
  return plan;
}

void drop_false_agent_checks(node_records& records) {
  for (const auto* id :
       {serf_check_id, consul_health_check, mirrored_health_check})
    if (auto found = records.checks.find(id);
        found != records.checks.end() && !found->second.service_id.empty())
      records.checks.erase(found);
}

} // namespace praetor::model
