// kv import. Each write costs the servers a sync of their logs, so it sends as
// many keys as possible in one transaction.

#include "http/cli/commands.hpp"
#include "http/cli/interrupt_guard.hpp"
#include "http/cli/kv/kv_entries.hpp"
#include "http/json/members.hpp"
#include "http/json/write.hpp"
#include "http/uri.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/model/command.hpp"
#include "protocol/model/filter/filter_text.hpp"

#include <algorithm>
#include <span>

namespace praetor::http::cli {
namespace {

using import_batch = std::span<const kv_import_entry>;

// With base64 and JSON, they stay within the default `txn_max_req_len`.
constexpr std::size_t import_batch_bytes_max = std::size_t{256} << 10;

/// Best effort, because reading the agent's limit needs operator:read.
status check_value_sizes(const client::client& api,
                         const std::vector<kv_import_entry>& entries) {
  constexpr std::size_t default_limit = 512 << 10;
  auto largest = std::ranges::max_element(
      entries, {}, [](const auto& entry) { return entry.value.size(); });
  if (largest == entries.end() || largest->value.size() <= default_limit)
    return {};
  auto agent = fetch(api, {.path = "/v1/agent/self"});
  auto limit =
      agent ? number_of(member_of(*agent, "DebugConfig"), "KVMaxValueSize") : 0;
  if (limit == 0 || largest->value.size() <= limit)
    return {};
  return bad_input("the value of " + printable(largest->key) +
                   " exceeds the limit of " + std::to_string(limit) + " bytes");
}

// JSON carries only UTF-8, and a transaction does not check names as a single
// write does.
bool fits_transaction(const std::string& key) {
  return invalid_utf8(key).empty() && trimmed(key, " ").size() == key.size() &&
         for_any_key({.path = "/v1/kv/" + key}).query.empty();
}

/// The first entry, with those after it that its transaction can carry.
import_batch first_batch(import_batch entries) {
  std::size_t count = 0;
  std::size_t bytes = 0;
  for (const auto& entry : entries) {
    bytes += entry.key.size() + entry.value.size();
    if (count == model::txn_operations_max || bytes > import_batch_bytes_max ||
        !fits_transaction(entry.key))
      break;
    // The history tells the versions of a key apart by their indexes.
    if (std::ranges::count(entries.first(count), entry.key,
                           &kv_import_entry::key) > 0)
      break;
    ++count;
  }
  return entries.first(std::max<std::size_t>(count, 1));
}

std::string transaction_of(import_batch batch) {
  std::string body;
  json_writer json(body);
  json.begin_array();
  for (const auto& entry : batch) {
    json.begin_object();
    json.key("KV");
    json.begin_object();
    json.field("Verb", "set");
    json.field("Key", entry.key);
    json.field("Flags", entry.flags);
    json.key("Value");
    json.base64(entry.value);
    json.end_object();
    json.end_object();
  }
  json.end_array();
  return body;
}

void say_imported(call& c, import_batch batch) {
  std::string lines;
  for (const auto& entry : batch)
    lines += "Imported: " +
             (invalid_utf8(entry.key).empty() ? printable(entry.key)
                                              : encode_path(entry.key)) +
             "\n";
  lines.pop_back();
  c.say(lines);
}

int import_singly(call& c, const client::client& api, import_batch batch) {
  for (const auto& entry : batch) {
    auto write = for_any_key(api.write("PUT", "/v1/kv/" + entry.key));
    write.add_if(entry.flags != 0, "flags", std::to_string(entry.flags));
    write.body = entry.value;
    if (auto done = api.call_ok(write); !done)
      return c.refuse(
          "Error! Failed writing data for key " + printable(entry.key), done);
    say_imported(c, {&entry, 1});
  }
  return 0;
}

int import_together(call& c, const client::client& api, import_batch batch) {
  auto write = api.write("PUT", "/v1/txn");
  write.body = transaction_of(batch);
  auto done = api.call(write);
  // A rejected transaction has changed nothing. Single writes either stay
  // within the agent's limits, or show which key it rejects.
  if (done && done->status / 100 == 4)
    return import_singly(c, api, batch);
  if (done && done->status != 200)
    done = client::unexpected(*done);
  if (!done)
    return c.refuse("Error! Failed writing data for key " +
                        printable(batch.front().key) + " and the next " +
                        std::to_string(batch.size() - 1) + ", up to " +
                        printable(batch.back().key),
                    done);
  say_imported(c, batch);
  return 0;
}

} // namespace

int kv_import(call& c) {
  std::string prefix;
  c.flags.text(
      "prefix", prefix,
      "Prefix for the imported keys. A slash separates it from each key.");
  if (auto code = c.parse())
    return *code;
  const auto& words = c.arguments();
  if (words.empty())
    return c.refuse("Error! Missing DATA argument");
  if (words.size() > 1)
    return c.refuse("Error! " + c.excess(1));
  if (words[0].empty())
    return c.refuse("Error! Empty DATA argument");
  auto data = argument_text(words[0], c.to.in);
  if (!data)
    return c.refuse("Error! " + data.failure().text);
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  // All entries are read before the first is written, so that a file with a
  // fault changes nothing.
  auto entries = read_kv_entries(*data);
  if (!entries)
    return c.refuse(entries.failure().text);
  if (auto ok = check_value_sizes(*api, *entries); !ok)
    return c.refuse("Error! Nothing was imported", ok);
  prefix = std::string(trimmed(prefix, "/"));
  if (!prefix.empty())
    for (auto& entry : *entries)
      entry.key = prefix + "/" + entry.key;
  const interrupt_guard guard(
      {.notice = "\nUp to " + std::to_string(model::txn_operations_max) +
                 " keys after the last printed one may have been written "
                 "too.\n"});
  for (import_batch rest = *entries; !rest.empty();) {
    const auto batch = first_batch(rest);
    if (const int code = batch.size() == 1 ? import_singly(c, *api, batch)
                                           : import_together(c, *api, batch))
      return code;
    rest = rest.subspan(batch.size());
  }
  return 0;
}

} // namespace praetor::http::cli
