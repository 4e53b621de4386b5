#include "http/records/catalog/encode_coordinate.hpp"

#include "http/json/field_writer.hpp"
#include "protocol/model/record_fields.hpp"

namespace praetor::http {

void write(json_writer& json, const model::coordinate& where) {
  field_writer{json}.value(where);
}

void write(json_writer& json, const model::node_coordinate& one) {
  field_writer{json}.value(one);
}

} // namespace praetor::http
