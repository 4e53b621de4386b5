#include "actors/host/failed_join.hpp"

#include "actors/host/steps.hpp"
#include "http/cli/systemd.hpp"

#include <iostream>

namespace praetor::actors {

void stop_until_enrolled(const agent_unit& unit, boost::json::object settings) {
  merge_unit_settings(settings,
                      {{"enrollment", boost::json::object{{"enabled", true}}}});
  auto saved = write_unit_settings(unit, settings);
  auto stopped = http::cli::systemctl({"stop", agent_unit_name});
  if (saved && stopped)
    std::cerr << "The agent stays stopped until this host is enrolled. To run "
                 "it alone instead, delete "
              << unit.settings_path() << ".\n";
  else
    std::cerr << "Failed to keep the agent stopped: "
              << (saved ? stopped.failure() : saved.failure()).text << '\n';
}

void stop_unused_server(const agent_unit& unit) {
  auto config = load_setup_config(unit.flags);
  auto settings = read_unit_settings(unit);
  if (!config || !settings || !config->server ||
      config->addresses.bind != "127.0.0.1")
    return;
  http::cli::host_setup without_token;
  without_token.is_init = true;
  auto data = inspect_host_data(without_token, *config);
  if (data && (*data == host_data::none || *data == host_data::unused))
    stop_until_enrolled(unit, *settings);
}

} // namespace praetor::actors
