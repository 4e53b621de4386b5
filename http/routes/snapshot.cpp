// /v1/snapshot and what is below it

#include "http/routes/reads.hpp"
#include "protocol/base/backup_names.hpp"

namespace praetor::http::routes {
namespace {

action parse_snapshot_request(const call& c) {
  bool restores = c.from.verb == method::put;
  auto options = local_options(c);
  if (auto* settled = std::get_if<action>(&options))
    return *settled;
  auto& parsed = std::get<parsed_options>(options);
  if (restores && parsed.read.level == consistency::stale)
    return refuse(500, "stale not allowed for restore");
  auto format = c.from.query_value("format");
  if (!restores && !format.empty() && format != "consul" && format != "praetor")
    return refuse(400, "Invalid format \"" + std::string(format) +
                           "\": must be consul or praetor");
  auto use = restores             ? snapshot_use::restore
             : format == "consul" ? snapshot_use::save_for_consul
                                  : snapshot_use::save;
  const auto* header = c.from.find_header(transfer_header);
  auto step = header ? parse_transfer_step(*header) : transfer_step();
  if (!step)
    return refuse(400, std::string("Invalid header ") + transfer_header);
  return snapshot_action{use, parsed.read, {}, parsed.pretty, false, *step};
}

action snapshot(const call& c) {
  // Ignoring these would replace the whole state.
  if (c.from.verb == method::put &&
      (c.from.has_query("only") || c.from.has_query("dry-run")))
    return refuse(400, "?only and ?dry-run do not apply to a full restore: use "
                       "/v1/snapshot/part or /v1/snapshot/plan");
  return parse_snapshot_request(c);
}

// A dry run has its own path, because Consul would ignore a parameter
// and perform the restore.
action snapshot_part(const call& c) {
  auto settled = parse_snapshot_request(c);
  auto* asked = std::get_if<snapshot_action>(&settled);
  if (asked == nullptr)
    return settled;
  asked->is_dry_run =
      c.from.path != "/v1/snapshot/part" || c.from.has_query("dry-run");
  for (auto& [key, value] : c.from.query)
    if (key == "only")
      asked->only.push_back(value);
  if (asked->only.empty() && c.from.path == "/v1/snapshot/part")
    return refuse(400, "Missing ?only with the part to restore, such as "
                       "only=kv/app/");
  return settled;
}

action snapshot_backups(const call& c) {
  auto options = local_options(c);
  if (auto* settled = std::get_if<action>(&options))
    return *settled;
  auto& parsed = std::get<parsed_options>(options);
  return snapshot_action{
      snapshot_use::tell_backups, parsed.read, {}, parsed.pretty};
}

action list_stored_backups(const call& c) {
  auto parsed = snapshot_backups(c);
  auto local = c.from.query_value("local-only");
  if (!local.empty() && local != "true" && local != "false")
    return refuse(400, "?local-only must be true or false");
  if (auto* list = std::get_if<snapshot_action>(&parsed)) {
    list->use = snapshot_use::list_backups;
    list->backup.is_local = c.from.has_query("local-only") && local != "false";
  }
  return parsed;
}

action read_stored_backup(const call& c) {
  if (!backup_time(c.rest))
    return refuse(400, "The name of a backup must be consul-TIMESTAMP.snap");
  auto part = parse_uint(c.from.query_value("part"));
  if (!part || *part > UINT32_MAX)
    return refuse(400, "?part must be a number from 0 to 4294967295");
  auto parsed = snapshot_backups(c);
  if (auto* download = std::get_if<snapshot_action>(&parsed)) {
    const std::string server(c.from.query_value("node"));
    download->use = snapshot_use::read_backup;
    download->backup = {server.empty(), server, std::string(c.rest),
                        static_cast<std::uint32_t>(*part)};
  }
  return parsed;
}

constexpr auto snapshot_rows = std::to_array({
    route("/v1/snapshot", snapshot, preset::restore.with(trait::download),
          {{"GET", "Save a snapshot", "gzip", "dc,stale,format"},
           {"PUT", "Restore a snapshot", "nothing", "dc", "bytes"}}),
    route("/v1/snapshot/backup/{name}", read_stored_backup,
          preset::global_data.with(trait::snapshot),
          {{"GET", "Read a part of a scheduled backup", "bytes", "dc,node,part",
            "", "404"}}),
    route("/v1/snapshot/backups", snapshot_backups,
          preset::global_data.with(trait::snapshot),
          {{"GET", "Read the status of scheduled backups", "object", "dc"}}),
    route("/v1/snapshot/list", list_stored_backups,
          preset::global_data.with(trait::snapshot),
          {{"GET", "List the scheduled backups of all servers", "object",
            "dc,local-only"}}),
    route(
        "/v1/snapshot/part", snapshot_part, preset::restore,
        {{"PUT", "Restore parts of a snapshot", "array", "dc,only", "bytes"}}),
    route("/v1/snapshot/plan", snapshot_part, preset::restore,
          {{"PUT", "Preview a restore", "array", "dc,only", "bytes"}}),
});

} // namespace

const route_rows snapshot_routes = snapshot_rows;

} // namespace praetor::http::routes
