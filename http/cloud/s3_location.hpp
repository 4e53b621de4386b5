#pragma once

// s3://BUCKET[/PREFIX][?endpoint=URL&region=NAME&path_style=BOOLEAN
//                      &sse=ALGORITHM&sse_kms_key_id=KEY]

#include "protocol/base/result.hpp"

#include <optional>
#include <string>

namespace praetor::http::cloud {

struct s3_location {
  std::string bucket;
  std::string prefix; // empty, or ends with a slash
  std::string endpoint;
  std::string region;
  std::optional<bool> is_path_style;
  std::string sse; // the algorithm of server-side encryption
  std::string sse_kms_key_id;
};

inline bool is_s3_url(std::string_view text) {
  return text.starts_with("s3://");
}

/// Errors quote no value, because users may have put credentials into the URL.
result<s3_location> parse_s3_url(std::string_view url);

/// The path or URL of a file in a directory or below an S3 URL.
std::string file_location(const std::string& parent, const std::string& name);

} // namespace praetor::http::cloud
