#include "actors/serving/http/snapshot_stream.hpp"

#include "actors/base/log_line.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/serving/http/session_deadline.hpp"
#include "actors/serving/rpc/forwarding.hpp"
#include "http/replies.hpp"

namespace praetor::actors {
namespace {

using stream_direction = snapshot_stream::direction;
using step_kind = http::transfer_step::kind;

bool is_transfer_header(const http::header& header) {
  return equals_ignoring_case(header.name, http::transfer_header);
}

// Empty if the response ends the transfer.
std::string transfer_id_in(const http::rendered& response) {
  auto header = std::ranges::find_if(response.headers, is_transfer_header);
  return header == response.headers.end() ? std::string() : header->value;
}

void set_transfer_step(active_request& active, step_kind type) {
  auto& stream = *active.snapshot;
  auto& headers = active.request->headers;
  std::erase_if(headers, is_transfer_header);
  headers.push_back(
      {http::transfer_header,
       http::encode_transfer_step({type, stream.offset, stream.id})});
  stream.is_between_steps = false;
}

// Returns the next chunk's step, or nothing if the session must wait.
std::optional<step_kind> take_upload_chunk(http_session_ptr self) {
  auto& state = self->state;
  auto& active = state.active();
  if (auto chunk = state.connection->take_body_chunk()) {
    active.request->body += chunk->bytes;
    return chunk->is_last ? step_kind::last : step_kind::more;
  }
  if (!state.connection->has_more_body() || is_half_closed(state.phase))
    state.request_responder->answer(
        state.request_id,
        http::error_reply(400, "failed to receive the snapshot: the request "
                               "body is incomplete; nothing was changed"),
        nullptr);
  return std::nullopt;
}

bool finish_upload_step(http_session_ptr self, const http::rendered& response) {
  auto& active = self->state.active();
  auto& stream = *active.snapshot;
  if (auto id = transfer_id_in(response); !id.empty()) {
    stream.id = std::move(id);
    active.request->body.clear();
    return true;
  }
  if (response.status != 200)
    cancel_snapshot_stream(self);
  active.snapshot.reset();
  return false;
}

void finish_download_step(http_session_ptr self,
                          const http::rendered& response) {
  auto& state = self->state;
  auto& stream = *state.active().snapshot;
  // The status was sent, so only an incomplete body can signal the failure.
  if (response.status != 200 || !response.body) {
    log::warn("agent.http: failed to stream a snapshot: {}",
              response.body ? *response.body : std::string());
    stream.is_between_steps = false;
    return self->send(self, at::stop::value);
  }
  stream.offset += response.body->size();
  state.connection->stream_shared(response.body);
  if (!transfer_id_in(response).empty())
    return;
  state.activity.emplace<awaiting_request>();
  state.connection->end_stream();
  state.times.end(*state.services, response.status);
}

} // namespace

void begin_snapshot_stream(http_session_state& state) {
  auto& active = state.active();
  auto& head = *active.request;
  if (!head.policy().has(http::trait::snapshot))
    return;
  std::erase_if(head.headers, is_transfer_header);
  bool is_upload = head.verb == http::method::put;
  // Without chunks, only a length lets the client detect a truncated download.
  if (is_upload ? !state.connection->has_more_body()
                : !head.policy().has(http::trait::download) || head.http10)
    return;
  active.snapshot = std::make_unique<snapshot_stream>();
  set_transfer_step(active, step_kind::more);
  if (is_upload)
    active.snapshot->mode = stream_direction::upload;
  else
    head.body.clear();
  active.snapshot->offset = head.body.size();
}

bool prepare_snapshot_step(http_session_ptr self) {
  auto& state = self->state;
  auto* active = std::get_if<active_request>(&state.activity);
  if (!active || !active->snapshot || !active->snapshot->is_between_steps)
    return false;
  if (state.connection->has_output())
    state.stream->write(state.connection->take_output());
  if (state.has_output_backlog())
    return false;
  auto type = active->snapshot->mode == stream_direction::download
                  ? step_kind::more
                  : take_upload_chunk(self);
  if (!type)
    return false;
  set_transfer_step(*active, *type);
  active->snapshot->offset += active->request->body.size();
  clear_deadline(state); // each chunk has its own time limit
  return true;
}

bool finish_snapshot_step(http_session_ptr self,
                          const http::rendered& response) {
  auto& active = self->state.active();
  auto& stream = *active.snapshot;
  if (auto* forwarded = std::get_if<request_stage::forwarded>(&active.stage))
    stream.via = forwarded->via;
  active.stage = request_stage::executing{};
  if (stream.mode == stream_direction::download && stream.id.empty()) {
    stream.id = transfer_id_in(response);
    return false;
  }
  stream.is_between_steps = true;
  if (stream.mode != stream_direction::download)
    return finish_upload_step(self, response);
  finish_download_step(self, response);
  return true;
}

bool begin_snapshot_download(http_session_ptr self,
                             const http::rendered& response,
                             const http::read_source* source) {
  auto first = std::make_shared<http::rendered>(response);
  if (std::erase_if(first->headers, is_transfer_header) == 0 || !first->body) {
    cancel_snapshot_stream(self); // a failed audit log replaces the response
    return false;
  }
  auto& state = self->state;
  auto& active = state.active();
  auto head = http::finish(*active.request, *state.services->node_context,
                           first, source, true);
  head.chunked_stream = true;
  state.connection->respond(std::move(head));
  active.snapshot->offset = first->body->size();
  active.snapshot->is_between_steps = true;
  return true;
}

bool awaits_snapshot_chunk(const http_session_state& state) {
  const auto* active = std::get_if<active_request>(&state.activity);
  return active && active->snapshot && active->snapshot->is_between_steps &&
         active->snapshot->mode != stream_direction::download;
}

void cancel_snapshot_stream(http_session_ptr self) {
  const auto& services = *self->state.services;
  auto& active = self->state.active();
  if (!active.snapshot || active.snapshot->id.empty())
    return;
  if (!active.snapshot->via)
    return self->send(services.snapshot_archiver, at::unwatch::value,
                      active.snapshot->id);
  active.request->body.clear();
  set_transfer_step(active, step_kind::cancel);
  auto rpc = to_remote(services, *active.request);
  auto pending =
      active.snapshot->via == request_stage::forwarded::relay::datacenter_router
          ? request(self, services.datacenters, at::call::value,
                    std::string(active.request->query_value("dc")), rpc)
          : request(self, services.cluster, at::call::value, rpc);
  // If this request is lost, the transfer expires.
  pending.then([](const remote_reply&) {}, [](caf::error&) {});
}

} // namespace praetor::actors
