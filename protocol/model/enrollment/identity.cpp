#include "protocol/model/enrollment/identity.hpp"

#include "protocol/model/enrollment/fields.hpp"

namespace praetor::model {
namespace {

constexpr std::uint64_t host_format_version = 1;

// A message or a saved identity may end before its optional fields.
bool has_later_host_fields(const archive::writer&) {
  return true;
}
bool has_later_host_fields(const archive::reader& reader) {
  return !reader.in.at_end();
}

void host_fields(auto& a, archive::is_a<host_request> auto& x) {
  auto& [credential, generation, wait, signing_request, dns_names, addresses,
         join_secret, role, node, datacenter, node_id, agent_token, clock,
         cluster_id, is_candidate] = x;
  a.number(generation);
  a.time(wait);
  a.small(role, host_role::server);
  for (auto* text : {&credential, &signing_request, &join_secret, &node,
                     &datacenter, &node_id, &agent_token})
    a.text(*text);
  for (auto* list : {&dns_names, &addresses})
    a.list(*list, archive::as_text);
  if (!has_later_host_fields(a))
    return;
  a.wide(clock);
  a.text(cluster_id);
  if (has_later_host_fields(a))
    a.flag(is_candidate);
}

void host_fields(auto& a, archive::is_a<host_identity> auto& x) {
  auto& [host, trust, settings, servers, gossip_addresses, revoked_servers,
         certificate, restored_cas, key, token_addresses, is_founding,
         first_tokens] = x;
  archive::fields(a, host);
  archive::fields(a, trust);
  for (auto* text : {&settings, &certificate, &key})
    a.text(*text);
  for (auto* list :
       {&servers, &gossip_addresses, &revoked_servers, &token_addresses})
    a.list(*list, archive::as_text);
  a.flag(is_founding);
  if (has_later_host_fields(a))
    a.list(restored_cas, archive::as_text);
  if (!has_later_host_fields(a))
    return;
  a.time(host.forget_after);
  a.list(first_tokens, [](auto& items, auto& token) {
    archive::fields(items, token);
    items.time(token.forget_after);
  });
}

std::string encode_host_message(const auto& message) {
  return archive::written([&](archive::writer& writer) {
    writer.number(host_format_version);
    host_fields(writer, message);
  });
}

// Ignores trailing bytes, so that a later release can append fields.
bool decode_host_message(std::string_view bytes, auto& message) {
  archive::reader reader{byte_reader(bytes)};
  if (reader.in.varint() != host_format_version)
    return false;
  host_fields(reader, message);
  return !reader.failed();
}

} // namespace

std::string encode_host_request(const host_request& request) {
  return encode_host_message(request);
}

result<host_request> decode_host_request(std::string_view bytes) {
  constexpr std::size_t bytes_max = 32'768;
  constexpr std::size_t credential_bytes_min = 32;
  host_request request;
  if (bytes.size() > bytes_max || !decode_host_message(bytes, request) ||
      request.credential.size() < credential_bytes_min)
    return bad_input("the enrollment request is malformed or too large");
  return request;
}

std::string encode_host_identity(const host_identity& identity) {
  return encode_host_message(identity);
}

result<host_identity> decode_host_identity(std::string_view bytes) {
  host_identity identity;
  if (!decode_host_message(bytes, identity) || !check_trust(identity.trust))
    return fail(errc::corrupt, "the host's identity is malformed");
  return identity;
}

} // namespace praetor::model
