#include "protocol/docker/reconciler.hpp"

#include <doctest/doctest.h>

namespace praetor::docker::reconciler_test {

using model::string_map;
using strings = std::vector<std::string>;

struct docker_host {
  const std::string id = "node:web1:80";
  host_settings host{"node", "10.0.0.1"};
  std::shared_ptr<container> web = std::make_shared<container>();
  snapshot engine{{{"b", web}}, true};
  model::local_state local{"node"};
  reconciler core;

  docker_host() {
    web->name = "web1";
    web->address = "172.17.0.2";
    web->ports = {{80, "tcp", {{"::", 9001}, {"0.0.0.0", 9000}}}};
    web->labels = {{"NAME", "web"}};
  }
  service_changes sync() {
    auto changes = core.compare(engine, host, local);
    for (const auto& removed : changes.removals)
      remove(removed);
    for (const auto& [check, status] : changes.statuses)
      local.set_status(check, status, "");
    for (const auto& added : changes.registrations)
      REQUIRE(local.add_service(added.definition, false, false));
    return changes;
  }
  void remove(const std::string& service_id) {
    model::probe_changes ignored;
    REQUIRE(local.remove_service(service_id, ignored));
  }
  void add_foreign(const std::string& service_id, bool from_files) {
    model::service_definition other;
    other.service.id = service_id;
    other.service.name = "web";
    other.service.port = 9000;
    other.checks.resize(2);
    REQUIRE(local.add_service(other, false, from_files));
  }
  strings endpoints() {
    sync();
    strings lines;
    for (const auto& [key, entry] : local.services) {
      const auto& instance = entry.definition.service;
      lines.push_back(key + " " + instance.name + " " + instance.address + ":" +
                      std::to_string(instance.port));
    }
    return lines;
  }
  model::check_definition check_of(string_map variables) {
    web->variables = std::move(variables);
    return services_of("b", *web, host)->at(0).definition.checks.at(0);
  }
};

TEST_CASE_FIXTURE(docker_host, "a container's address follows its network") {
  CHECK(endpoints() == strings{id + " web 10.0.0.1:9000"});
  CHECK(sync().registrations.empty());
  web->ports[0].published = {{"127.0.0.1", 1}, {"10.9.9.9", 2}};
  CHECK(endpoints() == strings{id + " web 10.9.9.9:2"});
  web->ports[0].published = {};
  CHECK(sync().problems["web1"] == "it has no published port");
  host.use_container_address = true;
  CHECK(endpoints() == strings{id + " web 172.17.0.2:80"});
  web->uses_host_network = true;
  web->name = "renamed";
  CHECK(endpoints() == strings{"node:renamed:80 web 10.0.0.1:80"});
}

TEST_CASE_FIXTURE(docker_host, "each named port of a container is a service") {
  web->ports.insert(
      web->ports.end(),
      {{80, "udp", {{"", 1}}}, {81, "tcp", {{"", 2}}}, {82, "tcp", {{"", 3}}}});
  web->variables = {{"81_NAME", "api"}, {"81_ID", "a"}, {"82_IGNORE", "1"}};
  CHECK(endpoints() == strings{"a api 10.0.0.1:2", id + " web-80 10.0.0.1:9000",
                               id + ":udp web-80 10.0.0.1:1"});
  web->labels = {};
  CHECK(endpoints() == strings{"a api 10.0.0.1:2"});
  web->labels = {{"IGNORE", "true"}};
  CHECK(endpoints().empty());
  CHECK(sync().problems.empty());
}

TEST_CASE_FIXTURE(docker_host, "labels give tags and metadata, not secrets") {
  web->variables = {{"NAME", "image"}, {"TAGS", "a,,b\\,c"}};
  web->labels.insert(
      {{"ZONE", "x"}, {"80_ZONE", "y"}, {"80_PRAETOR-CONTAINER", "forged"}});
  auto instance = sync().registrations.at(0).definition.service;
  CHECK(instance.name == "web");
  CHECK(instance.tags == strings{"a", "b,c"});
  CHECK(instance.meta ==
        string_map{{"zone", "y"}, {container_key, "b"}, {started_key, ""}});
}

TEST_CASE_FIXTURE(docker_host, "variables are no metadata") {
  web->variables = {{"DB_DSN", "app:s@tcp(db:3306)/shop"},
                    {"80_OWNER", "web@example.com"},
                    {"CHECK_API_KEY", "s"},
                    {"CERTIFICATE", std::string(label_bytes_max, 'x')}};
  auto instance = sync().registrations.at(0).definition.service;
  CHECK(instance.meta == string_map{{container_key, "b"}, {started_key, ""}});
}

TEST_CASE_FIXTURE(docker_host, "a name for the host's port is reported") {
  web->labels = {{"9000_NAME", "web"}};
  CHECK(sync().problems.contains("web1"));
  web->labels = {{"NAME", "web"}, {"80_IGNORE", "1"}};
  CHECK(sync().problems.empty());
}

TEST_CASE_FIXTURE(docker_host, "labels define checks of the instance") {
  auto https = check_of({{"CHECK_HTTPS", "/up"},
                         {"CHECK_HTTPS_METHOD", "HEAD"},
                         {"CHECK_TLS_SKIP_VERIFY", "false"}});
  CHECK(https.http == "https://10.0.0.1:9000/up");
  CHECK(https.method == "HEAD");
  CHECK(https.interval == std::chrono::seconds(10));
  CHECK_FALSE(https.tls_skip_verify);
  CHECK(check_of({{"80_CHECK_GRPC", "true"}}).grpc == "10.0.0.1:9000");
  CHECK(check_of({{"CHECK_TTL", "3s"}}).ttl == std::chrono::seconds(3));
  host.address = "fd00::1";
  CHECK(check_of({{"CHECK_TCP", "true"}}).tcp == "[fd00::1]:9001");
}

TEST_CASE_FIXTURE(docker_host, "a bad label is reported without its value") {
  for (const char* key :
       {"CHECK_SCRIPT", "CHECK_CMD", "CHECK_HTTP", "CHECK_TTL", "A.B"}) {
    web->labels[key] = "@hunter2";
    auto problem = sync().problems["web1"];
    web->labels.erase(key);
    CHECK(problem.find(key) != std::string::npos);
    CHECK(problem.find("hunter2") == std::string::npos);
  }
  web->variables = {{"TAGS", std::string(label_bytes_max, 'x')}};
  CHECK(sync().problems.size() == 1);
  web->variables = {};
  web->ports.resize(container_services_max + 1, web->ports[0]);
  CHECK(sync().problems["web1"] == "it has more than 128 services");
  CHECK(local.services.empty());
}

TEST_CASE_FIXTURE(docker_host, "labels take over no service or check") {
  add_foreign(id, true);
  add_foreign("api", false);
  for (const char* claimed : {"", "api", "api:1", "consul"}) {
    web->variables = {{"ID", claimed}, {"CHECK_TCP", "true"}};
    CHECK(sync().problems["web1"].ends_with("is already in use"));
  }
  engine.containers.clear();
  CHECK(endpoints() == strings{"api web :9000", id + " web :9000"});
}

TEST_CASE_FIXTURE(docker_host, "a service of Registrator is adopted") {
  add_foreign(id, false);
  CHECK(sync().removals.empty());
  engine.containers.clear();
  CHECK(endpoints().empty());
}

TEST_CASE_FIXTURE(docker_host, "a container keeps its ID until it stops") {
  web->labels["ID"] = "shared";
  sync();
  auto rival = std::make_shared<container>(*web);
  rival->name = rival->labels["NAME"] = "rival";
  engine.containers["a"] = rival;
  CHECK(sync().problems.contains("rival"));
  engine.containers["b"] = nullptr;
  CHECK(endpoints() == strings{"shared web 10.0.0.1:9000"});
  engine.containers.erase("b");
  CHECK(endpoints() == strings{"shared rival 10.0.0.1:9000"});
  engine = {};
  CHECK(endpoints().size() == 1);
}

TEST_CASE_FIXTURE(docker_host, "HEALTHCHECK starts over only with a new run") {
  auto status_at = [this](health_state state) {
    web->health = state;
    sync();
    return local.checks.at(healthcheck_prefix + id).record.status;
  };
  CHECK(status_at(health_state::healthy) == "passing");
  CHECK(status_at(health_state::starting) == "passing");
  web->started_at = "later";
  CHECK(status_at(health_state::starting) == "critical");
  CHECK(status_at(health_state::healthy) == "passing");
  CHECK(status_at(health_state::unhealthy) == "critical");
}

TEST_CASE_FIXTURE(docker_host, "a removed service returns unless it expires") {
  sync();
  remove(id);
  web->variables = {{"CHECK_TCP", "1"}, {"CHECK_DEREGISTER_AFTER", "1m"}};
  CHECK(endpoints().size() == 1);
  sync();
  remove(id);
  CHECK(endpoints().empty());
  web->started_at = "later";
  CHECK(endpoints().size() == 1);
}

TEST_CASE_FIXTURE(docker_host, "a second kind of check is reported") {
  web->variables = {{"CHECK_HTTP", "/"}, {"CHECK_TCP", "false"}};
  CHECK(sync().warnings.empty());
  web->variables["80_CHECK_TTL"] = "5s";
  CHECK(sync().warnings["web1"] ==
        "SERVICE_CHECK_HTTP overrides SERVICE_CHECK_TTL");
}

TEST_CASE_FIXTURE(docker_host, "maintenance mode outlasts a container's run") {
  sync();
  REQUIRE(local.add_check(model::maintenance_check(id, "why"), false));
  std::optional<std::string> expected = "why";
  SUBCASE("an unseen restart") {
    web->started_at = "later";
  }
  SUBCASE("a stop, and a restart of the agent") {
    std::swap(engine.containers, engine.stopping);
    CHECK(sync().stops.contains("web1"));
    core = reconciler(*decode_saved_state(encode(core.saved())));
    CHECK(core.saved().stopping.contains("b"));
    std::swap(engine.containers, engine.stopping);
  }
  SUBCASE("a new name") {
    web->name = "renamed";
  }
  SUBCASE("but not the container") {
    engine.containers = {{"c", web}};
    expected.reset();
  }
  CHECK(sync().registrations.at(0).maintenance_reason == expected);
  sync();
  CHECK(core.saved() == saved_state{});
}

} // namespace praetor::docker::reconciler_test
