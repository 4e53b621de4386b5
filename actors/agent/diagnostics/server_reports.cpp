#include "actors/agent/diagnostics/server_reports.hpp"

#include "actors/runtime/api_client.hpp"

namespace praetor::actors {
namespace {

struct report_collection {
  agent_context_ptr context;
  report_query query;
  reply_callback respond;
  std::vector<http::server_report> reports;
  std::size_t pending = 0;

  void record(std::size_t slot, int status, const std::string& body) {
    auto& report = reports[slot];
    report.responded_unix_ms = context->wall_ms();
    report.status = status;
    report.body = body;
    if (--pending == 0)
      respond(http::render_server_reports(reports, query.shape, query.pretty));
  }
};

} // namespace

void collect_server_reports(caf::scheduled_actor* self,
                            const agent_context_ptr& context, prng& rng,
                            const report_query& query,
                            const reply_callback& respond) {
  auto leadership = context->published->raft.current_leadership();
  auto& addresses = leadership->peer_addresses;
  if (!context->carrier || addresses.empty())
    return respond(http::render_server_reports({}, query.shape, query.pretty));
  auto collection = std::make_shared<report_collection>(report_collection{
      context, query, respond,
      std::vector<http::server_report>(addresses.size()), addresses.size()});
  for (std::size_t slot = 0; slot < addresses.size(); ++slot) {
    collection->reports[slot].address = addresses[slot];
    collection->reports[slot].requested_unix_ms = context->wall_ms();
    // For this server's own address, the carrier returns the local actor.
    auto server = caf::actor_cast<rpc_server_actor>(context->carrier->reach(
        addresses[slot], rpc_server_name, io::priority::control));
    call_api(self,
             {.receiver = server,
              .unreachable_text = "failed to connect to the server"},
             {.target = query.target,
              .token = query.token,
              .node = context->config().node_name,
              .ticket = rng.next() | 1},
             [collection, slot](const http::api_response& response) {
               collection->record(slot, response.status, response.body);
             });
  }
}

} // namespace praetor::actors
