#pragma once

// The records of access control in Consul's field names and order.

#include "http/json/write.hpp"
#include "http/read_action.hpp"
#include "http/rendered.hpp"

namespace praetor::http {

/// Renders ACL records, or the error that tells that there are none.
rendered_ptr render_acl(const read_action& asked,
                        const model::acl_records& found, modify_index index);

/// A policy with its rules.
void write_acl_policy(json_writer& json, const model::acl_policy& one);
/// `policy_names` has the names of the role's policies by ID.
void write_acl_role(json_writer& json, const model::acl_role& role,
                    std::map<std::string, std::string> policy_names);

} // namespace praetor::http
