#include "http/records/migration/operator_records.hpp"
#include "http/routes/routes.hpp"

#include <array>

namespace praetor::http::routes {
namespace {

using migration_verb = migration_action::verb_of;

action route_migration(const call& c, migration_verb verb) {
  if (auto other = other_datacenter(c.from, c.node))
    return *other;
  auto force = c.from.query_value("force");
  if (!force.empty() && force != "true" && force != "false")
    return refuse(400, "Invalid force: expected true or false");
  migration_action command{verb, c.from.has_query("force") && force != "false",
                           pretty(c)};
  if (verb == migration_verb::start) {
    auto consul = read_consul_connection(c.from.body);
    if (!consul)
      return decode_failed(consul.failure());
    command.consul =
        std::make_shared<const model::consul_connection>(*std::move(consul));
  }
  return command;
}

template <migration_verb Verb>
action migration_handler(const call& c) {
  return route_migration(c, Verb);
}

constexpr auto migration_rows = std::to_array({
    route("/v1/internal/migration/sync-catalog",
          migration_handler<migration_verb::sync_catalog>, preset::standard,
          {{"PUT", "Wait until the catalog is mirrored", "nothing", "dc", "",
            "409"}}),
    route("/v1/internal/migration/sync-replica",
          migration_handler<migration_verb::sync_replica>, preset::standard,
          {{"PUT", "Wait until Consul's ACLs and configuration are replicated",
            "nothing", "dc", "", "409"}}),
    route("/v1/operator/migration", migration_handler<migration_verb::status>,
          preset::operator_api,
          {{"GET", "Read the status of the migration from Consul", "object",
            "dc"}}),
    route("/v1/operator/migration/cutover",
          migration_handler<migration_verb::cutover>, preset::operator_api,
          {{"PUT", "Begin to move the state from Consul to praetor", "object",
            "dc,force", "", "409"}}),
    route("/v1/operator/migration/finish",
          migration_handler<migration_verb::finish>, preset::operator_api,
          {{"PUT", "End the migration", "object", "dc,force", "", "409"}}),
    route("/v1/operator/migration/rollback",
          migration_handler<migration_verb::rollback>, preset::operator_api,
          {{"PUT", "Begin to move the state back to Consul", "object",
            "dc,force", "", "409"}}),
    route("/v1/operator/migration/start",
          migration_handler<migration_verb::start>, preset::operator_api,
          {{"PUT", "Start a migration from a running Consul cluster", "object",
            "dc,force", "object", "409"}}),
});

} // namespace

const route_rows migration_routes = migration_rows;

} // namespace praetor::http::routes
