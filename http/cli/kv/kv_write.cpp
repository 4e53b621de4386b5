// kv put and kv delete.

#include "http/cli/commands.hpp"
#include "http/cli/effects.hpp"
#include "http/cli/kv/kv_entries.hpp"
#include "http/cli/kv/prefixes.hpp"
#include "http/json/base64.hpp"

#include <ostream>

namespace praetor::http::cli {
namespace {

/// The agent answers true, or false if a condition failed.
result<bool> write_key(client::client& api, client::request what,
                       const std::string& key) {
  if (!key.empty() && key[0] == '/')
    return bad_input("Invalid key. Key must not begin with a '/': " + key);
  auto got = api.call_ok(what);
  if (!got)
    return got.failure();
  return got->body.find("true") != std::string::npos;
}

struct put_options {
  bool acquire = false;
  bool release = false;
  bool base64 = false;
  bool cas = false;
  std::uint64_t flags = 0;
  std::uint64_t modify_index = 0;
  std::string session;
  std::string ttl;
  bool renew = false;

  void declare(flag_set& to) {
    to.boolean("acquire", acquire,
               "Acquire a lock on the key. Requires -session.");
    to.boolean("release", release,
               "Release the lock on the key. Requires -session.");
    to.boolean("base64", base64,
               "Decode the value from base64 before writing it.");
    to.boolean("cas", cas,
               "Check-and-set: write only if the key's ModifyIndex equals "
               "-modify-index.");
    to.number("flags", flags,
              "Unsigned integer to store with the key for the application's "
              "own use.");
    to.number("modify-index", modify_index,
              "ModifyIndex that -cas compares against.");
    to.text("session", session, "Session ID for -acquire and -release.");
    to.text("ttl", ttl,
            "Time to live, such as 30s. The key expires unless it is written "
            "or renewed within this time.");
    to.boolean("renew", renew,
               "Renew the key's TTL without changing its value.");
    to.needs("modify-index", {"cas"});
    to.needs("session", {"acquire", "release"});
    to.excludes("acquire", {"release"});
    to.excludes("cas", {"acquire", "release"});
    to.excludes("renew", {"base64", "flags"});
  }

  client::request request(const client::client& api,
                          const std::string& key) const {
    auto out = api.write("PUT", "/v1/kv/" + key);
    out.add_if(flags != 0, "flags", std::to_string(flags));
    if (cas)
      out.query.emplace_back("cas", std::to_string(modify_index));
    else if (acquire)
      out.query.emplace_back("acquire", session);
    else if (release)
      out.query.emplace_back("release", session);
    out.add_unless_empty("ttl", ttl);
    out.add_if(renew, "renew");
    return out;
  }
};

int say_put(call& c, const put_options& options, const std::string& key,
            const result<bool>& done) {
  if (!done && options.cas && !c.is_in_doubt(done.failure()))
    return c.refuse("Error! Did not write to " + key, done);
  if (!done)
    return c.refuse("Error! Failed writing data", done);
  if (!*done && options.cas)
    return c.refuse("Error! Did not write to " + key + ": CAS failed");
  if (!*done && options.acquire)
    return c.refuse("Error! Did not acquire lock");
  if (!*done && options.release)
    return c.refuse("Error! Did not release lock");
  if (!*done && options.renew)
    return c.refuse("Error! Did not renew " + key +
                    ": the key has expired, does not exist or has no TTL");
  if (options.renew)
    return c.say("Success! Renewed: " + key);
  if (options.acquire)
    return c.say("Success! Lock acquired on: " + key);
  if (options.release)
    return c.say("Success! Lock released on: " + key);
  return c.say("Success! Data written to: " + key);
}

} // namespace

int kv_put(call& c) {
  put_options options;
  options.declare(c.flags);
  if (auto code = c.parse())
    return *code;
  const auto& words = c.arguments();
  if (words.empty())
    return c.refuse("Error! Missing KEY argument");
  if (words.size() > 2)
    return c.refuse("Error! Too many arguments (expected 1 or 2, got " +
                    std::to_string(words.size()) + ")");
  std::string value;
  if (words.size() == 2) {
    auto data = argument_data(words[1], c.to.in);
    if (!data)
      return c.refuse("Error! " + data.failure().text);
    value = *data;
  }
  if (options.base64) {
    auto bytes = decode_base64(value);
    if (!bytes)
      return c.refuse("Error! Cannot base 64 decode data", bytes);
    value = *bytes;
  }
  if (options.cas && options.modify_index == 0)
    return c.refuse("Must specify -modify-index with -cas!");
  if ((options.acquire || options.release) && options.session.empty())
    return c.refuse(
        "Error! Missing -session (required with -acquire and -release)");
  if (options.renew && words.size() == 2)
    return c.refuse("Error! Cannot specify DATA with -renew");
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  auto what = options.request(*api, words[0]);
  what.body = value;
  return say_put(c, options, words[0], write_key(*api, what, words[0]));
}

int kv_delete(call& c) {
  bool cas = false;
  bool recurse = false;
  std::uint64_t modify_index = 0;
  c.flags.boolean("cas", cas,
                  "Check-and-set: delete only if the key's ModifyIndex equals "
                  "-modify-index.");
  c.flags.boolean("recurse", recurse, "Delete all keys with the prefix.");
  c.flags.number("modify-index", modify_index,
                 "ModifyIndex that -cas compares against.");
  prefix_guard guard(c, "recurse");
  if (auto code = c.parse())
    return *code;
  const auto& words = c.arguments();
  if (words.size() > 1)
    return c.refuse(c.excess(1));
  auto key = plain_key(words.empty() ? "" : words[0]);
  if (key.empty() && !recurse)
    return c.refuse("Error! Missing KEY argument");
  if (cas && modify_index == 0)
    return c.refuse("Must specify -modify-index with -cas!");
  if (modify_index != 0 && !cas)
    return c.refuse("Cannot specify -modify-index without -cas!");
  if (cas && recurse)
    return c.refuse("Cannot specify both -cas and -recurse!");
  if (auto mistake = root_mistake(words); !mistake.empty())
    return c.refuse(mistake);
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  auto what = for_any_key(api->write("DELETE", "/v1/kv/" + key));
  bool was_absent = !recurse && is_absent(*api, what);
  if (auto ok = recurse ? guard.check(*api, key) : status(); !ok)
    return c.refuse("Error! Did not delete prefix " + key, ok);
  if (was_absent && key.ends_with('/'))
    if (auto names = names_with_prefix(*api, key); names && !names->empty())
      return c.refuse("Error! Did not delete key " + key +
                      ": it is a folder. To delete its keys, use -recurse.");
  what.add_if(recurse, "recurse");
  what.add_if(cas, "cas", std::to_string(modify_index));
  auto done = api->call_ok(what);
  if (!done && c.is_in_doubt(done.failure()))
    return c.refuse("Error deleting " + key, done);
  if (!done && recurse)
    return c.refuse("Error! Did not delete prefix " + key, done);
  if (!done && cas)
    return c.refuse("Error! Did not delete key " + key, done);
  if (!done)
    return c.refuse("Error deleting key " + key, done);
  if (cas && done->body.find("true") == std::string::npos)
    return c.refuse("Error! Did not delete key " + key + ": CAS failed");
  if (was_absent)
    c.warn("key " + key + " does not exist, so nothing was deleted");
  if (auto& warning = done->headers["x-praetor-warning"]; !warning.empty())
    c.warn(warning);
  return c.say(recurse ? "Success! Deleted keys with prefix: " + key
                       : "Success! Deleted key: " + key);
}

} // namespace praetor::http::cli
