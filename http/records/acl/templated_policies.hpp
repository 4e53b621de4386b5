#pragma once

// Policy templates as the API shows them.

#include "http/json/write.hpp"
#include "protocol/base/result.hpp"
#include "protocol/model/acl/acl_templates.hpp"

namespace praetor::http {

void write(json_writer& json, const model::policy_template& source);

/// The policy that a link stands for. It is not stored, and its ID derives from
/// its rules.
result<model::acl_policy> synthetic_policy(const model::templated_policy& link);

} // namespace praetor::http
