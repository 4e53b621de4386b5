#include "actors/transport/reply_queue.hpp"

#include "actors/transport/answer_ref.hpp"
#include "actors/transport/body_parts.hpp"
#include "actors/transport/link_codec.hpp"
#include "protocol/base/bytes.hpp"
#include "protocol/base/prng.hpp"
#include "tests/unit/actors/link_world.hpp"
#include "tests/unit/actors/raw_client.hpp"

namespace praetor::actors::io::reply_queue_test {

using tests::by_name;

constexpr std::size_t mebibyte = 1U << 20;
constexpr client_id reader{7};

std::string noise(std::size_t size) {
  prng rng(1);
  std::string block(64U << 10, '\0'); // larger than zlib's window
  for (auto& byte : block)
    byte = static_cast<char>(rng.next());
  std::string bytes;
  while (bytes.size() < size)
    bytes.append(block, 0, size - bytes.size());
  return bytes;
}

tests::world_node patient_node() {
  auto settings = tests::settings_of("node");
  settings.limits.silence_max = std::chrono::hours(1);
  settings.limits.bulk_queue_bytes_max = mebibyte;
  return tests::world_node(settings);
}

// Responds to "read" with the body, and to "copy" with a copy. It echoes other
// texts.
struct server {
  explicit server(std::string bytes)
      : body(std::make_shared<const std::string>(std::move(bytes))) {
    auto serve =
        [body = body](pinned<caf::event_based_actor>* self) -> caf::behavior {
      return {[=](const std::string& text) {
        remote_reply reply;
        reply.is_read = text == "read";
        reply.client = reader;
        if (reply.is_read &&
            queues_body(self->current_sender(), reply, body->size()))
          reply.queued_body = body;
        else
          reply.body = reply.is_read || text == "copy" ? *body : text;
        return reply;
      }};
    };
    node.carrier->offer(by_name, spawn_here(serve));
    node.start();
  }
  // On the link's loop, so that it responds before the link writes.
  template <class F>
  caf::actor spawn_here(F& serve) {
    caf::actor_config config{&node.on};
    return node.system.spawn_functor<caf::no_spawn_options>(std::true_type{},
                                                            config, serve);
  }
  ~server() { client_memory().set_limits({}); }

  remote_reply read_by_link() const {
    auto agent = patient_node();
    agent.start();
    auto peer = agent.carrier->reach(node.address(), by_name, priority::bulk);
    auto reply = std::make_shared<std::promise<remote_reply>>();
    agent.system.spawn([=](caf::event_based_actor* self) {
      self->request(peer, caf::infinite, std::string("read"))
          .then([=](const remote_reply& value) { reply->set_value(value); },
                [=](caf::error&) { reply->set_value({}); });
    });
    return tests::wait_for(reply->get_future());
  }

  shared_body body;
  tests::world_node node = patient_node();
};

// Reads only on demand.
struct slow_peer {
  explicit slow_peer(server& from)
      : system(from.node.system), socket(from.node.carrier->ports().front()) {
    auto hello = encode(link_hello{"dc1", "node", 1, priority::bulk});
    socket.send(hello);
    socket.receive(hello.size());
  }

  void request(const std::string& text, int count = 1) {
    for (int i = 0; i < count; ++i)
      REQUIRE(
          append_frame(system, output,
                       {frame_kind::request, ++last_id, std::uint64_t(by_name)},
                       caf::make_message(text)));
  }

  remote_reply next_reply() {
    socket.send({output.data(), output.size()});
    output.clear();
    for (;;) {
      auto head = socket.receive(frame_header_bytes);
      REQUIRE(head.size() == frame_header_bytes);
      auto header = *decode_header(head);
      if (header.kind == frame_kind::ping)
        continue;
      auto payload = socket.receive(byte_reader(head).u32() +
                                    frame_length_bytes - head.size());
      received_bytes += payload.size();
      if (header.kind == frame_kind::part) {
        ++parts;
        REQUIRE(append_part(bodies[header.id], payload, header.target));
        continue;
      }
      REQUIRE(header.kind == frame_kind::answer);
      auto reply =
          read_payload(system, header.kind, payload)->get_as<remote_reply>(0);
      if (auto body = bodies.extract(header.id))
        reply.body = std::move(body.mapped());
      return reply;
    }
  }

