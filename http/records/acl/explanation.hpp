#pragma once

// The response of /v1/acl/explain.

#include "http/action.hpp"
#include "protocol/model/acl/acl_explain.hpp"

namespace praetor::http {

struct explained_access {
  acl::authorization question;
  std::string accessor;
  std::string datacenter;
  bool allows_by_default = false;
  std::string token_error = {}; // why the token cannot be used at all
  model::access_explanation explanation = {};
};

/// The request must name a valid resource.
model::access_question question_of(const acl::authorization& request);

rendered_ptr render_explanation(const explained_access& report, bool pretty);

} // namespace praetor::http
