#include "actors/sim/option_names.hpp"

#include "http/cli/flags.hpp"

#include <algorithm>

namespace praetor::actors::sim {

std::string check_option_name(const std::string& option) {
  const std::vector<std::string_view> names = {
      "seed",    "nodes", "minutes", "seconds", "profile",
      "hunt",    "jobs",  "script",  "shrink",  "coverage",
      "picture", "from",  "until",   "only",    "trace"};
  auto name = option.substr(0, option.find('='));
  if (std::find(names.begin(), names.end(), name) != names.end())
    return {};
  return "unknown option --" + name +
         http::cli::did_you_mean("--", name, names);
}

} // namespace praetor::actors::sim
