#include "protocol/model/acl/permitted.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/model/acl/check_secrets.hpp"
#include "protocol/model/change_types.hpp"
#include "protocol/model/mesh/mesh_rights.hpp"
#include "protocol/model/peering/peering.hpp"
#include "protocol/model/query_descriptor.hpp"

#include <algorithm>

namespace praetor::model {
namespace {

bool reads(const authorizer& who, resource what, const std::string& name) {
  return who.allows(what, name, access::read);
}

bool sees_service(const authorizer& who, const std::string& name,
                  std::string_view peer = {}) {
  return peer.empty() ? name.empty() || reads(who, resource::service, name)
                      : may_read_imports(who, resource::service);
}

bool sees_node(const authorizer& who, const std::string& name,
               std::string_view peer) {
  return peer.empty() ? reads(who, resource::node, name)
                      : may_read_imports(who, resource::node);
}

// Who may see each kind of record. The endpoints and the journal both use
// these.
bool may_see(const authorizer& who, const kv_entry& entry) {
  return reads(who, resource::key, entry.key);
}
bool may_see(const authorizer& who, const node& record) {
  return sees_node(who, record.name, peer_of(record));
}
bool may_see(const authorizer& who, const service& record) {
  auto peer = peer_of(record);
  return sees_node(who, record.node, peer) &&
         sees_service(who, record.name, peer);
}
bool may_see(const authorizer& who, const session& record) {
  return reads(who, resource::session, record.node);
}
bool may_see(const authorizer& who, const prepared_query& query) {
  return who.allows(resource::acl, access::write) ||
         (has_guard(query) && reads(who, resource::query, query.name));
}

template <class Record>
bool may_see_version(const authorizer& who, const Record& record,
                     const read_rules& rules) {
  if constexpr (among<Record, acl_token, acl_policy, acl_role, acl_binding_rule,
                      acl_auth_method>)
    return who.allows(resource::acl, access::read);
  else if constexpr (among<Record, autopilot_config, raft_server, client_limit>)
    return who.allows(resource::operators, access::read);
  else if constexpr (among<Record, kv_entry>)
    return may_see(who, record) &&
           (!rules.lists_need_rights || who.allows_listing_of(record.key));
  else
    return may_see(who, record);
}

shared_check shown_to(const authorizer& who, const shared_check& one) {
  return one && one->definition && !may_write_check(who, *one)
             ? without_credentials(one)
             : one;
}

template <class List>
void erase_hidden(const authorizer& who, List& records) {
  std::erase_if(records, [&](auto& one) { return !may_see(who, *one); });
}

void erase_hidden_changes(const authorizer& who, std::vector<change>& changes) {
  std::vector<change> visible;
  for (auto& one : changes)
    if (hide_unreadable(who, one))
      visible.push_back(std::move(one));
  changes = std::move(visible);
}

struct by_rights {
  const authorizer& who;
  const read_query& query;

