#include "http/pki/generated_tokens.hpp"

#include "http/pki/host_certificates.hpp"
#include "protocol/base/uuid.hpp"

#include <openssl/rand.h>

#include <array>

namespace praetor::http {
namespace {

/// Identifies the stored records, so it must not change.
constexpr const char* generated_token_description = "cluster token generate";

} // namespace

result<model::join_token>
generate_server_token(const model::founding_plan& plan,
                      std::vector<std::string> addresses) {
  if (auto ok = check_founding_plan(plan); !ok)
    return ok.failure();
  std::array<unsigned char, 32> bytes{};
  if (RAND_bytes(bytes.data(), bytes.size()) != 1)
    return fail(errc::io, "failed to generate a secret");
  auto secret = std::string(model::generated_secret_prefix) +
                to_hex(std::string(bytes.begin(), bytes.end()));
  auto root = derive_agent_ca(join_secret_hash(secret), 0);
  if (!root)
    return root.failure();
  return model::join_token{.role = model::host_role::server,
                           .ca_pin = root->pin,
                           .secret = secret,
                           .addresses = std::move(addresses),
                           .founding = plan};
}

model::join_token client_token_of(const model::join_token& server_token) {
  return {.role = model::host_role::client,
          .ca_pin = server_token.ca_pin,
          .secret = std::string(model::generated_secret_prefix) +
                    join_secret_hash("praetor client " + server_token.secret),
          .addresses = server_token.addresses};
}

status bind_to_tokens(model::host_identity& founder,
                      const model::join_token& server_token) {
  const auto plan = server_token.founding.value_or(model::founding_plan());
  const auto now = founder.host.enrolled_at;
  auto root = derive_agent_ca(join_secret_hash(server_token.secret),
                              now / std::nano::den);
  if (!root)
    return root.failure();
  if (auto ok = extend_lineage(founder.trust, *root); !ok)
    return ok;
  for (const auto& token : {client_token_of(server_token), server_token}) {
    const bool is_server = token.role == model::host_role::server;
    founder.first_tokens.push_back(
        {.id = join_token_id(token.secret),
         .secret_hash = join_secret_hash(token.secret),
         .role = token.role,
         .description = generated_token_description,
         .created_at = now,
         .expires_at = now + plan.ttl.count(),
         .uses = is_server ? 1U : 0U,
         .forget_after = is_server ? span{} : plan.forget_after});
  }
  founder.host.join_token_id = join_token_id(server_token.secret);
  founder.token_addresses = server_token.addresses;
  return {};
}

status retain_token_root(
    model::cluster_trust& trust,
    const std::vector<std::shared_ptr<const model::join_token_record>>&
        tokens) {
  const model::join_token_record* newest = nullptr;
  for (const auto& token : tokens)
    if (token->role == model::host_role::server &&
        token->description == generated_token_description &&
        (newest == nullptr || token->created_at > newest->created_at))
      newest = token.get();
  if (newest == nullptr || trust.lineage.size() < ca_lineage_max)
    return {};
  auto root =
      derive_agent_ca(newest->secret_hash, newest->created_at / std::nano::den);
  return root ? extend_lineage(trust, *root) : root.failure();
}

} // namespace praetor::http
