#include "storage/consul/msgpack.hpp"

#include "storage/consul/big_endian.hpp"

#include <bit>
#include <optional>

namespace praetor::storage {

std::string go_binary_time(std::uint64_t seconds, std::uint64_t nanoseconds) {
  std::string out(1, '\1');
  put_big_endian(out, seconds, 8);
  put_big_endian(out, nanoseconds, 4);
  put_big_endian(out, 0xffff, 2);
  return out;
}

namespace {

/// A timestamp of MessagePack's, of 4, 8 or 12 bytes, in Go's binary form.
/// Other sizes have no time in them.
std::string binary_time(std::string_view stamp) {
  constexpr std::uint64_t seconds_to_1970 = 62135596800;
  std::uint64_t seconds = 0;
  std::uint64_t nanoseconds = 0;
  if (stamp.size() == 4) {
    seconds = big_endian(stamp);
  } else if (stamp.size() == 8) {
    nanoseconds = big_endian(stamp) >> 34;
    seconds = big_endian(stamp) & ((std::uint64_t{1} << 34) - 1);
  } else if (stamp.size() == 12) {
    nanoseconds = big_endian(stamp.substr(0, 4));
    seconds = big_endian(stamp.substr(4));
  } else {
    return {};
  }
  return go_binary_time(seconds + seconds_to_1970, nanoseconds);
}

class reader {
public:
  explicit reader(std::string_view bytes) : rest_(bytes) {}

  std::string_view rest() const { return rest_; }
  const char* why() const { return why_; }

  std::optional<msgpack_value> value(int depth) {
    auto tag = number(1);
    if (!tag)
      return std::nullopt;
    auto t = static_cast<unsigned>(*tag);
    if (t < 0x80)
      return msgpack_value{std::uint64_t{t}};
    if (t < 0x90)
      return map(t & 15, depth);
    if (t < 0xa0)
      return list(t & 15, depth);
    if (t < 0xc0)
      return text(t & 31);
    if (t >= 0xe0)
      return msgpack_value{static_cast<std::int64_t>(t) - 256};
    return tagged(t, depth);
  }

private:
  std::optional<msgpack_value> refuse(const char* why) {
    why_ = why;
    return std::nullopt;
  }

  std::optional<std::uint64_t> number(std::size_t size) {
    if (rest_.size() < size) {
      why_ = "a value is truncated";
      return std::nullopt;
    }
    PRAETOR_ASSERT(size <= sizeof(std::uint64_t));
    auto out = big_endian(rest_.substr(0, size));
    rest_.remove_prefix(size);
    return out;
  }

  std::optional<msgpack_value> tagged(unsigned t, int depth) {
    switch (t) {
    case 0xc0:
      return msgpack_value{};
    case 0xc2:
    case 0xc3:
      return msgpack_value{t == 0xc3};
    case 0xc4: // bytes
    case 0xc5:
    case 0xc6:
      return sized(1u << (t - 0xc4), depth, &reader::text_of);
    case 0xca:
      return real32();
    case 0xcb:
      return real64();
    case 0xcc:
    case 0xcd:
    case 0xce:
    case 0xcf:
      return unsigned_number(1u << (t - 0xcc));
    case 0xd0:
    case 0xd1:
    case 0xd2:
    case 0xd3:
      return signed_number(1u << (t - 0xd0));
    case 0xd9: // text
    case 0xda:
    case 0xdb:
      return sized(1u << (t - 0xd9), depth, &reader::text_of);
    case 0xdc:
    case 0xdd:
      return sized(2u << (t - 0xdc), depth, &reader::list);
    case 0xde:
    case 0xdf:
      return sized(2u << (t - 0xde), depth, &reader::map);
    case 0xc7: // extensions
    case 0xc8:
    case 0xc9:
      return sized(1u << (t - 0xc7), depth, &reader::extension);
    case 0xd4:
    case 0xd5:
    case 0xd6:
    case 0xd7:
    case 0xd8:
      return extension(1u << (t - 0xd4), depth);
    default:
      return refuse("unsupported value type");
    }
  }

  using content = std::optional<msgpack_value> (reader::*)(std::uint64_t, int);
  std::optional<msgpack_value> sized(std::size_t bytes, int depth, content of) {
    auto size = number(bytes);
    if (!size)
      return std::nullopt;
    return (this->*of)(*size, depth);
  }

  std::optional<msgpack_value> unsigned_number(std::size_t bytes) {
    auto found = number(bytes);
    if (!found)
      return std::nullopt;
    return msgpack_value{*found};
  }

  std::optional<msgpack_value> signed_number(std::size_t bytes) {
    auto found = number(bytes);
    if (!found)
      return std::nullopt;
    PRAETOR_ASSERT(bytes >= 1 && bytes <= 8);
    auto unused = 64 - 8 * bytes;
    auto wide = static_cast<std::int64_t>(*found << unused) >> unused;
    return msgpack_value{wide};
  }

  std::optional<msgpack_value> real32() {
    auto found = number(4);
    if (!found)
      return std::nullopt;
    auto bits = static_cast<std::uint32_t>(*found);
    return msgpack_value{double{std::bit_cast<float>(bits)}};
  }

  std::optional<msgpack_value> real64() {
    auto found = number(8);
    if (!found)
      return std::nullopt;
    return msgpack_value{std::bit_cast<double>(*found)};
  }

