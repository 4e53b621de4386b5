#include "http/cli/change_line.hpp"

#include "http/cli/text.hpp"
#include "protocol/model/stamp.hpp"

#include <boost/json.hpp>

#include <array>
#include <set>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

// The longest text that is shown in full.
constexpr std::size_t short_bytes_max = 40;

constexpr const char* arrow = " -> ";

std::string value_of(const json::value& key) {
  auto bytes = decode_base64(text_of(key, "Value"));
  return bytes ? *bytes : std::string();
}

bool is_value_hidden(const json::value& key) {
  return member_of(key, "Hidden") == true;
}

std::string key_words(const json::value& before, const json::value& after) {
  if (after.is_null())
    return "deleted, was " + short_value(before);
  if (before.is_null())
    return short_value(after);
  if (is_value_hidden(before) || is_value_hidden(after) ||
      value_of(before) != value_of(after))
    return short_value(before) + arrow + short_value(after);
  auto old = text_of(before, "Session");
  auto now = text_of(after, "Session");
  if (old != now)
    return now.empty() ? "unlocked" : "locked by session " + now;
  return "flags " + std::to_string(number_of(before, "Flags")) + arrow +
         std::to_string(number_of(after, "Flags"));
}

/// A member as text if it is short: numbers, booleans, words.
std::string short_text(const json::value& value) {
  if (value.is_string() && value.get_string().empty())
    return "\"\"";
  if (value.is_object() || value.is_array())
    return {};
  auto text = value.is_string() ? std::string(value.get_string())
                                : json::serialize(value);
  return text.size() <= short_bytes_max ? text : std::string();
}

// The first few of `tags` that `others` lacks, each after `sign`.
std::string tags_not_in(const json::value& others, const json::value& tags,
                        const char* sign) {
  std::set<std::string> known;
  for (const auto& tag : items_of(others))
    known.insert(short_text(tag));
  std::string out;
  for (const auto& tag : items_of(tags)) {
    auto text = short_text(tag);
    if (text.empty() || known.contains(text))
      continue;
    if (out.size() > short_bytes_max)
      return out + " ...";
    out.append(sign).append(printable(text));
  }
  return out;
}

// "Port 80 -> 81, Tags +v2": the members that differ, and how if that is short.
std::string differences(const json::object& before, const json::object& after) {
  std::string out;
  for (const auto& [name, now] : after) {
    const auto* old = before.if_contains(name);
    if (name == "ModifyIndex" || name == "Hash" || (old && *old == now))
      continue;
    out += (out.empty() ? "" : ", ") + std::string(name);
    if (name == "Tags" && old)
      out += tags_not_in(*old, now, " +") + tags_not_in(now, *old, " -");
    auto was = old ? short_text(*old) : std::string();
    auto is = short_text(now);
    if (!was.empty() && !is.empty())
      out.append(" ").append(was).append(arrow).append(is);
  }
  for (const auto& one : before)
    if (!after.contains(one.key()))
      out += (out.empty() ? "" : ", ") + std::string(one.key());
  return out.empty() ? "updated" : out;
}

/// What there is to say of a record that is there alone.
std::string summary(std::string_view kind, const json::value& record) {
  if (kind == "check")
    return text_of(record, "Status");
  if (kind == "rate-limit")
    return std::to_string(number_of(record, "Rate")) + "/s for " +
           text_of(record, "TTL");
  auto address = text_of(record, "Address");
  if (kind != "service")
    return address;
  auto port = number_of(record, "Port");
  auto name = text_of(record, "Service");
  if (port != 0)
    address += ":" + std::to_string(port);
  return name + (address.empty() ? "" : " at " + address);
}

std::string record_words(std::string_view kind, const json::value& before,
                         const json::value& after) {
  if (kind == "restore")
    return "cluster state restored from a snapshot";
  if (kind == "key")
    return key_words(before, after);
  if (kind == "leader" && after.is_object())
    return "leads in term " + std::to_string(number_of(after, "Term")) +
           (before.is_null() ? ""
                             : ", previous leader " + text_of(before, "Node"));
  if (before.is_object() && after.is_object()) {
    auto old = text_of(before, "Status");
    auto now = text_of(after, "Status");
    if (kind == "check" && old != now)
      return old + arrow + now;
    return differences(before.get_object(), after.get_object());
  }
  std::string word = after.is_null() ? "deleted" : "created";
  auto more = summary(kind, after.is_null() ? before : after);
  return more.empty() ? word : word + ", " + more;
}

} // namespace

std::string short_value(const json::value& key) {
  if (is_value_hidden(key))
    return "(hidden)";
  auto value = value_of(key);
  auto text = printable(value);
  if (value.size() <= short_bytes_max && text == value)
    return '"' + text + '"';
  return std::to_string(value.size()) + " bytes";
}

std::string change_time(const json::value& change) {
  auto text = text_of(change, "Time");
  if (auto fraction = text.find('.'); fraction != text.npos)
    text = text.substr(0, fraction) + "Z";
  return text.empty() ? "-" : printable(text);
}

std::string change_author(const json::value& change) {
  const auto& by = member_of(change, "By");
  std::string out;
  if (auto token = text_of(by, "AccessorID"); !token.empty())
    out = token == model::host_owner_accessor ? "the host's owner"
                                              : "token " + token;
  if (auto user = text_of(by, "User"); !user.empty())
    out = "user " + user + ", " + out;
  else if (auto description = text_of(by, "Description"); !description.empty())
    out = '"' + description + "\" (" + out + ")";
  if (auto address = text_of(by, "Address"); !address.empty())
    out += (out.empty() ? "" : ", ") + address;
  if (auto node = text_of(by, "Node"); !node.empty())
    out += (out.empty() ? "agent " : " at ") + node;
  return printable(out);
}

std::string change_line(const json::value& change) {
  // The usual kinds are aligned; rarer ones are longer.
  constexpr std::size_t kind_width = 7;
  auto kind = text_of(change, "Kind");
  auto line = change_time(change) + "  " +
              std::to_string(number_of(change, "Index")) + "  " +
              printable(kind);
  if (kind.size() < kind_width)
    line.append(kind_width - kind.size(), ' ');
  if (auto name = text_of(change, "Name"); !name.empty())
    line += "  " + printable(name);
  line += "  " + printable(record_words(kind, member_of(change, "Before"),
                                        member_of(change, "After")));
  auto by = change_author(change);
  return by.empty() ? line : line + "  by " + by;
}

} // namespace praetor::http::cli
