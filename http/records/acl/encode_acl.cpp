#include "http/records/acl/encode_acl.hpp"

#include "http/json/field_writer.hpp"
#include "http/records/acl/templated_policies.hpp"
#include "http/replies.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/base/uuid.hpp"
#include "protocol/model/acl/acl_fields.hpp"
#include "protocol/model/acl/acl_rules.hpp"
#include "protocol/model/acl/permitted.hpp"

namespace praetor::http {
namespace {

using model::acl_kind;

// Writes what depends on the request or on other records. A link to a record
// that was removed is not shown.
struct acl_field_writer : field_writer {
  const model::acl_records& found;

  using field_writer::field;

  template <std::size_t N, class T>
  void field(const char (&name)[N], const model::secret_text<T>& x,
             model::blank empty) {
    field(name, found.hides_secrets ? model::hidden_secret : x.text, empty);
  }
  template <std::size_t N, class T>
  void field(const char (&name)[N], const model::policy_links<T>& x,
             model::blank empty) {
    field(name, named(x.ids, found.policy_names), empty);
  }
  template <std::size_t N, class T>
  void field(const char (&name)[N], const model::role_links<T>& x,
             model::blank empty) {
    field(name, named(x.ids, found.role_names), empty);
  }

  static std::vector<model::acl_link>
  named(const std::vector<std::string>& ids,
        const std::map<std::string, std::string>& names) {
    std::vector<model::acl_link> out;
    for (auto& id : ids)
      if (auto known = names.find(id); known != names.end())
        out.push_back({id, known->second});
    return out;
  }
};

class acl_record_writer {
public:
  acl_record_writer(json_writer& json, const read_action& asked,
                    const model::acl_records& found)
      : json_(json), asked_(asked), found_(found), fields_{{json}, found} {
    fields_.in_list = asked.query.kind == model::query_kind::acl_list;
  }

  template <class Record>
  void write(const Record& one) {
    json_.begin_object();
    describe(fields_, one);
    json_.end_object();
  }

  void write(const model::acl_token& one) {
    if (found_.kind == acl_kind::legacy_token)
      return write_legacy(one);
    json_.begin_object();
    if (asked_.form == read_form::first_token)
      fields_.field("ID", model::secret_text{one.secret}, model::blank::shown);
    describe(fields_, one);
    if (!one.user.empty())
      json_.field("User", one.user);
    if (asked_.form == read_form::with_datacenters)
      json_.field("Datacenter", one.datacenter);
    if (fields_.in_list && !one.rules.empty())
      json_.field("Legacy", true);
    if (asked_.form == read_form::expanded)
      write_expansion(one);
    json_.end_object();
  }

private:
  // All that the token's rights come from, also by its roles.
  void write_expansion(const model::acl_token& one) {
    std::vector<model::acl_policy> implied;
    imply(one.grants, implied);
    for (auto& role : found_.roles)
      imply(role->grants, implied);
    json_.key("ExpandedPolicies");
    json_.begin_array();
    for (auto& policy : found_.policies)
      write(*policy);
    for (auto& policy : implied)
      write(policy);
    json_.end_array();
    json_.key("ExpandedRoles");
    json_.begin_array();
    for (auto& role : found_.roles)
      write(*role);
    json_.end_array();
    write_null("NamespaceDefaultPolicyIDs");
    write_null("NamespaceDefaultRoleIDs");
    json_.field("AgentACLDefaultPolicy",
                asked_.query.responder->acl_default_policy);
    json_.field("AgentACLDownPolicy", asked_.query.responder->acl_down_policy);
    json_.field("ResolvedByAgent", asked_.query.responder->node);
  }

  // The policies that identities and templates stand for.
  void imply(const model::acl_grants& grants,
             std::vector<model::acl_policy>& to) {
    auto add = [&](const model::templated_policy& link) {
      auto found = found_.linked_templates.find(link.id);
      // A token whose templates exceed this size has no permissions.
      const auto* record = found != found_.linked_templates.end() &&
                                   rendered_bytes_ <= model::acl_rules_bytes_max
                               ? found->second.get()
                               : nullptr;
      if (auto policy = synthetic_policy(link, record)) {
        rendered_bytes_ +=
            record ? policy->rules.size() + policy->description.size() : 0;
        to.push_back(*std::move(policy));
      }
    };
    for (auto& [name, datacenters] : grants.services)
      add({model::service_template, model::template_variables{name},
           datacenters});
    for (auto& [name, datacenter] : grants.nodes)
      add({model::node_template,
           model::template_variables{name},
           {datacenter}});
    for (auto& link : grants.templates)
      add(link);
  }

