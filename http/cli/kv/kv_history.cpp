// kv history, diff, restore and erase-history: earlier versions of keys.

#include "http/cli/change_line.hpp"
#include "http/cli/commands.hpp"
#include "http/cli/kv/kv_entries.hpp"
#include "http/cli/kv/line_diff.hpp"
#include "http/cli/kv/prefixes.hpp"
#include "http/cli/text.hpp"
#include "http/client/json.hpp"
#include "http/options.hpp"

#include <boost/json.hpp>

#include <map>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

constexpr const char* no_answer = "Error querying Consul agent: ";

// Such an agent answers with what there is now.
constexpr const char* no_versions =
    "the agent is Consul, which keeps no history of keys";

// -- kv diff ------------------------------------------------------------------

constexpr int is_equal = 0;
constexpr int has_differences = 1;
constexpr int is_in_trouble = 2;

/// "app/conf@57": digits after the last @ are an index.
struct version_name {
  std::string key;
  std::string index; // empty: as it is now

  explicit version_name(const std::string& text) : key(plain_key(text)) {
    auto at = key.rfind('@');
    if (at == key.npos || !parse_uint(key.substr(at + 1)))
      return;
    index = key.substr(at + 1);
    key.resize(at);
  }
  std::string shown(const std::string& below) const {
    return printable(key + below) + (index.empty() ? "" : "@" + index);
  }
};

/// Values by the part of the key's name that follows the prefix.
using values = std::map<std::string, std::string>;

result<values> fetch_values(const client::client& api, const version_name& of,
                            bool recurse) {
  auto ask = for_any_key(api.read("/v1/kv/" + of.key));
  ask.add_unless_empty("at", of.index);
  ask.add_if(recurse, "recurse");
  auto response = api.call(ask);
  if (response && response->status == 404)
    return values();
  auto entries = client::json_or_explanation(response);
  if (!entries)
    return entries.failure();
  values found;
  for (const auto& one : items_of(*entries)) {
    auto key = text_of(one, "Key");
    auto value = decode_base64(text_of(one, "Value"));
    if (!value || !key.starts_with(of.key))
      return fail(errc::corrupt, "the response is not a list of KV entries");
    if (auto at = parse_uint(of.index);
        at && number_of(one, "ModifyIndex") > *at)
      return fail(errc::unsupported, no_versions);
    found[key.substr(of.key.size())] = *value;
  }
  return found;
}

/// A page for one key that differs: its names, and its lines.
std::string key_diff(const std::string& names, const std::string* before,
                     const std::string* after) {
  static const std::string nothing;
  const auto& a = before == nullptr ? nothing : *before;
  const auto& b = after == nullptr ? nothing : *after;
  bool is_binary = a.find('\0') != a.npos || b.find('\0') != b.npos;
  return names +
         (is_binary ? "Binary values of " + std::to_string(a.size()) + " and " +
                          std::to_string(b.size()) + " bytes differ\n"
                    : line_diff(a, b));
}

std::string all_diffs(const version_name& from, const values& before,
                      const version_name& to, const values& after,
                      json::array& records) {
  auto all = before;
  all.insert(after.begin(), after.end()); // the names of both
  std::string out;
  for (const auto& [name, ignored] : all) {
    auto old = before.find(name);
    auto now = after.find(name);
    auto* a = old == before.end() ? nullptr : &old->second;
    auto* b = now == after.end() ? nullptr : &now->second;
    if (a != nullptr && b != nullptr && *a == *b)
      continue;
    auto label = [&](const version_name& of, auto* value) {
      return value == nullptr ? "/dev/null" : of.shown(name);
    };
    auto version = [&, &suffix = name](const version_name& of, auto* value) {
      return value == nullptr ? json::value()
                              : json::value{{"Key", of.key + suffix},
                                            {"Value", encode_base64(*value)}};
    };
    records.push_back(
        {{"Before", version(from, a)}, {"After", version(to, b)}});
    out += key_diff("--- " + label(from, a) + "\n+++ " + label(to, b) + "\n", a,
                    b);
  }
  return out;
}

