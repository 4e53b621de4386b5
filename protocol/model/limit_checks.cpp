#include "protocol/model/limit_checks.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/model/expansion_limits.hpp"
#include "protocol/model/mesh/config_fields.hpp"
#include "protocol/model/mesh/mesh_change.hpp"
#include "protocol/model/request_limits.hpp"

namespace praetor::model {
namespace {

// What a copy of a tag takes beside its text.
constexpr std::size_t tag_overhead_bytes = 32;

// Config entries and JSON text are walked without knowledge of their kind, so a
// field that is added to them has a limit from the start.
const request_limit& limit_of_field(std::string_view field) {
  constexpr std::pair<std::string_view, const request_limit*> by_field[] = {
      {"Datacenters", &limit_on::datacenters},
      {"Failover", &limit_on::subsets},
      {"Listeners", &limit_on::listeners},
      {"Permissions", &limit_on::permissions},
      {"Routes", &limit_on::routes},
      {"Splits", &limit_on::routes},
      {"Subsets", &limit_on::subsets},
      {"Targets", &limit_on::datacenters},
      {"Upstreams", &limit_on::upstreams},
  };
  for (auto& [name, limit] : by_field)
    if (name == field)
      return *limit;
  return limit_on::other_items;
}

// Remembers the first limit that is exceeded.
class limit_checker {
public:
  status outcome() && { return std::move(outcome_); }

  void size(const request_limit& limit, std::string_view name,
            std::size_t count) {
    if (count > limit.max && outcome_)
      outcome_ = check_limit(limit, name, count);
  }

  template <class Container>
  void items(const request_limit& limit, std::string_view name,
             const Container& container) {
    if constexpr (is_optional<Container>::value)
      size(limit, name, container ? container->size() : 0);
    else
      size(limit, name, container.size());
  }

  // One pass and no recursion, whatever the text is.
  void json(std::string_view name, std::string_view text) {
    std::vector<std::pair<std::string_view, std::size_t>> open; // name, items
    for (std::size_t at = 0; at < text.size(); ++at) {
      auto c = text[at];
      if (c == '"') {
        auto begin = ++at;
        std::size_t length = 0; // an escape counts once
        for (; at < text.size() && text[at] != '"'; ++length)
          at += text[at] == '\\' ? 2 : 1;
        if (at + 1 < text.size() && text[at + 1] == ':')
          name = text.substr(begin, at - begin);
        else
          pattern(name, length);
      } else if (c == '[' || c == '{') {
        open.emplace_back(name, 1);
      } else if (c == ',' && !open.empty()) {
        ++open.back().second;
      } else if ((c == ']' || c == '}') && !open.empty()) {
        PRAETOR_ASSERT(open.back().second > 0);
        name = open.back().first;
        size(limit_of_field(name), name, open.back().second);
        open.pop_back();
      }
    }
  }

  // For `describe` (fields.hpp) of config entries.
  template <class T>
  void field(std::string_view name, const T& value, blank how) {
    if constexpr (std::is_same_v<T, std::string>) {
      pattern(name, value.size());
      if (name == "Filter")
        items(limit_on::filter_bytes, name, value);
    } else if constexpr (std::is_same_v<T, free_object>) {
      json(name, value.json);
    } else if constexpr (is_optional<T>::value) {
      if (value)
        field(name, *value, how);
    } else if constexpr (is_list<T>::value) {
      items(limit_of_field(name), name, value);
      for (auto& item : value)
        field(name, item, how);
    } else if constexpr (is_map<T>::value) {
      items(limit_of_field(name), name, value);
      for (auto& entry : value)
        field(name, entry.second, how);
    } else if constexpr (std::is_class_v<T> && !std::is_same_v<T, span> &&
                         !std::is_same_v<T, counted_span> &&
                         !std::is_same_v<T, traffic_share>) {
      describe(*this, value);
    }
  }

  void record(const node& host) {
    items(limit_on::map_entries, "NodeMeta", host.meta);
    items(limit_on::map_entries, "TaggedAddresses", host.tagged_addresses);
    json("Node", host.later_json.text);
  }

