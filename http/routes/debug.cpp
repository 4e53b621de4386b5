// /debug/pprof/: what `go tool pprof` and `consul debug` ask of a Go program,
// as far as there is such a thing here.

#include "http/routes/routes.hpp"

#include <charconv>

namespace praetor::http::routes {
namespace {

using kind = agent::profile::kind_of;

constexpr std::int64_t seconds_default = 30; // Go's
/// Samples are kept in memory until the end.
constexpr std::int64_t seconds_max = 600;
constexpr std::size_t addresses_max = 10'000;

struct missing {
  std::string_view name;
  std::string_view why;
};
constexpr missing missing_profiles[] = {
    {"allocs",
     "allocations are not recorded; use the heap profile for memory in use"},
    {"block", "blocking times are not recorded; use the goroutine profile for "
              "the queue length of each actor"},
    {"mutex", "lock contention is not recorded; use the threadcreate profile "
              "for the stack of each thread"},
    {"trace", "execution traces are specific to Go; use /debug/pprof/profile "
              "for CPU usage"},
};

// By the header, pprof knows that the text is for its user.
rendered_ptr refusal(int status, std::string text) {
  auto answer =
      std::make_shared<rendered>(*error_reply(status, std::move(text)));
  answer->headers = {{"X-Content-Type-Options", "nosniff"},
                     {"X-Go-Pprof", "1"}};
  return answer;
}

// Without access control the configuration says whether anybody may ask, else
// the token does.
bool is_open(const call& c) {
  return c.node.debug() || c.node.acl;
}

action closed() {
  return refuse(401, "ACL support disabled");
}

action tell(const call& c, rendered_ptr answer) {
  if (!is_open(c))
    return closed();
  return agent_action{
      agent::told{std::move(answer), agent::told::to::operators}};
}

std::int64_t number_of(std::string_view text) {
  std::int64_t value = 0;
  auto [end, failed] =
      std::from_chars(text.data(), text.data() + text.size(), value);
  return failed == std::errc() && end == text.data() + text.size() ? value : 0;
}

action ask(const call& c, agent::profile asked) {
  if (!is_open(c))
    return closed();
  asked.as_text = number_of(c.from.query_value("debug")) != 0;
  return agent_action{std::move(asked)};
}

action ask_work(const call& c) {
  auto seconds = number_of(c.from.query_value("seconds"));
  if (seconds <= 0)
    seconds = seconds_default;
  if (seconds > seconds_max)
    return tell(c, refusal(400, "seconds is " + std::to_string(seconds) +
                                    "; the limit is " +
                                    std::to_string(seconds_max) + "\n"));
  return ask(c, {.kind = kind::work, .length = std::chrono::seconds(seconds)});
}

// What is true of one moment.
action ask_now(const call& c, kind what) {
  if (!c.from.query_value("seconds").empty())
    return tell(c, refusal(400, "\"seconds\" parameter is not supported for "
                                "this profile type\n"));
  return ask(c, {.kind = what});
}

std::string index_page() {
  constexpr std::pair<std::string_view, std::string_view> offered[] = {
      {"cmdline", "the name of the program"},
      {"goroutine?debug=1",
       "the actors of this agent, with their busy time and queue length"},
      {"heap?debug=1", "memory in use"},
      {"profile?seconds=30&amp;debug=1", "CPU profile"},
      {"threadcreate?debug=1", "the stack of each thread"},
  };
  std::string out = "<html>\n<head>\n<title>/debug/pprof/</title>\n</head>\n"
                    "<body>\n<p>Without <code>debug=1</code>, profiles are for "
                    "<code>go tool pprof</code>.</p>\n";
  for (auto& [path, what] : offered)
    out.append("<a href=\"")
        .append(path)
        .append("\">")
        .append(path.substr(0, path.find('?')))
        .append("</a>: ")
        .append(what)
        .append("<br>\n");
  return out + "</body>\n</html>\n";
}

action debug_profile(const call& c) {
  if (c.rest.empty()) {
    auto answer = std::make_shared<rendered>();
    answer->headers = {{"X-Content-Type-Options", "nosniff"}};
    answer->content_type = "text/html; charset=utf-8";
    answer->body = std::make_shared<const std::string>(index_page());
    return tell(c, std::move(answer));
  }
  if (c.rest == "profile")
    return ask_work(c);
  if (c.rest == "threadcreate")
    return ask_now(c, kind::threads);
  if (c.rest == "heap")
    return ask_now(c, kind::memory);
  if (c.rest == "goroutine")
    return ask_now(c, kind::actors);
  for (auto& one : missing_profiles)
    if (one.name == c.rest)
      return tell(c, refusal(501, "The " + std::string(one.name) +
                                      " profile is not supported: " +
                                      std::string(one.why) + "\n"));
  return tell(c, refusal(404, "Unknown profile\n"));
}

action debug_command_line(const call& c) {
  // Arguments such as -encrypt and -hcl have secrets.
  auto answer = std::make_shared<rendered>(*error_reply(200, "praetor"));
  answer->headers = {{"X-Content-Type-Options", "nosniff"}};
  return tell(c, std::move(answer));
}

// pprof asks first whether there are any symbols, by no address.
action debug_symbols(const call& c) {
  std::string_view text =
      c.from.verb == method::post ? c.from.body : c.from.raw_query;
  agent::profile wanted{.kind = kind::symbols};
  while (!text.empty()) {
    auto end = std::min(text.find('+'), text.size());
    auto word = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    std::uint64_t address = 0;
    if (word.starts_with("0x"))
      std::from_chars(word.data() + 2, word.data() + word.size(), address, 16);
    if (address != 0)
      wanted.addresses.push_back(address);
    if (wanted.addresses.size() > addresses_max)
      return tell(c, refusal(400, "the request exceeds the limit of " +
                                      std::to_string(addresses_max) +
                                      " addresses\n"));
  }
  return ask(c, std::move(wanted));
}

constexpr auto debug_rows = std::to_array({
    route("/debug/pprof/", debug_profile, preset::unscoped,
          {{"GET", "Read a profile, or list the available profiles",
            "bytes,text,html", "debug,seconds", "", "401,404,501"}}),
    route("/debug/pprof/cmdline", debug_command_line, preset::unscoped,
          {{"GET", "Read the name of the program, without its arguments",
            "text", "", "", "401"}}),
    route("/debug/pprof/symbol", debug_symbols, preset::unscoped,
          {{"GET", "Look up function names for addresses in the query string",
            "text", "", "", "401"},
           {"POST", "Look up function names for addresses in the request body",
            "text", "", "text", "401"}}),
});

} // namespace

const route_rows debug_routes = debug_rows;

} // namespace praetor::http::routes
