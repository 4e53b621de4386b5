#include "actors/serving/rpc/call_duration.hpp"

#include "actors/serving/views/view_protocol.hpp"
#include "http/uri.hpp"
#include "protocol/base/duration.hpp"

namespace praetor::actors {
namespace {

std::optional<std::string> query_parameter(const remote_request& request,
                                           std::string_view wanted) {
  std::string_view target = request.target;
  if (target.find(wanted) == std::string_view::npos &&
      target.find('%') == std::string_view::npos)
    return std::nullopt;
  http::query_pairs parameters;
  if (auto mark = target.find('?'); mark != std::string_view::npos)
    http::parse_query(target.substr(mark + 1), parameters);
  for (auto& [name, value] : parameters)
    if (name == wanted)
      return std::move(value);
  return std::nullopt;
}

bool is_blocking_query(const remote_request& request) {
  auto index = query_parameter(request, "index");
  return is_read(request) && index &&
         index->find_first_not_of('0') != std::string::npos;
}

} // namespace

bool is_subscription(const std::vector<http::header>& headers) {
  return std::ranges::count(headers,
                            std::string_view(view_protocol::stamp_header),
                            &http::header::name) > 0;
}

// These requests wait without an `index` parameter.
bool follows_changes(const remote_request& request) {
  auto accepts_events = [](const http::header& header) {
    return header.name == "Accept" &&
           header.value.find("text/event-stream") != std::string::npos;
  };
  return policy_of(request).has(http::trait::change_feed) &&
         (query_parameter(request, "wait") ||
          std::ranges::any_of(request.headers, accepts_events));
}

// A large upload, such as a snapshot, delays the probes behind it.
bool may_take_long(const remote_request& request) {
  constexpr std::size_t quick_body_bytes_max = 1U << 20;
  return request.body.size() > quick_body_bytes_max ||
         is_blocking_query(request);
}

void shorten_wait(remote_request& request, span elapsed) {
  auto wait = parse_duration(query_parameter(request, "wait").value_or(""));
  auto& target = request.target;
  auto begin =
      std::min(target.find("?wait="), target.find("&wait=", target.find('?')));
  if (!wait || *wait <= span{} || begin == std::string::npos)
    return;
  begin += std::string_view("?wait=").size();
  // A wait of 0 would mean the default.
  const auto left_ms =
      std::max<span::rep>((*wait - elapsed) / std::chrono::milliseconds(1), 1);
  target.replace(begin, target.find_first_of("&;", begin) - begin,
                 std::to_string(left_ms) + "ms");
}

} // namespace praetor::actors
