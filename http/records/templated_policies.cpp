#include "http/records/templated_policies.hpp"

#include "protocol/base/uuid.hpp"
#include "protocol/model/acl/acl_binding.hpp"

#include <openssl/evp.h>

#include <algorithm>
#include <array>

namespace praetor::http {
namespace {

constexpr std::string_view place_of_name = "{{.Name}}";
constexpr std::string_view service_template = "builtin/service";
constexpr std::string_view node_template = "builtin/node";

constexpr policy_template all_templates[] = {
    {"builtin/dns", R"(node_prefix "" { policy = "read" }
service_prefix "" { policy = "read" }
query_prefix "" { policy = "read" }
)"},
    {node_template, R"(node "{{.Name}}" { policy = "write" }
service_prefix "" { policy = "read" }
)",
     true},
    {"builtin/nomad-client", R"(agent "{{.Name}}" { policy = "read" }
node "{{.Name}}" { policy = "write" }
service_prefix "" { policy = "write" }
)",
     true},
    {"builtin/nomad-server", R"(acl = "write"
agent_prefix "" { policy = "read" }
node_prefix "" { policy = "read" }
service_prefix "" { policy = "write" }
)"},
    {service_template, R"(service "{{.Name}}" { policy = "write" }
service "{{.Name}}-sidecar-proxy" { policy = "write" }
service_prefix "" { policy = "read" }
node_prefix "" { policy = "read" }
)",
     true},
};

// What the variables of a template have to look like (JSON Schema).
constexpr std::string_view schema_of_name =
    R"({"type":"object","properties":{"name":{"type":"string","minLength":1}},)"
    R"("required":["name"]})";

std::string digest_of(const std::string& text) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned size = 0;
  auto done = EVP_Digest(text.data(), text.size(), digest.data(), &size,
                         EVP_sha256(), nullptr);
  PRAETOR_ASSERT(done == 1);
  return {reinterpret_cast<const char*>(digest.data()), size};
}

} // namespace

std::span<const policy_template> policy_templates() {
  return all_templates;
}

const policy_template* find_policy_template(std::string_view name) {
  auto found = std::find_if(std::begin(all_templates), std::end(all_templates),
                            [&](auto& one) { return one.name == name; });
  return found == std::end(all_templates) ? nullptr : &*found;
}

void write(json_writer& json, const policy_template& one) {
  json.begin_object();
  json.field("TemplateName", one.name);
  json.field("Schema", one.has_variable ? schema_of_name : "");
  json.field("Template", one.rules);
  json.end_object();
}

result<std::string> fill_in(const policy_template& one,
                            const std::string& name) {
  std::string rules(one.rules);
  if (!one.has_variable)
    return rules;
  if (name.empty())
    return fail(errc::bad_input, "templated policy \"" + std::string(one.name) +
                                     "\" requires the variable \"name\"");
  if (!model::is_identity_name(name))
    return fail(errc::bad_input,
                "templated policy \"" + std::string(one.name) +
                    "\" has an invalid name. Only alphanumeric characters, "
                    "'-' and '_' are allowed");
  for (auto at = rules.find(place_of_name); at != rules.npos;
       at = rules.find(place_of_name, at + name.size()))
    rules.replace(at, place_of_name.size(), name);
  return rules;
}

model::acl_policy synthetic_policy(std::string rules, std::string description,
                                   std::vector<std::string> datacenters) {
  constexpr std::size_t id_bytes = 16;
  model::acl_policy out;
  out.hash = digest_of(rules);
  out.id = to_hex(std::string_view(out.hash).substr(0, id_bytes));
  out.name = "synthetic-policy-" + out.id;
  out.description = std::move(description);
  out.rules = std::move(rules);
  out.datacenters = std::move(datacenters);
  return out;
}

status grant(const std::vector<template_link>& links,
             const std::string& datacenter, model::acl_grants& to) {
  for (auto& one : links) {
    auto* known = find_policy_template(one.name);
    if (!known)
      return fail(errc::bad_input,
                  "unknown templated policy \"" + one.name + "\"");
    if (auto ok = fill_in(*known, one.variable); !ok)
      return ok.failure();
    if (known->name == service_template) {
      to.services.push_back({one.variable, one.datacenters});
    } else if (known->name == node_template) {
      auto places = one.datacenters;
      if (places.empty())
        places.push_back(datacenter);
      for (auto& place : places)
        to.nodes.push_back({one.variable, place});
    } else {
      return fail(errc::unsupported,
                  "linking to the templated policy \"" + one.name +
                      "\" is not supported: create a policy with the rules "
                      "from POST /v1/acl/templated-policy/preview/" +
                      one.name + " and link to that instead");
    }
  }
  return {};
}

} // namespace praetor::http
