#include "protocol/doctor/failure_groups.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <deque>

namespace failure_groups_test {

using namespace praetor;

// Twelve nodes in three zones, each with an instance of "api" and of "web".
struct fleet {
  std::deque<model::node> nodes;
  std::deque<model::service> instances;
  std::vector<model::health_subject> subjects;
  model::check critical;

  fleet() {
    for (int i = 0; i < 12; ++i) {
      auto& node = nodes.emplace_back();
      node.name = "n" + std::to_string(i);
      node.meta = {{"zone", std::to_string(i % 3)}, {"host", node.name}};
      subjects.push_back({&node});
      for (const auto* name : {"api", "web"}) {
        instances.push_back({.name = name, .tags = {"http"}});
        subjects.push_back({&node, &instances.back()});
      }
    }
  }
  static std::string zone(const model::health_subject& subject) {
    return subject.node->meta.value_or(model::string_map()).at("zone");
  }
  std::vector<health::failure_group> fail(auto is_failing) {
    for (auto& subject : subjects)
      if (is_failing(subject, subject.instance ? subject.instance->name : ""))
        subject.cause = &critical;
    return health::group_failures(subjects);
  }
};

TEST_CASE_FIXTURE(fleet, "each lost zone is one group") {
  CHECK(health::group_failures(subjects).empty());
  auto groups = fail([](auto& one, const auto&) { return zone(one) == "1"; });
  REQUIRE(groups.size() == 1);
  CHECK(groups[0].common.at(0).key == "zone");
  CHECK(groups[0].lost_instances == 8);
  groups = fail([](auto& one, const auto&) { return zone(one) == "2"; });
  REQUIRE(groups.size() == 2);
  CHECK(groups[1].common.at(0).value == "2");
}

TEST_CASE_FIXTURE(fleet, "a container's ID is no cause") {
  for (std::size_t i : {1, 3})
    instances[i].meta = model::string_map{{"praetor-container", "24f2"}};
  const auto groups = fail([](auto& one, const auto&) {
    return one.instance && one.instance->meta;
  });
  REQUIRE_FALSE(groups.empty());
  for (const auto& group : groups)
    CHECK(std::ranges::none_of(group.common, [](const auto& shared) {
      return shared.key == "praetor-container";
    }));
}

TEST_CASE_FIXTURE(fleet, "only a tag that separates the failures is named") {
  auto groups = fail([](auto& one, const auto& service) {
    return service == "web" && one.node->name != "n0";
  });
  REQUIRE(groups.size() == 1);
  CHECK(groups[0].common.empty());
  for (std::size_t i = 2; i < instances.size(); ++i)
    instances[i].tags.insert(instances[i].tags.end(), 2, "v2");
  groups = health::group_failures(subjects);
  REQUIRE(groups.size() == 1);
  REQUIRE(groups[0].common.size() == 1);
  CHECK(groups[0].common[0].value == "v2");
  CHECK(groups[0].members.size() == 11);
}

TEST_CASE_FIXTURE(fleet, "services that fail on one live node name it") {
  auto groups = fail([](auto& one, const auto& service) {
    return !service.empty() && one.node->name == "n4";
  });
  REQUIRE(groups.size() == 1);
  CHECK(groups[0].common.at(0).type == health::attribute::kind::node);
  CHECK(groups[0].services.size() == 2);
}

TEST_CASE_FIXTURE(fleet, "the least healthy service comes first") {
  auto groups = fail([](auto& one, const auto& service) {
    return service == "web" || (service == "api" && one.node->name == "n4");
  });
  REQUIRE(groups.size() == 2);
  CHECK(groups[0].services.at(0).name == "web");
  CHECK(groups[1].services.at(0).healthy == 11);
}

TEST_CASE_FIXTURE(fleet, "single failures do not hide a large one") {
  auto add = [&](const std::string& name, int failing, int total) {
    for (int i = 0; i < total; ++i) {
      instances.push_back({.name = name});
      subjects.push_back({&nodes[subjects.size() % 12], &instances.back()});
      subjects.back().cause = i < failing ? &critical : nullptr;
    }
  };
  add("checkout", 30, 150);
  for (int i = 0; i < 12; ++i)
    add("degraded" + std::to_string(i), 1, 3);
  CHECK(health::group_failures(subjects).at(0).lost_instances == 30);
  for (int i = 0; i < 12; ++i)
    add("down" + std::to_string(i), 1, 1);
  const auto groups = health::group_failures(subjects);
  const auto shown = most_harmful(groups, 10);
  REQUIRE(shown.size() == 10);
  CHECK(shown[8]->level() == health::severity::error);
  CHECK(shown[9]->lost_instances == 30);
}

} // namespace failure_groups_test
