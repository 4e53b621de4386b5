#pragma once

// Files that users name, with errors as Go's programs word them.

#include "protocol/base/result.hpp"

#include <cstdint>
#include <cstdio>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace praetor::http {

/// The bytes of a file; the error reads "open NAME: no such file or directory".
result<std::string> read_file(const std::string& name);

enum class if_there : std::uint8_t { refuse, replace };

/// Writes a file with secrets: only its owner may read it, also if the file was
/// there and others could.
status write_secret_file(const std::string& name, std::string_view bytes,
                         if_there existing);

/// Writes a file for everybody, and never over one that is there.
status write_new_file(const std::string& name, std::string_view bytes);

/// A file or pipe that is read or written in chunks.
class file_stream {
public:
  static result<file_stream> open(const std::string& name);
  /// Creates or replaces a file that only its owner may read.
  static result<file_stream> create_secret(const std::string& name);

  /// Nothing unless it is a regular file.
  std::optional<std::uint64_t> size() const;
  /// Returns the number of bytes, which is 0 at the end.
  result<std::size_t> read(std::span<char> buffer);
  status write(std::string_view bytes);
  status sync();

private:
  file_stream(std::string name, const char* mode);
  error failure(const char* operation) const;

  std::string name_;
  std::unique_ptr<std::FILE, int (*)(std::FILE*)> file_;
};

} // namespace praetor::http
