#include "http/pki/issue.hpp"

#include "http/pki/maker.hpp"
#include "protocol/base/assert.hpp"

#include <openssl/x509v3.h>

#include <ctime>

namespace praetor::http {
namespace {

constexpr std::int64_t seconds_per_day = 24 * 3600;

/// Appends to a list "DNS:a,DNS:b". The names are the operator's own; a comma
/// in one makes OpenSSL refuse the list.
void append(std::string& list, const char* kind, const std::string& name) {
  list += (list.empty() ? "" : ",") + std::string(kind) + name;
}

void last(certificate_maker& made, int days) {
  auto now = static_cast<std::int64_t>(std::time(nullptr));
  made.valid(now, now + days * seconds_per_day);
}

} // namespace

result<issued_pair> issue_authority(const authority_request& wanted) {
  certificate_maker made;
  made.name(wanted.common_name.empty() ? wanted.name + " " + made.number()
                                       : wanted.common_name);
  last(made, wanted.days);
  std::vector<certificate_extension> all = {
      {NID_key_usage, "critical,digitalSignature,keyCertSign,cRLSign"},
      {NID_basic_constraints, "critical,CA:TRUE"},
      {NID_subject_key_identifier, "hash"}};
  std::string names;
  for (auto& one : wanted.names)
    append(names, "permitted;DNS:", one);
  if (!names.empty())
    all.push_back({NID_name_constraints, "critical," + names});
  if (!wanted.uri.empty())
    all.push_back({NID_subject_alt_name, "URI:" + wanted.uri});
  made.extend(all, made.one());
  return made.sign(made.one(), made.key());
}

result<issued_pair> issue_certificate(const certificate_request& wanted,
                                      const key_pair& authority) {
  PRAETOR_ASSERT(!authority.chain.empty());
  auto* issuer = authority.chain[0].get();
  certificate_maker made;
  static_cast<void>(made.number());
  made.name(wanted.name);
  last(made, wanted.days);
  std::string names;
  for (auto& one : wanted.dns_names)
    append(names, "DNS:", one);
  for (auto& one : wanted.addresses)
    append(names, "IP:", one);
  made.extend({{NID_key_usage, "critical,digitalSignature,keyEncipherment"},
               {NID_ext_key_usage, wanted.is_client ? "clientAuth,serverAuth"
                                                    : "serverAuth,clientAuth"},
               {NID_basic_constraints, "critical,CA:FALSE"},
               {NID_subject_key_identifier, "hash"},
               {NID_authority_key_identifier, "keyid"},
               {NID_subject_alt_name, names}},
              issuer);
  return made.sign(issuer, authority.key.get());
}

} // namespace praetor::http
