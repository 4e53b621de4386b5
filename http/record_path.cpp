#include "http/record_path.hpp"

#include "http/route_policy.hpp"
#include "http/uri.hpp"

namespace praetor::http {

std::string encode_name(std::string_view name) {
  std::string encoded;
  for (;;) {
    auto segment = name.substr(0, name.find('/'));
    encoded += segment == "."    ? "%2E"
               : segment == ".." ? "%2E%2E"
                                 : encode_path(segment);
    if (segment.size() == name.size())
      return encoded;
    encoded += segment.empty() ? "%2F" : "/";
    name.remove_prefix(segment.size() + 1);
  }
}

std::string encode_record_path(std::string_view path) {
  return path.starts_with('/') ? '/' + encode_name(path.substr(1))
                               : encode_name(path);
}

status check_addressable(std::string_view field, std::string_view name) {
  // Leaves space for the other headers in a request head of 1 MiB.
  constexpr std::size_t encoded_bytes_max = 1'000'000;
  if (encode_name(name).size() <= encoded_bytes_max)
    return {};
  return bad_input(std::string(field) + ": exceeds the limit of " +
                   std::to_string(encoded_bytes_max) +
                   " bytes when it is percent-encoded");
}

bool has_literal_name(const request& from) {
  auto name = from.policy().name;
  // An application that escapes untrusted input must not create such keys
  // unknowingly (CVE-2025-11392).
  if (from.verb == method::put && name == path_name::new_key &&
      !from.has_query(literal_parameter))
    return false;
  return name != path_name::normalized && is_clean_path(from.raw_path);
}

bool allows_unprintable(const request& from) {
  auto name = from.policy().name;
  return name == path_name::record ||
         (name != path_name::normalized && from.has_query(literal_parameter));
}

} // namespace praetor::http
