#pragma once

// Verifies signatures of JSON Web Tokens (RFC 7518, section 3) by public keys
// only: tokens with a shared secret, and unsigned ones, are never valid.

#include <optional>
#include <string>
#include <string_view>

namespace praetor::http {

/// Whether it is "RS256", "ES384", "PS512", "EdDSA" or one of their kind.
bool is_signature_algorithm(std::string_view name);

/// Whether the PEM text has a public key, or a certificate with one.
bool is_public_key(const std::string& pem);

/// A public key as PEM text, from its numbers in big-endian bytes (RFC 7518,
/// section 6): modulus and exponent of RSA, or the point on the curve "P-256",
/// "P-384" or "P-521". Empty if there is no such key.
std::string rsa_key_pem(std::string_view modulus, std::string_view exponent);
std::string ec_key_pem(const std::string& curve, std::string_view x,
                       std::string_view y);

/// An Ed25519 public key (RFC 8037) as PEM text; empty if it is invalid.
std::string ed25519_key_pem(std::string_view bytes);

/// Whether the owner of that key has signed the text by this algorithm. False
/// if the algorithm needs another kind of key.
bool verify_signature(const std::string& pem, std::string_view algorithm,
                      std::string_view text, std::string_view signature);

/// Returns a signed JWT, or nothing if the key is not a private RSA key.
std::optional<std::string> sign_rs256_jwt(std::string_view claims_json,
                                          const std::string& key_pem);

} // namespace praetor::http
