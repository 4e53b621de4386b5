#include "http/cloud/s3_bucket.hpp"

#include "protocol/base/backup_retention.hpp"

#include <doctest/doctest.h>

#include <deque>

namespace praetor::http::cloud::s3_bucket_test {

// Replaces all I/O, so nothing is sent.
struct scripted_s3 {
  s3_bucket open(const char* url = "s3://bucket/a b") {
    external_io io{[this](const external_request& request) {
                     requests.push_back(request);
                     REQUIRE(!responses.empty());
                     auto response = responses.front();
                     responses.pop_front();
                     return response;
                   },
                   [this](const std::string& path) -> result<std::string> {
                     if (!contents.contains(path))
                       return fail(errc::not_found, "no file");
                     return contents[path];
                   },
                   [this](const std::string& name) { return variables[name]; },
                   [] { return 0; }};
    return {*parse_s3_url(url), io, [](span) {}};
  }
  void respond(long status, const std::string& body = "") {
    responses.emplace_back(client::response{status, body, headers});
  }
  void reject(long status, const std::string& code) {
    respond(status, "<Error><Code>" + code +
                        "</Code><Token-0>session</Token-0></Error>");
  }
  void page(const std::string& content) {
    respond(200, "<ListBucketResult>" + content + "</ListBucketResult>");
  }
  void accept_first_part() {
    respond(200, "<InitiateMultipartUploadResult><UploadId>u+1</UploadId></"
                 "InitiateMultipartUploadResult>");
    respond(200);
  }
  status upload(std::size_t bytes) {
    return open().write(
        "f", [&] { return std::string(std::exchange(bytes, 0), 'x'); });
  }

