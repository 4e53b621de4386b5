#include "http/api_response.hpp"

namespace praetor::http {

error api_response::failure() const {
  return fail(status == 403 ? errc::denied : errc::unavailable,
              body.empty() ? reason_phrase(status) : body);
}

std::string api_response::header_value(std::string_view name) const {
  for (const auto& field : headers)
    if (equals_ignoring_case(field.name, name))
      return field.value;
  return {};
}

std::string api_response::content_hash() const {
  return header_value("X-Consul-Contenthash");
}

} // namespace praetor::http
