#include "http/tar.hpp"

#include "protocol/base/assert.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

namespace praetor::http {
namespace {

namespace ustar {

// A header is one block, and content is padded with zeros to whole blocks.
constexpr std::size_t block_bytes = 512;
// Two blocks of zeros mark the end of the archive.
constexpr std::size_t trailer_bytes = 2 * block_bytes;

struct header_field {
  std::size_t offset;
  std::size_t size;
};

constexpr header_field name{0, tar_name_bytes_max};
constexpr header_field mode{100, 8};
constexpr header_field uid{108, 8};
constexpr header_field gid{116, 8};
constexpr header_field size{124, 12};
constexpr header_field mtime{136, 12};
constexpr header_field checksum{148, 8};
constexpr header_field typeflag{156, 1};
constexpr header_field magic{257, 6};
constexpr header_field version{263, 2};

// Values of `typeflag`.
constexpr std::string_view regular_file = "0";
constexpr std::string_view pax_header = "x";
constexpr std::string_view pax_global_header = "g";

std::size_t padded_size(std::size_t bytes) {
  return (bytes + block_bytes - 1) / block_bytes * block_bytes;
}

std::string_view read_field(std::string_view header, header_field field) {
  return header.substr(field.offset, field.size);
}

void write_field(std::string& header, header_field field,
                 std::string_view value) {
  PRAETOR_ASSERT(value.size() <= field.size);
  header.replace(field.offset, value.size(), value);
}

// Writes zero-padded octal digits and a terminating NUL, or big-endian binary
// as GNU tar does if the digits do not fit.
void write_number(std::string& header, header_field field,
                  std::uint64_t value) {
  if (value >> (3 * (field.size - 1)) != 0) {
    header[field.offset] = '\x80';
    for (auto end = field.offset + field.size; value > 0; value >>= 8)
      header[--end] = static_cast<char>(value);
    return;
  }
  std::string digits(field.size, '0');
  digits.back() = '\0';
  for (auto position = field.size - 1; value > 0; value /= 8) {
    PRAETOR_ASSERT(position > 0);
    digits[--position] = static_cast<char>('0' + value % 8);
  }
  write_field(header, field, digits);
}

std::optional<std::uint64_t> read_number(std::string_view header,
                                         header_field field) {
  auto text = read_field(header, field);
  std::uint64_t value = 0;
  // GNU tar writes big-endian binary if a number has too many octal digits.
  if (text.starts_with('\x80')) {
    for (unsigned char byte : text.substr(text.size() - sizeof value))
      value = value << 8 | byte;
    return value;
  }
  text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
  text = text.substr(0, text.find_first_of(std::string_view("\0 ", 2)));
  const auto* begin = text.data();
  const auto* end = begin + text.size();
  auto parsed = std::from_chars(begin, end, value, 8);
  if (parsed.ec != std::errc{} || parsed.ptr != end)
    return std::nullopt;
  return value;
}

// The sum of the header's bytes, with spaces in place of the checksum field.
std::uint64_t compute_checksum(std::string_view header) {
  std::uint64_t sum = ' ' * checksum.size;
  for (unsigned char byte : header)
    sum += byte;
  for (unsigned char byte : read_field(header, checksum))
    sum -= byte;
  return sum;
}

std::string make_header(std::string_view file_name, std::uint64_t file_size,
                        const tar_attributes& attributes) {
  std::string header(block_bytes, '\0');
  write_field(header, name, file_name);
  write_number(header, mode, attributes.mode);
  write_number(header, uid, 0);
  write_number(header, gid, 0);
  write_number(header, size, file_size);
  write_number(header, mtime,
               static_cast<std::uint64_t>(attributes.modified_unix_seconds));
  write_field(header, typeflag, regular_file);
  write_field(header, magic, "ustar");
  write_field(header, version, "00");
  // By convention, the checksum has six digits, a NUL and a space.
  write_number(header, {checksum.offset, checksum.size - 1},
               compute_checksum(header));
  header[checksum.offset + checksum.size - 1] = ' ';
  return header;
}

} // namespace ustar

} // namespace

std::string write_tar(std::span<const tar_entry> entries,
                      const tar_attributes& attributes) {
  auto archive_bytes = ustar::trailer_bytes;
  for (const auto& entry : entries)
    archive_bytes +=
        ustar::block_bytes + ustar::padded_size(entry.content.size());
  std::string archive;
  archive.reserve(archive_bytes);
  for (const auto& entry : entries) {
    archive += tar_header(entry.name, entry.content.size(), attributes);
    archive += entry.content;
    archive.resize(ustar::padded_size(archive.size()), '\0');
  }
  archive.append(ustar::trailer_bytes, '\0');
  PRAETOR_ASSERT(archive.size() == archive_bytes);
  return archive;
}

std::string tar_header(std::string_view name, std::uint64_t size,
                       const tar_attributes& attributes) {
  return ustar::make_header(name, size, attributes);
}

std::string tar_padding(std::uint64_t size) {
  std::string zeros(ustar::padded_size(size) - size, '\0');
  return zeros;
}

status tar_reader::feed(std::string_view bytes, const visitor& visit) {
  auto take = [&](std::uint64_t size_max) {
    auto taken = bytes.substr(0, size_max);
    bytes.remove_prefix(taken.size());
    return taken;
  };
  while (!bytes.empty() && !has_ended_) {
    if (offset_ < size_) {
      auto content = take(size_ - offset_);
      if (name_)
        visit({*name_, size_, offset_, content});
      offset_ += content.size();
    } else if (padding_ > 0) {
      padding_ -= take(padding_).size();
    } else {
      header_ += take(ustar::block_bytes - header_.size());
      if (header_.size() == ustar::block_bytes)
        if (auto ok = read_header(visit); !ok)
          return ok;
    }
  }
  return {};
}

status tar_reader::read_header(const visitor& visit) {
  auto header = std::exchange(header_, {});
  has_ended_ = header.find_first_not_of('\0') == header.npos;
  if (has_ended_)
    return {};
  auto checksum = ustar::read_number(header, ustar::checksum);
  auto size = ustar::read_number(header, ustar::size);
  if (checksum != ustar::compute_checksum(header) || !size)
    return bad_input("archive/tar: invalid tar header");
  size_ = *size;
  offset_ = 0;
  padding_ = ustar::padded_size(size_) - size_;
  name_.reset();
  auto type = ustar::read_field(header, ustar::typeflag);
  if (type == ustar::pax_header || type == ustar::pax_global_header)
    return {};
  auto name = ustar::read_field(header, ustar::name);
  name = name.substr(0, name.find('\0'));
  name_ = name;
  if (size_ == 0)
    visit({name, 0, 0, {}});
  return {};
}

status tar_reader::finish() const {
  if (offset_ < size_ || !header_.empty())
    return bad_input("unexpected EOF");
  return {};
}

} // namespace praetor::http
