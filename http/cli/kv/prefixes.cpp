#include "http/cli/kv/prefixes.hpp"

#include "http/cli/kv/kv_entries.hpp"
#include "http/cli/text.hpp"

#include <algorithm>

namespace praetor::http::cli {

prefix_guard::prefix_guard(call& c, const std::string& needed) {
  c.flags.boolean("all-matches", takes_all_,
                  "Accept a prefix that matches a folder and its neighbours, "
                  "as shop matches shop/ and shop2/.");
  c.flags.needs("all-matches", {needed});
}

bool prefix_guard::applies_to(std::string_view prefix) const {
  return !takes_all_ && !prefix.empty() && !prefix.ends_with('/');
}

status prefix_guard::check(const client::client& api, const std::string& prefix,
                           const std::string& lead,
                           std::vector<std::string> other_keys) const {
  if (!applies_to(prefix))
    return {};
  auto existing = names_with_prefix(api, prefix);
  if (!existing)
    return existing.failure();
  auto& names = other_keys;
  names.insert(names.end(), existing->begin(), existing->end());
  const auto folder = prefix + "/";
  auto is_inside = [&](const auto& name) { return name.starts_with(folder); };
  auto neighbour = std::ranges::find_if(names, [&](const auto& name) {
    return name != prefix && !is_inside(name);
  });
  if (neighbour == names.end() || std::ranges::none_of(names, is_inside))
    return {};
  return bad_input("the prefix matches the folder " + printable(folder) +
                   ", but also " + printable(*neighbour) +
                   "\nFor only the folder, write " + printable(lead + folder) +
                   "\nFor all keys that begin with " + printable(prefix) +
                   ", add -all-matches");
}

result<std::vector<std::string>> names_with_prefix(const client::client& api,
                                                   const std::string& prefix) {
  auto request = for_any_key(api.write("GET", "/v1/kv/" + prefix));
  request.query.insert(request.query.end(), {{"keys", ""}, {"separator", "/"}});
  auto response = api.call(request);
  // A token that may not list the prefix lacks key:write for it as well.
  if (response && response->status == 403)
    return std::vector<std::string>();
  auto names = client::json_body_or(response, boost::json::array());
  if (!names)
    return names.failure();
  return strings_of(*names);
}

std::string root_mistake(const std::vector<std::string>& arguments) {
  if (arguments.empty() || arguments.front() != "/")
    return {};
  return "Error! The prefix / matches all keys. Is a variable unset? For the "
         "whole store, omit the prefix.";
}

} // namespace praetor::http::cli
