// Certificates are resources of their own, so that a new one drops no
// connection.

#include "http/xds/envoy/core.hpp"
#include "http/xds/envoy/gateway.hpp"
#include "http/xds/envoy/tls.hpp"
#include "http/xds/plan.hpp"

namespace praetor::http::xds {

using protobuf::message;

namespace {

message secret_named(const std::string& name) {
  return message()
      .string(envoy::sds_secret_config::name, name)
      .embed(envoy::sds_secret_config::sds_config, same_stream());
}

// A CommonTlsContext with its TlsParameters.
message context_with(const tls_rules& rules) {
  if (rules == tls_rules{})
    return {};
  message parameters;
  parameters
      .varint(envoy::tls_parameters::tls_minimum_protocol_version,
              static_cast<unsigned>(rules.min))
      .varint(envoy::tls_parameters::tls_maximum_protocol_version,
              static_cast<unsigned>(rules.max));
  for (auto& cipher : rules.ciphers)
    parameters.string(envoy::tls_parameters::cipher_suites, cipher);
  for (auto& curve : rules.curves)
    parameters.string(envoy::tls_parameters::ecdh_curves, curve);
  return message().embed(envoy::common_tls_context::tls_params, parameters);
}

// The field of a CommonTlsContext that checks the CA and the subject's names.
message validation_by(const std::string& roots, const message& names) {
  return message().embed(
      envoy::common_tls_context::combined_validation_context,
      message()
          .embed(envoy::combined_validation_context::default_validation_context,
                 names)
          .embed(envoy::combined_validation_context::
                     validation_context_sds_secret_config,
                 secret_named(roots)));
}

} // namespace

message subject_named(unsigned kind, const std::string& name) {
  return message()
      .varint(envoy::subject_alt_name_matcher::san_type, kind)
      .embed(envoy::subject_alt_name_matcher::matcher,
             message().string(envoy::string_matcher::exact, name));
}

message tls_socket(const char* context, const message& how) {
  return message()
      .string(envoy::transport_socket::name, "envoy.transport_sockets.tls")
      .any(envoy::transport_socket::typed_config,
           type_name("transport_sockets.tls.v3." + std::string(context)), how);
}

void add_roots(plan& to, const authority& trust) {
  auto roots = message().embed(
      envoy::certificate_validation_context::trusted_ca,
      message().string(envoy::data_source::inline_string, trust.certificates));
  to.add(kind::secret, own_roots,
         message()
             .string(envoy::secret::name, own_roots)
             .embed(envoy::secret::validation_context, roots));
}

void add_certificate(plan& to, const std::string& name, const identity& own) {
  auto pair =
      message()
          .embed(envoy::tls_certificate::certificate_chain,
                 message().string(envoy::data_source::inline_string,
                                  own.certificate))
          .embed(envoy::tls_certificate::private_key,
                 message().string(envoy::data_source::inline_string, own.key));
  to.add(kind::secret, name,
         message()
             .string(envoy::secret::name, name)
             .embed(envoy::secret::tls_certificate, pair));
}

message mutual_tls_server(plan& to, const std::string& certificate,
                          const client_rules& clients) {
  auto common =
      context_with(to.safeguards.incoming)
          .embed(envoy::common_tls_context::tls_certificate_sds_secret_configs,
                 secret_named(certificate));
  if (clients.uri.how == text_pattern::form::any) {
    common.embed(
        envoy::common_tls_context::validation_context_sds_secret_config,
        secret_named(clients.roots));
  } else {
    auto uri = message()
                   .varint(envoy::subject_alt_name_matcher::san_type,
                           envoy::san_type::uri)
                   .embed(envoy::subject_alt_name_matcher::matcher,
                          matcher(clients.uri));
    common.merge(validation_by(
        clients.roots, message().embed(envoy::certificate_validation_context::
                                           match_typed_subject_alt_names,
                                       uri)));
  }
  to.listener_guard += common.bytes();
  return tls_socket(
      "DownstreamTlsContext",
      message()
          .embed(envoy::downstream_tls_context::common_tls_context, common)
          .wrapper(envoy::downstream_tls_context::require_client_certificate,
                   1));
}

message public_tls_server(const tls_rules& rules, std::string_view protocol,
                          const message& certificates) {
  auto common = context_with(rules).merge(certificates);
  if (is_http2(protocol))
    common.string(envoy::common_tls_context::alpn_protocols, "h2");
  if (has_requests(protocol))
    common.string(envoy::common_tls_context::alpn_protocols, "http/1.1");
  return tls_socket(
      "DownstreamTlsContext",
      message().embed(envoy::downstream_tls_context::common_tls_context,
                      common));
}

message mutual_tls_client(const tls_rules& rules, const std::string& sni,
                          const std::vector<std::string>& uris,
                          const std::string& roots,
                          const std::string& certificate) {
  PRAETOR_ASSERT(!uris.empty());
  message named;
  for (auto& one : uris)
    named.embed(
        envoy::certificate_validation_context::match_typed_subject_alt_names,
        subject_named(envoy::san_type::uri, one));
  auto common =
      context_with(rules)
          .embed(envoy::common_tls_context::tls_certificate_sds_secret_configs,
                 secret_named(certificate))
          .merge(validation_by(roots, named));
  return tls_socket(
      "UpstreamTlsContext",
      message()
          .embed(envoy::upstream_tls_context::common_tls_context, common)
          .string(envoy::upstream_tls_context::sni, sni));
}

message outside_tls_client(const model::gateway_link& link) {
  auto file = [](const std::string& path) {
    return message().string(envoy::data_source::filename, path);
  };
  auto& sni = link.sni;
  auto trusted = message().embed(
      envoy::certificate_validation_context::trusted_ca, file(link.ca_file));
  if (!sni.empty())
    for (auto type : {envoy::san_type::dns, envoy::san_type::uri,
                      envoy::san_type::ip_address})
      trusted.embed(
          envoy::certificate_validation_context::match_typed_subject_alt_names,
          subject_named(type, sni));
  auto common =
      message().embed(envoy::common_tls_context::validation_context, trusted);
  if (!link.cert_file.empty())
    common.embed(
        envoy::common_tls_context::tls_certificates,
        message()
            .embed(envoy::tls_certificate::certificate_chain,
                   file(link.cert_file))
            .embed(envoy::tls_certificate::private_key, file(link.key_file)));
  return tls_socket(
      "UpstreamTlsContext",
      message()
          .embed(envoy::upstream_tls_context::common_tls_context, common)
          .string(envoy::upstream_tls_context::sni, sni));
}

} // namespace praetor::http::xds
