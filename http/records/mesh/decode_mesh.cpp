#include "http/records/mesh/decode_mesh.hpp"

#include "http/json/lenient_read.hpp"
#include "http/records/decode_parts.hpp"
#include "http/records/entries/rules.hpp"
#include "http/records/entries/service_intentions.hpp"
#include "http/records/mesh/mesh_checks.hpp"
#include "http/records/mesh/permissions.hpp"

namespace praetor::http {

using model::blank;

template <class V, class T>
requires std::same_as<T, chain_overrides>
void describe(V& v, T& x) {
  auto& [gateway, protocol, timeout] = x;
  v.field("OverrideMeshGateway", gateway, blank::left_out);
  v.field("OverrideProtocol", protocol, blank::left_out);
  v.field("OverrideConnectTimeout", timeout, blank::left_out);
}

namespace {

namespace bj = boost::json;

// Why an entry of such a kind is refused. To keep what nobody here acts on
// would promise something.
std::string hint_about(std::string_view kind) {
  if (kind == "control-plane-request-limit")
    return " (a Consul Enterprise feature)";
  if (kind == "bound-api-gateway" || kind == "rate-limit")
    return " (praetor does not support this kind)";
  return {};
}

const bj::value* kind_in(const bj::object& entry) {
  auto* kind = entry.if_contains("Kind");
  return kind ? kind : entry.if_contains("kind");
}

result<model::entry_kind> kind_of(const bj::object& entry) {
  auto* kind = kind_in(entry);
  if (!kind)
    return bad_input(
        "Payload does not contain a kind/Kind key at the top level");
  auto* name = kind->if_string();
  if (!name)
    return bad_input("Kind value in payload is not a string");
  if (auto found = model::entry_kind_named(*name))
    return *found;
  if (*name == sameness_kind)
    return fail(errc::unsupported,
                "sameness-groups are an enterprise-only feature");
  return bad_input("invalid config entry kind: " + std::string(*name) +
                   hint_about(*name));
}

// The fields that every kind has.
void read_entry_header(lenient_reader& reader, std::string& name,
                       model::string_map& meta) {
  reader.field("Name", name, blank::shown);
  reader.field("Meta", meta, blank::left_out);
  reader.default_scope();
  for (auto* field : {"Kind", "Hash", "CreateIndex", "ModifyIndex"})
    reader.ignore(field);
}

// Sets `fault` to the first rule that the permissions violate.
result<model::intention> decode_intention_body(std::string_view body,
                                               std::string& fault) {
  model::intention made;
  std::string peer;
  std::optional<model::string_map> meta;
  auto fields = [&](json_field& f) {
    return f.string("ID", made.id) ||
           f.string("Description", made.description) ||
           f.string("SourceNS", made.source.name_space) ||
           f.string("SourceName", made.source.name) ||
           f.string("SourcePeer", peer) ||
           f.string("DestinationNS", made.destination.name_space) ||
           f.string("DestinationName", made.destination.name) ||
           f.string("SourceType", made.source_type,
                    "structs.IntentionSourceType") ||
           f.string("Action", made.action, "structs.IntentionAction") ||
           f.string("DefaultAddr", made.default_address) ||
           f.integer("DefaultPort", made.default_port) ||
           take_permissions(f, made.permissions_json, fault) ||
           take_requirement(f, made.token_json) || f.string_map("Meta", meta) ||
           f.skipped("Precedence") || f.string("CreatedAt", made.created_at) ||
           f.string("UpdatedAt", made.updated_at) || f.skipped("Hash") ||
           f.skipped("CreateIndex") || f.skipped("ModifyIndex");
  };
  auto ok = parts::read_struct(body, "structs.Intention", "", fields);
  if (!ok)
    return ok.failure();
  if (meta)
    made.meta = *std::move(meta);
  entries::set_source_peer(made, peer);
  return made;
}

} // namespace

result<model::config_entry> read_config_entry(std::string_view body) {
  auto value = parse_json(body);
  if (!value)
    return value.failure();
  if (value->is_null())
    value->emplace_object();
  auto* object = value->if_object();
  if (!object)
    return bad_input(std::string("'' expected a map, got '") +
                     (value->is_array()    ? "slice"
                      : value->is_string() ? "string"
                      : value->is_bool()   ? "bool"
                                           : "float64") +
                     "'");
  auto kind = kind_of(*object);
  if (!kind)
    return kind.failure();
  // Clients send this field empty, which means that it is not set.
  for (auto& member : *object)
    if (is_weak_name(member.key(), "PrioritizeByLocality") &&
        is_unset(member.value()))
      member.value() = nullptr;
  model::config_entry made;
  made.body = model::blank_body(*kind);
  lenient_faults faults;
  lenient_reader reader(*object, "", faults);
  read_entry_header(reader, made.name, made.meta);
  std::visit([&](auto& fields) { describe(reader, fields); }, made.body);
  reader.finish();
  if (auto text = faults.text(); !text.empty())
    return bad_input(std::move(text));
  entries::normalize_input(made);
  return made;
}

result<model::intention> read_stored_intention(std::string_view body) {
  std::string tolerated_fault;
  return decode_intention_body(body, tolerated_fault);
}

result<model::intention> read_intention(std::string_view body) {
  std::string fault;
  auto intention = decode_intention_body(body, fault);
  if (intention && !fault.empty())
    return bad_input(fault);
  if (intention)
    if (auto ok = check_written_intentions({&*intention, 1}); !ok)
      return ok.failure();
  return intention;
}

result<std::optional<service_intentions_entry>>
read_service_intentions(std::string_view body) {
  // Whoever reads entries of other kinds tells what is wrong with the text.
  auto value = parse_json(body);
  auto* object = value ? value->if_object() : nullptr;
  auto* kind = object ? kind_in(*object) : nullptr;
  if (!kind || !kind->is_string() || kind->get_string() != intentions_kind)
    return std::optional<service_intentions_entry>();
  lenient_faults faults;
  lenient_reader reader(*object, "", faults);
  std::string name;
  model::string_map meta;
  read_entry_header(reader, name, meta);
  auto entry = entries::read_sources(reader, name, meta);
  reader.finish();
  if (auto text = faults.text(); !text.empty())
    return bad_input(std::move(text));
  if (!entry)
    return entry.failure();
  return std::optional(*std::move(entry));
}

result<chain_overrides> read_chain_overrides(std::string_view body) {
  auto value = parse_json(body);
  if (!value)
    return value.failure();
  chain_overrides made;
  if (value->is_null())
    return made;
  if (!value->is_object())
    return bad_input(wrong_type(*value, "value", "map[string]interface {}"));
  lenient_faults faults;
  lenient_reader reader(value->get_object(), "", faults);
  describe(reader, made);
  faults.unknown.clear();
  if (auto text = faults.text(); !text.empty())
    return bad_input(std::move(text));
  return made;
}

result<authority_order> read_authority_order(std::string_view body) {
  authority_order made;
  auto fields = [&](json_field& f) {
    return f.string("Provider", made.provider) ||
           f.free_object("Config", made.config_json) ||
           f.boolean("ForceWithoutCrossSigning", made.without_cross_signing) ||
           f.boolean("force_without_cross_signing",
                     made.without_cross_signing) ||
           f.skipped("State") || f.skipped("ClusterID") ||
           f.skipped("CreateIndex") || f.skipped("ModifyIndex");
  };
  return parts::read_into(made, body, "structs.CAConfiguration", "", fields);
}

result<authorization> read_authorization(std::string_view body) {
  authorization made;
  auto fields = [&](json_field& f) {
    return f.string("Target", made.target) ||
           f.string("ClientCertURI", made.client_uri) ||
           f.string("ClientCertSerial", made.client_serial);
  };
  return parts::read_into(made, body, "structs.ConnectAuthorizeRequest",
                          "ConnectAuthorizeRequest", fields);
}

} // namespace praetor::http
