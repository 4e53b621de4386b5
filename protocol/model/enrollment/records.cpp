#include "protocol/model/enrollment/records.hpp"

#include "protocol/base/ascii.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/model/enrollment/fields.hpp"

#include <algorithm>
#include <array>

namespace praetor::model {
namespace {

template <class Change>
void enrollment_fields(auto& a, Change& change) {
  using archive::is_a;
  if constexpr (is_a<Change, trust_create>) {
    archive::fields(a, change.trust);
    a.maybe(change.founder, archive::as_fields);
  } else if constexpr (is_a<Change, trust_update>) {
    archive::fields(a, change.trust);
  } else if constexpr (is_a<Change, join_token_create>) {
    archive::fields(a, change.token);
    archive::ephemeral_fields(a, change.token);
  } else if constexpr (is_a<Change, host_enroll>) {
    archive::fields(a, change.host);
    a.text(change.replaces);
  } else {
    a.text(change.id);
    if constexpr (is_a<Change, host_confirm>)
      a.number(change.generation);
    if constexpr (is_a<Change, host_revoke> || is_a<Change, host_forget>)
      a.wide(change.now);
  }
}

} // namespace

const char* to_text(host_role role) {
  return role == host_role::server ? "server" : "client";
}

enrollment_command to_command(const enrollment_change& change) {
  return {archive::written([&](archive::writer& writer) {
    writer.number(change.index());
    std::visit([&](const auto& x) { enrollment_fields(writer, x); }, change);
  })};
}

result<enrollment_change> decode_enrollment_change(std::string_view bytes) {
  const std::array<enrollment_change, std::variant_size_v<enrollment_change>>
      kinds = {trust_create(),      trust_update(),     join_token_create(),
               join_token_revoke(), host_enroll(),      host_confirm(),
               host_revoke(),       host_forget(),      host_readmit(),
               host_purge(),        host_release_name()};
  archive::reader reader{byte_reader(bytes)};
  auto kind = reader.in.varint();
  auto change = kinds.at(kind % kinds.size());
  std::visit([&](auto& x) { enrollment_fields(reader, x); }, change);
  if (kind != change.index() || reader.failed() || !reader.in.at_end())
    return fail(errc::corrupt, "failed to decode an enrollment command");
  return change;
}

std::vector<std::string> restored_ca_pins(const cluster_trust& trust) {
  std::vector<std::string> pins;
  for (const auto& ca : trust.authorities)
    if (ca.key.empty())
      pins.push_back(ca.pin);
  return pins;
}

bool trusts_ca(const cluster_trust& trust, const std::string& pin) {
  return std::ranges::count(trust.authorities, pin, &agent_ca::pin) > 0;
}

status check_certificate_ttl(span ttl) {
  if (ttl >= host_certificate_ttl_min && ttl <= host_certificate_ttl_max)
    return {};
  return bad_input("the certificate TTL must be between " +
                   format_duration(host_certificate_ttl_min) + " and " +
                   format_duration(host_certificate_ttl_max));
}

status check_forget_after(span absence) {
  // Gossip removes any failed member after 72 hours.
  if (absence >= std::chrono::seconds(1) && absence <= std::chrono::hours(72))
    return {};
  return bad_input("must be between 1s and 72h");
}

status check_trust(const cluster_trust& trust) {
  if (trust.generation == 0 || trust.authorities.empty() ||
      trust.authorities.size() > agent_cas_max)
    return bad_input("a cluster must have a generation and 1 to " +
                     std::to_string(agent_cas_max) + " agent CAs");
  for (const auto& key : trust.gossip_keys)
    if (trust.gossip_keys.size() > cluster_gossip_keys_max ||
        (key.size() != 16 && key.size() != 24 && key.size() != 32))
      return bad_input(
          "a cluster may have 16 gossip keys of 16, 24 or 32 bytes");
  return check_certificate_ttl(trust.certificate_ttl);
}

status check_host_name(std::string_view node) {
  constexpr std::size_t bytes_max = 253;
  if (!node.empty() && node.size() <= bytes_max && consists_of(node, "-_."))
    return {};
  return bad_input("the node name must have 1 to 253 letters, digits, '-', '_' "
                   "or '.'; set another one with -node");
}

status check_usable(const join_token_record& token, wall_ns now) {
  auto rejected = [&](const std::string& reason) {
    return fail(errc::denied, "join token " + token.id + " " + reason +
                                  "; create another one with 'praetor cluster "
                                  "token create'");
  };
  if (token.is_revoked)
    return rejected("was revoked");
  if (now >= token.expires_at)
    return rejected("expired at " +
                    format_time(token.expires_at / std::nano::den));
  if (token.uses_max > 0 && token.uses >= token.uses_max)
    return rejected("is used up: it has no uses left");
  return {};
}

} // namespace praetor::model
