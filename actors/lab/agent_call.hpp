#pragma once

// One HTTP request of the lab to a real agent. It is served by the lab's own
// loop, which goes on relaying meanwhile: the answer may need other nodes.

#include "actors/lab/plain_socket.hpp"
#include "http/client/client.hpp"

namespace praetor::actors::lab {

class agent_call {
public:
  agent_call(io::loop& on, const std::string& host, int port,
             const http::client::request& what);
  agent_call(const agent_call&) = delete;
  agent_call& operator=(const agent_call&) = delete;
  ~agent_call();

  bool is_over() const { return !socket_ || socket_->is_closed(); }
  /// Status and body; nothing until the agent has answered.
  std::optional<http::client::response> answer() const;

private:
  std::shared_ptr<plain_socket> socket_;
  std::string heard_;
};

} // namespace praetor::actors::lab
