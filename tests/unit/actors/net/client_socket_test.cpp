#include "actors/net/client_socket.hpp"

#include "actors/net/body_files.hpp"
#include "actors/runtime/turn.hpp"
#include "tests/unit/actors/carrier_world.hpp"

#include <doctest/doctest.h>

#include <csignal>
#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

namespace praetor::actors {
namespace client_socket_test {

using piece = io::client_socket::piece;

struct served final : io::client_socket {
  using client_socket::ask_turn;
  using client_socket::client_socket;
  void on_bytes(std::string_view bytes) override { heard(bytes); }
  void on_end(bool is_lost) override { ended(is_lost); }
  void on_sent() override { sent(); }
  std::function<void(std::string_view)> heard = [](auto) {};
  std::function<void(bool)> ended = [](bool) {};
  std::function<void()> sent = [] {};
};

struct socket_fixture {
  tests::carrier_config config;
  caf::actor_system system{config};
  io::loop on{system};
  int client = -1;
  std::shared_ptr<served> one;

  socket_fixture() {
    int ends[2]{};
    REQUIRE(::socketpair(AF_UNIX, SOCK_STREAM, 0, ends) == 0);
    ::fcntl(ends[0], F_SETFL, O_NONBLOCK);
    client = ends[1];
    timeval longest{20, 0};
    ::setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &longest, sizeof longest);
    one = std::make_shared<served>(io::turns_of(on).clients, ends[0],
                                   std::size_t{4096});
    on.start();
  }
  ~socket_fixture() {
    run([&] { one->close(); });
    on.stop();
    if (client >= 0)
      ::close(client);
  }
  void run(const std::function<void()>& work) {
    std::promise<void> done;
    on.post([&] {
      work();
      done.set_value();
    });
    tests::wait_for(done.get_future());
  }
  std::string read_all() const {
    std::string all;
    char part[65536];
    ssize_t size = 0;
    while ((size = ::read(client, part, sizeof part)) > 0)
      all.append(part, static_cast<std::size_t>(size));
    CHECK(size == 0);
    return all;
  }
};

TEST_CASE_FIXTURE(socket_fixture, "a long answer arrives whole, in order and "
                                  "with its end") {
  std::string expected;
  std::vector<piece> pieces;
  for (int i = 0; i < 100; ++i) {
    auto size = static_cast<std::size_t>(i) * 1000;
    pieces.push_back({"head" + std::to_string(i), nullptr});
    if (i % 3 > 0)
      pieces.back().body = std::make_shared<const std::string>(
          size, static_cast<char>('a' + i % 26));
    expected += pieces.back().head;
    if (pieces.back().body)
      expected += *pieces.back().body;
  }
  std::promise<std::size_t> sent;
  run([&] {
    one->sent = [&] { sent.set_value(one->unsent()); };
    one->send(std::move(pieces));
    CHECK(one->unsent() > 0); // nobody reads yet
    one->send({{"last", nullptr}});
    one->shut_down();
  });
  CHECK(read_all() == expected + "last");
  CHECK(tests::wait_for(sent.get_future()) == 0);
}

// No two stretches of it are alike, so a wrong offset shows.
std::shared_ptr<const std::string> numbers_of(std::size_t size) {
  std::string text;
  while (text.size() < size)
    text += std::to_string(text.size()) + " ";
  return std::make_shared<const std::string>(std::move(text));
}

TEST_CASE_FIXTURE(socket_fixture, "bodies that leave by their files arrive "
                                  "like any other") {
  auto small = numbers_of(20'000);
  auto large = numbers_of(700'000);
  std::string expected;
  std::vector<piece> pieces;
  for (int i = 0; i < 60; ++i) {
    auto head = i % 5 > 0 ? "head" + std::to_string(i) : "";
    pieces.push_back({head, i % 3 > 0 ? small : large});
    expected += head + *pieces.back().body;
  }
  run([&] {
    one->send(std::move(pieces));
    CHECK(io::own_body_files().file_of(*small) >= 0);
    CHECK(io::own_body_files().file_of(*large) >= 0);
    one->shut_down();
  });
  CHECK((read_all() == expected));
}

TEST_CASE_FIXTURE(socket_fixture, "a client that goes away in the middle of "
                                  "a file is lost") {
  std::signal(SIGPIPE, SIG_IGN);
  std::promise<bool> lost;
  run([&] {
    one->ended = [&](bool is_lost) { lost.set_value(is_lost); };
    one->send(std::vector<piece>(20, {"", numbers_of(700'000)}));
  });
  ::close(std::exchange(client, -1));
  CHECK(tests::wait_for(lost.get_future()));
}

TEST_CASE_FIXTURE(socket_fixture, "what the client sends is heard, and then "
                                  "that it has ended its direction") {
  std::string heard;
  std::promise<bool> lost;
  run([&] {
    one->heard = [&](std::string_view bytes) { heard += bytes; };
    one->ended = [&](bool is_lost) { lost.set_value(is_lost); };
    one->set_reading(true);
  });
  std::string text(10'000, 'x');
  REQUIRE(::write(client, text.data(), text.size()) == 10'000);
  ::shutdown(client, SHUT_WR);
  CHECK_FALSE(tests::wait_for(lost.get_future()));
  CHECK(heard == text);
  run([&] {
    one->send({{"answer", nullptr}});
    one->shut_down();
  });
  CHECK(read_all() == "answer");
}

TEST_CASE_FIXTURE(socket_fixture, "a client that is gone is told of when "
                                  "something is sent to it") {
  std::promise<bool> lost;
  ::close(std::exchange(client, -1));
  run([&] {
    one->ended = [&](bool is_lost) { lost.set_value(is_lost); };
    one->send({{"answer", nullptr}});
    CHECK(one->unsent() == 0);
  });
  CHECK(tests::wait_for(lost.get_future()));
}

TEST_CASE_FIXTURE(socket_fixture, "who asks for a turn gets one, also after it "
                                  "has moved") {
  std::promise<void> turn;
  run([&] {
    one->sent = [&] { turn.set_value(); };
    one->ask_turn();
    one->move_to(io::turns_of(on).watchers);
  });
  tests::wait_for(turn.get_future());
}

TEST_CASE_FIXTURE(socket_fixture, "short answers wait for the end of a batch, "
                                  "and none is lost to a close") {
  auto arrived = [&] {
    char part[8192];
    auto size = ::recv(client, part, sizeof part, MSG_DONTWAIT);
    return std::string(part, static_cast<std::size_t>(std::max(size, 0L)));
  };
  run([&] {
    {
      io::write_batch batch;
      one->send({{"one", nullptr}});
      one->send({{"two", nullptr}});
      CHECK(one->unsent() == 0);
      CHECK(arrived() == "");
    }
    CHECK(arrived() == "onetwo");
    io::write_batch batch;
    std::string large(io::write_batch::bytes_max, 'x');
    one->send({{"three", nullptr}});
    one->send({{large, nullptr}});
    CHECK((arrived() == "three" + large));
    one->send({{"last", nullptr}});
    one->close();
  });
  CHECK(read_all() == "last");
}

} // namespace client_socket_test
} // namespace praetor::actors
