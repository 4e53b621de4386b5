// The bytes of a stamp: a tag that no command has, the time as a u64, then
// accessor, node and address, each with its length. The command follows.

#include "protocol/model/stamp.hpp"

#include "protocol/base/bytes.hpp"
#include "protocol/model/sync_fence.hpp"

#include <algorithm>

namespace praetor::model {
namespace {

constexpr char stamp_tag = '\x80';
constexpr char author_user_mark = '\1';
constexpr std::size_t time_bytes = 8;

std::string begin(const stamp& when, std::size_t more) {
  PRAETOR_ASSERT(when.at > 0);
  static const author nobody;
  auto& [accessor, node, address, user] = when.by ? *when.by : nobody;
  std::string bytes;
  // The lengths of the texts take a few bytes, too.
  constexpr std::size_t lengths = 16;
  bytes.reserve(1 + time_bytes + accessor.size() + node.size() +
                address.size() + lengths + more);
  byte_writer out(bytes);
  out.u8(static_cast<std::uint8_t>(stamp_tag));
  out.u64(static_cast<std::uint64_t>(when.at));
  if (user.empty())
    out.bytes(accessor);
  else
    out.bytes(stored_accessor(*when.by));
  for (auto* one : {&node, &address})
    out.bytes(*one);
  return bytes;
}

// Takes the stamp off the front of the entry, if it has one. False if it is
// damaged.
bool take_stamp(std::string_view& entry, const author_ptr& likely,
                stamp& into) {
  if (!entry.starts_with(stamp_tag))
    return true;
  byte_reader in(entry.substr(1));
  into.at = static_cast<wall_ns>(in.u64());
  auto [accessor, user] = split_accessor(in.view());
  auto node = in.view();
  auto address = in.view();
  entry.remove_prefix(entry.size() - in.left());
  if (in.failed() || into.at <= 0)
    return false;
  if (accessor.empty() && node.empty() && address.empty())
    return true;
  bool is_known = likely && likely->accessor == accessor &&
                  likely->node == node && likely->address == address &&
                  likely->user == user;
  into.by = is_known ? likely
                     : std::make_shared<const author>(
                           author{std::string(accessor), std::string(node),
                                  std::string(address), std::string(user)});
  return true;
}

} // namespace

std::string stored_accessor(const author& by) {
  return by.user.empty() ? by.accessor
                         : by.accessor + author_user_mark + by.user;
}

std::pair<std::string_view, std::string_view>
split_accessor(std::string_view stored) {
  auto mark = stored.find(author_user_mark);
  if (mark == stored.npos)
    return {stored, {}};
  return {stored.substr(0, mark), stored.substr(mark + 1)};
}

std::string with_stamp(const stamp& when, std::string_view command) {
  PRAETOR_ASSERT(!command.empty() && command[0] != stamp_tag);
  auto bytes = begin(when, command.size());
  bytes += command;
  return bytes;
}

std::string encode(const stamp& when, const command& what) {
  auto* key = std::get_if<kv_operation>(&what);
  auto bytes = begin(when, key ? key->key.size() + key->value.size() : 0);
  encode_to(bytes, what);
  return bytes;
}

wall_ns stamped_at(std::string_view entry) {
  if (!entry.starts_with(stamp_tag))
    return 0;
  byte_reader in(entry.substr(1));
  auto at = in.u64();
  return in.failed() ? 0 : static_cast<wall_ns>(at);
}

std::string stamped_node(std::string_view entry) {
  stamp when;
  return take_stamp(entry, {}, when) && when.by ? when.by->node : "";
}

std::shared_ptr<const std::string>
stamped(const std::shared_ptr<const std::string>& command, wall_ns now) {
  PRAETOR_ASSERT(command && now > 0);
  auto told = stamped_at(*command);
  if (told == 0)
    return std::make_shared<const std::string>(
        with_stamp({now, nullptr}, *command));
  if (std::abs(told - now) <= clock_skew_max.count())
    return command;
  auto corrected = std::make_shared<std::string>(*command);
  std::string time;
  byte_writer(time).u64(static_cast<std::uint64_t>(now));
  corrected->replace(1, time_bytes, time);
  return corrected;
}

std::shared_ptr<const std::string>
unstamped(const std::shared_ptr<const std::string>& command) {
  if (stamped_at(*command) == 0)
    return command;
  auto read = decode_logged(*command);
  return read ? std::make_shared<const std::string>(encode(read->what))
              : command;
}

command command_kind(std::string_view entry) {
  // Decoding only the tag fails, but selects the alternative.
  logged_command head;
  if (take_stamp(entry, {}, head.when))
    (void)decode_command(entry.substr(0, 1), head.what);
  return std::move(head.what);
}

bool is_slow_to_decode(std::string_view entry) {
  constexpr std::size_t quick_bytes_max = std::size_t{64} << 10U;
  if (entry.size() <= quick_bytes_max)
    return false;
  const auto kind = command_kind(entry);
  return !std::holds_alternative<kv_operation>(kind) &&
         !std::holds_alternative<restore_part>(kind);
}

result<logged_command> decode_logged(std::string_view entry,
                                     const author_ptr& likely) {
  result<logged_command> out(std::in_place);
  if (!take_stamp(entry, likely, out->when))
    out = fail(errc::corrupt, "command: failed to decode its time and author");
  else if (auto ok = decode_command(entry, out->what); !ok)
    out = ok.failure();
  else if (decode_fence(out->when.at))
    out->what.fence = out->when.at;
  return out;
}

} // namespace praetor::model
