#include "protocol/peering/frames.hpp"

#include "protocol/model/peering/peering_fields.hpp"

#include <algorithm>

namespace praetor::peering {

template <class V, model::is_a<hello> T>
void describe(V& v, T& x) {
  auto& [peering_id, stream_secret, token_secret, datacenter, generation] = x;
  in_order(v.a, peering_id, stream_secret, token_secret, datacenter);
  if constexpr (std::is_same_v<decltype(v.a), model::archive::reader&>) {
    if (!v.a.in.at_end())
      v.a.number(generation);
  } else if (generation != 0) {
    v.a.number(generation);
  }
}

template <class V, model::is_a<goodbye> T>
void describe(V& v, T& x) {
  auto& [reason, is_denied, is_deleted] = x;
  in_order(v.a, reason, is_denied, is_deleted);
}

template <class V, model::is_a<inventory_item> T>
void describe(V& v, T& x) {
  auto& [key, digest] = x;
  in_order(v.a, key, digest);
}

template <class V, model::is_a<inventory> T>
void describe(V& v, T& x) {
  auto& [items, is_last] = x;
  in_order(v.a, items, is_last);
}

template <class V, model::is_a<update> T>
void describe(V& v, T& x) {
  auto& [batch, addresses, is_complete] = x;
  in_order(v.a, batch, addresses, is_complete);
}

namespace {

constexpr std::size_t frame_length_bytes = 4;

std::string malformed_frame_text(std::size_t type) {
  return "malformed frame of type " + std::to_string(type);
}

template <class Archive, class Frame>
void frame_fields(Archive& archive, Frame& message) {
  std::visit(
      [&]<class Body>(Body& body) {
        if constexpr (!std::is_empty_v<Body>)
          model::archive::fields(archive, body);
      },
      message);
}

result<std::optional<frame>> decode_frame(std::string_view bytes) {
  static const frame blanks[] = {hello{},     welcome{}, goodbye{},
                                 inventory{}, update{},  acknowledgement{},
                                 heartbeat{}};
  static_assert(std::size(blanks) == std::variant_size_v<frame>);
  model::archive::reader archive{byte_reader(bytes)};
  auto type = archive.in.u8();
  if (type >= std::size(blanks))
    return bad_input("unknown frame type " + std::to_string(type));
  auto message = blanks[type];
  frame_fields(archive, message);
  if (archive.failed() || !archive.in.at_end())
    return bad_input(malformed_frame_text(type));
  return std::optional(std::move(message));
}

} // namespace

bool is_unreadable_hello(const goodbye& farewell) {
  return farewell.reason == malformed_frame_text(frame(hello{}).index());
}

// RFC 8446, section 5.1.
std::size_t client_hello_size(std::string_view bytes) {
  constexpr std::size_t header_bytes = 5;
  constexpr char handshake_type = 22;
  if (bytes.size() < header_bytes || bytes[0] != handshake_type)
    return header_bytes;
  auto length = static_cast<std::uint8_t>(bytes[3]) << 8 |
                static_cast<std::uint8_t>(bytes[4]);
  return header_bytes + std::min(length, 1 << 14);
}

std::string encode_frame(const frame& message) {
  auto body = model::archive::written([&](auto& archive) {
    archive.out.u8(static_cast<std::uint8_t>(message.index()));
    frame_fields(archive, message);
  });
  std::string header;
  byte_writer(header).u32(static_cast<std::uint32_t>(body.size()));
  return header + body;
}

std::string canonical_bytes(model::imported_instance instance) {
  const auto stored = model::as_imported(std::move(instance), "peer");
  return model::archive::written(
      [&](auto& archive) { model::archive::fields(archive, stored); });
}

void frame_reader::append(std::string_view bytes) {
  buffer_.erase(0, std::exchange(consumed_, 0));
  buffer_ += bytes;
}

result<std::optional<frame>> frame_reader::next(std::size_t bytes_max) {
  PRAETOR_ASSERT(consumed_ <= buffer_.size());
  auto rest = std::string_view(buffer_).substr(consumed_);
  byte_reader header(rest);
  std::size_t length = header.u32();
  if (length > bytes_max)
    return fail(errc::too_large, "a frame of " + std::to_string(length) +
                                     " bytes exceeds the limit of " +
                                     std::to_string(bytes_max));
  if (header.failed() || header.left() < length)
    return std::optional<frame>();
  consumed_ += frame_length_bytes + length;
  return decode_frame(rest.substr(frame_length_bytes, length));
}

} // namespace praetor::peering
