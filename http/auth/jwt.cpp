#include "http/auth/jwt.hpp"

#include "http/auth/jwt_signature.hpp"
#include "http/auth/jwt_times.hpp"
#include "http/auth/method_config.hpp"
#include "http/json/base64.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/pki/certificates.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/model/filter/filter_text.hpp"
#include "protocol/model/query.hpp"

#include <algorithm>
#include <set>

namespace praetor::http {
namespace {

namespace bj = boost::json;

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
  if (std::ranges::count(text, '.') == 4)
    return refuse("the token has five parts: encrypted JWTs are not supported");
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

// The cause of a failed verification, unless it is the signature itself.
std::string signature_hint(const jwt_settings& by, const parsed_token& token) {
  constexpr std::size_t quoted_bytes_max = 128;
  auto algorithm = ": the token's algorithm " +
                   model::quoted(token.algorithm.substr(0, quoted_bytes_max));
  if (!is_signature_algorithm(token.algorithm))
    return algorithm + " is not supported; JWTSupportedAlgs takes only "
                       "public-key algorithms";
  if (!by.algorithms.empty() &&
      std::ranges::count(by.algorithms, token.algorithm) == 0)
    return algorithm + " is not in JWTSupportedAlgs (" +
           join_with(by.algorithms, ", ") + ")";
  if (!by.keys.empty())
    return {};
  return ": the provider publishes no usable key with the token's kid " +
         model::quoted(token.key.substr(0, quoted_bytes_max));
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

// A provider can replace a claim by a reference (OpenID Connect Core 5.6.2).
// Entra ID does so for more than 200 groups, or sets "hasgroups" instead.
void note_if_withheld(const bj::value& claims, const std::string& claim,
                      const std::string& field, model::acl_identity& identity) {
  if (const auto* found = find_claim(claims, claim);
      found && !is_zero_value(*found))
    return;
  const auto root =
      claim.starts_with('/') ? claim.substr(0, claim.find('/', 1)) : claim;
  const auto& references = member_of(claims, "_claim_names");
  const bool is_referenced =
      references.is_object() && find_claim(references, root);
  if (is_referenced || ((root == "groups" || root == "/groups") &&
                        scalar_text(member_of(claims, "hasgroups")) == "true"))
    identity.unknown_fields[field] =
        "the provider has withheld the claim " + model::quoted(claim) +
        (is_referenced ? " (_claim_names)" : " (hasgroups)") +
        ", as for a user in too many groups; configure it to send the claim in "
        "the token";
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
    note_if_withheld(claims, claim, "value." + name, out);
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
    note_if_withheld(claims, claim, "list." + name, out);
    auto* found = find_claim(claims, claim);
    if (!found || found->is_null())
      continue;
    auto& list = out.lists[name];
    if (auto* all = found->if_array()) {
      for (auto& one : *all)
        if (auto text = scalar_text(one))
          list.push_back(*text);
        else if (!one.is_null())
          out.unknown_fields["list." + name] =
              "the claim " + model::quoted(claim) +
              " has an item that is not a string";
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
    return refuse(words.unsigned_by_any + signature_hint(by, *parsed));
  if (auto fault = party_fault(by, parsed->claims); !fault.empty())
    return refuse(fault);
  if (auto fault = jwt_time_fault(by, parsed->claims, now); !fault.empty())
    return refuse(fault);
  return map_claims(by, parsed->claims);
}

} // namespace praetor::http
