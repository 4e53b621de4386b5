#include "http/records/decode_parts.hpp"

namespace praetor::http {

namespace bj = boost::json;

constexpr const char* service_type = "structs.ServiceDefinition";

result<model::service_definition> read_agent_service(std::string_view body) {
  model::service_definition out;
  auto ok = parts::read_body(
      body, service_type, [&](const bj::value& value, decode_errors& errors) {
        parts::read_service(value, {}, errors, out);
      });
  if (!ok)
    return ok.failure();
  return out;
}

result<model::check_definition> read_agent_check(std::string_view body) {
  model::check_definition out;
  auto ok =
      parts::read_body(body, "structs.CheckDefinition",
                       [&](const bj::value& value, decode_errors& errors) {
                         parts::read_check(value, errors, out);
                       });
  if (!ok)
    return ok.failure();
  return out;
}

result<check_update> read_check_update(std::string_view body) {
  check_update out;
  auto ok = parts::read_body(
      body, "agent.checkUpdate",
      [&](const bj::value& value, decode_errors& errors) {
        const json_place place{"checkUpdate", "", false};
        read_object(value, place, errors, unknown::refused, [&](json_field& f) {
          return f.string("Status", out.status) ||
                 f.string("Output", out.output);
        });
      });
  if (!ok)
    return ok.failure();
  return out;
}

} // namespace praetor::http
