// Every key of a configuration file does something, or says that it does not.

#include "actors/config/settings.hpp"

#include "actors/config/files.hpp"
#include "actors/config/reloadable.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <set>

namespace settings_test {

using namespace praetor;
using namespace praetor::actors;

namespace fs = std::filesystem;

/// A file's text that sets the key to the value.
std::string file_of(const setting& one, const std::string& value) {
  auto text = "{\"" + std::string(one.name()) + "\":" + value + "}";
  auto sections = one.section();
  while (!sections.empty()) {
    auto dot = sections.rfind('.');
    auto name = sections.substr(dot == sections.npos ? 0 : dot + 1);
    text = "{\"" + std::string(name) + "\":" + text + "}";
    sections = sections.substr(0, dot == sections.npos ? 0 : dot);
  }
  return text;
}

/// A value that is no key's default.
std::string odd_value(const setting& one) {
  if (one.type == "boolean")
    return one.usual() == "true" ? "false" : "true";
  if (one.type == "integer" || one.type == "number")
    return "17";
  if (one.type == "duration")
    return "\"17s\"";
  if (one.type == "list of strings")
    return "[\"odd\"]";
  if (one.type == "map of durations")
    return R"({"odd":"17s"})";
  if (one.type == "map of strings" || one.type == "object")
    return R"({"odd":"17"})";
  if (one.key == "acl.tokens.managed_service_provider")
    return R"([{"accessor_id":"odd","secret_id":"odd"}])";
  return one.type == "list of objects" ? R"([{"kind":"odd"}])" : "\"odd\"";
}

config_draft read(const std::string& text) {
  auto parsed = parse_json_object(text);
  REQUIRE(parsed.has_value());
  config_draft draft;
  auto done = read_settings(*parsed, draft);
  CHECK_MESSAGE(done.has_value(), text, ": ",
                (done ? "" : done.failure().text));
  return draft;
}

/// The sources that act on settings: all actors, and of this folder what turns
/// the draft into what they are told.
std::string acting_sources() {
  // From where the tests are compiled, which is where they run as well.
  auto actors = fs::path(__FILE__).parent_path() / "../../../../actors";
  REQUIRE_MESSAGE(fs::exists(actors),
                  "run from the build directory: ", actors.string());
  const std::set<std::string> telling = {
      "addresses.cpp",     "config.cpp",    "finish.cpp",     "files.cpp",
      "node_settings.cpp", "tls_files.cpp", "tls_blocks.cpp", "auto_config.cpp",
      "intro_token.cpp",   "loop_plan.cpp"};
  std::string all;
  for (auto& file : fs::recursive_directory_iterator(actors)) {
    auto path = file.path();
    bool is_read = path.extension() == ".cpp" &&
                   (path.parent_path().filename() != "config" ||
                    telling.contains(path.filename().string()));
    if (!is_read)
      continue;
    std::ifstream in(path);
    all.append(std::istreambuf_iterator<char>(in), {});
  }
  return all;
}

/// Whether a source reads a member of that name.
bool is_read(const std::string& sources, std::string_view member) {
  for (auto at = sources.find(member); at != sources.npos;
       at = sources.find(member, at + 1)) {
    auto end = at + member.size();
    bool is_whole = end == sources.size() ||
                    (!std::isalnum(static_cast<unsigned char>(sources[end])) &&
                     sources[end] != '_');
    if (at > 0 && (sources[at - 1] == '.' || sources[at - 1] == ':') &&
        is_whole)
      return true;
  }
  return false;
}

TEST_CASE("every key stands in the table once, with a sentence") {
  std::set<std::string_view> seen;
  for (auto* one : all_settings()) {
    CHECK_MESSAGE(seen.insert(one->key).second, one->key);
    CHECK_MESSAGE(!one->about.empty(), one->key);
    CHECK_MESSAGE(!one->type.empty(), one->key);
    if (one->has_effect)
      CHECK_MESSAGE(one->about.ends_with('.'), one->key);
  }
  CHECK(seen.size() > 250);
}

TEST_CASE("a key that nothing acts on warns whoever sets it") {
  for (auto* one : all_settings()) {
    if (one->has_effect)
      continue;
    auto draft = read(file_of(*one, odd_value(*one)));
    warn_of_idle_settings(draft);
    REQUIRE_MESSAGE(draft.config.warnings.size() == 1, one->key);
    CHECK(draft.config.warnings[0].starts_with(std::string(one->key) +
                                               " has no effect: "));
  }
}

TEST_CASE("a key with an effect has an actor that reads its value") {
  auto sources = acting_sources();
  for (auto* one : all_settings()) {
    if (!one->has_effect || one->field.empty())
      continue;
    // "listeners.rpc_files["ca_file"]" is read by the member's name.
    auto member = one->field.substr(0, one->field.find('['));
    member.remove_prefix(member.rfind('.') + 1);
    CHECK_MESSAGE(is_read(sources, member), one->key,
                  " is read by nobody: give it an effect, or list it among "
                  "the idle settings");
  }
}

TEST_CASE("a key with an effect changes the configuration, and warns nobody") {
  for (auto* one : all_settings()) {
    if (!one->has_effect || one->field.empty())
      continue;
    auto draft = read(file_of(*one, odd_value(*one)));
    CHECK_MESSAGE(draft.idle_keys.empty(), one->key);
    CHECK_MESSAGE(draft.bad_values.empty(), one->key);
  }
  CHECK(read(R"({"log_rotate_bytes":17})").config.log.rotate_bytes == 17);
  CHECK(read(R"({"dns_config":{"soa":{"retry":17}}})").config.dns.soa.retry ==
        17);
}

TEST_CASE("what a key without effect asks for anyway is no reason to warn") {
  for (auto* text :
       {R"({"raft_protocol":3,"protocol":2})",
        R"({"disable_update_check":true})", R"({"auto_encrypt":{"tls":false}})",
        R"({"ports":{"grpc":-1}})",
        R"({"dns_config":{"allow_stale":true,"max_stale":"87600h"}})",
        R"({"auto_config":{"enabled":false}})"})
    CHECK_MESSAGE(read(text).idle_keys.empty(), text);
}

TEST_CASE("a reload applies a setting or names it, as the table says") {
  config_draft running;
  running.config.setting_values = collect_setting_values(running);
  for (auto* row : all_settings()) {
    if (!row->has_effect || row->field.empty())
      continue;
    INFO(row->key);
    auto draft = read(file_of(*row, odd_value(*row)));
    draft.config.setting_values = collect_setting_values(draft);
    auto plan = plan_reload(running.config, draft.config,
                            reload_trigger::operator_request);
    CHECK(plan.needs_restart.size() == (row->is_reloadable ? 0 : 1));
    draft.config = plan.config;
    if (row->field.starts_with("config."))
      CHECK((row->value(draft) != row->usual()) == row->is_reloadable);
  }
}

TEST_CASE("defaults are told as a file would spell them") {
  auto usual = [](std::string_view key) {
    for (auto* one : all_settings())
      if (one->key == key)
        return one->usual();
    return std::string("?");
  };
  CHECK(usual("ports.http") == "8500");
  CHECK(usual("log_rotate_duration") == "\"24h0m0s\"");
  CHECK(usual("datacenter") == "\"dc1\"");
  CHECK(usual("dns_config.allow_stale") == "true");
  CHECK(usual("node_name") == "");
}

TEST_CASE("today's names stand for the older ones") {
  auto config = read(R"({"ui_config":{"enabled":true,"content_path":"/x"},
    "acl":{"tokens":{"initial_management":"a","agent_recovery":"b"}}})")
                    .config;
  CHECK(config.ui);
  CHECK(config.ui_content_path == "/x");
  CHECK(config.acl.master_token == "a");
  CHECK(config.acl.agent_master_token == "b");
}

