#include "http/records/acl/decode_acl.hpp"

#include "http/json/field_reader.hpp"
#include "http/records/decode_parts.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/model/acl/acl_custom_template.hpp"
#include "protocol/model/acl/acl_fields.hpp"

namespace praetor::http {
namespace {

namespace bj = boost::json;

// The types that an error names if the body is not an object.
constexpr const char* token_type = "structs.ACLToken";
constexpr const char* hashed_type = "object";
constexpr const char* method_type = "structs.ACLAuthMethod";

// Names ignore case, like those of all fields. Beyond the limit, a variable is
// an unknown field.
bool read_variable_field(json_field& f, model::template_variables& out) {
  if (f.string("Name", out.name))
    return true;
  const auto* value = f.value().if_string();
  if (!value || value->empty() ||
      out.others.size() >= model::template_variables_max)
    return false;
  out.others[model::fold(f.name())] = std::string(*value);
  return true;
}

bool variables(json_field& f, std::string_view name,
               std::optional<model::template_variables>& out) {
  if (f.is(name) && f.value().is_object())
    out.emplace();
  auto fields = [&](json_field& g) { return read_variable_field(g, *out); };
  return parts::nested_struct(f, name, "structs", "ACLTemplatedPolicyVariables",
                              fields);
}

// Adds the reason if the unknown field is one of Consul's.
error with_acl_hint(error why) {
  constexpr const char* namespaces =
      "Namespaces are a Consul Enterprise feature";
  constexpr std::pair<const char*, const char*> reasons[] = {
      {"AuthMethodNamespace", namespaces},
      {"NamespaceRules", namespaces},
      {"TokenNameFormat", "praetor does not give names to login tokens"}};
  for (auto [field, reason] : reasons)
    if (why.text == unknown_field(field))
      why.text += std::string(" - ") + reason;
  return why;
}

using ids = std::vector<std::string>;

struct acl_reader : field_reader<acl_reader> {
  // Where the links of the record go, and its type in Go.
  std::vector<model::acl_link>* policies = nullptr;
  std::vector<model::acl_link>* roles = nullptr;
  std::string go_type = {};

  using field_reader::read;
  bool read(std::string_view name, wall_ns& out);
  bool read(std::string_view name, span& out) {
    return parts::duration(f, name, out);
  }
  bool read(std::string_view name, model::policy_links<ids>&) {
    return read_list(name, "[]structs.", go_type + "PolicyLink", *policies);
  }
  bool read(std::string_view name, model::role_links<ids>&) {
    return read_list(name, "[]structs.", go_type + "RoleLink", *roles);
  }
  bool read(std::string_view name, std::vector<model::service_identity>& out) {
    return read_list(name, "[]*structs.", "ACLServiceIdentity", out);
  }
  bool read(std::string_view name, std::vector<model::node_identity>& out) {
    return read_list(name, "[]*structs.", "ACLNodeIdentity", out);
  }
  bool read(std::string_view name, std::vector<model::templated_policy>& out) {
    return read_list(name, "[]*structs.", "ACLTemplatedPolicy", out);
  }
  bool read(std::string_view name,
            std::optional<model::template_variables>& out) {
    return variables(f, name, out);
  }

