#include "http/cli/service_file.hpp"

#include "http/cli/text.hpp"
#include "http/client/settings.hpp"
#include "http/json/free_form.hpp"
#include "http/json/hcl.hpp"
#include "http/json/members.hpp"
#include "http/message.hpp"

#include <boost/json.hpp>

#include <algorithm>
#include <filesystem>
#include <ostream>
#include <span>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

namespace files = std::filesystem;

enum class shape : unsigned char {
  plain,  // the value as it is
  free,   // an object whose keys are the user's
  config, // the same, where Consul takes every list of one for its element
  block,  // an object with keys of ours
  blocks, // a list of them
  named,  // an object of them, by names of the user's
  none,   // the API has no place for it
};

struct key {
  std::string_view name; // in configuration files
  std::string_view api;  // in the body of a request
  shape as = shape::plain;
  std::span<const key> (*below)() = nullptr; // for a block
};

using keys = std::span<const key>;

keys address_keys() {
  static constexpr key all[] = {{"address", "Address"}, {"port", "Port"}};
  return all;
}

keys weight_keys() {
  static constexpr key all[] = {{"passing", "Passing"}, {"warning", "Warning"}};
  return all;
}

// Some keys have an older spelling as well.
keys check_keys() {
  static constexpr key all[] = {
      {"id", "CheckID"},
      {"name", "Name"},
      {"notes", "Notes"},
      {"service_id", "ServiceID"},
      {"serviceid", "ServiceID"},
      {"token", "", shape::none}, // the service's own is sent
      {"status", "Status"},
      {"args", "Args"},
      {"scriptargs", "Args"},
      {"http", "HTTP"},
      {"header", "Header", shape::free},
      {"method", "Method"},
      {"body", "Body"},
      {"disable_redirects", "DisableRedirects"},
      {"output_max_size", "OutputMaxSize"},
      {"tcp", "TCP"},
      {"tcp_use_tls", "TCPUseTLS"},
      {"udp", "UDP"},
      {"interval", "Interval"},
      {"docker_container_id", "DockerContainerID"},
      {"dockercontainerid", "DockerContainerID"},
      {"shell", "Shell"},
      {"grpc", "GRPC"},
      {"grpc_use_tls", "GRPCUseTLS"},
      {"h2ping", "H2PING"},
      {"h2ping_use_tls", "H2PingUseTLS"},
      {"os_service", "OSService"},
      {"tls_server_name", "TLSServerName"},
      {"tls_skip_verify", "TLSSkipVerify"},
      {"tlsskipverify", "TLSSkipVerify"},
      {"alias_node", "AliasNode"},
      {"alias_service", "AliasService"},
      {"timeout", "Timeout"},
      {"ttl", "TTL"},
      {"success_before_passing", "SuccessBeforePassing"},
      {"failures_before_warning", "FailuresBeforeWarning"},
      {"failures_before_critical", "FailuresBeforeCritical"},
      {"deregister_critical_service_after", "DeregisterCriticalServiceAfter"},
      {"deregistercriticalserviceafter", "DeregisterCriticalServiceAfter"},
  };
  return all;
}

keys gateway_keys() {
  static constexpr key all[] = {{"mode", "Mode"}};
  return all;
}

keys upstream_keys() {
  static constexpr key all[] = {
      {"destination_type", "DestinationType"},
      {"destination_namespace", "DestinationNamespace"},
      {"destination_name", "DestinationName"},
      {"datacenter", "Datacenter"},
      {"local_bind_address", "LocalBindAddress"},
      {"local_bind_port", "LocalBindPort"},
      {"local_bind_socket_path", "LocalBindSocketPath"},
      {"local_bind_socket_mode", "LocalBindSocketMode"},
      {"config", "Config", shape::config},
      {"mesh_gateway", "MeshGateway", shape::block, gateway_keys},
  };
  return all;
}

keys path_keys() {
  static constexpr key all[] = {
      {"listener_port", "ListenerPort"},
      {"path", "Path"},
      {"local_path_port", "LocalPathPort"},
      {"protocol", "Protocol"},
  };
  return all;
}

keys expose_keys() {
  static constexpr key all[] = {{"checks", "Checks"},
                                {"paths", "Paths", shape::blocks, path_keys}};
  return all;
}

