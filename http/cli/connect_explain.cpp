// connect explain: may one service call another, and which rule says so.

#include "http/cli/commands.hpp"
#include "http/cli/text.hpp"

#include <boost/json.hpp>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

constexpr int not_explained = 2; // the exit code, as of `intention check`

std::string intention_words(const json::value& one) {
  auto action = text_of(one, "Action");
  return printable(text_of(one, "SourceName") + " => " +
                   text_of(one, "DestinationName")) +
         " (" + (action.empty() ? "by request" : action) + ", precedence " +
         std::to_string(number_of(one, "Precedence")) + ")";
}

// `rules` are the intentions that match, the strongest first.
int explain_call(call& c, const std::vector<json::value>& rules,
                 const std::string& policy) {
  auto source = printable(c.arguments()[0]);
  auto target = printable(c.arguments()[1]);
  auto usual = policy.empty() ? "access control is off, which allows everything"
                              : "acl.default_policy is \"" + policy + "\"";
  auto first = rules.empty() ? json::value() : rules.front();
  auto permissions = items_of(member_of(first, "Permissions"));
  bool needs_token = member_of(first, "JWT").is_object();
  bool may = rules.empty() || !permissions.empty()
                 ? policy != "deny"
                 : text_of(first, "Action") == "allow";
  for (auto& one : permissions)
    may = may || text_of(one, "Action") == "allow";
  may = may && !needs_token;
  c.say(!may ? source + " may not call " + target + "."
        : permissions.empty()
            ? source + " may call " + target + "."
            : source + " may send some requests to " + target + ".");
  c.say(rules.empty()
            ? "No intention matches, and " + usual + "."
            : "The intention " + intention_words(first) + " decides.");
  if (needs_token)
    c.say("It asks for a JWT, which no proxy checks, so it allows nothing.");
  if (!permissions.empty()) {
    c.say("The first of its permissions that matches a request counts:");
    for (auto& one : permissions)
      c.say("  " + text_of(one, "Action") + " " +
            printable(compact(member_of(one, "HTTP"))));
    c.say("For other requests, " + usual + ".");
  }
  for (std::size_t i = 1; i < rules.size(); ++i)
    c.say("It overrides " + intention_words(rules[i]) + ".");
  return may ? 0 : 1;
}

} // namespace

int connect_explain(call& c) {
  auto api = c.begin([&] {
    return c.arguments().size() == 2
               ? nullptr
               : "Error: command requires exactly two arguments: SOURCE and "
                 "DESTINATION";
  });
  if (!api)
    return api.exit_code() == 0 ? 0 : not_explained;
  auto& target = c.arguments()[1];
  auto ask = api->read("/v1/connect/intentions/match");
  ask.query.insert(ask.query.end(), {{"by", "destination"}, {"name", target}});
  auto got = api->call_ok(ask);
  auto found = got ? parse_json(got->body) : got.failure();
  if (!found) {
    c.refuse("Error reading the intentions: " + found.failure().text);
    return not_explained;
  }
  auto rules = items_of(member_of(*found, target));
  std::erase_if(rules, [&](auto& one) {
    auto source = text_of(one, "SourceName");
    return source != "*" && source != c.arguments()[0];
  });
  return explain_call(c, rules, got->headers["x-consul-default-acl-policy"]);
}

} // namespace praetor::http::cli
