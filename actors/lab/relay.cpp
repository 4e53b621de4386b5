#include "actors/lab/relay.hpp"

#include "actors/lab/dial.hpp"
#include "actors/lab/plain_socket.hpp"
#include "protocol/base/bytes.hpp"

#include <unistd.h>

namespace praetor::actors::lab {
namespace {

// More than a packet of gossip has.
constexpr std::size_t packet_bytes_max = 64 * 1024;

// A broken connection ends at most so long after its cut.
constexpr span cut_look = std::chrono::milliseconds(1);

} // namespace

std::string hidden_host_of(const layout& plan, std::size_t node) {
  return plan.host_of(node + 100);
}

// The public port of one node for packets. What is sent to the node arrives
// here, and what it sends leaves from here.
class relay::datagrams final : public io::fair_poll::guest {
public:
  datagrams(relay& owner, std::size_t node, int socket)
      : owner_(owner), node_(node), socket_(socket) {
    turns_of(owner.pace_.loop()).clients->change(socket, this, 0, EPOLLIN);
  }

  void send(const place& to, const std::string& bytes) const {
    ::sendto(socket_, bytes.data(), bytes.size(), 0, to.get(), to.size);
  }

private:
  void on_ready(std::uint32_t) override {
    char bytes[packet_bytes_max];
    sockaddr_storage from{};
    socklen_t size = sizeof from;
    auto* address = reinterpret_cast<sockaddr*>(&from);
    auto got = ::recvfrom(socket_, bytes, sizeof bytes, 0, address, &size);
    if (got <= 0)
      return;
    if (auto sender = owner_.node_at(io::address_text(address)))
      owner_.on_datagram(*sender, node_,
                         {bytes, static_cast<std::size_t>(got)});
  }

  relay& owner_;
  std::size_t node_;
  int socket_;
};

// A TCP connection from one node to another: of `link`, which begins with a
// hello, or of gossip. Both put its length before each message.
class relay::connection : public std::enable_shared_from_this<connection> {
public:
  connection(relay& owner, bool is_link) : owner_(owner), is_link_(is_link) {}

  void attach(int side, std::size_t node, int socket) {
    auto& one = ends_[side];
    one.node = node;
    one.awaits_hello = is_link_;
    one.socket = std::make_shared<plain_socket>(owner_.pace_.loop(), socket);
    auto self = shared_from_this();
    one.socket->begin(
        [self, side](std::string_view bytes) {
          self->soon([self, side, more = std::string(bytes)] {
            self->on_bytes(side, more);
          });
        },
        [self, side] { self->soon([self, side] { self->on_end(side); }); });
  }

private:
  struct end {
    std::size_t node = 0;
    std::shared_ptr<plain_socket> socket;
    std::string heard; // less than a message
    bool awaits_hello = false;
    instant last{}; // at which something of it arrives at the other end
  };

  void soon(sim::timeline::work what) {
    owner_.time_.after({}, std::move(what));
  }

  bool is_cut(int side) const {
    return owner_.net_.is_cut(ends_[side].node, ends_[1 - side].node);
  }

  void close() {
    for (auto& one : ends_)
      one.socket->end();
  }

  void close_after_cut() {
    if (!is_cut(0) && !is_cut(1))
      return close();
    if (!ends_[0].socket->is_closed() || !ends_[1].socket->is_closed())
      owner_.time_.after(
          cut_look, [self = shared_from_this()] { self->close_after_cut(); });
  }

  // Nobody hears through a cut that the other end is gone.
  void on_end(int side) {
    if (is_cut(side))
      return close_after_cut();
    owner_.time_.at(ends_[side].last,
                    [self = shared_from_this()] { self->close(); });
  }

  // The size of the first message; 0 while it is not all there.
  std::size_t whole_size(end& from) {
    if (from.awaits_hello) {
      auto hello = io::decode_hello(from.heard);
      if (hello && *hello)
        lane_ = (*hello)->hello.by;
      return hello && *hello ? (*hello)->size : 0;
    }
    byte_reader in(from.heard);
    std::size_t size = io::frame_length_bytes + in.u32();
    return size <= from.heard.size() ? size : 0;
  }

