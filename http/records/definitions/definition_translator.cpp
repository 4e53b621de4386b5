#include "http/records/definitions/definition_translator.hpp"

#include "http/json/free_form.hpp"
#include "http/json/key_hints.hpp"
#include "protocol/base/ascii.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace praetor::http {
namespace {

namespace bj = boost::json;

/// HCL parses a block as a list of one object; this returns the object.
const bj::value& unwrap_block(const bj::value& value) {
  const auto* list = value.if_array();
  return list && list->size() == 1 && list->front().is_object() ? list->front()
                                                                : value;
}
const bj::value& unwrap_block(bj::value&&) = delete;

bj::value unwrap_free_form(const bj::value& value) {
  const auto& unwrapped = unwrap_block(value);
  if (const auto* object = unwrapped.if_object())
    return without_single_lists(*object);
  return unwrapped;
}

bool has_file_key(const schema::field& field, std::string_view key) {
  return !key.empty() && (equals_ignoring_case(field.file_key, key) ||
                          equals_ignoring_case(field.legacy_file_key, key));
}

/// Turns "grpc_service" into "GRPCService". A key with capitals is unchanged.
std::string camel_case_key(std::string_view key) {
  constexpr std::array<std::string_view, 9> acronyms = {
      "id", "http", "tcp", "ttl", "grpc", "tls", "dns", "ip", "udp"};
  if (std::ranges::any_of(key, is_upper))
    return std::string(key);
  std::string converted;
  while (!key.empty()) {
    auto word = key.substr(0, key.find('_'));
    key.remove_prefix(std::min(word.size() + 1, key.size()));
    bool is_acronym = std::ranges::find(acronyms, word) != acronyms.end();
    for (std::size_t i = 0; i < word.size(); ++i)
      converted += (i == 0 || is_acronym) && is_lower(word[i])
                       ? static_cast<char>(word[i] - 'a' + 'A')
                       : word[i];
  }
  return converted;
}

/// Converts the keys of a value that has no schema, at every depth except
/// below `config`, `meta` and `header`, where the user chooses them.
bj::value with_camel_case_keys(const bj::value& value) {
  if (const auto* list = value.if_array()) {
    bj::array converted;
    for (const auto& item : *list)
      converted.push_back(with_camel_case_keys(item));
    return converted;
  }
  if (!value.is_object())
    return value;
  bj::object converted;
  for (const auto& member : value.get_object()) {
    std::string_view key = member.key();
    auto& slot = converted[camel_case_key(key)];
    if (equals_ignoring_case(key, "config"))
      slot = unwrap_free_form(member.value());
    else if (equals_ignoring_case(key, "meta") ||
             equals_ignoring_case(key, "header"))
      slot = unwrap_block(member.value());
    else
      slot = with_camel_case_keys(unwrap_block(member.value()));
  }
  return converted;
}

} // namespace

/// Translates one value according to the type of its field. Nothing is stored
/// in the targets; the local records exist only to obtain their field lists.
struct definition_translator::visitor {
  definition_translator& translator;
  const bj::value& value;
  const std::string& path;

  bj::value block(const schema::field_list& fields) const {
    return translator.block(value, fields, path);
  }
  bj::value block_list(const schema::field_list& fields) const {
    return translator.block_list(value, fields, path);
  }