// -- kv restore ---------------------------------------------------------------

struct restore_options {
  std::uint64_t at = 0;
  std::uint64_t modify_index = 0;
  bool cas = false;
  bool recurse = false;
  bool dry_run = false;
  bool keep_locked = false;

  void declare(flag_set& to) {
    to.number("at", at,
              "Raft index to restore to, as shown by changes or kv history. "
              "Required.");
    to.boolean("recurse", recurse, "Restore all keys with the prefix.");
    to.boolean("dry-run", dry_run,
               "Print what would change without changing anything.");
    to.boolean("keep-locked", keep_locked,
               "Skip locked keys instead of failing.");
    to.boolean("cas", cas,
               "Check-and-set: restore only if none of the keys has changed "
               "after -modify-index.");
    to.number("modify-index", modify_index,
              "Index that -cas compares against, as printed by -dry-run.");
  }

  std::string fault(const call& c) const {
    if (c.arguments().size() > 1)
      return c.excess(1);
    if (c.arguments().empty() && !recurse)
      return "Error! Missing KEY argument";
    if (at == 0)
      return "Must specify -at, the index to restore to";
    if (cas != (modify_index != 0))
      return cas ? "Must specify -modify-index with -cas!"
                 : "Cannot specify -modify-index without -cas!";
    return root_mistake(c.arguments());
  }

  client::request request(const client::client& api,
                          const std::string& key) const {
    auto out = for_any_key(api.write("PUT", "/v1/kv-restore/" + key));
    out.query.emplace_back("at", std::to_string(at));
    out.add_if(cas, "cas", std::to_string(modify_index));
    out.add_if(recurse, "recurse");
    out.add_if(dry_run, "dry-run");
    out.add_if(keep_locked, "keep-locked");
    return out;
  }
};

/// "Deleted app/x@41", where 41 is the version that gave way.
result<std::vector<std::string>> keys_to_restore(const client::client& api,
                                                 restore_options options,
                                                 const std::string& prefix) {
  options.dry_run = true;
  auto plan =
      client::json_or_explanation(api.call(options.request(api, prefix)));
  if (!plan)
    return plan.failure();
  std::vector<std::string> keys;
  for (const auto& change : items_of(member_of(*plan, "Changes")))
    keys.push_back(text_of(change, "Key"));
  return keys;
}

std::string restored_line(const json::value& change, bool is_dry_run) {
  auto action = text_of(change, "Action");
  auto replaced = number_of(change, "Replaced");
  auto verb = action == "delete"   ? (is_dry_run ? "Would delete " : "Deleted ")
              : action == "create" ? (is_dry_run ? "Would create " : "Created ")
              : is_dry_run         ? "Would restore "
                                   : "Restored ";
  return verb + printable(text_of(change, "Key")) +
         (replaced == 0 ? "" : "@" + std::to_string(replaced));
}

int say_restored(call& c, const restore_options& options,
                 const json::value& done) {
  c.report(done);
  auto changes = items_of(member_of(done, "Changes"));
  for (const auto& one : changes)
    c.say(restored_line(one, options.dry_run));
  for (const auto& one : strings_of(member_of(done, "Locked")))
    c.say("Skipped locked key: " + printable(one));
  auto index = std::to_string(number_of(done, "Index"));
  if (changes.empty())
    return c.say("Nothing differs from index " + std::to_string(options.at));
  if (options.dry_run)
    return c.say("Dry run: nothing was changed. To apply exactly these "
                 "changes, use -cas -modify-index=" +
                 index + " in place of -dry-run");
  return c.say("Success! Restored to index " + std::to_string(options.at) +
               ": " + std::to_string(changes.size()) + " keys, at index " +
               index);
}

} // namespace

