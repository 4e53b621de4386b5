#include "http/pki/leaf_csr.hpp"

#include "http/pki/maker.hpp"
#include "http/uri.hpp"
#include "protocol/model/peering/mesh_peers.hpp"

#include <openssl/err.h>
#include <openssl/x509v3.h>

namespace praetor::http {
namespace {

// Empty unless the request has exactly one name, which is a URI.
std::string sole_csr_uri(X509_REQ& request) {
  auto* extensions = X509_REQ_get_extensions(&request);
  const std::unique_ptr<GENERAL_NAMES, decltype(&GENERAL_NAMES_free)> names(
      static_cast<GENERAL_NAMES*>(
          X509V3_get_d2i(extensions, NID_subject_alt_name, nullptr, nullptr)),
      &GENERAL_NAMES_free);
  sk_X509_EXTENSION_pop_free(extensions, X509_EXTENSION_free);
  if (!names || sk_GENERAL_NAME_num(names.get()) != 1)
    return {};
  int type = 0;
  const void* value =
      GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(names.get(), 0), &type);
  if (type != GEN_URI)
    return {};
  const auto* uri = static_cast<const ASN1_STRING*>(value);
  const auto* bytes = ASN1_STRING_get0_data(uri);
  return {bytes, bytes + ASN1_STRING_length(uri)};
}

std::string service_of_spiffe_id(std::string_view uri) {
  auto slash = uri.rfind('/');
  if (!uri.starts_with("spiffe://") || has_unprintable(uri))
    return {};
  if (uri.substr(0, slash).ends_with("/gateway/mesh/dc"))
    return model::mesh_gateway_leaf;
  return std::string(
      uri.substr(0, slash).ends_with("/svc") ? uri.substr(slash + 1) : "");
}

result<leaf_csr> describe_leaf_csr(X509_REQ& request) {
  constexpr int security_bits_min = 112; // RSA with 2048 bits
  const auto* key = X509_REQ_get0_pubkey(&request);
  if (!key || EVP_PKEY_get_security_bits(key) < security_bits_min)
    return bad_input("the key of the CSR is too weak; use P-256, or RSA with "
                     "at least 2048 bits");
  auto uri = percent_decode(sole_csr_uri(request)).value_or("");
  auto service = service_of_spiffe_id(uri);
  if (service.empty())
    return bad_input("the CSR must have exactly one subject alternative name: "
                     "the SPIFFE ID of a service or a mesh gateway");
  return leaf_csr{to_pem(&request), std::move(uri), std::move(service)};
}

} // namespace

result<leaf_csr> read_leaf_csr(const std::string& pem) {
  const auto request = parse_signing_request(pem);
  auto csr = request ? describe_leaf_csr(*request)
                     : bad_input("the CSR is not a PEM certificate request");
  ERR_clear_error();
  return csr;
}

} // namespace praetor::http
