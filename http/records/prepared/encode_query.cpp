#include "http/json/field_writer.hpp"
#include "protocol/model/query_fields.hpp"

namespace praetor::http {

void write(json_writer& json, const model::prepared_query& query) {
  field_writer{json}.value(query);
}

} // namespace praetor::http
