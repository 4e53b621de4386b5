// acl explain.

#include "http/cli/acl/acl.hpp"
#include "http/cli/commands.hpp"
#include "http/cli/text.hpp"
#include "http/client/json.hpp"
#include "protocol/health/wording.hpp"
#include "protocol/model/acl/denial.hpp"

#include <boost/json.hpp>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

std::string describe_explained_rules(const char* heading,
                                     const json::value& rules) {
  std::string text;
  for (const auto& rule : items_of(rules)) {
    auto source = text_of(rule, "Kind") + " " + text_of(rule, "Name");
    if (auto role = text_of(rule, "Role"); !role.empty())
      source += ", through role " + role;
    text += "\n   " +
            printable(text_of(rule, "Rule") + text_of(rule, "Error")) +
            "\n      from " + printable(source);
  }
  return text.empty() ? "" : heading + text;
}

std::string describe_acl_decision(const json::value& decision) {
  std::string text = truth_of(decision, "Allow") ? "Allowed: " : "Denied: ";
  text += text_of(decision, "Resource") + ":" + text_of(decision, "Access");
  if (auto name = text_of(decision, "Segment"); !name.empty())
    text += " on " + health::quote(name);
  text += " for token " + text_of(decision, "AccessorID") + " in " +
          text_of(decision, "Datacenter");
  return printable(text) + '\n' + printable(text_of(decision, "Reason")) +
         describe_explained_rules("\nInvalid:",
                                  member_of(decision, "Invalid")) +
         describe_explained_rules("\nDecided by:",
                                  member_of(decision, "Rules")) +
         describe_explained_rules("\nOverridden:",
                                  member_of(decision, "Overridden"));
}

result<json::value>
fetch_acl_decision(const client::client& api,
                   const std::optional<std::string>& accessor,
                   const std::vector<std::string>& words) {
  auto colon = words.empty() ? std::string::npos : words.front().find(':');
  if (colon == std::string::npos || words.size() > 2)
    return bad_input(
        "expected RESOURCE:ACCESS [NAME], such as: key:write apps/web/config");
  auto resource = words.front().substr(0, colon);
  auto request = api.write("GET", "/v1/acl/explain");
  request.add_unless_empty("resource", resource);
  request.add_unless_empty("access", words.front().substr(colon + 1));
  if (words.size() == 2)
    request.add_unless_empty("name", words.back());
  else if (auto what = model::resource_named(resource);
           what && static_cast<std::size_t>(*what) < model::named_resources)
    return bad_input("the resource " + resource + " requires a NAME");
  if (accessor) {
    auto id = accessor->empty() ? bad_input("-accessor-id is empty")
                                : whole_id(api, acl_tokens, *accessor);
    if (!id)
      return id.failure();
    request.add_unless_empty("accessor", *id);
  }
  return client::json_or_explanation(api.call(request));
}

} // namespace

int acl_explain(call& c) {
  constexpr int error_code = 2; // 1 means "denied"
  std::optional<std::string> accessor;
  c.flags.text(
      "accessor-id", accessor,
      "Accessor ID or unique accessor ID prefix of the token to explain, or "
      "\"anonymous\". Defaults to the token of the request.");
  auto api = c.begin();
  if (!api)
    return api.exit_code() == 0 ? 0 : error_code;
  auto decision = fetch_acl_decision(*api, accessor, c.arguments());
  if (!decision) {
    c.refuse("Failed to explain the access", decision);
    return error_code;
  }
  c.report(*decision);
  c.say(describe_acl_decision(*decision));
  return truth_of(*decision, "Allow") ? 0 : 1;
}

} // namespace praetor::http::cli
