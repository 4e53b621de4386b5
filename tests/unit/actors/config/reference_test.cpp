// What is said about settings: their meaning, and where a value comes from.

#include "actors/config/reference.hpp"

#include "actors/config/origins.hpp"
#include "actors/config/settings.hpp"
#include "actors/config/validate.hpp"
#include "tests/support/scratch.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <sstream>

namespace reference_test {

using namespace praetor;
using namespace praetor::actors;

std::string about(std::string_view word) {
  auto text = explain_settings(word);
  return text ? *text : text.failure().text;
}

TEST_CASE("a setting is told with type, default and how it is applied") {
  CHECK(about("dns_config.node_ttl") ==
        "dns_config.node_ttl (duration, default \"0s\", reloadable)\n"
        "    TTL of the records in node lookups.\n");
  CHECK(about("datacenter") ==
        "datacenter (string, default \"dc1\", needs a restart)\n"
        "    Name of the datacenter that this agent belongs to.\n");
  CHECK(about("license_path") ==
        "license_path (string)\n    Ignored: no license key is required.\n");
}

TEST_CASE("a section or a part of a key names settings, in any letter case") {
  CHECK(about("PORTS.Http") == about("ports.http"));
  CHECK(about("dns_config").find("dns_config.soa.retry (") !=
        std::string::npos);
  CHECK(about("dns_config").find("ports.dns") == std::string::npos);
  CHECK(about("soa").starts_with("dns_config.soa.expire ("));
  CHECK(about("max_stale").starts_with("dns_config.max_stale ("));
  CHECK(about("rotate").starts_with("log_rotate_bytes ("));
}

TEST_CASE("an unknown key names the nearest ones") {
  CHECK(about("data_dri") ==
        "Unknown setting \"data_dri\". Similar settings: data_dir");
  CHECK(about("port.http").find("ports.http") != std::string::npos);
  CHECK(about(std::string(300, 'x')) ==
        "the setting name is too long: 300 bytes (limit 256)");
}

TEST_CASE("the page of all settings is the one in the tree") {
  auto path = std::filesystem::path(__FILE__).parent_path() /
              "../../../../docs/reference/settings.md";
  std::ifstream file(path);
  std::string text{std::istreambuf_iterator<char>(file), {}};
  bool is_same = text == settings_page();
  CHECK_MESSAGE(is_same, "run: praetor help -format=markdown config "
                         ">docs/reference/settings.md");
}

TEST_CASE("the page has one table row for each setting") {
  auto page = settings_page();
  for (auto* entry : all_settings()) {
    auto row = "\n| `" + std::string(entry->key) + "` | ";
    CHECK_MESSAGE(page.find(row) != page.npos, entry->key);
    CHECK_MESSAGE(page.find(row) == page.rfind(row), entry->key);
    CHECK_MESSAGE(entry->about.find('|') == page.npos, entry->key);
  }
}

TEST_CASE("lines of keys are found in both languages") {
  auto hcl = key_lines("# a comment\n"
                       "data_dir = \"data_dir = 7\"\n"
                       "acl { enabled = true tokens {\n"
                       "  Default = \"x\" } }\n"
                       "service \"web\" {\n port = 1\n}\n"
                       "recursors = [\"a\",\n \"b\"]\n"
                       "domain = \"x\"\n");
  CHECK(hcl == std::map<std::string, std::size_t>{{"data_dir", 2},
                                                  {"acl", 3},
                                                  {"acl.enabled", 3},
                                                  {"acl.tokens", 3},
                                                  {"acl.tokens.default", 4},
                                                  {"service", 5},
                                                  {"service.port", 6},
                                                  {"recursors", 8},
                                                  {"domain", 10}});
  auto json = key_lines("{\"acl\":\n{\"tokens\":{\"agent\"\n:\"x\"}},\n"
                        "\"ports\":[{\"http\":1}]}");
  CHECK(json["acl.tokens.agent"] == 2);
  CHECK(json["ports.http"] == 4);
  CHECK(key_lines("a = \"").size() == 1);
}

TEST_CASE("every setting that holds a secret is hidden") {
  for (auto* one : all_settings()) {
    auto name = one->name();
    bool is_secret = one->field.ends_with("_token") ||
                     one->field == "config.docker.token" ||
                     name == "server_addresses" || // cloud credentials
                     one->field == "config.encryption.key" ||
                     one->field == "config.telemetry.otlp_headers";
    CHECK_MESSAGE(one->is_secret == is_secret, name);
  }
}

struct explained {
  tests::scratch files;
  std::string text;

  /// The line of a setting, with single blanks.
  std::string line(const std::string& key) const {
    std::istringstream lines(text);
    for (std::string one; std::getline(lines, one);) {
      std::istringstream words(one);
      std::string word, packed;
      while (words >> word)
        packed += (packed.empty() ? "" : " ") + word;
      if (packed.starts_with(key + " "))
        return packed;
    }
    return "";
  }
  void run(std::vector<std::string> words) {
    std::istringstream in;
    std::ostringstream out, err;
    http::cli::validation asked{std::move(words)};
    asked.explain = true;
    CHECK(validate_config(asked, {in, out, err}) == 0);
    text = out.str();
  }
};

TEST_CASE("validate -explain says where each setting comes from") {
  explained got;
  auto one = got.files.write("1.hcl", "data_dir = \"/nowhere\"\n"
                                      "bind_addr = \"127.0.0.1\"\n"
                                      "recursors = [\"127.0.0.9\"]\n"
                                      "acl { tokens { agent = \"secret\" } }\n"
                                      "node_name = \"n\"\n");
  auto two = got.files.write("2.json", "{\"recursors\": [\"127.0.0.8\"],\n"
                                       "\"acl_agent_token\": \"secret2\",\n"
                                       "\"services\": [{\"name\":\"a\"}]}");
  got.run({one, two, "-node=m", "-hcl=domain = \"x\""});
  CHECK(got.line("data_dir") == "data_dir = \"/nowhere\" " + one + ":1");
  CHECK(got.line("recursors") == "recursors = [\"127.0.0.9\", \"127.0.0.8\"] " +
                                     one + ":3, " + two + ":1");
  CHECK(got.line("node_name") == "node_name = \"m\" -node");
  CHECK(got.line("domain") == "domain = \"x.\" -hcl:1");
  CHECK(got.line("datacenter") == "datacenter = \"dc1\" default");
  CHECK(got.line("acl_agent_token") ==
        "acl_agent_token = (hidden) " + two + ":2");
  CHECK(got.line("services") == "services = {...} " + two + ":3");
  CHECK(got.line("leave_on_terminate") == "leave_on_terminate = true default");
  CHECK(got.text.find("secret") == std::string::npos);
  got.run({"-dev"});
  CHECK(got.line("log_level") == "log_level = \"DEBUG\" -dev");
  CHECK(got.line("server") == "server = true -dev");
  CHECK(got.line("ports.http") == "ports.http = 8500 default");
}

} // namespace reference_test
