#include "actors/transport/reply_assembly.hpp"

#include "actors/transport/body_parts.hpp"

namespace praetor::actors::io {

reply_assembly::~reply_assembly() {
  if (request_.who)
    request_.fail(caf::sec::request_receiver_down, "the agent is shutting down",
                  &core_.on);
}

status reply_assembly::add(std::string_view bytes, std::uint64_t plain_bytes) {
  // Only the last part may be short, or the charge would miss their overhead.
  if (bytes.empty() || bytes.size() > plain_bytes ||
      plain_bytes > part_bytes_max || body_bytes_ % part_bytes_max != 0)
    return fail(errc::bad_input, "protocol error: invalid part size of " +
                                     std::to_string(plain_bytes) + " bytes");
  body_bytes_ += plain_bytes;
  if (charge_.update({client_, body_bytes_}))
    parts_.push_back({std::string(bytes), plain_bytes});
  else
    parts_.clear();
  return {};
}

void reply_assembly::finish(asked request, remote_reply head) {
  request_ = std::move(request);
  reply_ = std::move(head);
  advance();
}

void reply_assembly::advance() {
  if (charge_.is_evicted()) {
    reply_ = evicted_reply(reply_);
  } else if (is_valid_ && !parts_.empty()) {
    core_.offload([this] { join_some(); },
                  [self = shared_from_this()] { self->advance(); });
    return;
  }
  charge_ = {};
  const auto request = std::exchange(request_, {});
  if (is_valid_)
    return request.answer(caf::make_message(std::move(reply_)), &core_.on);
  ++core_.counts.unreadable;
  request.fail(caf::sec::request_receiver_down,
               "failed to decompress a response", &core_.on);
}

// Runs on a worker, in short steps so that a huge reply delays no other.
void reply_assembly::join_some() {
  constexpr int parts_per_step = 16;
  reply_.body.reserve(body_bytes_);
  for (int i = 0; i < parts_per_step && is_valid_ && !parts_.empty(); ++i) {
    const auto& next = parts_.front();
    is_valid_ = append_part(reply_.body, next.bytes, next.plain_bytes);
    parts_.pop_front();
  }
}

} // namespace praetor::actors::io
