// snapshot save, restore and inspect.

#include "http/cli/commands.hpp"
#include "http/cli/snapshot/snapshot_file.hpp"
#include "http/cli/text.hpp"
#include "http/records/snapshot_archive.hpp"

#include <optional>
#include <ostream>

namespace praetor::http::cli {
namespace {

// Checks for the only argument, the file; returns an exit code if it is wrong.
std::optional<int> parse_file_name(call& c) {
  if (auto code = c.parse())
    return code;
  if (c.arguments().empty())
    return c.refuse("Missing FILE argument");
  if (c.arguments().size() > 1)
    return c.refuse(c.excess(1));
  return std::nullopt;
}

/// What a restore of parts has changed, as the agent tells it.
std::string restored_parts(const std::string& told) {
  auto parts = parse_json(told);
  std::string text;
  if (parts)
    for (auto& one : items_of(*parts))
      text += "Restored " + text_of(one, "Part") + ": " +
              std::to_string(number_of(one, "Written")) + " written, " +
              std::to_string(number_of(one, "Removed")) + " removed, " +
              std::to_string(number_of(one, "Unchanged")) + " unchanged\n";
  return text;
}

// An archive for the other program, or from it, may have kinds of records that
// this one has no place for.
void tell_left_out(call& c, client::response& answer, const std::string& who) {
  if (auto& missing = answer.headers["x-praetor-left-out"]; !missing.empty())
    c.refuse("[WARN] Skipped records that " + who +
             " does not support: " + missing);
}

} // namespace

int snapshot_save(call& c) {
  std::string format = "praetor";
  c.flags.text("format", format,
               "Snapshot format: praetor, or consul for a snapshot that Consul "
               "1.8 or later can restore. Defaults to praetor.");
  if (auto code = parse_file_name(c))
    return *code;
  bool for_consul = format == "consul";
  if (!for_consul && format != "praetor")
    return c.refuse("-format must be either 'praetor' or 'consul'");
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  auto ask = api->read("/v1/snapshot");
  if (for_consul)
    ask.query.emplace_back("format", format);
  auto got = api->call_ok(ask);
  if (!got)
    return c.refuse("Error saving snapshot: " + got.failure().text);
  const auto& name = c.arguments()[0];
  if (for_consul) {
    auto archive = read_archive(got->body);
    if (archive && !archive->facts.producer.empty())
      return c.refuse("Error saving snapshot: the servers' version does not "
                      "support -format=consul; upgrade the servers first");
  }
  if (auto ok = write_snapshot(name, name + ".unverified", got->body); !ok)
    return c.refuse(ok.failure().text);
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
  if (auto code = parse_file_name(c))
    return *code;
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  auto bytes = client::read_file(c.arguments()[0]);
  if (!bytes)
    return c.refuse("Error opening snapshot file: " + bytes.failure().text);
  auto ask =
      api->write("PUT", only.empty() ? "/v1/snapshot" : "/v1/snapshot/part");
  for (auto& part : only)
    ask.query.emplace_back("only", part);
  ask.body = std::move(*bytes);
  auto done = api->call_ok(ask);
  if (!done)
    return c.refuse("Error restoring snapshot: " + done.failure().text);
  if (!only.empty()) {
    c.to.out << restored_parts(done->body) << std::flush;
    return 0;
  }
  tell_left_out(c, *done, "praetor");
  return c.say("Restored snapshot");
}

int snapshot_inspect(call& c) {
  if (auto code = parse_file_name(c))
    return *code;
  auto bytes = client::read_file(c.arguments()[0]);
  if (!bytes)
    return c.refuse("Error opening snapshot file: " + bytes.failure().text);
  auto archive = read_archive(*bytes);
  if (!archive)
    return c.refuse("Error verifying snapshot: " + archive.failure().text);
  auto& facts = archive->facts;
  return c.say("ID           " + facts.id + "\nSize         " +
               std::to_string(facts.size) + "\nIndex        " +
               std::to_string(facts.index) + "\nTerm         " +
               std::to_string(facts.term) + "\nVersion      " +
               std::to_string(facts.version) + "\n");
}

} // namespace praetor::http::cli
