// config write, read, list and delete.

#include "http/cli/commands.hpp"
#include "http/cli/effects.hpp"
#include "http/cli/text.hpp"
#include "http/json/free_form.hpp"
#include "http/json/hcl.hpp"
#include "http/json/read.hpp"
#include "http/records/mesh/decode_mesh.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/hcl/hcl.hpp"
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
  return bad_input("invalid config entry kind: " + kind);
}

/// The settings of the mesh have a name in paths only.
std::string name_of(const json::value& entry, std::string_view kind) {
  return kind == "mesh" ? model::mesh_settings : text_of(entry, "Name");
}

/// The text of the file, or of standard input for "-".
result<std::string> file_data(const std::string& name, std::istream& in) {
  if (name.empty())
    return bad_input("Failed to load data: must specify a file "
                     "path or '-' for stdin");
  return argument_text(name == "-" ? name : "@" + name, in);
}

/// A config entry from a file.
struct entry_file {
  entry_choice key;
  std::string body; // JSON
};

// In HCL, a repeated attribute replaces the earlier one.
bool has_several_kinds(const std::string& text) {
  auto document = praetor::parse_hcl(text);
  return document &&
         std::ranges::count_if(document->items, [](const auto& item) {
           return equals_ignoring_case(item.keys.front().value, "Kind");
         }) > 1;
}

result<entry_file> parse_entry_file(const std::string& text) {
  auto parsed = http::parse_hcl(text);
  if (!parsed)
    return fail(parsed.failure().code, "Failed to decode config entry input: " +
                                           parsed.failure().text);
  if (has_several_kinds(text))
    return bad_input("Kind occurs more than once: use one file for each entry");
  // No type says which lists in the free-form Config stand for HCL blocks.
  for (auto& member : *parsed)
    if (equals_ignoring_case(member.key(), "Config"))
      member.value() =
          without_single_lists({{"Config", member.value()}})["Config"];
  auto body = canonical_json(*parsed);
  auto intentions = read_service_intentions(body);
  if (!intentions)
    return intentions.failure();
  if (*intentions)
    return entry_file{{std::string(intentions_kind), (*intentions)->name},
                      body};
  auto entry = read_config_entry(body);
  if (!entry)
    return entry.failure();
  return entry_file{{std::string(model::name_of(kind_of(*entry))), entry->name},
                    body};
}

result<entry_file> load_entry_file(const std::string& path, std::istream& in) {
  auto text = file_data(path, in);
  if (!text)
    return bad_input("Failed to load data: " + text.failure().text);
  auto file = parse_entry_file(*text);
  if (!file)
    return bad_input("Failed to decode config entry input: " +
                     file.failure().text);
  return file;
}

/// Consul's command prints the structs of its Go client, which begin with a
/// resolver's timeouts and omit some empty fields that the API shows.
json::value as_go_client_prints(const json::value& entry) {
  if (!entry.is_object())
    return entry;
  json::object printed;
  for (auto* name : {"ConnectTimeout", "RequestTimeout"})
    if (auto& timeout = member_of(entry, name); !timeout.is_null())
      printed.emplace(name, timeout);
  for (auto& [name, value] : entry.get_object()) {
    bool may_omit =
        name == "Protocol" || name == "Config" || name == "Routes" ||
        (name == "Services" && text_of(entry, "Kind") != "tcp-route");
    bool is_empty = value.is_null() || value == "" || value == json::array() ||
                    value == json::object();
    if (!may_omit || !is_empty)
      printed.emplace(name, value);
  }
  return printed;
}

/// The flags of `config delete`.
struct entry_deletion {
  entry_choice key;
  std::string filename;
  bool cas = false;
  std::uint64_t index = 0;

  void declare(flag_set& to) {
    to.text("kind", key.kind,
            "Kind of the config entry, such as service-defaults.");
    to.text("name", key.name, "Name of the config entry.");
    to.text(
        "filename", filename,
        "File with the config entry to delete, instead of -kind and -name.");
    to.boolean("cas", cas,
               "Check-and-set: delete only if the entry's ModifyIndex equals "
               "-modify-index.");
    to.number("modify-index", index, "ModifyIndex that -cas compares against.");
  }

