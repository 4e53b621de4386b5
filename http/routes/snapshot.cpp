// /v1/snapshot and what is below it

#include "http/routes/reads.hpp"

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

// A dry run has its own path, because an older server would ignore a parameter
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
  if (asked->only.empty())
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

constexpr auto snapshot_rows = std::to_array({
    route("/v1/snapshot", snapshot, preset::restore.with(trait::download),
          {{"GET", "Save a snapshot", "gzip", "dc,stale,format"},
           {"PUT", "Restore a snapshot", "nothing", "dc", "bytes"}}),
    route("/v1/snapshot/backups", snapshot_backups,
          preset::global_data.with(trait::snapshot),
          {{"GET", "Read the status of scheduled backups", "object", "dc"}}),
    route(
        "/v1/snapshot/part", snapshot_part, preset::restore,
        {{"PUT", "Restore parts of a snapshot", "array", "dc,only", "bytes"}}),
    route("/v1/snapshot/plan", snapshot_part, preset::restore,
          {{"PUT", "Preview a partial restore", "array", "dc,only", "bytes"}}),
});

} // namespace

const route_rows snapshot_routes = snapshot_rows;

} // namespace praetor::http::routes
