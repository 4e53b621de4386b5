#include "http/auth/jwt_check.hpp"

#include "http/auth/jwt_signature.hpp"
#include "http/json/base64.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "protocol/model/filter/filter_text.hpp"

#include <utility>

namespace praetor::http {
namespace {

namespace bj = boost::json;

std::string pem_of(const bj::object& key) {
  auto bytes = [&](std::string_view name) {
    auto read = decode_base64url(text_at(key, name));
    return read ? *std::move(read) : std::string();
  };
  auto kind = text_at(key, "kty");
  if (kind == "OKP" && text_at(key, "crv") == "Ed25519")
    return ed25519_key_pem(bytes("x"));
  return kind == "RSA" ? rsa_key_pem(bytes("n"), bytes("e"))
         : kind == "EC"
             ? ec_key_pem(text_at(key, "crv"), bytes("x"), bytes("y"))
             : std::string();
}

error key_fault(std::string text) {
  return fail(errc::bad_input, std::move(text));
}

status check_key_response(const api_answer& response, const std::string& url) {
  if (!response.failure.empty())
    return key_fault(response.failure);
  if (response.status != 200)
    return key_fault(std::to_string(response.status) + " from " +
                     model::quoted(url));
  return {};
}

std::string discovery_url(std::string issuer) {
  while (issuer.ends_with('/'))
    issuer.pop_back();
  return issuer + "/.well-known/openid-configuration";
}

/// Finds the keys at the settings' URL; a provider is asked for another one.
class key_finder {
public:
  key_finder(const jwt_settings& by, cache_mode cache) : by_(by) {
    asks_provider_ = by.source == key_source::provider;
    asked_ = discovery_request(by, cache);
    if (!asks_provider_)
      asked_.url = by.url;
  }

  const api_call& asked() const { return asked_; }

  /// Turns the request into a refetch; false if it is one already.
  bool refetch() {
    return std::exchange(asked_.cache, cache_mode::refetch) !=
           cache_mode::refetch;
  }

  /// The keys, or nothing: there is another request to send.
  result<std::optional<std::vector<named_key>>> take(const api_answer& got) {
    if (asks_provider_) {
      auto document = read_discovery(by_, got);
      if (!document)
        return document.failure();
      asked_.url = text_of(*document, "jwks_uri");
      asks_provider_ = false;
      return std::optional<std::vector<named_key>>();
    }
    auto ok = check_key_response(got, asked_.url);
    auto keys = ok ? read_key_set(got.body) : ok.failure();
    if (!keys)
      return key_fault("fetching keys oidc: get keys failed: " +
                       keys.failure().text);
    return std::optional(*std::move(keys));
  }

private:
  const jwt_settings& by_;
  api_call asked_;
  bool asks_provider_ = false;
};

class jwt_check final : public credential_check {
public:
  jwt_check(jwt_settings by, std::string token, wall_ns now)
      : by_(std::move(by)), token_(std::move(token)), now_(now),
        keys_(by_, cache_mode::prefer) {}

  result<check_step> begin() override {
    // Nobody is asked because of a text that is no token.
    if (by_.source == key_source::given || !check_jwt_form(token_))
      return conclude();
    return check_step(keys_.asked());
  }

  result<check_step> on_answer(const api_answer& got) override {
    auto found = keys_.take(got);
    if (!found)
      return key_fault("error verifying token: " + found.failure().text);
    if (!*found)
      return check_step(keys_.asked());
    auto signer = signing_key_of(token_);
    by_.keys.clear();
    for (auto& [id, pem] : **found)
      if (signer.empty() || id == signer)
        by_.keys.push_back(pem);
    auto outcome = conclude();
    // The key server may have rotated its keys since they were cached.
    if (!outcome && got.is_cached && !has_valid_signature(by_, token_) &&
        keys_.refetch())
      return check_step(keys_.asked());
    if (!outcome && !got.refresh_failure.empty() &&
        !has_valid_signature(by_, token_))
      return key_fault("error verifying token: no cached key matches the "
                       "signature, and fetching keys failed: " +
                       got.refresh_failure);
    return outcome;
  }

private:
  result<check_step> conclude() const {
    auto who = check_jwt(by_, token_, now_);
    if (!who)
      return who.failure();
    return check_step(*std::move(who));
  }

  jwt_settings by_;
  std::string token_;
  wall_ns now_;
  key_finder keys_;
};

class source_check final : public credential_check {
public:
  explicit source_check(jwt_settings by)
      : by_(std::move(by)), keys_(by_, cache_mode::replace) {}

  result<check_step> begin() override { return check_step(keys_.asked()); }

  result<check_step> on_answer(const api_answer& got) override {
    auto found = keys_.take(got);
    if (!found)
      return key_fault(std::string("error checking ") +
                       (by_.source == key_source::provider ? "OIDCDiscoveryURL"
                                                           : "JWKSURL") +
                       ": " + found.failure().text);
    if (!*found)
      return check_step(keys_.asked());
    return check_step(model::acl_identity());
  }

private:
  jwt_settings by_;
  key_finder keys_;
};

} // namespace

result<std::vector<named_key>> read_key_set(std::string_view json) {
  auto set = parse_json(json);
  auto* object = set ? set->if_object() : nullptr;
  auto* keys = object ? object->if_contains("keys") : nullptr;
  if (!keys || !keys->is_array())
    return key_fault("the response is not a JSON Web Key Set");
  std::vector<named_key> out;
  for (auto& one : keys->get_array())
    if (auto* key = one.if_object())
      if (auto pem = pem_of(*key); !pem.empty())
        out.push_back({text_at(*key, "kid"), std::move(pem)});
  return out;
}

api_call discovery_request(const jwt_settings& by, cache_mode cache) {
  api_call call;
  call.url = discovery_url(by.url);
  call.authority = by.authority;
  call.cache = cache;
  return call;
}

result<bj::value> read_discovery(const jwt_settings& by,
                                 const api_answer& response) {
  if (auto ok = check_key_response(response, discovery_url(by.url)); !ok)
    return ok.failure();
  auto document = parse_json(response.body);
  if (!document || !document->is_object())
    return key_fault("the OIDC discovery document is not a JSON object");
  if (auto issuer = text_of(*document, "issuer"); issuer != by.url)
    return key_fault("oidc: issuer did not match the issuer returned by "
                     "provider, expected " +
                     model::quoted(by.url) + " got " + model::quoted(issuer));
  return document;
}

credential_check_ptr make_jwt_check(jwt_settings by, std::string token,
                                    wall_ns now) {
  return std::make_shared<jwt_check>(std::move(by), std::move(token), now);
}

credential_check_ptr make_source_check(jwt_settings by) {
  if (by.source == key_source::given)
    return nullptr;
  return std::make_shared<source_check>(std::move(by));
}

} // namespace praetor::http
