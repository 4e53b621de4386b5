#pragma once

// The gossip of simulated agents, as far as it reaches servers. All have one
// address: a ping names the member that it is for. What agents tell one another
// is left out, so each server hears of all of them by itself.

#include "protocol/base/assert.hpp"
#include "protocol/gossip/codec.hpp"
#include "protocol/model/records.hpp"

#include <arpa/inet.h>
#include <cstring>
#include <netinet/tcp.h>
#include <poll.h>
#include <unistd.h>

namespace praetor::bench {

struct traffic {
  std::size_t sent = 0;
  std::size_t received = 0;
};

/// Something that happens at even steps.
struct pace {
  instant next{};
  std::size_t count = 0;

  bool is_due(instant now, span step) {
    if (next == instant{})
      next = now;
    if (next > now)
      return false;
    next += step;
    ++count;
    return true;
  }
};

[[noreturn]] inline void give_up(const std::string& why) {
  std::fprintf(stderr, "%s\n", why.c_str());
  ::_exit(1);
}

inline void must(ssize_t outcome, const std::string& what) {
  if (outcome < 0)
    give_up(what + ": " + std::strerror(errno));
}

inline bool is_readable(int socket) {
  pollfd asked{socket, POLLIN, 0};
  return ::poll(&asked, 1, 0) > 0;
}

struct socket_address {
  socket_address(const std::string& host, int port) {
    raw.sin_family = AF_INET;
    raw.sin_port = htons(static_cast<std::uint16_t>(port));
    ::inet_pton(AF_INET, host.c_str(), &raw.sin_addr);
  }
  sockaddr* any() { return reinterpret_cast<sockaddr*>(&raw); }
  sockaddr_in raw{};
};

inline int dial(const std::string& host, int port) {
  int socket = ::socket(AF_INET, SOCK_STREAM, 0);
  socket_address to(host, port);
  must(socket < 0 ? -1 : ::connect(socket, to.any(), sizeof to.raw), "connect");
  int on = 1;
  ::setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  return socket;
}

inline void send_all(int socket, std::string_view bytes, traffic& counted) {
  must(::send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL), "send");
  counted.sent += bytes.size();
}

class simulated_members {
public:
  simulated_members(std::size_t count, const std::string& own,
                    std::vector<std::string> servers, traffic& counted)
      : count_(count), own_(own), servers_(std::move(servers)),
        counted_(counted) {
    socket_address here(own, port);
    for (int socket : sockets())
      must(::bind(socket, here.any(), sizeof here.raw), "bind");
    must(::listen(listener_, 64), "listen");
  }

  std::array<int, 2> sockets() const { return {datagrams_, listener_}; }

  static std::string id(std::size_t i) {
    auto digits = std::to_string(1'000'000'000'000 + i).substr(1);
    return "00000000-0000-4000-8000-" + digits;
  }
  model::node node(std::size_t i) const {
    model::node made;
    made.id = id(i);
    made.name = "agent-" + std::to_string(i);
    made.address = own_;
    made.datacenter = "dc1";
    return made;
  }

  /// A hundred at a time.
  template <class Pause>
  void join(Pause between) {
    for (std::size_t first = 0; first < count_; first += 100)
      for (auto& server : servers_) {
        int socket = dial(server, port);
        send(socket, state(first, std::min(first + 100, count_)));
        receive(socket);
        ::close(socket);
        between();
      }
  }

  /// Each member probes one of all each second, so a server is probed once.
  void probe(instant now) {
    while (probes_.is_due(now, std::chrono::seconds(1)))
      for (std::size_t i = 0; i < servers_.size(); ++i)
        send(socket_address(servers_[i], port),
             gossip::ping{static_cast<std::uint32_t>(probes_.count),
                          "s" + std::to_string(i)});
  }

  void serve() {
    if (is_readable(datagrams_))
      serve_datagram();
    if (is_readable(listener_))
      serve_stream(::accept(listener_, nullptr, nullptr));
  }

private:
  static constexpr int port = 8301;

  gossip::push_pull state(std::size_t from, std::size_t to) const {
    gossip::push_pull all;
    all.join = true;
    for (auto i = from; i < to; ++i) {
      auto tags = gossip::pack_tags({{"acls", "0"},
                                     {"build", "1.8.7:"},
                                     {"dc", "dc1"},
                                     {"id", id(i)},
                                     {"role", "node"},
                                     {"segment", ""},
                                     {"vsn", "2"},
                                     {"vsn_max", "3"},
                                     {"vsn_min", "2"}});
      all.members.push_back({{1, node(i).name, {own_, port}, tags}});
    }
    return all;
  }

  void serve_datagram() {
    std::array<char, gossip::datagram_bytes_max> room;
    socket_address from(own_, 0);
    socklen_t size = sizeof from.raw;
    auto got =
        ::recvfrom(datagrams_, room.data(), room.size(), 0, from.any(), &size);
    must(got, "recvfrom");
    counted_.received += static_cast<std::size_t>(got);
    auto all = gossip::decode_packet({room.data(), room.data() + got});
    PRAETOR_ASSERT(all);
    for (auto& one : *all)
      if (auto* asked = std::get_if<gossip::ping>(&one))
        send(from, gossip::ack{asked->number, {}});
  }

  void serve_stream(int socket) {
    auto asked = receive(socket);
    if (auto* probed = std::get_if<gossip::ping>(&asked))
      send(socket, gossip::ack{probed->number, {}});
    else
      send(socket, state(0, count_));
    ::close(socket);
  }

  void send(socket_address to, const gossip::message& what) {
    auto packet = gossip::new_packet() + gossip::encode(what);
    ::sendto(datagrams_, packet.data(), packet.size(), 0, to.any(),
             sizeof to.raw);
    counted_.sent += packet.size();
  }

  // A stream has one message each way, after its length.
  void send(int socket, const gossip::stream_message& what) {
    auto bytes = gossip::encode_stream(what);
    auto size = htole32(static_cast<std::uint32_t>(bytes.size()));
    bytes.insert(0, reinterpret_cast<char*>(&size), sizeof size);
    send_all(socket, bytes, counted_);
  }
  gossip::stream_message receive(int socket) {
    std::uint32_t size = 0;
    must(::recv(socket, &size, sizeof size, MSG_WAITALL), "recv");
    std::string bytes(le32toh(size), '\0');
    must(::recv(socket, bytes.data(), bytes.size(), MSG_WAITALL), "recv");
    counted_.received += sizeof size + bytes.size();
    auto found = gossip::decode_stream(bytes);
    if (!found)
      give_up("a stream of gossip: " + found.failure().text);
    return *std::move(found);
  }

  std::size_t count_;
  std::string own_;
  std::vector<std::string> servers_; // s0, s1, ...
  traffic& counted_;
  int datagrams_ = ::socket(AF_INET, SOCK_DGRAM, 0);
  int listener_ = ::socket(AF_INET, SOCK_STREAM, 0);
  pace probes_;
};

} // namespace praetor::bench