  /// Scalars and lists of strings are the same in files and in the API.
  template <class Scalar>
  bj::value operator()(Scalar) const {
    return value;
  }
  bj::value operator()(schema::header_map*) const {
    return unwrap_block(value);
  }
  bj::value operator()(std::optional<model::string_map>*) const {
    return unwrap_block(value);
  }
  bj::value operator()(schema::free_form_object) const {
    return unwrap_free_form(value);
  }
  bj::value operator()(schema::passthrough) const {
    // The API accepts either spelling. Released agents register the arguments
    // of a sidecar's Envoy extensions in CamelCase, and that must not change.
    const auto& unwrapped = unwrap_block(value);
    return translator.in_sidecar_ ? with_camel_case_keys(unwrapped) : unwrapped;
  }
  bj::value operator()(std::optional<schema::address_map>*) const {
    const auto* by_tag = unwrap_block(value).if_object();
    if (by_tag == nullptr)
      return value; // the API decoder reports the wrong type
    model::service_address address;
    bj::object translated;
    for (const auto& member : *by_tag)
      translated[member.key()] =
          translator.block(member.value(), schema::address_fields(address),
                           path + "." + std::string(member.key()));
    return translated;
  }
  bj::value operator()(model::service_weights* weights) const {
    return block(schema::weights_fields(*weights));
  }
  bj::value operator()(schema::single_check) const {
    model::check_definition check;
    return block(check_fields(check, schema::check_scope::in_service));
  }
  bj::value operator()(schema::check_list) const {
    model::check_definition check;
    return block_list(check_fields(check, schema::check_scope::in_service));
  }
  bj::value operator()(schema::proxy_block) const {
    model::service_proxy proxy;
    return block(schema::proxy_fields(proxy));
  }
  bj::value operator()(schema::connect_block) const {
    bool native = false;
    return block(schema::connect_fields(native, nullptr));
  }
  bj::value operator()(schema::mesh_gateway_block gateway) const {
    return block(schema::mesh_gateway_fields(*gateway.mode));
  }
  bj::value operator()(schema::sidecar_block) const {
    bool was_in_sidecar = std::exchange(translator.in_sidecar_, true);
    auto translated = translator.service(value, path);
    translator.in_sidecar_ = was_in_sidecar;
    return translated;
  }
  bj::value operator()(schema::upstream_list) const {
    model::upstream upstream;
    return block_list(schema::upstream_fields(upstream));
  }
  bj::value operator()(schema::expose_block) const {
    model::exposure expose;
    return block(schema::expose_fields(expose));
  }
  bj::value operator()(schema::expose_path_list) const {
    model::exposed_path exposed;
    return block_list(schema::expose_path_fields(exposed));
  }
};

bj::value definition_translator::service(const bj::value& value,
                                         const std::string& path) {
  model::service_definition definition;
  return block(value, schema::service_fields(definition), path);
}

bj::value definition_translator::services(const bj::value& value,
                                          const std::string& path) {
  model::service_definition definition;
  return block_list(value, schema::service_fields(definition), path);
}

bj::value definition_translator::field_value(const bj::value& value,
                                             const schema::target& target,
                                             const std::string& path) {
  return std::visit(visitor{*this, value, path}, target);
}

bj::value definition_translator::block(const bj::value& value,
                                       const schema::field_list& fields,
                                       const std::string& path) {
  const auto& unwrapped = unwrap_block(value);
  if (!unwrapped.is_object()) {
    if (!unwrapped.is_null())
      errors_.push_back(
          "'" + path + "' expected a map, got '" +
          (unwrapped.is_array() ? "slice" : "a plain value") + "'" +
          (unwrapped.is_array() ? repeated_block_hint(path) : ""));
    return nullptr;
  }
  bj::object translated;
  for (const auto& member : unwrapped.get_object()) {
    auto member_path = path + "." + std::string(member.key());
    auto field = std::ranges::find_if(fields, [&](const auto& candidate) {
      return has_file_key(candidate, member.key());
    });
    if (field == fields.end())
      errors_.push_back("invalid config key " + member_path +
                        invisible_character_hint(member.key()));
    else if (!field->api_key.empty())
      translated[field->api_key] =
          field_value(member.value(), field->target, member_path);
  }
  return translated;
}

bj::value definition_translator::block_list(const bj::value& value,
                                            const schema::field_list& fields,
                                            const std::string& path) {
  if (!value.is_array()) {
    if (!value.is_null())
      errors_.push_back("'" + path +
                        "': source data must be an array or slice, got " +
                        (value.is_object() ? "map" : "a plain value"));
    return nullptr;
  }
  bj::array translated;
  for (const auto& item : value.get_array())
    translated.push_back(block(
        item, fields, path + "[" + std::to_string(translated.size()) + "]"));
  return translated;
}

} // namespace praetor::http
