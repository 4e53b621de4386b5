#pragma once

// A blocking client for the objects directly below one prefix of an
// S3-compatible bucket. It retries transient failures. One thread at a time.

#include "http/cloud/aws_account.hpp"
#include "http/cloud/s3_location.hpp"
#include "protocol/base/backup_catalog.hpp"
#include "protocol/base/chunk_source.hpp"

namespace praetor::http::cloud {

/// S3 requires at least 5 MiB, and some servers that all parts have one size.
inline constexpr std::size_t s3_part_bytes = std::size_t{8} << 20;
inline constexpr std::size_t s3_parts_max = 10'000; // S3's limit
inline constexpr int s3_attempts_max = 4;

class s3_bucket {
public:
  explicit s3_bucket(s3_location location);
  s3_bucket(s3_location location, external_io io,
            std::function<void(span)> pause);

  /// Fails if AWS's settings cannot be honoured. Sends no request.
  status check_settings() const;
  /// Lets requests proceed without such settings, which otherwise fail them.
  void skip_unsupported_settings() { checks_settings_ = false; }
  result<std::vector<stored_file>> list();
  /// Returns fewer than `size` bytes only at the end of the object.
  result<std::string> read(const std::string& name, std::uint64_t offset,
                           std::size_t size);
  /// The object appears completely or not at all.
  status write(const std::string& name, const chunk_source& next);
  status remove(const std::string& name);
  /// The algorithm of the last upload, if it may differ from the bucket's
  /// default because that could not be read.
  const std::string& guessed_encryption() const { return guessed_encryption_; }

private:
  struct encryption {
    std::string algorithm = {};
    std::string key = {};
    bool is_guess = false;
  };
  struct operation {
    const char* method = "GET";
    std::string name = {}; // empty: the bucket itself
    form_fields query = {};
    std::string body = {};
    std::string range = {};
    /// An element that a complete response has. S3 can send status 200 before
    /// it fails.
    std::string_view expected = {};
    bool creates_object = false;
    encryption sse = {};
  };

  result<std::string> url_of(const operation& call) const;
  result<external_request> prepare(const operation& call);
  result<client::response> send(const operation& call);
  std::vector<encryption> find_encryptions();
  result<client::response> create(operation call);
  bool prepare_retry(client::response& response);
  error describe(const operation& call, client::response& response) const;
  status upload_parts(const std::string& name, const std::string& upload,
                      std::string part, const chunk_source& next_part);

  s3_location location_;
  external_io io_;
  std::function<void(span)> pause_;
  bool has_endpoint_in_url_;
  bool checks_settings_ = true;
  std::optional<aws_account> account_;
  std::int64_t account_time_ = 0;
  bool is_region_guessed_ = false;
  std::string guessed_encryption_;
};

} // namespace praetor::http::cloud
