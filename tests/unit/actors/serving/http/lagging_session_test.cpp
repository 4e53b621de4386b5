// HTTP requests on a follower whose state does not reach the read index.

#include "actors/raft/read_modes.hpp"
#include "protocol/base/errors.hpp"
#include "tests/unit/actors/serving/http/session_world.hpp"

namespace praetor::actors::lagging_session_test {

using session_world::access_fixture;
using session_world::has;

struct lagging_fixture : access_fixture {
  std::vector<remote_request> forwarded;

  void begin_lagging() {
    raft.readers->raft.set_lease(std::nullopt, {});
    services.next_ticket = [] { return std::uint64_t{1}; };
    services.cluster =
        world.stand_in<cluster_client_actor>([this](caf::event_based_actor*) {
          return caf::message_handler{
              [](at::read, read_mode mode) {
                return read_index_reply{has_bit(mode, ends_in_lag_bit)
                                            ? follower_lags()
                                            : no_leader(),
                                        {}};
              },
              [this](at::call, const remote_request& rpc) {
                forwarded.push_back(rpc);
                return remote_reply{.status = 200, .body = "from the leader"};
              }};
        });
  }
};

TEST_CASE_FIXTURE(lagging_fixture, "a waiting write goes to the leader whole") {
  auto session = connect();
  begin_lagging();
  send_put(session, "/v1/kv/web/a?token=root", "value");
  CHECK(session.client->got.ends_with("from the leader"));
  REQUIRE(forwarded.size() == 1);
  CHECK(forwarded.front().body == "value");
}

TEST_CASE_FIXTURE(lagging_fixture,
                  "an applied write is not repeated, nor called repeatable") {
  auto session = connect();
  raft.holds = true;
  send_put(session, "/v1/acl/policy?token=root", R"({"Name": "new"})");
  REQUIRE(session.client->got.empty());
  begin_lagging();
  raft.release();
  CAPTURE(session.client->got);
  CHECK(has(session.client->got, "the write was applied"));
  CHECK(!has(session.client->got, "No cluster leader"));
  CHECK(forwarded.empty());
}

} // namespace praetor::actors::lagging_session_test
