#include "protocol/model/enrollment/founding.hpp"

#include "protocol/model/enrollment/join_token.hpp"

#include <doctest/doctest.h>

#include <map>

namespace praetor::model::founding_test {

struct empty_servers {
  std::map<char, founding_election> servers;
  instant now;

  founding_election& server(char id) {
    return servers.try_emplace(id, std::string(1, id), 3).first->second;
  }

  /// Two rounds. A '-' among the peers is a server that does not vote.
  bool wins(char id, std::string_view peers, span round_time = {}) {
    bool has_won = false;
    for (int round = 0; round < 2; ++round) {
      const std::string candidate(server(id).begin_round(now) ? 1 : 0, id);
      for (const char peer : peers)
        server(id).record(
            "", decode_ballot(peer == '-' ? ""
                                          : encode_ballot(server(peer).vote(
                                                candidate, now))));
      now += round_time;
      has_won |= server(id).end_round(now).has_value();
    }
    return has_won;
  }
};

TEST_CASE_FIXTURE(empty_servers, "a founder needs the vote of every server") {
  CHECK(!wins('a', "ab-"));
  CHECK(!wins('a', "abc-"));
  CHECK(!wins('a', "abb"));
  CHECK(!wins('a', "bcd"));
  CHECK(!wins('b', "abc"));
  CHECK(wins('a', "abc"));
}

TEST_CASE_FIXTURE(empty_servers,
                  "servers with different peers elect one founder") {
  CHECK(wins('b', "bcd"));
  CHECK(!wins('a', "ade"));
  now += founding_vote_time;
  CHECK(!wins('a', "abc"));
}

TEST_CASE_FIXTURE(empty_servers, "the votes for a stalled candidate expire") {
  CHECK(!wins('a', "abc", founding_vote_time / 2));
  CHECK(!wins('b', "bcd"));
  now += founding_vote_time;
  CHECK(wins('b', "bcd"));
}

TEST_CASE("a join token carries only a valid founding plan") {
  join_token token{host_role::server,
                   "pin",
                   "secret",
                   {"host"},
                   founding_plan{.forget_after = forget_after_default}};
  CHECK(*parse_join_token(format_join_token(token)) == token);
  token.founding = founding_plan{.servers = 0};
  CHECK(!parse_join_token(format_join_token(token)));
}

} // namespace praetor::model::founding_test
