#include "protocol/model/permitted.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/model/change.hpp"
#include "protocol/model/mesh_rights.hpp"

#include <algorithm>

namespace praetor::model {
namespace {

bool reads(const authorizer& who, resource what, const std::string& name) {
  return who.allows(what, name, access::read);
}

bool sees_service(const authorizer& who, const std::string& name) {
  return name.empty() || reads(who, resource::service, name);
}

struct by_rights {
  const authorizer& who;
  const read_query& query;

  void operator()(kv_list& list) const {
    std::erase_if(
        list, [&](auto& one) { return !reads(who, resource::key, one->key); });
  }
  void operator()(key_list& list) const {
    std::erase_if(list,
                  [&](auto& one) { return !reads(who, resource::key, one); });
  }
  void operator()(node_list& list) const {
    std::erase_if(list, [&](auto& one) {
      return !reads(who, resource::node, one->name);
    });
  }
  void operator()(tags_by_service& services) const {
    std::erase_if(services,
                  [&](auto& one) { return !sees_service(who, one.first); });
  }
  void operator()(entry_list& list) const { permitted(who, list); }
  void operator()(node_services& found) const {
    if (found.node && !reads(who, resource::node, found.node->name))
      found = {};
    std::erase_if(found.services,
                  [&](auto& one) { return !sees_service(who, one->name); });
  }
  void operator()(check_list& list) const {
    std::erase_if(list, [&](auto& one) { return !may_see(who, *one); });
  }
  void operator()(session_list& list) const {
    std::erase_if(list, [&](auto& one) {
      return !reads(who, resource::session, one->node);
    });
  }
  void operator()(prepared_list& list) const {
    if (who.allows(resource::acl, access::write))
      return;
    if (query.kind == query_kind::prepared_list)
      std::erase_if(list, [&](auto& one) {
        return !has_guard(*one) || !reads(who, resource::query, one->name);
      });
    for (auto& one : list)
      if (!one->token.empty())
        one = std::make_shared<const prepared_query>(without_token(who, *one));
  }
  void operator()(node_info_list& list) const {
    std::erase_if(list, [&](auto& one) {
      PRAETOR_ASSERT(one.node);
      return !reads(who, resource::node, one.node->name);
    });
    for (auto& one : list) {
      std::erase_if(one.services,
                    [&](auto& each) { return !sees_service(who, each->name); });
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
    std::erase_if(seen.changes, [&](auto& one) { return !may_see(who, one); });
    found = std::make_shared<const change_answer>(std::move(seen));
  }
  void operator()(usage_counts&) const {}
  void operator()(autopilot_ptr&) const {}
};

status unless(bool is_allowed) {
  return is_allowed ? status() : permission_denied();
}

} // namespace

error permission_denied(const std::string& missing) {
  return fail(errc::denied, missing.empty() ? "Permission denied"
                                            : "Permission denied: " + missing);
}

error token_not_found() {
  return fail(errc::denied, "ACL not found");
}

bool may_see(const authorizer& who, const check& one) {
  return reads(who, resource::node, one.node) &&
         sees_service(who, one.service_name);
}

bool may_see(const authorizer& who, const change& one) {
  switch (one.kind) {
  case change_kind::key:
    return reads(who, resource::key, one.any<kv_entry>().key);
  case change_kind::node:
    return reads(who, resource::node, one.any<node>().name);
  case change_kind::service:
    return reads(who, resource::node, one.any<service>().node) &&
           sees_service(who, one.any<service>().name) &&
           (!one.before || sees_service(who, one.old<service>()->name));
  case change_kind::check:
    return may_see(who, one.any<check>());
  case change_kind::session:
    return reads(who, resource::session, one.any<session>().node);
  case change_kind::query: {
    auto& query = one.any<prepared_query>();
    return who.allows(resource::acl, access::write) ||
           (has_guard(query) && reads(who, resource::query, query.name));
  }
  case change_kind::config_entry:
  case change_kind::intention:
  case change_kind::autopilot:
  case change_kind::leader:
  case change_kind::server:
    return who.allows(resource::operators, access::read);
  case change_kind::token:
  case change_kind::policy:
  case change_kind::role:
  case change_kind::binding_rule:
  case change_kind::auth_method:
    return who.allows(resource::acl, access::read);
  case change_kind::restore:
    return true;
  }
  PRAETOR_ASSERT(!"every kind of change has its right");
  return false;
}

void permitted(const authorizer& who, std::vector<service_entry>& entries) {
  std::erase_if(entries, [&](auto& one) {
    PRAETOR_ASSERT(one.node && one.service);
    return !reads(who, resource::node, one.node->name) ||
           !sees_service(who, one.service->name);
  });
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
  return unless(who.allows(resource::acl, access::write) ||
                (has_guard(query) && reads(who, resource::query, query.name)));
}

// Lists every kind of query, so that the compiler warns of a new one without a
// rule.
status may_ask(const authorizer& who, const read_query& query,
               const read_rules& rules) {
  switch (query.kind) {
  case query_kind::kv_get:
  case query_kind::key_history:
    return unless(reads(who, resource::key, query.name));
  case query_kind::keys_at:
    if (query.option("recurse").empty())
      return unless(reads(who, resource::key, query.name));
    [[fallthrough]];
  case query_kind::kv_list:
  case query_kind::kv_keys:
    return unless(!rules.lists_need_rights ||
                  who.allows(resource::key, query.name, access::list));
  case query_kind::usage:
  case query_kind::autopilot:
    return unless(who.allows(resource::operators, access::read));
  case query_kind::service_dump:
    // Federation states have an option, "for operators". Without it,
    // `permitted` filters the answer.
    return unless(query.options.empty() ||
                  who.allows(resource::operators, access::read));
  case query_kind::gateway_services:
  case query_kind::gateway_dump:
  case query_kind::config_entry:
  case query_kind::config_entries:
  case query_kind::intention:
  case query_kind::intentions:
  case query_kind::intention_match:
  case query_kind::discovery_chain:
  case query_kind::mesh_authority:
  case query_kind::exported_services:
    return unless(may_ask_mesh(who, query));
  case query_kind::coordinate_node:
    return unless(reads(who, resource::node, query.name));
  case query_kind::acl_record:
    if (query.acl == acl_kind::token_of_secret ||
        query.acl == acl_kind::legacy_token)
      return {}; // the secret itself is the permission
    return unless(who.allows(resource::acl, access::read));
  case query_kind::acl_list:
    return unless(who.allows(resource::acl, query.acl == acl_kind::legacy_token
                                                ? access::write
                                                : access::read));
  case query_kind::catalog_nodes:
  case query_kind::catalog_services:
  case query_kind::catalog_service:
  case query_kind::catalog_connect:
  case query_kind::catalog_node:
  case query_kind::health_node:
  case query_kind::health_checks:
  case query_kind::health_service:
  case query_kind::health_connect:
  case query_kind::health_state:
  case query_kind::session_info:
  case query_kind::session_list:
  case query_kind::session_node:
  case query_kind::prepared_get:
  case query_kind::prepared_list:
  case query_kind::node_dump:
  case query_kind::node_info:
  case query_kind::coordinate_list:
  case query_kind::ingress_service:
  case query_kind::changes:
    return {}; // `permitted` filters the answer
  }
  PRAETOR_ASSERT(!"every kind of query has its guard");
  return permission_denied();
}

result<read_answer> permitted(const authorizer& who, read_answer answer,
                              const read_query& query) {
  bool is_connect = query.kind == query_kind::catalog_connect ||
                    query.kind == query_kind::health_connect;
  // The proxies found have other names, so check the service that was asked
  // for.
  if (is_connect && !reads(who, resource::service, query.name))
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
    std::erase_if(seen.touched, [&](auto& one) { return !may_see(who, one); });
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

void permitted(const authorizer& who,
               std::vector<transaction_result>& results) {
  struct judge {
    const authorizer& who;
    bool operator()(const kv_entry& one) const {
      return reads(who, resource::key, one.key);
    }
    bool operator()(const node& one) const {
      return reads(who, resource::node, one.name);
    }
    bool operator()(const service& one) const {
      return reads(who, resource::service, one.name);
    }
    bool operator()(const check& one) const {
      return one.service_name.empty() ? reads(who, resource::node, one.node)
                                      : sees_service(who, one.service_name);
    }
  };
  std::erase_if(results,
                [&](auto& one) { return !std::visit(judge{who}, one); });
}

} // namespace praetor::model