  caf::actor_system& system;
  tests::raw_client socket;
  std::vector<char> output;
  std::uint64_t last_id = 0;
  std::map<std::uint64_t, std::string> bodies;
  std::size_t received_bytes = 0;
  int parts = 0;
};

TEST_CASE("a body of any size crosses the link unchanged") {
  for (auto size : {small_body_bytes_max, small_body_bytes_max + 1,
                    2 * part_bytes_max, frame_bytes_max + 1}) {
    server source(std::string(size - size / 2, 'x') + noise(size / 2));
    auto reply = source.read_by_link();
    CHECK(reply.is_read);
    CHECK((reply.body == *source.body));
  }
}

TEST_CASE("a large body is compressed") {
  server source(std::string(mebibyte, 'x'));
  slow_peer peer(source);
  peer.request("read");
  CHECK((peer.next_reply().body == *source.body));
  CHECK(peer.received_bytes < mebibyte / 10);
}

TEST_CASE("a small reply overtakes large ones, which share their memory") {
  constexpr int reads = 64;
  server source(noise(mebibyte));
  slow_peer peer(source);
  peer.request("read", reads);
  peer.request("write");
  int received = 0;
  while (peer.next_reply().is_read)
    ++received;
  CHECK(received < reads);
  CHECK(client_memory().held_by(reader) / mebibyte == 1);
  for (; received < reads; ++received)
    CHECK((peer.next_reply().body == *source.body));
  CHECK(peer.parts > 0);
}

TEST_CASE("small replies beyond the limit of the queue all arrive") {
  constexpr int requests = 200;
  server source(noise(100'000));
  slow_peer peer(source);
  for (const auto* kind : {"copy", "read"}) {
    peer.request(kind, requests);
    for (int i = 0; i < requests; ++i)
      REQUIRE((peer.next_reply().body == *source.body));
  }
}

TEST_CASE("a client above its memory limit loses only its large replies") {
  constexpr int reads = 12;
  server source(noise(8 * mebibyte));
  memory_limits limits;
  limits[memory_use::request].client_bytes = mebibyte;
  client_memory().set_limits(limits);
  slow_peer peer(source);
  peer.request("read", reads);
  std::map<std::string, std::size_t> failures;
  for (int i = 0; i < reads; ++i)
    ++failures[peer.next_reply().failure.text];
  CHECK(failures[""] >= exempt_large_charges);
  CHECK(failures[client_memory_text] > 0);
  peer.request("write");
  CHECK(peer.next_reply().body == "write");
}

TEST_CASE("a backlog above the memory limit closes the connection") {
  server source(noise(8 * mebibyte));
  client_memory().set_limits({.total_bytes = mebibyte});
  slow_peer peer(source);
  peer.request("copy", 4);
  const auto before = client_memory().rejections();
  peer.socket.send({peer.output.data(), peer.output.size()});
  const auto end = std::chrono::steady_clock::now() + tests::deadline;
  while (client_memory().rejections() == before &&
         std::chrono::steady_clock::now() < end)
    std::this_thread::yield();
  REQUIRE(client_memory().rejections() > before);
  CHECK(peer.socket.rest().has_value());
}

TEST_CASE("a malformed part is rejected") {
  const std::string plain(1000, 'x');
  const auto part = compress_part(plain);
  std::string body;
  CHECK(append_part(body, part, plain.size()));
  for (auto size : {plain.size() - 1, plain.size() + 1, SIZE_MAX})
    CHECK_FALSE(append_part(body, part, size));
  CHECK_FALSE(append_part(body, part.substr(1), plain.size()));
}

} // namespace praetor::actors::io::reply_queue_test
