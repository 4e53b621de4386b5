#include "actors/sim/applications/ledger.hpp"

#include "storage/state/discovery/floors.hpp"
#include "storage/state/kv/key_reads.hpp"
#include "storage/state/mesh/mesh_table.hpp"
#include "storage/state/quota/growth.hpp"

namespace praetor::actors::sim::apps {
namespace {

stored_data copy_data(const storage::state& state) {
  stored_data data;
  const auto checks = state.catalog.check_records().values("");
  for (const auto& record : state.catalog.service_records().values("")) {
    if (record->name == "consul")
      continue;
    auto host = std::stoul(record->node.substr(record->node.find('-') + 1));
    auto& instance = data.instances[{host, record->id}];
    instance = {record->name, record->address,
                record->tags.empty() ? "" : record->tags.front()};
    instance.is_held = floors_of(state).holds(*record);
    instance.has_zone = !state.catalog.node(record->node)->later_json.empty();
    for (const auto& check : checks) {
      if (check->status == "passing" || check->node != record->node ||
          (!check->service_id.empty() && check->service_id != record->id))
        continue;
      instance.is_passing = false;
      if (check->id.starts_with('_'))
        instance.is_in_maintenance = true;
      else if (!check->service_id.empty())
        instance.fails_own_check = true;
    }
  }
  for (const auto* key : config_keys)
    if (auto entry = state.shard_for(key).get(key))
      data.keys[key] = entry->value;
  if (auto entry = state.shard_for(leader_key).get(leader_key);
      entry && entry->session)
    data.lock_session = *entry->session;
  data.floor_percent = floor_of(state, web).percent;
  data.prefers_zone =
      mesh_of(state).find(model::entry_kind::service_resolver, web) != nullptr;
  return data;
}

// The operator writes no denials, and names each service in its own rule.
token_rights copy_rights(const storage::acl_table& acl) {
  token_rights rights;
  for (const auto& token : acl.tokens().values("")) {
    if (token->expires != 0) // `visitor` checks its own answers
      continue;
    auto& readable = rights[token->secret];
    auto add_rules = [&](const model::acl_policy_ptr& policy) {
      for (const std::string service : all_services)
        if (policy && policy->rules.find("service \"" + service + '"') !=
                          std::string::npos)
          readable.insert(service);
    };
    auto add_links = [&](const model::acl_grants& links) {
      for (const auto& id : links.policies)
        add_rules(acl.policy(id));
      for (const auto& link : links.templates)
        add_rules(acl.template_of(link));
    };
    add_links(token->grants);
    for (const auto& id : token->roles)
      if (auto role = acl.role(id))
        add_links(role->grants);
  }
  return rights;
}

// The servers create a few records by themselves, which name nothing.
stored_settings copy_acl_settings(const storage::acl_table& acl) {
  stored_settings settings;
  auto links_of = [&](const model::acl_grants& links) {
    std::string text;
    for (const auto& id : links.policies)
      if (auto policy = acl.policy(id))
        text += '"' + policy->name;
    for (const auto& link : links.templates)
      text += '"' + link.name;
    return text;
  };
  for (const auto& policy : acl.policies().values(""))
    settings[policy == acl.custom_template("app") ? "app" : policy->name] =
        names_in(policy->rules);
  for (const auto& role : acl.roles().values(""))
    settings[role->name] = names_in(links_of(role->grants));
  for (const auto& token : acl.tokens().values("")) {
    if (token->expires != 0) // nobody orders its deletion
      continue;
    auto text = links_of(token->grants);
    for (const auto& id : token->roles)
      if (auto role = acl.role(id))
        text += '"' + role->name;
    settings[token->accessor] = names_in(text);
  }
  return settings;
}

} // namespace

std::string names_in(std::string_view text) {
  std::string names;
  for (const std::string name : {web, database, job, shop, "first", "second",
                                 "common", "register", "readers", "app"})
    if (text.find('"' + name) != std::string_view::npos)
      names += name + ' ';
  return names;
}

bool ledger::record(instant now, const storage::state& state) {
  const bool is_new_log = state.applied <= commit_times_.size();
  if (is_new_log) {
    const bool is_first_loss = lost_index == 0;
    lost_index = std::max(
        {lost_index, *key_writes_.rbegin(), *catalog_writes_.rbegin()});
    commit_times_.clear();
    // An agent may first serve a write of the second log during the third.
    if (is_first_loss) {
      key_writes_.clear();
      catalog_writes_.clear();
    }
  }
  const bool is_restored =
      std::exchange(restored_, state.restored) != state.restored || is_new_log;
  restores += is_restored ? 1 : 0;
  commit_times_.push_back(now);
  stored_bytes = state_memory(state);
  key_writes_.insert({state.restored, state.acl.changed(), kv_changed(state)});
  catalog_writes_.insert(
      {state.restored, state.acl.changed(), state.catalog.nodes_changed(),
       state.catalog.services_changed(), state.catalog.checks_changed()});
  if (std::exchange(acl_changed_, state.acl.changed()) != state.acl.changed() ||
      is_restored) {
    rights.append(now, copy_rights(state.acl));
    acl_settings_ = copy_acl_settings(state.acl);
  }
  const bool has_changed = data.append(now, copy_data(state));
  const auto& stored = data.latest();
  auto current = acl_settings_;
  current.insert(stored.keys.begin(), stored.keys.end());
  if (stored.floor_percent > 0)
    current["floor"] = std::to_string(stored.floor_percent);
  if (stored.prefers_zone)
    current["zones"] = "on";
  settings.append(now, std::move(current));
  return has_changed;
}

span ledger::lag_of(modify_index applied, instant now) const {
  return applied < commit_times_.size() ? now - commit_times_[applied] : span{};
}

bool ledger::was_written_at(modify_index index, endpoint kind) const {
  return (kind == endpoint::key ? key_writes_ : catalog_writes_)
      .contains(index);
}

} // namespace praetor::actors::sim::apps
