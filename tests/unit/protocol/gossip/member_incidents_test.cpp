#include "protocol/gossip/member_incidents.hpp"

#include <doctest/doctest.h>

namespace member_incidents_test {

using namespace praetor;
using namespace praetor::gossip;

struct observer {
  member_incidents incidents;
  instant now;
  endpoint first{"10.0.0.1", 1};
  endpoint second{"10.0.0.2", 1};

  void see(change what, const std::string& name, const endpoint& address) {
    member server{name, address, pack_tags({{"role", "consul"}})};
    incidents.on_event(member_change{what, server}, now);
  }
  bool has_conflict() const { return !incidents.name_conflicts(now).empty(); }
};

TEST_CASE_FIXTURE(observer,
                  "only a server that failed before it left is lost") {
  see(change::left, "graceful", first);
  see(change::failed, "crashed", second);
  see(change::left, "crashed", second);
  CHECK(incidents.lost_servers() == std::set<std::string>{"crashed"});
  see(change::joined, "crashed", second);
  see(change::left, "crashed", second);
  CHECK(incidents.lost_servers().empty());
}

TEST_CASE_FIXTURE(observer, "a name conflict expires unless it is repeated") {
  incidents.on_event(conflict{"a", first, second}, now);
  CHECK(has_conflict());
  now += member_incidents::conflict_lifetime;
  CHECK_FALSE(has_conflict());
}

TEST_CASE_FIXTURE(observer, "a member's former address is no name conflict") {
  see(change::joined, "a", first);
  incidents.on_event(conflict{"a", first, second}, now);
  see(change::updated, "a", second);
  incidents.on_event(conflict{"a", second, first}, now);
  CHECK_FALSE(has_conflict());
  incidents.on_event(conflict{"self", second, first, {}, {}, true}, now);
  incidents.on_event(join_ended{}, now);
  CHECK_FALSE(has_conflict());
}

} // namespace member_incidents_test