  void operator()(kv_list& list) const { erase_hidden(who, list); }
  void operator()(key_list& list) const {
    std::erase_if(list,
                  [&](auto& one) { return !reads(who, resource::key, one); });
  }
  void operator()(node_list& list) const { erase_hidden(who, list); }
  void operator()(tags_by_service& services) const {
    std::erase_if(services, [&](auto& one) {
      return !sees_service(who, one.first, query.peer);
    });
  }
  void operator()(entry_list& list) const { permitted(who, list, query); }
  void operator()(node_services& found) const {
    if (found.node && !may_see(who, *found.node))
      found = {};
    erase_hidden(who, found.services);
  }
  void operator()(check_list& list) const {
    erase_hidden(who, list);
    for (auto& one : list)
      one = shown_to(who, one);
  }
  void operator()(session_list& list) const { erase_hidden(who, list); }
  void operator()(prepared_list& list) const {
    if (who.allows(resource::acl, access::write))
      return;
    if (query.kind == query_kind::prepared_list)
      erase_hidden(who, list);
    for (auto& one : list)
      if (!one->token.empty())
        one = std::make_shared<const prepared_query>(without_token(who, *one));
  }
  void operator()(node_info_list& list) const {
    std::erase_if(list, [&](auto& one) { return !may_see(who, *one.node); });
    for (auto& one : list) {
      erase_hidden(who, one.services);
      (*this)(one.checks);
    }
  }
  void operator()(coordinate_list& list) const {
    std::erase_if(
        list, [&](auto& one) { return !reads(who, resource::node, one.node); });
  }
  void operator()(acl_records& found) const {
    bool is_own = query.acl == acl_kind::token_of_secret;
    found.hides_secrets = !is_own && !who.allows(resource::acl, access::write);
  }
  // `may_ask` has checked the right to see all of these.
  void operator()(mesh_answer_ptr&) const {} // see `permitted_mesh`
  void operator()(change_answer_ptr& found) const {
    auto seen = *found;
    erase_hidden_changes(who, seen.changes);
    seen.hides_users = !who.allows(resource::acl, access::read);
    if (seen.hides_users)
      seen.token_descriptions.clear();
    found = std::make_shared<const change_answer>(std::move(seen));
  }
  void operator()(usage_counts&) const {}
  void operator()(autopilot_ptr&) const {}
};

} // namespace

bool may_see(const authorizer& who, const check& one) {
  auto peer = peer_of(one);
  return sees_node(who, one.node, peer) &&
         sees_service(who, one.service_name, peer);
}

bool may_read_imports(const authorizer& who, resource what) {
  PRAETOR_ASSERT(what == resource::node || what == resource::service);
  return who.allows_any_service_write() || who.allows_reading_all(what);
}

bool hide_unreadable(const authorizer& who, change& one,
                     const read_rules& rules) {
  if (one.kind == change_kind::restore)
    return true; // it has no record, and every follower must start again
  with_type(one.kind, [&](auto type) {
    using record = typename decltype(type)::type;
    if (one.before && !may_see_version(who, *one.old<record>(), rules))
      one.before = nullptr;
    if (one.after && !may_see_version(who, *one.now<record>(), rules))
      one.after = nullptr;
  });
  if (one.kind == change_kind::check)
    for (auto* version : {&one.before, &one.after})
      *version = shown_to(who, std::static_pointer_cast<const check>(*version));
  return one.before || one.after;
}

bool may_see(const authorizer& who, const service_entry& entry) {
  return may_see(who, *entry.node) &&
         sees_service(who, entry.service->name, peer_of(*entry.service));
}

void permitted(const authorizer& who, std::vector<service_entry>& entries,
               const read_query& query) {
  std::erase_if(entries, [&](auto& one) { return !may_see(who, one); });
  for (auto& one : entries)
    hide_credentials(who, query, one);
}

bool has_guard(const prepared_query& query) {
  return !query.name.empty() || is_template(query);
}

prepared_query without_token(const authorizer& who, prepared_query query) {
  if (!query.token.empty() && !who.allows(resource::acl, access::write))
    query.token = hidden_secret;
  return query;
}

status may_explain(const authorizer& who, const prepared_query& query) {
  if (may_see(who, query))
    return {};
  if (!has_guard(query))
    return lacks_permission(who, resource::acl, access::write);
  return lacks_permission(who, resource::query, access::read,
                          "this prepared query");
}

status may_ask(const authorizer& who, const read_query& query,
               const read_rules& rules) {
  if (merges_central_config(query))
    if (auto ok = may_read_entry(who, "proxy-defaults/global"); !ok)
      return ok;
  return descriptor_of(query.kind).authorize({who, query, rules});
}

result<read_answer> permitted(const authorizer& who, read_answer answer,
                              const read_query& query) {
  // The proxies found have other names, so check the service that was asked
  // for.
  if (has_trait(query, query_trait::of_proxies) &&
      !sees_service(who, query.name, query.peer))
    std::get<entry_list>(answer.records).clear();
  if (query.kind == query_kind::prepared_get)
    for (auto& one : std::get<prepared_list>(answer.records))
      if (has_guard(*one))
        if (auto ok = may_explain(who, *one); !ok)
          return ok.failure();
  std::visit(by_rights{who, query}, answer.records);
  if (answer.delta) {
    PRAETOR_ASSERT(query.delta_after);
    auto seen = *answer.delta;
    erase_hidden_changes(who, seen.touched);
    answer.delta = std::make_shared<const list_delta>(std::move(seen));
  }
  if (auto* mesh = std::get_if<mesh_answer_ptr>(&answer.records)) {
    auto shown = permitted_mesh(who, *mesh, query);
    if (!shown)
      return shown.failure();
    *mesh = *std::move(shown);
  }
  return answer;
}

bool may_see_result(const authorizer& who, const kv_entry& entry) {
  return may_see(who, entry);
}

bool may_see_result(const authorizer& who, const node& record) {
  return may_see(who, record);
}

bool may_see_result(const authorizer& who, const service& record) {
  return reads(who, resource::service, record.name);
}

bool may_see_result(const authorizer& who, const check& record) {
  return record.service_name.empty() ? reads(who, resource::node, record.node)
                                     : sees_service(who, record.service_name);
}

void permitted(const authorizer& who,
               std::vector<transaction_result>& results) {
  auto is_visible = [&](auto& record) { return may_see_result(who, record); };
  std::erase_if(results,
                [&](auto& one) { return !std::visit(is_visible, one); });
  for (auto& one : results)
    hide_credentials(who, one);
}

void hide_credentials(const authorizer& who, transaction_result& result) {
  if (auto* found = std::get_if<check>(&result); found && found->definition)
    *found = *shown_to(who, std::make_shared<const check>(*found));
}

} // namespace praetor::model