int kv_history(call& c) {
  auto api = c.begin([&]() -> std::string {
    return c.arguments().empty() ? "Error! Missing KEY argument" : c.excess(1);
  });
  if (!api)
    return api.exit_code();
  auto key = plain_key(c.arguments()[0]);
  auto ask = for_any_key(api->read("/v1/kv/" + key));
  ask.query.emplace_back("history", "");
  auto got = client::json_or_explanation(api->call(ask));
  if (!got)
    return c.refuse(no_answer + got.failure().text);
  for (const auto& one : items_of(*got))
    if (text_of(one, "Kind").empty())
      return c.refuse(no_answer + std::string(no_versions));
  if (c.wants_json())
    return c.say(indented(*got, "    "));
  auto versions = items_of(*got);
  if (versions.empty())
    return c.refuse("Error! No history exists for key: " + printable(key));
  std::vector<row> rows = {{"Index", "Time", "Value", "By"}};
  for (const auto& one : versions) {
    const auto& after = member_of(one, "After");
    rows.push_back({std::to_string(number_of(one, "Index")), change_time(one),
                    after.is_null() ? "(deleted)" : short_value(after),
                    change_author(one)});
  }
  return c.say(columns(rows));
}

int kv_erase_history(call& c) {
  auto api = c.begin([&]() -> std::string {
    return c.arguments().empty() ? "Error! Missing KEY argument" : c.excess(1);
  });
  if (!api)
    return api.exit_code();
  auto key = plain_key(c.arguments()[0]);
  auto done = client::json_or_explanation(
      api->call(for_any_key(api->write("DELETE", "/v1/kv-history/" + key))));
  if (!done)
    return c.refuse("Error erasing the history of " + printable(key), done);
  if (*done != true)
    return c.refuse("Error! No history exists for key: " + printable(key));
  return c.say("Success! Erased the earlier values of: " + printable(key));
}

int kv_diff(call& c) {
  bool recurse = false;
  c.flags.boolean("recurse", recurse, "Compare all keys under two prefixes.");
  if (auto code = c.parse())
    return *code == 0 ? 0 : is_in_trouble;
  auto trouble = [&](const std::string& text) {
    c.refuse(text);
    return is_in_trouble;
  };
  if (c.arguments().size() != 2)
    return trouble("Error! Expected two keys, got " +
                   std::to_string(c.arguments().size()));
  auto* api = c.connect();
  if (api == nullptr)
    return is_in_trouble;
  version_name from(c.arguments()[0]);
  version_name to(c.arguments()[1]);
  auto before = fetch_values(*api, from, recurse);
  if (!before)
    return trouble(no_answer + before.failure().text);
  auto after = fetch_values(*api, to, recurse);
  if (!after)
    return trouble(no_answer + after.failure().text);
  if (before->empty() && after->empty())
    return trouble("Error! No key exists at: " + from.shown("") + ", " +
                   to.shown(""));
  json::array records;
  auto text = all_diffs(from, *before, to, *after, records);
  c.report(records);
  if (!c.wants_json())
    c.to.out << text;
  return text.empty() ? is_equal : has_differences;
}

int kv_restore(call& c) {
  restore_options options;
  options.declare(c.flags);
  prefix_guard guard(c, "recurse");
  auto api = c.begin([&] { return options.fault(c); });
  if (!api)
    return api.exit_code();
  auto key = plain_key(c.arguments().empty() ? "" : c.arguments()[0]);
  auto failed = [&](const std::string& why) {
    return c.refuse("Error! Did not restore " + printable(key) + ": " + why);
  };
  if (options.recurse && !options.dry_run && guard.applies_to(key)) {
    // The folder may exist only in the history.
    auto keys = keys_to_restore(*api, options, key);
    auto ok = keys ? guard.check(*api, key, {}, *keys) : status(keys.failure());
    if (!ok)
      return failed(ok.failure().text);
  }
  auto got = api->call(options.request(*api, key));
  if (got && got->status == 404)
    return failed(no_versions);
  auto done = client::json_or_explanation(got);
  if (!done && c.is_in_doubt(done.failure()))
    return c.refuse("Error restoring " + printable(key), done);
  return done ? say_restored(c, options, *done) : failed(done.failure().text);
}

} // namespace praetor::http::cli
