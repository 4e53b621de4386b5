// /v1/status/

#include "http/routes/routes.hpp"

namespace praetor::http::routes {
namespace {

action status_leader(const call& c) {
  return ask_server(c, agent::status{agent::status_of::leader});
}

action status_peers(const call& c) {
  return ask_server(c, agent::status{agent::status_of::peers});
}

action robots(const call&) {
  return reply(text_reply("User-agent: *\nDisallow: /\n"));
}

constexpr auto status_rows = std::to_array({
    route("/robots.txt", robots, preset::unscoped.with(trait::needs_ui),
          {{"GET", "Read the rules for web crawlers", "text", "", "", "404"}}),
    route("/v1/status/leader", status_leader, preset::agent_api,
          {{"GET", "Read the leader's address", "string", "dc"}}),
    route("/v1/status/peers", status_peers, preset::agent_api,
          {{"GET", "List the servers' addresses", "array:string", "dc"}}),
});

} // namespace

const route_rows status_routes = status_rows;

} // namespace praetor::http::routes
