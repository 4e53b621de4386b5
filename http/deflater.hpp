#pragma once

// Compresses a stream of any length with zlib.

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

struct z_stream_s;

namespace praetor::http {

class deflater {
public:
  enum class format : std::uint8_t {
    gzip,      // RFC 1952, at the default level
    fast_gzip, // RFC 1952, at the fastest level
    fast_zlib, // RFC 1950, at the fastest level
  };

  explicit deflater(format output_format);

  /// Zlib is slowest on encrypted values, which it cannot shrink. So a large
  /// input is stored as it is if a sample of it does not compress.
  void write(std::string_view plain);
  /// Makes the output so far decompress to all input so far.
  void flush();
  void finish();

  std::size_t output_size() const { return output_.size(); }
  std::string take_output();

private:
  void run(std::string_view plain, int flush_mode);
  void set_level(int level);

  std::unique_ptr<z_stream_s, void (*)(z_stream_s*)> stream_;
  int level_;
  std::string output_;
};

} // namespace praetor::http
