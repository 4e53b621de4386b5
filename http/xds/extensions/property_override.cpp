// builtin/property-override: sets or removes single fields of resources. It
// needs only `service:write`, so it must not reach a `typed_config`, which can
// contain code.

#include "http/xds/extensions/extension.hpp"
#include "http/xds/from_json.hpp"
#include "http/xds/message_edit.hpp"
#include "http/xds/schema.hpp"
#include "protocol/base/ascii.hpp"

#include <algorithm>
#include <span>

namespace praetor::http::xds::extensions {

using protobuf::message;

namespace {

constexpr std::size_t patches_max = 128;
constexpr std::size_t listed_fields_max = 10; // in an error, without Debug

// The repeated fields that a path can reach, which the schema does not mark.
constexpr std::string_view repeated_fields[] = {"access_log",
                                                "additional_addresses",
                                                "authorities",
                                                "custom_settings_parameters",
                                                "drop_overloads",
                                                "endpoints",
                                                "extra_source_addresses",
                                                "filter_chains",
                                                "filters",
                                                "health_checks",
                                                "internal_only_headers",
                                                "listener_filters",
                                                "lrs_report_endpoint_metrics",
                                                "monitors",
                                                "per_host_thresholds",
                                                "policies",
                                                "request_headers_to_remove",
                                                "response_headers_to_remove",
                                                "socket_options",
                                                "statuses",
                                                "thresholds",
                                                "transport_socket_matches"};

bool is_repeated(const schema_field& field) {
  return std::ranges::count(repeated_fields, field.name) > 0;
}

// The type of a singular message field; empty for any other field.
std::string message_type(const schema_field& field) {
  if (field.type == "duration")
    return "Duration";
  if (is_repeated(field) || !is_upper(field.type.front()))
    return {};
  auto& fields = schema_of(field.type);
  return fields.empty() || !fields.front().type.empty() ? field.type : "";
}

class patch_reader {
public:
  explicit patch_reader(bool lists_all_fields)
      : lists_all_fields_(lists_all_fields) {}

  property_patch read(const strict_json& fields) const {
    property_patch patch;
    auto type = read_filter(fields["ResourceFilter"].required(), patch);
    bool adds = fields["Op"].required().choice({"add", "remove"}) == "add";
    auto value = fields["Value"];
    if (adds == value.value().is_null())
      value.reject(adds ? "is required" : "is not allowed with Op \"remove\"");
    auto path = fields["Path"];
    auto text = path.text();
    for (auto rest = trimmed(text, "/");;) {
      auto name = rest.substr(0, rest.find('/'));
      auto* field = find_field(type, name, path);
      if (!field)
        return patch;
      // xDS identifies a resource by its name, and filter chains have the TLS.
      if (patch.path.empty() && (name == "name" || name == "cluster_name" ||
                                 name == "default_filter_chain"))
        path.reject(field->name + " cannot be changed");
      patch.path.push_back(field->number);
      if (name == rest) {
        patch.replacement = adds ? encode(type, *field, value) : message();
        return patch;
      }
      rest.remove_prefix(name.size() + 1);
      type = message_type(*field);
      if (type.empty()) {
        path.reject("cannot lead through " + field->name +
                    ", which is a scalar, a list, a map or an Any");
        return patch;
      }
    }
  }

private:
  // Returns the resource's type in the schema.
  static std::string read_filter(const strict_json& filter,
                                 property_patch& patch) {
    auto type = filter["ResourceType"].required().choice(
        {"cluster", "cluster-load-assignment", "listener", "route"});
    patch.is_inbound = filter["TrafficDirection"].required().choice(
                           {"inbound", "outbound"}) == "inbound";
    for (auto& service : filter["Services"].list()) {
      service["Name"].required();
      patch.services.push_back(read_service_name(service));
    }
    if (patch.is_inbound && !patch.services.empty())
      filter["Services"].reject("requires TrafficDirection \"outbound\"");
    auto [resource_kind, schema] =
        type == "cluster"    ? std::pair(kind::cluster, "Cluster")
        : type == "listener" ? std::pair(kind::listener, "Listener")
        : type == "route"    ? std::pair(kind::route, "RouteConfiguration")
                          : std::pair(kind::endpoints, "ClusterLoadAssignment");
    patch.resource_kind = resource_kind;
    return schema;
  }

  const schema_field* find_field(const std::string& type, std::string_view name,
                                 const strict_json& blamed) const {
    auto& fields = schema_of(type);
    if (auto found = std::ranges::find(fields, name, &schema_field::name);
        found != fields.end())
      return &*found;
    auto reason = "no match for field '" + std::string(name) +
                  "'; supported fields of " + type + ":";
    for (std::size_t i = 0; i < fields.size(); ++i) {
      if (i == listed_fields_max && !lists_all_fields_) {
        reason += " ... (set Debug = true to list all)";
        break;
      }
      reason += " " + fields[i].name;
    }
    blamed.reject(reason);
    return nullptr;
  }

  // Returns a message of the type `owner` with only this field.
  message encode(const std::string& owner, const schema_field& field,
                 const strict_json& value) const {
    if (auto type = message_type(field);
        !type.empty() && value.value().is_object()) {
      message inner;
      for (auto& [name, member] : value.members())
        if (auto* inner_field = find_field(type, name, value))
          inner.merge(encode(type, *inner_field, member));
      return message().embed(field.number, inner);
    }
    bool is_scalar = is_repeated(field) || !value.value().is_array();
    for (auto& element : value.list()) {
      is_scalar = is_scalar && element.value().is_primitive();
      if (element.value().is_number() && field.type != "real")
        element.number();
    }
    if (!is_scalar) {
      value.reject(field.name + " cannot be set to this list or object");
      return {};
    }
    boost::json::object wrapped;
    wrapped[field.name] = value.value();
    auto encoded = from_json(owner, wrapped);
    if (!encoded)
      value.reject(encoded.failure().text);
    return encoded ? *encoded : message();
  }

  bool lists_all_fields_;
};

message replace_at(std::string_view encoded, std::span<const int> path,
                   const message& replacement) {
  auto others = with_payloads(encoded, path.front(), {});
  if (path.size() == 1)
    return others.merge(replacement);
  // A removal does not create the messages on its path.
  if (replacement.bytes().empty() && payloads_of(encoded, path.front()).empty())
    return others;
  return others.embed(path.front(),
                      replace_at(payload_of(encoded, path.front()),
                                 path.subspan(1), replacement));
}

} // namespace

void read_property_override(const strict_json& arguments, extension& into) {
  patch_reader reader(arguments["Debug"].flag());
  auto patches = arguments["Patches"].list();
  if (patches.empty() || patches.size() > patches_max)
    return arguments["Patches"].reject("must have 1 to " +
                                       std::to_string(patches_max) + " items");
  for (auto& fields : patches)
    into.patches.push_back(reader.read(fields));
}

message patched(std::string_view resource, const property_patch& patch) {
  PRAETOR_ASSERT(!patch.path.empty());
  return replace_at(resource, patch.path, patch.replacement);
}

} // namespace praetor::http::xds::extensions
