#include "http/cli/connect/intention.hpp"

#include "http/cli/commands.hpp"
#include "http/cli/records.hpp"
#include "http/cli/text.hpp"
#include "protocol/health/wording.hpp"
#include "protocol/model/mesh/intention_names.hpp"

#include <boost/json.hpp>

#include <ctime>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

constexpr const char* path = "/v1/connect/intentions";
constexpr const char* usual_space = "default";

/// "Thursday, 02-Jan-20 03:04:05 UTC", in the time zone of this machine.
std::string local_time(const std::string& text) {
  std::tm parts{};
  const char* end = ::strptime(text.c_str(), "%Y-%m-%dT%H:%M:%S", &parts);
  if (end == nullptr)
    return text;
  auto seconds = ::timegm(&parts);
  int hours = 0;
  int minutes = 0;
  // The zone is "Z" or an offset such as "+02:00".
  auto zone = std::string(end).find_first_of("+-");
  if (zone != std::string::npos &&
      std::sscanf(end + zone + 1, "%d:%d", &hours, &minutes) == 2)
    seconds -= (end[zone] == '+' ? 60 : -60) * (hours * 60 + minutes);
  ::localtime_r(&seconds, &parts);
  char out[64]; // the longest day's name and a zone's leave half of it free
  return {out,
          std::strftime(out, sizeof out, "%A, %d-%b-%y %H:%M:%S %Z", &parts)};
}

std::string without_usual_space(const std::string& text) {
  auto prefix = std::string(usual_space) + "/";
  return text.starts_with(prefix)
             ? model::qualified_service(text.substr(prefix.size()))
             : text;
}

result<std::vector<json::value>>
read_intentions(const std::vector<std::string>& files) {
  std::vector<json::value> out;
  for (const auto& file : files) {
    auto text = client::read_text(file);
    if (!text)
      return text.failure();
    auto parsed = parse_json_document(*text);
    auto one = parsed ? read_record(intention_layout, *parsed)
                      : result<json::object>(parsed.failure());
    if (!one)
      return bad_input(file + ": " + one.failure().text);
    if (!items_of(member_of(*parsed, "Permissions")).empty())
      return bad_input(file + ": Permissions is not supported: write a "
                              "service-intentions entry with config write");
    if (!text_of(*parsed, "SourcePeer").empty())
      return bad_input(file + ": SourcePeer is not supported: write a "
                              "service-intentions entry with config write");
    if (auto action = text_of(*parsed, "Action");
        !action.empty() && action != "allow" && action != "deny")
      return bad_input(file + ": Action must be allow or deny");
    out.emplace_back(*std::move(one));
  }
  return out;
}

result<std::vector<json::value>>
named_intention(const std::vector<std::string>& words, const char* action,
                const std::map<std::string, std::string>& meta) {
  if (words.size() != 2)
    return bad_input("Must specify two arguments: source and destination");
  auto source = parse_target(words[0]);
  if (!source)
    return bad_input("Invalid intention source: " + source.failure().text);
  auto destination = parse_target(words[1]);
  if (!destination)
    return bad_input("Invalid intention destination: " +
                     destination.failure().text);
  json::object out{{"SourceNS", source->name_space},
                   {"SourceName", source->name},
                   {"DestinationNS", destination->name_space},
                   {"DestinationName", destination->name},
                   {"SourceType", "consul"},
                   {"Action", action}};
  if (!meta.empty())
    out["Meta"] = json::value_from(meta);
  return std::vector<json::value>{out};
}

/// Creates an intention, or replaces the one between the same two.
int put_intention(call& c, const client::client& api,
                  const json::value& intention, bool replaces) {
  auto source = side_of(intention, "Source");
  auto destination = side_of(intention, "Destination");
  auto between = " intention with source " + health::quote(source) +
                 " and destination " + health::quote(destination) + ": ";
  if (replaces) {
    auto old = find_intention(api, source, destination);
    if (!old)
      return c.refuse(
          "Error looking up intention for replacement with source " +
              health::quote(source) + " and destination " +
              health::quote(destination),
          old);
    if (!old->is_null()) {
      auto done = write_intention(api, intention, *old);
      return done ? 0
                  : c.refuse("Error replacing" + between + done.failure().text);
    }
  }
  auto done = write_intention(api, intention, nullptr);
  auto words = describe_intention(intention);
  return done ? c.say("Created: " + words)
              : c.refuse("Error creating intention " + health::quote(words),
                         done);
}

/// A request for a stored intention. Intentions from config entries have no ID,
/// and are addressed by their source and destination.
client::request intention_request(const client::client& api, const char* method,
                                  const json::value& intention) {
  auto id = text_of(intention, "ID");
  auto request = api.write(method, path + ("/" + (id.empty() ? "exact" : id)));
  if (id.empty()) {
    request.query.emplace_back("source", side_of(intention, "Source"));
    request.query.emplace_back("destination",
                               side_of(intention, "Destination"));
  }
  return request;
}

