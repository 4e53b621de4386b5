#include "http/records/mesh/decode_mesh_lists.hpp"

#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/records/mesh/decode_mesh.hpp"

namespace praetor::http {
namespace {

template <class Record>
result<decoded_list<Record>>
decode_record_list(std::string_view body,
                   result<Record> (*decode)(std::string_view),
                   std::string (*record_key)(const boost::json::object&)) {
  auto parsed = parse_json(body);
  if (!parsed)
    return parsed.failure();
  if (!parsed->is_array())
    return fail(errc::corrupt, "the response is not a JSON array");
  decoded_list<Record> list;
  for (const auto& element : parsed->get_array()) {
    if (!element.is_object())
      return fail(errc::corrupt, "a listed record is not a JSON object");
    if (auto record = decode(canonical_json(element)))
      list.records.push_back(*std::move(record));
    else
      list.undecoded[record_key(element.get_object())] = record.failure();
  }
  return list;
}

} // namespace

result<decoded_list<model::config_entry>>
read_config_entry_list(std::string_view body) {
  return decode_record_list(body, read_config_entry, [](const auto& entry) {
    auto kind = text_at(entry, "Kind");
    // The API omits the name of the only entry of the kind "mesh".
    return kind + "/" + (kind == "mesh" ? kind : text_at(entry, "Name"));
  });
}

result<decoded_list<model::intention>>
read_intention_list(std::string_view body) {
  return decode_record_list(
      body, read_stored_intention,
      [](const auto& intention) { return text_at(intention, "ID"); });
}

result<active_ca_root> read_active_ca_root(std::string_view body) {
  auto parsed = parse_json(body);
  if (!parsed || !parsed->is_object())
    return fail(errc::corrupt, "the response is not a JSON object");
  active_ca_root active;
  auto& root = active.root;
  root.id = text_at(parsed->get_object(), "ActiveRootID");
  for (const auto& element : items_of(member_of(*parsed, "Roots"))) {
    const auto* fields = element.if_object();
    if (!fields || text_at(*fields, "ID") != root.id)
      continue;
    root.name = text_at(*fields, "Name");
    root.signing_key_id = text_at(*fields, "SigningKeyID");
    root.not_before = text_at(*fields, "NotBefore");
    root.not_after = text_at(*fields, "NotAfter");
    root.certificate = text_at(*fields, "RootCert");
    root.key_type = text_at(*fields, "PrivateKeyType");
    if (const auto* bits = fields->if_contains("PrivateKeyBits"))
      root.key_bits = static_cast<int>(whole_number(*bits));
    if (const auto* serial = fields->if_contains("SerialNumber"))
      root.serial = static_cast<std::uint64_t>(whole_number(*serial));
    active.cluster_id = text_at(*fields, "ExternalTrustDomain");
  }
  return active;
}

} // namespace praetor::http
