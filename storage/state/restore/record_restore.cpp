#include "storage/state/restore/record_restore.hpp"

#include "protocol/model/acl/acl_templates.hpp"
#include "protocol/model/acl/builtin_policies.hpp"
#include "protocol/model/mesh/mesh_change.hpp"
#include "storage/state/acl/acl_access.hpp"
#include "storage/state/history/read_intact.hpp"
#include "storage/state/mesh/mesh_table.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

class record_restorer {
public:
  record_restorer(const state& now, const model::key_restore_request& request,
                  model::rights who)
      : now_(now), request_(request), who_(std::move(who)) {}

  result<record_restore> plan() && {
    const auto& kind = request_.record_kind;
    auto ok = kind == "config" ? plan_entry()
              : kind == "role" ? plan_role()
                               : plan_policy();
    if (ok && plan_.command)
      ok = authorize(*plan_.command);
    if (!ok)
      return ok.failure();
    const auto subject = kind + " \"" + request_.what.name + "\"";
    if (plan_.changed == 0 && plan_.current.index() == 0)
      return bad_input(subject + " did not exist at index " +
                       std::to_string(request_.at) + " or later");
    if (plan_.changed > request_.unchanged_since.value_or(UINT64_MAX))
      return fail(errc::conflict, subject + " changed at index " +
                                      std::to_string(plan_.changed));
    return std::move(plan_);
  }

private:
  template <class Record>
  using version = std::shared_ptr<const Record>;

  status authorize(const model::command& command) const {
    auto denied = who_ ? refused(now_, *who_, command) : std::nullopt;
    return denied ? denied->failure : status();
  }

  // Only a token that may delete the record learns anything about its history.
  status begin(const model::command& removal) const {
    if (auto ok = authorize(removal); !ok)
      return ok;
    const auto index = std::to_string(request_.at);
    if (request_.at > newest_index(now_))
      return bad_input("index " + index +
                       " is greater than the current index " +
                       std::to_string(newest_index(now_)));
    if (!now_.journal.is_kept())
      return fail(errc::not_found, "the change history is disabled");
    // A history that a restore has begun does not describe the state before it.
    const auto begins_after = now_.journal.begins_after();
    if (request_.at <
        begins_after + (now_.journal.begins_with_restore() ? 1 : 0))
      return fail(errc::not_found,
                  "the change history does not reach back to index " + index);
    return {};
  }

  // Visits the changes after `at` with a selected version, newest first.
  template <class Record>
  void each_change(model::change_kind kind, auto is_selected, auto visit) {
    now_.journal.each_newest_first(
        request_.at, {.kinds = {kind}}, [&](const model::change& change) {
          if (change.kind == kind &&
              ((change.before && is_selected(*change.old<Record>())) ||
               (change.after && is_selected(*change.now<Record>())))) {
            plan_.changed = std::max(plan_.changed, change.index);
            visit(std::static_pointer_cast<const Record>(change.before),
                  change.any<Record>());
          }
          return true;
        });
  }

  template <class Record>
  version<Record> rewind(model::change_kind kind, version<Record> current,
                         auto is_selected) {
    each_change<Record>(
        kind, is_selected,
        [&](const auto& before, const Record&) { current = before; });
    return current;
  }

  // Finds the current and the earlier version. The name is that of either, or
  // the ID.
  template <class Record>
  std::pair<version<Record>, std::optional<Record>>
  find_acl_versions(model::change_kind kind, auto by_id, auto by_name) {
    const auto& name = request_.what.name;
    auto is_named = [&](const Record& record) {
      return record.id == name || model::equal_folded(record.name, name);
    };
    auto current = by_id(name) ? by_id(name) : by_name(name);
    auto id = current ? current->id : "";
    each_change<Record>(kind, is_named, [&](const auto& before, const Record&) {
      if (before && is_named(*before) && before->modified <= request_.at)
        id = before->id;
    });
    current = by_id(id);
    auto found = rewind<Record>(
        kind, current, [&](const Record& record) { return record.id == id; });
    if (!found)
      return {current, std::nullopt};
    auto earlier = *found;
    if (!current && by_name(earlier.name)) {
      current = by_name(earlier.name);
      earlier.id = current->id;
      plan_.changed = std::max(plan_.changed, current->modified);
      plan_.warnings.push_back("the " + request_.record_kind +
                               " was deleted and created again, so links to "
                               "the deleted one stay broken");
    }
    return {current, earlier};
  }

  template <class Record>
  void conclude_acl(const version<Record>& current,
                    std::optional<Record> earlier, model::acl_remove::kind kind,
                    auto put) {
    if (current)
      plan_.current = *current;
    if (current && !earlier)
      plan_.command = acl_removal(kind, current->id, current->modified);
    if (!earlier)
      return;
    plan_.earlier = *earlier;
    if (current)
      earlier->hash = current->hash;
    if (current && is_same(*current, *earlier))
      return;
    earlier->created = earlier->modified = 0;
    earlier->hash = {};
    plan_.command = model::command(model::acl_change{
        put(*earlier, current != nullptr), current ? current->modified : 0});
  }

  static model::command acl_removal(model::acl_remove::kind kind,
                                    const std::string& id,
                                    modify_index cas = 0) {
    return model::acl_change{model::acl_remove{kind, id, "", 0}, cas};
  }
  static model::command mesh_write(const model::mesh_change& change) {
    return model::mesh_command{model::encode_change(change)};
  }

