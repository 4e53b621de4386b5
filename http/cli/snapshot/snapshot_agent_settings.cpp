#include "http/cli/snapshot/snapshot_agent_settings.hpp"

#include "http/json/free_form.hpp"
#include "http/json/hcl.hpp"
#include "protocol/base/duration.hpp"

#include <map>

namespace praetor::http::cli {
namespace {

namespace bj = boost::json;

using take_text = std::function<status(const std::string&)>;

template <class Text>
take_text to(Text& field) {
  return [&field](const std::string& given) -> status {
    if (!given.empty()) // a default that is spelled out
      field = given;
    return {};
  };
}

take_text to_duration(span& field) {
  return [&field](const std::string& given) -> status {
    auto parsed = parse_duration(given);
    if (!parsed)
      return parsed.failure();
    field = *parsed;
    return {};
  };
}

/// Keys of the file with what takes their value.
struct agent_keys {
  std::map<std::string, take_text> texts;
  std::map<std::string, std::int64_t*> numbers;
  std::map<std::string, bool*> flags;
};

agent_keys keys_of(snapshot_agent_settings& into, client::overrides& how) {
  return {{{"http_addr", to(how.address)},
           {"token", to(how.token)},
           {"datacenter", to(how.datacenter)},
           {"ca_file", to(how.ca_file)},
           {"ca_path", to(how.ca_path)},
           {"cert_file", to(how.client_cert)},
           {"key_file", to(how.client_key)},
           {"tls_server_name", to(how.tls_server_name)},
           {"snapshot.lock_key", to(into.lock_key)},
           {"snapshot.service", to(into.service)},
           {"snapshot.interval", to_duration(into.interval)},
           {"snapshot.deregister_after", to_duration(into.deregister_after)},
           {"local_storage.path", to(into.path)}},
          {{"snapshot.retain", &into.retain},
           {"snapshot.max_failures", &into.failures_max}},
          {{"snapshot.stale", &how.stale}}};
}

/// Keys of Consul's files that change nothing here: the log goes to standard
/// output, whole.
bool is_idle(const std::string& name, const bj::value& value) {
  return name == "log.level" || name == "log.syslog_facility" ||
         name == "license_path" || value.is_null() || value == bj::value("") ||
         value == bj::value(false);
}

status take(const agent_keys& known, const std::string& name,
            const bj::value& value) {
  if (auto text = known.texts.find(name);
      text != known.texts.end() && value.is_string()) {
    auto ok = text->second(std::string(value.get_string()));
    return ok ? ok : bad_input(name + ": " + ok.failure().text);
  }
  if (auto number = known.numbers.find(name);
      number != known.numbers.end() && value.is_int64()) {
    *number->second = value.get_int64();
    return {};
  }
  if (auto flag = known.flags.find(name);
      flag != known.flags.end() && value.is_bool()) {
    *flag->second = value.get_bool();
    return {};
  }
  if (is_idle(name, value))
    return {};
  if (name.find("_storage.") != name.npos)
    return bad_input(name + " is not supported: use local_storage");
  if (known.texts.contains(name))
    return bad_input(name + " must be a string");
  if (known.numbers.contains(name))
    return bad_input(name + " must be an integer");
  if (known.flags.contains(name))
    return bad_input(name + " must be a boolean");
  return bad_input("invalid config key " + name);
}

status read(const agent_keys& known, const bj::object& all,
            const std::string& path) {
  for (auto& [key, value] : all) {
    auto name = path + std::string(key);
    auto ok = value.is_object() ? read(known, value.get_object(), name + ".")
                                : take(known, name, value);
    if (!ok)
      return ok;
  }
  return {};
}

} // namespace

void snapshot_agent_settings::declare(flag_set& to) {
  to.duration("interval", interval,
              "Interval between snapshots. 0 saves one snapshot and exits. "
              "Defaults to 1h.");
  to.number(
      "retain", retain,
      "Number of snapshots to retain. 0 retains all. By default, the newest 30 "
      "stay, and one for each of the last 24 hours, 7 days and 5 weeks.");
  to.text("local-path", path,
          "Existing directory to save snapshots in. Defaults to the current "
          "directory.");
  to.text("lock-key", lock_key,
          "KV key that the snapshot agents use to elect a leader. Defaults to "
          "consul-snapshot/lock.");
  to.number("max-failures", failures_max,
            "Number of consecutive failures after which the snapshot agent "
            "gives up leadership. Defaults to 3.");
  to.text("service", service,
          "Service name under which the snapshot agent registers. Defaults to "
          "consul-snapshot.");
  to.duration("deregister-after", deregister_after,
              "Time after which the service of a failed snapshot agent is "
              "deregistered. Defaults to 72h.");
  to.texts("config-file", files,
           "HCL or JSON configuration file. Flags override its settings.");
}

backup_retention snapshot_agent_settings::retention() const {
  if (retain == unset)
    return default_backup_retention;
  return {static_cast<std::size_t>(retain)};
}

status read_agent_file(std::string_view text, snapshot_agent_settings& into,
                       client::overrides& how) {
  auto parsed = parse_hcl(text); // JSON as well
  if (!parsed)
    return parsed.failure();
  auto all = without_single_blocks(*parsed);
  auto known = keys_of(into, how);
  if (auto* inner = all.if_contains("snapshot_agent");
      inner != nullptr && inner->is_object() && all.size() == 1)
    return read(known, inner->get_object(), "");
  return read(known, all, "");
}

std::string problem_with(const snapshot_agent_settings& given) {
  constexpr span interval_min = std::chrono::seconds(1);
  if (given.interval != span{} && given.interval < interval_min)
    return "-interval is " + format_duration(given.interval) +
           ", but must be 0 or at least " + format_duration(interval_min);
  if (given.retain < 0 && given.retain != snapshot_agent_settings::unset)
    return "-retain is " + std::to_string(given.retain) +
           ", but must be at least 0";
  if (given.failures_max < 1)
    return "-max-failures is " + std::to_string(given.failures_max) +
           ", but must be at least 1";
  if (given.lock_key.empty() || given.lock_key.front() == '/')
    return "-lock-key must not be empty or begin with a '/'";
  return {};
}

} // namespace praetor::http::cli
