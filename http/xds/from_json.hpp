#pragma once

// Converts the JSON of escape hatches to Envoy's messages. An extension
// (`typed_config`) travels as an xds.type.v3.TypedStruct, which Envoy converts
// itself: so all that it knows can be used, without their schemas here.

#include "protocol/base/protobuf.hpp"
#include "protocol/base/result.hpp"

#include <boost/json/value.hpp>

namespace praetor::http::xds {

/// The error names the field. `type` is one of schema.hpp.
result<protobuf::message> from_json(const std::string& type,
                                    const boost::json::value& given);

/// google.protobuf.Struct.
protobuf::message struct_of(const boost::json::object& given);

/// A string in an encoded Struct; empty if there is none with this key.
std::string string_in_struct(std::string_view encoded, std::string_view key);

} // namespace praetor::http::xds
