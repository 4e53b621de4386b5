#include "http/records/operator/client_limits.hpp"

#include "http/records/decode_parts.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/base/ip_address.hpp"
#include "protocol/base/uuid.hpp"

namespace praetor::http {

std::string remote_address(std::string_view address) {
  auto parsed = parse_ip_address(address);
  auto text = parsed ? format_address(parsed->unmapped()) : "";
  return text == "127.0.0.1" || text == "::1" ? "" : text;
}

result<std::string> token_limit_id(std::string_view accessor) {
  if (!is_uuid(accessor))
    return bad_input("the accessor ID must be a UUID");
  return std::string(model::token_limit_prefix) + model::fold(accessor);
}

result<std::string> host_limit_id(std::string_view host) {
  if (host.empty() || host.size() > model::client_name_bytes_max)
    return bad_input("the host must be an IP address or a node name of up to " +
                     std::to_string(model::client_name_bytes_max) + " bytes");
  auto name = parse_ip_address(host) ? remote_address(host) : model::fold(host);
  if (name.empty())
    return bad_input("every host has this loopback address: use the node name");
  return std::string(model::host_limit_prefix) + name;
}

result<model::client_limit_set> read_client_limit(std::string_view body) {
  model::client_limit_set limit;
  limit.rate = UINT64_MAX; // a forgotten rate must not block the client
  auto ok = parts::read_struct(
      body, "RateLimit", "RateLimit", [&](json_field& field) {
        return field.integer("Rate", limit.rate) ||
               parts::duration(field, "TTL", limit.ttl);
      });
  if (!ok)
    return ok.failure();
  if (limit.rate > model::client_rate_max)
    return bad_input("Rate is required and must be between 0 and " +
                     std::to_string(model::client_rate_max));
  if (limit.ttl < model::time_to_live_min ||
      limit.ttl > model::time_to_live_max)
    return bad_input("TTL is required and must be between " +
                     format_duration(model::time_to_live_min) + " and " +
                     format_duration(model::time_to_live_max));
  return limit;
}

void write(json_writer& json, const model::client_limit& limit) {
  const std::string_view id = limit.id;
  json.begin_object();
  json.field("Kind", id.substr(0, id.find('/')));
  json.field("Name", id.substr(id.find('/') + 1));
  json.field("Rate", limit.rate);
  json.field("TTL", format_duration(limit.ttl));
  json.field("ExpirationTime",
             format_time(span(limit.expires) / std::chrono::seconds(1)));
  json.field("CreateIndex", limit.created);
  json.field("ModifyIndex", limit.modified);
  json.end_object();
}

} // namespace praetor::http
