#include "http/pki/intermediate.hpp"

#include "http/pki/agent_certificates.hpp"
#include "http/pki/maker.hpp"
#include "http/pki/mesh_certificates.hpp"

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
  auto by = signer_of(*root);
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
  auto pair = parse_key_pair(certificates, key);
  if (!pair)
    return pair.failure();
  auto trusted = parse_certificates(root.certificate);
  bool is_signed = !trusted.empty() &&
                   X509_verify(pair->chain.front().get(),
                               X509_get0_pubkey(trusted.front().get())) == 1;
  ERR_clear_error();
  if (!is_signed)
    return bad_input("the intermediate certificate is not signed by the root " +
                     root.id);
  root.intermediates.clear();
  for (auto& one : pair->chain)
    root.intermediates.push_back(to_pem(one.get()));
  root.private_key = key;
  return root;
}

result<key_pair> signer_of(const model::mesh_root& root) {
  auto own = parse_key_pair(root.certificate, root.private_key);
  if (own || root.intermediates.empty())
    return own;
  return parse_key_pair(root.intermediates.front(), root.private_key);
}

bool needs_intermediate(const model::mesh_root& root, std::int64_t now) {
  if (root.private_key.empty())
    return true;
  auto by = signer_of(root);
  if (!by)
    return true;
  auto* one = by->chain.front().get();
  auto own = parse_certificates(root.certificate);
  if (!own.empty() && X509_cmp(own.front().get(), one) == 0)
    return false;
  auto valid = validity_of(*one);
  return now - valid.after > valid.before - now;
}

} // namespace praetor::http
