#include "http/cloud/s3_location.hpp"

#include "http/cloud/provider.hpp"
#include "protocol/base/ascii.hpp"

namespace praetor::http::cloud {
namespace {

// A key has at most 1024 bytes, which must include the name of a file.
constexpr std::size_t s3_prefix_bytes_max = 900;

status set_s3_parameter(s3_location& location, std::string_view name,
                        std::string_view value) {
  if (name == "endpoint") {
    if (auto url = client::split_url(value); !url)
      return named("endpoint", url.failure());
    location.endpoint = value;
  } else if (name == "region") {
    if (value.empty() || !consists_of(value, "-"))
      return bad_input("region must consist of letters, digits and hyphens");
    location.region = value;
  } else if (name == "path_style") {
    if (value != "true" && value != "false")
      return bad_input("path_style must be true or false");
    location.is_path_style = value == "true";
  } else if (name == "sse") {
    if (value != "AES256" && value != "aws:kms" && value != "aws:kms:dsse")
      return bad_input("sse must be AES256, aws:kms or aws:kms:dsse");
    location.sse = value;
  } else if (name == "sse_kms_key_id") {
    if (value.empty() || !consists_of(value, "-_:/."))
      return bad_input("sse_kms_key_id must be a key's ID, alias or ARN");
    location.sse_kms_key_id = value;
  } else {
    return bad_input(
        "unknown parameter \"" + std::string(name) +
        "\": expected endpoint, region, path_style, sse or sse_kms_key_id");
  }
  return {};
}

} // namespace

result<s3_location> parse_s3_url(std::string_view url) {
  if (!is_s3_url(url))
    return bad_input("the URL must begin with s3://");
  url.remove_prefix(std::string_view("s3://").size());
  auto path = take_until(url, '?');
  s3_location location;
  location.bucket = take_until(path, '/');
  if (location.bucket.size() < 3 || location.bucket.size() > 63 ||
      !consists_of(location.bucket, "-._"))
    return bad_input("the bucket's name must have 3 to 63 letters, digits, "
                     "'-', '.' or '_'");
  while (!path.empty()) {
    auto segment = take_until(path, '/');
    if (segment.empty() || segment == "." || segment == "..")
      return bad_input("the prefix must not contain '//', '/./' or '/../'");
    location.prefix.append(segment).append("/");
  }
  if (location.prefix.size() > s3_prefix_bytes_max)
    return bad_input("the prefix exceeds the limit of " +
                     std::to_string(s3_prefix_bytes_max) + " bytes");
  while (!url.empty()) {
    auto value = take_until(url, '&');
    auto name = take_until(value, '=');
    if (auto ok = set_s3_parameter(location, name, value); !ok)
      return ok.failure();
  }
  if (!location.sse_kms_key_id.empty()) {
    if (location.sse == "AES256")
      return bad_input("sse_kms_key_id cannot be combined with sse=AES256");
    location.sse = first_nonempty({location.sse, "aws:kms"});
  }
  return location;
}

std::string file_location(const std::string& parent, const std::string& name) {
  if (!is_s3_url(parent))
    return parent + "/" + name;
  auto path = parent.substr(0, parent.find('?'));
  return url_with_path(path, "/" + name) + parent.substr(path.size());
}

} // namespace praetor::http::cloud