  std::optional<msgpack_value> text_of(std::uint64_t size, int) {
    return text(size);
  }
  std::optional<msgpack_value> text(std::uint64_t size) {
    if (rest_.size() < size)
      return refuse("a string is truncated");
    msgpack_value out{std::string(rest_.substr(0, size))};
    rest_.remove_prefix(size);
    return out;
  }

  // Its type, then so many bytes. The one that MessagePack itself defines is a
  // time, and becomes what Consul 1.8 writes for one.
  std::optional<msgpack_value> extension(std::uint64_t size, int) {
    constexpr std::uint64_t timestamp = 0xff;
    auto type = number(1);
    auto bytes = type ? text(size) : std::nullopt;
    if (!bytes || *type != timestamp)
      return bytes;
    return msgpack_value{binary_time(std::get<std::string>(bytes->content))};
  }

  // Nested containers only add to the count, so the recursion ends here.
  std::optional<msgpack_value> skip(std::uint64_t count, int depth) {
    unskipped_ += count;
    for (; depth == msgpack_depth_max && unskipped_ > 0; --unskipped_)
      if (!value(depth + 1))
        return std::nullopt;
    return msgpack_value{.is_skipped = true};
  }

  // An item takes a byte at least, so a size that lies ends the reading
  // before it costs memory.
  std::optional<msgpack_value> list(std::uint64_t size, int depth) {
    if (depth >= msgpack_depth_max)
      return skip(size, depth);
    msgpack_value::list out;
    for (; size > 0; --size) {
      auto one = value(depth + 1);
      if (!one)
        return std::nullopt;
      out.push_back(*std::move(one));
    }
    return msgpack_value{std::move(out)};
  }

  std::optional<msgpack_value> map(std::uint64_t size, int depth) {
    if (depth >= msgpack_depth_max)
      return skip(2 * size, depth);
    msgpack_value::map out;
    for (; size > 0; --size) {
      auto key = value(depth + 1);
      if (!key)
        return std::nullopt;
      auto one = value(depth + 1);
      if (!one)
        return std::nullopt;
      // Only kinds that are left out have other keys, such as numbers.
      if (auto* name = std::get_if<std::string>(&key->content))
        out.emplace_back(std::move(*name), *std::move(one));
    }
    return msgpack_value{std::move(out)};
  }

  std::string_view rest_;
  const char* why_ = "";
  std::uint64_t unskipped_ = 0;
};

} // namespace

bool msgpack_value::is_zero() const {
  auto is_blank = []<class T>(const T& held) {
    if constexpr (requires { held.empty(); })
      return held.empty();
    else
      return held == T{};
  };
  return std::visit(is_blank, content);
}

const msgpack_value* msgpack_value::find(std::string_view name) const {
  for (auto& [key, value] : members())
    if (key == name)
      return &value;
  return nullptr;
}

std::string msgpack_value::text(std::string_view name) const {
  auto* found = find(name);
  auto* text = found ? found->read_as<std::string>() : nullptr;
  return text ? *text : std::string();
}

std::uint64_t msgpack_value::number(std::string_view name) const {
  auto* found = find(name);
  if (!found)
    return 0;
  if (auto* plain = found->read_as<std::uint64_t>())
    return *plain;
  auto* wide = found->read_as<std::int64_t>();
  return wide && *wide > 0 ? static_cast<std::uint64_t>(*wide) : 0;
}

std::int64_t msgpack_value::whole(std::string_view name) const {
  auto* found = find(name);
  if (!found)
    return 0;
  if (auto* wide = found->read_as<std::int64_t>())
    return *wide;
  auto* plain = found->read_as<std::uint64_t>();
  return plain && *plain <= INT64_MAX ? static_cast<std::int64_t>(*plain) : 0;
}

double msgpack_value::real(std::string_view name) const {
  auto* found = find(name);
  return found ? found->real() : 0;
}

double msgpack_value::real() const {
  if (auto* plain = read_as<double>())
    return *plain;
  if (auto* whole = read_as<std::int64_t>())
    return static_cast<double>(*whole);
  auto* natural = read_as<std::uint64_t>();
  return natural ? static_cast<double>(*natural) : 0;
}

bool msgpack_value::flag(std::string_view name) const {
  auto* found = find(name);
  auto* flag = found ? found->read_as<bool>() : nullptr;
  return flag && *flag;
}

const msgpack_value::list& msgpack_value::items(std::string_view name) const {
  static const list none;
  auto* found = find(name);
  return found ? found->elements() : none;
}

const msgpack_value::list& msgpack_value::elements() const {
  static const list none;
  auto* all = std::get_if<list>(&content);
  return all ? *all : none;
}

const msgpack_value::map& msgpack_value::members(std::string_view name) const {
  static const map none;
  auto* found = find(name);
  return found ? found->members() : none;
}

const msgpack_value::map& msgpack_value::members() const {
  static const map none;
  auto* all = std::get_if<map>(&content);
  return all ? *all : none;
}

result<msgpack_value> read_msgpack(std::string_view& bytes) {
  reader from(bytes);
  auto out = from.value(0);
  if (!out)
    return fail(errc::corrupt, std::string("msgpack: ") + from.why());
  PRAETOR_ASSERT(from.rest().size() < bytes.size());
  bytes = from.rest();
  return *std::move(out);
}

} // namespace praetor::storage
