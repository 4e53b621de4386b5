#include "actors/config/tls_files.hpp"

#include "http/client/settings.hpp"

#include <algorithm>
#include <array>

namespace praetor::actors {

/// Reads each path at its first use.
struct tls_file_contents {
  std::map<std::string, result<std::string>> files;
  std::map<std::string, result<std::vector<std::string>>> directories;

  const result<std::string>& read(const std::string& path) {
    if (!files.contains(path))
      files.emplace(path, http::client::read_file(path));
    return files.at(path);
  }
  const result<std::vector<std::string>>& list(const std::string& path) {
    if (!directories.contains(path))
      directories.emplace(path, http::list_files(path));
    return directories.at(path);
  }
};

namespace {

status add_authorities(tls_file_contents& contents, const std::string& path,
                       tls_identity& into) {
  const auto& text = contents.read(path);
  if (!text)
    return bad_input("Error loading from " + path + ": " + text.failure().text);
  auto found = http::parse_certificates(*text);
  if (found.empty())
    return bad_input("Couldn't parse PEM in CA file " + path);
  for (auto& one : found)
    into.authorities.push_back(std::move(one));
  return {};
}

status read_authorities(tls_file_contents& contents,
                        const tls_protocol_settings& from, tls_identity& into) {
  if (!from.ca_file.empty())
    return add_authorities(contents, from.ca_file, into);
  if (from.ca_path.empty())
    return {};
  const auto& files = contents.list(from.ca_path);
  if (!files)
    return files.failure();
  if (files->empty())
    return bad_input("Error loading from CAPath: no CAs found");
  for (auto& one : *files)
    if (auto ok = add_authorities(contents, one, into); !ok)
      return ok;
  return {};
}

result<tls_identity> parse_tls_files(tls_file_contents& contents,
                                     const tls_protocol_settings& from,
                                     bool requests_certificate) {
  tls_identity made;
  if (!from.cert_file.empty() && !from.key_file.empty()) {
    const auto& chain = contents.read(from.cert_file);
    const auto& key = chain ? contents.read(from.key_file) : chain;
    auto own = key ? http::parse_key_pair(*chain, *key) : key.failure();
    if (!own)
      return bad_input("Failed to load cert/key pair: " + own.failure().text);
    made.own = *std::move(own);
  }
  if (auto ok = read_authorities(contents, from, made); !ok)
    return ok.failure();
  if (from.verify_incoming && made.authorities.empty())
    return bad_input("VerifyIncoming set but no CA certificates were provided");
  if (from.verify_incoming && made.own.chain.empty() && !requests_certificate)
    return bad_input(
        "VerifyIncoming requires either a Cert and Key pair in the "
        "configuration file, or auto_encrypt/auto_config be enabled");
  return made;
}

} // namespace

void pin_tls_files(tls_settings& tls) {
  auto contents = std::make_shared<tls_file_contents>();
  for (auto* protocol : {&tls.rpc, &tls.https, &tls.grpc}) {
    static_cast<void>(parse_tls_files(*contents, *protocol, true));
    protocol->contents = contents;
  }
}

result<tls_identity> read_tls_files(const tls_protocol_settings& from,
                                    bool requests_certificate) {
  auto contents = from.contents ? *from.contents : tls_file_contents();
  return parse_tls_files(contents, from, requests_certificate);
}

result<tls_identity> read_rpc_tls_files(const tls_settings& tls) {
  if (tls.enrollment.enabled) {
    // The identity has a certificate and a CA, so no file is required.
    auto files = tls.rpc;
    files.verify_incoming = false;
    return read_tls_files(files, true);
  }
  if (tls.verify_outgoing && tls.rpc.ca_file.empty() && tls.rpc.ca_path.empty())
    return bad_input("VerifyOutgoing set, and no CA certificate provided!");
  return read_tls_files(tls.rpc, tls.requests_certificate());
}

status add_signed(const signed_identity& more, tls_identity& into) {
  for (auto& one : http::parse_certificates(more.authorities))
    into.authorities.push_back(std::move(one));
  if (more.certificate.empty() || !into.own.chain.empty())
    return {};
  auto own = http::parse_key_pair(more.certificate, more.key);
  if (!own)
    return own.failure();
  into.own = *std::move(own);
  return {};
}

result<std::string> to_cipher_list(std::string_view suites) {
  struct suite {
    std::string_view name;
    std::string_view shown; // as OpenSSL calls it
  };
  constexpr std::array<suite, 12> known = {{
      {"TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", "ECDHE-RSA-AES128-GCM-SHA256"},
      {"TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
       "ECDHE-ECDSA-AES128-GCM-SHA256"},
      {"TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384", "ECDHE-RSA-AES256-GCM-SHA384"},
      {"TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
       "ECDHE-ECDSA-AES256-GCM-SHA384"},
      {"TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256", "ECDHE-RSA-AES128-SHA256"},
      {"TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256", "ECDHE-ECDSA-AES128-SHA256"},
      {"TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA", "ECDHE-RSA-AES128-SHA"},
      {"TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA", "ECDHE-ECDSA-AES128-SHA"},
      {"TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA", "ECDHE-RSA-AES256-SHA"},
      {"TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA", "ECDHE-ECDSA-AES256-SHA"},
      {"TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
       "ECDHE-RSA-CHACHA20-POLY1305"},
      {"TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
       "ECDHE-ECDSA-CHACHA20-POLY1305"},
  }};
  constexpr std::string_view blanks = " \t\r\n";
  auto first = suites.find_first_not_of(blanks);
  if (first == suites.npos)
    return std::string();
  suites = suites.substr(first, suites.find_last_not_of(blanks) - first + 1);
  std::string out;
  for (;;) {
    auto comma = suites.find(',');
    auto name = suites.substr(0, comma);
    auto found =
        std::find_if(known.begin(), known.end(),
                     [&](const suite& one) { return one.name == name; });
    if (found == known.end())
      return bad_input("unsupported cipher \"" + std::string(name) + "\"");
    out += (out.empty() ? "" : ":") + std::string(found->shown);
    if (comma == suites.npos)
      return out;
    suites.remove_prefix(comma + 1);
  }
}

} // namespace praetor::actors
