#include "actors/config/watch_definition.hpp"

#include "actors/config/settings.hpp"
#include "http/records/agent/debug_settings.hpp"
#include "protocol/base/duration.hpp"

#include <boost/json.hpp>

#include <cstdlib>
#include <set>

namespace praetor::actors {

namespace json = boost::json;

namespace {

/// Takes keys out of an object and notes the first that is not what it has to
/// be.
class taker {
public:
  explicit taker(const json::object& from) : from_(from) {}

  const json::value* take(std::string_view key) {
    taken_.insert(key);
    return from_.if_contains(json::string_view(key.data(), key.size()));
  }

  void text(std::string_view key, std::string& to) {
    auto* found = take(key);
    if (found && !found->is_string())
      return note("Expecting " + std::string(key) + " to be a string");
    if (found)
      to = std::string(found->get_string());
  }

  void flag(std::string_view key, bool& to) {
    auto* found = take(key);
    if (found && !found->is_bool())
      return note("Expecting " + std::string(key) + " to be a boolean");
    if (found)
      to = found->get_bool();
  }

  void texts(std::string_view key, std::vector<std::string>& to) {
    auto* found = take(key);
    if (!found)
      return;
    if (found->is_string())
      return to.push_back(std::string(found->get_string()));
    if (!found->is_array())
      return note("Expecting " + std::string(key) +
                  " to be a string or []string");
    for (std::size_t i = 0; i < found->get_array().size(); ++i) {
      auto& one = found->get_array()[i];
      if (!one.is_string())
        return note("Index " + std::to_string(i) + " of " + std::string(key) +
                    " expected to be string");
      to.push_back(std::string(one.get_string()));
    }
  }

  void note(std::string problem) {
    if (problem_.empty())
      problem_ = std::move(problem);
  }
  const std::string& problem() const { return problem_; }

  /// Keys that nobody took, "[a b]"; empty if there are none.
  std::string left() const {
    std::string out;
    for (auto& [key, value] : from_) {
      std::string_view name(key.data(), key.size());
      if (taken_.find(name) == taken_.end())
        out += (out.empty() ? "[" : " ") + std::string(name);
    }
    return out.empty() ? out : out + "]";
  }

private:
  const json::object& from_;
  std::set<std::string_view> taken_;
  std::string problem_;
};

/// The program: a list of words, or one alone.
status read_args(const json::value& given, std::vector<std::string>& to) {
  auto refuse = [] {
    return bad_input("Watch args must be a list of strings");
  };
  if (given.is_string()) {
    to.push_back(std::string(given.get_string()));
    return {};
  }
  if (!given.is_array())
    return refuse();
  for (auto& one : given.get_array()) {
    if (!one.is_string())
      return refuse();
    to.push_back(std::string(one.get_string()));
  }
  return {};
}

result<watch_callee> read_callee(const json::value& given) {
  auto refuse = [](const std::string& why) {
    return bad_input("Failed to parse 'http_handler_config': " + why);
  };
  if (!given.is_object())
    return refuse("expected an object");
  watch_callee made;
  taker in(given.get_object());
  std::string timeout;
  in.text("path", made.path);
  in.text("method", made.method);
  in.text("timeout", timeout);
  in.flag("tls_skip_verify", made.tls_skip_verify);
  if (auto* header = in.take("header"); header && header->is_object()) {
    for (auto& [name, unused] : header->get_object()) {
      taker values(header->get_object());
      std::string key(name.data(), name.size());
      values.texts(key, made.header[key]);
      in.note(values.problem());
    }
  }
  if (!in.problem().empty())
    return refuse(in.problem());
  if (made.path.empty())
    return refuse("Requires 'path' to be set");
  if (made.method.empty())
    made.method = "POST";
  if (timeout.empty())
    return made;
  auto span_given = parse_duration(timeout);
  if (!span_given || *span_given <= span{})
    return refuse("timeout: invalid duration \"" + timeout + "\"");
  made.timeout = *span_given;
  return made;
}

/// What only watches of this type have.
void read_type(taker& in, watch_definition& to) {
  auto& what = to.what;
  auto& type = what.type;
  bool is_event = type == "event";
  if (!is_event && type != "agent_service")
    in.flag("stale", to.stale);
  if (type == "key")
    in.text("key", what.key);
  else if (type == "keyprefix")
    in.text("prefix", what.prefix);
  else if (type == "service" || type == "checks")
    in.text("service", what.service);
  if (type == "checks")
    in.text("state", what.state);
  if (type == "agent_service")
    in.text("service_id", what.service_id);
  if (http::supports_filter(what))
    in.text("filter", what.filter);
  if (is_event)
    in.text("name", what.name);
  if (type == "service") {
    in.texts("tag", what.tags);
    in.flag("passingonly", what.passing_only);
  }
}

/// Takes the handlers; there has to be one.
status read_handler(taker& in, const std::string& type, watch_definition& to) {
  auto* handler = in.take("handler");
  auto* args = in.take("args");
  if (auto left = in.left(); !left.empty())
    return bad_input("Invalid parameters: " + left);
  if (handler && !handler->is_string())
    return bad_input("Watch handler must be a string");
  if (args)
    if (auto ok = read_args(*args, to.args); !ok)
      return ok;
  bool by_http = type == "http";
  if ((handler && args) || (by_http && (handler || args)))
    return bad_input("Only one watch handler allowed");
  if (!handler && to.args.empty() && !by_http)
    return bad_input("Must define a watch handler");
  if (!handler)
    return {};
  auto* shell = std::getenv("SHELL");
  to.args = {shell && *shell ? shell : "/bin/sh", "-c",
             std::string(handler->get_string())};
  to.is_old_handler = true;
  return {};
}

result<watch_definition> read_watch(const json::object& from) {
  watch_definition made;
  taker in(from);
  std::string handler_type = "script";
  in.text("handler_type", handler_type);
  if (handler_type != "http" && handler_type != "script")
    return bad_input("Handler type '" + handler_type + "' not recognized");
  auto& type = made.what.type;
  in.text("datacenter", made.datacenter);
  in.text("token", made.token);
  in.text("type", type);
  if (!in.problem().empty())
    return bad_input(in.problem());
  if (type.empty())
    return bad_input("Watch type must be specified");
  if (type.starts_with("connect_"))
    return bad_input("Watch type " + type + " is not allowed in agent config");
  if (handler_type == "http") {
    auto* given = in.take("http_handler_config");
    if (!given)
      return bad_input(
          "Handler type 'http' requires 'http_handler_config' to be "
          "set");
    auto callee = read_callee(*given);
    if (!callee)
      return callee.failure();
    made.callee = *std::move(callee);
  }
  read_type(in, made);
  auto problem = in.problem();
  if (problem.empty())
    problem = http::problem_of(made.what);
  if (!problem.empty())
    return bad_input(problem);
  if (auto ok = read_handler(in, handler_type, made); !ok)
    return ok.failure();
  return made;
}

} // namespace

result<watch_definition> parse_watch(const std::string& text) {
  json::error_code unread;
  auto parsed = json::parse(text, unread);
  auto watch = !unread && parsed.is_object() ? read_watch(parsed.get_object())
                                             : bad_input("expected an object");
  if (watch)
    return watch;
  auto shown =
      http::debug::public_part(text, setting_named("watches").public_fields);
  return bad_input("Failed to parse watch (" + shown.text +
                   "): " + watch.failure().text);
}

} // namespace praetor::actors
