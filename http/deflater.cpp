#include "http/deflater.hpp"

#include "protocol/base/assert.hpp"

#include <zlib.h>

#include <array>
#include <utility>

namespace praetor::http {
namespace {

constexpr std::size_t deflate_slice_bytes = std::size_t{256} << 10;
constexpr std::size_t deflate_sample_bytes = std::size_t{16} << 10;
using deflate_buffer = std::array<char, std::size_t{32} << 10>;

void end_deflate(z_stream* stream) {
  deflateEnd(stream);
  delete stream;
}

} // namespace

deflater::deflater(format output_format)
    : stream_(new z_stream{}, end_deflate),
      level_(output_format == format::gzip ? Z_DEFAULT_COMPRESSION
                                           : Z_BEST_SPEED) {
  constexpr int gzip_wrapper = 16;
  constexpr int default_memory_level = 8;
  auto code = deflateInit2(
      stream_.get(), level_, Z_DEFLATED,
      MAX_WBITS + (output_format == format::fast_zlib ? 0 : gzip_wrapper),
      default_memory_level, Z_DEFAULT_STRATEGY);
  PRAETOR_ASSERT(code == Z_OK);
}

void deflater::write(std::string_view plain) {
  while (plain.size() >= deflate_slice_bytes) {
    run({}, Z_BLOCK);
    auto size_before = output_.size();
    run(plain.substr(0, deflate_sample_bytes), Z_BLOCK);
    bool shrinks =
        output_.size() - size_before < deflate_sample_bytes / 32 * 31;
    set_level(shrinks ? level_ : Z_NO_COMPRESSION);
    run(plain.substr(deflate_sample_bytes,
                     deflate_slice_bytes - deflate_sample_bytes),
        Z_BLOCK);
    set_level(level_);
    plain.remove_prefix(deflate_slice_bytes);
  }
  run(plain, Z_NO_FLUSH);
}

void deflater::flush() {
  run({}, Z_SYNC_FLUSH);
}

void deflater::finish() {
  run({}, Z_FINISH);
}

std::string deflater::take_output() {
  return std::exchange(output_, {});
}

void deflater::run(std::string_view plain, int flush_mode) {
  stream_->next_in = reinterpret_cast<Bytef*>(const_cast<char*>(plain.data()));
  stream_->avail_in = static_cast<uInt>(plain.size());
  deflate_buffer buffer;
  do {
    stream_->next_out = reinterpret_cast<Bytef*>(buffer.data());
    stream_->avail_out = static_cast<uInt>(buffer.size());
    auto code = deflate(stream_.get(), flush_mode);
    PRAETOR_ASSERT(code != Z_STREAM_ERROR);
    output_.append(buffer.data(), buffer.size() - stream_->avail_out);
  } while (stream_->avail_out == 0);
  stream_->next_out = nullptr;
  PRAETOR_ASSERT(stream_->avail_in == 0);
}

// If zlib declines, the stream remains valid at its previous level.
void deflater::set_level(int level) {
  deflate_buffer buffer;
  stream_->next_out = reinterpret_cast<Bytef*>(buffer.data());
  stream_->avail_out = static_cast<uInt>(buffer.size());
  deflateParams(stream_.get(), level, Z_DEFAULT_STRATEGY);
  output_.append(buffer.data(), buffer.size() - stream_->avail_out);
  stream_->next_out = nullptr;
}

} // namespace praetor::http
