#include "http/auth/jwt.hpp"

#include "http/auth/jwt_signature.hpp"
#include "http/auth/method_config.hpp"
#include "http/json/base64.hpp"
#include "http/json/read.hpp"
#include "http/pki/certificates.hpp"
#include "protocol/model/filter/filter_text.hpp"
#include "protocol/model/query.hpp"

#include <algorithm>
#include <cmath>
#include <set>

namespace praetor::http {
namespace {

namespace bj = boost::json;
using namespace std::chrono_literals;

constexpr span default_leeway = 150s;
constexpr span default_skew = 60s;

error refuse(std::string text) {
  return fail(errc::bad_input, std::move(text));
}

// -- configuration ------------------------------------------------------------

// A single string counts as a list of one.
std::vector<std::string> texts(const bj::value& from) {
  std::vector<std::string> out;
  if (auto* one = from.if_string())
    out.emplace_back(*one);
  if (auto* all = from.if_array())
    for (auto& one : *all)
      if (auto* text = one.if_string())
        out.emplace_back(*text);
  return out;
}

std::map<std::string, std::string> text_map(const bj::value& from) {
  std::map<std::string, std::string> out;
  if (auto* all = from.if_object())
    for (auto& [key, one] : *all)
      if (auto* text = one.if_string())
        out[std::string(key)] = std::string(*text);
  return out;
}

class config_reader {
public:
  result<jwt_settings> read(std::string_view text) {
    auto ok = read_method_config(
        text, [&](std::string_view name, const bj::value& value) {
          return take(name, value);
        });
    if (!ok)
      return ok.failure();
    if (auto fault = fault_of_sources(); !fault.empty())
      return refuse(fault);
    for (std::size_t i = 0; i < out_.keys.size(); ++i)
      if (!is_public_key(out_.keys[i]))
        return refuse("error parsing public key JWTValidationPubKeys[" +
                      std::to_string(i) +
                      "]: data does not contain any valid RSA, ECDSA, or "
                      "ED25519 public keys");
    for (auto& one : out_.algorithms)
      if (!is_signature_algorithm(one))
        return refuse("Invalid supported algorithm: " + one);
    for (auto& [all, name] :
         {std::pair{&out_.claims, "ClaimMappings"},
          std::pair{&out_.list_claims, "ListClaimMappings"}}) {
      std::set<std::string> seen;
      for (auto& [claim, target] : *all)
        if (!seen.insert(target).second)
          return refuse(std::string(name) +
                        " contains multiple mappings for key " +
                        model::quoted(target));
    }
    return std::move(out_);
  }

private:
  std::optional<std::string> take(std::string_view name,
                                  const bj::value& value) {
    auto is = [&](std::string_view known) {
      return model::equal_folded(name, known);
    };
    for (auto& [known, place] : {std::pair{"BoundIssuer", &out_.issuer},
                                 {"JWKSURL", &set_url_},
                                 {"JWKSCACert", &set_authority_},
                                 {"OIDCDiscoveryURL", &provider_url_},
                                 {"OIDCDiscoveryCACert", &provider_authority_}})
      if (is(known)) {
        *place = scalar_text(value).value_or("");
        return "";
      }
    for (auto& [known, place] :
         {std::pair{"ExpirationLeeway", &out_.expiration_leeway},
          {"NotBeforeLeeway", &out_.not_before_leeway},
          {"ClockSkewLeeway", &out_.skew_leeway}})
      if (is(known))
        return take_time(value, known, *place);
    if (is("JWTValidationPubKeys"))
      out_.keys = texts(value);
    else if (is("JWTSupportedAlgs"))
      out_.algorithms = texts(value);
    else if (is("BoundAudiences"))
      out_.audiences = texts(value);
    else if (is("ClaimMappings"))
      out_.claims = text_map(value);
    else if (is("ListClaimMappings"))
      out_.list_claims = text_map(value);
    else if (!is_oidc_setting(name) || !is_zero_value(value))
      return std::nullopt;
    return "";
  }

  static std::string take_time(const bj::value& value, const char* name,
                               span& out) {
    auto* text = value.if_string();
    if (!text) {
      out = span{whole_number(value)};
      return {};
    }
    char* end = nullptr;
    std::string digits(*text);
    out = span{std::strtoll(digits.c_str(), &end, 10)};
    if (!digits.empty() && *end == '\0')
      return {};
    return std::string("cannot parse '") + name +
           "' as int: strconv.ParseInt: parsing " + model::quoted(digits) +
           ": invalid syntax";
  }

