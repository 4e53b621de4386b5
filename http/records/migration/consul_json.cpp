#include "http/records/migration/consul_json.hpp"

#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "protocol/base/ascii.hpp"

#include <boost/json/parse.hpp>

namespace praetor::http {
namespace {

constexpr std::size_t consul_response_depth_max = 128;
static_assert(consul_response_depth_max > json_depth_max);

// Visits the text of the objects and arrays at this depth, until the visitor
// returns false. Returns whether it reached the end with all of them closed.
bool visit_containers_at(std::string_view text, std::size_t wanted_depth,
                         const std::function<bool(std::string_view)>& visit) {
  std::size_t depth = 0;
  std::size_t start = 0;
  bool is_in_string = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    char byte = text[i];
    if (byte == '"') {
      is_in_string = !is_in_string;
    } else if (is_in_string) {
      i += byte == '\\' ? 1 : 0;
    } else if (byte == '{' || byte == '[') {
      if (depth++ == wanted_depth)
        start = i;
    } else if (byte == '}' || byte == ']') {
      if (depth == 0)
        return false;
      --depth;
      if (depth == wanted_depth && !visit(text.substr(start, i + 1 - start)))
        return false;
    }
  }
  return depth == 0;
}

std::size_t json_nesting(const boost::json::value& json) {
  std::size_t deepest = 0;
  for (const auto& member : fields_of(json))
    deepest = std::max(deepest, json_nesting(member.value()));
  if (const auto* items = json.if_array())
    for (const auto& item : *items)
      deepest = std::max(deepest, json_nesting(item));
  return json.is_structured() ? deepest + 1 : 0;
}

} // namespace

result<boost::json::value> parse_consul_json(std::string_view text) {
  if (auto ordinary = parse_json(text))
    return ordinary;
  std::string pruned;
  const auto* copied = text.data();
  visit_containers_at(
      text, consul_response_depth_max, [&](std::string_view deep) {
        pruned.append(copied, static_cast<std::size_t>(deep.data() - copied))
            .append("null");
        copied = deep.data() + deep.size();
        return true;
      });
  pruned.append(copied, text.data() + text.size());
  boost::json::parse_options options;
  options.max_depth = consul_response_depth_max;
  options.allow_invalid_utf8 = true;
  boost::system::error_code failure;
  auto json = boost::json::parse(pruned, failure, {}, options);
  if (failure)
    return bad_input("the response is not JSON: " + failure.message());
  return json;
}

status for_each_consul_record(
    std::string_view list,
    const std::function<status(const boost::json::value&)>& visit) {
  status visited;
  bool is_list = trimmed(list).starts_with('[') &&
                 visit_containers_at(list, 1, [&](std::string_view text) {
                   auto record = parse_consul_json(text);
                   visited = record ? visit(*record) : record.failure();
                   return visited.has_value();
                 });
  return is_list || !visited ? visited
                             : bad_input("the response is not a JSON array");
}

status check_nesting(const boost::json::value& record, std::size_t depth_max) {
  if (json_nesting(record) <= depth_max)
    return {};
  return bad_input("it has more than " + std::to_string(depth_max) +
                   " levels of nesting");
}

} // namespace praetor::http
