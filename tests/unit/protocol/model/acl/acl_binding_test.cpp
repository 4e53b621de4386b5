#include "protocol/model/acl/acl_binding.hpp"

#include "http/pattern.hpp"

#include <doctest/doctest.h>

namespace acl_binding_test {

using namespace praetor;
using namespace praetor::model;

acl_identity web() {
  acl_identity out;
  out.values = {{"name", "Web"}, {"team", ""}};
  out.lists = {{"groups", {"a", "b"}}};
  return out;
}

acl_binding_rule_ptr rule(const std::string& type, const std::string& name,
                          const std::string& selector = "") {
  acl_binding_rule made;
  made.bind_type = type;
  made.bind_name = name;
  made.selector = selector;
  return std::make_shared<const acl_binding_rule>(made);
}

std::string fault(const std::string& type, const std::string& name,
                  const std::string& selector = "") {
  auto ok = check_binding(*rule(type, name, selector), web());
  return ok ? "" : ok.failure().text;
}

TEST_CASE("rules select by what is known of somebody") {
  auto bound =
      bind({rule("service", "x", "value.name == Web"),
            rule("service", "y", "value.name == web"),
            rule("role", "R", "a in list.groups"),
            rule("node", "${value.name}-1", "list.groups is not empty"),
            rule("policy", "team/${value.name}"),
            rule("role", "none", "value.nobody == x")},
           web(), "dc1", http::compile_pattern);
  REQUIRE(bound);
  CHECK(bound->services == std::vector<service_identity>{{"x", {}}});
  CHECK(bound->nodes == std::vector<node_identity>{{"web-1", "dc1"}});
  CHECK(bound->roles == std::vector<std::string>{"R"});
  CHECK(bound->policies == std::vector<std::string>{"team/web"});
}

TEST_CASE("a name that comes out wrong is refused") {
  auto bound = bind({rule("service", "${value.team}")}, web(), "dc1",
                    http::compile_pattern);
  REQUIRE_FALSE(bound);
  CHECK(bound.failure().text ==
        "computed \"service\" bind name for bind target is invalid: \"\"");
}

TEST_CASE("rules are looked at when they are made") {
  CHECK(fault("service", "${value.name}") == "");
  CHECK(fault("role", "Big-Name") == "");
  CHECK(fault("service", "Big") == "Invalid Binding Rule: invalid BindName");
  CHECK(fault("zap", "x") == "Invalid Binding Rule: unknown BindType \"zap\"");
  CHECK(fault("service", "${value.bogus}") ==
        "Invalid Binding Rule: invalid BindName: 1:3: unknown variable "
        "accessed: value.bogus");
  CHECK(fault("service", "x", "bogus == web") ==
        "invalid Binding Rule: Selector is invalid: Selector \"bogus\" is not "
        "valid");
  CHECK(fault("service", "x", "list.groups == web") ==
        "invalid Binding Rule: Selector is invalid: Invalid match operator "
        "\"Equal\" for selector \"list.groups\"");
  CHECK(fault("service", "x", "value is empty") == "");
}

TEST_CASE("patterns in selectors are checked before a rule enters the log") {
  std::string bad = "value.name matches `(`";
  CHECK(fault("service", "x", bad) == "");
  auto ok = check_selector(bad, http::compile_pattern);
  REQUIRE_FALSE(ok);
  CHECK(ok.failure().text ==
        "invalid Binding Rule: Selector is invalid: Failed to compile regular "
        "expression \"(\": error parsing regexp: missing closing ): `(`");
  auto bound = bind({rule("service", "x", "value.name matches `^W`"),
                     rule("service", "y", "value.name matches `^w`"),
                     rule("service", "z", bad)},
                    web(), "dc1", http::compile_pattern);
  REQUIRE(bound);
  CHECK(bound->services == std::vector<service_identity>{{"x", {}}});
}

TEST_CASE("an auth method's configuration names what it gives") {
  acl_auth_method method;
  method.config_json = R"({"ClaimMappings":{"/a/b":"ab","n":"name"},)"
                       R"("ListClaimMappings":{"g":"groups"},"X":[1]})";
  auto blank = blank_identity(method);
  CHECK(blank.values ==
        std::map<std::string, std::string>{{"ab", ""}, {"name", ""}});
  CHECK(blank.lists.count("groups") == 1);
}

TEST_CASE("accounts of Kubernetes have fields of their own") {
  acl_identity who;
  who.values = {{"name", "Web"}, {"namespace", "default"}, {"uid", "u"}};
  who.is_service_account = true;
  auto bound = bind({rule("service", "${serviceaccount.name}",
                          "serviceaccount.namespace == default"),
                     rule("service", "x", "serviceaccount.uid != u")},
                    who, "dc1", http::compile_pattern);
  REQUIRE(bound);
  CHECK(bound->services == std::vector<service_identity>{{"web", {}}});
  auto fault = [&](const std::string& selector) {
    auto ok = check_binding(*rule("service", "x", selector), who);
    return ok ? "" : ok.failure().text.substr(43);
  };
  CHECK(fault("serviceaccount.foo == x") ==
        "Selector \"serviceaccount.foo\" is not valid");
  CHECK(fault("serviceaccount == x") ==
        "Invalid match operator \"Equal\" for selector \"serviceaccount\"");
}

} // namespace acl_binding_test