  const char* problem() const {
    bool has_key = !key.kind.empty() || !key.name.empty();
    if (has_key != filename.empty())
      return has_key ? "filename can't be used with kind or name"
                     : "Must specify the -kind or -filename parameter";
    if (has_key && key.problem())
      return key.problem();
    if (cas == (index == 0))
      return cas ? "Must specify a -modify-index greater than 0 with -cas"
                 : "Cannot specify -modify-index without -cas";
    return nullptr;
  }
};

} // namespace

int config_write(call& c) {
  bool cas = false;
  std::uint64_t index = 0;
  c.flags.boolean("cas", cas,
                  "Check-and-set: write only if the entry's ModifyIndex equals "
                  "-modify-index.");
  c.flags.number("modify-index", index,
                 "ModifyIndex that -cas compares against.");
  c.flags.needs("modify-index", {"cas"});
  if (auto code = c.parse())
    return *code;
  if (c.arguments().size() != 1)
    return c.refuse("Must provide exactly one positional argument to specify "
                    "the config entry to write");
  auto file = load_entry_file(c.arguments()[0], c.to.in);
  if (!file)
    return c.refuse(file.failure().text);
  auto* api = c.connect(entries_no_agent);
  if (api == nullptr)
    return 1;
  auto ask = api->write("PUT", "/v1/config");
  ask.add_if(cas, "cas", std::to_string(index));
  ask.body = file->body + "\n";
  auto which = file->key.both();
  auto got = api->call_ok(ask);
  if (!got)
    return c.refuse("Error writing config entry " + which, got);
  if (got->body.find("true") == std::string::npos)
    return c.refuse("Config entry not updated: " + which);
  if (auto& warning = got->headers["x-praetor-warning"]; !warning.empty())
    c.to.err << "Warning: " << warning << "\n";
  return c.say("Config entry written: " + which);
}

int config_read(call& c) {
  entry_choice which;
  which.declare(c.flags);
  auto api = c.begin([&] { return which.problem(); }, entries_no_agent);
  if (!api)
    return api.exit_code();
  bool is_known = which.kind == intentions_kind ||
                  model::entry_kind_named(which.kind) ||
                  which.kind == sameness_kind;
  auto entry = is_known ? fetch(*api, api->write("GET", which.path()))
                        : no_such_kind(which.kind);
  if (!entry)
    return c.refuse("Error reading config entry " + which.both(), entry);
  return c.say(indented(as_go_client_prints(*entry), "    "));
}

int config_list(call& c) {
  entry_choice which;
  which.declare(c.flags, false);
  std::string filter;
  c.flags.text("filter", filter,
               "Filter expression. Only service-defaults can be filtered.");
  if (auto code = c.parse())
    return *code;
  if (which.kind.empty())
    return c.refuse(which.problem());
  auto* api = c.connect(entries_no_agent);
  if (api == nullptr)
    return 1;
  auto request = api->write("GET", "/v1/config/" + which.kind);
  request.add_unless_empty("filter", filter);
  auto entries = fetch(*api, request);
  if (!entries)
    return c.refuse("Error listing config entries for kind " +
                        health::quote(which.kind),
                    entries);
  if (*entries == json::array())
    c.warn_of_hidden_results();
  c.report(*entries);
  for (const auto& entry : items_of(*entries))
    c.say(printable(name_of(entry, which.kind)));
  return 0;
}

int config_delete(call& c) {
  entry_deletion flags;
  flags.declare(c.flags);
  auto api = c.begin([&] { return flags.problem(); }, entries_no_agent);
  if (!api)
    return api.exit_code();
  auto which = flags.key;
  if (!flags.filename.empty()) {
    auto file = load_entry_file(flags.filename, c.to.in);
    if (!file)
      return c.refuse(file.failure().text);
    which = file->key;
  }
  auto request = api->write("DELETE", which.path());
  bool was_absent = is_absent(*api, request);
  request.add_if(flags.cas, "cas", std::to_string(flags.index));
  auto done = api->call_ok(request);
  if (!done)
    return c.refuse("Error deleting config entry " + which.both(), done);
  if (flags.cas && done->body.find("true") == std::string::npos)
    return c.refuse("Config entry not deleted: " + which.both());
  if (was_absent)
    c.warn("config entry " + which.both() +
           " does not exist, so nothing was deleted");
  return c.say("Config entry deleted: " + which.both());
}

} // namespace praetor::http::cli
