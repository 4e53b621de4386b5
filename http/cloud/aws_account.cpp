#include "http/cloud/aws_account.hpp"

#include "http/cloud/aws_profile.hpp"
#include "http/cloud/documents.hpp"
#include "http/records/operator/snapshot_archive.hpp"
#include "http/uri.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/base/uuid.hpp"
#include "protocol/base/wall_time.hpp"

#include <openssl/hmac.h>

namespace praetor::http::cloud {
namespace {

std::string hmac_sha256(const std::string& key, std::string_view message) {
  unsigned char digest[EVP_MAX_MD_SIZE];
  unsigned size = 0;
  HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
       reinterpret_cast<const unsigned char*>(message.data()), message.size(),
       digest, &size);
  return {reinterpret_cast<const char*>(digest), size};
}

// Prepares a request to the instance metadata service. Without a session token
// (IMDSv2), the request falls back to IMDSv1.
result<external_request> imds_request(const external_io& io, const char* path) {
  if (is_aws_option_set(io, "AWS_EC2_METADATA_DISABLED"))
    return fail(errc::denied, "AWS_EC2_METADATA_DISABLED is set");
  auto base = first_nonempty({io.variable("AWS_EC2_METADATA_SERVICE_ENDPOINT"),
                              "http://169.254.169.254"});
  auto token =
      io.fetch({.method = "PUT",
                .url = url_with_path(base, "/latest/api/token"),
                .headers = {{"X-aws-ec2-metadata-token-ttl-seconds", "300"}},
                .is_metadata = true});
  external_request call{.url = url_with_path(base, path), .is_metadata = true};
  if (token)
    call.headers["X-aws-ec2-metadata-token"] = trimmed(*token);
  return call;
}

result<std::string> find_aws_region(const join_arguments& args,
                                    const external_io& io) {
  if (args.has("region"))
    return args["region"];
  auto ecs = io.variable("ECS_CONTAINER_METADATA_URI_V4");
  auto call =
      ecs.empty()
          ? imds_request(io, "/latest/dynamic/instance-identity/document")
          : external_request{.url = ecs + "/task", .is_metadata = true};
  auto identity = call ? io.fetch_json(*call) : call.failure();
  if (!identity)
    return identity.failure();
  if (ecs.empty())
    return text_at_path(*identity, "region");
  auto arn = text_at_path(*identity, "TaskARN"); // arn:aws:ecs:REGION:...
  std::string_view fields = arn;
  for (int skipped = 0; skipped < 3; ++skipped)
    take_until(fields, ':');
  return std::string(take_until(fields, ':'));
}

result<aws_credentials>
web_identity_credentials(const external_io& io, const std::string& region,
                         const std::string& token_file) {
  auto token = io.read_file(token_file);
  if (!token)
    return token.failure();
  auto xml =
      io.fetch(form_post(aws_endpoint("sts", region, io),
                         {{"Action", "AssumeRoleWithWebIdentity"},
                          {"Version", "2011-06-15"},
                          {"RoleArn", io.variable("AWS_ROLE_ARN")},
                          {"RoleSessionName", "praetor-auto-join"},
                          {"WebIdentityToken", std::string(trimmed(*token))}}));
  if (!xml)
    return xml.failure();
  return aws_credentials{xml_text(*xml, "/AccessKeyId"),
                         xml_text(*xml, "/SecretAccessKey"),
                         xml_text(*xml, "/SessionToken")};
}

result<external_request> instance_role_request(const external_io& io) {
  auto call = imds_request(io, "/latest/meta-data/iam/security-credentials/");
  auto role = call ? io.fetch(*call) : call.failure();
  if (!role)
    return role.failure();
  call->url += encode_path(trimmed(*role));
  return call;
}

// Prepares the request for the role of the container, or else of the instance.
result<external_request> role_request(const external_io& io) {
  auto relative = io.variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI");
  auto url = relative.empty()
                 ? io.variable("AWS_CONTAINER_CREDENTIALS_FULL_URI")
                 : "http://169.254.170.2" + relative;
  if (url.empty())
    return instance_role_request(io);
  auto token_file = io.variable("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE");
  auto token = token_file.empty()
                   ? io.variable("AWS_CONTAINER_AUTHORIZATION_TOKEN")
                   : io.read_file(token_file);
  if (!token)
    return token.failure();
  external_request call{.url = url, .is_metadata = true};
  if (!token->empty())
    call.headers["Authorization"] = trimmed(*token);
  return call;
}

result<aws_credentials> find_aws_credentials(const join_arguments& args,
                                             const external_io& io,
                                             const std::string& region) {
  if (args.has("access_key_id"))
    return aws_credentials{args["access_key_id"], args["secret_access_key"],
                           args["session_token"]};
  if (auto key_id = io.variable("AWS_ACCESS_KEY_ID"); !key_id.empty())
    return aws_credentials{key_id, io.variable("AWS_SECRET_ACCESS_KEY"),
                           io.variable("AWS_SESSION_TOKEN")};
  if (auto file = io.variable("AWS_WEB_IDENTITY_TOKEN_FILE"); !file.empty()) {
    auto assumed = web_identity_credentials(io, region, file);
    return assumed ? assumed
                   : named("AWS_WEB_IDENTITY_TOKEN_FILE", assumed.failure());
  }
  std::string tried =
      "AWS_ACCESS_KEY_ID and AWS_WEB_IDENTITY_TOKEN_FILE are not set; ";
  for (auto& [path, settings, problem] : read_aws_profiles(io)) {
    if (problem.empty())
      return aws_credentials{settings["aws_access_key_id"],
                             settings["aws_secret_access_key"],
                             first_nonempty({settings["aws_session_token"],
                                             settings["aws_security_token"]})};
    tried.append(path).append(": ").append(problem).append("; ");
  }
  auto call = role_request(io);
  auto role = call ? io.fetch_json(*call) : call.failure();
  if (!role)
    return named(tried + "the role of the container or instance",
                 role.failure());
  return aws_credentials{text_at_path(*role, "AccessKeyId"),
                         text_at_path(*role, "SecretAccessKey"),
                         text_at_path(*role, "Token")};
}

} // namespace

