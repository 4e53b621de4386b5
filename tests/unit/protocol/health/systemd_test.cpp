#include "protocol/health/systemd.hpp"

#include <doctest/doctest.h>

namespace systemd_test {

using namespace praetor::health;

probe_result told(std::string load, std::string active, std::string sub) {
  return systemd_answer("web", "LoadState=" + load + "\nActiveState=" + active +
                                   "\nSubState=" + sub + "\n");
}

TEST_CASE("a unit that is active passes") {
  CHECK(told("loaded", "active", "running") ==
        probe_result{"passing", "Service \"web\" is healthy"});
  CHECK(told("loaded", "active", "exited").status == "passing");
}

TEST_CASE("a unit on its way is a warning") {
  CHECK(told("loaded", "activating", "start-pre") ==
        probe_result{"warning", "Service \"web\" is activating (start-pre)"});
  CHECK(told("loaded", "deactivating", "stop").status == "warning");
  CHECK(told("loaded", "reloading", "reload").status == "warning");
}

TEST_CASE("a unit that is down, broken or unknown is critical") {
  CHECK(told("loaded", "inactive", "dead") ==
        probe_result{"critical", "Service \"web\" is inactive (dead)"});
  CHECK(told("loaded", "failed", "failed") ==
        probe_result{"critical", "Service \"web\" is failed"});
  CHECK(told("not-found", "inactive", "dead") ==
        probe_result{"critical", "Service \"web\" is unknown to systemd"});
}

TEST_CASE("without systemd its own words are told") {
  CHECK(systemd_answer("web", "System has not been booted with systemd.\n") ==
        probe_result{"critical",
                     "Service \"web\" could not be checked: failed to query "
                     "systemd: System has not been booted with systemd."});
  CHECK(systemd_answer("web", "").status == "critical");
}

TEST_CASE("names that are patterns or options are no units") {
  for (auto good :
       {"nginx", "getty@tty1.service", "dev-disk-by\\x2dlabel.swap"})
    CHECK(check_unit_name(good));
  for (auto bad : {"", "ngin*", "a b", "a/b", "[a]", "a?"})
    CHECK_FALSE(check_unit_name(bad));
  CHECK_FALSE(check_unit_name(std::string(256, 'a')));
  CHECK(systemd_question("--version").at(4) == "--");
}

} // namespace systemd_test
