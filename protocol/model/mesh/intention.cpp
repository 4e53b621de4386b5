#include "protocol/model/mesh/intention.hpp"

#include "protocol/base/blake2b.hpp"
#include "protocol/model/local_state.hpp"
#include "protocol/model/mesh/config_entry.hpp"
#include "protocol/model/query.hpp"

#include <tuple>

namespace praetor::model {
namespace {

// Consul's limit.
constexpr std::size_t description_bytes_max = 512;

constexpr std::string_view peer_namespace_prefix = "peer:";

// How exact an end is: 2 with a name, 1 with only a namespace, else 0.
int exactness(const intention_end& end) {
  if (end.name_space == any_service)
    return 0;
  return end.name == any_service ? 1 : 2;
}

void check_end(const intention_end& end, const std::string& side,
               std::vector<std::string>& faults) {
  auto partial = ": wildcard character '*' cannot be used with partial values";
  auto is_partial = [](const std::string& text) {
    return text != any_service && text.find('*') != text.npos;
  };
  if (is_partial(end.name_space))
    faults.push_back(side + "NS" + partial);
  if (is_partial(end.name))
    faults.push_back(side + "Name" + partial);
  else if (end.name_space == any_service && end.name != any_service)
    faults.push_back(side + "Name: exact value cannot follow wildcard "
                            "namespace");
}

} // namespace

std::string peer_namespace(std::string_view peer) {
  return std::string(peer_namespace_prefix).append(peer);
}

std::string peer_of(const intention_end& end) {
  return end.name_space.starts_with(peer_namespace_prefix)
             ? end.name_space.substr(peer_namespace_prefix.size())
             : std::string();
}

std::string shown_namespace(const intention_end& end) {
  return peer_of(end).empty() ? end.name_space : default_namespace;
}

void normalize(intention& what) {
  for (auto* end : {&what.source, &what.destination})
    if (end->name_space.empty())
      end->name_space = default_namespace;
  if (what.source_type.empty())
    what.source_type = "consul";
}

std::string fault_of(const intention& what) {
  std::vector<std::string> faults;
  if (what.source.name.empty())
    faults.push_back("SourceName must be set");
  if (what.destination.name.empty())
    faults.push_back("DestinationName must be set");
  check_end(what.source, "Source", faults);
  check_end(what.destination, "Destination", faults);
  if (what.description.size() > description_bytes_max)
    faults.push_back("Description exceeds maximum length " +
                     std::to_string(description_bytes_max));
  check_meta(what.meta, faults);
  if (!what.permissions_json.empty()) {
    if (!what.action.empty())
      faults.push_back("Action must be omitted if Permissions are specified");
  } else if (what.action != "allow" && what.action != "deny") {
    faults.push_back("Action must be set to 'allow' or 'deny'");
  }
  if (what.source_type != "consul")
    faults.push_back("SourceType must be set to 'consul'");
  return faults.empty() ? std::string() : joined_faults(faults);
}

std::string hash_of(const intention& what) {
  auto text = what.id + what.description + what.source.name_space +
              what.source.name + what.destination.name_space +
              what.destination.name + what.source_type + what.action;
  for (auto& [key, value] : what.meta)
    text += key + value;
  return blake2b_256(text + what.permissions_json.text);
}

int precedence_of(const intention& what) {
  return 3 * exactness(what.destination) + exactness(what.source) + 1;
}

bool comes_before(const intention& a, const intention& b) {
  auto first = precedence_of(a);
  auto second = precedence_of(b);
  if (first != second)
    return first > second;
  auto names = [](const intention& x) {
    return std::tie(x.source.name_space, x.source.name,
                    x.destination.name_space, x.destination.name);
  };
  return names(a) < names(b);
}

bool matches(const intention_end& end, const intention_end& service) {
  if (end.name_space == any_service)
    return peer_of(service).empty();
  return equal_folded(end.name_space, service.name_space) &&
         (end.name == any_service || equal_folded(end.name, service.name));
}

std::string describe(const intention& what) {
  auto action = !what.permissions_json.empty() ? "PERMISSIONS "
                : what.action == "allow"       ? "ALLOW "
                                               : "DENY ";
  return action + what.source.name_space + "/" + what.source.name + " => " +
         what.destination.name_space + "/" + what.destination.name +
         " (ID: " + what.id +
         ", Precedence: " + std::to_string(precedence_of(what)) + ")";
}

intention_end parse_end(std::string_view text) {
  auto slash = text.find('/');
  if (slash == text.npos)
    return {default_namespace, std::string(text)};
  auto space = text.substr(0, slash);
  return {space.empty() ? default_namespace : std::string(space),
          std::string(text.substr(slash + 1))};
}

} // namespace praetor::model