result<aws_account> find_aws_account(const join_arguments& args,
                                     const external_io& io) {
  auto region = find_aws_region(args, io);
  // The region becomes part of a host name.
  if (region && (region->empty() || !consists_of(*region, "-")))
    region = bad_input("the instance metadata has no valid region");
  if (!region)
    return named("failed to detect the region", region.failure());
  auto credentials = find_aws_credentials(args, io, *region);
  if (!credentials)
    return named("failed to find credentials", credentials.failure());
  return aws_account{*std::move(region), *std::move(credentials)};
}

std::string default_aws_region(const external_io& io, bool has_endpoint) {
  auto region = first_nonempty(
      {io.variable("AWS_REGION"), io.variable("AWS_DEFAULT_REGION")});
  bool has_static_key = !io.variable("AWS_ACCESS_KEY_ID").empty();
  for (auto& profile : read_aws_profiles(io)) {
    if (!has_endpoint) // another service may not know AWS's regions
      region = first_nonempty({region, profile.settings["region"]});
    has_static_key |= profile.problem.empty();
  }
  if (!region.empty() ||
      (has_endpoint && has_static_key &&
       io.variable("AWS_EC2_METADATA_SERVICE_ENDPOINT").empty()))
    return region;
  auto impatient = io; // outside AWS, nothing may answer
  impatient.send = [&](external_request request) {
    if (has_static_key)
      request.timeout = std::chrono::seconds(1);
    return io.send(request);
  };
  auto detected = find_aws_region({}, impatient);
  return detected && consists_of(*detected, "-") ? *detected : "";
}

std::string aws_endpoint(const std::string& service, const std::string& region,
                         const external_io& io) {
  auto variable = "AWS_ENDPOINT_URL_" + upper_case(service);
  auto* domain = region.starts_with("cn-") ? ".amazonaws.com.cn"
                 : is_aws_option_set(io, "AWS_USE_DUALSTACK_ENDPOINT")
                     ? ".api.aws"
                     : ".amazonaws.com";
  return first_nonempty({io.variable(variable), io.variable("AWS_ENDPOINT_URL"),
                         "https://" + service + "." + region + domain});
}

status sign_aws_request(external_request& call, const aws_account& account,
                        const std::string& service, std::int64_t now) {
  auto url = client::split_url(call.url);
  if (!url)
    return url.failure();
  auto timestamp = format_time(now);
  std::erase_if(timestamp, [](char c) { return c == '-' || c == ':'; });
  auto& credentials = account.credentials;
  call.headers["host"] = url->host;
  call.headers["x-amz-date"] = timestamp;
  if (!credentials.session_token.empty())
    call.headers["x-amz-security-token"] = credentials.session_token;
  std::string_view query = url->target;
  const std::string path(take_until(query, '?'));
  auto canonical = call.method + "\n" + path + "\n" + std::string(query) + "\n";
  std::string names;
  for (auto& [name, value] : call.headers) {
    canonical.append(name).append(":").append(value).append("\n");
    names.append(names.empty() ? "" : ";").append(name);
  }
  canonical += "\n" + names + "\n" + sha256(call.body);
  auto scope = timestamp.substr(0, timestamp.find('T')) + "/" + account.region +
               "/" + service + "/aws4_request";
  auto key = "AWS4" + credentials.secret;
  for (std::string_view parts = scope; !parts.empty();)
    key = hmac_sha256(key, take_until(parts, '/'));
  auto signature = hmac_sha256(key, "AWS4-HMAC-SHA256\n" + timestamp + "\n" +
                                        scope + "\n" + sha256(canonical));
  call.headers["Authorization"] =
      "AWS4-HMAC-SHA256 Credential=" + credentials.key_id + "/" + scope +
      ", SignedHeaders=" + names + ", Signature=" + to_hex(signature);
  return {};
}

} // namespace praetor::http::cloud
