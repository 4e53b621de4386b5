#include "actors/migration/mover/fence/requests.hpp"

#include "http/json/read.hpp"

#include <boost/json/serialize.hpp>

namespace praetor::actors {

result<boost::json::value> fence_request(const mover_round& round,
                                         const std::string& method,
                                         const std::string& path,
                                         const boost::json::value& body) {
  auto response =
      round.call({.method = method,
                  .target = method == "GET" ? path + "?consistent" : path,
                  .body = body.is_null() ? "" : boost::json::serialize(body)});
  if (response.is_ok())
    return http::parse_json(*response.body);
  if (response.status == 0 ||
      (response.status >= 500 && !response.is_rejection()))
    return fail(errc::unavailable, response.error_text());
  if (response.status == 409)
    return fail(errc::conflict, *response.body);
  bool is_absent = response.status == 404 ||
                   (response.status == 403 && path.starts_with("/v1/acl/") &&
                    response.body->find("ACL not found") != std::string::npos);
  return fail(is_absent ? errc::not_found : errc::bad_input,
              method + " " + path + ": " + response.error_text());
}

status unless_absent(const result<boost::json::value>& response) {
  if (response || response.failure().code == errc::not_found)
    return {};
  return response.failure();
}

status may_continue_fence(const mover_round& round, const status& so_far) {
  auto record = round.io().local()->migration;
  if (!record || record->phase != model::migration_phase::cut_over)
    return fail(errc::conflict, "the migration has changed meanwhile");
  return !so_far && so_far.failure().code == errc::unavailable ? so_far
                                                               : status();
}

} // namespace praetor::actors
