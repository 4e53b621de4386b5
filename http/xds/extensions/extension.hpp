#pragma once

// Translates the items of EnvoyExtensions into changes of Envoy's resources.
// The same code validates an item when it is written.

#include "http/xds/callout.hpp"
#include "http/xds/requests.hpp"
#include "http/xds/settings.hpp"
#include "protocol/model/mesh/entries/proxy.hpp"

namespace praetor::http::xds::extensions {

/// The server that an extension calls: an upstream, or a port on loopback.
struct call_target {
  std::string service;
  callout_address address;
  std::string local_cluster; // the name of the cluster for `address`
  std::uint64_t timeout_ms = 0;
  bool is_grpc = false;
};

/// One item of the Patches of property-override.
struct property_patch {
  kind resource_kind = kind::cluster;
  bool is_inbound = false;
  std::vector<std::string> services; // empty: all
  std::vector<int> path;             // field numbers
  protobuf::message replacement;     // the last field, or nothing to remove it
};

struct extension {
  std::string name;
  bool is_required = false;
  std::string envoy_constraint;
  bool is_for_other_release = false; // according to ConsulVersion
  std::string proxy_kind;
  bool is_inbound = true;
  std::optional<call_target> target;
  std::string cluster; // that leads to `target`

  std::optional<protobuf::message> http_filter;
  std::optional<protobuf::message> network_filter;
  std::optional<protobuf::message> access_log;
  bool is_authorizer = false;
  std::string location = "BeforeLast"; // of a filter, as in InsertOptions
  std::string neighbor;                // the filter that `location` refers to
  std::vector<property_patch> patches;
};

/// Like Consul, ignores unknown arguments. The error begins with a field's
/// path. `cluster` is the name by which the filters refer to their target.
result<extension> read_extension(const model::envoy_extension& item,
                                 const std::string& cluster = {});
/// Validates a list that is being written, and rejects unknown arguments too.
status check_written(const std::vector<model::envoy_extension>& list);

/// Returns the encoded resource with the patch applied.
protobuf::message patched(std::string_view resource,
                          const property_patch& patch);

// -- for the readers of the single extensions ---------------------------------

void read_ext_authz(const strict_json& arguments, extension& into);
void read_otel_logging(const strict_json& arguments, extension& into);
void read_property_override(const strict_json& arguments, extension& into);

/// An object with Name, Namespace and Partition.
std::string read_service_name(const strict_json& service);
call_target read_call_target(const strict_json& target,
                             const char* local_cluster);
/// Returns a config.core.v3.GrpcService, and sets the extension's target.
protobuf::message read_grpc_service(const strict_json& service,
                                    const char* local_cluster, extension& into);
/// Returns the repeated HeaderValue field `number` for a list of Key and Value.
protobuf::message read_header_values(const strict_json& headers, int number);

} // namespace praetor::http::xds::extensions