  // A list of structs in which no other fields may be.
  template <class T>
  bool read_list(std::string_view name, const std::string& list,
                 const std::string& element, std::vector<T>& out) {
    if (!f.is(name))
      return false;
    auto place = f.inner(element);
    return f.list(name, list + element, [&](const bj::value& item) {
      auto& one = out.emplace_back();
      read_object(item, place, f.errors(), unknown::refused,
                  [&](json_field& g) { return acl_reader{{g}}.matches(one); });
    });
  }
};

bool acl_reader::read(std::string_view name, wall_ns& out) {
  if (!f.is(name))
    return false;
  auto* text = f.value().if_string();
  if (f.value().is_null() || (text && *text == no_time))
    return true;
  if (!text)
    f.errors().end("Time.UnmarshalJSON: input is not a JSON string");
  else if (auto time = parse_rfc3339(*text))
    out = *time;
  else
    f.errors().end(time.failure().text);
  return true;
}

// What clients send back with a token of the old interface.
bool told_before(json_field& f) {
  std::uint64_t index = 0;
  std::string hash;
  return f.integer("CreateIndex", index) || f.integer("ModifyIndex", index) ||
         f.string("Hash", hash);
}

// A record without links. Clients send records back as they were told them;
// what they cannot change is dropped.
template <class Record>
result<Record> read_record(std::string_view body, std::string_view go_type,
                           const char* type) {
  Record out;
  auto fields = [&](json_field& f) { return acl_reader{{f}}.matches(out); };
  auto ok = parts::read_struct(body, go_type, type, fields);
  if (!ok)
    return with_acl_hint(ok.failure());
  if constexpr (requires { out.hash; })
    out.hash.clear();
  out.created = out.modified = 0;
  return out;
}

} // namespace

result<token_request> read_acl_token(std::string_view body) {
  token_request out;
  auto& token = out.token;
  auto fields = [&](json_field& f) {
    acl_reader reader{{f}, &out.policies, &out.roles, "ACLToken"};
    reader.field("ExpirationTTL", out.ttl, model::blank::left_out);
    return reader.matches(token) || f.string("User", token.user);
  };
  auto ok = parts::read_struct(body, token_type, "", fields);
  if (!ok)
    return with_acl_hint(ok.failure());
  token.hash.clear();
  token.made = 0;
  token.created = token.modified = 0;
  return out;
}

result<model::acl_policy> read_acl_policy(std::string_view body) {
  return read_record<model::acl_policy>(body, hashed_type, "");
}

result<role_request> read_acl_role(std::string_view body) {
  role_request out;
  auto& role = out.role;
  auto fields = [&](json_field& f) {
    return acl_reader{{f}, &out.policies, nullptr, "ACLRole"}.matches(role);
  };
  auto ok = parts::read_struct(body, hashed_type, "", fields);
  if (!ok)
    return with_acl_hint(ok.failure());
  role.hash.clear();
  role.created = role.modified = 0;
  return out;
}

result<model::acl_policy> read_custom_template(std::string_view body) {
  model::acl_policy out;
  // Clients send a template back with the fields that the server derives.
  auto fields = [&](json_field& f) {
    return f.string("TemplateName", out.name) ||
           f.string("Description", out.description) ||
           f.string("Template", out.rules) || f.skipped("TemplateID") ||
           f.skipped("Schema") || f.skipped("Variables") || told_before(f);
  };
  return parts::read_into(out, body, hashed_type, "", fields);
}

result<model::template_variables>
read_template_variables(std::string_view body) {
  model::template_variables out;
  if (body.empty())
    return out;
  std::optional<model::template_variables> nested;
  auto fields = [&](json_field& f) {
    return variables(f, "TemplateVariables", nested) ||
           read_variable_field(f, out);
  };
  auto ok = parts::read_struct(body, "structs.ACLTemplatedPolicyVariables",
                               "ACLTemplatedPolicyVariables", fields);
  if (!ok)
    return ok.failure();
  return nested.value_or(out);
}

result<std::string> read_bootstrap_secret(std::string_view body) {
  std::string secret;
  if (trimmed(body).empty())
    return secret;
  auto fields = [&](json_field& f) {
    return f.string("BootstrapSecret", secret);
  };
  return parts::read_into(secret, body, "api.BootstrapRequest",
                          "BootstrapRequest", fields);
}

result<model::acl_binding_rule> read_binding_rule(std::string_view body) {
  return read_record<model::acl_binding_rule>(body, "structs.ACLBindingRule",
                                              "ACLBindingRule");
}

result<model::acl_auth_method> read_auth_method(std::string_view body) {
  return read_record<model::acl_auth_method>(body, method_type, "");
}

result<model::acl_token> read_legacy_token(std::string_view body) {
  model::acl_token out;
  out.type = "client";
  if (body.empty())
    return out;
  auto fields = [&](json_field& f) {
    return f.string("ID", out.secret) || f.string("Name", out.description) ||
           f.string("Type", out.type) || f.string("Rules", out.rules) ||
           told_before(f);
  };
  return parts::read_into(out, body, "structs.ACL", "ACL", fields);
}

result<login_request> read_login(std::string_view body) {
  login_request out;
  std::optional<std::map<std::string, std::string>> meta;
  auto fields = [&](json_field& f) {
    return f.string("AuthMethod", out.auth_method) ||
           f.string("BearerToken", out.bearer) || f.string_map("Meta", meta);
  };
  auto ok = parts::read_struct(body, "structs.ACLLoginParams", "ACLLoginParams",
                               fields);
  if (!ok)
    return with_acl_hint(ok.failure());
  if (meta)
    out.meta = *std::move(meta);
  return out;
}

result<std::vector<acl::authorization>>
read_authorizations(std::string_view body) {
  constexpr const char* go_type = "[]structs.ACLAuthorizationRequest";
  auto value = parse_json(body);
  if (!value)
    return value.failure();
  std::vector<acl::authorization> out;
  decode_errors errors;
  if (auto* all = value->if_array())
    for (auto& each : *all) {
      auto& one = out.emplace_back();
      read_object(each, {"ACLAuthorizationRequest", {}}, errors,
                  unknown::refused, [&](json_field& f) {
                    return f.string("Resource", one.resource) ||
                           f.string("Segment", one.segment) ||
                           f.string("Access", one.access);
                  });
    }
  else if (!value->is_null())
    errors.save(wrong_type(*value, "value", go_type));
  if (errors.failed())
    return fail(errc::bad_input, errors.text());
  return out;
}

result<std::string> read_agent_token(std::string_view body) {
  std::string out;
  auto fields = [&](json_field& f) { return f.string("Token", out); };
  return parts::read_into(out, body, "api.AgentToken", "AgentToken", fields);
}

} // namespace praetor::http
