#pragma once

// Requests as a client writes them, put to the route table.

#include "http/replies.hpp"
#include "http/routes/router.hpp"
#include "http/uri.hpp"

#include <doctest/doctest.h>

#include <string>
#include <utility>

namespace praetor::http::tests {

inline constexpr const char* no_session =
    "00000000-0000-0000-0000-000000000000";

inline method method_of(const std::string& text) {
  constexpr std::pair<const char*, method> known[] = {
      {"GET", method::get},     {"PUT", method::put},
      {"POST", method::post},   {"DELETE", method::delete_},
      {"HEAD", method::head},   {"OPTIONS", method::options},
      {"PATCH", method::patch},
  };
  for (auto& [name, verb] : known)
    if (text == name)
      return verb;
  return method::other;
}

inline request make_request(const std::string& verb, const std::string& target,
                            std::string body = "",
                            std::vector<header> headers = {}) {
  request made;
  made.verb = method_of(verb);
  made.method_text = verb;
  made.target = target;
  REQUIRE(read_target(made));
  made.headers = std::move(headers);
  made.body_length = body.size();
  made.body = std::move(body);
  return made;
}

inline std::vector<route> all_rows() {
  std::vector<route> rows;
  for (const auto* row : all_routes())
    rows.push_back(*row);
  return rows;
}

/// What is answered at once, if only to those who may read the agent; of
/// another datacenter, by a node that knows none. Null for all else.
inline rendered_ptr maybe_answer_of(const routed& given) {
  if (auto* other = std::get_if<forward_action>(&given.what))
    return other->refused;
  if (auto* asked = std::get_if<agent_action>(&given.what))
    if (auto* told = std::get_if<agent::told>(&asked->request))
      return told->answer;
  auto* found = std::get_if<reply_action>(&given.what);
  return found ? found->answer : nullptr;
}

inline rendered_ptr answer_of(const routed& given) {
  auto found = maybe_answer_of(given);
  REQUIRE(found);
  return found;
}

/// A node to which requests are put.
struct site {
  node_context node;

  site() {
    node.node_name = "n1";
    node.make_id = [] { return "00000000-0000-0000-0000-000000000001"; };
  }

  routed ask(const std::string& verb, const std::string& target,
             std::string body = "", std::vector<header> headers = {}) const {
    return dispatch(
        make_request(verb, target, std::move(body), std::move(headers)), node);
  }

  /// What the route asks for, which must be of that kind.
  template <class Action>
  Action wanted(const std::string& verb, const std::string& target,
                std::string body = "", std::vector<header> headers = {}) const {
    CAPTURE(verb);
    CAPTURE(target);
    auto routed = ask(verb, target, std::move(body), std::move(headers));
    CHECK(routed.matched);
    auto* found = std::get_if<Action>(&routed.what);
    REQUIRE(found);
    return std::move(*found);
  }

  /// The agent's part of the wish, which must be of that kind.
  template <class Request>
  Request agent(const std::string& verb, const std::string& target,
                std::string body = "", std::vector<header> headers = {}) const {
    auto found =
        wanted<agent_action>(verb, target, std::move(body), std::move(headers));
    auto* request = std::get_if<Request>(&found.request);
    REQUIRE(request);
    return std::move(*request);
  }

  /// "STATUS BODY" of an answer that is given at once, else "an action".
  std::string reply(const std::string& verb, const std::string& target,
                    std::string body = "",
                    std::vector<header> headers = {}) const {
    auto routed = ask(verb, target, std::move(body), std::move(headers));
    auto found = maybe_answer_of(routed);
    if (!found)
      return "an action";
    auto text = std::to_string(found->status);
    return found->body ? text + " " + *found->body : text;
  }
};

/// The value of the first header of that name, or "none".
inline std::string header_of(const rendered& answer, std::string_view name) {
  for (auto& one : answer.headers)
    if (one.name == name)
      return one.value;
  return "none";
}

} // namespace praetor::http::tests
