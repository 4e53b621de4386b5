#include "http/cli/terminal.hpp"

#include "protocol/base/public_text.hpp"
#include "protocol/base/uuid.hpp"
#include "protocol/model/filter/filter_text.hpp"

#include <algorithm>
#include <iostream>

#include <sys/ioctl.h>
#include <unistd.h>

namespace praetor::http::cli {
namespace {

int stream_descriptor(const std::ostream& stream) {
  if (&stream == &std::cout)
    return STDOUT_FILENO;
  return &stream == &std::cerr ? STDERR_FILENO : -1;
}

std::size_t incomplete_suffix_size(std::string_view text) {
  if (text.ends_with('\r'))
    return 1;
  for (std::size_t size = 1; size <= std::min<std::size_t>(3, text.size());
       ++size) {
    auto suffix = text.substr(text.size() - size);
    auto byte = static_cast<unsigned char>(suffix[0]);
    if ((byte & 0xC0) != 0x80)
      return decode_rune(suffix).valid ? 0 : size;
  }
  return 0;
}

} // namespace

bool is_terminal(const std::ostream& stream) {
  const int descriptor = stream_descriptor(stream);
  return descriptor >= 0 && ::isatty(descriptor) == 1;
}

std::size_t terminal_width(const std::ostream& stream) {
  if (!is_terminal(stream))
    return 0;
  constexpr std::size_t default_width = 80; // serial consoles report no size
  winsize size{};
  ::ioctl(stream_descriptor(stream), TIOCGWINSZ, &size);
  return size.ws_col > 0 ? size.ws_col : default_width;
}

std::string terminal_text(std::string_view text) {
  std::string escaped;
  while (!text.empty()) {
    const auto rune = decode_rune(text);
    const auto bytes = text.substr(0, rune.width);
    if (!rune.valid)
      escaped += "\\x" + to_hex(bytes);
    else if (bytes == "\n" || bytes == "\t" || text.starts_with("\r\n"))
      escaped += bytes;
    else
      escaped += printable(bytes);
    text.remove_prefix(rune.width);
  }
  return escaped;
}

terminal_filter::terminal_filter(std::ostream& stream)
    : stream_(stream), target_(stream.rdbuf(this)) {}

terminal_filter::~terminal_filter() {
  write_pending(pending_.size());
  stream_.rdbuf(target_);
}

std::streamsize terminal_filter::xsputn(const char* bytes,
                                        std::streamsize count) {
  const std::scoped_lock guard(mutex_);
  pending_.append(bytes, static_cast<std::size_t>(count));
  const auto complete = pending_.size() - incomplete_suffix_size(pending_);
  return write_pending(complete) ? count : 0;
}

terminal_filter::int_type terminal_filter::overflow(int_type byte) {
  if (byte == traits_type::eof())
    return traits_type::not_eof(byte);
  const char character = traits_type::to_char_type(byte);
  return xsputn(&character, 1) == 1 ? byte : traits_type::eof();
}

int terminal_filter::sync() {
  return target_->pubsync();
}

bool terminal_filter::write_pending(std::size_t count) {
  const auto text = terminal_text(std::string_view(pending_).substr(0, count));
  pending_.erase(0, count);
  return target_->sputn(text.data(), std::ssize(text)) == std::ssize(text);
}

} // namespace praetor::http::cli
