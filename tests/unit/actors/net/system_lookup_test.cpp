#include "actors/net/system_lookup.hpp"

#include "actors/net/sockets.hpp"
#include "tests/unit/actors/probe_loop.hpp"

#include <optional>

namespace system_lookup_test {

using namespace praetor;

// IP addresses serve as names, since they need no name server.
TEST_CASE("each system lookup gets its own result, unless it is destroyed") {
  tests::probe_loop loop;
  std::vector<std::optional<io::system_lookup>> lookups(600);
  std::size_t completed = 0;
  for (std::size_t index = 0; index < lookups.size(); ++index) {
    auto host = "127.0.0." + std::to_string(index / 3);
    lookups[index].emplace(
        loop.get(), host, [&, index, host](const io::lookup_result& resolved) {
          CHECK(index % 2 == 0);
          REQUIRE(resolved.addresses.size() == 1);
          CHECK(host ==
                actors::io::address_text(reinterpret_cast<const sockaddr*>(
                    resolved.addresses.data())));
          lookups[index].reset();
          ++completed;
        });
    if (index % 2 == 1)
      lookups[index].reset();
  }
  CHECK(completed == 0);
  loop.run_until([&] { return completed == lookups.size() / 2; });
  CHECK(completed == lookups.size() / 2);
}

} // namespace system_lookup_test
