#include "protocol/health/grpc.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/base/protobuf.hpp"

namespace praetor::health {
namespace {

constexpr std::size_t message_head_bytes = 5; // compression flag, length as u32

// From grpc/health/v1/health.proto.
constexpr int service_field = 1;     // HealthCheckRequest.service
constexpr int status_field = 1;      // HealthCheckResponse.status
constexpr std::uint64_t serving = 1; // ServingStatus.SERVING

std::size_t big_endian(std::string_view four) {
  PRAETOR_ASSERT(four.size() == 4);
  std::size_t value = 0;
  for (auto byte : four)
    value = value << 8 | static_cast<unsigned char>(byte);
  return value;
}

} // namespace

std::string grpc_request(std::string_view service) {
  auto message = protobuf::message().string(service_field, service).bytes();
  std::string frame(1, '\0'); // not compressed
  for (int shift : {24, 16, 8, 0})
    frame.push_back(static_cast<char>(message.size() >> shift & 0xFF));
  return frame + message;
}

result<bool> grpc_serves(std::string_view body) {
  if (body.size() < message_head_bytes || body[0] != '\0')
    return fail(errc::corrupt,
                "gRPC: the response (" + std::to_string(body.size()) +
                    " bytes) is not an uncompressed gRPC message");
  auto size = big_endian(body.substr(1, 4));
  if (size > grpc_frame_bytes_max || size > body.size() - message_head_bytes)
    return fail(errc::corrupt,
                "gRPC: the response declares " + std::to_string(size) +
                    " bytes and contains " +
                    std::to_string(body.size() - message_head_bytes) +
                    "; the limit is " + std::to_string(grpc_frame_bytes_max));
  protobuf::reader fields(body.substr(message_head_bytes, size));
  std::uint64_t status = 0; // a missing field means 0: unknown
  while (auto field = fields.next())
    if (field->number == status_field && field->is_varint())
      status = field->integer;
  if (fields.has_invalid_tag())
    return fail(errc::corrupt,
                "gRPC: the response has a field of unknown type");
  if (fields.failed())
    return fail(errc::corrupt, "gRPC: the response is truncated");
  return status == serving;
}

std::string grpc_code_name(int code) {
  constexpr const char* names[] = {"OK",
                                   "Canceled",
                                   "Unknown",
                                   "InvalidArgument",
                                   "DeadlineExceeded",
                                   "NotFound",
                                   "AlreadyExists",
                                   "PermissionDenied",
                                   "ResourceExhausted",
                                   "FailedPrecondition",
                                   "Aborted",
                                   "OutOfRange",
                                   "Unimplemented",
                                   "Internal",
                                   "Unavailable",
                                   "DataLoss",
                                   "Unauthenticated"};
  if (code >= 0 && code < static_cast<int>(std::size(names)))
    return names[code];
  return "Code(" + std::to_string(code) + ")";
}

std::string grpc_error(int code, std::string_view description) {
  return "rpc error: code = " + grpc_code_name(code) +
         " desc = " + std::string(description);
}

} // namespace praetor::health
