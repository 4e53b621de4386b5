// Decodes service and check definitions in API requests according to
// definition_fields.hpp. Errors name the Go types of Consul, as its own do.

#include "http/records/decode_parts.hpp"
#include "http/records/definitions/definition_fields.hpp"
#include "http/records/entries/rules.hpp"
#include "http/records/mesh/encode_stored.hpp"
#include "http/scope.hpp"

#include <array>
#include <utility>

namespace praetor::http::parts {
namespace {

namespace bj = boost::json;

/// A field has up to three API keys. The rank of a key is its position in this
/// array; if a request uses several, the non-empty value of lowest rank wins.
using ranked_keys = std::array<std::string_view, 3>;

ranked_keys api_keys_of(const schema::field& field) {
  bool accepts_file_key =
      field.file_key_scope == schema::snake_case::files_and_api;
  return {field.api_key, accepts_file_key ? field.file_key : std::string_view(),
          field.legacy_api_key};
}

/// The decoding state of one field of an object.
struct field_progress {
  /// Rank of the key that supplied the current non-empty value.
  std::optional<std::size_t> rank;
  /// Durations are parsed last, because Consul reports other errors first.
  const bj::value* unparsed_duration = nullptr;
};

/// The decoding state of an object that is not tied to one field.
struct object_context {
  bool stores_sidecar = true;
  std::string_view default_upstream_type = "service";
  /// The value of `Check`, which precedes `Checks` wherever it appears.
  std::optional<model::check_definition> single_check = {};
};

void decode_fields(const bj::value& value, const json_place& place,
                   decode_errors& errors, const schema::field_list& fields,
                   object_context& context, unknown policy = unknown::refused);

void decode_fields(const bj::value& value, const json_place& place,
                   decode_errors& errors, const schema::field_list& fields) {
  object_context context;
  decode_fields(value, place, errors, fields, context);
}

/// Decodes a value of a Go type that has its own UnmarshalJSON.
void decode_opaque(json_field& member, const bj::value& value,
                   std::string_view go_type, const schema::field_list& fields) {
  read_opaque(value, member.opaque(), member.errors(), go_type,
              [&](auto& object, const auto& place, auto& errors) {
                decode_fields(object, place, errors, fields);
              });
}

/// Decodes a member whose value is a plain Go struct of package `structs`.
bool decode_struct(json_field& member, std::string_view key,
                   std::string_view go_type, const schema::field_list& fields) {
  return nested(member, key, "structs", go_type,
                [&](auto& object, const auto& place, auto& errors) {
                  decode_fields(object, place, errors, fields);
                });
}

void decode_service_check(json_field& member, const bj::value& value,
                          model::check_definition& check) {
  decode_opaque(member, value, "structs.CheckType",
                check_fields(check, schema::check_scope::in_service));
  // The check belongs to the enclosing service, whatever ServiceID says.
  check.service_id.clear();
}

/// Decodes one member of an object into the target of the field it matched.
struct member_decoder {
  json_field& member;
  std::string_view key;
  std::size_t rank;
  field_progress& progress;
  object_context& context;

  /// Lets `decode` fill a value, and stores it unless another key of the same
  /// field takes precedence.
  template <class T, class Decode>
  void store(T& target, Decode decode) const {
    if (!progress.rank || *progress.rank == rank) {
      decode(target);
      progress.rank = target == T{} ? std::nullopt : std::optional(rank);
      return;
    }
    T value{};
    decode(value);
    if (rank < *progress.rank && value != T{}) {
      target = std::move(value);
      progress.rank = rank;
    }
  }

