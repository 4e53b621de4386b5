// The start time of commands that have a TTL.

#include "protocol/base/assert.hpp"
#include "protocol/model/command.hpp"

namespace praetor::model {

bool begins_time(const command& what) {
  if (auto* one = std::get_if<kv_operation>(&what))
    return one->ttl != span{} || one->verb == kv_verb::renew;
  if (auto* limit = std::get_if<client_limit_set>(&what))
    return limit->ttl != span{};
  auto* session = std::get_if<session_create>(&what);
  return (session && session->ttl != span{}) ||
         std::holds_alternative<session_renew>(what);
}

void begin_time_at(command& what, wall_ns now) {
  PRAETOR_ASSERT(begins_time(what));
  PRAETOR_ASSERT(now >= 0 && now <= INT64_MAX - time_to_live_max.count());
  if (auto* one = std::get_if<kv_operation>(&what))
    one->asked_at = now;
  else if (auto* session = std::get_if<session_create>(&what))
    session->asked_at = now;
  else if (auto* limit = std::get_if<client_limit_set>(&what))
    limit->asked_at = now;
  else
    std::get<session_renew>(what).asked_at = now;
}

} // namespace praetor::model
