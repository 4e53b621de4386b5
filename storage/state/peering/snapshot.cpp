#include "storage/state/peering/snapshot.hpp"

#include "protocol/model/peering/peering_fields.hpp"
#include "storage/state/peering/imports.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

// In the order of the stream, which has all but the header for each peer.
enum class peering_part : std::uint8_t {
  header,
  peer,
  service_index,
  connect_index,
  node,
  service,
  check,
};

// A position consists of the peer's name, this byte, the part and the key.
constexpr char peer_name_end = '\1';

template <class... Field>
std::string encode_peering_record(peering_part part, const Field&... each) {
  return model::archive::written([&](model::archive::writer& writer) {
    writer.small(part, peering_part::check);
    in_order(writer, each...);
  });
}

// Reads the rest of a record; false if it does not consist of these fields.
template <class... Field>
bool decode_peering_fields(model::archive::reader& reader, Field&... each) {
  in_order(reader, each...);
  return !reader.failed() && reader.in.at_end();
}

std::string encode_peer_record(const peer_data& peer) {
  const auto& indexes = peer.catalog.indexes();
  PRAETOR_ASSERT(indexes.sessions == 0 && indexes.coordinates == 0);
  return encode_peering_record(
      peering_part::peer, peer.peering->name, *peer.peering,
      peer.bundle ? std::optional(*peer.bundle) : std::nullopt,
      *peer.service_names, peer.state_changed, indexes.nodes, indexes.services,
      indexes.checks, indexes.last_extinction);
}

bool each_record_of_peer(const peer_data& peer, std::string_view from,
                         const peering_record_visitor& visit) {
  const auto& name = peer.peering->name;
  bool continues = true;
  auto part = peering_part::peer;
  auto prefix = name + peer_name_end + static_cast<char>(part);
  if (from <= prefix)
    continues = visit(prefix, encode_peer_record(peer));
  std::string_view first_key;
  auto enter = [&](peering_part next) {
    PRAETOR_ASSERT(next > part);
    part = next;
    prefix.back() = static_cast<char>(part);
    first_key = from.starts_with(prefix) ? from.substr(prefix.size()) : "";
    return continues && from.substr(0, prefix.size()) <= prefix;
  };
  auto visit_index = [&](const std::string& key, modify_index index) {
    return continues = visit(prefix + key,
                             encode_peering_record(part, name, key, index));
  };
  auto visit_record = [&](const std::string& key, const auto& record) {
    return continues =
               visit(prefix + key, encode_peering_record(part, name, *record));
  };
  if (enter(peering_part::service_index))
    peer.catalog.service_indexes().each_from(first_key, visit_index);
  if (enter(peering_part::connect_index))
    peer.catalog.connect_indexes().each_from(first_key, visit_index);
  if (enter(peering_part::node))
    peer.catalog.node_records().each_from(first_key, visit_record);
  if (enter(peering_part::service))
    peer.catalog.each_service_from(first_key, visit_record);
  if (enter(peering_part::check))
    peer.catalog.check_records().each_from(first_key, visit_record);
  return continues;
}

error corrupt_peering(const std::string& record) {
  return fail(errc::corrupt, "state: invalid peering data: " + record +
                                 " is malformed or out of order");
}

status restore_peer(peer_data& peer, const std::string& name,
                    model::archive::reader& reader, const state& into) {
  model::peering record;
  std::optional<model::trust_bundle> bundle;
  std::vector<std::string> services;
  catalog_table::table_indexes indexes;
  if (peer.peering ||
      !decode_peering_fields(
          reader, record, bundle, services, peer.state_changed, indexes.nodes,
          indexes.services, indexes.checks, indexes.last_extinction) ||
      record.name != name || !model::check_peer_name(name) ||
      find_peer_by_id(into, record.id) || record.created > record.modified ||
      record.modified > into.peerings->changed ||
      std::max({peer.state_changed, indexes.nodes, indexes.services,
                indexes.checks, indexes.last_extinction}) > newest_index(into))
    return corrupt_peering("a peering");
  peer.peering = std::make_shared<const model::peering>(std::move(record));
  if (bundle)
    peer.bundle = std::make_shared<const model::trust_bundle>(*bundle);
  peer.service_names =
      std::make_shared<const std::vector<std::string>>(std::move(services));
  peer.catalog.restore(indexes);
  return {};
}

template <class Record>
status restore_imported(peer_data& peer, model::archive::reader& reader) {
  Record record;
  if (!decode_peering_fields(reader, record) ||
      peer_of(record) != peer.peering->name)
    return corrupt_peering("an imported record");
  peer.catalog_bytes += quota_bytes(record);
  return peer.catalog.restore(std::move(record));
}

status restore_peer_catalog(peer_data& peer, peering_part part,
                            model::archive::reader& reader,
                            modify_index newest) {
  PRAETOR_ASSERT(part > peering_part::peer);
  auto restored = peer.catalog.records();
  if (!peer.peering ||
      (part < peering_part::service && !restored.services.empty()) ||
      (part < peering_part::check && !restored.checks.empty()))
    return corrupt_peering("an imported record");
  if (part == peering_part::node)
    return restore_imported<model::node>(peer, reader);
  if (part == peering_part::service)
    return restore_imported<model::service>(peer, reader);
  if (part == peering_part::check)
    return restore_imported<model::check>(peer, reader);
  std::string service;
  modify_index index = 0;
  if (!decode_peering_fields(reader, service, index) || index > newest)
    return corrupt_peering("the index of an imported service");
  return part == peering_part::service_index
             ? peer.catalog.restore_service_index(service, index)
             : peer.catalog.restore_connect_index(service, index);
}

} // namespace

void each_peering_record_from(const state& source, std::string_view from,
                              const peering_record_visitor& visit) {
  const auto& table = source.peerings;
  if (!table)
    return;
  if (from.empty() &&
      !visit("", encode_peering_record(peering_part::header, table->changed)))
    return;
  table->peers.each_from(from.substr(0, from.find(peer_name_end)),
                         [&](auto&, auto& peer) {
                           return each_record_of_peer(*peer, from, visit);
                         });
}

status restore_peering_record(state& into, std::string_view bytes) {
  model::archive::reader reader{byte_reader(bytes)};
  auto part = peering_part::header;
  reader.small(part, peering_part::check);
  if (reader.failed() || (part == peering_part::header) != !into.peerings)
    return corrupt_peering("a record");
  auto table = std::make_shared<peering_table>(peerings_of(into));
  if (part == peering_part::header) {
    if (!decode_peering_fields(reader, table->changed) ||
        table->changed > newest_index(into))
      return corrupt_peering("the header");
  } else {
    auto name = reader.in.bytes();
    const auto* old = table->peers.find(name);
    auto peer = std::make_shared<peer_data>(old ? **old : peer_data());
    auto ok =
        part == peering_part::peer
            ? restore_peer(*peer, name, reader, into)
            : restore_peer_catalog(*peer, part, reader, newest_index(into));
    if (!ok)
      return ok;
    PRAETOR_ASSERT(peer->peering->name == name);
    table->peers.put(name, std::move(peer));
  }
  into.peerings = std::move(table);
  return {};
}

} // namespace praetor::storage