  void operator()(std::string* target) const {
    store(*target, [&](auto& value) { member.string(key, value); });
  }
  void operator()(bool* target) const {
    store(*target, [&](auto& value) { member.boolean(key, value); });
  }
  void operator()(int* target) const {
    store(*target, [&](auto& value) { member.integer(key, value); });
  }
  void operator()(span*) const {
    store(progress.unparsed_duration,
          [&](auto& value) { member.later(key, value); });
  }
  void operator()(std::vector<std::string>* target) const {
    store(*target, [&](auto& value) { member.strings(key, value); });
  }
  void operator()(std::vector<int>* target) const {
    // Go's wording would name only the enclosing Check.
    auto reject = [&] {
      member.errors().end(std::string(key) + " must be a list of integers");
    };
    if (!member.value().is_array() && !member.value().is_null())
      return reject();
    store(*target, [&](auto& numbers) {
      numbers.clear();
      member.list(key, "[]int", [&](const bj::value& item) {
        if (const auto* number = item.if_int64();
            number && std::in_range<int>(*number))
          numbers.push_back(static_cast<int>(*number));
        else
          reject();
      });
    });
  }
  void operator()(schema::header_map* target) const {
    member.header(key, *target);
  }
  void operator()(std::optional<model::string_map>* target) const {
    member.string_map(key, *target);
  }
  void operator()(std::optional<address_map>* target) const {
    store(*target, [&](auto& value) {
      tagged_addresses(member, key, value);
      if (rank == 0 && value && value->empty())
        value.reset(); // lets the snake_case key take effect
    });
  }
  void operator()(model::service_weights* target) const {
    std::optional<model::service_weights> decoded;
    weights(member, decoded);
    *target = decoded.value_or(*target);
  }
  void operator()(schema::typed_string target) const {
    member.string(key, *target.value, target.go_type);
  }
  void operator()(schema::ignored_string) const {
    std::string discarded;
    member.string(key, discarded);
  }
  void operator()(schema::free_form_object target) const {
    member.free_object(key, *target.json);
  }
  void operator()(schema::passthrough target) const {
    take_later(member, target.extras);
  }
  void operator()(schema::single_check) const {
    auto& check = context.single_check;
    decode_service_check(member, member.value(),
                         check ? *check : check.emplace());
  }
  void operator()(schema::check_list target) const {
    target.checks->clear();
    member.list(key, "structs.CheckTypes", [&](const bj::value& item) {
      if (!item.is_null())
        decode_service_check(member, item, target.checks->emplace_back());
    });
  }
  void operator()(schema::proxy_block target) const {
    proxy(member, *target.service->proxy.edit(), context.default_upstream_type);
  }
  void operator()(schema::connect_block target) const {
    auto& definition = *target.definition;
    connect(member, definition.service.connect_native,
            context.stores_sidecar ? &definition.sidecar_json : nullptr);
  }
  void operator()(schema::mesh_gateway_block target) const {
    store(*target.mode, [&](auto& mode) {
      decode_struct(member, key, "MeshGatewayConfig",
                    schema::mesh_gateway_fields(mode));
    });
  }
  void operator()(schema::sidecar_block target) const {
    if (target.json && target.json->empty() && member.value().is_object())
      *target.json = canonical_json(member.value());
    opaque(member, key, "structs.ServiceDefinition",
           [](auto& object, const auto& place, auto& errors) {
             model::service_definition validated_only;
             read_service(object, place, errors, validated_only, false);
           });
  }
  void operator()(schema::upstream_list target) const {
    // Limits are checked later, so a long list must not be held as structs.
    std::string text;
    member.list(key, "structs.Upstreams", [&](const bj::value& item) {
      model::upstream upstream;
      decode_opaque(member, item, "structs.Upstream",
                    schema::upstream_fields(upstream));
      if (auto fault = entries::first_fault(
              {entries::peer_fault("DestinationPeer",
                                   upstream.destination_peer),
               partition_fault("DestinationPartition",
                               upstream.destination_partition)});
          !fault.empty())
        member.errors().end(std::move(fault));
      if (upstream.destination_type.empty())
        upstream.destination_type = context.default_upstream_type;
      text.append(text.empty() ? "[" : ",").append(to_stored(upstream).text);
    });
    if (!text.empty())
      text += ']';
    target.json->text = text;
  }
  void operator()(schema::expose_block target) const {
    model::exposure expose;
    decode_struct(member, key, "ExposeConfig", schema::expose_fields(expose));
    *target.json = to_stored(expose);
  }
  void operator()(schema::expose_path_list target) const {
    target.paths->clear();
    member.list(key, "[]structs.ExposePath", [&](const bj::value& item) {
      model::exposed_path path;
      decode_opaque(member, item, "structs.ExposePath",
                    schema::expose_path_fields(path));
      if (item.is_object())
        target.paths->push_back(std::move(path));
    });
  }
};

/// Passthrough fields match in any spelling, not only by their API key.
bool decode_passthrough(json_field& member, const schema::field_list& fields) {
  for (const auto& field : fields)
    if (const auto* target = std::get_if<schema::passthrough>(&field.target))
      return take_later(member, target->extras);
  return false;
}

void decode_fields(const bj::value& value, const json_place& place,
                   decode_errors& errors, const schema::field_list& fields,
                   object_context& context, unknown policy) {
  std::vector<field_progress> progress(fields.size());
  read_object(value, place, errors, policy, [&](json_field& member) {
    for (std::size_t i = 0; i < fields.size(); ++i) {
      auto keys = api_keys_of(fields[i]);
      for (std::size_t rank = 0; rank < keys.size(); ++rank) {
        if (keys[rank].empty() || !member.is(keys[rank]))
          continue;
        std::visit(
            member_decoder{member, keys[rank], rank, progress[i], context},
            fields[i].target);
        return true;
      }
    }
    return decode_passthrough(member, fields);
  });
  for (std::size_t i = 0; i < fields.size() && !errors.failed(); ++i)
    if (const auto* duration = progress[i].unparsed_duration)
      if (auto ok =
              read_duration(*duration, *std::get<span*>(fields[i].target));
          !ok)
        errors.end(ok.failure().text);
}

} // namespace

bool tagged_addresses(json_field& f, std::string_view name,
                      std::optional<address_map>& out) {
  if (!f.is(name))
    return false;
  out.reset();
  address_map addresses;
  auto place = f.inner("ServiceAddress");
  f.map(name, "map[string]structs.ServiceAddress",
        [&](std::string_view tag, const bj::value& value) {
          if (!value.is_object() && !value.is_null())
            f.mismatch(value, "structs.ServiceAddress");
          decode_fields(value, place, f.errors(),
                        schema::address_fields(addresses[std::string(tag)]));
        });
  if (f.value().is_object())
    out = std::move(addresses);
  return true;
}

bool weights(json_field& f, std::optional<model::service_weights>& out) {
  return nested(f, "Weights", "structs", "Weights",
                [&](auto& object, const auto& place, auto& errors) {
                  if (!out)
                    out = model::service_weights{0, 0};
                  decode_fields(object, place, errors,
                                schema::weights_fields(*out));
                });
}

bool proxy(json_field& f, model::service_proxy& out,
           std::string_view default_type) {
  return opaque(f, "Proxy", "structs.ConnectProxyConfig",
                [&](auto& object, const auto& place, auto& errors) {
                  object_context context{.default_upstream_type = default_type};
                  decode_fields(object, place, errors,
                                schema::proxy_fields(out), context);
                  // Responses omit an empty Config, as Consul's do.
                  if (out.config_json == "{}")
                    out.config_json.clear();
                });
}

bool connect(json_field& f, bool& native, std::string* sidecar_json,
             unknown policy) {
  return opaque(f, "Connect", "structs.ServiceConnect",
                [&](auto& object, const auto& place, auto& errors) {
                  object_context context;
                  decode_fields(object, place, errors,
                                schema::connect_fields(native, sidecar_json),
                                context, policy);
                });
}

void read_service(const bj::value& value, const json_place& place,
                  decode_errors& errors, model::service_definition& out,
                  bool keep_sidecar) {
  object_context context{.stores_sidecar = keep_sidecar};
  decode_fields(value, place, errors, schema::service_fields(out), context);
  settle_port(out.service);
  // Go clients send an empty Check object for a service without a check.
  auto& check = context.single_check;
  if (check && *check != model::check_definition{})
    out.checks.insert(out.checks.begin(), *std::move(check));
}

} // namespace praetor::http::parts

namespace praetor::http {

result<model::service_definition> read_agent_service(std::string_view body) {
  model::service_definition out;
  auto fields = [&](auto& value, auto& errors) {
    parts::read_service(value, {}, errors, out);
  };
  if (auto ok = parts::read_body(body, "structs.ServiceDefinition", fields);
      !ok)
    return ok.failure();
  return out;
}

result<model::check_definition> read_agent_check(std::string_view body) {
  model::check_definition out;
  auto fields = [&](auto& value, auto& errors) {
    parts::decode_fields(value, {}, errors,
                         check_fields(out, schema::check_scope::standalone));
  };
  if (auto ok = parts::read_body(body, "structs.CheckDefinition", fields); !ok)
    return ok.failure();
  return out;
}

result<check_update> read_check_update(std::string_view body) {
  check_update out;
  auto fields = [&](json_field& f) {
    return f.string("Status", out.status) || f.string("Output", out.output);
  };
  return parts::read_into(out, body, "agent.checkUpdate", "checkUpdate",
                          fields);
}

} // namespace praetor::http
