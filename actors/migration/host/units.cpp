#include "actors/migration/host/units.hpp"

#include "http/cli/systemd.hpp"
#include "http/client/json.hpp"
#include "http/file.hpp"
#include "http/json/members.hpp"
#include "protocol/base/strings.hpp"
#include "storage/disk/posix_disk.hpp"

#include <boost/json.hpp>
#include <filesystem>
#include <sys/stat.h>
#include <unistd.h>

namespace praetor::actors::host_move {
namespace {

constexpr const char* unit_directory = "/etc/systemd/system/";
constexpr const char* move_record_file = "move.json";
constexpr const char* adoption_file = "consul.conf";

std::string move_file(const char* name) {
  return std::string(praetor_drop_ins) + "/" + name;
}

bool has_move_file(const char* name) {
  return ::access(move_file(name).c_str(), F_OK) == 0;
}

status run_systemctl(std::vector<std::string> arguments) {
  auto output = http::cli::systemctl(std::move(arguments));
  return output ? status() : output.failure();
}

status write_unit_file(const std::string& directory, const std::string& name,
                       const std::string& text) {
  storage::posix_disk disk;
  if (::mkdir(directory.c_str(), 0755) == 0)
    if (auto ok = disk.sync_directory(unit_directory); !ok)
      return ok;
  auto written = storage::replace_file(disk, directory, name, text);
  // systemd warns of private drop-ins, because its API shows them to all users.
  if (written && name.ends_with(".conf"))
    ::chmod((directory + "/" + name).c_str(), 0644);
  return written;
}

result<move_record> load_move_record() {
  if (!has_move_file(move_record_file))
    return move_record();
  auto path = move_file(move_record_file);
  auto text = http::read_file(path);
  if (!text)
    return text.failure();
  auto json = http::parse_json_document(*text);
  if (!json)
    return named("failed to read " + path, json.failure());
  move_record record{http::text_of(*json, "ConsulUnit"),
                     http::strings_of(http::member_of(*json, "AgentFlags")),
                     http::text_of(*json, "Directory"),
                     http::strings_of(http::member_of(*json, "Servers")),
                     http::truth_of(*json, "Pending"),
                     {}};
  const auto& health = http::member_of(*json, "Health");
  for (const auto& service : http::fields_of(health))
    record.health[service.key()] = http::text_of(health, service.key());
  return record;
}

} // namespace

result<unit_properties> show_unit(const std::string& unit) {
  auto output = http::cli::systemctl({"show", unit});
  if (!output)
    return output.failure();
  return unit_properties(*output);
}

result<host_units> host_units::read(const std::string& consul_unit) {
  auto record = load_move_record();
  if (!record)
    return record.failure();
  host_units units;
  units.record = *std::move(record);
  if (!consul_unit.empty())
    units.record.consul_unit = consul_unit;
  auto consul = show_unit(units.record.consul_unit);
  auto praetor = show_unit(praetor_unit);
  if (!consul || !praetor)
    return (consul ? praetor : consul).failure();
  units.consul_ = *std::move(consul);
  units.praetor_ = *std::move(praetor);
  if (units.consul_.has_process())
    units.read_consul_process();
  return units;
}

// Unlike ExecStart, the process shows the effect of variables and wrappers.
void host_units::read_consul_process() {
  auto process = "/proc/" + consul_["MainPID"];
  std::error_code failed;
  auto directory = std::filesystem::read_symlink(process + "/cwd", failed);
  if (!failed)
    record.directory = directory;
  auto line = http::read_file(process + "/cmdline");
  if (!line || line->empty())
    return;
  line->pop_back();
  auto words = split_on(*line, '\0');
  if (words.size() > 2 && words[1] == "agent")
    record.agent_flags.assign(words.begin() + 2, words.end());
}

host_agent host_units::selected() {
  return has_move_file(selection_file) ? host_agent::praetor
                                       : host_agent::consul;
}

std::string host_units::name(host_agent agent) const {
  return agent == host_agent::consul ? record.consul_unit : praetor_unit;
}

status host_units::check(host_agent target) const {
  const auto& consul = record.consul_unit;
  if (praetor_["LoadState"] == "not-found")
    return bad_input("praetor.service does not exist; install the package");
  if (consul_["LoadState"] == "masked")
    return bad_input(consul + " is masked; run: systemctl unmask " + consul);
  if (consul_["LoadState"] != "loaded")
    return bad_input(consul +
                     " is not loaded; name Consul's unit with -consul-unit");
  std::error_code ignored;
  auto program = consul_.program();
  if (program.starts_with('/') &&
      (::access(program.c_str(), X_OK) != 0 ||
       std::filesystem::equivalent(program, "/proc/self/exe", ignored)))
    return bad_input(program + " is no longer Consul, so the host cannot "
                               "return to it; reinstall Consul");
  if (target == host_agent::consul)
    return {};
  if (praetor_["ActiveState"] == "active" && !has_move_file(adoption_file))
    return bad_input("praetor.service already runs another agent; if that is "
                     "unused, run: systemctl disable --now praetor");
  if (consul_["DynamicUser"] == "yes")
    return bad_input(consul + " has DynamicUser=yes; give it a permanent user");
  if (auto bound = consul_["BoundBy"]; !bound.empty())
    return bad_input(bound + " would stop with " + consul +
                     "; replace BindsTo= with Requires= there");
  return {};
}

bool host_units::has_failed(host_agent agent) const {
  auto unit = show_unit(name(agent));
  // The services must not stay out of the catalog while the agent crashes.
  constexpr int restarts_max = 2;
  return unit && ((*unit)["ActiveState"] == "failed" ||
                  ((*unit)["SubState"] == "auto-restart" &&
                   std::strtol((*unit)["NRestarts"].c_str(), nullptr, 10) >=
                       restarts_max));
}

status host_units::save_record() const {
  const boost::json::object json{
      {"ConsulUnit", record.consul_unit},
      {"AgentFlags", boost::json::value_from(record.agent_flags)},
      {"Directory", record.directory},
      {"Servers", boost::json::value_from(record.servers)},
      {"Pending", record.is_pending},
      {"Health", boost::json::value_from(record.health)}};
  return write_unit_file(praetor_drop_ins, move_record_file,
                         boost::json::serialize(json));
}

status host_units::adopt(const std::vector<std::string>& further_flags) const {
  std::vector<std::string> command{praetor_.program(), "agent"};
  std::error_code ignored;
  if (command[0].empty()) // the unit is masked
    command[0] = std::filesystem::read_symlink("/proc/self/exe", ignored);
  for (const auto* flags : {&further_flags, &record.agent_flags})
    command.insert(command.end(), flags->begin(), flags->end());
  if (auto ok =
          write_unit_file(praetor_drop_ins, adoption_file,
                          praetor_drop_in(consul_, command, record.directory));
      !ok)
    return ok;
  if (praetor_["LoadState"] == "masked")
    return run_systemctl({"unmask", praetor_unit});
  // It may be restarting, because Consul has its ports.
  return stop(host_agent::praetor);
}

status host_units::enable_both() const {
  if (auto ok = write_unit_file(unit_directory + record.consul_unit + ".d",
                                "praetor.conf", consul_drop_in());
      !ok)
    return ok;
  // This also loads the drop-ins.
  if (auto ok = run_systemctl({"enable", praetor_unit, record.consul_unit});
      !ok)
    return ok;
  return storage::posix_disk().sync_directory(std::string(unit_directory) +
                                              "multi-user.target.wants");
}

status host_units::select(host_agent agent) {
  if (agent == selected())
    return {};
  if (agent == host_agent::praetor)
    return write_unit_file(
        praetor_drop_ins, selection_file,
        "To return to Consul, run: praetor migrate host -back\n");
  storage::posix_disk disk;
  auto removed = disk.remove(move_file(selection_file));
  return removed ? disk.sync_directory(praetor_drop_ins) : removed;
}

status host_units::stop(host_agent agent) const {
  if (properties(agent)["LoadState"] == "not-found")
    return {};
  // Applications whose units require the agent's must keep running.
  auto stopped =
      run_systemctl({"stop", "--job-mode=ignore-dependencies", name(agent)});
  // Consul exits with status 1 unless it leaves the cluster.
  std::ignore = run_systemctl({"reset-failed", name(agent)});
  return stopped;
}

status host_units::start(host_agent agent) const {
  std::ignore = run_systemctl({"reset-failed", name(agent)});
  return run_systemctl({"start", "--no-block", name(agent)});
}

status host_units::disable(host_agent agent) const {
  // systemctl would delete a linked unit. Its condition keeps it from starting.
  std::error_code ignored;
  if (properties(agent)["LoadState"] == "not-found" ||
      std::filesystem::is_symlink(unit_directory + name(agent), ignored))
    return {};
  return run_systemctl({"disable", name(agent)});
}

} // namespace praetor::actors::host_move
