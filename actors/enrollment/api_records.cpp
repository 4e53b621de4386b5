#include "actors/enrollment/api_records.hpp"

#include "http/cloud/server_address.hpp"
#include "http/json/lenient_read.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/json/write.hpp"
#include "http/pki/host_certificates.hpp"
#include "http/replies.hpp"
#include "protocol/base/duration.hpp"

#include <boost/json.hpp>

namespace praetor::actors {
namespace {

using json_kind = boost::json::kind;

result<boost::json::value>
read_cluster_body(std::string_view body,
                  const std::map<std::string, json_kind>& known) {
  auto json = http::parse_json_document(body);
  if (!json || !json->is_object())
    return bad_input("the request body must be a JSON object");
  for (const auto& member : json->get_object()) {
    const std::string name = member.key();
    auto field = known.find(name);
    if (field == known.end() && http::is_ignorable(member.value()))
      continue;
    if (field == known.end())
      return bad_input("unknown field \"" + name + "\"");
    if (!member.value().is_null() && member.value().kind() != field->second)
      return bad_input(name + " must be of type " +
                       std::string(to_string(field->second)));
  }
  return json;
}

result<span> cluster_duration(const boost::json::value& body, const char* name,
                              span fallback) {
  auto text = http::text_of(body, name);
  auto duration = text.empty() ? fallback : parse_duration(text);
  return duration ? duration : named(name, duration.failure());
}

result<span> certificate_ttl_in(const boost::json::value& body, span fallback) {
  auto ttl = cluster_duration(body, "CertificateTTL", fallback);
  if (ttl)
    if (auto ok = model::check_certificate_ttl(*ttl); !ok)
      return ok.failure();
  return ttl;
}

status read_forget_after(const boost::json::value& body,
                         model::join_token_record& record) {
  if (http::text_of(body, "ForgetAfter").empty())
    return {};
  if (record.role == model::host_role::server)
    return bad_input(
        "a server cannot be ephemeral, because it has the CA's key");
  auto absence = cluster_duration(body, "ForgetAfter", {});
  if (!absence)
    return absence.failure();
  record.forget_after = *absence;
  auto ok = model::check_forget_after(*absence);
  return ok ? ok : named("ForgetAfter", ok.failure());
}

const char* join_token_status(const model::join_token_record& token,
                              wall_ns now) {
  if (token.is_revoked)
    return "revoked";
  if (now >= token.expires_at)
    return "expired";
  return model::check_usable(token, now) ? "active" : "used";
}

void write_join_token(http::json_writer& json,
                      const model::join_token_record& token, wall_ns now) {
  json.field("ID", token.id);
  json.field("Role", to_text(token.role));
  json.field("Description", token.description);
  json.field("CreatedAt", format_time(token.created_at / std::nano::den));
  json.field("ExpiresAt", format_time(token.expires_at / std::nano::den));
  json.field("Uses", token.uses);
  json.field("MaxUses", token.uses_max);
  if (token.forget_after != span{})
    json.field("ForgetAfter", format_duration(token.forget_after));
  json.field("Status", join_token_status(token, now));
}

void write_public_trust(http::json_writer& json,
                        const model::cluster_trust& trust) {
  json.field("ClusterID", trust.cluster_id);
  json.field("Generation", trust.generation);
  json.field("CertificateTTL", format_duration(trust.certificate_ttl));
  if (trust.lineage.size() > 1)
    for (const auto& previous : http::parse_certificates(trust.lineage[1]))
      json.field("PreviousCANotAfter",
                 format_time(http::validity_of(*previous).before));
  json.key("CAs");
  json.begin_array();
  for (const auto& ca : trust.authorities) {
    if (ca.key.empty())
      continue; // it comes from a backup, and a revoked server may have its key
    json.begin_object();
    json.field("Pin", ca.pin);
    json.field("Active", &ca == &trust.authorities.front());
    if (auto parsed = http::parse_certificates(ca.certificate); !parsed.empty())
      json.field("NotAfter", format_time(http::validity_of(*parsed[0]).before));
    json.field("Certificate", ca.certificate);
    json.end_object();
  }
  json.end_array();
}

void write_public_host(http::json_writer& json,
                       const model::host_record& host) {
  json.begin_object();
  json.field("ID", host.id);
  json.field("Node", host.node);
  json.field("Role", to_text(host.role));
  json.field("Generation", host.generation);
  json.field("JoinTokenID", host.join_token_id);
  json.field("EnrolledAt", format_time(host.enrolled_at / std::nano::den));
  json.field("Revoked", host.revoked_at != 0);
  json.end_object();
}

} // namespace

result<join_token_request> read_join_token_request(std::string_view body,
                                                   wall_ns now) {
  constexpr std::size_t description_bytes_max = 256;
  auto json = read_cluster_body(body, {{"Role", json_kind::string},
                                       {"TTL", json_kind::string},
                                       {"Uses", json_kind::int64},
                                       {"ForgetAfter", json_kind::string},
                                       {"Description", json_kind::string},
                                       {"Addresses", json_kind::array}});
  if (!json)
    return json.failure();
  join_token_request request;
  auto& record = request.record;
  if (auto role = http::text_of(*json, "Role"); role == "server")
    record.role = model::host_role::server;
  else if (role != "client")
    return bad_input(R"(Role must be "server" or "client")");
  auto ttl = cluster_duration(*json, "TTL", std::chrono::hours(24));
  if (!ttl)
    return ttl.failure();
  if (*ttl <= span{} || *ttl > model::join_token_ttl_max)
    return bad_input("TTL must be positive and at most 87600h");
  record.created_at = now;
  record.expires_at = now + ttl->count();
  if (const auto* uses = http::member_of(*json, "Uses").if_int64();
      uses != nullptr && *uses < 0)
    return bad_input("Uses must not be negative");
  record.uses_max = http::number_of(*json, "Uses");
  if (auto ok = read_forget_after(*json, record); !ok)
    return ok.failure();
  record.description = http::text_of(*json, "Description");
  if (record.description.size() > description_bytes_max)
    return bad_input("Description may have at most 256 bytes");
  const auto& addresses = http::member_of(*json, "Addresses");
  request.addresses = http::strings_of(addresses);
  if (request.addresses.size() != http::items_of(addresses).size() ||
      request.addresses.size() > model::join_addresses_max)
    return bad_input("Addresses must be a list of at most 16 strings");
  for (const auto& address : request.addresses)
    if (auto ok = http::cloud::check_server_address(address); !ok)
      return bad_input("Addresses: " + ok.failure().text);
  return request;
}

result<adoption_request> read_adoption_request(std::string_view body,
                                               std::int64_t now_seconds) {
  auto json = read_cluster_body(body, {{"CACert", json_kind::string},
                                       {"CAKey", json_kind::string},
                                       {"CertificateTTL", json_kind::string}});
  if (!json)
    return json.failure();
  auto ttl = certificate_ttl_in(*json, model::host_certificate_ttl_default);
  if (!ttl)
    return ttl.failure();
  auto ca =
      http::import_agent_ca({.certificate = http::text_of(*json, "CACert"),
                             .key = http::text_of(*json, "CAKey")},
                            now_seconds);
  if (!ca)
    return ca.failure();
  return adoption_request{.ca = *std::move(ca), .certificate_ttl = *ttl};
}

result<span> read_cluster_settings(std::string_view body) {
  auto json = read_cluster_body(body, {{"CertificateTTL", json_kind::string}});
  return json ? certificate_ttl_in(*json, {}) : json.failure();
}

http::rendered_ptr render_enrollment(const storage::enrollment_table* table,
                                     bool pretty) {
  std::string body;
  http::json_writer json(body, pretty);
  json.begin_object();
  json.field("Enabled", table != nullptr);
  if (table != nullptr) {
    write_public_trust(json, *table->trust);
    json.key("Hosts");
    json.begin_array();
    for (const auto& host : table->names.values(""))
      if (host->revoked_at == 0 || host->forget_after == span{} ||
          !host->is_replaced)
        write_public_host(json, *host);
    json.end_array();
  }
  json.end_object();
  return http::json_reply(std::move(body), pretty);
}

http::rendered_ptr render_join_tokens(const storage::enrollment_table& table,
                                      wall_ns now, bool pretty) {
  auto tokens = table.tokens.values("");
  std::ranges::sort(tokens, {}, &model::join_token_record::created_at);
  std::string body;
  http::json_writer json(body, pretty);
  json.begin_array();
  for (const auto& token : tokens) {
    json.begin_object();
    write_join_token(json, *token, now);
    json.end_object();
  }
  json.end_array();
  return http::json_reply(std::move(body), pretty);
}

http::rendered_ptr render_new_join_token(const model::join_token_record& record,
                                         const model::join_token& token,
                                         bool pretty) {
  std::string body;
  http::json_writer json(body, pretty);
  json.begin_object();
  json.field("Token", format_join_token(token));
  write_join_token(json, record, 0); // a new token is active
  json.end_object();
  return http::json_reply(std::move(body), pretty);
}

} // namespace praetor::actors