keys proxy_keys() {
  static constexpr key all[] = {
      {"destination_service_name", "DestinationServiceName"},
      {"destination_service_id", "DestinationServiceID"},
      {"local_service_address", "LocalServiceAddress"},
      {"local_service_port", "LocalServicePort"},
      {"config", "Config", shape::config},
      {"upstreams", "Upstreams", shape::blocks, upstream_keys},
      {"mesh_gateway", "MeshGateway", shape::block, gateway_keys},
      {"expose", "Expose", shape::block, expose_keys},
  };
  return all;
}

keys service_keys();

keys connect_keys() {
  static constexpr key all[] = {
      {"native", "Native"},
      {"sidecar_service", "SidecarService", shape::block, service_keys}};
  return all;
}

keys service_keys() {
  static constexpr key all[] = {
      {"kind", "Kind"},
      {"id", "ID"},
      {"name", "Name"},
      {"tags", "Tags"},
      {"address", "Address"},
      {"tagged_addresses", "TaggedAddresses", shape::named, address_keys},
      {"meta", "Meta", shape::free},
      {"port", "Port"},
      {"check", "Check", shape::block, check_keys},
      {"checks", "Checks", shape::blocks, check_keys},
      {"token", "Token"},
      {"weights", "Weights", shape::block, weight_keys},
      {"enable_tag_override", "EnableTagOverride"},
      {"proxy", "Proxy", shape::block, proxy_keys},
      {"connect", "Connect", shape::block, connect_keys},
  };
  return all;
}

std::string_view text_of_key(const json::key_value_pair& member) {
  return {member.key().data(), member.key().size()};
}

/// HCL cannot tell a block from the first of several and makes a list of it.
bool is_one_block(const json::value& v) {
  return v.is_array() && v.get_array().size() == 1 &&
         v.get_array()[0].is_object();
}

/// Spells definitions as the API does, and collects what is wrong with them.
class speller {
public:
  json::value block(const json::value& from, keys known,
                    const std::string& place) {
    const auto& one = is_one_block(from) ? from.get_array()[0] : from;
    if (one.is_null())
      return one;
    if (!one.is_object()) {
      faults_.push_back("'" + place + "' expected a map, got '" +
                        (one.is_array() ? "slice" : "a plain value") + "'");
      return nullptr;
    }
    json::object out;
    for (const auto& member : one.get_object()) {
      auto name = text_of_key(member);
      auto at = place + "." + std::string(name);
      auto found = std::find_if(known.begin(), known.end(), [&](const key& k) {
        return equals_ignoring_case(k.name, name);
      });
      if (found == known.end())
        faults_.push_back("invalid config key " + at);
      else if (found->as != shape::none)
        out[found->api] = value(member.value(), *found, at);
    }
    return out;
  }

  json::value blocks(const json::value& from, keys known,
                     const std::string& place) {
    if (from.is_null())
      return from;
    if (!from.is_array()) {
      faults_.push_back("'" + place +
                        "': source data must be an array or "
                        "slice, got " +
                        (from.is_object() ? "map" : "a plain value"));
      return nullptr;
    }
    json::array out;
    for (const auto& one : from.get_array())
      out.push_back(
          block(one, known, place + "[" + std::to_string(out.size()) + "]"));
    return out;
  }

  status faults() const {
    if (faults_.empty())
      return {};
    auto count = faults_.size();
    auto text = std::to_string(count) + (count == 1 ? " error" : " errors") +
                " occurred:";
    for (const auto& one : faults_)
      text += "\n\t* " + one;
    return fail(errc::bad_input, text + "\n\n");
  }

private:
  json::value value(const json::value& from, const key& as,
                    const std::string& place) {
    const auto& one = is_one_block(from) ? from.get_array()[0] : from;
    switch (as.as) {
    case shape::plain:
      return from;
    case shape::free:
      return one;
    case shape::config:
      return one.is_object()
                 ? json::value(without_single_lists(one.get_object()))
                 : one;
    case shape::block:
      return block(from, as.below(), place);
    case shape::blocks:
      return blocks(from, as.below(), place);
    case shape::named:
    case shape::none:
      break;
    }
    if (!one.is_object())
      return from; // the agent says what it wants there
    json::object out;
    for (const auto& member : one.get_object())
      out[member.key()] = block(member.value(), as.below(),
                                place + "." + std::string(text_of_key(member)));
    return out;
  }

