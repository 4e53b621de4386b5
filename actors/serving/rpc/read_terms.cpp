#include "actors/serving/rpc/read_terms.hpp"

#include "protocol/base/bytes.hpp"
#include "protocol/base/strings.hpp"

namespace praetor::actors {
namespace {

constexpr std::string_view if_current_header = "X-If-Current";
// A key of `service_ttl` that matches no service. Its value is twice the tag,
// plus 1 if the server must be current.
constexpr const char* read_terms_key = "READ TERMS";
// Followed by u64 rights | u64 lifetime. No DNS response begins like this,
// because its third byte has the QR bit.
constexpr std::string_view dns_grant_marker{"\0\0\1", 3};
constexpr std::size_t dns_grant_bytes = dns_grant_marker.size() + 16;

std::string tag_text(server_tag tag) {
  return std::to_string(static_cast<std::uint32_t>(tag));
}

} // namespace

server_tag tag_of_server(std::string_view node, std::string_view datacenter) {
  return server_tag{
      static_cast<std::uint32_t>((31 * fnv1a(node)) + fnv1a(datacenter))};
}

void set_terms(remote_request& request, const read_terms& terms) {
  std::erase_if(request.headers, [](const http::header& header) {
    return header.name == if_current_header;
  });
  if (terms.requires_current)
    request.headers.push_back(
        {std::string(if_current_header), tag_text(terms.server)});
}

void set_terms(remote_question& question, const read_terms& terms) {
  question.rules.service_ttl[read_terms_key] =
      span((2 * static_cast<span::rep>(terms.server)) +
           (terms.requires_current ? 1 : 0));
}

bool requires_current(const remote_request& request, server_tag own) {
  return forwarded_header(request, if_current_header) == tag_text(own);
}

std::optional<read_terms> take_terms(dns::settings& rules, server_tag own) {
  auto entry = rules.service_ttl.extract(read_terms_key);
  if (!entry || entry.mapped().count() / 2 != static_cast<span::rep>(own))
    return std::nullopt;
  return read_terms{own, entry.mapped().count() % 2 == 1};
}

void set_grant(remote_packet& reply, const token_grant& grant) {
  std::string prefix(dns_grant_marker);
  byte_writer output(prefix);
  output.u64(grant.rights);
  output.u64(grant.lifetime.value_or(span::max()).count());
  reply.bytes.insert(0, prefix);
}

std::optional<token_grant> take_grant(remote_packet& reply) {
  if (reply.bytes.size() < dns_grant_bytes ||
      !reply.bytes.starts_with(dns_grant_marker))
    return std::nullopt;
  byte_reader input(
      std::string_view(reply.bytes).substr(dns_grant_marker.size()));
  token_grant grant{input.u64()};
  if (const span lifetime(input.u64()); lifetime != span::max())
    grant.lifetime = lifetime;
  reply.bytes.erase(0, dns_grant_bytes);
  return grant;
}

} // namespace praetor::actors
