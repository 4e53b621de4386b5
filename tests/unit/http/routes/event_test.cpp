#include "tests/unit/http/routing.hpp"

namespace event_test {

using namespace praetor;
using namespace praetor::http;

using http::tests::site;

TEST_CASE("an event is fired with its payload, its filters and a new id") {
  site here;
  auto fired =
      here.agent<agent::fire_event>(
              "PUT", "/v1/event/fire/a/b?node=n&service=s&tag=t", "hello")
          .event;
  CHECK(fired.name == "a/b");
  CHECK(fired.payload == "hello");
  CHECK(fired.node_filter == "n");
  CHECK(fired.service_filter == "s");
  CHECK(fired.tag_filter == "t");
  CHECK(fired.id == here.node.make_id());
  CHECK(here.wanted<agent_action>("PUT", "/v1/event/fire/a?pretty").pretty);
}

TEST_CASE("an event that cannot be is refused") {
  site here;
  CHECK(here.reply("PUT", "/v1/event/fire/") == "400 Missing name");
  CHECK(here.reply("PUT", "/v1/event/fire/a?tag=x") ==
        "500 Cannot provide tag filter without service filter");
  CHECK(here.reply("PUT", "/v1/event/fire/a?node=%5B") ==
        "500 Invalid node filter: error parsing regexp: missing closing ]: "
        "`[`");
  CHECK(here.reply("PUT", "/v1/event/fire/a?dc=nowhere") ==
        "500 No path to datacenter");
  CHECK(here.reply("PUT", "/v1/event/fire/a", std::string(600, 'x'))
            .starts_with("413 1 error occurred:"));
}

TEST_CASE("events are listed by name, and waited for") {
  site here;
  auto all = here.agent<agent::list_events>("GET", "/v1/event/list");
  CHECK(all.name == "");
  CHECK(all.index == 0);
  auto some = here.agent<agent::list_events>(
      "GET", "/v1/event/list?name=x&index=11784387283802531338&wait=3s");
  CHECK(some.name == "x");
  CHECK(some.index == 11784387283802531338u);
  CHECK(some.wait == std::chrono::seconds(3));
  CHECK(here.reply("GET", "/v1/event/list?wait=x") == "400 Invalid wait time");
  CHECK(here.reply("GET", "/v1/event/list?index=x") == "400 Invalid index");
  // Events are the agent's, so nothing of this means anything.
  here.agent<agent::list_events>("GET",
                                 "/v1/event/list?stale&consistent&dc=x&ns=y");
}

} // namespace event_test
