#include "actors/serving/peering/render.hpp"

#include "http/json/field_writer.hpp"
#include "http/replies.hpp"
#include "protocol/model/mesh/mesh_answer.hpp"
#include "storage/state/peering/table.hpp"

namespace praetor::actors {
namespace {

std::vector<std::string> listed_exports(const storage::state& state,
                                        const std::string& peer) {
  model::read_query query;
  query.kind = model::query_kind::exported_services;
  query.options.emplace_back("consumer", peer);
  auto answer =
      std::get<model::mesh_answer_ptr>(storage::evaluate(state, query).records);
  std::vector<std::string> names;
  for (const auto& service :
       std::get<model::exported_services>(answer->what).services)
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
        write_imported_services(json, *peer);
      else
        write_peering(json, state, *peer, streams);
    json.end_array();
  } else if (auto peer = storage::find_peer(state, name)) {
    write_peering(json, state, *peer, streams);
  } else {
    return http::with_index(
        http::error_reply(404, "Peering not found for \"" + name + "\""),
        index);
  }
  return http::with_index(http::json_reply(std::move(body), read.pretty),
                          index);
}

} // namespace praetor::actors
