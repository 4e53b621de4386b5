#include "http/grpc_connection.hpp"

#include "http/uri.hpp"
#include "protocol/base/assert.hpp"
#include "protocol/base/strings.hpp"

#include <algorithm>
#include <cstring>
#include <nghttp2/nghttp2.h>

namespace praetor::http {
namespace {

// A message is preceded by a flag (compressed or not) and its length.
constexpr std::size_t prefix_bytes = 5;
// What a client may send of a call before it hears from us.
constexpr std::int32_t window_bytes = 1 << 20;

nghttp2_nv wire_header(std::string_view name, std::string_view value) {
  auto bytes = [](std::string_view text) {
    return reinterpret_cast<std::uint8_t*>(const_cast<char*>(text.data()));
  };
  return {bytes(name), bytes(value), name.size(), value.size(),
          NGHTTP2_NV_FLAG_NONE};
}

// gRPC's own form of text in headers: as in URLs, where it has to be.
std::string escaped(std::string_view text) {
  return percent_encode(
      text, [](char c) { return c >= ' ' && c <= '~' && c != '%'; });
}

} // namespace

struct grpc_connection::call {
  event opening;
  std::size_t metadata_bytes = 0;
  std::string incoming; // of a message that is not complete
  std::string outgoing;
  std::size_t sent = 0; // of that
  bool is_answered = false;
  bool is_ending = false;
  std::string code;
  std::string why;
};

struct grpc_connection::hooks {
  static grpc_connection& of(void* user) {
    return *static_cast<grpc_connection*>(user);
  }

  static int on_begin(nghttp2_session*, const nghttp2_frame* frame,
                      void* user) {
    if (frame->headers.cat == NGHTTP2_HCAT_REQUEST) {
      auto made = std::make_unique<call>();
      made->opening.call = frame->hd.stream_id;
      of(user).calls_[frame->hd.stream_id] = std::move(made);
    }
    return 0;
  }

  static int on_header(nghttp2_session*, const nghttp2_frame* frame,
                       const std::uint8_t* name, std::size_t name_size,
                       const std::uint8_t* value, std::size_t value_size,
                       std::uint8_t, void* user) {
    auto* it = of(user).find(frame->hd.stream_id);
    if (!it || frame->headers.cat != NGHTTP2_HCAT_REQUEST)
      return 0;
    it->metadata_bytes += name_size + value_size;
    if (it->metadata_bytes > grpc_metadata_bytes_max)
      return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE; // ends this call alone
    std::string key(reinterpret_cast<const char*>(name), name_size);
    std::string text(reinterpret_cast<const char*>(value), value_size);
    if (key == ":path")
      it->opening.bytes = std::move(text);
    else if (std::ranges::count(grpc_metadata_names, key) > 0)
      it->opening.metadata[std::move(key)] = std::move(text);
    return 0;
  }

  static int on_frame(nghttp2_session*, const nghttp2_frame* frame,
                      void* user) {
    auto* it = of(user).find(frame->hd.stream_id);
    if (!it)
      return 0;
    auto& events = of(user).events_;
    if (frame->hd.type == NGHTTP2_HEADERS &&
        frame->headers.cat == NGHTTP2_HCAT_REQUEST)
      events.push_back(std::move(it->opening));
    if (frame->hd.flags & NGHTTP2_FLAG_END_STREAM)
      events.push_back({event::kind::ended, frame->hd.stream_id, {}, {}, true});
    return 0;
  }

  static int on_data(nghttp2_session* session, std::uint8_t, std::int32_t id,
                     const std::uint8_t* data, std::size_t size, void* user) {
    auto* it = of(user).find(id);
    if (!it || it->is_ending)
      return 0;
    it->incoming.append(reinterpret_cast<const char*>(data), size);
    of(user).take_messages(id, *it);
    return 0;
  }

  static int on_close(nghttp2_session*, std::int32_t id, std::uint32_t,
                      void* user) {
    auto& self = of(user);
    if (self.calls_.erase(id) > 0)
      self.events_.push_back({event::kind::ended, id, {}, {}});
    return 0;
  }

