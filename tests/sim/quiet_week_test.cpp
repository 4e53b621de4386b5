// What the agents report to `doctor` in the profile `applications`.

#include "actors/agent/context.hpp"
#include "actors/sim/applications/site.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "tests/sim/short_runs.hpp"
#include "tests/support/seed.hpp"

#include <doctest/doctest.h>

namespace quiet_week_test {

using namespace praetor;
using namespace praetor::actors::sim;
using namespace std::chrono_literals;

#if defined(__SANITIZE_ADDRESS__) || defined(PRAETOR_UNOPTIMIZED)
constexpr int days = 1;
constexpr span night = 1min;
#else
constexpr int days = 7;
// Longer than the grace period of any job.
constexpr span night = 3min;
#endif

struct operator_desk {
  world& cluster;
  storm& events;
  std::uint64_t draws = 0;

  void perform(const char* event) {
    REQUIRE(events.repeat(event, draws += 16) == "");
    cluster.run_for(200ms);
  }

  // Only an agent that starts with an API of its own examines itself.
  void start_health_monitors() {
    auto& equip = cluster.member_rules().equip;
    equip = [&nodes = cluster, equip](std::size_t node,
                                      actors::agent_context& context) {
      equip(node, context);
      // The profile's node check has no token, which is worth a warning.
      auto tokens = *context.tokens->now();
      tokens.files = tokens.agent;
      context.tokens->set(tokens);
      context.open_api_session = [&nodes, node] {
        return nodes.member_at(node)->open_session();
      };
    };
    perform("crash_all");
    for (auto host = cluster.size(); host < cluster.stations(); ++host)
      cluster.crash_agent(host, {});
    cluster.heal();
    cluster.run_for(1min);
  }

  // The operator's edits are random, so this repeats them until they fit.
  void edit_rules_until(auto is_wanted) {
    auto fits = [&](const char* name) {
      return is_wanted(
          cluster.checks().reference().acl.policy_named(name)->rules);
    };
    while (cluster.is_sound() && !(fits("first") && fits("second")))
      perform("edit_policy");
    while (cluster.is_sound() && !fits("template:app"))
      perform("edit_template");
  }

  std::string warnings_in(const char* path, std::size_t node = 0) {
    auto response = std::make_shared<apps::http_response>();
    apps::send_http(cluster, node,
                    {"GET", path, secret_of(apps::account::root)},
                    [=](const auto& received) { *response = received; });
    cluster.run_until([&] { return response->status != 0; }, 20s);
    auto report = http::parse_json_document(response->body);
    REQUIRE_MESSAGE(report.has_value(), response->body,
                    cluster.checks().violation());
    std::string text;
    for (const auto* list : {"Problems", "Findings", "Groups"})
      for (const auto& item : http::items_of(http::member_of(*report, list)))
        // The simulated network has no TLS.
        if (http::text_of(item, "Level") != "note" &&
            http::text_of(item, "What").find("require TLS") ==
                std::string::npos)
          for (const auto* field : {"What", "Subject", "Summary"})
            text += http::text_of(item, field) + ' ';
    return text;
  }

  // Simulated agents send no reports, so each one is asked.
  std::string warnings() {
    auto text = warnings_in("/v1/operator/agents");
    for (std::size_t node = 0; node < cluster.stations(); ++node)
      text += warnings_in("/v1/agent/jobs", node);
    return text;
  }
};

bool reads_all_services(const std::string& rules) {
  return std::ranges::all_of(apps::all_services, [&](const char* name) {
    return rules.find(name) != std::string::npos;
  });
}

void operate(const std::function<void(operator_desk&)>& work) {
  auto options = tests::application_runs().each;
  options.world.seed = tests::seed();
  options.rage = [&](world& cluster, storm& events) {
    cluster.heal();
    operator_desk desk{cluster, events};
    desk.start_health_monitors();
    work(desk);
  };
  CHECK(run(options).violation == "");
}

TEST_CASE("a week of harmless operations gives no warning") {
  operate([](operator_desk& desk) {
    desk.edit_rules_until(reads_all_services);
    desk.cluster.run_for(30s);
    for (int day = 0; day < days; ++day) {
      for (const std::string event :
           {"deploy", "redeploy", "failover", "reload", "edit_key", "edit_role",
            "edit_token", "zones", "backup", "restart_agent", "transfer"}) {
        desk.perform(event.c_str());
        desk.cluster.run_for(10s);
        CHECK_MESSAGE(desk.warnings() == "", event, " on day ", day);
      }
      desk.cluster.run_for(night);
      CHECK_MESSAGE(desk.warnings() == "", "the night of day ", day);
      // An instance that the deploy has killed has expired by now.
      REQUIRE(desk.warnings_in("/v1/internal/ui/failures") == "");
    }
  });
}

TEST_CASE("a missing rule is named within a minute, until it is granted") {
  operate([](operator_desk& desk) {
    desk.edit_rules_until([](const std::string& rules) {
      return rules.find(apps::web) == std::string::npos;
    });
    desk.cluster.run_for(1min);
    const auto found = desk.warnings();
    CHECK_MESSAGE(found.find(R"(service "web")") != std::string::npos, found);
    desk.edit_rules_until(reads_all_services);
    desk.cluster.run_for(30s);
    CHECK(desk.warnings() == "");
  });
}

} // namespace quiet_week_test
