// snapshot save and restore.

#include "http/cli/commands.hpp"
#include "http/cli/kv/prefixes.hpp"
#include "http/cli/snapshot/snapshot_file.hpp"
#include "http/cli/text.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/backup_names.hpp"
#include "protocol/base/shell_word.hpp"

#include <algorithm>
#include <filesystem>
#include <ostream>

namespace praetor::http::cli {
namespace {

constexpr std::string_view file_name_fields[] = {"version", "dc", "node",
                                                 "status"};

result<std::string> file_name_field(const client::client& api,
                                    std::string_view field) {
  if (field == "version") {
    auto state = fetch(api, api.read("/v1/operator/autopilot/state"));
    if (!state)
      return state.failure();
    return text_of(
        member_of(member_of(*state, "Servers"), text_of(*state, "Leader")),
        "Version");
  }
  if (field == "dc" && !api.how().datacenter.empty())
    return api.how().datacenter;
  auto agent = fetch(api, {.path = "/v1/agent/self"});
  if (!agent)
    return agent.failure();
  if (field != "status")
    return text_of(member_of(*agent, "Config"),
                   field == "dc" ? "Datacenter" : "NodeName");
  const auto& stats = member_of(member_of(*agent, "Stats"), "consul");
  return std::string(text_of(stats, "leader") == "true" ? "leader"
                                                        : "follower");
}

/// Inserts the fields of -append-filename before the file's extension.
result<std::string> extended_file_name(const client::client& api,
                                       std::string name,
                                       const std::vector<std::string>& fields) {
  for (const auto& field : fields)
    if (std::ranges::count(file_name_fields, field) == 0)
      return bad_input("unknown field \"" + field +
                       "\": expected version, dc, node or status");
  auto extension = std::filesystem::path(name).extension().string();
  for (auto field : file_name_fields) {
    if (std::ranges::count(fields, field) == 0)
      continue;
    auto value = file_name_field(api, field);
    if (!value)
      return value;
    std::ranges::replace(*value, '/', '_'); // must not change the directory
    name.insert(name.size() - extension.size(), "-" + *value);
  }
  return name;
}

std::string named_records(const boost::json::value& part,
                          const std::string& field, const std::string& verb) {
  std::string text;
  for (const auto& record : strings_of(member_of(part, field)))
    text += "  Would " + verb + " " + printable(record) + "\n";
  if (auto more = number_of(part, field + "Unnamed"); more > 0)
    text += "  Would " + verb + " " + std::to_string(more) + " more\n";
  return text;
}

/// What a restore of parts has changed, as the agent tells it.
std::string restored_parts(const std::string& told, bool is_dry_run) {
  auto parts = parse_json_document(told);
  std::string text;
  if (parts)
    for (auto& one : items_of(*parts))
      text += (is_dry_run ? "Would restore " : "Restored ") +
              text_of(one, "Part") + ": " +
              std::to_string(number_of(one, "Written")) + " written, " +
              std::to_string(number_of(one, "Removed")) + " removed, " +
              std::to_string(number_of(one, "Unchanged")) + " unchanged\n" +
              named_records(one, "Deleted", "delete") +
              named_records(one, "Overwritten", "overwrite");
  return is_dry_run ? text + "Dry run: nothing was changed.\n" : text;
}

// An archive for the other program, or from it, may have kinds of records that
// this one has no place for.
void tell_left_out(call& c, client::response& answer, const std::string& who) {
  if (auto& missing = answer.headers["x-praetor-left-out"]; !missing.empty())
    c.refuse("[WARN] Skipped records that " + who +
             " does not support: " + missing);
}

result<snapshot_input> open_for_restore(const client::client& api,
                                        const std::string& name,
                                        const std::string& key_file) {
  std::error_code ignored;
  if (!backup_time(name) || std::filesystem::exists(name, ignored))
    return snapshot_input::open(name, key_file);
  if (!key_file.empty())
    return bad_input("-encryption-key-file needs a file or URL; the servers "
                     "decrypt a listed backup with their own key file");
  return snapshot_input::open_listed(api, name);
}

// The flags that select the cluster, so that a printed command reaches it too.
std::string connection_flags(const client::overrides& given) {
  std::string text;
  auto add = [&](const char* name, const std::optional<std::string>& value) {
    if (!value)
      return;
    const bool is_plain = std::ranges::all_of(*value, [](char letter) {
      return is_letter(letter) || is_digit(letter) ||
             std::string_view("-_./:").find(letter) != std::string_view::npos;
    });
    text += std::string(" -") + name + "=" +
            (is_plain ? *value : shell_quoted(*value));
  };
  add("http-addr", given.address);
  add("data-dir", given.data_dir);
  add("datacenter", given.datacenter);
  add("ca-file", given.ca_file);
  add("ca-path", given.ca_path);
  add("client-cert", given.client_cert);
  add("client-key", given.client_key);
  add("tls-server-name", given.tls_server_name);
  add("token-file", given.token_file);
  return text;
}

// This goes to standard error, because scripts for Consul compare the output.
void explain_undo(call& c, const client::client& api, client::response& done) {
  auto undo = parse_json_document(done.headers["x-praetor-undo"]);
  if (!undo)
    return; // Consul and 0.6.0 save nothing
  const auto name = printable(text_of(*undo, "Name"));
  const auto server = printable(text_of(*undo, "Server"));
  const auto failure = printable(text_of(*undo, "Error"));
  if (name.empty())
    return c.warn("the previous state was not saved, so this restore cannot be "
                  "undone: server " +
                  server + ": " + failure);
  const auto probe = api.call(api.read("/v1/snapshot/backups"));
  const bool is_token_lost = probe && probe->status == 403;
  auto flags = c.how;
  if (is_token_lost)
    flags.token_file.reset();
  c.to.err << "Server " << server
           << " saved the previous state. To return to it, run:\n"
           << "  praetor snapshot restore" << connection_flags(flags) << " "
           << name << '\n';
  if (!failure.empty())
    c.warn("that file may lack the writes that arrived during the restore: " +
           failure);
  if (is_token_lost)
    c.to.err << "The restore has replaced your token. The owner of an enrolled "
                "server needs none;\nothers use a management token of the "
                "snapshot.\nIf you have none, run 'praetor acl "
                "bootstrap'. If that reports a reset index,\nwrite the index "
                "to DATA_DIR/acl-bootstrap-reset on the leader, and run it "
                "again.\n";
}

} // namespace

int snapshot_save(call& c) {
  std::string format = "praetor";
  c.flags.text("format", format,
               "Snapshot format: praetor, or consul for a snapshot that Consul "
               "1.8 or later can restore. Defaults to praetor.");
  std::string name_fields;
  c.flags.text(
      "append-filename", name_fields,
      "Comma-separated fields to insert before the file's extension: version "
      "(of the leader), dc, node and status (leader or follower).");
  if (auto code = parse_file_name(c))
    return *code;
  bool for_consul = format == "consul";
  if (!for_consul && format != "praetor")
    return c.refuse("-format must be either 'praetor' or 'consul'");
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  auto path =
      extended_file_name(*api, c.arguments()[0], split_list(name_fields, ','));
  if (!path)
    return c.refuse("Failed to apply -append-filename", path);
  auto ask = api->read("/v1/snapshot");
  ask.add_if(for_consul, "format", format);
  auto got = save_snapshot(*api, ask, *path, *path + ".unverified", c.to.err);
  if (!got)
    return c.refuse(got.failure().text);
  tell_left_out(c, *got, for_consul ? "Consul 1.8" : "praetor");
  auto index = got->headers["x-consul-index"];
  return c.say("Saved and verified snapshot to index " +
               (index.empty() ? "0" : index));
}

int snapshot_restore(call& c) {
  std::vector<std::string> only;
  c.flags.texts("only", only,
                "Restore only this part of the state: kv/PREFIX, service/NAME, "
                "queries, config, intentions or acl.");
  bool is_dry_run = false;
  c.flags.boolean(
      "dry-run", is_dry_run,
      "Print what would be deleted or overwritten, without changing anything.");
  std::string key_file;
  declare_key_file_flag(c, key_file);
  prefix_guard guard(c, "only");
  if (auto code = parse_file_name(c))
    return *code;
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  for (const auto& part : only)
    if (part.starts_with("kv/") && !is_dry_run)
      if (auto ok = guard.check(*api, part.substr(3), "-only=kv/"); !ok)
        return c.refuse("Error restoring snapshot", ok);
  auto file = open_for_restore(*api, c.arguments()[0], key_file);
  if (!file)
    return c.refuse("Error opening snapshot file", file);
  auto ask = api->write("PUT", is_dry_run     ? "/v1/snapshot/plan"
                               : only.empty() ? "/v1/snapshot"
                                              : "/v1/snapshot/part");
  for (auto& part : only)
    ask.query.emplace_back("only", part);
  auto done = upload_snapshot(*api, ask, *file, c.to.err);
  if (!done)
    return c.refuse("Error restoring snapshot", done);
  if (auto findings = parse_json_document(done->headers["x-praetor-findings"]))
    for (const auto& finding : strings_of(*findings))
      c.to.err << "[WARN] " << printable(finding) << '\n';
  auto parts = parse_json_document(done->body); // a full restore has none
  c.report(parts ? *parts : boost::json::array());
  tell_left_out(c, *done, "praetor");
  if (!only.empty() || is_dry_run) {
    if (!c.wants_json())
      c.to.out << restored_parts(done->body, is_dry_run) << std::flush;
    return 0;
  }
  c.say("Restored snapshot");
  explain_undo(c, *api, *done);
  return 0;
}

} // namespace praetor::http::cli
