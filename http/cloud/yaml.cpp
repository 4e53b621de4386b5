#include "http/cloud/yaml.hpp"

#include <yaml.h>

#include <map>
#include <string>

namespace praetor::http::cloud {
namespace {

std::string yaml_name(const yaml_char_t* name) {
  return name ? reinterpret_cast<const char*>(name) : "";
}

// Works on events, because libyaml's own loader does not limit the depth.
// Methods return false after setting `fault`.
struct yaml_reader {
  yaml_parser_t parser{};
  yaml_event_t event{};
  std::map<std::string, boost::json::value> anchors;
  std::size_t bytes = 0;
  std::string fault;

  ~yaml_reader() {
    yaml_event_delete(&event);
    yaml_parser_delete(&parser);
  }

  bool reject(const std::string& cause) {
    auto mark = parser.problem ? parser.problem_mark : event.start_mark;
    fault = "line " + std::to_string(mark.line + 1) + ": " + cause;
    return false;
  }

  bool next() {
    yaml_event_delete(&event);
    return yaml_parser_parse(&parser, &event) != 0 ||
           reject(parser.problem ? parser.problem : "out of memory");
  }

  bool charge(std::size_t text_bytes, int depth) {
    constexpr std::size_t node_bytes = 64;
    bytes += node_bytes + text_bytes;
    if (depth > yaml_depth_max)
      return reject("nesting exceeds " + std::to_string(yaml_depth_max) +
                    " levels");
    return bytes <= yaml_bytes_max ||
           reject("the expanded document exceeds " +
                  std::to_string(yaml_bytes_max) + " bytes");
  }

  bool charge_copy(const boost::json::value& value, int depth) {
    if (const auto* items = value.if_array())
      for (const auto& item : *items)
        if (!charge_copy(item, depth + 1))
          return false;
    if (const auto* members = value.if_object())
      for (const auto& member : *members)
        if (!charge(member.key().size(), depth) ||
            !charge_copy(member.value(), depth + 1))
          return false;
    return charge(value.is_string() ? value.get_string().size() : 0, depth);
  }

  void read_scalar(boost::json::value& out) const {
    const auto& scalar = event.data.scalar;
    const std::string_view text(reinterpret_cast<const char*>(scalar.value),
                                scalar.length);
    const bool is_plain = scalar.plain_implicit != 0;
    if (is_plain && (text == "true" || text == "false"))
      out = text == "true";
    else if (!is_plain || !(text.empty() || text == "~" || text == "null"))
      out = boost::json::string(text);
  }

  void read_sequence(boost::json::array& out, int depth) {
    while (next() && event.type != YAML_SEQUENCE_END_EVENT)
      if (!read_node(out.emplace_back(nullptr), depth + 1))
        return;
  }

  // A merge key adds only the members that the mapping lacks.
  static void merge(const boost::json::value& from, boost::json::object& to) {
    if (const auto* members = from.if_object())
      for (const auto& member : *members)
        to.emplace(member.key(), member.value());
    if (const auto* items = from.if_array())
      for (const auto& item : *items)
        merge(item, to);
  }

  void read_mapping(boost::json::object& out, int depth) {
    while (next() && event.type != YAML_MAPPING_END_EVENT) {
      boost::json::value key;
      boost::json::value value;
      if (!read_node(key, depth + 1) || !next() || !read_node(value, depth + 1))
        return;
      if (key == "<<")
        merge(value, out);
      else if (key.is_string())
        out[key.get_string()] = std::move(value);
    }
  }

  // Reads the node that begins with the current event.
  bool read_node(boost::json::value& out, int depth) {
    const bool is_scalar = event.type == YAML_SCALAR_EVENT;
    if (!charge(is_scalar ? event.data.scalar.length : 0, depth))
      return false;
    std::string anchor;
    if (event.type == YAML_ALIAS_EVENT) {
      auto found = anchors.find(yaml_name(event.data.alias.anchor));
      if (found == anchors.end())
        return reject("the alias is undefined or recursive");
      if (charge_copy(found->second, depth))
        out = found->second;
    } else if (is_scalar) {
      anchor = yaml_name(event.data.scalar.anchor);
      read_scalar(out);
    } else if (event.type == YAML_SEQUENCE_START_EVENT) {
      anchor = yaml_name(event.data.sequence_start.anchor);
      read_sequence(out.emplace_array(), depth);
    } else if (event.type == YAML_MAPPING_START_EVENT) {
      anchor = yaml_name(event.data.mapping_start.anchor);
      read_mapping(out.emplace_object(), depth);
    }
    if (fault.empty() && !anchor.empty() && charge_copy(out, depth))
      anchors[anchor] = out;
    return fault.empty();
  }
};

} // namespace

result<boost::json::value> parse_yaml(std::string_view text) {
  yaml_reader reader;
  if (yaml_parser_initialize(&reader.parser) == 0)
    return fail(errc::unavailable, "failed to read YAML: out of memory");
  const auto* input = text.empty() ? "" : text.data(); // must not be null
  yaml_parser_set_input_string(
      &reader.parser, reinterpret_cast<const yaml_char_t*>(input), text.size());
  boost::json::value document;
  // The root follows the start events of the stream and of the document.
  if (reader.next() && reader.next() && reader.next() &&
      reader.read_node(document, 0))
    return document;
  return bad_input("invalid YAML: " + reader.fault);
}

} // namespace praetor::http::cloud