  void record(const service& instance) {
    items(limit_on::service_tags, "Tags", instance.tags);
    items(limit_on::meta_pairs, "Meta", instance.meta);
    items(limit_on::map_entries, "TaggedAddresses", instance.tagged_addresses);
    json("Service", instance.later_json.text);
    json("Config", instance.proxy->config_json);
    json("Upstreams", instance.proxy->upstreams_json.text);
    json("Expose", instance.proxy->expose_json.text);
    json("Proxy", instance.proxy->later_json.text);
  }

  void record(const check& probe) {
    items(limit_on::service_tags, "ServiceTags", probe.service_tags);
    headers(probe.definition->header);
    json("Definition", probe.definition->later_json.text);
  }

  void record(const check_definition& definition) {
    items(limit_on::check_arguments, "Args", definition.args);
    headers(definition.header);
  }

  void record(const intention& rule) {
    items(limit_on::map_entries, "Meta", rule.meta);
    json("Permissions", rule.permissions_json.text);
    json("JWT", rule.token_json.text);
  }

  void record(const acl_grants& grants) {
    items(limit_on::acl_links, "Policies", grants.policies);
    items(limit_on::acl_links, "ServiceIdentities", grants.services);
    items(limit_on::acl_links, "NodeIdentities", grants.nodes);
    items(limit_on::acl_links, "TemplatedPolicies", grants.templates);
    for (auto& link : grants.templates)
      items(limit_on::datacenters, "Datacenters", link.datacenters);
    for (auto& identity : grants.services)
      items(limit_on::datacenters, "Datacenters", identity.datacenters);
  }

private:
  void pattern(std::string_view name, std::size_t length) {
    if (name.ends_with("Regex"))
      size(limit_on::pattern_bytes, name, length);
  }

  void headers(const std::map<std::string, std::vector<std::string>>& all) {
    items(limit_on::map_entries, "Header", all);
    for (auto& [name, values] : all)
      items(limit_on::check_arguments, "Header", values);
  }

  status outcome_;
};

// Every kind of command is named here, so a new one does not compile until its
// limits are decided.
struct command_limits {
  limit_checker& checker;
  const service_finder& find_service;
  std::size_t copied_tag_bytes = 0;

  void copy_tags(const service* owner) {
    // A command that is over the limit is not worth more counting.
    if (owner && copied_tag_bytes <= limit_on::copied_tag_bytes.max)
      copied_tag_bytes += stored_tag_bytes(*owner);
  }

  void operator()(const catalog_register& x) {
    checker.record(x.node);
    if (x.service)
      checker.record(*x.service);
    checker.items(limit_on::registered_checks, "Checks", x.checks);
    for (auto& probe : x.checks) {
      checker.record(probe);
      if (x.service && probe.service_id == x.service->id)
        copy_tags(&*x.service);
      else if (!probe.service_id.empty())
        copy_tags(find_service(x.node.name, probe.service_id).get());
    }
  }

  void operator()(const transaction& x) {
    checker.items(limit_on::txn_operations, "Transaction", x.operations);
    for (const any_operation& step : x.operations)
      std::visit(*this, step);
  }
  void operator()(const kv_operation& x) {
    // A longer key may have been restored, and has to be removable.
    if (x.verb == kv_verb::set || x.verb == kv_verb::cas ||
        x.verb == kv_verb::lock)
      checker.items(limit_on::key_bytes, "Key", x.key);
  }
  void operator()(const node_operation& x) { checker.record(x.node); }
  void operator()(const service_operation& x) { checker.record(x.service); }
  void operator()(const check_operation& x) {
    checker.record(x.check);
    if (x.verb == record_verb::set || x.verb == record_verb::cas)
      copy_tags(find_service(x.check.node, x.check.service_id).get());
  }

  void operator()(const session_create& x) {
    auto& limit = limit_on::session_checks;
    checker.items(limit, "NodeChecks", x.session.node_checks);
    checker.items(limit, "ServiceChecks", x.session.service_checks);
    checker.items(limit, "Checks", x.session.hidden_checks);
  }

  void operator()(const query_put& x) {
    auto& search = x.query.wanted;
    auto& limit = limit_on::query_conditions;
    checker.items(limit, "Tags", search.tags);
    checker.items(limit, "IgnoreCheckIDs", search.ignore_check_ids);
    checker.items(limit, "ServiceMeta", search.service_meta);
    checker.items(limit_on::datacenters, "Failover.Datacenters",
                  search.failover.datacenters);
    checker.items(limit_on::datacenters, "Failover.Targets",
                  search.failover.targets);
  }

