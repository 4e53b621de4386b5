#include "storage/state/restore/partial_restore.hpp"

#include "protocol/model/mesh/mesh_change.hpp"
#include "storage/state/enrollment/host_tokens.hpp"
#include "storage/state/enrollment/revoked_nodes.hpp"
#include "storage/state/mesh/mesh_table.hpp"

#include <algorithm>
#include <set>

namespace praetor::storage {
namespace {

using kind_of = state_part::kind_of;

// Bytes of values in one command, so that its log entry does not delay others.
constexpr std::size_t batch_bytes_max = std::size_t{512} << 10;

class planner {
public:
  planner(const state& archived, const state& now)
      : old_(archived), now_(now) {}

  void keys(const std::string& prefix);
  void service(const std::string& name);
  void queries();
  void entries();
  void intentions();

  restore_plan take() {
    flush();
    PRAETOR_ASSERT(plan_.commands.empty() ==
                   (plan_.written + plan_.removed == 0));
    return std::move(plan_);
  }

private:
  template <class Command>
  void write(Command&& command) {
    ++plan_.written;
    plan_.commands.emplace_back(std::forward<Command>(command));
  }
  /// Writes the record that `make` has a command for, unless it is here as it
  /// was.
  template <class Record, class Make>
  void settle(const std::shared_ptr<const Record>& here, const Record& was,
              Make make) {
    if (here && is_same(*here, was))
      ++plan_.unchanged;
    else
      write(make());
  }
  template <class Command>
  void remove(Command&& command, const std::string& record) {
    plan_.name_deleted(record);
    ++plan_.removed;
    plan_.commands.emplace_back(std::forward<Command>(command));
  }
  static model::mesh_command packed(const model::mesh_change& change) {
    return {model::encode_change(change)};
  }

  // Keys share commands: a tree may have very many.
  void add(model::kv_operation operation) {
    auto bytes = operation.key.size() + operation.value.size();
    if (batch_.operations.size() >= model::txn_operations_max ||
        batch_bytes_ + bytes > batch_bytes_max)
      flush();
    batch_bytes_ += bytes;
    batch_.operations.emplace_back(std::move(operation));
    PRAETOR_ASSERT(batch_.operations.size() <= model::txn_operations_max);
  }
  void flush() {
    if (!batch_.operations.empty())
      plan_.commands.emplace_back(std::exchange(batch_, {}));
    batch_bytes_ = 0;
  }

  void instance(const model::service& was);
  void entries_if(bool is_mesh_entry);
  void intentions_to(const model::intention_end& destination);