/// Finishes a configuration of these keys beside the necessary ones.
result<agent_config> finished(const std::string& keys) {
  auto draft = read(R"({"data_dir":"/nowhere","bind_addr":"127.0.0.1",)"
                    R"("node_name":"n",)" +
                    keys + "}");
  if (auto done = finish_config(draft); !done)
    return done.failure();
  return draft.config;
}

TEST_CASE("`tls` says the same as the older keys") {
  auto config = finished(R"("tls":{"defaults":{"ca_file":"a","key_file":"k",
    "tls_min_version":"TLSv1_3","verify_incoming":true,"verify_outgoing":true},
    "https":{"verify_incoming":false},"internal_rpc":{"cert_file":"c",
    "verify_server_hostname":true}})");
  REQUIRE(config.has_value());
  auto& tls = config->tls;
  CHECK(tls.rpc.ca_file == "a");
  CHECK(tls.rpc.cert_file == "c");
  CHECK(tls.rpc.key_file == "k");
  CHECK(tls.rpc.min_version == "tls13");
  CHECK(tls.rpc.verify_incoming);
  CHECK_FALSE(tls.https.verify_incoming);
  CHECK(tls.verify_outgoing);
  CHECK(tls.verify_server_hostname);
  auto two = finished(R"("tls":{"defaults":{"cert_file":"a"},
    "https":{"cert_file":"b"}})");
  REQUIRE(two.has_value());
  CHECK(two->tls.rpc.cert_file == "a");
  CHECK(two->tls.https.cert_file == "b");
}

