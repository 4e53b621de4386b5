#pragma once

#include "http/rendered.hpp"
#include "protocol/model/acl/acl.hpp"
#include "protocol/model/acl/authorizer.hpp"

namespace praetor::http {

/// Applies the caller's ACLs to one of the agent's lists.
class acl_list_filter {
public:
  /// Null rights mean that ACLs are disabled.
  acl_list_filter(model::rights rights, std::string_view token)
      : rights_(std::move(rights)),
        is_anonymous_(token.empty() || token == model::anonymous_secret) {}

  /// Call this before a filter expression is evaluated. Otherwise the header
  /// would reveal whether a hidden record matches the expression.
  bool may_read(model::resource kind, const std::string& name) {
    const bool is_allowed =
        !rights_ || rights_->allows(kind, name, model::access::read);
    has_hidden_ = has_hidden_ || !is_allowed;
    return is_allowed;
  }

  /// Tells a caller with a token that records were hidden.
  rendered_ptr with_header(const rendered_ptr& response) const {
    if (!has_hidden_ || is_anonymous_)
      return response;
    auto marked = std::make_shared<rendered>(*response);
    marked->headers.push_back({"X-Consul-Results-Filtered-By-ACLs", "true"});
    return marked;
  }

private:
  model::rights rights_;
  bool is_anonymous_;
  bool has_hidden_ = false;
};

} // namespace praetor::http
