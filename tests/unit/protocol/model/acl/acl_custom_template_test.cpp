#include "protocol/model/acl/acl_custom_template.hpp"

#include "protocol/model/acl/acl_rules.hpp"

#include <doctest/doctest.h>

namespace acl_custom_template_test {

using namespace praetor;
using namespace praetor::model;

std::string rule(const std::string& kind, const std::string& name,
                 const std::string& level = "write") {
  return kind + " \"" + name + "\" { policy = \"" + level + "\" }\n";
}

std::string rendered(const std::string& text, const std::string& name) {
  auto source = custom_template::parse(text);
  REQUIRE(source);
  auto rules = source->render({{"name", name}, {"env", "prod"}});
  return rules ? write_acl_rules(*rules) : "rejected";
}

TEST_CASE("a template needs a separator wherever a value's end is ambiguous") {
  for (const char* name : {"a/{{.Name}}", "{{.Name}}s/", "{{.Env}}{{.Name}}/",
                           "{{.Name", "{{Name}}/", "{{}}/", "${name}/"})
    CHECK_FALSE(custom_template::parse(rule("key_prefix", name)));
  CHECK_FALSE(custom_template::parse(rule("key", "{{.Env}}{{.Name}}")));
  CHECK_FALSE(custom_template::parse(rule("key", "a", "{{.Name}}")));
  CHECK(rendered(rule("key", "{{ .ENV }}-{{.Name}}"), "A-b@c.d") ==
        rule("key", "prod-A-b@c.d"));
}

TEST_CASE("a template's value cannot reach the names of another value") {
  for (const char* value :
       {"", "*", "a/b", "..", "a..b", "a\"b", "a\nb", "a-", "{{.Env}}"})
    CHECK(rendered(rule("key_prefix", "{{.Name}}/"), value) == "rejected");
  CHECK(rendered(rule("service_prefix", "{{.Name}}-"), "a-b") == "rejected");
  CHECK(rendered(rule("service", "{{.Name}}"), "Vault") == "rejected");
  CHECK(rendered(rule("service", "{{.Name}}-proxy"), "a-b") ==
        rule("service", "a-b-proxy"));
}

TEST_CASE("a template's value cannot override a stricter rule") {
  auto own = rule("key_prefix", "apps/{{.Name}}/");
  auto shared = rule("key_prefix", "apps/shared/", "read");
  CHECK(rendered(own + shared, "shared") == shared);
  auto reserved = rule("service_prefix", "Vault", "deny");
  CHECK(rendered(rule("service", "{{.Name}}") + reserved, "vault2") ==
        rule("service", "vault2", "deny") + reserved);
  auto all = rule("key_prefix", "apps/", "deny");
  CHECK(rendered(all + own, "web") == all + rule("key_prefix", "apps/web/"));
  const char* writer =
      R"(service "{{.Name}}" { policy = "write" intentions = "write" })";
  CHECK(rendered(rule("service", "db") + writer, "db") ==
        "service \"db\" { policy = \"write\" intentions = \"read\" }\n");
}

TEST_CASE("a template's value cannot imitate the text of another rule") {
  auto text = rule("service", "{{.Name}}") + rule("service", "{{.Name}}-db") +
              rule("service", "test-{{.Name}}") +
              rule("key_prefix", "apps/{{.Name}}/") +
              rule("key_prefix", "apps/archive/{{.Name}}/");
  for (const char* value : {"web-db", "test-web", "archive"})
    CHECK(rendered(text, value) == "rejected");
  for (const char* value : {"db", "web-db2", "tester", "archive2", "apps"})
    CHECK(rendered(text, value) != "rejected");
}

} // namespace acl_custom_template_test
