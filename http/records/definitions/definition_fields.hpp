#pragma once

// The schema of service and check definitions: each field with its key in
// configuration files, its key in the HTTP API and the member that stores it.
// The API decoder (decode_definition.cpp), the agent's file reader
// (actors/config/definitions.cpp) and definition_translator all work from these
// lists, so a field of an existing type needs only one new line here.

#include "http/records/definitions/later_records.hpp"
#include "protocol/model/definition.hpp"
#include "protocol/model/stored_types.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace praetor::http::schema {

using header_map = std::map<std::string, std::vector<std::string>>;
using address_map = std::map<std::string, model::service_address>;

/// A string that has a named type in Consul, which API errors mention.
struct typed_string {
  std::string* value;
  std::string_view go_type;
};
/// A string that is accepted for compatibility and discarded.
struct ignored_string {};
/// An object whose keys the user chooses, stored as JSON.
struct free_form_object {
  std::string* json;
};
/// A Consul 1.9+ field; model/stored_types.hpp has its type.
struct passthrough {
  extras_target extras;
};
struct single_check {
  std::vector<model::check_definition>* checks;
};
struct check_list {
  std::vector<model::check_definition>* checks;
};
struct proxy_block {
  model::service* service;
};
struct connect_block {
  model::service_definition* definition;
};
struct mesh_gateway_block {
  std::string* mode;
};
// The next three are stored as JSON with the keys of the API.
struct sidecar_block {
  std::string* json; // null: validate the sidecar without storing it
};
struct upstream_list {
  model::stored_upstreams* json;
};
struct expose_block {
  model::stored_json<model::exposure>* json;
};
struct expose_path_list {
  std::vector<model::exposed_path>* paths;
};

/// The type of a field, and where its value is stored.
using target =
    std::variant<std::string*, bool*, int*, span*, std::vector<std::string>*,
                 std::vector<int>*, header_map*,
                 std::optional<model::string_map>*, std::optional<address_map>*,
                 model::service_weights*, typed_string, ignored_string,
                 free_form_object, passthrough, single_check, check_list,
                 proxy_block, connect_block, mesh_gateway_block, sidecar_block,
                 upstream_list, expose_block, expose_path_list>;

/// Consul's API accepts the snake_case key of some fields only.
enum class snake_case : std::uint8_t { files_only, files_and_api };

/// All keys match regardless of letter case.
struct field {
  std::string_view file_key; // empty: files do not have this field
  std::string_view api_key;  // empty: the API does not have this field
  schema::target target;
  snake_case file_key_scope = snake_case::files_only;
  std::string_view legacy_file_key = {};
  std::string_view legacy_api_key = {};
};

/// Points into the record that it was built for, and must not outlive it.
using field_list = std::vector<field>;

/// The API has different keys for a check that is part of a service.
enum class check_scope : std::uint8_t { standalone, in_service };

field_list service_fields(model::service_definition& definition);
field_list check_fields(model::check_definition& check, check_scope scope);
field_list address_fields(model::service_address& address);
field_list weights_fields(model::service_weights& weights);
field_list connect_fields(bool& native, std::string* sidecar_json);
field_list proxy_fields(model::service_proxy& proxy);
field_list mesh_gateway_fields(std::string& mode);
field_list upstream_fields(model::upstream& record);
field_list expose_fields(model::exposure& expose);
field_list expose_path_fields(model::exposed_path& record);

} // namespace praetor::http::schema
