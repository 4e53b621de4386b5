#include "http/cloud/s3_bucket.hpp"

#include "http/cloud/aws_profile.hpp"
#include "http/cloud/documents.hpp"
#include "http/json/base64.hpp"
#include "http/options.hpp"
#include "http/records/operator/snapshot_archive.hpp"
#include "http/uri.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/public_text.hpp"

#include <openssl/evp.h>

#include <array>
#include <thread>

namespace praetor::http::cloud {
namespace {

// AWS offers new temporary credentials five minutes before the old ones expire.
constexpr std::int64_t s3_credential_seconds = 120;
// Enough for a part at 30 kB/s, and for S3 to assemble a large object.
constexpr std::chrono::minutes s3_transfer_timeout{5};

// The encoding of Signature Version 4.
std::string escape_for_s3(std::string_view text, bool is_path) {
  std::string escaped;
  for (const char c : text)
    escaped += c == ' '              ? "%20"
               : c == '/' && is_path ? "/"
                                     : encode_query({&c, 1});
  return escaped;
}

// Buckets with Object Lock require this header. FIPS builds have no MD5.
void add_content_md5(external_request& request) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned size = 0;
  if (EVP_Digest(request.body.data(), request.body.size(), digest.data(), &size,
                 EVP_md5(), nullptr) == 1)
    request.headers["content-md5"] =
        encode_base64({reinterpret_cast<const char*>(digest.data()), size});
}

// Returns the token of the next page, or none after the last.
result<std::string> read_s3_page(std::string_view xml,
                                 const std::string& prefix,
                                 const std::string& cursor,
                                 std::vector<stored_file>& files) {
  auto keys = xml_texts(xml, "/Contents/Key");
  auto sizes = xml_texts(xml, "/Contents/Size");
  auto next = xml_unescaped(xml_text(xml, "/NextContinuationToken"));
  const bool has_more = xml_text(xml, "/IsTruncated") == "true";
  if (keys.size() != sizes.size() ||
      (has_more && (next.empty() || next == cursor)))
    return fail(errc::io, "the bucket's ListObjectsV2 response is invalid");
  for (std::size_t i = 0; i < keys.size(); ++i) {
    auto key = xml_unescaped(keys[i]);
    if (auto bytes = parse_uint(sizes[i]); bytes && key.starts_with(prefix))
      files.push_back({key.substr(prefix.size()), *bytes});
  }
  return has_more ? next : "";
}

} // namespace

s3_bucket::s3_bucket(s3_location location)
    : s3_bucket(std::move(location), client::system_io(),
                [](span delay) { std::this_thread::sleep_for(delay); }) {}

s3_bucket::s3_bucket(s3_location location, external_io io,
                     std::function<void(span)> pause)
    : location_(std::move(location)), io_(std::move(io)),
      pause_(std::move(pause)),
      has_endpoint_in_url_(!location_.endpoint.empty()) {
  location_.endpoint =
      first_nonempty({location_.endpoint, io_.variable("AWS_ENDPOINT_URL_S3"),
                      io_.variable("AWS_ENDPOINT_URL")});
}

status s3_bucket::check_settings() const {
  return check_aws_settings(has_endpoint_in_url_, io_);
}

result<std::string> s3_bucket::url_of(const operation& call) const {
  const auto& [bucket, prefix, endpoint, region, is_path_style, sse, kms_key] =
      location_;
  const auto* service = is_aws_option_set(io_, "AWS_USE_DUALSTACK_ENDPOINT")
                            ? "https://s3.dualstack."
                            : "https://s3.";
  auto base = client::split_url(
      first_nonempty({endpoint, service + region + ".amazonaws.com" +
                                    (region.starts_with("cn-") ? ".cn" : "")}));
  if (!base)
    return named("invalid S3 endpoint", base.failure());
  // AWS's wildcard certificate does not cover a name with dots.
  const bool is_in_path =
      is_path_style.value_or(!endpoint.empty() || !consists_of(bucket, "-"));
  auto url =
      url_with_path(base->scheme + "://" + (is_in_path ? "" : bucket + ".") +
                        base->host + base->target,
                    is_in_path ? "/" + bucket : "/");
  if (!call.name.empty())
    url = url_with_path(url, "/" + escape_for_s3(prefix + call.name, true));
  const char* separator = "?";
  for (const auto& [name, value] : call.query)
    url.append(std::exchange(separator, "&"))
        .append(name)
        .append("=")
        .append(escape_for_s3(value, false));
  return url;
}

