#include "storage/state/catalog/catalog_table.hpp"

#include "protocol/model/later_json.hpp"
#include "protocol/model/peering/peering.hpp"
#include "storage/state/catalog/sessions_by_check.hpp"

#include <set>

namespace praetor::storage {

using model::fold;

bool is_connect(const model::service& service) {
  return service.kind == "connect-proxy" || service.connect_native;
}

bool has_unique_id(const model::node& node) {
  return !node.id.empty() && peer_of(node).empty();
}

// One command being applied: the table, the index, and what has changed.
struct catalog_table::transition {
  /// What has changed of a `service_entry`: its instance or node, or a check.
  enum class entry_part : std::uint8_t { records, checks };

  catalog_table& table;
  modify_index at;
  model::change_set& changes;
  std::vector<model::session>* ended;
  bool awaits_confirmation = false;
  std::optional<std::string> touched_node = {}; // by touch_services_of
  std::set<std::array<std::string, 3>> touched_owners = {}; // by touch_check
  sessions_by_check dependents = {};

  void tell(std::string topic) { changes.topics.push_back(std::move(topic)); }

  // Both parts share the index of their service, but not all of its queries.
  void touch_instance(const model::service& instance,
                      entry_part part = entry_part::records) {
    namespace topic = model::topic;
    const bool is_health = part == entry_part::checks;
    auto name = fold(instance.name);
    table.service_changed_.put(name, at);
    tell(is_health ? topic::service_health(name) : topic::service(name));
    if (is_connect(instance)) {
      auto target = fold(connect_target(instance));
      table.connect_changed_.put(target, at);
      tell(is_health ? topic::connect_health(target) : topic::connect(target));
    }
  }

  // Queries about a service include its nodes, so a change of a node is a
  // change of every service on it. Once is enough for all checks of a command.
  void touch_services_of(const std::string& folded_node, entry_part part) {
    if (part == entry_part::checks && touched_node == folded_node)
      return;
    touched_node = folded_node;
    for (auto& one : table.services_of_node(folded_node))
      touch_instance(*one, part);
  }

  // Sets the indexes of a new version. Returns false if it equals the old one.
  template <class Record>
  bool advance(Record& record, const Record* old) const {
    record.created = old ? old->created : at;
    record.modified = old ? old->modified : at;
    const bool differs = !old || record != *old;
    record.modified = at;
    return differs;
  }

  // A node may be watched by its id as well as by its name.
  void tell_node(const std::string& folded_node) {
    tell(model::topic::node(folded_node));
    auto* known = table.nodes_.find(folded_node);
    if (known && !(*known)->id.empty())
      tell(model::topic::node(fold((*known)->id)));
  }

  void touch_node(const std::string& folded_node) {
    table.indexes_.nodes = at;
    tell(model::topic::all_nodes);
    tell_node(folded_node);
  }

