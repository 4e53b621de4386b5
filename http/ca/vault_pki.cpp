#include "http/ca/vault_pki.hpp"

#include "http/pki/intermediate.hpp"
#include "http/pki/maker.hpp"
#include "protocol/base/blake2b.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/base/uuid.hpp"

#include <openssl/rand.h>
#include <openssl/x509v3.h>

namespace praetor::http::ca {
namespace {

using client::text_at_path;

// Consul's role takes the names from the CSR, so it cannot serve both programs.
constexpr const char* consul_leaf_role = "leaf-cert";
constexpr const char* own_leaf_role = "praetor-leaf";

// Every server can derive the name from the certificate in Raft.
std::string added_issuer_name(const std::string& certificate) {
  constexpr std::size_t hash_bytes = 8;
  return "praetor-" + to_hex(blake2b_256(certificate).substr(0, hash_bytes));
}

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

result<bool> vault_pki::has_added_issuer(const std::string& certificate) {
  if (certificate.empty())
    return false;
  auto issuer = call("GET", settings().intermediate,
                     "issuer/" + added_issuer_name(certificate));
  // Vault reports an unknown name with status 500.
  if (issuer || issuer.failure().code == errc::not_found ||
      issuer.failure().text.find("unable to find") != std::string::npos)
    return issuer.has_value();
  return issuer.failure();
}

result<std::string> vault_pki::intermediate(const std::string& stored) {
  auto is_added = has_added_issuer(stored);
  if (!is_added)
    return is_added.failure();
  if (*is_added)
    return stored;
  auto certificate = read_or_mount(settings().intermediate,
                                   settings().common.intermediate_ttl);
  if (certificate && is_signed_by(*certificate, *certificate))
    return bad_input("IntermediatePKIPath: " + settings().intermediate.path +
                     " holds a root CA; choose another path");
  return certificate;
}

status vault_pki::prepare_engine(bool is_imported) {
  auto& mount = settings().intermediate;
  auto role = call("GET", mount, std::string("roles/") + consul_leaf_role);
  if (!role && role.failure().code != errc::not_found)
    return role.failure();
  // Consul leaves use_csr_sans enabled in its role, so one without is our own.
  is_shared_ =
      is_imported ||
      (role && client::value_at_path(*role, "data/use_csr_sans") != false);
  // Operators who manage the mount themselves may withhold this permission.
  if (!is_shared_)
    static_cast<void>(session_.call(
        "POST", mount.name_space, "sys/mounts/" + mount.path + "/tune",
        {{"max_lease_ttl",
          format_duration(settings().common.intermediate_ttl)}}));
  return prepare_role();
}

// The other cluster of a shared engine, if it still runs, renews at half of the
// lifetime. Waiting until three quarters leaves the renewal to it.
bool vault_pki::is_renewal_due(const std::string& certificate,
                               std::int64_t now) const {
  auto chain = parse_certificates(certificate);
  if (!is_shared_ || chain.empty())
    return is_past_half_life(certificate, now);
  auto valid = validity_of(*chain.front());
  return now - valid.after > 3 * (valid.before - now);
}

result<std::string> vault_pki::request_intermediate() {
  if (!pending_csr_.empty())
    return pending_csr_;
  if (auto mounted = intermediate(""); !mounted)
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

status vault_pki::add_issuer(const std::string& id,
                             const std::string& certificate,
                             const std::string& default_id) {
  auto& mount = settings().intermediate;
  // With this option, the import itself has changed the default issuer.
  constexpr const char* follows = "default_follows_latest_issuer";
  auto reply = call("GET", mount, "config/issuers");
  if (reply && !default_id.empty() &&
      text_at_path(*reply, "data/default") == id)
    reply = call("PUT", mount, "config/issuers",
                 {{"default", default_id}, {follows, true}});
  if (reply)
    reply = call("PUT", mount, "issuer/" + id,
                 {{"issuer_name", added_issuer_name(certificate)}});
  return reply ? status() : reply.failure();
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
  if (is_shared_)
    return add_issuer(issuer_id, certificate,
                      previous ? text_at_path(*previous, "data/issuer_id")
                               : "");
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
  // The server chooses the names and the TTL. A CSR contributes only its key.
  // The role depends on no setting, because several clusters may write it.
  auto role = call("PUT", settings().intermediate,
                   std::string("roles/") + own_leaf_role,
                   {{"allow_any_name", true},
                    {"allowed_uri_sans", "spiffe://*"},
                    {"enforce_hostnames", false},
                    {"key_type", "any"},
                    {"no_store", true},
                    {"require_cn", false},
                    {"use_csr_common_name", false},
                    {"use_csr_sans", false}});
  has_role_ = role.has_value();
  return role ? status() : role.failure();
}

result<vault_pki::leaf_issuer>
vault_pki::find_leaf_issuer(const model::mesh_root& root) {
  auto stored = root.intermediates.empty() ? "" : root.intermediates.front();
  if (auto last = std::exchange(issuer_, std::nullopt);
      last && last->stored == stored)
    return *last;
  auto is_added = has_added_issuer(stored);
  if (!is_added)
    return is_added.failure();
  if (*is_added)
    return leaf_issuer{stored, stored,
                       "issuer/" + added_issuer_name(stored) + "/"};
  auto pem = call("GET", settings().intermediate, "ca/pem");
  if (!pem)
    return pem.failure();
  return leaf_issuer{stored, first_certificate(text_at_path(*pem, "")), ""};
}

result<std::string> vault_pki::sign_leaf(const std::string& csr,
                                         const subject_names& names,
                                         const model::mesh_root& root,
                                         std::int64_t now) {
  auto issuer = find_leaf_issuer(root);
  if (!issuer)
    return issuer.failure();
  if (!is_signed_by(issuer->certificate, root.certificate))
    return fail(
        errc::unavailable,
        settings().intermediate.path +
            " has no intermediate CA certificate of the active root yet");
  // Vault refuses a certificate that would outlive its issuer.
  auto expiry =
      validity_of(*parse_certificates(issuer->certificate).front()).before;
  auto ttl = std::clamp(std::chrono::seconds((expiry - now) * 3 / 4),
                        std::chrono::seconds(1),
                        std::chrono::duration_cast<std::chrono::seconds>(
                            settings().common.leaf_ttl));
  if (auto prepared = prepare_role(); !prepared)
    return prepared.failure();
  // Vault would split a string at the commas of a service's name.
  boost::json::array uris;
  uris.emplace_back(names.uri);
  auto certificate =
      issue(settings().intermediate, issuer->path + "sign/" + own_leaf_role,
            {{"csr", csr},
             {"uri_sans", uris},
             {"alt_names", comma_separated(names.dns)},
             {"ip_sans", comma_separated(names.addresses)},
             {"ttl", format_duration(ttl)}});
  if (certificate &&
      !has_subject_name(*parse_certificates(*certificate).front(), GEN_URI,
                        [](auto uri) { return uri.starts_with("spiffe://"); }))
    certificate = fail(errc::io, "the certificate has no SPIFFE ID, because "
                                 "the role praetor-leaf was changed");
  if (certificate && !is_signed_by(*certificate, issuer->certificate))
    certificate =
        fail(errc::unavailable, "the intermediate CA certificate has changed");
  // Writing the role again repairs one that was changed or deleted.
  has_role_ = certificate.has_value();
  if (!certificate)
    return certificate;
  issuer_ = *issuer;
  return *certificate + issuer->certificate;
}

} // namespace praetor::http::ca