/// Identifies an intention by one argument, its ID, or by two service names.
result<json::value> chosen_intention(const client::client& api,
                                     const std::vector<std::string>& words) {
  constexpr std::size_t id_size = 36;
  if (words.size() == 1 && words[0].size() != id_size)
    return bad_input(health::quote(words[0]) +
                     " is not an intention ID: UUID must be 36 characters. "
                     "Specify an ID, or a source and a destination.");
  if (words.size() == 1)
    return json::value(json::object{{"ID", words[0]}});
  if (words.size() != 2)
    return bad_input("command requires exactly 1 or 2 arguments");
  auto found = find_intention(api, words[0], words[1]);
  if (!found)
    return found.failure();
  if (found->is_null())
    return fail(errc::not_found, "Intention with source " +
                                     health::quote(words[0]) +
                                     " and destination " +
                                     health::quote(words[1]) + " not found.");
  return found;
}

std::string table_of(const json::value& intention) {
  std::vector<row> rows{{"Source:", side_of(intention, "Source")},
                        {"Destination:", side_of(intention, "Destination")}};
  for (std::string field : {"Action", "ID", "Description"})
    if (auto text = text_of(intention, field); !text.empty())
      rows.push_back({field + ":", text});
  const auto& meta = member_of(intention, "Meta");
  for (const auto& [key, value] : fields_of(meta))
    rows.push_back(
        {"Meta[" + std::string(key) + "]:", std::string(value.get_string())});
  rows.push_back({"Created At:", local_time(text_of(intention, "CreatedAt"))});
  return columns(rows);
}

} // namespace

result<intention_target> parse_target(const std::string& text) {
  auto slash = text.find('/');
  if (slash == std::string::npos)
    return intention_target{text, ""};
  auto name = text.substr(slash + 1);
  if (name.find('/') != std::string::npos && !text.starts_with("default/") &&
      !text.starts_with("peer:"))
    return bad_input("target can contain at most one '/'");
  return intention_target{name, text.substr(0, slash)};
}

std::string side_of(const json::value& intention, const std::string& side) {
  auto space = text_of(intention, side + "NS");
  if (auto peer = text_of(intention, side + "Peer"); !peer.empty())
    space = "peer:" + peer;
  auto name = text_of(intention, side + "Name");
  return space.empty() || space == usual_space ? model::qualified_service(name)
                                               : space + "/" + name;
}

std::string describe_intention(const json::value& intention) {
  auto action = text_of(intention, "Action");
  if (auto count = items_of(member_of(intention, "Permissions")).size())
    action =
        std::to_string(count) + (count == 1 ? " permission" : " permissions");
  return printable(side_of(intention, "Source") + " => " +
                   side_of(intention, "Destination") + " (" + action + ")");
}

result<json::value> find_intention(const client::client& api,
                                   const std::string& source,
                                   const std::string& destination) {
  auto all = fetch(api, api.write("GET", path));
  if (!all)
    return all;
  for (const auto& one : items_of(*all))
    if (side_of(one, "Source") == without_usual_space(source) &&
        side_of(one, "Destination") == without_usual_space(destination))
      return one;
  return json::value();
}

result<client::response> write_intention(const client::client& api,
                                         json::value intention,
                                         const json::value& existing) {
  if (!existing.is_null())
    intention.get_object()["ID"] = text_of(existing, "ID");
  auto ask = existing.is_null() && text_of(intention, "ID").empty()
                 ? api.write("POST", path)
                 : intention_request(api, "PUT", intention);
  ask.body = compact(laid_out(intention_layout, intention)) + "\n";
  return api.call_ok(ask);
}

int intention_create(call& c) {
  bool allows = false;
  bool denies = false;
  bool by_files = false;
  bool replaces = false;
  std::map<std::string, std::string> meta;
  c.flags.boolean(
      "allow", allows,
      "Create an intention that allows connections. This is the default.");
  c.flags.boolean("deny", denies,
                  "Create an intention that denies connections.");
  c.flags.boolean(
      "file", by_files,
      "Treat the arguments as JSON files that contain one intention each.");
  c.flags.boolean(
      "replace", replaces,
      "Replace an existing intention with the same source and destination.");
  c.flags.pairs("meta", meta, "Metadata to set on the intention.");
  c.flags.excludes("file", {"allow", "deny", "meta"});
  if (auto code = c.parse())
    return *code;
  if (allows && denies)
    return c.refuse("Only one of -allow or -deny may be specified.");
  if (!allows && !denies && c.flags.was_given("allow"))
    return c.misuse("An intention allows by default. To deny, pass -deny.");
  auto all = by_files ? read_intentions(c.arguments())
                      : named_intention(c.arguments(),
                                        denies ? "deny" : "allow", meta);
  if (!all)
    return c.refuse("Error", all);
  if (all->empty())
    return c.misuse("The flag -file requires at least one file");
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  for (const auto& one : *all)
    if (int code = put_intention(c, *api, one, replaces); code != 0)
      return code;
  return 0;
}

