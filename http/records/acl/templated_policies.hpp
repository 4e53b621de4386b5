#pragma once

// Policy templates as the API shows them.

#include "http/action.hpp"
#include "protocol/base/result.hpp"
#include "protocol/model/acl/acl_templates.hpp"

namespace praetor::http {

/// `stored` has the records of the custom templates.
rendered_ptr render_templates(const acl::templates& request,
                              const std::vector<model::acl_policy_ptr>& stored,
                              bool pretty);

std::string synthetic_description(const model::templated_policy& link);

/// The policy that a link stands for. It is not stored, and its ID derives from
/// its rules. `record` is its template, unless that is built in.
result<model::acl_policy>
synthetic_policy(const model::templated_policy& link,
                 const model::acl_policy* record = nullptr);

} // namespace praetor::http
