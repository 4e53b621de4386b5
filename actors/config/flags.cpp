#include "actors/config/flags.hpp"

namespace praetor::actors {

result<agent_flags> parse_agent_flags(const std::vector<std::string>& args) {
  agent_flags parsed;
  http::cli::flag_set flags;
  http::cli::declare_agent_flags(flags, parsed);
  for (const auto* name : {"h", "help"})
    flags.boolean(name, parsed.help_requested, "Print this help.");
  auto ok = flags.parse(args);
  if (parsed.help_requested)
    return parsed;
  if (!ok)
    return fail(errc::unsupported, ok.failure().text);
  if (flags.arguments().empty())
    return parsed;
  std::string extra;
  for (const auto& argument : flags.arguments())
    extra += " " + argument;
  return bad_input("Unexpected extra arguments: [" + extra.substr(1) + "]");
}

} // namespace praetor::actors