int intention_get(call& c) {
  auto api = c.begin();
  if (!api)
    return api.exit_code();
  auto intention = chosen_intention(*api, c.arguments());
  if (!intention)
    return c.refuse("Error", intention);
  auto got = api->call(intention_request(*api, "GET", *intention));
  if (!got)
    return c.refuse("Error reading the intention", got);
  if (got->status == 404)
    return c.refuse("Error: Intention " + health::quote(c.arguments()[0]) +
                    " not found.");
  if (got->status != 200)
    return c.refuse("Error reading the intention: Unexpected response " +
                    std::to_string(got->status) + ": " + got->body);
  auto parsed = parse_json_document(got->body);
  if (!parsed)
    return c.refuse("Error reading the intention", parsed);
  c.report(*parsed);
  return c.say(table_of(laid_out(intention_layout, *parsed)));
}

int intention_delete(call& c) {
  auto api = c.begin();
  if (!api)
    return api.exit_code();
  auto intention = chosen_intention(*api, c.arguments());
  if (!intention)
    return c.refuse("Error", intention);
  auto done = api->call_ok(intention_request(*api, "DELETE", *intention));
  return done ? c.say("Intention deleted.")
              : c.refuse("Error reading the intention", done);
}

int intention_check(call& c) {
  // Exit code 1 means "denied", so errors have a code of their own.
  constexpr int trouble = 2;
  if (auto code = c.parse())
    return *code == 0 ? 0 : trouble;
  const auto& words = c.arguments();
  if (words.size() != 2) {
    c.refuse("Error: command requires exactly two arguments: src and dst");
    return trouble;
  }
  auto* api = c.connect();
  if (api == nullptr)
    return trouble;
  auto ask = api->write("GET", path + std::string("/check"));
  ask.query.insert(ask.query.end(), {{"source", words[0]},
                                     {"destination", words[1]},
                                     {"source-type", "consul"}});
  auto answer = fetch(*api, ask);
  if (!answer) {
    c.refuse("Error checking the connection", answer);
    return trouble;
  }
  bool is_allowed = member_of(*answer, "Allowed") == true;
  c.report(*answer);
  c.say(is_allowed ? "Allowed" : "Denied");
  return is_allowed ? 0 : 1;
}

int intention_list(call& c) {
  auto api = c.begin([&] { return c.excess(0); });
  if (!api)
    return api.exit_code();
  auto intentions = fetch(*api, api->read(path));
  if (!intentions)
    return c.refuse("Failed to list intentions", intentions);
  c.report(*intentions);
  std::vector<row> rows{
      {"ID", "Source", "Action", "Destination", "Precedence"}};
  for (const auto& intention : items_of(*intentions))
    rows.push_back({text_of(intention, "ID"),
                    text_of(intention, "SourcePeer").empty()
                        ? text_of(intention, "SourceName")
                        : side_of(intention, "Source"),
                    text_of(intention, "Action"),
                    text_of(intention, "DestinationName"),
                    std::to_string(number_of(intention, "Precedence"))});
  if (rows.size() > 1)
    return c.say(columns(rows));
  c.refuse("There are no intentions.");
  c.warn_of_hidden_results();
  return 2;
}

int intention_match(call& c) {
  bool by_source = false;
  bool by_destination = false;
  c.flags.boolean("source", by_source, "Match intentions by their source.");
  c.flags.boolean(
      "destination", by_destination,
      "Match intentions by their destination. This is the default.");
  if (auto code = c.parse())
    return *code == 0 ? 0 : 2;
  const auto& words = c.arguments();
  if (words.size() != 1)
    return c.refuse("Error: command requires exactly one argument: src or dst");
  if (by_source && by_destination)
    return c.refuse(
        "Error: only one of -source or -destination may be specified");
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  auto ask = api->write("GET", path + std::string("/match"));
  ask.query.emplace_back("by", by_source ? "source" : "destination");
  ask.query.emplace_back("name", words[0]);
  auto answer = fetch(*api, ask);
  if (!answer)
    return c.refuse("Error matching the connection", answer);
  auto matches = items_of(member_of(*answer, words[0]));
  c.report(json::array(matches.begin(), matches.end()));
  for (const auto& one : matches)
    c.say(describe_intention(one));
  return 0;
}

} // namespace praetor::http::cli
