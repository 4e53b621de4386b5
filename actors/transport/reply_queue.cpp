#include "actors/transport/reply_queue.hpp"

#include "actors/transport/body_parts.hpp"
#include "actors/transport/link_connection.hpp"

namespace praetor::actors::io {

/// Shared by all queued replies that have the same body.
struct parted_body {
  struct part {
    std::mutex mutex; // for workers
    std::atomic<bool> is_ready = false;
    std::string compressed; // empty: it is sent as it is
  };

  parted_body(shared_body whole, client_id first_client)
      : body(std::move(whole)), client(first_client),
        parts((body->size() + part_bytes_max - 1) / part_bytes_max) {}

  std::string_view plain(std::size_t index) const {
    return std::string_view(*body).substr(index * part_bytes_max,
                                          part_bytes_max);
  }

  void compress(std::size_t index) {
    auto& next = parts[index];
    const std::scoped_lock lock(next.mutex);
    if (next.is_ready)
      return;
    next.compressed = compress_part(plain(index));
    compressed_bytes += next.compressed.size();
    next.is_ready = true;
  }

  shared_body body;
  client_id client;
  std::vector<part> parts;
  std::atomic<std::size_t> compressed_bytes = 0;
  std::size_t replies = 0;
  memory_charge charge{client_memory(), memory_use::response};
};

remote_reply evicted_reply(const remote_reply& head) {
  remote_reply error;
  error.failure =
      head.is_read
          ? fail(errc::unavailable, client_memory_text)
          : fail(errc::in_doubt,
                 "the request was executed, but its response exceeds the "
                 "memory that this client may hold "
                 "(limits.memory_per_client_mb, limits.client_memory_mb)");
  return error;
}

void reply_queue::add(std::uint64_t id, remote_reply reply) {
  auto body = std::exchange(reply.queued_body, nullptr);
  const position place{reply.client, sent_bytes_ + body->size(), ++added_};
  auto& queued = replies_[place];
  if (body->size() > small_body_bytes_max) {
    auto& parts = loop_.parted_bodies[body.get()];
    if (!parts)
      parts = std::make_shared<parted_body>(body, reply.client);
    ++parts->replies;
    queued.parts = parts;
  }
  release_body_charge(body);
  queued.id = id;
  queued.head = std::move(reply);
  queued.body = std::move(body);
  queued.charge = loop_.make_charge([weak = weak_from_this(), place] {
    if (auto self = weak.lock())
      self->evict(place);
  });
  charge(queued);
}

// Each call counts as progress, so stalled replies are evicted first.
void reply_queue::charge(entry& reply) {
  constexpr std::size_t entry_bytes = 1024;
  reply.charge.update({.client = reply.head.client,
                       .bytes = entry_bytes,
                       .shared = {{reply.body.get(), reply.body->size()}},
                       .awaits_client = true});
}

void reply_queue::send_next() {
  const auto end = sent_bytes_ + part_bytes_max;
  while (!replies_.empty() && !awaits_worker_ && sent_bytes_ < end) {
    auto next = replies_.upper_bound({last_client_, UINT64_MAX, 0});
    if (next == replies_.end())
      next = replies_.begin();
    last_client_ = next->first.client;
    auto& reply = next->second;
    if (!reply.parts)
      send_whole(next);
    else if (reply.parts->parts[reply.next_part].is_ready)
      send_part(next);
    else
      compress_part_of(next);
  }
}

void reply_queue::compress_part_of(iterator reply) {
  awaits_worker_ = true;
  auto work = [parts = reply->second.parts, index = reply->second.next_part] {
    parts->compress(index);
  };
  loop_.offload(work, [weak = weak_from_this(), place = reply->first] {
    auto self = weak.lock();
    if (!self)
      return;
    self->awaits_worker_ = false;
    if (auto found = self->replies_.find(place); found != self->replies_.end())
      self->send_part(found);
    self->socket_.pause_replies();
  });
}

void reply_queue::send_whole(iterator reply) {
  auto& next = reply->second;
  sent_bytes_ += next.body->size();
  next.head.body = *next.body;
  socket_.respond(next.id, caf::make_message(std::move(next.head)));
  remove(reply);
}

void reply_queue::send_part(iterator reply) {
  auto& next = reply->second;
  auto& body = *next.parts;
  const auto plain = body.plain(next.next_part);
  const std::string_view compressed = body.parts[next.next_part].compressed;
  socket_.send_frame({frame_kind::part, next.id, plain.size()},
                     compressed.empty() ? plain : compressed);
  sent_bytes_ += plain.size();
  body.charge.update({body.client, body.compressed_bytes});
  if (++next.next_part < body.parts.size())
    return charge(next);
  socket_.respond(next.id, caf::make_message(std::move(next.head)));
  remove(reply);
}

void reply_queue::evict(const position& place) {
  auto found = replies_.find(place);
  if (found == replies_.end())
    return;
  socket_.respond(found->second.id,
                  caf::make_message(evicted_reply(found->second.head)));
  remove(found);
}

void reply_queue::remove(iterator reply) {
  // Returning this much memory to the system can take milliseconds.
  constexpr std::size_t slow_free_bytes = 4U << 20;
  auto body = std::move(reply->second.body);
  auto parts = std::move(reply->second.parts);
  replies_.erase(reply);
  if (parts && --parts->replies > 0)
    return;
  if (parts) {
    parts->charge = {};
    loop_.parted_bodies.erase(body.get());
  }
  if (body->size() >= slow_free_bytes)
    loop_.offload([body = std::move(body), parts = std::move(parts)] {}, [] {});
}

void reply_queue::clear() {
  while (!replies_.empty())
    remove(replies_.begin());
}

} // namespace praetor::actors::io
