#pragma once

// Reads and changes single fields of encoded messages.

#include "protocol/base/protobuf.hpp"

#include <vector>

namespace praetor::http::xds {

/// The elements of a repeated string or message field.
std::vector<std::string> payloads_of(std::string_view encoded, int number);
/// A singular string or message field; empty if it is absent.
std::string payload_of(std::string_view encoded, int number);
/// A varint field; 0 if it is absent.
std::uint64_t varint_of(std::string_view encoded, int number);

/// Returns a copy in which the field has exactly these elements. Only for
/// messages that this agent has encoded.
protobuf::message with_payloads(std::string_view encoded, int number,
                                const std::vector<std::string>& payloads);

} // namespace praetor::http::xds
