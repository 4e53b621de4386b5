#include "protocol/lookups/follower.hpp"
#include "protocol/lookups/notifier.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace praetor::notices::notices_test {

using namespace std::chrono_literals;

// An agent and two servers, whose messages overtake each other.
struct network {
  prng chance;
  follower agent{1};
  std::array<notifier, 2> servers{notifier(1U << 20U), notifier(1U << 20U)};
  std::size_t chosen = 0;
  instant now{1h};
  modify_index index = 1;
  std::vector<std::pair<topic, modify_index>> log = {};
  std::map<topic, modify_index> copies = {};
  std::vector<poll> polls = {};
  std::vector<std::function<void()>> messages = {};

  void change(topic id) {
    log.emplace_back(id, ++index);
    for (auto& server : servers)
      server.on_change(id, index);
  }
  void send_poll() {
    polls.push_back(agent.take_poll(now));
    messages.emplace_back([this, to = chosen, id = polls.size()] {
      servers.at(to).on_poll(
          id, decode_poll(encode(polls[id - 1])).value_or(poll()), index, {},
          now);
    });
  }
  void receive(notifier::ticket id, const report& response) {
    if (!agent.awaits(polls[id - 1]))
      return;
    if (response.position == 0)
      agent.on_failure(true, now);
    else
      agent.on_report(polls[id - 1], response);
  }
  void step() {
    now += 50ms;
    if (agent.next_poll() <= now)
      send_poll();
    for (auto& server : servers) {
      server.advance(index);
      server.expire(now);
      for (const auto& item : server.take_reports())
        messages.emplace_back(
            [this, item] { receive(item.first, item.second); });
    }
    chance.shuffle(messages);
    if (!messages.empty() && chance.below(2) == 0) {
      messages.back()();
      messages.pop_back();
    }
  }
  bool covers_only_right_copies() const {
    return std::ranges::none_of(log, [&](const auto& change) {
      const auto copy = copies.find(change.first);
      return copy != copies.end() && copy->second < change.second &&
             change.second <= agent.position() &&
             agent.covers(copy->first, copy->second);
    });
  }
};

TEST_CASE("a server that has missed a poll does not continue its session") {
  notifier server(1U << 20U);
  server.advance(5);
  server.on_poll(1, {.session = 7, .number = 1}, 0, {}, {});
  REQUIRE(server.take_reports().at(0).second.position == 5);
  // Another server has responded to poll 2, which may have added topics.
  server.on_poll(2, {.session = 7, .number = 3, .acknowledged = 2}, 0, {}, {});
  CHECK(server.take_reports().at(0).second.position == 0);
}

TEST_CASE("a covered copy has missed no change, whatever the order of events") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    network net{prng(seed)};
    for (int i = 0; i < 600; ++i) {
      const auto id = key_topic(std::to_string(net.chance.below(5)));
      if (const auto event = net.chance.below(40); event < 5)
        net.change(id);
      else if (event < 12)
        net.agent.follow(id, net.copies[id] = net.index);
      else if (event < 15)
        net.agent.unfollow(id);
      else if (event < 18)
        net.agent.catch_up();
      else if (event == 18)
        net.chosen = 1 - net.chosen;
      net.step();
      REQUIRE_MESSAGE(net.covers_only_right_copies(), "seed ", seed);
    }
    for (auto& [id, index] : net.copies)
      net.agent.follow(id, index = net.index);
    for (int i = 0; i < 1000; ++i)
      net.step();
    for (const auto& copy : net.copies)
      CHECK(net.agent.covers(copy.first, copy.second));
    CHECK(net.servers.at(1 - net.chosen).sessions() <= 1);
  }
}

TEST_CASE("a change costs a report for each of its followers, and no more") {
  notifier server(SIZE_MAX);
  server.reset(1);
  auto service = [](std::uint64_t number) {
    return catalog_topic(model::topic::service(std::to_string(number)));
  };
  for (std::uint64_t agent = 1; agent <= 5000; ++agent) {
    poll first{agent, 1};
    for (std::uint64_t name = 0; name < 10; ++name)
      first.added.emplace_back(service((agent + name) % 1000), 1);
    server.on_poll(agent, first, 1, client_id{agent}, {});
    server.on_poll(agent, {agent, 2, 1, true}, 1, client_id{agent}, {});
  }
  CHECK(server.take_reports().size() == 5000);
  each_topic({.keys = {"a/b"}, .topics = {model::topic::service_health("7")}},
             [&](topic id) { server.on_change(id, 2); });
  server.advance(2);
  const auto reports = server.take_reports();
  REQUIRE(reports.size() == 50);
  CHECK(encode(reports.front().second).size() == 7);
  server.expire(instant(2 * poll_wait));
  CHECK(server.bytes() == 0);
}

TEST_CASE("the node that follows most loses its session at the limit") {
  notifier server(100'000);
  server.reset(1);
  server.on_poll(1, {1, 1, 0, false, {{rules_topic(), 1}}}, 1, client_id{1},
                 {});
  poll flood{2, 1};
  for (std::uint32_t id = 1; id < 5000; ++id)
    flood.added.emplace_back(topic{id}, 1);
  server.on_poll(2, flood, 1, client_id{2}, {});
  CHECK(server.take_reports().back().second.position == 0);
  CHECK(server.sessions() == 1);
}

TEST_CASE("topics are the same in all releases, and cover each prefix") {
  CHECK(catalog_topic(model::topic::service("web")) == topic{0x5d8fce48U});
  const std::string key = "a/b/c/d/e";
  std::set<topic> changed;
  each_topic({.keys = {key}}, [&](topic id) { changed.insert(id); });
  for (std::size_t size = 0; size <= key.size(); ++size)
    CHECK(changed.contains(prefix_topic(key.substr(0, size))));
  CHECK_FALSE(changed.contains(prefix_topic("a/x/")));
}

} // namespace praetor::notices::notices_test
