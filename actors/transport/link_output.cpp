// Output of a `link` connection: gathers frames in pieces, encrypts them if TLS
// is used, and writes them as fast as the peer reads.

#include "actors/transport/link_connection.hpp"

#include <array>

namespace praetor::actors::io {
namespace {

/// Small frames share a piece of output until it has this size.
constexpr std::size_t piece_bytes = 64u << 10;

/// Pieces that one write hands to the kernel.
constexpr std::size_t pieces_per_write = 64;

/// Bytes that are encrypted for one write: a few records, because they are
/// copied.
constexpr std::size_t secure_write_bytes = 256u << 10;
/// A peer that reads fast must not make the loop encrypt a whole queue at once.
constexpr int secure_writes_per_turn = 4;

} // namespace

struct connection::write_request {
  uv_write_t uv{};
  std::deque<std::vector<char>> pieces;
  std::size_t bytes = 0; // of frames, encrypted or not
  std::shared_ptr<connection> owner;
};

std::vector<char>& connection::tail() {
  if (out_.empty() || out_.back().size() >= piece_bytes)
    out_.emplace_back();
  return out_.back();
}

bool connection::appended(std::size_t bytes, std::uint64_t id, asked by) {
  PRAETOR_ASSERT(!closed_);
  if (id != 0 && pending_.size() >= core_->settings.limits.pending_max) {
    auto& out = out_.back();
    out.resize(out.size() - bytes);
    *gauge_ -= bytes;
    by.fail(caf::sec::runtime_error,
            std::to_string(pending_.size()) + " requests to " + peer_ +
                " are already pending, which is the limit",
            &loop_->on);
    return false;
  }
  if (id != 0)
    pending_.emplace(id, std::move(by));
  end_rest();
  unsent_ += bytes;
  write_soon();
  return true;
}

void connection::write_soon() {
  if (!std::exchange(dirty_, true))
    loop_->mark_dirty(shared_from_this());
}

bool connection::send(outgoing one) {
  auto bytes = one.frame.size();
  // A large frame keeps its own memory, small ones share theirs.
  if (bytes >= piece_bytes / 4) {
    out_.push_back(std::move(one.frame));
  } else {
    auto& out = tail();
    out.insert(out.end(), one.frame.begin(), one.frame.end());
  }
  return appended(bytes, one.id, std::move(one.by));
}

void connection::write() {
  dirty_ = false;
  if (step_)
    return;
  if (secure_)
    write_secure();
  else
    write_plain();
  if (!dialled_ && is_up())
    control_flow();
}

void connection::write_plain() {
  while (!closed_ && !writing_ && !out_.empty()) {
    std::array<uv_buf_t, pieces_per_write> pieces;
    std::size_t count = 0;
    std::size_t bytes = 0;
    for (auto& one : out_) {
      if (count == pieces.size())
        break;
      auto skip = count == 0 ? written_of_front_ : 0;
      pieces[count++] = uv_buf_init(one.data() + skip,
                                    static_cast<unsigned>(one.size() - skip));
      bytes += one.size() - skip;
    }
    if (bytes == 0)
      return;
    auto sent =
        uv_try_write(stream(), pieces.data(), static_cast<unsigned>(count));
    if (sent < 0 && sent != UV_EAGAIN)
      return close(uv_strerror(sent));
    auto taken = static_cast<std::size_t>(std::max(sent, 0));
    written(taken);
    drop(taken);
    if (taken < bytes)
      return queue_rest();
  }
}

// Returns how many bytes of the output were encrypted into `into`.
std::size_t connection::encrypt(std::vector<char>& into) {
  std::size_t bytes = 0;
  auto take = [&] {
    auto made = secure_->take_outgoing();
    into.insert(into.end(), made.begin(), made.end());
  };
  take();
  while (secure_->is_open() && secure_->failure().empty() && !out_.empty() &&
         into.size() < secure_write_bytes) {
    auto& front = out_.front();
    std::string_view text(front.data(), front.size());
    text = text.substr(written_of_front_, tls_record_bytes);
    if (text.empty() && out_.size() == 1)
      break;
    if (text.empty()) { // a piece kept for small frames, before a large one
      out_.pop_front();
      written_of_front_ = 0;
      continue;
    }
    secure_->write(text);
    bytes += text.size();
    drop(text.size());
    take();
  }
  return bytes;
}

void connection::write_secure() {
  for (int writes = 0; !closed_ && !writing_; ++writes) {
    if (writes == secure_writes_per_turn)
      return write_soon();
    std::vector<char> cipher;
    auto bytes = encrypt(cipher);
    if (cipher.empty())
      return;
    auto buffer =
        uv_buf_init(cipher.data(), static_cast<unsigned>(cipher.size()));
    auto sent = uv_try_write(stream(), &buffer, 1);
    if (sent < 0 && sent != UV_EAGAIN)
      return close(uv_strerror(sent));
    auto taken = static_cast<std::size_t>(std::max(sent, 0));
    if (taken == cipher.size()) {
      written(bytes);
      continue;
    }
    auto request = std::make_unique<write_request>();
    request->pieces.push_back(std::move(cipher));
    request->bytes = bytes;
    return queue(std::move(request), taken);
  }
}

void connection::written(std::size_t bytes) {
  PRAETOR_ASSERT(unsent_ >= bytes);
  unsent_ -= bytes;
  bytes_before_replies_ -= std::min(bytes, bytes_before_replies_);
  *gauge_ -= bytes;
  sent_ = link_clock();
}

// Removes bytes from the front of the output.
void connection::drop(std::size_t bytes) {
  while (bytes > 0) {
    auto& front = out_.front();
    auto left = front.size() - written_of_front_;
    if (bytes < left) {
      written_of_front_ += bytes;
      return;
    }
    bytes -= left;
    written_of_front_ = 0;
    if (out_.size() > 1 || front.capacity() > idle_buffer_bytes_max)
      out_.pop_front();
    else
      front.clear(); // the next turn writes into it
  }
}

void connection::queue_rest() {
  auto request = std::make_unique<write_request>();
  request->pieces = std::exchange(out_, {});
  auto skip = std::exchange(written_of_front_, 0);
  for (auto& one : request->pieces)
    request->bytes += one.size();
  request->bytes -= skip;
  queue(std::move(request), skip);
}

// Has libuv write the request when the socket is ready, without its first
// `skip` bytes.
void connection::queue(std::unique_ptr<write_request> request,
                       std::size_t skip) {
  request->owner = shared_from_this();
  std::vector<uv_buf_t> buffers;
  for (auto& one : request->pieces) {
    buffers.push_back(uv_buf_init(one.data() + skip,
                                  static_cast<unsigned>(one.size() - skip)));
    skip = 0;
  }
  writing_ = true;
  auto* raw = request.release();
  auto failed = uv_write(&raw->uv, stream(), buffers.data(),
                         static_cast<unsigned>(buffers.size()),
                         [](uv_write_t* done, int status) {
                           std::unique_ptr<write_request> ours(
                               reinterpret_cast<write_request*>(done));
                           auto& self = *ours->owner;
                           if (self.closed_)
                             return;
                           self.writing_ = false;
                           if (status != 0) {
                             self.close(uv_strerror(status));
                           } else {
                             self.written(ours->bytes);
                             self.write();
                           }
                           self.loop_->on.drain();
                         });
  if (failed) {
    delete raw;
    close(uv_strerror(failed));
  }
}

void connection::send_frame(const frame_header& header,
                            std::string_view payload) {
  auto& out = tail();
  auto at = out.size();
  out.resize(at + frame_header_bytes);
  out.insert(out.end(), payload.begin(), payload.end());
  put_header(out, at, header);
  *gauge_ += out.size() - at;
  appended(out.size() - at, 0, {});
}

void connection::send_ping(ping_kind kind) {
  send_frame({frame_kind::ping, 0, static_cast<std::uint64_t>(kind)}, {});
}

} // namespace praetor::actors::io
