#include "tests/unit/http/routing.hpp"

namespace debug_test {

using namespace praetor;
using namespace praetor::http;
using namespace praetor::http::tests;

using kind = agent::profile::kind_of;

struct open_site : site {
  open_site() {
    node.debug = [] { return true; };
  }
  agent::profile profile(const std::string& target) const {
    return agent<http::agent::profile>("GET", "/debug/pprof/" + target);
  }
};

TEST_CASE("without access control, profiles are there if configured") {
  site at;
  for (auto* name : {"", "cmdline", "heap", "profile", "nothing"})
    CHECK(at.reply("GET", std::string("/debug/pprof/") + name) ==
          "401 ACL support disabled");
  at.node.debug = [] { return true; };
  CHECK(at.reply("GET", "/debug/pprof/").starts_with("200 <html>"));
}

TEST_CASE("with access control, operators may always ask") {
  site at;
  at.node.acl = true;
  auto index = at.agent<agent::told>("GET", "/debug/pprof/");
  CHECK(index.whom == agent::told::to::operators);
  CHECK(at.agent<agent::profile>("GET", "/debug/pprof/heap").kind ==
        kind::memory);
}

TEST_CASE("each profile has its name at Go's place") {
  open_site at;
  CHECK(at.profile("profile").kind == kind::work);
  CHECK(at.profile("threadcreate").kind == kind::threads);
  CHECK(at.profile("goroutine").kind == kind::actors);
  CHECK_FALSE(at.profile("goroutine").as_text);
  CHECK(at.profile("goroutine?debug=1").as_text);
  CHECK_FALSE(at.profile("goroutine?debug=0").as_text);
  CHECK(at.reply("GET", "/debug/pprof/cmdline") == "200 praetor");
}

TEST_CASE("what cannot be told here is refused with the reason") {
  open_site at;
  for (std::string name : {"allocs", "block", "mutex", "trace?seconds=1"}) {
    auto answer = answer_of(at.ask("GET", "/debug/pprof/" + name));
    CHECK(answer->status == 501);
    CHECK(header_of(*answer, "X-Go-Pprof") == "1");
    CHECK(answer->body->find("profile is not supported: ") !=
          std::string::npos);
  }
  CHECK(at.reply("GET", "/debug/pprof/nothing") == "404 Unknown profile\n");
}

TEST_CASE("work is watched for half a minute unless the client says") {
  open_site at;
  CHECK(at.profile("profile").length == std::chrono::seconds(30));
  CHECK(at.profile("profile?seconds=x").length == std::chrono::seconds(30));
  CHECK(at.profile("profile?seconds=600").length == std::chrono::seconds(600));
  CHECK(at.reply("GET", "/debug/pprof/profile?seconds=601") ==
        "400 seconds is 601; the limit is 600\n");
  CHECK(at.reply("GET", "/debug/pprof/heap?seconds=5") ==
        "400 \"seconds\" parameter is not supported for this profile type\n");
}

TEST_CASE("functions are asked for by their addresses") {
  open_site at;
  CHECK(at.profile("symbol").addresses.empty());
  auto asked = at.profile("symbol?0x10+0xff+zero+0x0");
  CHECK(asked.addresses == std::vector<std::uint64_t>{16, 255});
  auto posted = at.agent<agent::profile>("POST", "/debug/pprof/symbol", "0x1");
  CHECK(posted.addresses == std::vector<std::uint64_t>{1});
  std::string many;
  for (int i = 0; i < 10'001; ++i)
    many += "0x1+";
  CHECK(at.reply("POST", "/debug/pprof/symbol", many) ==
        "400 the request exceeds the limit of 10000 addresses\n");
}

} // namespace debug_test
