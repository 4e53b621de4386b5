#pragma once

// How auth methods check credentials. Some ask other services: a check says
// what to send next, and is told what came back. It sends nothing itself.

#include "http/auth/api_call.hpp"
#include "protocol/base/result.hpp"
#include "protocol/base/wall_time.hpp"
#include "protocol/model/acl/acl_binding.hpp"

#include <memory>
#include <variant>

namespace praetor::http {

/// A request whose answer decides, or the identity that was found.
using check_step = std::variant<api_call, model::acl_identity>;

class credential_check {
public:
  credential_check() = default;
  credential_check(const credential_check&) = delete;
  credential_check& operator=(const credential_check&) = delete;
  virtual ~credential_check() = default;

  virtual result<check_step> begin() = 0;
  /// The answer to the request of the last step.
  virtual result<check_step> on_answer(const api_answer& got) = 0;
};

using credential_check_ptr = std::shared_ptr<credential_check>;

/// The check of one login at `now`.
result<credential_check_ptr> make_check(const model::acl_auth_method& by,
                                        std::string credentials, wall_ns now);

/// Checks a new method's configuration. What remains is a check whether the
/// services answer that it names, or null.
result<credential_check_ptr> check_method(const model::acl_auth_method& what);

} // namespace praetor::http
