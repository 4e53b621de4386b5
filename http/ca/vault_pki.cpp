#include "http/ca/vault_pki.hpp"

#include "http/pki/intermediate.hpp"
#include "http/pki/maker.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/base/uuid.hpp"

#include <openssl/rand.h>
#include <openssl/x509v3.h>

namespace praetor::http::ca {
namespace {

using client::text_at_path;

// Re-encodes a bundle's first certificate, so that equal ones compare equal.
std::string first_certificate(const std::string& bundle) {
  auto certificates = parse_certificates(bundle);
  return certificates.empty() ? "" : to_pem(certificates.front().get());
}

std::string comma_separated(const std::vector<std::string>& names) {
  std::string list;
  for (auto& name : names)
    list.append(list.empty() ? "" : ",").append(name);
  return list;
}

} // namespace

result<boost::json::value> vault_pki::call(const char* method,
                                           const vault_mount& mount,
                                           const std::string& path,
                                           const boost::json::object& body) {
  return session_.call(method, mount.name_space, mount.path + "/" + path, body);
}

result<std::string> vault_pki::issue(const vault_mount& mount,
                                     const std::string& path,
                                     const boost::json::object& body) {
  auto reply = call("PUT", mount, path, body);
  if (!reply)
    return reply.failure();
  auto certificate =
      first_certificate(text_at_path(*reply, "data/certificate"));
  if (certificate.empty())
    return fail(errc::io,
                "Vault returned no certificate for " + mount.path + "/" + path);
  return certificate;
}

result<std::string> vault_pki::read_or_mount(const vault_mount& mount,
                                             span ttl) {
  auto pem = call("GET", mount, "ca/pem");
  if (pem)
    return first_certificate(text_at_path(*pem, ""));
  // Vault answers for an empty engine with status 204 or with this error.
  if (pem.failure().text.find("no default issuer") != std::string::npos)
    return std::string();
  if (pem.failure().code != errc::not_found)
    return pem.failure();
  has_role_ = false;
  auto mounted =
      session_.call("POST", mount.name_space, "sys/mounts/" + mount.path,
                    {{"type", "pki"},
                     {"description", "CA of the service mesh"},
                     {"config", {{"max_lease_ttl", format_duration(ttl)}}}});
  if (!mounted)
    return mounted.failure();
  return std::string();
}

// Verifiers find an issuer by its name, so each CA certificate gets its own.
boost::json::object vault_pki::ca_subject() const {
  std::string unique(4, '\0');
  RAND_bytes(reinterpret_cast<unsigned char*>(unique.data()),
             static_cast<int>(unique.size()));
  return {{"common_name", mesh_name(to_hex(unique), "vault.ca", cluster_id_)},
          {"exclude_cn_from_sans", true},
          {"uri_sans", "spiffe://" + cluster_id_ + ".consul"}};
}

boost::json::object vault_pki::ca_key_request() const {
  auto body = ca_subject();
  body["key_type"] = settings().common.key_type;
  body["key_bits"] = settings().common.key_bits;
  return body;
}

result<std::string> vault_pki::root_chain(bool may_create) {
  auto& mount = settings().root;
  if (may_create) {
    auto root = read_or_mount(mount, settings().common.root_ttl);
    if (!root)
      return root;
    if (root->empty()) {
      auto body = ca_key_request();
      body["ttl"] = format_duration(settings().common.root_ttl);
      return issue(mount, "root/generate/internal", body);
    }
  }
  auto chain = call("GET", mount, "ca_chain");
  if (!chain)
    return chain.failure();
  return text_at_path(*chain, "");
}

result<std::string> vault_pki::sign_intermediate(const std::string& csr) {
  auto body = ca_subject();
  body["csr"] = csr;
  body["max_path_length"] = 0;
  body["ttl"] = format_duration(settings().common.intermediate_ttl);
  return issue(settings().root, "root/sign-intermediate", body);
}

result<std::string> vault_pki::cross_sign(const std::string& new_root) {
  return issue(settings().root, "root/sign-self-issued",
               {{"certificate", first_certificate(new_root)}});
}

result<std::string> vault_pki::intermediate() {
  auto certificate = read_or_mount(settings().intermediate,
                                   settings().common.intermediate_ttl);
  if (certificate && is_signed_by(*certificate, *certificate))
    return bad_input("IntermediatePKIPath: " + settings().intermediate.path +
                     " holds a root CA; choose another path");
  return certificate;
}

result<std::string> vault_pki::request_intermediate() {
  if (!pending_csr_.empty())
    return pending_csr_;
  if (auto mounted = intermediate(); !mounted)
    return mounted;
  auto reply = call("PUT", settings().intermediate,
                    "intermediate/generate/internal", ca_key_request());
  if (!reply)
    return reply.failure();
  pending_key_id_ = text_at_path(*reply, "data/key_id");
  if (pending_key_id_.empty())
    return fail(errc::unsupported,
                "Vault returned no key ID; version 1.11 or later is required");
  pending_csr_ = text_at_path(*reply, "data/csr");
  return pending_csr_;
}

status vault_pki::install_intermediate(const std::string& certificate,
                                       const std::string& replaced) {
  auto& mount = settings().intermediate;
  pending_csr_.clear();
  auto previous = call("GET", mount, "issuer/default");
  auto imported = call("PUT", mount, "intermediate/set-signed",
                       {{"certificate", certificate}});
  if (!imported)
    return imported.failure();
  std::string issuer_id;
  if (auto* keys = client::value_at_path(*imported, "data/mapping").if_object())
    for (auto& [issuer, key] : *keys)
      if (!pending_key_id_.empty() && text_at_path(key, "") == pending_key_id_)
        issuer_id = issuer;
  if (issuer_id.empty())
    return fail(errc::io,
                "Vault has no key for the new intermediate certificate");
  if (auto chosen =
          call("PUT", mount, "config/issuers", {{"default", issuer_id}});
      !chosen)
    return chosen.failure();
  if (previous && !replaced.empty() &&
      first_certificate(text_at_path(*previous, "data/certificate")) ==
          replaced) {
    // An issuer that the token may not delete is merely unused.
    static_cast<void>(
        call("DELETE", mount,
             "issuer/" + text_at_path(*previous, "data/issuer_id")));
    static_cast<void>(
        call("DELETE", mount, "key/" + text_at_path(*previous, "data/key_id")));
  }
  return {};
}

status vault_pki::prepare_role() {
  if (has_role_)
    return {};
  auto& mount = settings().intermediate;
  // Operators who manage the mount themselves may withhold this permission.
  static_cast<void>(session_.call(
      "POST", mount.name_space, "sys/mounts/" + mount.path + "/tune",
      {{"max_lease_ttl",
        format_duration(settings().common.intermediate_ttl)}}));
  // The server chooses the names. A CSR contributes only its key.
  auto role = call("PUT", mount, "roles/leaf-cert",
                   {{"allow_any_name", true},
                    {"allowed_uri_sans", "spiffe://*"},
                    {"enforce_hostnames", false},
                    {"key_type", "any"},
                    {"max_ttl", format_duration(settings().common.leaf_ttl)},
                    {"no_store", true},

                    {"require_cn", false},
                    {"use_csr_common_name", false},
                    {"use_csr_sans", false}});
  has_role_ = role.has_value();
  return role ? status() : role.failure();
}

result<std::string> vault_pki::sign_leaf(const std::string& csr,
                                         const subject_names& names, span ttl) {
  if (auto prepared = prepare_role(); !prepared)
    return prepared.failure();
  // Vault would split a string at the commas of a service's name.
  boost::json::array uris;
  uris.emplace_back(names.uri);
  auto certificate = issue(settings().intermediate, "sign/leaf-cert",
                           {{"csr", csr},
                            {"uri_sans", uris},
                            {"alt_names", comma_separated(names.dns)},
                            {"ip_sans", comma_separated(names.addresses)},
                            {"ttl", format_duration(ttl)}});
  if (certificate &&
      !has_subject_name(*parse_certificates(*certificate).front(), GEN_URI,
                        [](auto uri) { return uri.starts_with("spiffe://"); }))
    certificate = fail(errc::io, "the certificate has no SPIFFE ID, because "
                                 "the role leaf-cert was changed");
  // Writing the role again repairs one that was changed or deleted.
  has_role_ = certificate.has_value();
  return certificate;
}

} // namespace praetor::http::ca
