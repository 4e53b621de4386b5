#include "http/records/peering/mesh_peers.hpp"

#include "http/pki/certificates.hpp"
#include "http/pki/maker.hpp"

namespace praetor::http {
namespace {

// Envoy would reject a whole listener for a peer's malformed PEM text.
std::string well_formed_roots(const model::trust_bundle& bundle) {
  std::string pem;
  for (const auto& root : bundle.roots)
    for (const auto& certificate : parse_certificates(root))
      pem += to_pem(certificate.get());
  return pem;
}

} // namespace

void write_mesh_peers(json_writer& json, const model::mesh_peers& found) {
  field_writer fields{json};
  json.begin_object();
  json.key("Peers");
  json.begin_array();
  for (const auto& peer : found.peers) {
    json.begin_object();
    json.field("Name", peer.name);
    json.field("TrustDomain", peer.bundle.trust_domain);
    json.field("RootPEM", well_formed_roots(peer.bundle));
    fields.field("ServerName", peer.server_name, model::blank::left_out);
    fields.field("ServerAddresses", peer.server_addresses,
                 model::blank::left_out);
    json.end_object();
  }
  json.end_array();
  json.key("Entrances");
  json.begin_array();
  for (const auto& entrance : found.entrances) {
    json.begin_object();
    json.field("Peer", entrance.peer);
    json.field("SNI", entrance.sni);
    json.field("Service", entrance.service);
    json.field("Subset", entrance.subset);
    json.field("Forwarded", entrance.is_forwarded);
    json.end_object();
  }
  json.end_array();
  json.field("ExpectsGateways", found.expects_gateways);
  fields.field("Error", found.fault, model::blank::left_out);
  json.end_object();
}

} // namespace praetor::http
