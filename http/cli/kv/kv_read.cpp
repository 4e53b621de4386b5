// kv get and kv export.

#include "http/cli/commands.hpp"
#include "http/cli/kv/kv_entries.hpp"
#include "http/cli/terminal.hpp"
#include "http/cli/text.hpp"

#include <boost/json.hpp>

#include "protocol/base/strings.hpp"
#include <ostream>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

/// Entries or keys below a path; none where the agent says 404.
result<json::value> fetch_keys(client::client& api, const std::string& key,
                               const char* mode,
                               const std::string& separator = "",
                               bool* is_filtered = nullptr) {
  auto ask = for_any_key(api.read("/v1/kv/" + key));
  if (*mode != '\0')
    ask.query.emplace_back(mode, "");
  ask.add_unless_empty("separator", separator);
  auto response = api.call(ask);
  // A wrong prefix must not pass for an empty tree, as in an export.
  const auto& prefix = api.how().path_prefix;
  if (response && response->status == 404 && !prefix.empty() &&
      !response->headers.contains("x-consul-index"))
    return bad_input("no agent serves the path prefix " + prefix +
                     "; check -http-addr");
  if (response && is_filtered != nullptr)
    *is_filtered =
        response->headers.contains("x-consul-results-filtered-by-acls");
  return client::json_body_or(response, json::array());
}

// Unlike a listing, the read of one key reveals that a rule is missing.
bool is_denied(const client::client& api, const std::string& prefix) {
  auto response = api.call(
      for_any_key(api.read("/v1/kv/" + (prefix.empty() ? "-" : prefix))));
  return !response || response->status == 403;
}

struct entry {
  std::string key;
  std::string value; // decoded, unless base 64 was asked for
  row numbers;       // create index, flags, lock index, modify index
  std::string session;
  std::string end; // when it ends by itself, or empty
};

entry entry_of(const json::value& v, bool base64) {
  entry out;
  out.key = text_of(v, "Key");
  out.session = text_of(v, "Session");
  out.end = text_of(v, "ExpirationTime");
  for (auto name : {"CreateIndex", "Flags", "LockIndex", "ModifyIndex"})
    out.numbers.push_back(std::to_string(number_of(v, name)));
  auto encoded = text_of(v, "Value");
  auto bytes = decode_base64(encoded);
  out.value = base64 || !bytes ? std::move(encoded) : *std::move(bytes);
  return out;
}

std::string detailed(const entry& e) {
  const auto& n = e.numbers;
  auto session = e.session.empty() ? "-" : e.session;
  std::vector<row> rows = {{"CreateIndex", n[0]}, {"Flags", n[1]},
                           {"Key", e.key},        {"LockIndex", n[2]},
                           {"ModifyIndex", n[3]}, {"Session", session}};
  if (!e.end.empty())
    rows.insert(rows.begin() + 1, {"ExpirationTime", e.end});
  auto text = tabbed(rows, 6);
  if (e.value.empty())
    return text + "Value";
  // The value is written as it is: it may hold lines and tabs of its own.
  std::string label = "Value";
  label.resize(e.end.empty() ? 17 : 20, ' ');
  return text + label + e.value;
}

int list_keys(call& c, const json::value& keys) {
  c.report(keys);
  auto names = strings_of(keys);
  for (auto& name : names)
    name = printable(name);
  return names.empty() ? 0 : c.say(join_with(names, "\n"));
}

// Prevents a line of a value from looking like another key.
std::string with_indented_lines(std::string_view value) {
  std::string text;
  for (std::size_t i = 0; i < value.size(); ++i) {
    text += value[i];
    if (value[i] == '\n' && i + 1 < value.size())
      text += "  | ";
  }
  return text;
}

int list_entries(call& c, const json::value& entries, bool in_detail,
                 bool base64) {
  c.report(entries);
  const bool marks_lines = is_terminal(c.to.out);
  std::string text;
  for (const auto& v : view_of_items(entries)) {
    auto e = entry_of(v, base64);
    if (marks_lines)
      e.value = with_indented_lines(e.value);
    if (!text.empty())
      text += in_detail ? "\n\n" : "\n";
    text += in_detail ? detailed(e) : printable(e.key) + ":" + e.value;
  }
  return text.empty() ? 0 : c.say(text);
}

int one_entry(call& c, const json::value& entries, const std::string& key,
              bool in_detail, bool base64) {
  auto found = items_of(entries);
  if (found.empty())
    return c.refuse("Error! No key exists at: " + key);
  c.report(found.front());
  auto e = entry_of(found.front(), base64);
  return c.say(in_detail ? detailed(e) : e.value);
}

} // namespace

int kv_get(call& c) {
  bool base64 = false;
  bool in_detail = false;
  bool keys = false;
  bool recurse = false;
  std::string separator = "/";
  c.flags.boolean("base64", base64, "Print the value base64-encoded.");
  c.flags.boolean("detailed", in_detail,
                  "Also print the key's metadata: indexes, flags and session.");
  c.flags.boolean(
      "keys", keys,
      "List the names of the keys with the prefix, without their values.");
  c.flags.boolean("recurse", recurse,
                  "Print all keys with the prefix, and their values.");
  c.flags.text("separator", separator,
               "With -keys, list key names only up to this separator. Defaults "
               "to \"/\".");
  if (auto code = c.parse())
    return *code;
  const auto& words = c.arguments();
  if (words.size() > 1)
    return c.refuse(c.excess(1));
  auto key = plain_key(words.empty() ? "" : words[0]);
  if (key.empty() && !recurse && !keys)
    return c.refuse("Error! Missing KEY argument");
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  auto found = keys ? fetch_keys(*api, key, "keys", separator)
                    : fetch_keys(*api, key, recurse ? "recurse" : "");
  if (!found)
    return c.refuse("Error querying Consul agent", found);
  // Without a token, hidden keys are only a guess, which scripts are spared.
  if ((keys || recurse) && (*found == json::array() || is_terminal(c.to.err)))
    c.warn_of_hidden_results();
  if (keys)
    return list_keys(c, *found);
  if (recurse)
    return list_entries(c, *found, in_detail, base64);
  return one_entry(c, *found, key, in_detail, base64);
}

int kv_export(call& c) {
  auto api = c.begin([&] { return c.excess(1); });
  if (!api)
    return api.exit_code();
  const auto& words = c.arguments();
  bool is_filtered = false;
  const auto prefix = plain_key(words.empty() ? "" : words[0]);
  auto found = fetch_keys(*api, prefix, "recurse", "", &is_filtered);
  if (!found)
    return c.refuse("Error querying Consul agent", found);
  const bool is_empty = *found == json::array();
  if (is_empty &&
      (is_filtered || (c.may_hide_results() && is_denied(*api, prefix))))
    return c.refuse("Error! Nothing was exported: ACLs hide the keys. Use a "
                    "token that has key:read for them.");
  if (is_filtered)
    c.warn_of_acls(
        "the export is incomplete: ACLs hide some keys from this token");
  else if (is_empty)
    c.warn("the export is empty: no key has this prefix");
  json::array out;
  for (const auto& v : items_of(*found)) {
    out.push_back({{"key", text_of(v, "Key")},
                   {"flags", number_of(v, "Flags")},
                   {"value", text_of(v, "Value")}});
    if (auto exact = text_of(v, "KeyEscaped"); !exact.empty())
      out.back().get_object()["key_escaped"] = exact;
  }
  return c.say(indented(out, "\t"));
}

} // namespace praetor::http::cli
