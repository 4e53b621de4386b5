#pragma once

// The replies of one `link` connection that wait with their bodies by
// reference. The connection takes about one part at a time, so other replies
// overtake them, and a slow peer causes no copies. On the connection's loop
// only.

#include "actors/base/client_memory.hpp"
#include "actors/messages/remote.hpp"

#include <map>
#include <memory>

namespace praetor::actors::io {

class connection;
class link_loop;
struct parted_body;

class reply_queue : public std::enable_shared_from_this<reply_queue> {
public:
  reply_queue(link_loop& where, connection& socket)
      : loop_(where), socket_(socket) {}

  void add(std::uint64_t id, remote_reply reply);
  /// Appends the next frames to the connection's output, now or when a worker
  /// has prepared them.
  void send_next();
  /// Must be called when the connection closes.
  void clear();

private:
  /// Clients take turns. A client's replies go in the order in which they would
  /// end if each had the connection to itself: short ones overtake long ones,
  /// but not forever.
  struct position {
    client_id client{};
    std::uint64_t ends_at = 0; // a value of `sent_bytes_`
    std::uint64_t serial = 0;
    auto operator<=>(const position&) const = default;
  };
  struct entry {
    std::uint64_t id = 0;
    remote_reply head;
    shared_body body;
    std::shared_ptr<parted_body> parts; // null: it is sent as one frame
    std::size_t next_part = 0;
    memory_charge charge;
  };
  using iterator = std::map<position, entry>::iterator;

  void compress_part_of(iterator reply);
  void send_whole(iterator reply);
  void send_part(iterator reply);
  void evict(const position& place);
  void remove(iterator reply);
  static void charge(entry& reply);

  link_loop& loop_;
  connection& socket_;
  std::map<position, entry> replies_;
  client_id last_client_{};
  std::uint64_t sent_bytes_ = 0; // before compression
  std::uint64_t added_ = 0;
  bool awaits_worker_ = false;
};

/// The error for a reply whose client has exceeded its memory limit.
remote_reply evicted_reply(const remote_reply& head);

} // namespace praetor::actors::io
