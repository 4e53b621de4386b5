#include "protocol/model/user_event.hpp"

#include "protocol/base/ascii.hpp"
#include "protocol/base/bytes.hpp"
#include "protocol/model/pattern_budget.hpp"

#include <algorithm>

namespace praetor::model {
namespace {

constexpr std::uint8_t content_version = 1;

status check_filter(const char* what, const std::string& pattern,
                    pattern_budget& patterns) {
  if (auto made = patterns.compile(pattern); !made)
    return bad_input("Invalid " + std::string(what) +
                     " filter: " + made.failure().text);
  return {};
}

// The size of a string in MessagePack, in which Consul encodes events.
std::size_t text_bytes(std::size_t size) {
  if (size < 32)
    return 1 + size;
  return (size < 256 ? 2 : 3) + size;
}

std::size_t old_text_bytes(std::size_t size) {
  return (size < 32 ? 1 : 3) + size;
}

std::size_t content_bytes(const user_event& event) {
  auto optional = [](std::size_t key, const std::string& text) {
    return text.empty() ? 0 : key + text_bytes(text.size());
  };
  auto payload = event.payload.size();
  return 1 + 3 + text_bytes(event.id.size()) + // the map, ID
         2 + text_bytes(event.name.size()) +   // n
         (payload == 0 ? 0                     // p
                       : 2 + (payload < 256 ? 2 : 3) + payload) +
         optional(3, event.node_filter) +       // nf
         optional(3, event.service_filter) +    // sf
         optional(3, event.tag_filter) + 2 + 1; // tf, v
}

error too_large(const char* subject, const char* when) {
  return bad_input(
      "1 error occurred:\n\t* error broadcasting "
      "event to segment \"\": " +
      std::string(subject) + "user event exceeds configured limit of " +
      std::to_string(event_bytes_max) + " bytes " + when + " encoding\n\n");
}

std::uint64_t hex_number(std::string_view digits) {
  std::uint64_t number = 0;
  for (auto c : digits)
    if (auto value = hex_value(c); value >= 0)
      number = number << 4 | static_cast<std::uint64_t>(value);
  return number;
}

} // namespace

status check_filters(const user_event& event, pattern_compiler compile) {
  if (!event.tag_filter.empty() && event.service_filter.empty())
    return bad_input("Cannot provide tag filter without service filter");
  pattern_budget patterns(compile);
  if (auto ok = check_filter("node", event.node_filter, patterns); !ok)
    return ok;
  if (auto ok = check_filter("service", event.service_filter, patterns); !ok)
    return ok;
  return check_filter("tag", event.tag_filter, patterns);
}

status check_size(const user_event& event) {
  constexpr std::string_view prefix = "consul:event:";
  auto name = prefix.size() + event.name.size();
  auto content = content_bytes(event);
  if (name + content > event_bytes_max)
    return too_large("", "before");
  // Type, map, LTime, Name, Payload and CC.
  auto message = 1 + 1 + (6 + 3) + 5 + old_text_bytes(name) + 8 +
                 old_text_bytes(content) + 3 + 1;
  if (message > event_bytes_max)
    return too_large("encoded ", "after");
  return {};
}

std::string encode_content(const user_event& event) {
  std::string bytes;
  byte_writer out(bytes);
  out.u8(content_version);
  for (auto* one : {&event.id, &event.payload, &event.node_filter,
                    &event.service_filter, &event.tag_filter})
    out.bytes(*one);
  return bytes;
}

result<user_event> decode_event(std::uint64_t time, std::string name,
                                std::string_view content) {
  byte_reader in(content);
  auto version = in.u8();
  if (version != content_version)
    return fail(errc::unsupported,
                "event \"" + name + "\" has the unsupported format version " +
                    std::to_string(version));
  user_event event;
  event.time = time;
  event.name = std::move(name);
  for (auto* one : {&event.id, &event.payload, &event.node_filter,
                    &event.service_filter, &event.tag_filter})
    *one = in.bytes();
  if (in.failed() || !in.at_end())
    return fail(errc::corrupt, "event \"" + event.name +
                                   "\" is truncated or has trailing bytes");
  return event;
}

bool concerns(const user_event& event, const std::string& node,
              const std::vector<const service*>& services,
              pattern_compiler compile) {
  if (!event.node_filter.empty()) {
    auto wanted = compile(event.node_filter);
    if (!wanted || !(*wanted)->matches(node))
      return false;
  }
  if (event.service_filter.empty())
    return true;
  auto wanted = compile(event.service_filter);
  auto tag = compile(event.tag_filter);
  if (!wanted || !tag)
    return false;
  return std::any_of(services.begin(), services.end(), [&](auto* one) {
    if (!(*wanted)->matches(one->id))
      return false;
    return event.tag_filter.empty() ||
           std::any_of(one->tags.begin(), one->tags.end(),
                       [&](auto& each) { return (*tag)->matches(each); });
  });
}

// The XOR of the two halves of the UUID.
std::uint64_t index_of_id(std::string_view id) {
  constexpr std::size_t size = 36;
  if (id.size() != size)
    return 1;
  auto low = std::string(id.substr(0, 8)) + std::string(id.substr(9, 4)) +
             std::string(id.substr(14, 4));
  auto high = std::string(id.substr(19, 4)) + std::string(id.substr(24, 12));
  return hex_number(low) ^ hex_number(high);
}

void event_buffer::add(user_event event) {
  kept_.push_back(std::move(event));
  if (kept_.size() > events_kept_max)
    kept_.pop_front();
}

std::vector<const user_event*> event_buffer::find(std::string_view name) const {
  std::vector<const user_event*> found;
  for (auto& one : kept_)
    if (name.empty() || one.name == name)
      found.push_back(&one);
  return found;
}

std::uint64_t event_buffer::index(std::string_view name) const {
  auto found = find(name);
  return found.empty() ? 1 : index_of_id(found.back()->id);
}

} // namespace praetor::model
