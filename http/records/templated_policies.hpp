#pragma once

// Templated policies: rules that Consul has ready for services, nodes and DNS,
// with the name left open.

#include "http/json/write.hpp"
#include "protocol/base/result.hpp"
#include "protocol/model/acl/acl.hpp"

#include <span>

namespace praetor::http {

struct policy_template {
  std::string_view name; // "builtin/service"
  std::string_view rules;
  bool has_variable = false; // {{.Name}}
};

/// In the order of their names.
std::span<const policy_template> policy_templates();
/// Null when there is none of that name.
const policy_template* find_policy_template(std::string_view name);

void write(json_writer& json, const policy_template& one);

/// The rules for that name, which must be there where the template wants one.
result<std::string> fill_in(const policy_template& one,
                            const std::string& name);

/// A policy that stands in no table: it follows from a template or an
/// identity. Its id follows from its rules.
model::acl_policy synthetic_policy(std::string rules, std::string description,
                                   std::vector<std::string> datacenters = {});

/// A template as tokens and roles are linked to it.
struct template_link {
  std::string name;
  std::string variable;
  std::vector<std::string> datacenters;
};

/// Grants what the templates stand for, as identities. Those that are no
/// identity cannot be linked to.
status grant(const std::vector<template_link>& links,
             const std::string& datacenter, model::acl_grants& to);

} // namespace praetor::http
