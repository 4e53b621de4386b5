// /v1/query

#include "http/records/decode.hpp"
#include "http/routes/reads.hpp"
#include "protocol/base/uuid.hpp"

#include <charconv>

namespace praetor::http::routes {
namespace {

using model::query_kind;

constexpr read_rules query_reads = {};
constexpr std::string_view execute_suffix = "/execute";
constexpr std::string_view explain_suffix = "/explain";

action wrong_method(const call& c, const char* allowed) {
  auto answer = std::make_shared<rendered>(
      *error_reply(405, "method " + c.from.method_text + " not allowed"));
  answer->headers.push_back({"Allow", allowed});
  return reply(std::move(answer));
}

// Go's strconv.Atoi.
result<int> parse_limit(std::string_view text) {
  int out = 0;
  auto digits = text.starts_with('+') ? text.substr(1) : text;
  auto* end = digits.data() + digits.size();
  auto read = std::from_chars(digits.data(), end, out);
  auto quoted = "strconv.Atoi: parsing \"" + std::string(text) + "\": ";
  if (read.ptr != end || read.ec == std::errc::invalid_argument)
    return fail(errc::bad_input, quoted + "invalid syntax");
  if (read.ec != std::errc{})
    return fail(errc::bad_input, quoted + "value out of range");
  return out;
}

action run(const call& c, std::string_view suffix, bool explain) {
  if (c.from.method_text != "GET")
    return wrong_method(c, "GET");
  auto options = parse_options(c.from, c.node);
  if (auto* refused = std::get_if<rendered_ptr>(&options))
    return reply(*refused);
  auto& parsed = std::get<parsed_options>(options);
  query_action out;
  if (auto given = c.from.query_value("limit"); !given.empty()) {
    auto limit = parse_limit(given);
    if (!limit)
      return refuse(500, "Bad limit: " + limit.failure().text);
    out.run.limit = *limit;
  }
  auto connect = c.from.query_value("connect");
  if (!explain && !connect.empty()) {
    auto on = parse_bool(connect);
    if (!on)
      return refuse(500, "Error parsing 'connect' value: strconv.ParseBool: "
                         "parsing \"" +
                             std::string(connect) + "\": invalid syntax");
    out.run.connect = *on;
  }
  if (auto other = other_datacenter(parsed.datacenter, c.node))
    return failed_read(*other);
  out.run.name = c.rest.substr(0, c.rest.size() - suffix.size());
  out.run.near = c.from.query_value("near");
  out.run.agent = c.node.node_name;
  out.explain = explain;
  out.options = parsed.read;
  out.pretty = parsed.pretty;
  out.datacenter = c.node.datacenter;
  out.shows_wan_addresses = c.node.shows_wan_addresses;
  if (const auto* datacenter = c.from.find_header(lan_datacenter_header))
    out.lan_datacenter = *datacenter;
  else if (c.node.translate_wan_addresses)
    out.lan_datacenter = c.node.datacenter;
  out.cache_key = cache_key(c.from, out.pretty);
  return out;
}

std::string lookup_fault(std::string_view id) {
  auto fault = uuid_fault(id);
  return fault.empty() ? fault : "failed prepared query lookup: " + fault;
}

action get(const call& c) {
  auto asked = read(c, query_kind::prepared_get, query_reads);
  if (std::holds_alternative<read_action>(asked))
    if (auto fault = lookup_fault(c.rest); !fault.empty())
      return failed_read(error_reply(500, fault));
  return asked;
}

// What a change of an existing query is refused for, in Consul's order.
std::optional<action> bad_query_id(const call& c) {
  if (auto other = other_datacenter(c.from, c.node))
    return other;
  if (auto fault = lookup_fault(c.rest); !fault.empty())
    return refuse(500, "Prepared Query lookup failed: " + fault);
  return std::nullopt;
}

action invalid_query(const error& failure) {
  return refuse(500, "Invalid prepared query: " + failure.text);
}

action update_query(const call& c) {
  model::query_put command;
  if (!c.from.body.empty()) {
    auto given = read_prepared_query(c.from.body);
    if (!given)
      return decode_failed(given.failure());
    command.query = *std::move(given);
  }
  if (auto refused = bad_query_id(c))
    return *refused;
  if (auto ok = model::check_targets(command.query.wanted); !ok)
    return invalid_query(ok.failure());
  command.query.id = c.rest;
  command.query.session = canonical_id(command.query.session);
  command.must_exist = true;
  write_action out;
  out.command = std::move(command);
  out.response.reply = write_reply::nothing;
  return out;
}

action remove(const call& c) {
  if (auto refused = bad_query_id(c))
    return *refused;
  write_action out;
  out.command = model::query_remove{std::string(c.rest)};
  out.response.reply = write_reply::nothing;
  return out;
}

action create_query(const call& c) {
  auto given = read_prepared_query(c.from.body);
  if (!given)
    return decode_failed(given.failure());
  if (auto other = other_datacenter(c.from, c.node))
    return *other;
  if (!given->id.empty())
    return refuse(500, "ID must be empty when creating a new prepared query");
  if (auto ok = model::check_query(*given); !ok)
    return invalid_query(ok.failure());
  if (auto ok = model::check_targets(given->wanted); !ok)
    return invalid_query(ok.failure());
  given->id = c.node.make_id();
  given->session = canonical_id(given->session);
  write_action out;
  out.response.session_id = given->id;
  out.response.reply = write_reply::session;
  out.response.pretty = pretty(c);
  out.command = model::query_put{*std::move(given), false};
  return out;
}

action options_of(const call& c) {
  bool runs =
      c.rest.ends_with(execute_suffix) || c.rest.ends_with(explain_suffix);
  auto answer = std::make_shared<rendered>(*json_reply("{}", pretty(c)));
  answer->headers.push_back(
      {"Allow", runs ? "OPTIONS,GET" : "OPTIONS,GET,PUT,DELETE"});
  return reply(std::move(answer));
}

action queries(const call& c) {
  if (c.from.verb == method::post)
    return create_query(c);
  return read(c, query_kind::prepared_list, query_reads);
}

action query(const call& c) {
  if (c.from.verb == method::options)
    return options_of(c);
  // The path as a whole: "/v1/query/execute" executes the query "execute".
  if (c.from.path.ends_with(execute_suffix))
    return run(c, c.rest == "execute" ? "" : execute_suffix, false);
  if (c.from.path.ends_with(explain_suffix))
    return run(c, c.rest == "explain" ? "" : explain_suffix, true);
  if (c.from.method_text == "GET")
    return get(c);
  if (c.from.method_text == "PUT")
    return update_query(c);
  if (c.from.method_text == "DELETE")
    return remove(c);
  return wrong_method(c, "GET,PUT,DELETE");
}

constexpr auto named_query_policy =
    preset::standard.with(path_name::record, trait::checks_method);
constexpr auto query_execution_policy =
    named_query_policy.with(cache_rule::polled);

constexpr auto query_rows = std::to_array({
    route("/v1/query", queries, preset::standard,
          {{"GET", "List prepared queries", "array:PreparedQuery", "+read"},
           {"POST", "Create a prepared query", "object", "dc", "object"}}),
    route("/v1/query/{query}", query, named_query_policy,
          {{"GET", "Read a prepared query", "array:PreparedQuery", "+read", "",
            "404"},
           {"PUT", "Update a prepared query", "nothing", "dc", "object", "404"},
           {"DELETE", "Delete a prepared query", "nothing", "dc", "", "404"},
           {"GET", "Execute a prepared query", "object",
            "near,limit,connect,+read", "", "404", "/execute",
            &query_execution_policy},
           {"GET", "Explain a prepared query, with its template filled in",
            "object", "near,+read", "", "404", "/explain"}}),
});

} // namespace

const route_rows query_routes = query_rows;

} // namespace praetor::http::routes
