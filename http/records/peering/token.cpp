#include "http/records/peering/token.hpp"

#include "http/json/read.hpp"
#include "http/pki/certificates.hpp"

namespace praetor::http {

std::string encode_peering_token(const praetor::peering::token& token) {
  auto list = [](const std::vector<std::string>& texts) -> boost::json::value {
    if (texts.empty())
      return nullptr;
    return boost::json::array(texts.begin(), texts.end());
  };
  return encode_base64(canonical_json(
      {{"CA", list(token.roots)},
       {"ManualServerAddresses", list(token.manual_addresses)},
       {"ServerAddresses", list(token.server_addresses)},
       {"ServerName", token.server_name},
       {"PeerID", token.peering_id},
       {"EstablishmentSecret", token.secret},
       {"Remote",
        {{"Partition", "default"}, {"Datacenter", token.datacenter}}}}));
}

result<praetor::peering::token> decode_peering_token(std::string_view text) {
  auto invalid = [](const std::string& cause) {
    return bad_input("failed to decode the peering token: " + cause);
  };
  auto json = decode_base64(text);
  auto parsed = json ? parse_json(*json) : json.failure();
  if (!parsed)
    return invalid(parsed.failure().text);
  praetor::peering::token token;
  decode_errors errors;
  const json_place place{"PeeringToken", ""};
  const boost::json::value* remote = nullptr;
  read_object(*parsed, place, errors, unknown::ignored, [&](json_field& field) {
    return field.strings("CA", token.roots) ||
           field.strings("ManualServerAddresses", token.manual_addresses) ||
           field.strings("ServerAddresses", token.server_addresses) ||
           field.string("ServerName", token.server_name) ||
           field.string("PeerID", token.peering_id) ||
           field.string("EstablishmentSecret", token.secret) ||
           field.later("Remote", remote);
  });
  if (remote)
    read_object(*remote, place, errors, unknown::ignored, [&](auto& field) {
      return field.string("Datacenter", token.datacenter);
    });
  if (errors.failed())
    return invalid(errors.text());
  if (auto valid = check_token(token); !valid)
    return invalid(valid.failure().text);
  for (auto& root : token.roots)
    if (parse_certificates(root).empty())
      return invalid("CA is not a list of PEM certificates");
  return token;
}

} // namespace praetor::http
