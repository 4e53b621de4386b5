#pragma once

// Collects the parts of one reply, and has a worker join them when the rest of
// the reply has arrived. On the link's loop only.

#include "actors/base/client_memory.hpp"
#include "actors/transport/link_connection.hpp"

namespace praetor::actors::io {

class reply_assembly : public std::enable_shared_from_this<reply_assembly> {
public:
  reply_assembly(link_core& core, client_id client)
      : core_(core), client_(client) {}
  reply_assembly(const reply_assembly&) = delete;
  reply_assembly& operator=(const reply_assembly&) = delete;
  /// Fails the request if the link stops while the parts are being joined.
  ~reply_assembly();

  status add(std::string_view bytes, std::uint64_t plain_bytes);
  /// Responds to the request later, even if the connection closes.
  void finish(asked request, remote_reply head);

private:
  struct part {
    std::string bytes;
    std::size_t plain_bytes = 0;
  };

  void advance();
  void join_some();

  link_core& core_;
  client_id client_;
  std::deque<part> parts_;
  std::size_t body_bytes_ = 0;
  // An eviction takes effect with the next part or step.
  memory_charge charge_{client_memory(), memory_use::request, [] {}};
  asked request_;
  remote_reply reply_;
  bool is_valid_ = true;
};

} // namespace praetor::actors::io
