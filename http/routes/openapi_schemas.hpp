#pragma once

// What the records in answers look like, as JSON Schema. Nobody writes that
// down: it is read off the JSON of two records of each kind, one in which
// every field is set and one in which none is.

#include "http/json/write.hpp"

namespace praetor::http {

/// The members of "components/schemas".
void write_schemas(json_writer& json);
/// The member "type" of a schema.
void write_schema_type(json_writer& json, std::string_view type, bool nullable);

} // namespace praetor::http
