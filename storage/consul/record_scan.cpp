#include "storage/consul/record_scan.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/base/bytes.hpp"
#include "storage/state/codec.hpp"

#include <map>
#include <utility>

namespace praetor::storage {
namespace {

std::string consul_record_type(unsigned kind) {
  static const std::map<unsigned, const char*> names{
      {0, "Register"},
      {2, "KVS"},
      {3, "Session"},
      {4, "ACL"},
      {5, "Tombstone"},
      {6, "CoordinateBatchUpdate"},
      {7, "PreparedQuery"},
      {9, "Autopilot"},
      {10, "Area"},
      {11, "ACLBootstrap"},
      {12, "Intention"},
      {13, "ConnectCA"},
      {14, "ConnectCAProviderState"},
      {15, "ConnectCAConfig"},
      {16, "Index"},
      {17, "ACLToken"},
      {19, "ACLPolicy"},
      {22, "ConfigEntry"},
      {23, "ACLRole"},
      {25, "ACLBindingRule"},
      {27, "ACLAuthMethod"},
      {29, "ChunkingState"},
      {30, "FederationState"},
      {31, "SystemMetadata"},
      {32, "ServiceVirtualIP"},
      {33, "FreeVirtualIP"},
      {34, "KindServiceName"},
      {35, "Peering"},
      {38, "PeeringTrustBundle"},
      {40, "PeeringSecret"},
      {42, "Resource"},
      {44, "Census"}};
  auto found = names.find(kind);
  return found == names.end() ? "Unknown(" + std::to_string(kind) + ")"
                              : found->second;
}

std::string_view native_record_type(state_record kind, byte_reader body) {
  // ACL and mesh records begin with the number of their table.
  auto table_name = [](unsigned table,
                       std::initializer_list<const char*> names) {
    return table < names.size() ? names.begin()[table] : "Unknown";
  };
  switch (kind) {
  case state_record::begin:
  case state_record::service_index:
  case state_record::connect_index:
  case state_record::end:
    return "Index";
  case state_record::kv_entry:
    return "KVS";
  case state_record::tombstone:
    return "Tombstone";
  case state_record::node:
  case state_record::service:
  case state_record::check:
    return "Register";
  case state_record::session:
    return "Session";
  case state_record::autopilot:
    return "Autopilot";
  case state_record::prepared_query:
    return "PreparedQuery";
  case state_record::restore_part:
    return "ChunkingState";
  case state_record::coordinate:
    return "CoordinateBatchUpdate";
  case state_record::acl:
    return table_name(body.u8(), {"Index", "ACLToken", "ACLPolicy", "ACLRole",
                                  "ACLBindingRule", "ACLAuthMethod"});
  case state_record::mesh:
    return table_name(byte_reader(body.view()).u8() - unsigned{'0'},
                      {"Index", "ConfigEntry", "Intention", "ConnectCA",
                       "FreeVirtualIP", "ServiceVirtualIP", "FederationState"});
  case state_record::peering:
    return "Peering";
  case state_record::migration:
    return "Migration";
  case state_record::enrollment:
    return "Enrollment";
  case state_record::client_limit:
    return "RateLimit";
  case state_record::floor_failure:
    return "HealthFloor";
  case state_record::backup_policy:
    return "BackupPolicy";
  case state_record::identity:
    return "ClusterIdentity";
  case state_record::journal:
    return "ChangeHistory";
  case state_record::key_limit:
    return "KeyTTL";
  case state_record::session_limit:
    return "SessionTTL";
  }
  return "Unknown";
}

} // namespace

record_scanner::record_scanner(bool is_native, scanned_record_visitor visit)
    : is_native_(is_native), visit_(std::move(visit)),
      needs_header_(!is_native) {}

// Consul's records have no length, so one that fails to parse counts as
// incomplete until it exceeds the limit. Doubling the input before each attempt
// makes the total cost linear.
status record_scanner::feed(std::string_view bytes) {
  pending_ += bytes;
  if (pending_.size() < retry_size_)
    return {};
  auto scanned = scan_pending();
  retry_size_ = 2 * pending_.size();
  return pending_.size() > state_record_bytes_max + sizeof(std::uint32_t)
             ? scanned
             : status();
}

status record_scanner::finish() {
  return scan_pending();
}

status record_scanner::scan_pending() {
  std::string_view unread = pending_;
  while (!unread.empty() || needs_header_) {
    auto size =
        is_native_ ? scan_native_record(unread) : scan_consul_record(unread);
    if (!size) {
      pending_.erase(0, pending_.size() - unread.size());
      return size.failure();
    }
    PRAETOR_ASSERT(*size > 0 && *size <= unread.size());
    unread.remove_prefix(*size);
  }
  pending_.clear();
  return {};
}

result<std::size_t> record_scanner::scan_consul_record(std::string_view bytes) {
  auto unread = bytes;
  if (needs_header_) {
    auto header = read_msgpack(unread);
    if (!header)
      return named("invalid header", header.failure());
    needs_header_ = false;
    last_index_ = header->number("LastIndex");
    return header_size_ = bytes.size() - unread.size();
  }
  PRAETOR_ASSERT(!bytes.empty());
  unsigned kind = static_cast<unsigned char>(bytes[0]);
  auto type = consul_record_type(kind);
  unread.remove_prefix(1);
  auto data = read_msgpack(unread);
  if (!data)
    return named("invalid record of type " + type, data.failure());
  bytes.remove_suffix(unread.size());
  auto key = type == "KVS" ? data->text("Key") : "";
  visit_({type, bytes.size() + std::exchange(header_size_, 0), key, &*data,
          kind, bytes});
  return bytes.size();
}

result<std::size_t> record_scanner::scan_native_record(std::string_view bytes) {
  byte_reader frame(bytes);
  auto length = frame.u32();
  if (frame.failed() || length == 0 || length > frame.left())
    return fail(errc::corrupt,
                "invalid record length: " + std::to_string(length) + " with " +
                    std::to_string(frame.left()) + " bytes remaining");
  auto size = sizeof length + length;
  PRAETOR_ASSERT(size <= bytes.size());
  byte_reader body(bytes.substr(sizeof length, length));
  auto kind = static_cast<state_record>(body.u8());
  auto type = native_record_type(kind, body);
  visit_({type, size, kind == state_record::kv_entry ? body.view() : "",
          nullptr, static_cast<unsigned>(kind), bytes.substr(0, size)});
  return size;
}

} // namespace praetor::storage
