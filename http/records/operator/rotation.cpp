#include "http/records/operator/rotation.hpp"

#include "http/json/lenient_read.hpp"
#include "http/json/write.hpp"
#include "http/replies.hpp"

#include <initializer_list>
#include <utility>

namespace praetor::http {
namespace {

status decode_rotation_flags(
    std::string_view body,
    std::initializer_list<std::pair<const char*, bool*>> fields) {
  auto json = parse_json(body.empty() ? "{}" : body);
  if (!json || !json->is_object())
    return bad_input("the request body must be a JSON object");
  lenient_faults faults;
  lenient_reader reader(json->get_object(), "", faults);
  for (auto [name, value] : fields)
    reader.field(name, *value, model::blank::left_out);
  reader.finish();
  if (!faults.values.empty() || !faults.unknown.empty())
    return bad_input(faults.text());
  return {};
}

void write_rotated_keys(json_writer& json, const char* name,
                        model::rotated_keys keys) {
  json.key_text(name);
  json.begin_object();
  json.field("CA", keys.ca);
  json.field("GossipKey", keys.gossip);
  json.end_object();
}

void write_host_names(json_writer& json, const char* name,
                      const std::vector<std::string>& hosts) {
  json.key_text(name);
  json.begin_array();
  for (const auto& host : hosts)
    json.string(host);
  json.end_array();
}

} // namespace

result<rotation_options> decode_rotation_options(std::string_view body) {
  rotation_options options;
  auto decoded =
      decode_rotation_flags(body, {{"CA", &options.keys.ca},
                                   {"GossipKey", &options.keys.gossip},
                                   {"Force", &options.force},
                                   {"RevokeAbsent", &options.revoke_absent}});
  if (!decoded)
    return decoded.failure();
  if (options.revoke_absent && (options.keys.any() || options.force))
    return bad_input("RevokeAbsent cannot be combined with other fields");
  if (!options.keys.any() && !options.revoke_absent)
    return bad_input("CA, GossipKey or RevokeAbsent must be true");
  return options;
}

result<revocation_options> decode_revocation_options(std::string_view body) {
  revocation_options options;
  auto decoded = decode_rotation_flags(
      body, {{"KeepJoinToken", &options.keep_join_token}});
  if (!decoded)
    return decoded.failure();
  return options;
}

rendered_ptr render_rotation(const model::rotation_progress& progress,
                             const model::rotation_survey& survey,
                             bool pretty) {
  auto unconfirmed = model::find_unconfirmed(progress, survey);
  std::vector<std::string> revoking;
  revoking.reserve(survey.revoking.size());
  for (const auto& host : survey.revoking)
    revoking.push_back(host.node);
  std::string body;
  json_writer json(body, pretty);
  json.begin_object();
  json.field("Done", progress.is_done());
  json.field("Phase", model::to_text(progress.phase));
  write_rotated_keys(json, "Running", progress.running);
  write_rotated_keys(json, "Pending", progress.pending);
  write_host_names(json, "Revoking", revoking);
  json.field("Blocked", model::rotation_blocker(progress, survey));
  json.field("Hosts", survey.hosts.size());
  json.field("Confirmed", survey.hosts.size() - unconfirmed.awaited.size() -
                              unconfirmed.missing.size());
  write_host_names(json, "Waiting", unconfirmed.awaited);
  write_host_names(json, "Missing", unconfirmed.missing);
  write_host_names(json, "Absent", survey.absent);
  json.end_object();
  return json_reply(std::move(body), pretty);
}

rendered_ptr render_revocation(const model::host_record& host,
                               const std::string& join_token_id, bool pretty) {
  std::string body;
  json_writer json(body, pretty);
  json.begin_object();
  json.field("ID", host.id);
  json.field("Node", host.node);
  json.field("Role", model::to_text(host.role));
  json.field("RevokedJoinToken", join_token_id);
  json.end_object();
  return json_reply(std::move(body), pretty);
}

rendered_ptr render_cluster_failure(const error& cause) {
  switch (cause.code) {
  case errc::bad_input:
    return error_reply(400, cause.text);
  case errc::not_found:
    return error_reply(404, cause.text);
  case errc::conflict:
    return error_reply(409, cause.text);
  default:
    return error_reply(status_of(cause.code), cause.text);
  }
}

} // namespace praetor::http
