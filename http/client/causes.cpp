#include "http/client/causes.hpp"

#include "http/uri.hpp"
#include "protocol/base/public_text.hpp"
#include "protocol/model/filter/filter_text.hpp"

#include <openssl/x509_vfy.h>

#include <cstring>

namespace praetor::http::client {
namespace {

transport_fault verification_fault(CURL* handle) {
  long verified = 0;
  curl().easy_getinfo(handle, CURLINFO_SSL_VERIFYRESULT, &verified);
  switch (verified) {
  case X509_V_ERR_CERT_NOT_YET_VALID:
  case X509_V_ERR_CERT_HAS_EXPIRED:
    return transport_fault::server_expired;
  case X509_V_OK: // libcurl compares the name itself
  case X509_V_ERR_UNSPECIFIED:
    return transport_fault::server_name;
  case X509_V_ERR_INVALID_PURPOSE:
    return transport_fault::none;
  default:
    return transport_fault::server_untrusted;
  }
}

} // namespace

std::string received_alert(std::string_view detail) {
  constexpr std::string_view marker = " alert ";
  auto start = detail.find(marker);
  if (start == std::string_view::npos)
    return {};
  detail.remove_prefix(start + marker.size());
  return std::string(detail.substr(0, detail.find(',')));
}

transport_fault classify_transfer(CURL* handle, CURLcode code,
                                  const char* detail) {
  if (auto alert = received_alert(detail);
      alert == "unknown ca" || alert.find("certificate") != std::string::npos)
    return transport_fault::client_rejected;
  switch (code) {
  case CURLE_URL_MALFORMAT:
    return transport_fault::malformed_address;
  case CURLE_COULDNT_RESOLVE_HOST:
    return transport_fault::unknown_host;
  case CURLE_COULDNT_CONNECT:
  case CURLE_OPERATION_TIMEDOUT:
    return transport_fault::unreachable;
  case CURLE_PEER_FAILED_VERIFICATION:
    return verification_fault(handle);
  case CURLE_SSL_CONNECT_ERROR:
    return std::strstr(detail, "wrong version number") != nullptr
               ? transport_fault::not_tls
               : transport_fault::closed;
  case CURLE_GOT_NOTHING:
  case CURLE_RECV_ERROR:
  case CURLE_SEND_ERROR:
  case CURLE_UNSUPPORTED_PROTOCOL:
  case CURLE_WEIRD_SERVER_REPLY:
    return transport_fault::closed;
  default:
    return transport_fault::none;
  }
}

std::string cause_of_status(const settings& how, const request& sent,
                            const response& received) {
  const bool is_redirect = received.status / 100 == 3;
  if (!is_redirect && (received.status < 400 || !received.body.empty()))
    return {};
  const auto path = sent.target.empty()
                        ? sent.path + sent.id
                        : sent.target.substr(0, sent.target.find('?'));
  constexpr std::string_view kv_route = "/v1/kv/";
  const auto whole_path =
      "the path " + model::quoted(without_secrets(how.path_prefix + path));
  const auto subject =
      path.starts_with(kv_route)
          ? "the key " + model::quoted(path.substr(kv_route.size()))
          : whole_path;
  if (is_redirect && !is_clean_path(path))
    return subject + R"( must not contain "//", or a segment "." or "..")";
  if (auto location = received.headers.find("location");
      location != received.headers.end())
    return whole_path + " is redirected to " +
           model::quoted(without_secrets(location->second));
  if (received.status == 400 && has_unprintable(path))
    return subject + " contains an unprintable character";
  if (received.status == 404)
    return whole_path + " was not found";
  return "the server gave no reason for rejecting " + whole_path;
}

} // namespace praetor::http::client
