#include "actors/config/tls_check.hpp"

#include "actors/config/tls_files.hpp"
#include "http/pki/agent_certificates.hpp"
#include "http/pki/host_certificates.hpp"
#include "protocol/base/wall_time.hpp"

#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <algorithm>

namespace praetor::actors {
namespace {

using certificate_path = std::vector<http::certificate_ptr>;

// Returns the path from the agent's certificate to a CA, ignoring all dates.
result<certificate_path> find_certificate_path(const tls_identity& files) {
  const std::unique_ptr<X509_STORE, decltype(&X509_STORE_free)> store(
      X509_STORE_new(), X509_STORE_free);
  auto free_stack = [](STACK_OF(X509) * stack) { sk_X509_free(stack); };
  const std::unique_ptr<STACK_OF(X509), decltype(free_stack)> presented(
      sk_X509_new_null());
  const std::unique_ptr<X509_STORE_CTX, decltype(&X509_STORE_CTX_free)> context(
      X509_STORE_CTX_new(), X509_STORE_CTX_free);
  if (!store || !presented || !context)
    return fail(errc::unavailable, "out of memory");
  for (const auto& ca : files.authorities)
    X509_STORE_add_cert(store.get(), ca.get());
  for (const auto& certificate : files.own.chain)
    sk_X509_push(presented.get(), certificate.get());
  X509_STORE_set_flags(store.get(),
                       X509_V_FLAG_PARTIAL_CHAIN | X509_V_FLAG_NO_CHECK_TIME);
  if (X509_STORE_CTX_init(context.get(), store.get(),
                          files.own.chain.front().get(),
                          presented.get()) != 1 ||
      X509_verify_cert(context.get()) != 1)
    return bad_input(
        X509_verify_cert_error_string(X509_STORE_CTX_get_error(context.get())));
  certificate_path path;
  auto* chain = X509_STORE_CTX_get0_chain(context.get());
  for (int i = 0; i < sk_X509_num(chain); ++i) {
    X509_up_ref(sk_X509_value(chain, i));
    path.emplace_back(sk_X509_value(chain, i));
  }
  return path;
}

// Checks the files of one protocol.
class certificate_checker {
public:
  using kind = certificate_problem::kind;

  certificate_checker(const char* protocol,
                      const tls_protocol_settings& settings,
                      certificate_check& out)
      : protocol_(protocol), cert_file_(settings.cert_file),
        ca_file_(settings.ca_file.empty() ? settings.ca_path
                                          : settings.ca_file),
        out_(&out) {
    if (auto files = read_tls_files(settings, true))
      files_ = *std::move(files);
  }

  void check_rpc(const agent_config& config) {
    const auto& tls = config.tls;
    // Without verification, these files may be meant for HTTPS only.
    if (!tls.verify_outgoing && !tls.rpc.verify_incoming &&
        !tls.issues_certificates() && !tls.requests_certificate())
      return;
    if (files_.own.chain.empty()) {
      check_bundle_expiry();
      return;
    }
    // Servers may trust other CAs than a client agent, or not verify it.
    check_chain(config.server && tls.verify_outgoing);
    if (config.server) {
      check_server_name(config);
      check_server_usage();
    }
    if ((!config.server || tls.rpc.verify_incoming) &&
        X509_check_purpose(leaf(), X509_PURPOSE_SSL_CLIENT, 0) != 1)
      add(kind::client_usage, "lacks the key usage of a TLS client "
                              "(clientAuth)")
          .is_certain = config.server;
    check_dates();
  }

  // The CA of a listener verifies its clients. It need not have signed the
  // listener's certificate, and the names that clients use are unknown.
  void check_listener(bool verifies_clients) {
    if (!files_.own.chain.empty()) {
      check_server_usage();
      check_dates();
      if (auto path = find_certificate_path(files_))
        check_issuer_dates(*path);
    }
    if (verifies_clients)
      check_bundle_expiry();
  }

private:
  [[nodiscard]] X509* leaf() const { return files_.own.chain.front().get(); }

  certificate_problem& add(kind type, const std::string& predicate) {
    return out_->problems.emplace_back(
        certificate_problem{.type = type,
                            .protocol = protocol_,
                            .text = "the " + protocol_ + " certificate " +
                                    cert_file_ + " " + predicate});
  }

  void check_chain(bool is_certain) {
    if (files_.authorities.empty())
      return;
    auto path = find_certificate_path(files_);
    if (path && is_certain) {
      for (const auto& certificate : *path)
        out_->chain_pins.push_back(http::pin_of(*certificate));
      for (const auto& ca : files_.authorities)
        out_->trusted_pins.push_back(http::pin_of(*ca));
    }
    if (path) {
      check_issuer_dates(*path);
      return;
    }
    add(kind::chain,
        "does not chain to a CA in " + ca_file_ + ": " + path.failure().text)
        .is_certain = is_certain;
    check_bundle_expiry();
  }

  [[nodiscard]] bool has_name(const std::string& name) const {
    return X509_check_host(leaf(), name.data(), name.size(), 0, nullptr) == 1;
  }