  status plan_policy();
  status plan_role();
  status plan_entry();
  status plan_intentions(const model::intention_end& destination);

  const state& now_;
  const model::key_restore_request& request_;
  model::rights who_;
  record_restore plan_;
};

status record_restorer::plan_policy() {
  constexpr auto kind = model::acl_remove::kind::policy;
  if (auto ok = begin(acl_removal(kind, "")); !ok)
    return ok;
  auto [current, earlier] = find_acl_versions<model::acl_policy>(
      model::change_kind::policy,
      [&](const std::string& id) { return now_.acl.policy(id); },
      [&](const std::string& name) { return now_.acl.policy_named(name); });
  if (current && model::builtin_policy(current->id))
    return bad_input("a built-in policy cannot be restored");
  // Their variables must be checked against the tokens that use them.
  if ((current && is_template_record(*current)) ||
      (earlier && is_template_record(*earlier)))
    return bad_input("this is a policy template; write its earlier text again");
  conclude_acl(current, earlier, kind, model::put_policy);
  return {};
}

status record_restorer::plan_role() {
  constexpr auto kind = model::acl_remove::kind::role;
  if (auto ok = begin(acl_removal(kind, "")); !ok)
    return ok;
  auto [current, earlier] = find_acl_versions<model::acl_role>(
      model::change_kind::role,
      [&](const std::string& id) { return now_.acl.role(id); },
      [&](const std::string& name) { return now_.acl.role_named(name); });
  conclude_acl(
      current, earlier, kind, [&](const model::acl_role& role, bool exists) {
        model::acl_role_put put{role, {}, exists};
        for (const auto& id : role.grants.policies)
          if (now_.acl.policy(id))
            put.policies.push_back({id, ""});
          else
            plan_.warnings.push_back(
                "the deleted policy " + id +
                " is left out; to link it, restore it before the role");
        return put;
      });
  return {};
}

status record_restorer::plan_entry() {
  const auto& path = request_.what.name;
  const auto slash = path.find('/');
  if (slash == std::string::npos || slash + 1 == path.size())
    return bad_input("the name of a config entry must be KIND/NAME");
  const auto kind_name = path.substr(0, slash);
  const auto name = path.substr(slash + 1);
  if (kind_name == "service-intentions")
    return plan_intentions(model::parse_end(name));
  const auto kind = model::entry_kind_named(kind_name);
  if (!kind)
    return bad_input("invalid config entry kind: " + kind_name);
  if (auto ok = begin(mesh_write(model::config_remove{*kind, name})); !ok)
    return ok;
  const auto current = mesh_of(now_).find(*kind, name);
  const auto found = rewind<model::config_entry>(
      model::change_kind::config_entry, current, [&](const auto& entry) {
        return model::kind_of(entry) == *kind &&
               model::equal_folded(entry.name, name);
      });
  const modify_index index = current ? current->modified : 0;
  if (current)
    plan_.current = *current;
  if (found) {
    auto earlier = *found;
    earlier.linked = current ? current->linked : 0;
    if (!current || !is_same(*current, earlier))
      plan_.command = mesh_write(model::config_put{earlier, true, index});
    plan_.earlier = std::move(earlier);
  } else if (current) {
    plan_.command = mesh_write(model::config_remove_if{*kind, name, index});
  }
  return {};
}

status
record_restorer::plan_intentions(const model::intention_end& destination) {
  model::intentions_set entry{destination};
  if (auto ok = begin(mesh_write(entry)); !ok)
    return ok;
  const auto current = mesh_of(now_).intentions_for(destination);
  std::map<std::string, version<model::intention>> by_id;
  entry.conditional = true;
  for (const auto& rule : current) {
    by_id[rule->id] = rule;
    entry.index = std::max(entry.index, rule->modified);
  }
  auto belongs = [&](const model::intention& rule) {
    return rule.destination == destination;
  };
  each_change<model::intention>(
      model::change_kind::intention, belongs,
      [&](const auto& before, const model::intention& rule) {
        by_id[rule.id] = before;
      });
  model::intention_list earlier;
  bool differs = false;
  for (const auto& [id, rule] : by_id) {
    if (!rule || !belongs(*rule))
      continue;
    auto stored = mesh_of(now_).intention(id);
    if (stored && (!belongs(*stored) || stored->source != rule->source))
      return bad_input("intention " + id +
                       " now connects other services; delete it first");
    differs |= !stored || !is_same(*stored, *rule);
    earlier.push_back(rule);
    entry.all.push_back(*rule);
  }
  if (differs || earlier.size() != current.size())
    plan_.command = mesh_write(entry);
  auto entry_of = [](model::intention_list rules) {
    std::ranges::stable_sort(
        rules, {}, [](const auto& rule) { return rule->source.name; });
    return rules.empty() ? record_version() : record_version(std::move(rules));
  };
  plan_.current = entry_of(current);
  plan_.earlier = entry_of(earlier);
  return {};
}

} // namespace

result<record_restore>
plan_record_restore(const state& now, const model::key_restore_request& request,
                    const model::rights& who) {
  return read_intact(now, [&](const state& intact) {
    return record_restorer(intact, request, who).plan();
  });
}

} // namespace praetor::storage
