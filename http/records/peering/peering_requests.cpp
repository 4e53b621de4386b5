#include "http/records/peering/peering_requests.hpp"

#include "http/records/decode_parts.hpp"
#include "protocol/model/metadata.hpp"
#include "protocol/model/peering/peering.hpp"

namespace praetor::http {
namespace {

status check_peering_request(const peering_action& request,
                             const std::string& purpose) {
  auto required = " is required in the payload when " + purpose + ".";
  if (request.name.empty())
    return bad_input("PeerName" + required);
  if (request.verb == peering_action::verb_of::establish &&
      request.peering_token.empty())
    return bad_input("PeeringToken" + required);
  if (auto ok = model::check_peer_name(request.name); !ok)
    return ok;
  // Such a peering could be neither read nor deleted.
  if (request.name == "token" || request.name == "establish")
    return bad_input("PeerName \"" + request.name +
                     "\" is reserved for a route below /v1/peering/");
  if (auto fault = model::metadata_fault(request.meta); !fault.empty())
    return bad_input("meta tags failed validation: " + fault);
  return {};
}

result<peering_action> read_peering_request(std::string_view body,
                                            peering_action::verb_of verb,
                                            const char* go_type,
                                            const char* purpose) {
  peering_action request{.verb = verb};
  std::optional<model::string_map> meta;
  auto read_field = [&](json_field& field) {
    return field.string("PeerName", request.name) ||
           field.string_map("Meta", meta) ||
           (verb == peering_action::verb_of::establish
                ? field.string("PeeringToken", request.peering_token)
                : field.strings("ServerExternalAddresses",
                                request.external_addresses));
  };
  auto decoded = parts::read_struct(body, go_type, go_type, read_field);
  if (!decoded)
    return bad_input("Body decoding failed: " + decoded.failure().text);
  if (meta)
    request.meta = *std::move(meta);
  if (auto ok = check_peering_request(request, purpose); !ok)
    return ok.failure();
  return request;
}

} // namespace

result<peering_action> read_peering_token_request(std::string_view body) {
  return read_peering_request(body, peering_action::verb_of::generate_token,
                              "PeeringGenerateTokenRequest",
                              "generating a new peering token");
}

result<peering_action> read_peering_establish_request(std::string_view body) {
  return read_peering_request(body, peering_action::verb_of::establish,
                              "PeeringEstablishRequest",
                              "establishing a peering");
}

} // namespace praetor::http
