#include "actors/serving/peering/render.hpp"

#include "http/records/peering/encode_peering.hpp"
#include "http/replies.hpp"
#include "protocol/model/mesh/mesh_answer.hpp"
#include "storage/state/peering/table.hpp"

namespace praetor::actors {
namespace {

http::peering_view view_of_peering(const storage::state& state,
                                   const storage::peer_data& peer,
                                   const peering_streams& streams) {
  const auto& name = peer.peering->name;
  http::peering_view view{*peer.peering, peer.bundle, *peer.service_names,
                          listed_exports(state, name)};
  if (auto found = streams.by_name.find(name); found != streams.by_name.end())
    view.stream = found->second;
  return view;
}

} // namespace

std::vector<std::string> listed_exports(const storage::state& state,
                                        const std::string& peer) {
  model::read_query query;
  query.kind = model::query_kind::exported_services;
  query.name = peer;
  auto answer =
      std::get<model::mesh_answer_ptr>(storage::evaluate(state, query).records);
  std::vector<std::string> names;
  if (const auto* exports =
          std::get_if<model::exported_services>(&answer->what))
    for (const auto& service : exports->services)
      names.push_back(service.name);
  return names;
}

http::rendered_ptr render_peerings(const http::read_action& read,
                                   const storage::state& state,
                                   const peering_streams& streams) {
  const auto& name = read.query.name;
  auto index = storage::index_of(state, read.query);
  std::string body;
  http::json_writer json(body, read.pretty);
  if (name.empty()) {
    json.begin_array();
    for (const auto& peer : storage::all_peers(state))
      if (read.form == http::read_form::imported_services)
        http::write_imported_services(json, peer->peering->name,
                                      *peer->service_names);
      else
        http::write_peering(json, view_of_peering(state, *peer, streams));
    json.end_array();
  } else if (auto peer = storage::find_peer(state, name)) {
    http::write_peering(json, view_of_peering(state, *peer, streams));
  } else {
    return http::with_index(
        http::error_reply(404, "Peering not found for \"" + name + "\""),
        index);
  }
  return http::with_index(http::json_reply(std::move(body), read.pretty),
                          index);
}

} // namespace praetor::actors
