#include "protocol/model/request_limits.hpp"

namespace praetor::model {

status check_limit(const request_limit& limit, std::string_view field,
                   std::size_t size) {
  if (size <= limit.max)
    return {};
  return fail(errc::too_large, std::string(field) + " has " +
                                   std::to_string(size) + " " +
                                   std::string(limit.unit) + "; the limit is " +
                                   std::to_string(limit.max) + " (" +
                                   std::string(limit.name) + ")");
}

} // namespace praetor::model
