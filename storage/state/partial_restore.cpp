#include "storage/state/partial_restore.hpp"

#include "protocol/base/uuid.hpp"
#include "protocol/model/acl/builtin_policies.hpp"
#include "protocol/model/mesh/mesh_change.hpp"
#include "storage/state/mesh_table.hpp"

#include <algorithm>
#include <optional>

namespace praetor::storage {
namespace {

using kind_of = state_part::kind_of;

// Bytes of values in one command, so that its log entry does not delay others.
constexpr std::size_t batch_bytes_max = std::size_t{512} << 10;

// Whether two records say the same, whenever they were written.
template <class Record>
bool is_same(Record a, Record b) {
  a.created = a.modified = b.created = b.modified = 0;
  return a == b;
}

class planner {
public:
  planner(const state& archived, const state& now, const restore_request& by)
      : old_(archived), now_(now), by_(by) {}

  void keys(const std::string& prefix);
  void service(const std::string& name);
  void queries();
  void entries();
  void intentions();
  void access();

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
    if constexpr (std::is_same_v<std::decay_t<Command>, model::acl_change>)
      plan_.is_of_later_release |= model::is_of_later_release(command);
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
  void remove(Command&& command) {
    ++plan_.removed;
    plan_.commands.emplace_back(std::forward<Command>(command));
  }
  model::mesh_command packed(const model::mesh_change& change) {
    plan_.is_of_later_release |= model::is_of_later_release(change);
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
  void tokens();
  void policies();
  void roles();
  void auth_methods();

  const state& old_;
  const state& now_;
  const restore_request& by_;
  restore_plan plan_;
  model::transaction batch_;
  std::size_t batch_bytes_ = 0;
};

kv_table::entry_ptr key_in(const state& of, std::string_view key) {
  return of.shards[shard_of(key, of.shards.size())].get(key);
}

template <class Visitor>
void each_key(const state& of, const std::string& prefix, Visitor visit) {
  for (auto& shard : of.shards)
    shard.each(prefix, [&](const kv_table::entry_ptr& one) {
      PRAETOR_ASSERT(one->key.starts_with(prefix));
      visit(*one);
      return true;
    });
}

bool ends(const state& in, const std::string& key) {
  return in.shards[shard_of(key, in.shards.size())].limits().find(key);
}

// A lock is not restored: its session has ended, or the key is still locked.
// Keys with a time to live belong to those who renew them: the archived ones
// are over, and those of today stay.
void planner::keys(const std::string& prefix) {
  each_key(now_, prefix, [&](const model::kv_entry& one) {
    if (ends(now_, one.key) || (key_in(old_, one.key) && !ends(old_, one.key)))
      return;
    ++plan_.removed;
    add({model::kv_verb::remove, one.key});
  });
  each_key(old_, prefix, [&](const model::kv_entry& one) {
    if (ends(old_, one.key))
      return;
    auto here = key_in(now_, one.key);
    if (here && here->value == one.value && here->flags == one.flags &&
        !ends(now_, one.key)) {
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
    if (one->service_id == of.id)
      found.push_back(*one);
  // These copies can be outdated, and a registration always renews them.
  for (auto& check : found) {
    check.service_name = of.name;
    check.service_tags = of.tags;
  }
  return found;
}

void planner::instance(const model::service& was) {
  auto checks = checks_of(old_, was);
  auto here = now_.catalog.service(was.node, was.id);
  auto checks_here = here ? checks_of(now_, *here) : checks;
  if (here && is_same(*here, was) &&
      std::equal(checks.begin(), checks.end(), checks_here.begin(),
                 checks_here.end(), is_same<model::check>)) {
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
  for (auto& one : checks_here)
    if (std::none_of(all.checks.begin(), all.checks.end(),
                     [&](auto& each) { return each.id == one.id; }))
      plan_.commands.emplace_back(
          model::catalog_deregister{one.node, "", one.id});
  write(std::move(all));
}

void planner::service(const std::string& name) {
  PRAETOR_ASSERT(!name.empty());
  for (auto& one : now_.catalog.instances(name)) {
    auto was = old_.catalog.service(one->node, one->id);
    if (!was || model::fold(was->name) != model::fold(name))
      remove(model::catalog_deregister{one->node, one->id, ""});
  }
  for (auto& one : old_.catalog.instances(name))
    instance(*one);
}

void planner::queries() {
  for (auto& one : now_.queries.all())
    if (!old_.queries.get(one->id))
      remove(model::query_remove{one->id});
  for (auto& one : old_.queries.all()) {
    // One that belongs to a session ends with it.
    if (!one->session.empty() && !now_.catalog.session(one->session))
      continue;
    auto here = now_.queries.get(one->id);
    settle(here, *one, [&] { return model::query_put{*one, here != nullptr}; });
  }
}

// The index of the services that a gateway names is not the entry's own.
model::config_entry without_links(model::config_entry entry) {
  entry.linked = 0;
  return entry;
}

void planner::entries() {
  auto& was = mesh_of(old_);
  auto& here = mesh_of(now_);
  for (auto& one : here.entries())
    if (!was.find(model::kind_of(*one), one->name))
      remove(packed(model::config_remove{model::kind_of(*one), one->name}));
  for (auto& one : was.entries()) {
    auto found = here.find(model::kind_of(*one), one->name);
    if (found && is_same(without_links(*found), without_links(*one)))
      ++plan_.unchanged;
    else
      write(packed(model::config_put{*one}));
  }
}

void planner::intentions() {
  auto& was = mesh_of(old_);
  auto& here = mesh_of(now_);
  for (auto& one : here.intentions())
    if (!was.intention(one->id))
      remove(packed(model::intention_remove{one->id}));
  for (auto& one : was.intentions()) {
    auto found = here.intention(one->id);
    settle(found, *one, [&] {
      return packed(model::intention_put{*one, found != nullptr});
    });
  }
}

std::vector<model::acl_link> links_to(const std::vector<std::string>& ids) {
  std::vector<model::acl_link> links;
  for (auto& id : ids)
    links.push_back({id, ""});
  return links;
}

model::acl_change removal(model::acl_remove::kind what, const std::string& id) {
  return {model::acl_remove{what, id, "", 0}};
}

void planner::policies() {
  using remove_kind = model::acl_remove::kind;
  for (auto& one : now_.acl.all(model::acl_kind::policy).policies)
    if (!old_.acl.policy(one->id) && !model::builtin_policy(one->id))
      remove(removal(remove_kind::policy, one->id));
  for (auto& one : old_.acl.all(model::acl_kind::policy).policies) {
    auto here = now_.acl.policy(one->id);
    if (here && model::builtin_policy(one->id))
      continue; // each release has its own rules in it
    settle(here, *one, [&] {
      return model::acl_change{model::put_policy(*one, here != nullptr)};
    });
  }
}

void planner::roles() {
  using remove_kind = model::acl_remove::kind;
  for (auto& one : now_.acl.all(model::acl_kind::role).roles)
    if (!old_.acl.role(one->id))
      remove(removal(remove_kind::role, one->id));
  for (auto& one : old_.acl.all(model::acl_kind::role).roles) {
    auto here = now_.acl.role(one->id);
    settle(here, *one, [&] {
      return model::acl_change{model::acl_role_put{
          *one, links_to(one->grants.policies), here != nullptr}};
    });
  }
}

void planner::auth_methods() {
  using remove_kind = model::acl_remove::kind;
  // A rule never changes its auth method: one with another is made anew.
  for (auto& one : now_.acl.all(model::acl_kind::binding_rule).binding_rules)
    if (auto was = old_.acl.binding_rule(one->id);
        !was || was->auth_method != one->auth_method)
      remove(removal(remove_kind::binding_rule, one->id));
  for (auto& one : now_.acl.all(model::acl_kind::auth_method).auth_methods)
    if (!old_.acl.auth_method(one->name))
      remove(removal(remove_kind::auth_method, one->name));
  for (auto& one : old_.acl.all(model::acl_kind::auth_method).auth_methods) {
    auto here = now_.acl.auth_method(one->name);
    settle(here, *one, [&] {
      return model::acl_change{model::acl_auth_method_put{*one, ""}};
    });
  }
  for (auto& one : old_.acl.all(model::acl_kind::binding_rule).binding_rules) {
    auto here = now_.acl.binding_rule(one->id);
    if (here && here->auth_method != one->auth_method)
      here = nullptr;
    settle(here, *one, [&] {
      auto method = old_.acl.auth_method(one->auth_method);
      return model::acl_change{
          model::put_rule(*one, method ? method->type : "", here != nullptr)};
    });
  }
}

// Creates a token that no client could: one of the configuration, or of the
// legacy interface, whose secret is no UUID, or the anonymous one. An update
// brings its rights.
std::optional<model::acl_change> begin_token(const model::acl_token& was) {
  if (was.secret == model::anonymous_secret)
    return model::acl_change{model::acl_begin{"", "", was.made}};
  if (is_uuid(was.secret) || !was.rules.empty())
    return {};
  model::acl_token_put made;
  made.how = model::acl_token_put::kind::legacy;
  made.token.accessor = was.accessor;
  made.token.secret = was.secret;
  made.token.type = "client"; // which grants nothing yet
  made.now = was.made;
  return model::acl_change{std::move(made)};
}

// The command that makes the token what it was. A new one keeps the time at
// which it was made, from which its lifetime counts.
model::acl_token_put put_token(const model::acl_token& was,
                               const acl_table& archived, bool exists) {
  using kind = model::acl_token_put::kind;
  PRAETOR_ASSERT(!was.accessor.empty() && !was.secret.empty());
  model::acl_token_put made;
  made.token = was;
  made.now = was.made;
  made.policies = links_to(was.grants.policies);
  made.roles = links_to(was.roles);
  if (!was.rules.empty()) {
    made.how = kind::legacy;
  } else if (exists) {
    made.how = kind::update;
  } else if (!was.auth_method.empty()) {
    made.how = kind::login;
    for (auto& one : made.roles) // a login names them
      if (auto role = archived.role(one.id))
        one.name = role->name;
  }
  return made;
}

bool can_become(const model::acl_token& now, const model::acl_token& was) {
  return now.secret == was.secret && now.expires == was.expires &&
         now.local == was.local && now.auth_method == was.auth_method;
}

void planner::tokens() {
  using remove_kind = model::acl_remove::kind;
  for (auto& one : now_.acl.all(model::acl_kind::token).tokens)
    if (!old_.acl.token(one->accessor) && one->secret != by_.secret &&
        one->accessor != model::anonymous_token_id)
      remove(removal(remove_kind::token, one->accessor));
  for (auto& one : old_.acl.all(model::acl_kind::token).tokens) {
    if (one->expires > 0 && one->expires <= by_.now)
      continue;
    auto here = now_.acl.token(one->accessor);
    if (here && is_same(*here, *one)) {
      ++plan_.unchanged;
      continue;
    }
    // What no update changes takes a new token in place of this one.
    if (here && !can_become(*here, *one)) {
      plan_.commands.emplace_back(removal(remove_kind::token, here->accessor));
      here = nullptr;
    }
    auto begun = here ? std::nullopt : begin_token(*one);
    if (begun)
      plan_.commands.emplace_back(*begun);
    write(model::acl_change{
        put_token(*one, old_.acl, here != nullptr || begun.has_value())});
  }
}

void planner::access() {
  policies();
  roles();
  auth_methods();
  tokens();
}

constexpr std::pair<std::string_view, kind_of> part_names[] = {
    {"kv/", kind_of::keys},
    {"service/", kind_of::service},
    {"queries", kind_of::queries},
    {"config", kind_of::entries},
    {"intentions", kind_of::intentions},
    {"acl", kind_of::access},
};

} // namespace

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
  planner made(archived, now, by);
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
    made.access();
    break;
  }
  return made.take();
}

} // namespace praetor::storage