  std::map<std::string, std::string> variables{
      {"AWS_ACCESS_KEY_ID", "id"}, {"AWS_EC2_METADATA_DISABLED", "true"}};
  std::map<std::string, std::string> headers{{"etag", "\"e\""}};
  std::map<std::string, std::string> contents; // of files
  std::deque<result<client::response>> responses;
  std::vector<external_request> requests;
};

TEST_CASE("a query is signed as in the example of S3's manual") {
  external_request request{
      "GET", "https://examplebucket.s3.amazonaws.com/?max-keys=2&prefix=J"};
  request.headers["x-amz-content-sha256"] =
      "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";
  const aws_account example{
      "us-east-1", {"id", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY", ""}};
  REQUIRE(sign_aws_request(request, example, "s3", 1'369'353'600));
  CHECK(request.headers["Authorization"].ends_with(
      "34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7"));
}

TEST_CASE("an invalid S3 URL is rejected without quoting its values") {
  for (const auto* url :
       {"s3://", "s3://id:hunter2@bucket", "s3://bucket/../a",
        "s3://bucket?key=hunter2", "s3://bucket?region=a/b",
        "s3://bucket?endpoint=hunter2", "s3://bucket?path_style=1"}) {
    auto location = parse_s3_url(url);
    REQUIRE(!location);
    CHECK(location.failure().text.find("hunter2") == std::string::npos);
  }
}

TEST_CASE_FIXTURE(scripted_s3, "the bucket is in the host name or the path") {
  for (auto [url, expected] : std::map<std::string, std::string>{
           {"s3://abc/p/", "https://abc.s3.us-east-1.amazonaws.com/p/f"},
           {"s3://a.c?region=cn-1", "https://s3.cn-1.amazonaws.com.cn/a.c/f"},
           {"s3://abc/+ ?endpoint=http://h:1/", "http://h:1/abc/%2B%20/f"},
           {"s3://abc?endpoint=http://h&path_style=false", "http://abc.h/f"}}) {
    respond(204);
    CHECK(open(url.c_str()).remove("f"));
    CHECK(requests.back().url == expected);
  }
}

TEST_CASE_FIXTURE(scripted_s3, "a list continues after empty and cut pages") {
  page("<IsTruncated>true</IsTruncated><NextContinuationToken>a&amp;/&#x3d;</"
       "NextContinuationToken>");
  respond(200, "<ListBucketResult><Contents>");
  page("<Contents><Key>a b/f</Key><Size>7</Size></Contents>");
  auto files = open().list();
  REQUIRE((files && files->size() == 1));
  CHECK(files->front().name == "f");
  CHECK(files->front().bytes == 7);
  CHECK(
      requests.back().url.ends_with("/?continuation-token=a%26%2F%3D&delimiter="
                                    "%2F&list-type=2&prefix=a%20b%2F"));
  page("<IsTruncated>true</IsTruncated>");
  CHECK(!open().list());
}

TEST_CASE_FIXTURE(scripted_s3, "only transient S3 errors are retried") {
  reject(503, "SlowDown");
  reject(400, "RequestTimeout");
  reject(400, "ExpiredToken");
  respond(200);
  CHECK(upload(0));
  CHECK(requests.back().headers["content-md5"] == "1B2M2Y8AsgTpgAmY7PhCfg==");
  reject(403, "InvalidAccessKeyId");
  CHECK(upload(1).failure().text ==
        "PUT s3://bucket/a b/f: status 403: InvalidAccessKeyId: ");
  for (int i = 0; i < s3_attempts_max; ++i)
    reject(500, "InternalError");
  CHECK(!upload(1));
  CHECK(responses.empty());
}

TEST_CASE_FIXTURE(scripted_s3, "S3 corrects the region and names its clock") {
  headers = {{"x-amz-bucket-region", "eu-west-1"}, {"date", "noon"}};
  reject(301, "PermanentRedirect");
  reject(403, "RequestTimeTooSkewed");
  CHECK(upload(1).failure().text.ends_with(
      "1970-01-01T00:00:00Z, and the bucket's noon"));
  CHECK(requests.back().url.starts_with("https://bucket.s3.eu-west-1."));
}

TEST_CASE_FIXTURE(scripted_s3, "an error in a response 200 aborts an upload") {
  accept_first_part();
  respond(200);
  for (int i = 0; i < s3_attempts_max; ++i)
    reject(200, "InternalError");
  respond(204);
  CHECK(!upload(s3_part_bytes + 1));
  CHECK(requests[1].body.size() == s3_part_bytes);
  CHECK(requests[2].url.ends_with("?partNumber=2&uploadId=u%2B1"));
  CHECK(requests.back().method == "DELETE");
}

TEST_CASE_FIXTURE(scripted_s3, "an upload survives a lost final response") {
  accept_first_part();
  responses.emplace_back(fail(errc::io, "EOF"));
  reject(404, "NoSuchUpload");
  respond(206, "x");
  CHECK(upload(s3_part_bytes));
}

TEST_CASE_FIXTURE(scripted_s3, "a range may be ignored or beyond the end") {
  respond(200, "abcdef");
  CHECK(*open().read("f", 2, 3) == "cde");
  reject(416, "InvalidRange");
  CHECK(open().read("f", 6, 3)->empty());
}

TEST_CASE_FIXTURE(scripted_s3, "the region defaults to that of the instance") {
  variables["AWS_EC2_METADATA_DISABLED"] = "false";
  variables["AWS_EC2_METADATA_SERVICE_ENDPOINT"] = "http://127.0.0.1:1";
  respond(200, "token");
  respond(200, R"({"region": "eu-west-1"})");
  respond(200);
  CHECK(upload(1));
  CHECK(requests.back().url.starts_with("https://bucket.s3.eu-west-1."));
}

TEST_CASE_FIXTURE(scripted_s3, "a denied upload tries server-side encryption") {
  const std::string header = "x-amz-server-side-encryption";
  for (int i = 0; i < 4; ++i)
    reject(403, "AccessDenied");
  CHECK(upload(1).failure().text.ends_with("add sse_kms_key_id to the URL)"));
  CHECK(requests[2].headers[header] == "AES256");
  CHECK(requests[3].headers[header] == "aws:kms");
  respond(
      403,
      "<Error><Code>AccessDenied</Code><Message>kms:Decrypt</Message></Error>");
  CHECK(!upload(1));
  CHECK(requests.size() == 5);
}

TEST_CASE_FIXTURE(scripted_s3, "demanded encryption keeps the bucket's key") {
  const std::string header = "x-amz-server-side-encryption";
  auto bucket = open();
  auto write = [&] { return bucket.write("f", [] { return std::string(); }); };
  reject(403, "AccessDenied");
  respond(200, "<Rule><SSEAlgorithm>aws:kms</SSEAlgorithm>"
               "<KMSMasterKeyID>alias/own</KMSMasterKeyID></Rule>");
  respond(200);
  REQUIRE(write());
  CHECK(requests[1].url.ends_with("/?encryption="));
  CHECK(requests[2].headers[header] == "aws:kms");
  CHECK(requests[2].headers[header + "-aws-kms-key-id"] == "alias/own");
  CHECK(bucket.guessed_encryption().empty());
  reject(403, "AccessDenied");
  reject(403, "AccessDenied");
  respond(200);
  REQUIRE(write());
  CHECK(bucket.guessed_encryption() == "AES256");
}

TEST_CASE_FIXTURE(scripted_s3,
                  "only the start of an upload names the KMS key") {
  const std::string header = "x-amz-server-side-encryption";
  accept_first_part();
  respond(200,
          "<CompleteMultipartUploadResult>x</CompleteMultipartUploadResult>");
  auto bytes = s3_part_bytes;
  CHECK(open("s3://abc?sse_kms_key_id=alias/k").write("f", [&] {
    return std::string(std::exchange(bytes, 0), 'x');
  }));
  CHECK(requests[0].headers[header] == "aws:kms");
  CHECK(requests[0].headers[header + "-aws-kms-key-id"] == "alias/k");
  CHECK(!requests[1].headers.contains(header));
  CHECK(!parse_s3_url("s3://abc?sse=AES256&sse_kms_key_id=k"));
}

TEST_CASE_FIXTURE(scripted_s3, "backups expire after many locked ones") {
  const std::vector<std::string> names(100, "f");
  for (std::size_t i = 1; i < names.size(); ++i)
    reject(403, "AccessDenied");
  respond(204);
  auto bucket = open();
  CHECK(!remove_backups(names, std::bind_front(&s3_bucket::remove, &bucket)));
  CHECK(responses.empty());
}

TEST_CASE_FIXTURE(scripted_s3, "credentials files have AWS's syntax") {
  variables.erase("AWS_ACCESS_KEY_ID");
  variables["AWS_PROFILE"] = "p";
  for (const auto* path : {"/.aws/credentials", "/.aws/config"})
    for (const auto* text :
         {"[p] # a=b\r\nAWS_ACCESS_KEY_ID=id\r\nAWS_Secret_Access_Key=s\r\n",
          "[profile p]\n aws_access_key_id: id ; new\n aws_secret_access_key=s",
          "[p]\naws_access_key_id='id'\ns3 =\n  "
          "aws_access_key_id=x\naws_secret_access_key=s\n[q];\naws_access_key_"
          "id=x"}) {
      contents = {{path, text}};
      respond(200);
      REQUIRE(upload(1));
      CHECK(requests.back().headers["Authorization"].starts_with(
          "AWS4-HMAC-SHA256 Credential=id/"));
    }
  contents = {{"/.aws/config", "[profile p]\nregion=r"}};
  CHECK(upload(1).failure().text.ends_with(
      "are not set; /.aws/credentials: no file; /.aws/config: profile p lacks "
      "aws_access_key_id; the role of the container or instance: "
      "AWS_EC2_METADATA_DISABLED is set"));
}

TEST_CASE_FIXTURE(scripted_s3, "no other identity replaces that of a profile") {
  variables = {{"AWS_PROFILE", "p"}};
  CHECK(upload(1).failure().text.starts_with("failed to find the AWS profile"));
  for (const std::string key :
       {"role_arn", "credential_process", "sso_session", "sso_start_url",
        "web_identity_token_file", "login_session",
        "ec2_metadata_service_endpoint"}) {
    contents = {{"/.aws/config", "[profile p]\n" + key + " = x"}};
    CHECK(upload(1).failure().text.starts_with(key + " in the AWS profile p"));
  }
  contents = {{"/.aws/credentials", "[p]\naws_access_key_id=id"}};
  CHECK_FALSE(upload(1));
  contents["/.aws/credentials"] += "\naws_secret_access_key=s";
  CHECK(open().check_settings());
  contents["/.aws/config"] = "[profile p]\nrole_arn=r\nsource_profile=p";
  CHECK_FALSE(upload(1));
  CHECK(requests.empty());
  variables["AWS_ACCESS_KEY_ID"] = "id"; // AWS's tools prefer it too
  CHECK(open().check_settings());
}

TEST_CASE_FIXTURE(scripted_s3, "AWS's host replaces no configured endpoint") {
  for (const std::string setting :
       {"endpoint_url = http://e", "services = s", "use_fips_endpoint = true",
        "use_dualstack_endpoint = true", "s3 =\n  endpoint_url = http://e",
        "s3 =\n  use_accelerate_endpoint = true"}) {
    contents = {{"/.aws/config", "[default]\n" + setting}};
    CHECK(upload(1).failure().code == errc::unsupported);
    CHECK(open("s3://abc?endpoint=http://e").check_settings());
  }
  contents = {{"/.aws/config", "[default]\nuse_fips_endpoint = False"}};
  CHECK(open().check_settings());
  variables["AWS_USE_FIPS_ENDPOINT"] = "true";
  CHECK_FALSE(upload(1));
  variables["AWS_ENDPOINT_URL"] = "no-scheme";
  CHECK(upload(1).failure().text.starts_with("AWS_ENDPOINT_URL: "));
  variables["AWS_ENDPOINT_URL_S3"] = "http://e";
  CHECK(open().check_settings());
  variables["AWS_IGNORE_CONFIGURED_ENDPOINT_URLS"] = "true";
  CHECK_FALSE(upload(1));
  CHECK(requests.empty());
}

TEST_CASE_FIXTURE(scripted_s3, "a dual-stack endpoint applies to buckets too") {
  variables["AWS_USE_DUALSTACK_ENDPOINT"] = "true";
  respond(200);
  REQUIRE(upload(1));
  CHECK(requests[0].url.starts_with("https://bucket.s3.dualstack.us-east-1."));
}

} // namespace praetor::http::cloud::s3_bucket_test
