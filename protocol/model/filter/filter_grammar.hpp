#pragma once

// The syntax of filter expressions, without regard to the fields of records.

#include "protocol/model/filter/filter.hpp"

namespace praetor::model {

/// An expression as steps over comparisons that are yet to be checked.
struct filter_syntax {
  std::vector<filter_step> steps;
  std::vector<filter_match> matches;
};

/// Errors name the place and the tokens that could have stood there.
result<filter_syntax> parse_filter_syntax(std::string_view text);

} // namespace praetor::model