  void on_bytes(int side, const std::string& bytes) {
    auto& from = ends_[side];
    from.heard += bytes;
    while (auto size = whole_size(from)) {
      pass(side, from.heard.substr(0, size));
      from.awaits_hello = false;
      from.heard.erase(0, size);
    }
    if (from.heard.size() > unread_bytes_max)
      close();
  }

  // TCP leaves nothing out. So a connection that has lost more than a message
  // without an answer is silent until the cut is over, and then ends.
  void pass(int side, std::string bytes) {
    if (is_broken_)
      return;
    auto [fate, may_be_lost] = draw_fate(side, bytes);
    is_broken_ = !fate.arrives && !may_be_lost;
    if (is_broken_)
      close_after_cut();
    auto& last = ends_[side].last;
    for (auto when : {fate.arrives, fate.again})
      if (when) {
        last = std::max(last, *when);
        owner_.time_.at(*when, [to = ends_[1 - side].socket, bytes] {
          to->write({{bytes, nullptr}});
        });
      }
  }

  std::pair<sim::network::fate, bool> draw_fate(int side,
                                                std::string_view bytes) {
    auto& net = owner_.net_;
    sim::passage one{ends_[side].node, ends_[1 - side].node,
                     sim::traffic::gossip};
    if (!is_link_)
      return {net.pass(one, lane_, false), false};
    auto header = io::decode_header(bytes);
    bool is_hello = ends_[side].awaits_hello;
    // What only keeps the connection is no message of the nodes.
    if (is_hello || !header || header->kind == io::frame_kind::ping)
      return {{is_cut(side) ? std::nullopt : std::optional(net.now())},
              !is_hello};
    auto content = io::read_payload(net.system(), header->kind,
                                    bytes.substr(io::frame_header_bytes));
    one.content = content ? &content->content() : nullptr;
    one.kind = content ? sim::traffic_of(*one.content) : sim::traffic::forward;
    bool has_no_answer = header->kind == io::frame_kind::message;
    return {net.pass(one, lane_, has_no_answer), has_no_answer};
  }

  relay& owner_;
  bool is_link_;
  bool is_broken_ = false;
  io::priority lane_ = io::priority::bulk;
  end ends_[2]; // the caller's, and the other
};

relay::relay(pacer& pace, sim::timeline& time, sim::network& net, layout plan)
    : pace_(pace), time_(time), net_(net), plan_(plan) {}

relay::~relay() = default;

status relay::open() {
  for (std::size_t i = 0; i < plan_.size(); ++i) {
    auto socket = io::bind_udp(plan_.host_of(i), gossip_port);
    if (!socket)
      return socket.failure();
    sockets_.push_back(std::make_unique<datagrams>(*this, i, *socket));
    for (int port : {server_port, gossip_port}) {
      auto made = io::listener::tcp(
          plan_.host_of(i), port, [this, i, port](int one, std::string caller) {
            on_socket(one, caller, i, port);
          });
      if (!made)
        return made.failure();
      listeners_.emplace_back(*std::move(made))->start_here(pace_.loop());
    }
  }
  return {};
}

std::optional<std::size_t>
relay::node_at(const std::string& hidden_host) const {
  for (std::size_t i = 0; i < plan_.size(); ++i)
    if (hidden_host == hidden_host_of(plan_, i))
      return i;
  return std::nullopt;
}

void relay::on_socket(int socket, const std::string& caller, std::size_t to,
                      int port) {
  auto from = node_at(caller);
  int onward = from ? dial({hidden_host_of(plan_, to), port}) : -1;
  if (onward < 0) {
    ::close(socket);
    return;
  }
  auto made = std::make_shared<connection>(*this, port == server_port);
  made->attach(0, *from, socket);
  made->attach(1, to, onward);
}

void relay::on_datagram(std::size_t from, std::size_t to, std::string bytes) {
  auto deliver = [this, from, to, bytes = std::move(bytes)] {
    sockets_[from]->send({hidden_host_of(plan_, to), gossip_port}, bytes);
  };
  time_.after({}, [this, from, to, deliver] {
    auto fate =
        net_.pass({from, to, sim::traffic::gossip}, io::priority::bulk, true);
    for (auto when : {fate.arrives, fate.again})
      if (when)
        time_.at(*when, deliver);
  });
}

} // namespace praetor::actors::lab