  static ssize_t on_output(nghttp2_session* session, std::int32_t id,
                           std::uint8_t* to, std::size_t room,
                           std::uint32_t* flags, nghttp2_data_source*,
                           void* user) {
    auto* it = of(user).find(id);
    if (!it)
      return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;
    auto size = std::min(room, it->outgoing.size() - it->sent);
    if (size == 0 && !it->is_ending)
      return NGHTTP2_ERR_DEFERRED;
    std::memcpy(to, it->outgoing.data() + it->sent, size);
    it->sent += size;
    if (it->sent < it->outgoing.size())
      return static_cast<ssize_t>(size);
    std::string().swap(it->outgoing);
    it->sent = 0;
    if (it->is_ending) {
      *flags = NGHTTP2_DATA_FLAG_EOF | NGHTTP2_DATA_FLAG_NO_END_STREAM;
      nghttp2_nv last[] = {wire_header("grpc-status", it->code),
                           wire_header("grpc-message", it->why)};
      nghttp2_submit_trailer(session, id, last, 2);
    }
    return static_cast<ssize_t>(size);
  }
};

namespace {

using callbacks_ptr = std::unique_ptr<nghttp2_session_callbacks,
                                      void (*)(nghttp2_session_callbacks*)>;

callbacks_ptr make_callbacks() {
  nghttp2_session_callbacks* made = nullptr;
  PRAETOR_ASSERT(nghttp2_session_callbacks_new(&made) == 0);
  return {made, nghttp2_session_callbacks_del};
}

} // namespace

grpc_connection::grpc_connection() : session_(nullptr, nghttp2_session_del) {
  auto on = make_callbacks();
  nghttp2_session_callbacks_set_on_begin_headers_callback(on.get(),
                                                          hooks::on_begin);
  nghttp2_session_callbacks_set_on_header_callback(on.get(), hooks::on_header);
  nghttp2_session_callbacks_set_on_frame_recv_callback(on.get(),
                                                       hooks::on_frame);
  nghttp2_session_callbacks_set_on_data_chunk_recv_callback(on.get(),
                                                            hooks::on_data);
  nghttp2_session_callbacks_set_on_stream_close_callback(on.get(),
                                                         hooks::on_close);
  nghttp2_session* made = nullptr;
  PRAETOR_ASSERT(nghttp2_session_server_new(&made, on.get(), this) == 0);
  session_.reset(made);
  nghttp2_settings_entry settings[] = {
      {NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, grpc_calls_max},
      {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, window_bytes}};
  nghttp2_submit_settings(made, NGHTTP2_FLAG_NONE, settings, 2);
}

grpc_connection::~grpc_connection() = default;

grpc_connection::call* grpc_connection::find(call_id id) {
  auto found = calls_.find(id);
  return found == calls_.end() ? nullptr : found->second.get();
}

// Takes the complete messages out of what came in.
void grpc_connection::take_messages(call_id id, call& it) {
  std::string_view rest = it.incoming;
  while (rest.size() >= prefix_bytes) {
    std::size_t size = 0;
    for (std::size_t i = 1; i < prefix_bytes; ++i)
      size = size << 8 | static_cast<unsigned char>(rest[i]);
    if (rest[0] != 0)
      return finish(id, grpc_code::unimplemented,
                    "compressed gRPC messages are not supported");
    if (size > grpc_message_bytes_max)
      return finish(id, grpc_code::resource_exhausted,
                    "the gRPC message exceeds the limit of " +
                        std::to_string(grpc_message_bytes_max) + " bytes");
    if (rest.size() - prefix_bytes < size)
      break;
    events_.push_back({event::kind::message,
                       id,
                       std::string(rest.substr(prefix_bytes, size)),
                       {}});
    rest.remove_prefix(prefix_bytes + size);
  }
  it.incoming.erase(0, it.incoming.size() - rest.size());
  if (it.incoming.empty())
    std::string().swap(it.incoming);
}

result<std::vector<grpc_connection::event>>
grpc_connection::receive(std::string_view bytes) {
  auto taken = nghttp2_session_mem_recv(
      session_.get(), reinterpret_cast<const std::uint8_t*>(bytes.data()),
      bytes.size());
  if (taken < 0)
    return fail(errc::corrupt, nghttp2_strerror(static_cast<int>(taken)));
  return std::exchange(events_, {});
}

void grpc_connection::send(call_id id, std::string_view message) {
  auto* it = find(id);
  if (!it || it->is_ending)
    return;
  it->outgoing += '\0';
  for (int shift = 24; shift >= 0; shift -= 8)
    it->outgoing += static_cast<char>(message.size() >> shift & 0xff);
  it->outgoing += message;
  answer(id, *it);
}

// Opens our direction, or goes on with it.
void grpc_connection::answer(call_id id, call& it) {
  if (std::exchange(it.is_answered, true)) {
    nghttp2_session_resume_data(session_.get(), id);
    return;
  }
  nghttp2_nv first[] = {wire_header(":status", "200"),
                        wire_header("content-type", "application/grpc")};
  nghttp2_data_provider from{{}, hooks::on_output};
  nghttp2_submit_response(session_.get(), id, first, 2, &from);
}

void grpc_connection::finish(call_id id, grpc_code code, std::string_view why) {
  auto* it = find(id);
  if (!it || it->is_ending)
    return;
  it->is_ending = true;
  std::string().swap(it->incoming); // its memory goes as well
  it->code = std::to_string(static_cast<int>(code));
  it->why = escaped(why);
  answer(id, *it);
}

void grpc_connection::shut_down(std::string_view why) {
  auto last = nghttp2_session_get_last_proc_stream_id(session_.get());
  nghttp2_submit_goaway(session_.get(), NGHTTP2_FLAG_NONE, last,
                        NGHTTP2_NO_ERROR, nullptr, 0);
  for (auto& [id, open] : calls_)
    finish(id, grpc_code::unavailable, why);
}

std::string grpc_connection::take_output() {
  std::string out;
  const std::uint8_t* part = nullptr;
  for (;;) {
    auto size = nghttp2_session_mem_send(session_.get(), &part);
    if (size <= 0)
      return out;
    constexpr ssize_t full_frame_bytes = 16384; // more frames usually follow
    if (out.empty() && size >= full_frame_bytes)
      out.reserve(3 * full_frame_bytes);
    out.append(reinterpret_cast<const char*>(part),
               static_cast<std::size_t>(size));
  }
}

std::size_t grpc_connection::arriving() const {
  std::size_t sum = 0;
  for (auto& [id, open] : calls_)
    sum += open->incoming.size();
  return sum;
}

std::size_t grpc_connection::held_bytes() const {
  constexpr std::size_t stream_bytes = 384; // in nghttp2
  std::size_t sum = 0;
  for (auto& [id, open] : calls_)
    sum += stream_bytes + sizeof(call) + open->incoming.capacity() +
           open->outgoing.capacity() + open->why.size();
  return sum;
}

std::size_t grpc_connection::waiting(call_id id) const {
  auto found = calls_.find(id);
  return found == calls_.end()
             ? 0
             : found->second->outgoing.size() - found->second->sent;
}

std::size_t grpc_connection::waiting() const {
  std::size_t sum = 0;
  for (auto& [id, one] : calls_)
    sum += one->outgoing.size() - one->sent;
  return sum;
}

} // namespace praetor::http
