#pragma once

// Compiles the regular expressions of one request until their total cost
// exceeds a limit. A limit on each expression alone would let a request have
// hundreds of expensive ones.

#include "protocol/model/request_limits.hpp"
#include "protocol/model/text_pattern.hpp"

namespace praetor::model {

class pattern_budget {
public:
  explicit pattern_budget(pattern_compiler compiler,
                          const request_limit& limit = limit_on::pattern_cost)
      : compiler_(compiler), limit_(limit) {}

  /// False while the log is applied, which compiles nothing.
  bool can_compile() const { return compiler_ != nullptr; }
  bool is_exceeded() const { return spent_ > limit_.max; }

  result<text_pattern_ptr> compile(std::string_view pattern) {
    auto compiled = compiler_(pattern);
    if (!compiled)
      return compiled;
    spent_ += (*compiled)->cost();
    if (auto ok = check_limit(limit_, "the set of regular expressions", spent_);
        !ok)
      return ok.failure();
    return compiled;
  }

private:
  pattern_compiler compiler_;
  const request_limit& limit_;
  std::size_t spent_ = 0;
};

} // namespace praetor::model