  void write_legacy(const model::acl_token& one) {
    json_.begin_object();
    json_.field("ID", one.secret);
    json_.field("Name", one.description);
    json_.field("Type", one.type);
    json_.field("Rules", one.rules);
    json_.field("CreateIndex", one.created);
    json_.field("ModifyIndex", one.modified);
    json_.end_object();
  }

  void write_null(const char* name) {
    json_.key_text(name);
    json_.null();
  }

  json_writer& json_;
  const read_action& asked_;
  const model::acl_records& found_;
  acl_field_writer fields_;
  std::size_t rendered_bytes_ = 0; // of custom templates
};

const char* name_of(acl_kind kind) {
  switch (kind) {
  case acl_kind::token:
    return "token";
  case acl_kind::policy:
    return "policy";
  case acl_kind::role:
    return "role";
  case acl_kind::binding_rule:
    return "binding rule";
  default:
    return nullptr; // not known by an id
  }
}

rendered_ptr missing(const read_action& asked, modify_index index) {
  auto kind = asked.query.acl;
  auto* name = name_of(kind);
  if (auto fault = name ? uuid_fault(asked.query.name) : ""; !fault.empty())
    return error_reply(500,
                       std::string("failed acl ") + name + " lookup: " + fault);
  if (kind == acl_kind::policy || kind == acl_kind::policy_of_name)
    return with_index(
        text_reply("Requested policy does not exist: " + token_not_found().text,
                   404),
        index);
  if (kind == acl_kind::token || kind == acl_kind::token_of_secret)
    return with_index(error_reply(403, token_not_found().text), index);
  return with_index(empty_reply(404), index);
}

// The rules of a token of the old interface, in the current syntax.
rendered_ptr translated(const model::acl_token& one, modify_index index) {
  if (one.rules.empty())
    return with_index(
        error_reply(500, "The specified token does not have any rules set"),
        index);
  auto rules = model::translate_acl_rules(one.rules);
  if (!rules)
    return with_index(error_reply(500, rules.failure().text), index);
  return with_index(error_reply(200, *std::move(rules)), index);
}

} // namespace

void write_acl_role(json_writer& json, const model::acl_role& role,
                    std::map<std::string, std::string> policy_names) {
  const read_action plain;
  model::acl_records links;
  links.policy_names = std::move(policy_names);
  acl_record_writer(json, plain, links).write(role);
}

void write_acl_policy(json_writer& json, const model::acl_policy& one) {
  read_action asked;
  asked.query.kind = model::query_kind::acl_record;
  acl_record_writer(json, asked, {}).write(one);
}

rendered_ptr render_acl(const read_action& asked,
                        const model::acl_records& found, modify_index index) {
  if (found.kind == acl_kind::custom_template)
    return render_templates({asked.query.name}, found.policies, asked.pretty);
  bool is_list = asked.query.kind == model::query_kind::acl_list ||
                 found.kind == acl_kind::legacy_token;
  std::string body;
  json_writer json(body, asked.pretty);
  acl_record_writer to(json, asked, found);
  bool is_empty = true;
  if (is_list)
    json.begin_array();
  auto write_all = [&](auto& records) {
    for (auto& one : records)
      to.write(*one);
    is_empty = is_empty && records.empty();
  };
  write_all(found.tokens);
  if (asked.form != read_form::expanded) { // else they are inside the token
    write_all(found.policies);
    write_all(found.roles);
  }
  write_all(found.binding_rules);
  write_all(found.auth_methods);
  if (is_list)
    json.end_array();
  else if (is_empty)
    return missing(asked, index);
  if (asked.form == read_form::rules)
    return translated(*found.tokens.front(), index);
  return with_index(json_reply(std::move(body), asked.pretty), index);
}

} // namespace praetor::http