result<external_request> s3_bucket::prepare(const operation& call) {
  const auto now = io_.unix_seconds();
  if (!account_ || std::abs(now - account_time_) > s3_credential_seconds) {
    if (auto ok = checks_settings_ ? check_settings() : status(); !ok)
      return ok.failure();
    if (location_.region.empty() || is_region_guessed_) {
      auto region = default_aws_region(io_, !location_.endpoint.empty());
      is_region_guessed_ = region.empty();
      // S3 names the bucket's region in response to a wrong one.
      location_.region = first_nonempty({region, "us-east-1"});
    }
    join_arguments arguments;
    arguments.values["region"] = location_.region;
    auto found = find_aws_account(arguments, io_);
    if (!found)
      return found.failure();
    account_ = *std::move(found);
    account_time_ = now;
  }
  auto url = url_of(call);
  if (!url)
    return url.failure();
  external_request request{call.method, *url, {}, call.body};
  if (auto bundle = io_.variable("AWS_CA_BUNDLE"); !bundle.empty()) {
    auto pem = io_.read_file(bundle);
    if (!pem || pem->empty())
      return named("AWS_CA_BUNDLE",
                   pem ? bad_input("the file is empty") : pem.failure());
    request.tls.authorities = *pem;
  }
  if (!call.body.empty() || !call.range.empty())
    request.timeout = s3_transfer_timeout;
  if (!call.range.empty())
    request.headers["range"] = call.range;
  if (!call.sse.algorithm.empty())
    request.headers["x-amz-server-side-encryption"] = call.sse.algorithm;
  if (!call.sse.key.empty())
    request.headers["x-amz-server-side-encryption-aws-kms-key-id"] =
        call.sse.key;
  if (request.method == "PUT")
    add_content_md5(request);
  request.headers["x-amz-content-sha256"] = sha256(call.body);
  if (auto ok = sign_aws_request(request, *account_, "s3", now); !ok)
    return ok.failure();
  return request;
}

// Returns false if another attempt would fail in the same way.
bool s3_bucket::prepare_retry(client::response& response) {
  auto code = xml_text(response.body, "/Error/Code");
  auto region = first_nonempty({response.headers["x-amz-bucket-region"],
                                xml_text(response.body, "/Error/Region")});
  const bool has_moved =
      !region.empty() && region != location_.region && consists_of(region, "-");
  if (has_moved)
    location_.region = region;
  if (has_moved || response.status / 100 == 4)
    account_.reset();
  return has_moved || response.status == 200 || response.status == 429 ||
         (response.status >= 500 && response.status != 501) ||
         code == "RequestTimeout" || code == "OperationAborted" ||
         code == "ExpiredToken" || code == "TokenRefreshRequired";
}

// Other elements of an error can repeat the request's session token.
error s3_bucket::describe(const operation& call,
                          client::response& response) const {
  constexpr std::size_t quoted_bytes_max = 300;
  auto code = xml_text(response.body, "/Error/Code");
  auto cause =
      code.empty()
          ? "not a complete S3 response"
          : code + ": " +
                xml_unescaped(xml_text(response.body, "/Error/Message"));
  if (code == "RequestTimeTooSkewed")
    cause = code + ": this host's clock shows " +
            format_time(io_.unix_seconds()) + ", and the bucket's " +
            response.headers["date"];
  cause = cause.substr(0, quoted_bytes_max);
  const bool is_denied_upload = code == "AccessDenied" && call.creates_object;
  if (is_denied_upload && call.sse.key.empty())
    cause += " (if the bucket demands server-side encryption with a certain "
             "key, add sse_kms_key_id to the URL)";
  // Services differ in their status for a locked object.
  const bool is_refused = std::string_view(call.method) == "DELETE" &&
                          response.status / 100 == 4 && response.status != 429;
  // Missing access to the bucket's KMS key must not select a weaker one.
  const bool may_need_encryption =
      is_denied_upload && response.body.find("kms:") == std::string::npos;
  const auto kind = is_refused || may_need_encryption ? errc::denied : errc::io;
  return fail(response.status == 404 ? errc::not_found : kind,
              printable(call.method + (" s3://" + location_.bucket) + "/" +
                        location_.prefix + call.name + ": status " +
                        std::to_string(response.status) + ": " + cause));
}

result<client::response> s3_bucket::send(const operation& call) {
  span delay = std::chrono::milliseconds(250);
  for (int attempt = 1;; ++attempt, delay *= 3) {
    auto request = prepare(call);
    if (!request)
      return request.failure();
    auto response = io_.send(*request);
    is_region_guessed_ &= !response;
    if (response && response->status == 416 && !call.range.empty())
      return client::response{206, {}, {}}; // the range begins after the end
    if (response && response->status / 100 == 2 &&
        (call.expected.empty() ||
         !xml_texts(response->body, call.expected).empty()))
      return response;
    const bool may_retry = response ? prepare_retry(*response)
                                    : response.failure().code == errc::io;
    if (!may_retry || attempt == s3_attempts_max)
      return response ? describe(call, *response) : response.failure();
    pause_(delay);
  }
}

