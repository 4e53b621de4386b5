#include "actors/serving/rpc/status_probe.hpp"

#include "http/options.hpp"
#include "protocol/base/strings.hpp"

namespace praetor::actors {
namespace {

constexpr const char* status_probe_target = "/v1/status/leader";
constexpr const char* known_index_header = "X-Praetor-Known-Index";
constexpr const char* is_current_header = "Current";
constexpr const char* server_status_type = "application/x-praetor-status-1";

} // namespace

remote_request make_status_probe(modify_index known_index) {
  return {.method = "GET",
          .target = status_probe_target,
          .headers = {{known_index_header, std::to_string(known_index)}}};
}

std::optional<modify_index> known_index_in(const remote_request& request) {
  if (request.target != std::string_view(status_probe_target))
    return std::nullopt;
  auto index = http::parse_uint(forwarded_header(request, known_index_header));
  return index ? std::optional<modify_index>(*index) : std::nullopt;
}

agent::cluster_history history_of(const storage::state& state) {
  const auto* key = agent::confirmation_key;
  agent::cluster_history history{state.applied, state.restored > 0,
                                 state.shard_for(key).get(key) != nullptr};
  state.catalog.each_instance("consul", [&](const auto& instance) {
    if (auto node = state.catalog.node(instance->node))
      history.servers.push_back(
          {fnv1a(node->id), std::max(node->modified, instance->modified)});
    return history.servers.size() < agent::cluster_history::servers_max;
  });
  return history;
}

remote_reply to_reply(const server_status& status) {
  remote_reply reply{.status = 200, .content_type = server_status_type};
  reply.headers.push_back({is_current_header, status.is_current ? "1" : "0"});
  byte_writer output(reply.body);
  output.u8(static_cast<std::uint8_t>(status.level));
  if (status.history)
    write_history(output, *status.history);
  return reply;
}

server_status read_server_status(const remote_reply& reply) {
  using enum agent::service_level;
  if (reply.failure.code != errc::ok || reply.status >= 500)
    return {};
  server_status status{reply.body.starts_with("\"\"") ? stale_reads : full};
  if (reply.content_type == server_status_type) {
    byte_reader input(reply.body);
    status = {std::min(agent::service_level{input.u8()}, full),
              agent::read_history(input)};
  }
  const auto stated = header_of(reply, is_current_header);
  status.is_current = stated.empty() ? status.level == full : stated == "1";
  return status;
}

} // namespace praetor::actors
