#include "http/records/mesh/encode_stored.hpp"

#include "http/json/field_writer.hpp"
#include "protocol/model/stored_fields.hpp"

namespace praetor::http {

template <class T>
model::stored_json<T> to_stored(const T& value) {
  std::string text;
  json_writer json(text);
  field_writer{json}.value(value);
  // The copy has no spare capacity.
  return {text == "[]" || text == "{}" ? std::string() : text};
}

template model::stored_json<model::node_extras>
to_stored(const model::node_extras&);
template model::stored_json<model::service_extras>
to_stored(const model::service_extras&);
template model::stored_json<model::proxy_extras>
to_stored(const model::proxy_extras&);
template model::stored_json<model::check_extras>
to_stored(const model::check_extras&);
template model::stored_json<std::vector<model::upstream>>
to_stored(const std::vector<model::upstream>&);
template model::stored_json<model::upstream> to_stored(const model::upstream&);
template model::stored_json<model::exposure> to_stored(const model::exposure&);
template model::stored_json<std::vector<model::intention_permission>>
to_stored(const std::vector<model::intention_permission>&);
template model::stored_json<model::jwt_requirement>
to_stored(const model::jwt_requirement&);

} // namespace praetor::http
