#include "actors/config/definitions.hpp"

#include "actors/config/draft.hpp"
#include "actors/config/runnable.hpp"
#include "http/records/definitions/definition_fields.hpp"
#include "http/records/definitions/definition_translator.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/model/mesh/config_entry.hpp"

namespace praetor::actors {
namespace {

namespace schema = http::schema;

/// `check_id` is the ID of the check that is being read, if any.
void read_schema_fields(section_reader& in, const schema::field_list& fields,
                        const std::string& check_id = {});

/// Returns the value of a field as JSON with the keys of the HTTP API. Errors
/// are dropped, because section_reader reports the same ones.
std::string to_api_json(const boost::json::value& value,
                        const schema::target& target) {
  return boost::json::serialize(
      http::definition_translator().field_value(value, target, {}));
}

/// Reads the value under one key into the target of a field.
struct definition_key_reader {
  section_reader& in;
  std::string_view key;
  const schema::field& field;
  const std::string& check_id;

  void read_block(const schema::field_list& fields) const {
    in.section(
        key, [&](section_reader& block) { read_schema_fields(block, fields); });
  }

  /// Stores the key's value as API JSON, unless it is absent or null.
  void store_api_json(std::string& json) const {
    for (const auto& member : in.object())
      if (equals_ignoring_case(member.key(), key) && !member.value().is_null())
        json = to_api_json(member.value(), field.target);
  }

  static section_reader::section_function
  append_check_to(std::vector<model::check_definition>& checks) {
    return [&checks](section_reader& block) {
      model::check_definition check;
      read_check(block, check);
      if (checks.size() < definitions_max)
        checks.push_back(std::move(check));
    };
  }

  void operator()(std::string* target) const { in.text(key, *target); }
  void operator()(bool* target) const { in.flag(key, *target); }
  void operator()(int* target) const { in.integer(key, *target); }
  void operator()(span* target) const {
    // As in Consul, the error names the check by its ID, not by its position.
    in.duration(key, *target,
                "check[" + check_id + "]." + std::string(field.file_key));
  }
  void operator()(std::vector<std::string>* target) const {
    in.texts(key, *target);
  }
  void operator()(std::vector<int>* target) const { in.integers(key, *target); }
  void operator()(schema::header_map* target) const {
    in.texts_map(key, *target);
  }
  void operator()(std::optional<model::string_map>* target) const {
    model::string_map entries;
    in.text_map(key, entries);
    if (!entries.empty())
      *target = std::move(entries);
  }
  void operator()(std::optional<schema::address_map>* target) const {
    schema::address_map addresses;
    in.section_map(key, [&](std::string_view tag, section_reader& block) {
      read_schema_fields(block,
                         schema::address_fields(addresses[std::string(tag)]));
    });
    if (!addresses.empty())
      *target = std::move(addresses);
  }
  void operator()(model::service_weights* target) const {
    read_block(schema::weights_fields(*target));
  }
  void operator()(schema::typed_string target) const {
    in.text(key, *target.value);
  }
  void operator()(schema::ignored_string) const { in.unused_text({key}); }
  void operator()(schema::free_form_object target) const {
    in.any_object(key);
    store_api_json(*target.json);
  }
  void operator()(schema::passthrough target) const {
    std::string error;
    if (const auto* value = in.anything(key))
      http::take_later(key, *value, target.extras, error);
    if (!error.empty())
      in.log().bad_values.push_back(std::move(error));
  }
  void operator()(schema::single_check target) const {
    in.section(key, append_check_to(*target.checks));
  }
  void operator()(schema::check_list target) const {
    in.sections(key, append_check_to(*target.checks));
  }
  void operator()(schema::proxy_block target) const {
    in.section(key, [&](section_reader& block) {
      read_schema_fields(block,
                         schema::proxy_fields(*target.service->proxy.edit()));
    });
  }
  void operator()(schema::connect_block target) const {
    read_block(schema::connect_fields(target.definition->service.connect_native,
                                      &target.definition->sidecar_json));
  }
  void operator()(schema::mesh_gateway_block target) const {
    read_block(schema::mesh_gateway_fields(*target.mode));
    if (!model::is_gateway_mode(*target.mode))
      in.log().bad_values.push_back("Invalid Mesh Gateway Mode: \"" +
                                    *target.mode + "\"");
  }
  // The sidecar is only validated here. The agent builds it from the JSON at
  // registration, when it can assign a port.
  void operator()(schema::sidecar_block target) const {
    in.section(key, [&](section_reader& block) {
      model::service_definition sidecar;
      read_service(block, sidecar);
      auto& errors = in.log().bad_values;
      if (!sidecar.sidecar_json.empty())
        errors.emplace_back(
            "sidecar_service can't have a nested sidecar_service");
      if (!sidecar.service.id.empty())
        errors.emplace_back("sidecar_service can't specify an ID");
      *target.json = to_api_json(block.object(), field.target);
    });
  }
  void operator()(schema::upstream_list target) const {
    in.sections(key, [](section_reader& block) {
      model::upstream validated_only;
      read_schema_fields(block, schema::upstream_fields(validated_only));
    });
    store_api_json(target.json->text);
  }
  void operator()(schema::expose_block target) const {
    model::exposure validated_only;
    in.section(key, [&](section_reader& block) {
      read_schema_fields(block, schema::expose_fields(validated_only));
      if (block.anything("port") != nullptr)
        in.log().warnings.push_back(
            block.path() + ".port has no effect: Consul ignores it too");
    });
    store_api_json(target.json->text);
  }
  void operator()(schema::expose_path_list) const {
    model::exposed_path validated_only;
    in.sections(key, [&](section_reader& block) {
      read_schema_fields(block, schema::expose_path_fields(validated_only));
    });
  }
};

void read_schema_fields(section_reader& in, const schema::field_list& fields,
                        const std::string& check_id) {
  for (const auto& field : fields)
    // The current key is read last, so that it overrides the legacy key.
    for (auto key : {field.legacy_file_key, field.file_key})
      if (!key.empty())
        std::visit(definition_key_reader{in, key, field, check_id},
                   field.target);
}

} // namespace

void read_check(section_reader& in, model::check_definition& out) {
  // The scope affects API keys only.
  read_schema_fields(in, check_fields(out, schema::check_scope::standalone),
                     out.id);
}

void read_service(section_reader& in, model::service_definition& out) {
  read_schema_fields(in, schema::service_fields(out));
  http::settle_port(out.service);
}

status check_service_settings(const boost::json::object& settings) {
  config_draft draft;
  if (auto ok = read_settings(settings, draft); !ok)
    return ok;
  for (const auto& definition : draft.config.services)
    for (const auto& check : definition.checks)
      if (auto ok = validate_check(check); !ok)
        draft.bad_values.push_back("service \"" + definition.service.name +
                                   "\": " + ok.failure().text);
  return draft.bad_values.empty() ? status()
                                  : bad_input(list_errors(draft.bad_values));
}

} // namespace praetor::actors