// A header replaces the bucket's default, so it has to repeat the default key.
std::vector<s3_bucket::encryption> s3_bucket::find_encryptions() {
  const auto found = send({.query = {{"encryption", ""}}});
  const auto xml = found ? found->body : "";
  const encryption own{xml_text(xml, "/SSEAlgorithm"),
                       xml_unescaped(xml_text(xml, "/KMSMasterKeyID"))};
  if (own.algorithm.starts_with("aws:kms") && own.key == printable(own.key) &&
      consists_of(own.algorithm, ":"))
    return {own};
  const bool is_guess = own.algorithm.empty();
  return {{"AES256", "", is_guess}, {"aws:kms", "", is_guess}};
}

// A policy that demands server-side encryption does not say which.
result<client::response> s3_bucket::create(operation call) {
  call.creates_object = true;
  call.sse = {location_.sse, location_.sse_kms_key_id};
  auto response = send(call);
  auto is_denied = [&] {
    return !response && response.failure().code == errc::denied;
  };
  if (is_denied() && location_.sse.empty())
    for (const auto& candidate : find_encryptions())
      if (is_denied()) {
        call.sse = candidate;
        response = send(call);
      }
  if (response)
    guessed_encryption_ = call.sse.is_guess ? call.sse.algorithm : "";
  return is_denied() ? fail(errc::io, response.failure().text) : response;
}

result<std::vector<stored_file>> s3_bucket::list() {
  std::vector<stored_file> files;
  auto ok = for_each_page([&](const std::string& cursor) {
    operation call{.query = {{"delimiter", "/"},
                             {"list-type", "2"},
                             {"prefix", location_.prefix}},
                   .expected = "/ListBucketResult"};
    if (!cursor.empty())
      call.query["continuation-token"] = cursor;
    auto page = send(call);
    return page ? read_s3_page(page->body, location_.prefix, cursor, files)
                : page.failure();
  });
  if (!ok)
    return ok.failure();
  return files;
}

result<std::string> s3_bucket::read(const std::string& name,
                                    std::uint64_t offset, std::size_t size) {
  PRAETOR_ASSERT(!name.empty() && size > 0);
  auto response = send({.name = name,
                        .range = "bytes=" + std::to_string(offset) + "-" +
                                 std::to_string(offset + size - 1)});
  if (!response)
    return response.failure();
  if (response->status != 206) // the server has ignored the range
    response->body.erase(0, offset);
  return response->body.substr(0, size);
}

status s3_bucket::upload_parts(const std::string& name,
                               const std::string& upload, std::string part,
                               const chunk_source& next_part) {
  std::string manifest = "<CompleteMultipartUpload>";
  for (std::size_t count = 1; !part.empty(); ++count) {
    if (count > s3_parts_max)
      return fail(errc::too_large,
                  "the object exceeds the limit of " +
                      std::to_string(s3_parts_max * s3_part_bytes) + " bytes");
    auto number = std::to_string(count);
    auto sent = send({"PUT",
                      name,
                      {{"partNumber", number}, {"uploadId", upload}},
                      std::exchange(part, {})});
    auto next = sent ? next_part() : sent.failure();
    if (!next)
      return next.failure();
    manifest += "<Part><PartNumber>" + number + "</PartNumber><ETag>" +
                sent->headers["etag"] + "</ETag></Part>";
    part = *std::move(next);
  }
  auto done = send({.method = "POST",
                    .name = name,
                    .query = {{"uploadId", upload}},
                    .body = manifest + "</CompleteMultipartUpload>",
                    .expected = "/CompleteMultipartUploadResult"});
  // A retry finds no upload if only the first attempt's response was lost.
  if (done || (done.failure().code == errc::not_found && read(name, 0, 1)))
    return {};
  return done.failure();
}

status s3_bucket::write(const std::string& name, const chunk_source& next) {
  auto next_part = in_parts_of(s3_part_bytes, next);
  auto first = next_part();
  if (!first)
    return first.failure();
  if (first->size() < s3_part_bytes) {
    auto sent =
        create({.method = "PUT", .name = name, .body = *std::move(first)});
    return sent ? status() : sent.failure();
  }
  auto begun = create({.method = "POST",
                       .name = name,
                       .query = {{"uploads", ""}},
                       .expected = "/InitiateMultipartUploadResult/UploadId"});
  if (!begun)
    return begun.failure();
  auto upload = xml_unescaped(xml_text(begun->body, "/UploadId"));
  auto ok = upload_parts(name, upload, *std::move(first), next_part);
  if (!ok) // S3 stores and bills the parts until the upload is aborted
    static_cast<void>(send({"DELETE", name, {{"uploadId", upload}}}));
  return ok;
}

status s3_bucket::remove(const std::string& name) {
  PRAETOR_ASSERT(!name.empty());
  auto sent = send({"DELETE", name});
  return sent ? status() : sent.failure();
}

} // namespace praetor::http::cloud
