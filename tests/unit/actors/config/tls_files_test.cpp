#include "actors/config/tls_files.hpp"

#include "tests/support/certificates.hpp"
#include "tests/support/scratch.hpp"

#include <doctest/doctest.h>

#include <filesystem>

namespace praetor::actors {
namespace tls_files_test {

using tests::make_authority;
using tests::make_certificate;
using tests::scratch;

std::string failure_of(const tls_settings& from) {
  auto read = read_rpc_tls_files(from);
  return read ? "" : read.failure().text;
}

std::string pair_failure(const std::string& certificates,
                         const std::string& key) {
  auto done = http::parse_key_pair(certificates, key);
  return done ? "" : done.failure().text;
}

TEST_CASE("a certificate, its key and those who vouch for it are read") {
  scratch home;
  auto authority = make_authority();
  auto own = make_certificate(authority, "x.test");
  tls_settings from;
  from.rpc.cert_file =
      home.write("own.pem", own.certificate + authority.certificate);
  from.rpc.key_file = home.write("own.key", own.key);
  from.rpc.ca_file = home.write("ca.pem", authority.certificate);
  from.rpc.verify_incoming = true;
  auto read = read_rpc_tls_files(from);
  REQUIRE(read);
  CHECK(read->own.chain.size() == 2);
  CHECK(read->own.key != nullptr);
  CHECK(read->authorities.size() == 1);
}

TEST_CASE("a folder of authorities is read with the folders in it") {
  scratch home;
  home.write("ca/one.pem", make_authority().certificate);
  home.write("ca/more/two.pem",
             make_authority().certificate + make_authority().certificate);
  tls_settings from;
  from.rpc.ca_path = home.path("ca");
  auto read = read_rpc_tls_files(from);
  REQUIRE(read);
  CHECK(read->authorities.size() == 3);
  from.rpc.ca_path = home.path("none");
  CHECK(failure_of(from) ==
        "lstat " + from.rpc.ca_path + ": no such file or directory");
  std::filesystem::create_directory(from.rpc.ca_path);
  CHECK(failure_of(from) == "Error loading from CAPath: no CAs found");
}

TEST_CASE("files that are missing or no certificates are named") {
  scratch home;
  tls_settings from;
  from.rpc.ca_file = home.path("none");
  CHECK(failure_of(from) == "Error loading from " + from.rpc.ca_file +
                                ": open " + from.rpc.ca_file +
                                ": no such file or directory");
  from.rpc.ca_file = home.path();
  CHECK(failure_of(from) == "Error loading from " + home.path() + ": read " +
                                home.path() + ": is a directory");
  from.rpc.ca_file = home.write("junk", "junk\n");
  CHECK(failure_of(from) ==
        "Couldn't parse PEM in CA file " + from.rpc.ca_file);
  from = {};
  from.rpc.cert_file = home.path("junk");
  CHECK(failure_of(from) == ""); // without its key it is not asked for
  from.rpc.key_file = home.path("none");
  CHECK(failure_of(from) == "Failed to load cert/key pair: open " +
                                from.rpc.key_file +
                                ": no such file or directory");
}

TEST_CASE("a key that is not the certificate's is refused") {
  auto authority = make_authority();
  auto own = make_certificate(authority, "x.test");
  CHECK(pair_failure(own.certificate, own.key) == "");
  CHECK(pair_failure(own.certificate, authority.key) ==
        "tls: private key does not match public key");
  CHECK(pair_failure(own.certificate, own.certificate) ==
        "tls: found a certificate rather than a key in the PEM for the "
        "private key");
  CHECK(pair_failure(own.key, own.key) ==
        "tls: failed to find certificate PEM data in certificate input, but "
        "did find a private key; PEM inputs may have been switched");
  CHECK(pair_failure("junk", "junk") ==
        "tls: failed to find any PEM data in certificate input");
  CHECK(pair_failure(own.certificate, "junk") ==
        "tls: failed to find any PEM data in key input");
}

TEST_CASE("verifying others wants authorities, and a certificate of one's "
          "own") {
  scratch home;
  tls_settings from;
  from.verify_outgoing = true;
  CHECK(failure_of(from) ==
        "VerifyOutgoing set, and no CA certificate provided!");
  from = {};
  from.rpc.verify_incoming = true;
  CHECK(failure_of(from) ==
        "VerifyIncoming set but no CA certificates were provided");
  from.rpc.ca_file = home.write("ca.pem", make_authority().certificate);
  CHECK(failure_of(from) ==
        "VerifyIncoming requires either a Cert and Key pair in the "
        "configuration file, or auto_encrypt/auto_config be enabled");
}

TEST_CASE("cipher suites are named as Go names them") {
  CHECK(*to_cipher_list(" ") == "");
  CHECK(*to_cipher_list(" TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,"
                        "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA ") ==
        "ECDHE-RSA-AES128-GCM-SHA256:ECDHE-ECDSA-AES256-SHA");
  CHECK(to_cipher_list("TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256, A")
            .failure()
            .text == "unsupported cipher \" A\"");
  CHECK(to_cipher_list(",").failure().text == "unsupported cipher \"\"");
}

} // namespace tls_files_test
} // namespace praetor::actors
