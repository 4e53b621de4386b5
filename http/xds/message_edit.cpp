#include "http/xds/message_edit.hpp"

#include "protocol/base/assert.hpp"

#include <bit>

namespace praetor::http::xds {

std::vector<std::string> payloads_of(std::string_view encoded, int number) {
  std::vector<std::string> payloads;
  protobuf::reader fields(encoded);
  while (auto field = fields.next())
    if (field->number == number)
      payloads.emplace_back(field->payload);
  return payloads;
}

std::string payload_of(std::string_view encoded, int number) {
  // Protobuf merges the occurrences of a singular message field.
  std::string merged;
  for (auto& payload : payloads_of(encoded, number))
    merged += payload;
  return merged;
}

std::uint64_t varint_of(std::string_view encoded, int number) {
  std::uint64_t value = 0;
  protobuf::reader fields(encoded);
  while (auto field = fields.next())
    if (field->number == number)
      value = field->integer;
  return value;
}

protobuf::message with_payloads(std::string_view encoded, int number,
                                const std::vector<std::string>& payloads) {
  protobuf::message copy;
  protobuf::reader fields(encoded);
  while (auto field = fields.next()) {
    PRAETOR_ASSERT(field->type != protobuf::wire_type::fixed32);
    if (field->number == number)
      continue;
    if (field->is_length_delimited())
      copy.explicit_string(field->number, field->payload);
    else if (field->is_varint())
      copy.explicit_varint(field->number, field->integer);
    else
      copy.explicit_double(field->number,
                           std::bit_cast<double>(field->integer));
  }
  for (auto& payload : payloads)
    copy.explicit_string(number, payload);
  return copy;
}

} // namespace praetor::http::xds
