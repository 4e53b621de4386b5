#include "http/pki/agent_certificates.hpp"

#include "http/pki/maker.hpp"
#include "http/pki/mesh_certificates.hpp"
#include "http/uri.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/assert.hpp"
#include "protocol/model/query.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <algorithm>

namespace praetor::http {
namespace {

constexpr std::size_t dns_name_max = 253; // RFC 1035, section 2.3.4
// How the SPIFFE ids of client agents begin, after the trust domain.
constexpr std::string_view client_agent_path = "/agent/client/";

bool is_dns_name(std::string_view name) {
  return !name.empty() && name.size() <= dns_name_max &&
         consists_of(name, "-._*");
}

// Whether the certificate has a SPIFFE id whose path passes the test.
template <class Test>
bool has_spiffe_path(X509& certificate, Test wanted) {
  return has_subject_name(certificate, GEN_URI, [&](std::string_view uri) {
    constexpr std::string_view scheme = "spiffe://";
    if (!uri.starts_with(scheme))
      return false;
    auto path = uri.find('/', scheme.size());
    return path != uri.npos && wanted(uri.substr(path));
  });
}

} // namespace

bool requests_no_names(const std::string& pem) {
  auto request = parse_signing_request(pem);
  ERR_clear_error();
  // Another parser might choose a different block of a longer text.
  return request && to_pem(request.get()) == pem &&
         X509_REQ_get_attr_count(request.get()) <= 0 &&
         X509_NAME_entry_count(X509_REQ_get_subject_name(request.get())) == 0;
}

result<private_key_ptr> requested_key(const std::string& pem) {
  auto request = parse_signing_request(pem);
  private_key_ptr key(request ? X509_REQ_get_pubkey(request.get()) : nullptr);
  bool good = key && X509_REQ_verify(request.get(), key.get()) == 1;
  ERR_clear_error();
  if (!good)
    return bad_input("the certificate signing request has no valid signature");
  return key;
}

result<signing_request> make_signing_request() {
  private_key_ptr key(EVP_EC_gen("P-256"));
  signing_request_ptr made(X509_REQ_new());
  bool good = key && made &&
              X509_REQ_set_version(made.get(), X509_REQ_VERSION_1) == 1 &&
              X509_REQ_set_pubkey(made.get(), key.get()) == 1 &&
              X509_REQ_sign(made.get(), key.get(), EVP_sha256()) > 0;
  auto text = good ? to_pem(made.get()) : "";
  if (text.empty()) {
    ERR_clear_error();
    return fail(errc::io, "failed to create a certificate signing request");
  }
  return signing_request{std::move(text), to_pem(key.get())};
}

result<subject_names> agent_names(const agent_certificate_request& wanted) {
  if (wanted.dns_names.size() > agent_names_max ||
      wanted.addresses.size() > agent_names_max)
    return bad_input("dns_san and ip_san have " +
                     std::to_string(wanted.dns_names.size()) + " and " +
                     std::to_string(wanted.addresses.size()) +
                     " names; the limit is " + std::to_string(agent_names_max) +
                     " for each setting");
  for (auto& one : wanted.dns_names)
    if (!is_dns_name(one))
      return bad_input("dns_san: \"" + one.substr(0, dns_name_max) +
                       "\" is not a valid DNS name");
  subject_names names;
  names.uri = "spiffe://" + wanted.authority.trust_domain() +
              std::string(client_agent_path) + "dc/" +
              encode_path(wanted.datacenter) + "/id/" +
              encode_path(wanted.node);
  names.dns = {"localhost"};
  names.dns.insert(names.dns.end(), wanted.dns_names.begin(),
                   wanted.dns_names.end());
  names.addresses = {"127.0.0.1", "::1"};
  names.addresses.insert(names.addresses.end(), wanted.addresses.begin(),
                         wanted.addresses.end());
  return names;
}

result<agent_certificate>
issue_agent_certificate(const agent_certificate_request& wanted) {
  PRAETOR_ASSERT(wanted.authority.active());
  auto names = agent_names(wanted);
  if (!names)
    return names.failure();
  auto key = requested_key(wanted.request);
  if (!key)
    return key.failure();
  auto name = wanted.node;
  std::erase_if(name, [](char c) { return !is_dns_name({&c, 1}); });
  certificate_maker made(*std::move(key));
  made.name(mesh_name(std::move(name), "agnt", wanted.authority.cluster_id));
  auto issued = sign_for_mesh(made, "hash", *names, wanted.authority,
                              wanted.ttl, wanted.now);
  if (!issued)
    return issued.failure();
  return agent_certificate{std::move(issued->certificate), issued->valid_after,
                           issued->valid_before};
}

bool may_name_server(std::string_view name, std::string_view domain) {
  auto without_dot = [](std::string_view text) {
    return text.substr(0, text.size() - text.ends_with('.'));
  };
  auto folded = model::fold(without_dot(name));
  auto end = "." + model::fold(without_dot(domain));
  if (!folded.ends_with(end))
    return false;
  folded.resize(folded.size() - end.size());
  // A pattern stands for one label or a part of it.
  auto first = folded.substr(0, folded.find('.'));
  bool has_two = std::count(folded.begin(), folded.end(), '.') == 1;
  return has_two && (first == "server" || first.find('*') != first.npos);
}

bool is_of_server(X509& certificate, std::string_view suffix) {
  return has_subject_name(certificate, GEN_DNS, [&](std::string_view name) {
    constexpr std::string_view prefix = "server.";
    if (!name.starts_with(prefix) || !name.ends_with(suffix) ||
        name.size() <= prefix.size() + suffix.size())
      return false;
    name.remove_prefix(prefix.size());
    name.remove_suffix(suffix.size());
    return name.find_first_of(".*") == name.npos;
  });
}

bool is_of_service(X509& certificate) {
  return has_spiffe_path(certificate, [](std::string_view path) {
    return path.find("/svc/") != path.npos;
  });
}

bool is_of_client_agent(X509& certificate) {
  return has_spiffe_path(certificate, [](std::string_view path) {
    return path.starts_with(client_agent_path);
  });
}

} // namespace praetor::http
