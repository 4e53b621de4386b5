#include "actors/serving/rpc/status_probe.hpp"

#include "actors/raft/generation_zero.hpp"
#include "http/options.hpp"

namespace praetor::actors {
namespace {

constexpr const char* identity_header = "Cluster";
constexpr const char* superseded_header = "Superseded";
constexpr const char* server_status_type = "application/x-praetor-status-1";

} // namespace

std::optional<modify_index> known_index_in(const remote_request& request) {
  if (request.target != std::string_view(status_probe_target))
    return std::nullopt;
  auto index = http::parse_uint(forwarded_header(request, known_index_header));
  return index ? std::optional<modify_index>(*index) : std::nullopt;
}

remote_reply to_reply(const server_status& status,
                      const storage::state& state) {
  remote_reply reply{.status = 200, .content_type = server_status_type};
  reply.headers.push_back({is_current_header, status.is_current ? "1" : "0"});
  if (status.is_superseded)
    reply.headers.push_back({superseded_header, "1"});
  byte_writer output(reply.body);
  output.u8(static_cast<std::uint8_t>(status.level));
  if (const auto& cluster = status.cluster) {
    generation_zero::write_history(output, state, cluster->is_confirmed);
    if (state.identity)
      reply.headers.push_back(
          {identity_header, encode_cluster_identity(cluster->identity)});
  }
  return reply;
}

server_status read_server_status(const remote_reply& reply) {
  using enum agent::service_level;
  if (reply.failure.code != errc::ok || !is_from_supported_release(reply))
    return {};
  byte_reader input(reply.body);
  server_status status{
      .level = std::min(agent::service_level{input.u8()}, full),
      .is_current = header_of(reply, is_current_header) == "1",
      .is_superseded = !header_of(reply, superseded_header).empty()};
  if (const auto history = generation_zero::read_history(input)) {
    auto identity =
        model::decode_cluster_identity(header_of(reply, identity_header));
    status.cluster = {identity ? *std::move(identity) : history->identity(),
                      history->is_confirmed, status.level == full};
    status.applied = history->applied;
  }
  return status;
}

} // namespace praetor::actors
