#pragma once

// Agents with an answer store, for the tests of its parts.

#include "actors/lookups/store/answer_file.hpp"
#include "protocol/lookups/notifier.hpp"
#include "storage/disk/simulated_disk.hpp"

#include <doctest/doctest.h>
#include <spdlog/spdlog.h>

namespace answer_store_test {

using namespace praetor;
using namespace praetor::actors;
using namespace std::chrono_literals;

inline constexpr const char* web = "/v1/health/service/web?stale";
inline constexpr const char* file_path = "data/last-answers";

inline remote_request request_for(const std::string& target,
                                  const std::string& token) {
  return {.method = "GET",
          .target = target,
          .headers = {{"X-Consul-Token", token}}};
}

inline std::string body_of(const std::optional<view_snapshot>& found) {
  return found ? *found->content->response()->body : "none";
}

struct host {
  store_settings settings{.node_id = "id", .bytes_max = 1U << 20};
  std::shared_ptr<storage::simulated_disk> disk =
      std::make_shared<storage::simulated_disk>();
  std::shared_ptr<answer_store> answers;
  std::unique_ptr<answer_file> file;
  instant now = instant(1h);
  std::string token = "the-secret";
  std::optional<token_grant> grant = token_grant{7};
  std::uint64_t serial = 0;
  request_plan plan;
  std::string hit;

  host() {
    spdlog::set_level(spdlog::level::off);
    REQUIRE(disk->create_directory("data"));
    start();
  }
  void start() {
    answers = std::make_shared<answer_store>(settings);
    file = std::make_unique<answer_file>(answers, disk, "data", [this] {
      return host_time{"boot", now.time_since_epoch(), {}, now};
    });
    file->load();
  }
  stored_read begin(const std::string& target) {
    auto rpc = request_for(target, token);
    stored_read read{store_request_of(rpc, "dc1").value_or(store_request())};
    hit = body_of(answers->begin(read, rpc, now));
    plan = rpc.plan;
    return read;
  }
  remote_reply reply(const std::string& body, modify_index index,
                     int status = 200) {
    remote_reply made{
        .status = status,
        .content_type = "application/json",
        .body = body,
        .is_read = true,
        .source = {index},
        .facts = {.state_index = index, .grant = grant, .serial = ++serial}};
    answers->note_reply(token, made.facts, now);
    return made;
  }
  void put(const std::string& target, const std::string& body,
           modify_index index = 1, int status = 200) {
    const auto read = begin(target);
    answers->complete(read, reply(body, index, status), now);
  }
  std::string find(const std::string& target) {
    return body_of(answers->fall_back(begin(target), now));
  }
  std::string save() const {
    REQUIRE(file->save());
    return *disk->read_all(file_path, SIZE_MAX);
  }
};

// A host whose server sends notices, and has one body for every subject.
struct followed_host : host {
  notices::notifier server{SIZE_MAX};
  std::vector<notices::poll> polls;
  modify_index index = 1;
  std::string body = "first";
  int refreshes = 0;
  std::size_t agents = 1;

  virtual ~followed_host() = default;
  virtual remote_reply respond(const remote_request& /*rpc*/) {
    return reply(body, index);
  }
  void change(notices::topic topic, std::string next) {
    server.on_change(topic, ++index);
    body = std::move(next);
    deliver();
  }
  void deliver() {
    server.advance(index);
    server.expire(now);
    for (const auto& [id, report] : server.take_reports())
      answers->on_report(polls[id - 1], report, true, now);
  }
  void run(span duration) {
    for (const auto end = now + duration; now < end;) {
      auto work = answers->take_work(agents, now += 100ms);
      for (const auto& [read, rpc] : work.reads) {
        answers->complete(read, respond(rpc), now);
        ++refreshes;
      }
      if (work.poll) {
        polls.push_back(*work.poll);
        server.on_poll(polls.size(), polls.back(), index, {}, now);
      }
      deliver();
      answers->note_contact(now, now + 550ms);
    }
  }
  std::string local(const std::string& target) {
    begin(target);
    return hit;
  }
};

inline const auto web_topic = notices::catalog_topic("s:web");

} // namespace answer_store_test
