// config write, read, list and delete.

#include "http/cli/commands.hpp"
#include "http/cli/records.hpp"
#include "http/cli/text.hpp"
#include "http/json/hcl.hpp"
#include "http/json/read.hpp"
#include "http/records/decode_mesh.hpp"
#include "http/records/encode_mesh.hpp"
#include "protocol/health/wording.hpp"

#include <boost/json.hpp>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

constexpr const char* entries_no_agent = "Error connect to Consul agent";

/// The flags -kind and -name, which choose a config entry.
struct entry_choice {
  std::string kind;
  std::string name;

  void declare(flag_set& to, bool has_name = true) {
    to.text("kind", kind,
            "Kind of the config entry, such as service-defaults. Required.");
    if (has_name)
      to.text("name", name, "Name of the config entry. Required.");
  }

  std::string both() const { return kind + "/" + name; }
  std::string path() const { return "/v1/config/" + both(); }

  /// The error about a missing flag, or null.
  const char* problem() const {
    return kind.empty()   ? "Must specify the -kind parameter"
           : name.empty() ? "Must specify the -name parameter"
                          : nullptr;
  }
};

error no_such_kind(const std::string& kind) {
  return fail(errc::bad_input, "invalid config entry kind: " + kind);
}

/// The settings of the mesh have a name in paths only.
std::string name_of(const json::value& entry, std::string_view kind) {
  return kind == "mesh" ? model::mesh_settings : text_of(entry, "Name");
}

/// The text of the file, or of standard input for "-".
result<std::string> file_data(const std::string& name, std::istream& in) {
  if (name.empty())
    return fail(errc::bad_input, "Failed to load data: must specify a file "
                                 "path or '-' for stdin");
  return argument_text(name == "-" ? name : "@" + name, in);
}

/// An entry of a kind that Consul 1.8 does not have, in the names and the order
/// of the API.
result<json::object> read_later_entry(const json::object& given) {
  auto entry = read_config_entry(canonical_json(given));
  if (!entry)
    return entry.failure();
  std::string text;
  json_writer out(text);
  write(out, *entry);
  auto read = parse_json(text);
  PRAETOR_ASSERT(read && read->is_object());
  return read->get_object();
}

bool has_later_fields(const json::value& entry) {
  auto read = read_config_entry(canonical_json(entry));
  return read && !read->later.json.empty();
}

result<json::object> read_entry(const std::string& text) {
  auto parsed = parse_hcl(text);
  if (!parsed)
    return fail(parsed.failure().code, "Failed to decode config entry input: " +
                                           parsed.failure().text);
  auto* kind = parsed->if_contains("Kind");
  if (kind == nullptr)
    kind = parsed->if_contains("kind");
  if (kind == nullptr)
    return fail(errc::bad_input,
                "Payload does not contain a kind/Kind key at the top level");
  if (!kind->is_string())
    return fail(errc::bad_input, "Kind value in payload is not a string");
  std::string name(kind->get_string());
  if (auto looks = entry_layout(name)) {
    auto entry = read_settings(*looks, *parsed);
    if (entry)
      return entry;
    // It may have fields that Consul 1.8 does not know.
    auto later = read_later_entry(*parsed);
    return later ? later : entry;
  }
  return read_later_entry(*parsed);
}

} // namespace

int config_write(call& c) {
  bool cas = false;
  std::uint64_t index = 0;
  c.flags.boolean("cas", cas,
                  "Check-and-set: write only if the entry's ModifyIndex equals "
                  "-modify-index.");
  c.flags.number("modify-index", index,
                 "ModifyIndex that -cas compares against.");
  if (auto code = c.parse())
    return *code;
  if (c.arguments().size() != 1)
    return c.refuse("Must provide exactly one positional argument to specify "
                    "the config entry to write");
  auto text = file_data(c.arguments()[0], c.to.in);
  if (!text)
    return c.refuse("Failed to load data: " + text.failure().text);
  auto entry = read_entry(*text);
  if (!entry)
    return c.refuse("Failed to decode config entry input: " +
                    entry.failure().text);
  auto* api = c.connect(entries_no_agent);
  if (api == nullptr)
    return 1;
  auto ask = api->write("PUT", "/v1/config");
  if (cas)
    ask.query.emplace_back("cas", std::to_string(index));
  ask.body = compact(*entry) + "\n";
  auto kind = text_of(*entry, "Kind");
  auto which = kind + "/" + name_of(*entry, kind);
  auto got = api->call_ok(ask);
  if (!got)
    return c.refuse("Error writing config entry " + which + ": " +
                    got.failure().text);
  if (got->body.find("true") == std::string::npos)
    return c.refuse("Config entry not updated: " + which);
  return c.say("Config entry written: " + which);
}

int config_read(call& c) {
  entry_choice which;
  which.declare(c.flags);
  auto api = c.begin([&] { return which.problem(); }, entries_no_agent);
  if (!api)
    return api.exit_code();
  auto looks = entry_layout(which.kind);
  bool is_known = looks || model::entry_kind_named(which.kind) ||
                  which.kind == sameness_kind;
  auto entry = is_known ? fetch(*api, api->write("GET", which.path()))
                        : no_such_kind(which.kind);
  if (!entry)
    return c.refuse("Error reading config entry " + which.both() + ": " +
                    entry.failure().text);
  bool is_plain = looks && !has_later_fields(*entry);
  return c.say(indented(
      is_plain ? json::value(laid_out(*looks, *entry)) : *entry, "    "));
}

int config_list(call& c) {
  entry_choice which;
  which.declare(c.flags, false);
  if (auto code = c.parse())
    return *code;
  if (which.kind.empty())
    return c.refuse(which.problem());
  auto* api = c.connect(entries_no_agent);
  if (api == nullptr)
    return 1;
  auto entries = fetch(*api, api->write("GET", "/v1/config/" + which.kind));
  if (!entries)
    return c.refuse("Error listing config entries for kind " +
                    health::quote(which.kind) + ": " + entries.failure().text);
  for (const auto& entry : items_of(*entries))
    c.say(printable(name_of(entry, which.kind)));
  return 0;
}

int config_delete(call& c) {
  entry_choice which;
  which.declare(c.flags);
  auto api = c.begin([&] { return which.problem(); }, entries_no_agent);
  if (!api)
    return api.exit_code();
  auto done = api->call_ok(api->write("DELETE", which.path()));
  if (!done)
    return c.refuse("Error deleting config entry " + which.both() + ": " +
                    done.failure().text);
  return c.say("Config entry deleted: " + which.both());
}

} // namespace praetor::http::cli