TEST_CASE("an unsupported auto-join is rejected by setting") {
  for (auto* key :
       {"retry_join", "start_join", "retry_join_wan", "start_join_wan"}) {
    auto refused = finished("\"" + std::string(key) +
                            R"(":["provider=other tag_key=a tag_value=b"])");
    CHECK(refused.failure().text.starts_with(std::string(key) +
                                             ": cloud auto-join"));
  }
  CHECK(finished(R"("retry_join":["provider.example.org"])").has_value());
}

TEST_CASE("the mesh's authority is judged before anything starts") {
  auto why = [](const std::string& keys) {
    auto config = finished("\"connect\":{" + keys + "}");
    return config ? "" : config.failure().text;
  };
  CHECK(why(R"("ca_config":{"cluster_id":
    "11111111-2222-3333-4444-555555555555"})") == "");
  CHECK(why(R"("ca_config":{"cluster_id":"x"})")
            .ends_with("not a valid UUID: x"));
  CHECK(why(R"("ca_config":{"leaf_cert_ttl":"1s"})")
            .starts_with("connect.ca_config: "));
  CHECK(why(R"("ca_provider":"aws-pca")")
            .starts_with("connect.ca_provider: \"aws-pca\" is not supported"));
}

TEST_CASE("sinks of the audit log have names, in HCL and in JSON") {
  auto hcl = http::parse_hcl(R"(audit { enabled = true
    sink "My sink" { path = "/a" rotate_bytes = 7 rotate_duration = "1h" }
    sink "b" { path = "/b" delivery_guarantee = "enforced" } })");
  REQUIRE(hcl);
  config_draft draft;
  REQUIRE(read_settings(*hcl, draft));
  auto json = finished(R"("audit":{"enabled":true,"sink":{
    "My sink":{"path":"/a","rotate_bytes":7,"rotate_duration":"1h"},
    "b":{"path":"/b","delivery_guarantee":"enforced"}}})");
  REQUIRE(json.has_value());
  CHECK(json->audit == draft.config.audit);
  auto& sinks = json->audit.sinks;
  REQUIRE(sinks.size() == 2);
  CHECK(sinks[0].name == "My sink");
  CHECK(sinks[0].rotate_bytes == 7);
  CHECK(sinks[0].mode == "0600");
  CHECK(sinks[1].guarantee == "enforced");
  auto why = finished(R"("audit":{"sink":{"a":{"path":"/a","mode":"0999"}}})");
  CHECK(why.failure().text.find("audit.sink[a].mode: \"0999\" is invalid") !=
        std::string::npos);
  REQUIRE(finished(R"("audit":{"enabled":false})").has_value());
}

TEST_CASE("services and checks in files have a token of their own kind") {
  auto config = finished(R"("acl":{"tokens":{
    "config_file_service_registration":"r","dns":"d"}},
    "services":[{"name":"a"},{"name":"b","token":"own"}])");
  REQUIRE(config.has_value());
  CHECK(config->acl.registration_token == "r");
  CHECK(config->acl.dns_token == "d");
  CHECK(config->services[0].token == "");
  CHECK(config->services[1].token == "own");
}

} // namespace settings_test
