#include "http/json/format.hpp"

#include "http/json/write.hpp"

#include <boost/json.hpp>

#include <optional>

namespace praetor::http {
namespace {

struct value_formatter {
  std::string& out;
  std::optional<std::string_view> indent; // per level; none: a single line

  void break_line(std::size_t depth) const {
    if (!indent)
      return;
    out += '\n';
    for (std::size_t i = 0; i < depth; ++i)
      out += *indent;
  }

  void write(const boost::json::value& value, std::size_t depth) const {
    if (value.is_string())
      json_writer(out).string(value.get_string());
    else if (value.is_array() && !value.get_array().empty())
      write_array(value.get_array(), depth);
    else if (value.is_object() && !value.get_object().empty())
      write_object(value.get_object(), depth);
    else if (value.is_double())
      json_writer(out).number(value.get_double());
    else
      out += boost::json::serialize(value);
  }

  void write_array(const boost::json::array& items, std::size_t depth) const {
    char separator = '[';
    for (const auto& item : items) {
      out += separator;
      break_line(depth + 1);
      write(item, depth + 1);
      separator = ',';
    }
    break_line(depth);
    out += ']';
  }

  void write_object(const boost::json::object& members,
                    std::size_t depth) const {
    char separator = '{';
    for (const auto& member : members) {
      out += separator;
      break_line(depth + 1);
      json_writer(out).string(member.key());
      out += indent ? ": " : ":";
      write(member.value(), depth + 1);
      separator = ',';
    }
    break_line(depth);
    out += '}';
  }
};

} // namespace

std::string indented(const boost::json::value& value, std::string_view indent) {
  std::string text;
  value_formatter{text, indent}.write(value, 0);
  return text;
}

std::string compact(const boost::json::value& value) {
  std::string text;
  value_formatter{text, std::nullopt}.write(value, 0);
  return text;
}

} // namespace praetor::http