  std::vector<std::string> faults_;
};

bool has_ending(const std::string& name, std::string_view ending) {
  return name.size() >= ending.size() &&
         equals_ignoring_case(
             std::string_view(name).substr(name.size() - ending.size()),
             ending);
}

/// The object in JSON text; null counts as an empty one.
result<json::object> object_in(std::string_view text) {
  auto parsed = parse_json(text);
  if (!parsed)
    return parsed.failure();
  if (parsed->is_null())
    return json::object();
  if (!parsed->is_object())
    return fail(errc::bad_input, "the top-level value must be a JSON object");
  return std::move(parsed->get_object());
}

result<std::vector<json::value>> read_service_file(const std::string& name) {
  auto text = client::read_text(name);
  if (!text)
    return fail(errc::io,
                "config: Open failed on " + name + ". " + text.failure().text);
  auto parsed = has_ending(name, ".hcl") ? parse_hcl(*text) : object_in(*text);
  auto found = parsed ? services_in(*parsed) : parsed.failure();
  if (!found)
    return fail(errc::bad_input,
                "failed to parse " + name + ": " + found.failure().text);
  return found;
}

/// The files of a folder by their names, or the path itself.
std::vector<std::string> files_at(const std::string& path) {
  std::error_code ignored;
  if (!files::is_directory(path, ignored))
    return {path};
  std::vector<std::string> out;
  for (const auto& one : files::directory_iterator(path, ignored))
    if (!one.is_directory(ignored))
      out.push_back(one.path().string());
  std::sort(out.begin(), out.end());
  return out;
}

/// A single check counts as the last of the list: so it is numbered, where it
/// has no id.
json::value with_one_list_of_checks(json::value service) {
  auto* members = service.if_object();
  auto* one = members ? members->if_contains("Check") : nullptr;
  if (!one)
    return service;
  auto check = std::move(*one);
  members->erase("Check");
  auto& all = (*members)["Checks"];
  if (!all.is_array())
    all = json::array();
  if (!check.is_null())
    all.get_array().push_back(std::move(check));
  return service;
}

} // namespace

result<std::vector<json::value>> services_in(const json::object& settings) {
  speller spelled;
  std::vector<json::value> out;
  bool has_others = false;
  for (const auto& member : settings) {
    // Configuration files are read without regard to letter case.
    auto name = text_of_key(member);
    if (equals_ignoring_case(name, "service")) {
      out.push_back(with_one_list_of_checks(
          spelled.block(member.value(), service_keys(), "service")));
    } else if (equals_ignoring_case(name, "services")) {
      auto all = spelled.blocks(member.value(), service_keys(), "services");
      for (const auto& one : items_of(all))
        out.push_back(with_one_list_of_checks(one));
    } else {
      has_others = has_others || !(equals_ignoring_case(name, "check") ||
                                   equals_ignoring_case(name, "checks"));
    }
  }
  if (auto ok = spelled.faults(); !ok)
    return ok.failure();
  if (out.empty() && has_others)
    return fail(errc::bad_input,
                "no service is defined: use the key \"service\" for one "
                "service or \"services\" for a list");
  std::erase_if(out, [](const json::value& one) { return one.is_null(); });
  return out;
}

result<std::vector<json::value>>
read_service_files(const std::vector<std::string>& paths, std::ostream& notes) {
  std::vector<json::value> all;
  for (const auto& path : paths)
    for (const auto& file : files_at(path)) {
      if (!has_ending(file, ".json") && !has_ending(file, ".hcl")) {
        std::error_code ignored;
        if (!files::exists(file, ignored))
          return read_service_file(file); // says that it is not there
        if (file == path)
          return fail(errc::unsupported,
                      "config: unknown format of " + file +
                          ": the file extension must be .hcl or .json");
        notes << "skipping file " << file
              << ", extension must be .hcl or .json\n";
        continue;
      }
      auto found = read_service_file(file);
      if (!found)
        return found;
      all.insert(all.end(), found->begin(), found->end());
    }
  return all;
}

} // namespace praetor::http::cli
