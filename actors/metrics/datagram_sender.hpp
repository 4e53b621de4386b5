#pragma once

// Sends data that expects no reply, such as metrics, over UDP or TCP. Blocks,
// for a second at most while connecting or sending and longer if a name server
// is slow, so it belongs on a thread of its own.

#include "protocol/base/result.hpp"

#include <string>
#include <sys/socket.h>

namespace praetor::actors::io {

class datagram_sender {
public:
  enum class kind : unsigned char { datagrams, stream };

  /// "host:port", looked up for each new connection, or "unix:///path".
  datagram_sender(kind how, std::string address);
  ~datagram_sender();
  datagram_sender(const datagram_sender&) = delete;
  datagram_sender& operator=(const datagram_sender&) = delete;

  /// After an error these bytes are lost, and the next call connects again.
  status send(const std::string& bytes);
  const std::string& address() const { return address_; }

private:
  status open();
  status connect_to(const sockaddr* peer, socklen_t size);
  error give_up(const std::string& what);

  kind kind_;
  std::string address_;
  int socket_ = -1;
};

} // namespace praetor::actors::io
