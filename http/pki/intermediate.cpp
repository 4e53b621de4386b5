#include "http/pki/intermediate.hpp"

#include "http/pki/agent_certificates.hpp"
#include "http/pki/maker.hpp"
#include "http/pki/mesh_certificates.hpp"
#include "http/pki/parse_cache.hpp"

#include <openssl/err.h>
#include <openssl/x509v3.h>

namespace praetor::http {

result<std::string> issue_intermediate(const model::mesh_authority& authority,
                                       const std::string& request, span ttl,
                                       std::int64_t now) {
  auto* root = authority.active();
  PRAETOR_ASSERT(root && !root->private_key.empty());
  auto key = requested_key(request);
  if (!key)
    return key.failure();
  const auto& by = signer_of(*root);
  if (!by)
    return by.failure();
  auto* issuer = by->chain.front().get();
  certificate_maker made(*std::move(key));
  auto digits = made.number();
  made.name(mesh_name("sec-" + digits.substr(0, 8), "consul.ca",
                      authority.cluster_id));
  made.valid(now - clock_difference_max,
             now +
                 std::chrono::duration_cast<std::chrono::seconds>(ttl).count());
  // It signs for services and agents, and for no further authority.
  made.extend({{NID_key_usage, "critical,digitalSignature,keyCertSign,cRLSign"},
               {NID_basic_constraints, "critical,CA:TRUE,pathlen:0"},
               {NID_subject_key_identifier, "hash"},
               {NID_authority_key_identifier, "keyid"}},
              issuer);
  made.uri("spiffe://" + authority.trust_domain());
  auto issued = made.sign(issuer, by->key.get());
  if (!issued)
    return issued.failure();
  auto chain = std::move(issued->certificate);
  for (auto& one : root->intermediates)
    chain += one;
  return chain;
}

result<model::mesh_root> with_intermediate(model::mesh_root root,
                                           const std::string& certificates,
                                           const std::string& key) {
  if (!key.empty())
    if (auto pair = parse_key_pair(certificates, key); !pair)
      return pair.failure();
  if (!is_signed_by(certificates, root.certificate))
    return bad_input("the intermediate certificate is not signed by the root " +
                     root.id);
  root.intermediates.clear();
  for (auto& one : parse_certificates(certificates))
    root.intermediates.push_back(to_pem(one.get()));
  root.private_key = key;
  return root;
}

const result<key_pair>& signer_of(const model::mesh_root& root) {
  thread_local parse_cache<result<key_pair>> pairs;
  const auto pair_with = [&](const std::string& certificate) -> auto& {
    return pairs.get(certificate + '\0' + root.private_key, [&] {
      return parse_key_pair(certificate, root.private_key);
    });
  };
  const auto& own = pair_with(root.certificate);
  return own || root.intermediates.empty()
             ? own
             : pair_with(root.intermediates.front());
}

bool needs_intermediate(const model::mesh_root& root, std::int64_t now) {
  if (root.private_key.empty())
    return root.intermediates.empty() ||
           is_past_half_life(root.intermediates.front(), now);
  const auto& by = signer_of(root);
  if (!by)
    return true;
  auto* one = by->chain.front().get();
  auto own = parse_certificates(root.certificate);
  if (!own.empty() && X509_cmp(own.front().get(), one) == 0)
    return false;
  return is_past_half_life(to_pem(one), now);
}

bool is_signed_by(const std::string& subject, const std::string& issuer) {
  auto subjects = parse_certificates(subject);
  auto issuers = parse_certificates(issuer);
  bool is_signed = !subjects.empty() && !issuers.empty() &&
                   X509_verify(subjects.front().get(),
                               X509_get0_pubkey(issuers.front().get())) == 1;
  ERR_clear_error();
  return is_signed;
}

bool is_past_half_life(const std::string& certificate, std::int64_t now) {
  auto chain = parse_certificates(certificate);
  if (chain.empty())
    return true;
  auto valid = validity_of(*chain.front());
  return now - valid.after > valid.before - now;
}

std::string cross_signed_copies(const model::mesh_root& root,
                                std::int64_t now) {
  auto original = parse_certificates(root.certificate);
  std::string copies;
  for (auto& pem : root.intermediates)
    for (auto& candidate : parse_certificates(pem))
      if (!original.empty() && now < validity_of(*candidate).before &&
          X509_subject_name_cmp(candidate.get(), original.front().get()) == 0)
        copies += to_pem(candidate.get());
  return copies;
}

} // namespace praetor::http
