#include "http/auth/jwt_signature.hpp"
#include "http/pki/agent_certificates.hpp"
#include "http/pki/mesh_certificates.hpp"

#include <doctest/doctest.h>

#include <openssl/ui.h>

namespace encrypted_pem_test {

using namespace praetor::http;

std::string encrypted(const std::string& type) {
  return "-----BEGIN " + type + "-----\nProc-Type: 4,ENCRYPTED\n" +
         "DEK-Info: AES-128-CBC," + std::string(32, '0') + "\n\n" +
         std::string(64, 'A') + "\n-----END " + type + "-----\n";
}

TEST_CASE("encrypted PEM is rejected without a password prompt") {
  const auto* original = UI_get_default_method();
  auto* terminal = UI_create_method("test");
  UI_method_set_opener(terminal, [](UI*) {
    FAIL_CHECK("OpenSSL prompts for a password");
    return 0;
  });
  UI_set_default_method(terminal);
  CHECK(!is_public_key(encrypted("PUBLIC KEY")));
  CHECK(!sign_rs256_jwt("{}", encrypted("RSA PRIVATE KEY")));
  CHECK(!requested_key(encrypted("CERTIFICATE REQUEST")));
  root_request root{{}, "0a6cee96-db57-7716-99c7-d5a5dd8fddea", 7, 1, nullptr};
  root.settings.private_key = encrypted("EC PRIVATE KEY");
  CHECK(!issue_root(root));
  UI_set_default_method(original);
  UI_destroy_method(terminal);
}

} // namespace encrypted_pem_test