  void operator()(const coordinate_update& x) {
    checker.items(limit_on::coordinates, "Coordinates", x.updates);
  }

  void operator()(const acl_change& x) { std::visit(*this, x.what); }
  void operator()(const acl_token_put& x) {
    checker.items(limit_on::acl_links, "Policies", x.policies);
    checker.items(limit_on::acl_links, "Roles", x.roles);
    checker.record(x.token.grants);
  }
  void operator()(const acl_role_put& x) {
    checker.items(limit_on::acl_links, "Policies", x.policies);
    checker.record(x.role.grants);
  }
  void operator()(const acl_policy_put& x) {
    checker.items(limit_on::datacenters, "Datacenters", x.policy.datacenters);
  }
  void operator()(const acl_auth_method_put& x) {
    checker.json("Config", x.method.config_json);
  }

  // A change that cannot be decoded is rejected when it is applied.
  void operator()(const mesh_command& x) {
    if (auto change = decode_change(x.change))
      std::visit(*this, static_cast<const any_mesh_change&>(*change));
  }
  void operator()(const config_put& x) {
    std::visit([&](auto& body) { describe(checker, body); }, x.entry.body);
  }
  void operator()(const intention_put& x) { checker.record(x.what); }
  void operator()(const intentions_set& x) {
    checker.items(limit_on::intention_sources, "Sources", x.all);
    for (auto& rule : x.all)
      checker.record(rule);
  }
  // The leader calls `check_import` on what it receives from a peer.
  void operator()(const server_command auto&) {}
  // The virtual IP table enforces `manual_virtual_ips_max`.
  void operator()(const manual_virtual_ips_set&) {}
  // `decode_federation` enforces `federation_bytes_max`.
  void operator()(const federation_states_set&) {}
  void operator()(const authority_set& x) {
    checker.json("Config", x.config_json);
  }

  // These have no list that a client fills, or they carry restored data. The
  // selector of a binding rule is limited where it is parsed.
  template <class T>
  requires among<T, impossible_operation, catalog_deregister, session_destroy,
                 autopilot_set, client_limit_set, query_remove, keys_restore,
                 acl_binding_rule_put, acl_remove, acl_begin, config_remove,
                 config_remove_if, intention_remove, roots_remove,
                 virtual_ips_enable, history_erase>
  void operator()(const T&) {}
};

} // namespace

std::size_t stored_tag_bytes(const service& instance) {
  auto bytes = instance.tags.size() * tag_overhead_bytes;
  for (auto& tag : instance.tags)
    bytes += tag.size();
  return bytes;
}

std::size_t stored_name_bytes(const service& instance) {
  return instance.id.size() + instance.name.size();
}

status check_copied_fields(const service& instance, std::size_t checks) {
  auto ok = check_limit(limit_on::copied_tag_bytes, "Checks",
                        checks * stored_tag_bytes(instance));
  return ok ? check_limit(limit_on::copied_name_bytes, "Checks",
                          checks * stored_name_bytes(instance))
            : ok;
}

status check_limits(const command& proposed,
                    const service_finder& find_service) {
  limit_checker checker;
  command_limits visitor{checker, find_service};
  std::visit(visitor, static_cast<const any_command&>(proposed));
  checker.size(limit_on::copied_tag_bytes, "Checks", visitor.copied_tag_bytes);
  return std::move(checker).outcome();
}

status check_limits(const node& host, const service& instance) {
  limit_checker checker;
  checker.record(host);
  checker.record(instance);
  return std::move(checker).outcome();
}

status check_limits(const service_definition& definition) {
  limit_checker checker;
  auto& checks = definition.checks;
  checker.record(definition.service);
  checker.items(limit_on::registered_checks, "Checks", checks);
  std::size_t aliases = 0;
  for (auto& probe : checks) {
    checker.record(probe);
    aliases += std::string_view(kind_of(probe)) == "alias" ? 1 : 0;
  }
  checker.size(limit_on::alias_checks, "Checks", aliases);
  auto ok = std::move(checker).outcome();
  return ok ? check_copied_fields(definition.service, checks.size()) : ok;
}

status check_limits(const check_definition& definition) {
  limit_checker checker;
  checker.record(definition);
  return std::move(checker).outcome();
}

} // namespace praetor::model