  status put_node(const model::node& given, bool skip_update);
  status claim_node_id(const model::node& given, const std::string& folded);
  status put_service(const std::string& folded_node,
                     const model::service& given);
  status put_check(const std::string& folded_node, const model::check& given);
  void touch_check(const std::string& folded_node, const model::check& record);
  void remove_check(const std::string& folded_node, const std::string& id);
  void remove_service(const std::string& folded_node, const std::string& id);
  void remove_node(const std::string& folded_node);
  void unlink_service(const std::string& folded_node,
                      const model::service& instance);
  void end_session(const session_ptr& session);
  void end_sessions_with_check(const std::string& folded_node,
                               const std::string& check_id);
};

status catalog_table::transition::claim_node_id(const model::node& given,
                                                const std::string& folded) {
  if (!has_unique_id(given))
    return {};
  auto* owner = table.node_ids_.find(fold(given.id));
  if (owner && *owner != folded) {
    // The node has a new name: remove the old entry.
    remove_node(std::string(*owner));
  }
  auto* named = table.nodes_.find(folded);
  if (!named || (*named)->id.empty() ||
      model::equal_folded((*named)->id, given.id))
    return {};
  auto* alive = table.checks_.find(record_key({folded, "serfHealth"}));
  if (alive && (*alive)->status == model::check_status::passing)
    return fail(errc::conflict,
                "node name \"" + given.name + "\" is in use by node " +
                    (*named)->id +
                    ", which is alive; it cannot be registered with node ID " +
                    given.id);
  table.node_ids_.erase(fold((*named)->id));
  return {};
}

status catalog_table::transition::put_node(const model::node& given,
                                           bool skip_update) {
  auto folded = fold(given.name);
  auto* old = table.nodes_.find(folded);
  if (old && skip_update)
    return {};
  if (auto ok = claim_node_id(given, folded); !ok)
    return ok;
  old = table.nodes_.find(folded);
  auto record = std::make_shared<model::node>(given);
  if (!advance(*record, old ? old->get() : nullptr))
    return {};
  if (old && !(*old)->id.empty() &&
      !model::equal_folded((*old)->id, given.id)) {
    tell_node(folded); // also wakes those who watch the old id
    table.node_ids_.erase(fold((*old)->id));
  }
  if (has_unique_id(given))
    table.node_ids_.put(fold(given.id), folded);
  table.store(table.node(folded), std::move(record));
  touch_node(folded);
  touch_services_of(folded, entry_part::records);
  return {};
}

void catalog_table::transition::unlink_service(const std::string& folded_node,
                                               const model::service& instance) {
  auto name = fold(instance.name);
  table.by_name_.erase(record_key({name, folded_node, instance.id}));
  if (is_connect(instance))
    table.by_connect_.erase(
        record_key({fold(connect_target(instance)), folded_node, instance.id}));
  touch_instance(instance);
  if (table.by_name_.has_prefix(joined({name})))
    return;
  table.service_changed_.erase(name);
  table.indexes_.last_extinction = at;
}

status catalog_table::transition::put_service(const std::string& folded_node,
                                              const model::service& given) {
  auto* node = table.nodes_.find(folded_node);
  if (!node)
    return fail(errc::not_found, "Missing node registration");
  if (given.id.empty())
    return bad_input("failed inserting service: object missing primary index");
  auto record = std::make_shared<model::service>(given);
  record->node = (*node)->name;
  auto old = table.service(folded_node, given.id);
  if (!advance(*record, old.get()))
    return {};
  if (old &&
      (!model::equal_folded(old->name, given.name) ||
       is_connect(*old) != is_connect(given) ||
       !model::equal_folded(connect_target(*old), connect_target(given))))
    unlink_service(folded_node, *old);
  service_ptr shared = std::move(record);
  if ((!old || old->name != given.name || old->tags != given.tags) &&
      (table.affects_service_list(*shared) ||
       (old && table.affects_service_list(*old))))
    tell(model::topic::service_list);
  table.store(old, shared);
  table.by_name_.put(record_key({fold(given.name), folded_node, given.id}),
                     shared);
  if (is_connect(given))
    table.by_connect_.put(
        record_key({fold(connect_target(given)), folded_node, given.id}),
        shared);
  table.indexes_.services = at;
  tell(model::topic::all_services);
  tell_node(folded_node);
  touch_instance(*shared);
  return {};
}

void catalog_table::transition::touch_check(const std::string& folded_node,
                                            const model::check& record) {
  tell(model::topic::checks_in_state(fold(record.status)));
  // Topics contain names, so repeating them for each check could be costly.
  if (!touched_owners
           .insert({folded_node, record.service_id, record.service_name})
           .second)
    return;
  table.indexes_.checks = at;
  tell(model::topic::all_checks);
  tell(model::topic::node_checks(folded_node));
  if (record.service_id.empty()) {
    touch_services_of(folded_node, entry_part::checks);
    return;
  }
  tell(model::topic::service_checks(fold(record.service_name)));
  if (auto owner = table.service(folded_node, record.service_id))
    touch_instance(*owner, entry_part::checks);
}

status catalog_table::transition::put_check(const std::string& folded_node,
                                            const model::check& given) {
  auto* node = table.nodes_.find(folded_node);
  if (!node)
    return fail(errc::not_found, "Missing node registration");
  auto record = std::make_shared<model::check>(given);
  record->node = (*node)->name;
  if (record->status.empty())
    record->status = model::check_status::critical;
  if (!given.service_id.empty()) {
    auto owner = table.service(folded_node, given.service_id);
    if (!owner)
      return fail(errc::not_found, "Missing service registration");
    record->service_name = owner->name;
    record->service_tags = owner->tags;
  }
  if (given.id.empty())
    return bad_input("failed inserting check: object missing primary index");
  auto old = table.check(folded_node, given.id);
  if (!advance(*record, old.get()))
    return {};
  if (old && (old->service_id != record->service_id ||
              !model::equal_folded(old->service_name, record->service_name)))
    touch_check(folded_node, *old);
  if (old && old->status != record->status)
    tell(model::topic::checks_in_state(fold(old->status)));
  table.store(old, record);
  touch_check(folded_node, *record);
  if (record->status == model::check_status::critical &&
      !(awaits_confirmation && model::is_unconfirmed(*record)))
    end_sessions_with_check(folded_node, record->id);
  return {};
}

void catalog_table::transition::remove_check(const std::string& folded_node,
                                             const std::string& id) {
  auto old = table.check(folded_node, id);
  if (!old)
    return;
  table.store(old, nullptr);
  touch_check(folded_node, *old);
  end_sessions_with_check(folded_node, id);
}

void catalog_table::transition::remove_service(const std::string& folded_node,
                                               const std::string& id) {
  auto old = table.service(folded_node, id);
  if (!old)
    return;
  for (auto& one : table.service_checks_.values(joined({folded_node, id})))
    remove_check(folded_node, one->id);
  if (table.affects_service_list(*old))
    tell(model::topic::service_list);
  table.store(old, nullptr);
  table.indexes_.services = at;
  tell(model::topic::all_services);
  tell_node(folded_node);
  unlink_service(folded_node, *old);
}

void catalog_table::transition::remove_node(const std::string& folded_node) {
  auto old = table.node(folded_node);
  if (!old)
    return;
  for (auto& one : table.services_of_node(folded_node))
    remove_service(folded_node, one->id);
  for (auto& one : table.checks_of_node(folded_node))
    remove_check(folded_node, one->id);
  for (auto& one : table.sessions_of_node(folded_node))
    end_session(one);
  if (table.remove_coordinates(folded_node)) {
    table.indexes_.coordinates = at;
    tell(model::topic::coordinates);
    tell(model::topic::node_coordinates(folded_node));
  }
  if (!old->id.empty())
    table.node_ids_.erase(fold(old->id));
  touch_node(folded_node);
  table.store(old, nullptr);
}

void catalog_table::transition::end_session(const session_ptr& session) {
  auto folded = fold(session->node);
  table.store(table.session(session->id), nullptr);
  table.node_sessions_.erase(record_key({folded, session->id}));
  table.indexes_.sessions = at;
  tell(model::topic::all_sessions);
  tell(model::topic::session(session->id));
  tell(model::topic::node_sessions(folded));
  if (ended)
    ended->push_back(*session);
}

void catalog_table::transition::end_sessions_with_check(
    const std::string& folded_node, const std::string& check_id) {
  for (auto& session : dependents.take(table, folded_node, check_id))
    end_session(session);
}

// Must cover every error of `put_node`, `put_service` and `put_check`.
bool catalog_table::may_reject(const model::catalog_register& command) const {
  const auto& instance = command.service;
  auto is_invalid = [&](const model::check& given) {
    const auto& owner = given.service_id;
    return given.id.empty() ||
           !(owner.empty() || (instance && instance->id == owner) ||
             service(command.node.name, owner));
  };
  auto old = command.node.id.empty() ? nullptr : node(command.node.name);
  return (old && old->id != command.node.id) ||
         (instance && instance->id.empty()) ||
         std::ranges::any_of(command.checks, is_invalid);
}

status catalog_table::apply(modify_index at,
                            const model::catalog_register& command,
                            model::change_set& changes,
                            std::vector<model::session>& ended,
                            bool awaits_confirmation) {
  transition step{*this, at, changes, &ended, awaits_confirmation};
  auto folded = fold(command.node.name);
  // A rejected command must leave nothing behind. While the copy exists, every
  // update has to copy its path, so the usual registration does without.
  auto before = may_reject(command) ? std::optional(*this) : std::nullopt;
  auto undo = [&](std::string prefix, const error& why) {
    PRAETOR_ASSERT(before);
    *this = *before;
    ended.clear();
    changes = {};
    return fail(why.code, std::move(prefix) + why.text);
  };
  if (auto ok = step.put_node(command.node, command.skip_node_update); !ok)
    return undo("failed inserting node: ", ok.failure());
  if (command.service)
    if (auto ok = step.put_service(folded, *command.service); !ok)
      return undo("failed inserting service: ", ok.failure());
  for (auto& check : command.checks)
    if (auto ok = step.put_check(folded, check); !ok)
      return undo("failed inserting check: ",
                  fail(ok.failure().code, ok.failure().text + " on node \"" +
                                              command.node.name + "\""));
  return {};
}

status catalog_table::apply(modify_index at,
                            const model::catalog_deregister& command,
                            model::change_set& changes,
                            std::vector<model::session>& ended) {
  transition step{*this, at, changes, &ended};
  auto folded = fold(command.node);
  if (!command.service_id.empty())
    step.remove_service(folded, command.service_id);
  else if (!command.check_id.empty())
    step.remove_check(folded, command.check_id);
  else
    step.remove_node(folded);
  return {};
}

status catalog_table::set(modify_index at, const model::node& given,
                          model::change_set& changes,
                          std::vector<model::session>& ended) {
  return transition{*this, at, changes, &ended}.put_node(given, false);
}

status catalog_table::set(modify_index at, const model::service& given,
                          model::change_set& changes,
                          std::vector<model::session>& ended) {
  transition step{*this, at, changes, &ended};
  return step.put_service(fold(given.node), given);
}

status catalog_table::set(modify_index at, const model::check& given,
                          model::change_set& changes,
                          std::vector<model::session>& ended) {
  transition step{*this, at, changes, &ended};
  return step.put_check(fold(given.node), given);
}

status catalog_table::apply(modify_index at,
                            const model::session_create& command,
                            model::change_set& changes) {
  auto& given = command.session;
  auto folded = fold(given.node);
  if (!nodes_.find(folded))
    return fail(errc::not_found, "Missing node registration");
  auto require = [&](const std::string& id) -> status {
    auto known = check(folded, id);
    if (!known)
      return fail(errc::not_found, "Missing check '" + id + "' registration");
    if (known->status == model::check_status::critical)
      return fail(errc::conflict, "Check '" + id + "' is in critical state");
    return {};
  };
  for (auto* list :
       {&given.node_checks, &given.service_checks, &given.hidden_checks})
    for (auto& id : *list)
      if (auto ok = require(id); !ok)
        return ok;
  auto record = std::make_shared<model::session>(given);
  record->created = record->modified = at;
  store(session(given.id), record);
  node_sessions_.put(record_key({folded, given.id}), record);
  indexes_.sessions = at;
  changes.topics.insert(changes.topics.end(),
                        {model::topic::all_sessions,
                         model::topic::session(given.id),
                         model::topic::node_sessions(folded)});
  return {};
}

void catalog_table::touch(modify_index at,
                          const std::vector<service_ptr>& instances,
                          model::change_set& changes) {
  PRAETOR_ASSERT(at >= indexes_.services);
  transition step{*this, at, changes, nullptr};
  for (auto& instance : instances) {
    indexes_.services = at;
    step.tell(model::topic::all_services);
    step.tell_node(fold(instance->node));
    step.touch_instance(*instance);
  }
}

void catalog_table::reap_connect_indexes(modify_index upto) {
  const auto before = connect_changed_;
  before.each("", [&](const std::string& target, modify_index changed) {
    if (changed <= upto)
      prune_connect_index(target);
    return true;
  });
}

void catalog_table::prune_connect_index(std::string_view target) {
  if (auto name = fold(target); !by_connect_.has_prefix(joined({name})))
    connect_changed_.erase(name);
}

std::optional<model::session>
catalog_table::apply(modify_index at, const model::session_destroy& command,
                     model::change_set& changes) {
  auto found = session(command.id);
  if (!found)
    return std::nullopt;
  transition step{*this, at, changes, nullptr};
  step.end_session(found);
  return *found;
}

} // namespace praetor::storage