  const state& old_;
  const state& now_;
  restore_plan plan_;
  model::transaction batch_;
  std::size_t batch_bytes_ = 0;
};

template <class Visitor>
void each_key(const state& of, const std::string& prefix, Visitor visit) {
  for (auto& shard : of.shards)
    shard.each(prefix, [&](const kv_table::entry_ptr& one) {
      visit(*one);
      return true;
    });
}

bool ends(const state& in, const std::string& key) {
  return in.shard_for(key).limits().find(key);
}

// A lock is not restored: its session has ended, or the key is still locked.
// Keys with a time to live belong to those who renew them, so a key that has
// one on either side is skipped.
void planner::keys(const std::string& prefix) {
  each_key(now_, prefix, [&](const model::kv_entry& one) {
    if (ends(now_, one.key) || old_.shard_for(one.key).get(one.key))
      return;
    ++plan_.removed;
    plan_.name_deleted("key " + one.key);
    add({model::kv_verb::remove, one.key});
  });
  each_key(old_, prefix, [&](const model::kv_entry& one) {
    if (ends(old_, one.key) || ends(now_, one.key))
      return;
    auto here = now_.shard_for(one.key).get(one.key);
    if (here && here->value == one.value && here->flags == one.flags) {
      ++plan_.unchanged;
      return;
    }
    ++plan_.written;
    add({model::kv_verb::set, one.key, one.value, one.flags});
  });
}

std::vector<model::check> checks_of(const state& in, const model::service& of) {
  std::vector<model::check> found;
  for (auto& one : in.catalog.checks_of_node(of.node))
    if (one->service_id == of.id) {
      // These copies can be outdated, and a registration always renews them.
      auto check = *one;
      check.service_name.clear();
      check.service_tags = {};
      found.push_back(std::move(check));
    }
  return found;
}

void planner::instance(const model::service& was) {
  auto checks = checks_of(old_, was);
  auto here = now_.catalog.service(was.node, was.id);
  if (here && !model::equal_folded(here->name, was.name))
    here = nullptr; // its checks belong to another service
  auto checks_here = here ? checks_of(now_, *here) : checks;
  // A registration takes the spelling of the node's name from the catalog.
  auto is_equal = [](auto record, const auto& other) {
    record.node = other.node;
    return is_same(std::move(record), other);
  };
  if (here && is_equal(*here, was) &&
      std::equal(checks.begin(), checks.end(), checks_here.begin(),
                 checks_here.end(), is_equal)) {
    ++plan_.unchanged;
    return;
  }
  model::catalog_register all;
  auto node = now_.catalog.node(was.node);
  all.skip_node_update = node != nullptr;
  if (!node)
    node = old_.catalog.node(was.node);
  PRAETOR_ASSERT(node); // a service has one
  all.node = *node;
  // Registering the ID of a renamed node would delete that node's records.
  if (!all.skip_node_update && !node->id.empty() &&
      now_.catalog.node_by_id(node->id))
    all.node.id.clear();
  all.service = was;
  all.checks = std::move(checks);
  for (auto& check : checks_here) {
    // A check that has moved between instances returns with its registration.
    auto archived = old_.catalog.check(was.node, check.id);
    auto owner = archived ? old_.catalog.service(was.node, archived->service_id)
                          : nullptr;
    if (owner && model::equal_folded(owner->name, was.name))
      continue;
    plan_.name_deleted("check " + check.node + "/" + check.id);
    plan_.commands.emplace_back(
        model::catalog_deregister{check.node, "", check.id});
  }
  write(std::move(all));
}

void planner::service(const std::string& name) {
  for (auto& one : now_.catalog.instances(name)) {
    auto was = old_.catalog.service(one->node, one->id);
    if (!was || model::fold(was->name) != model::fold(name))
      remove(model::catalog_deregister{one->node, one->id, ""},
             "instance " + one->node + "/" + one->id);
  }
  for (auto& one : old_.catalog.instances(name))
    if (!is_node_revoked(old_, now_, one->node))
      instance(*one);
}

void planner::queries() {
  for (auto& one : now_.queries.all())
    if (!old_.queries.get(one->id))
      remove(model::query_remove{one->id},
             "query " + (one->name.empty() ? one->id : one->name));
  auto archived = old_.queries.all();
  // One that belongs to a session ends with it.
  std::erase_if(archived, [&](auto& query) {
    return !query->session.empty() && !now_.catalog.session(query->session);
  });
  // Queries that have exchanged their names would block each other.
  for (auto& query : archived)
    if (auto stored = now_.queries.get(query->id);
        stored && !old_.queries.check({*stored, true})) {
      auto renamed = *query;
      renamed.name = "restoring-" + query->id;
      plan_.commands.emplace_back(model::query_put{std::move(renamed), true});
    }
  for (auto& one : archived) {
    auto here = now_.queries.get(one->id);
    settle(here, *one, [&] { return model::query_put{*one, here != nullptr}; });
  }
}

// The index of the services that a gateway names is not the entry's own.
model::config_entry without_links(model::config_entry entry) {
  entry.linked = 0;
  return entry;
}

// The mesh entry comes last, so that permissive mutual TLS is restored if
// either its current or its archived version allows that.
void planner::entries() {
  entries_if(false);
  entries_if(true);
}

void planner::entries_if(bool is_mesh_entry) {
  auto is_selected = [&](const model::config_entry& entry) {
    return (model::kind_of(entry) == model::entry_kind::mesh) == is_mesh_entry;
  };
  auto& was = mesh_of(old_);
  auto& here = mesh_of(now_);
  for (auto& one : here.entries())
    if (is_selected(*one) && !was.find(model::kind_of(*one), one->name))
      remove(packed(model::config_remove{model::kind_of(*one), one->name}),
             "config entry " + std::string(name_of(model::kind_of(*one))) +
                 "/" + one->name);
  for (auto& one : was.entries()) {
    if (!is_selected(*one))
      continue;
    auto found = here.find(model::kind_of(*one), one->name);
    if (found && is_same(without_links(*found), without_links(*one)))
      ++plan_.unchanged;
    else
      write(packed(model::config_put{*one}));
  }
}

void planner::intentions_to(const model::intention_end& destination) {
  auto archived = mesh_of(old_).intentions_for(destination);
  auto current = mesh_of(now_).intentions_for(destination);
  auto has_http_rules = [](auto& rule) {
    return !rule->permissions_json.empty() || !rule->token_json.empty();
  };
  // Permissions and JWT requirements are validated for a whole destination.
  bool is_entry = std::ranges::any_of(archived, has_http_rules) ||
                  std::ranges::any_of(current, has_http_rules);
  auto written_before = plan_.written;
  model::intentions_set entry{destination};
  for (auto& rule : archived) {
    auto stored = mesh_of(now_).intention(rule->id);
    if (stored && is_same(*stored, *rule))
      ++plan_.unchanged;
    else if (is_entry)
      ++plan_.written;
    else
      write(packed(model::intention_put{*rule, false}));
    entry.all.push_back(*rule);
  }
  if (is_entry && plan_.written > written_before)
    plan_.commands.emplace_back(packed(std::move(entry)));
}

void planner::intentions() {
  for (auto& rule : mesh_of(now_).intentions()) {
    auto archived = mesh_of(old_).intention(rule->id);
    // One that connects other services now could block an archived one.
    if (!archived)
      remove(packed(model::intention_remove{rule->id}),
             "intention " + rule->source.name + " -> " +
                 rule->destination.name);
    else if (archived->source != rule->source ||
             archived->destination != rule->destination)
      plan_.commands.emplace_back(packed(model::intention_remove{rule->id}));
  }
  std::set<std::pair<std::string, std::string>> planned;
  for (auto& rule : mesh_of(old_).intentions())
    if (planned.emplace(rule->destination.name_space, rule->destination.name)
            .second)
      intentions_to(rule->destination);
}

constexpr std::pair<std::string_view, kind_of> part_names[] = {
    {"kv/", kind_of::keys},
    {"service/", kind_of::service},
    {"queries", kind_of::queries},
    {"config", kind_of::entries},
    {"intentions", kind_of::intentions},
    {"acl", kind_of::access},
};

void add_record_name(const std::string& record, std::vector<std::string>& names,
                     std::uint64_t& unnamed) {
  // All tokens of a large cluster fit, in a response of a few megabytes.
  constexpr std::size_t names_max = 10'000;
  constexpr std::size_t name_bytes_max = 512;
  if (names.size() < names_max)
    names.push_back(record.substr(0, name_bytes_max));
  else
    ++unnamed;
}

} // namespace

void restore_plan::name_deleted(const std::string& record) {
  add_record_name(record, deleted, deleted_unnamed);
}

void restore_plan::name_overwritten(const std::string& record) {
  add_record_name(record, overwritten, overwritten_unnamed);
}

result<state_part> parse_state_part(std::string_view text) {
  if (text == "kv")
    text = "kv/";
  for (auto& [name, kind] : part_names) {
    bool takes_name = name.ends_with('/');
    if (takes_name ? text.starts_with(name) : text == name) {
      auto rest = std::string(text.substr(name.size()));
      if (kind == kind_of::service && rest.empty())
        return bad_input("\"service/\" must be followed by a service name");
      return state_part{kind, std::move(rest)};
    }
  }
  return bad_input("\"" + std::string(text) +
                   "\" is not a valid part of a snapshot; use kv/PREFIX, "
                   "service/NAME, queries, config, intentions or acl");
}

restore_plan plan_restore(const state& archived, const state& now,
                          const state_part& part, const restore_request& by) {
  planner made(archived, now);
  switch (part.kind) {
  case kind_of::keys:
    made.keys(part.name);
    break;
  case kind_of::service:
    made.service(part.name);
    break;
  case kind_of::queries:
    made.queries();
    break;
  case kind_of::entries:
    made.entries();
    break;
  case kind_of::intentions:
    made.intentions();
    break;
  case kind_of::access:
    return plan_acl_restore(acl_with_current_hosts(archived, now), now.acl, by);
  }
  return made.take();
}

} // namespace praetor::storage
