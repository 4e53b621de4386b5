#include "http/xds/gateway/certificates.hpp"

#include "http/pem_password.hpp"
#include "http/xds/envoy/core.hpp"
#include "http/xds/envoy/tls.hpp"
#include "protocol/model/query.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

namespace praetor::http::xds {

using protobuf::message;

namespace {

// The common name and the DNS names of the first certificate, in lower case.
std::set<std::string> certified_hosts(const std::string& pem) {
  const std::unique_ptr<BIO, decltype(&BIO_free)> input(
      BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())), BIO_free);
  const std::unique_ptr<X509, decltype(&X509_free)> certificate(
      PEM_read_bio_X509(input.get(), nullptr, no_pem_password, nullptr),
      X509_free);
  ERR_clear_error();
  std::set<std::string> hosts;
  if (!certificate)
    return hosts;
  auto add = [&](const ASN1_STRING* text) {
    const std::string host(text->data, text->data + text->length);
    if (host != "*" && is_printable_host(host))
      hosts.insert(model::fold(host));
  };
  auto* subject = X509_get_subject_name(certificate.get());
  if (auto at = X509_NAME_get_index_by_NID(subject, NID_commonName, -1);
      at >= 0)
    add(X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, at)));
  auto* names = static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(
      certificate.get(), NID_subject_alt_name, nullptr, nullptr));
  for (int i = 0; i < sk_GENERAL_NAME_num(names); ++i)
    if (const auto* name = sk_GENERAL_NAME_value(names, i);
        name->type == GEN_DNS)
      add(name->d.dNSName);
  GENERAL_NAMES_free(names);
  return hosts;
}

// Envoy reloads the files of a secret when they are replaced by a rename.
template <class Entry>
void add_certificate_entry(plan& to, const std::string& name,
                           const Entry& entry, int source_field) {
  auto source = [&](const std::string& text) {
    return message().string(source_field, text);
  };
  auto pair = message()
                  .embed(envoy::tls_certificate::certificate_chain,
                         source(entry.certificate))
                  .embed(envoy::tls_certificate::private_key,
                         source(entry.private_key));
  to.add(kind::secret, name,
         message()
             .string(envoy::secret::name, name)
             .embed(envoy::secret::tls_certificate, pair));
}

} // namespace

result<std::vector<certificate_choice>> add_listener_certificates(
    plan& to, const std::vector<model::resource_reference>& references) {
  std::map<std::string, std::string> pems; // by secret; empty for a file
  for (const auto& reference : references) {
    auto kind = reference.kind == "file-system-certificate"
                    ? model::entry_kind::file_system_certificate
                    : model::entry_kind::inline_certificate;
    auto name = model::fold(reference.name);
    auto secret = std::string(name_of(kind)) + "/" + name;
    const auto* entry = to.mesh.find(kind, name);
    if (entry == nullptr)
      return bad_input("failed to read " + secret +
                       ": it does not exist, or the gateway's ACL token lacks "
                       "mesh:read");
    const auto* pem = std::get_if<model::inline_certificate>(&entry->body);
    if (pem != nullptr)
      add_certificate_entry(to, secret, *pem,
                            envoy::data_source::inline_string);
    else
      add_certificate_entry(
          to, secret, std::get<model::file_system_certificate>(entry->body),
          envoy::data_source::filename);
    pems[secret] = pem != nullptr ? pem->certificate : "";
  }
  std::vector<certificate_choice> choices;
  if (pems.size() == 1) {
    choices.push_back({{"*"}, {secret_source{pems.begin()->first}}});
    return choices;
  }
  // The agent cannot read the files, so Envoy chooses among them by SNI. If
  // none matches, it uses the first certificate of the list.
  certificate_choice fallback{{"*"}, {secret_source{own_certificate}}};
  std::set<std::string> claimed;
  for (const auto& [secret, pem] : pems) {
    if (pem.empty()) {
      fallback.certificates.push_back({secret});
      continue;
    }
    choices.push_back({certified_hosts(pem), {secret_source{secret}}});
    // As in Consul, a host that two certificates name gets neither.
    for (const auto& host : choices.back().hosts)
      if (!claimed.insert(host).second)
        fallback.hosts.insert(host);
  }
  choices.insert(choices.begin(), std::move(fallback));
  return choices;
}

} // namespace praetor::http::xds
