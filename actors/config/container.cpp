#include "actors/config/container.hpp"

#include "actors/config/loop_plan.hpp"
#include "actors/config/otel_variables.hpp"

namespace praetor::actors {
namespace {

// An address template; the network's name may be any text.
std::string address_of(const std::string& network) {
  std::string quoted;
  for (char c : network)
    quoted += c == '"' || c == '\\' ? std::string{'\\', c} : std::string{c};
  return "{{ GetInterfaceIP \"" + quoted + "\" }}";
}

// These are read before the files, so a file overrides them.
void add_performance_defaults(agent_flags& flags,
                              const variable_source& environment) {
  boost::json::object settings;
  if (int loops = parse_event_loops(environment("PRAETOR_LOOPS"))) {
    settings["event_loops"] = loops;
    flags.variables["performance.event_loops"] = "PRAETOR_LOOPS";
  }
  if (auto polling = environment("PRAETOR_POLL"); !polling.empty()) {
    settings["busy_polling"] = polling != "0";
    flags.variables["performance.busy_polling"] = "PRAETOR_POLL";
  }
  if (!settings.empty())
    flags.lists["performance"] = std::move(settings);
}

} // namespace

void add_container_settings(agent_flags& flags, const variable_source& value) {
  auto either = [&](const std::string& name) {
    for (auto* prefix : {"PRAETOR_", "CONSUL_"})
      if (auto given = value(prefix + name); !given.empty())
        return std::pair(prefix + name, given);
    return std::pair(name, std::string());
  };
  auto add = [&](const char* key, const std::string& given,
                 const std::string& variable) {
    if (given.empty() || flags.values.contains(key))
      return;
    flags.values[key] = given;
    flags.variables[key] = variable;
  };
  for (auto& [name, key] : {std::pair("BIND_INTERFACE", "bind_addr"),
                            std::pair("CLIENT_INTERFACE", "client_addr")})
    if (auto [variable, network] = either(name); !network.empty())
      add(key, address_of(network), variable);
  // Scripts on ordinary machines may set the same names for Consul.
  if (auto path = value("PRAETOR_CONFIG_DIR"); !path.empty())
    flags.config_paths.insert(flags.config_paths.begin(), path);
  if (!flags.dev_mode)
    add("data_dir", value("PRAETOR_DATA_DIR"), "PRAETOR_DATA_DIR");
  flags.local_config = either("LOCAL_CONFIG").second;
  add_performance_defaults(flags, value);
  add_otel_settings(flags, value);
}

} // namespace praetor::actors
