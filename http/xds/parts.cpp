#include "http/xds/parts.hpp"

namespace praetor::http::xds {
namespace {

// The share of a priority's instances beyond which the next one gets nothing:
// only when all are down is the next one used.
constexpr std::uint64_t all_or_none = 100'000;

// core.v3.HealthStatus: healthy, unhealthy or degraded.
unsigned health_of(const instance& one) {
  if (!one.is_healthy)
    return 2;
  return one.is_unproven ? 5 : 1;
}

// Clients of gRPC want each locality to have a weight.
message locality(const std::vector<instance>& all, unsigned priority) {
  message out;
  out.put(1, message());
  for (auto& one : all)
    out.put(2, message()
                   .put(1, message().put(1, address_of(one.address, one.port)))
                   .number(2, health_of(one))
                   .wrapped(4, one.weight));
  return out.wrapped(3, 1).number(5, priority);
}

} // namespace

std::string type_name(std::string_view rest) {
  return "type.googleapis.com/envoy.extensions." + std::string(rest);
}

message filter(const char* name, const char* type, const message& config) {
  return message().text(1, name).any(4, type_name(type), config);
}

message same_stream() {
  return message().put(3, message()).number(6, 2);
}

message address_of(const std::string& address, int port, unsigned socket_mode) {
  if (address.starts_with('/'))
    return message().put(2, message().text(1, address).number(2, socket_mode));
  return message().put(
      1, message().text(2, address).number(3, static_cast<unsigned>(port)));
}

message load_assignment(const std::string& cluster,
                        const std::vector<const std::vector<instance>*>& all) {
  message out;
  out.text(1, cluster);
  for (unsigned i = 0; i < all.size(); ++i)
    out.put(2, locality(*all[i], i));
  if (all.size() > 1)
    out.put(4, message().wrapped(3, all_or_none));
  return out;
}

std::string regex_escaped(std::string_view text) {
  constexpr std::string_view plain = "-_/:@";
  std::string out;
  for (char c : text) {
    bool is_word = (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') ||
                   (c >= 'A' && c <= 'Z') || plain.find(c) != plain.npos ||
                   static_cast<unsigned char>(c) >= 0x80;
    if (!is_word)
      out += '\\';
    out += c;
  }
  return out;
}

message regex(const std::string& pattern) {
  return message().text(2, pattern);
}

message matcher(const text_pattern& of) {
  using form = text_pattern::form;
  message out;
  switch (of.how) {
  case form::any:
    out.put(5, regex(".*"));
    break;
  case form::exact:
    out.put(1, std::string_view(of.text));
    break;
  case form::prefix:
    out.put(2, std::string_view(of.text));
    break;
  case form::suffix:
    out.put(3, std::string_view(of.text));
    break;
  case form::contains:
    out.put(7, std::string_view(of.text));
    break;
  case form::regex:
    // Envoy ignores the letter case of no regular expression.
    return out.put(5, regex((of.ignores_case ? "(?i)" : "") + of.text));
  }
  return out.flag(6, of.ignores_case);
}

message header_matcher(const field_pattern& of) {
  message out;
  out.text(1, of.name);
  if (of.value.how == text_pattern::form::any)
    out.flag(7, true);
  else
    out.put(13, matcher(of.value));
  return out.flag(8, of.is_inverted);
}

message method_matcher(const std::vector<std::string>& methods) {
  std::string any;
  for (auto& one : methods)
    any += (any.empty() ? "" : "|") + regex_escaped(one);
  return header_matcher({":method", {text_pattern::form::regex, any}});
}

} // namespace praetor::http::xds