  std::string fault_of_sources() {
    auto sources = (out_.keys.empty() ? 0 : 1) + (set_url_.empty() ? 0 : 1) +
                   (provider_url_.empty() ? 0 : 1);
    if (sources != 1)
      return "exactly one of 'JWTValidationPubKeys', 'JWKSURL', or "
             "'OIDCDiscoveryURL' must be set for type \"jwt\"";
    for (auto& [source, name, url, authority] :
         {std::tuple{key_source::key_set, std::string("JWKS"), &set_url_,
                     &set_authority_},
          std::tuple{key_source::provider, std::string("OIDCDiscovery"),
                     &provider_url_, &provider_authority_}}) {
      if (url->empty() && !authority->empty())
        return "'" + name + "CACert' should not be set unless '" + name +
               "URL' is set";
      if (url->empty())
        continue;
      if (!authority->empty() && parse_certificates(*authority).empty())
        return "error checking " + name +
               "CACert: could not parse CA PEM value successfully";
      out_.source = source;
      out_.url = std::move(*url);
      out_.authority = std::move(*authority);
    }
    if (out_.source == key_source::provider && out_.algorithms.empty())
      out_.algorithms = {"RS256"};
    return {};
  }

  jwt_settings out_;
  std::string set_url_;
  std::string set_authority_;
  std::string provider_url_;
  std::string provider_authority_;
};

// -- tokens ------------------------------------------------------------------

// What Consul says of a token, by the source of the keys.
struct source_words {
  std::string malformed;
  std::string unsigned_by_any;
};

const source_words& words_of(key_source source) {
  static const source_words words[] = {
      {"error parsing token: ",
       "no known key successfully validated the token signature"},
      {"error verifying token: oidc: malformed jwt: ",
       "error verifying token: failed to verify id token signature"},
      {"error validating signature: oidc: malformed jwt: ",
       "error validating signature: failed to verify signature: failed to "
       "verify id token signature"}};
  return words[static_cast<std::size_t>(source)];
}

struct parsed_token {
  std::string signed_text;
  std::string signature;
  std::string algorithm;
  std::string key; // the id of the one that has signed
  bj::value claims;
};

result<parsed_token> parse_token(std::string_view text) {
  if (text.size() > jwt_bytes_max)
    return fail(errc::too_large, "the JWT has " + std::to_string(text.size()) +
                                     " bytes; the limit is " +
                                     std::to_string(jwt_bytes_max));
  auto first = text.find('.');
  auto second = first == text.npos ? text.npos : text.find('.', first + 1);
  if (second == text.npos || text.find('.', second + 1) != text.npos)
    return refuse("square/go-jose: compact JWS format must have three parts");
  auto head = decode_base64url(text.substr(0, first));
  auto body = decode_base64url(text.substr(first + 1, second - first - 1));
  auto signature = decode_base64url(text.substr(second + 1));
  for (auto* part : {&head, &body, &signature})
    if (!*part)
      return refuse(part->failure().text);
  auto header = parse_json(*head);
  auto claims = parse_json(*body);
  if (!header || !header->is_object())
    return refuse("the JWT header is not a JSON object");
  if (!claims || !claims->is_object())
    return refuse("the JWT claims are not a JSON object");
  parsed_token out;
  out.signed_text = text.substr(0, second);
  out.signature = *std::move(signature);
  for (auto& [name, place] :
       {std::pair{"alg", &out.algorithm}, {"kid", &out.key}})
    if (auto* found = header->get_object().if_contains(name))
      if (auto* text = found->if_string())
        *place = *text;
  out.claims = *std::move(claims);
  return out;
}

bool is_signed(const jwt_settings& by, const parsed_token& token) {
  auto& allowed = by.algorithms;
  if (!allowed.empty() && std::find(allowed.begin(), allowed.end(),
                                    token.algorithm) == allowed.end())
    return false;
  return std::any_of(by.keys.begin(), by.keys.end(), [&](auto& key) {
    return verify_signature(key, token.algorithm, token.signed_text,
                            token.signature);
  });
}

// Seconds since 1970 as nanoseconds; 0 when the claim is not there.
wall_ns time_claim(const bj::value& claims, const char* name) {
  constexpr double seconds_max = 9e9;
  auto* found = claims.get_object().if_contains(name);
  if (!found || !found->is_number())
    return 0;
  auto seconds = found->to_number<double>();
  if (!(std::abs(seconds) <= seconds_max))
    return 0;
  return static_cast<wall_ns>(seconds) * 1'000'000'000;
}

// Sums of a claim and a configured leeway may exceed 64 bits.
using wide_ns = __int128_t;

wide_ns leeway(span given, span usual) {
  if (given == span{})
    return usual.count();
  return std::max(given, span{}).count();
}

// Returns the fault of the token's times, or nothing. Missing times are derived
// from the others.
std::string time_fault(const jwt_settings& by, const bj::value& claims,
                       wall_ns now) {
  constexpr const char* failed = "square/go-jose/jwt: validation failed, ";
  wide_ns issued = time_claim(claims, "iat");
  wide_ns begins = time_claim(claims, "nbf");
  wide_ns ends = time_claim(claims, "exp");
  if (issued == 0 && begins == 0 && ends == 0)
    return "no issue time, notbefore, or expiration time encoded in token";
  if (ends == 0)
    ends =
        std::max(issued, begins) + leeway(by.expiration_leeway, default_leeway);
  if (begins == 0)
    begins = issued != 0 ? issued
                         : ends - leeway(by.not_before_leeway, default_leeway);
  auto skew = leeway(by.skew_leeway, default_skew);
  std::string invalid = "error validating claims: ";
  if (now + skew < begins)
    return invalid + failed + "token not valid yet (nbf)";
  if (now - skew > ends)
    return invalid + failed + "token is expired (exp)";
  if (now + skew < issued)
    return invalid + "square/go-jose/jwt: validation field, token issued in "
                     "the future (iat)";
  return {};
}

std::string party_fault(const jwt_settings& by, const bj::value& claims) {
  auto& all = claims.get_object();
  auto* issuer = all.if_contains("iss");
  auto issuers = issuer ? texts(*issuer) : std::vector<std::string>();
  std::string invalid = "error validating claims: ";
  // A provider vouches for its own tokens alone, whatever BoundIssuer says.
  bool by_provider = by.source == key_source::provider;
  if (by_provider && (issuers.empty() || issuers.front() != by.url))
    return "error validating signature: oidc: id token issued by a different "
           "provider, expected " +
           model::quoted(by.url) + " got " +
           model::quoted(issuers.empty() ? "" : issuers.front());
  if (!by_provider && !by.issuer.empty() &&
      (issuers.empty() || issuers.front() != by.issuer))
    return invalid + "square/go-jose/jwt: validation failed, invalid issuer "
                     "claim (iss)";
  auto* meant = all.if_contains("aud");
  auto audiences = meant ? texts(*meant) : std::vector<std::string>();
  if (by.audiences.empty())
    return audiences.empty() || by_provider
               ? std::string()
               : invalid + "audience claim found in JWT but no audiences are "
                           "bound";
  bool is_ours =
      std::any_of(audiences.begin(), audiences.end(), [&](auto& one) {
        return std::find(by.audiences.begin(), by.audiences.end(), one) !=
               by.audiences.end();
      });
  return is_ours ? std::string()
                 : invalid + "aud claim does not match any bound audience";
}

// -- the identity ------------------------------------------------------------

// Finds a claim by its name, or by a JSON pointer "/a/b" (RFC 6901).
const bj::value* find_claim(const bj::value& claims, std::string_view name) {
  if (!name.starts_with('/'))
    return claims.get_object().if_contains(name);
  boost::system::error_code none;
  return claims.find_pointer(name, none);
}

} // namespace

result<jwt_settings> read_jwt_settings(std::string_view config_json) {
  return config_reader().read(config_json);
}

bj::value unverified_claims(std::string_view token) {
  auto parsed = parse_token(token);
  return parsed ? std::move(parsed->claims) : bj::value();
}

result<model::acl_identity> map_claims(const jwt_settings& by,
                                       const bj::value& claims) {
  model::acl_identity out;
  for (auto& [claim, name] : by.claims) {
    auto* found = find_claim(claims, claim);
    if (!found || found->is_null()) {
      out.absent_values.push_back(name);
      continue;
    }
    auto text = scalar_text(*found);
    if (!text)
      return refuse(
          "error converting claim '" + claim +
          "' to string from unknown type " +
          (found->is_array() ? "[]interface {}" : "map[string]interface {}"));
    out.values[name] = *text;
  }
  for (auto& [claim, name] : by.list_claims) {
    auto* found = find_claim(claims, claim);
    if (!found || found->is_null())
      continue;
    auto& list = out.lists[name];
    if (auto* all = found->if_array()) {
      for (auto& one : *all)
        if (auto text = scalar_text(one))
          list.push_back(*text);
    } else if (auto text = scalar_text(*found)) {
      list.push_back(*text);
    } else {
      return refuse(model::quoted(claim) +
                    " list claim could not be converted to string list");
    }
  }
  return out;
}

status check_jwt_form(std::string_view token) {
  auto parsed = parse_token(token);
  return parsed ? status() : parsed.failure();
}

std::string signing_key_of(std::string_view token) {
  auto parsed = parse_token(token);
  return parsed ? parsed->key : std::string();
}

bool has_valid_signature(const jwt_settings& by, std::string_view token) {
  auto parsed = parse_token(token);
  return parsed && is_signed(by, *parsed);
}

result<model::acl_identity> check_jwt(const jwt_settings& by,
                                      std::string_view token, wall_ns now) {
  if (token.empty())
    return refuse("missing jwt");
  auto& words = words_of(by.source);
  auto parsed = parse_token(token);
  if (!parsed)
    return fail(parsed.failure().code, words.malformed + parsed.failure().text);
  if (!is_signed(by, *parsed))
    return refuse(words.unsigned_by_any);
  if (auto fault = party_fault(by, parsed->claims); !fault.empty())
    return refuse(fault);
  if (auto fault = time_fault(by, parsed->claims, now); !fault.empty())
    return refuse(fault);
  return map_claims(by, parsed->claims);
}

} // namespace praetor::http