  void check_server_name(const agent_config& config) {
    auto suffix = "." + config.domain;
    if (suffix.ends_with('.'))
      suffix.pop_back();
    auto name = "server." + config.datacenter + suffix;
    auto lacks = "lacks the DNS name " + name;
    if (http::is_of_client_agent(*leaf()))
      add(kind::server_name, "was issued for a client agent");
    if (!config.tls.verify_server_hostname)
      return;
    if (!http::is_of_server(*leaf(), suffix))
      add(kind::server_name, lacks + ", which verify_server_hostname requires");
    if (!has_name(name)) // praetor's agents accept any datacenter
      add(kind::datacenter_name, lacks).is_certain = false;
    if (config.connect.enable_mesh_gateway_wan_federation &&
        !config.node_name.empty() && !has_name(config.node_name + "." + name))
      add(kind::gateway_name, "lacks the DNS name " + config.node_name + "." +
                                  name + ", which mesh gateways require")
          .is_certain = false;
  }

  void check_server_usage() {
    if (X509_check_purpose(leaf(), X509_PURPOSE_SSL_SERVER, 0) != 1)
      add(kind::server_usage,
          "lacks the key usage of a TLS server (serverAuth)");
  }

  void check_start(const char* predicate, std::int64_t start) {
    // A new certificate may come from a host whose clock is slightly ahead.
    constexpr std::int64_t skew_seconds_max = 60;
    add(kind::not_yet_valid, predicate + format_time(start)).until =
        start - skew_seconds_max;
  }

  void check_dates() {
    auto dates = http::validity_of(*leaf());
    check_start("is not valid before ", dates.after);
    add(kind::expired, "expired at " + format_time(dates.before)).from =
        dates.before;
  }

  void check_issuer_dates(const certificate_path& path) {
    for (std::size_t i = 1; i < path.size(); ++i) {
      auto dates = http::validity_of(*path[i]);
      bool is_in_bundle = false;
      // A CA that was renewed with the same key may be listed twice.
      for (const auto& ca : files_.authorities) {
        if (X509_subject_name_cmp(ca.get(), path[i].get()) != 0 ||
            X509_PUBKEY_eq(X509_get_X509_PUBKEY(ca.get()),
                           X509_get_X509_PUBKEY(path[i].get())) != 1)
          continue;
        is_in_bundle = true;
        dates.after = std::min(dates.after, http::validity_of(*ca).after);
        dates.before = std::max(dates.before, http::validity_of(*ca).before);
      }
      check_start("has a CA that is not valid before ", dates.after);
      note_ca_expiry(dates.before, is_in_bundle ? ca_file_ : cert_file_);
    }
  }

  // The peers' CA is unknown, and a bundle may still list a retired one.
  void check_bundle_expiry() {
    std::int64_t last = 0;
    for (const auto& ca : files_.authorities)
      last = std::max(last, http::validity_of(*ca).before);
    if (last > 0)
      note_ca_expiry(last, ca_file_);
  }

  void note_ca_expiry(std::int64_t expiry, const std::string& file) {
    out_->problems.push_back({.type = kind::ca_expired,
                              .protocol = protocol_,
                              .text = "the CA certificate in " + file +
                                      " expired at " + format_time(expiry),
                              .from = expiry});
    if (out_->ca_expiry == 0 || expiry < out_->ca_expiry) {
      out_->ca_expiry = expiry;
      out_->ca_file = file;
    }
  }

  std::string protocol_;
  std::string cert_file_;
  std::string ca_file_;
  tls_identity files_;
  certificate_check* out_;
};

} // namespace

std::vector<certificate_problem> certificate_check::at(std::int64_t now) const {
  auto current = problems;
  std::erase_if(current, [now](const auto& problem) {
    return now < problem.from || now >= problem.until;
  });
  return current;
}

status certificate_check::may_replace(const certificate_check& previous,
                                      std::int64_t now) const {
  auto known = previous.at(now);
  for (const auto& problem : at(now))
    if (std::ranges::none_of(known, [&](const auto& other) {
          return other.type == problem.type &&
                 other.protocol == problem.protocol &&
                 (other.is_certain || !problem.is_certain);
        }))
      return bad_input(problem.text);
  return {};
}

certificate_check check_certificates(const agent_config& config) {
  certificate_check check;
  const auto& tls = config.tls;
  if (!tls.enrollment.enabled && !tls.enrollment.is_applied)
    certificate_checker("RPC", tls.rpc, check).check_rpc(config);
  if (config.ports.https > 0)
    certificate_checker("HTTPS", tls.https, check)
        .check_listener(tls.https.verify_incoming);
  if (config.ports.grpc_tls > 0)
    certificate_checker("gRPC", tls.grpc, check)
        .check_listener(tls.grpc.verify_incoming);
  if (!check.problems.empty()) // otherwise OpenSSL may stay uninitialized
    ERR_clear_error();
  return check;
}

} // namespace praetor::actors
