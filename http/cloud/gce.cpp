// Finds Google Compute Engine instances by network tag or label.

#include "http/auth/jwt_signature.hpp"
#include "http/cloud/provider.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/pattern.hpp"
#include "http/uri.hpp"
#include "protocol/base/ascii.hpp"

#include <algorithm>

namespace praetor::http::cloud {
namespace {

constexpr std::int64_t assertion_seconds = 600;
// A whole instance includes its metadata, such as startup scripts.
constexpr const char* gce_instance_fields =
    "nextPageToken,items/*/instances(tags/items,labels,networkInterfaces/"
    "networkIP)";

external_request gce_metadata(const external_io& io, const char* path) {
  auto host = first_nonempty(
      {io.variable("GCE_METADATA_HOST"), "metadata.google.internal"});
  return {.url = "http://" + host + "/computeMetadata/v1/" + path,
          .headers = {{"Metadata-Flavor", "Google"}},
          .is_metadata = true};
}

result<external_request> gce_token_request(const std::string& credentials_json,
                                           std::int64_t now) {
  auto credentials = parse_json(credentials_json);
  if (!credentials)
    return json_syntax_error(credentials_json, 0, credentials.failure().text);
  auto field = [&](const char* name) {
    return text_at_path(*credentials, name);
  };
  auto url = first_nonempty(
      {field("token_uri"), "https://oauth2.googleapis.com/token"});
  if (field("type") == "authorized_user")
    return form_post(url, {{"grant_type", "refresh_token"},
                           {"client_id", field("client_id")},
                           {"client_secret", field("client_secret")},
                           {"refresh_token", field("refresh_token")}});
  if (field("type") != "service_account")
    return bad_input(
        "type \"" + field("type") +
        "\" is not supported; use service_account or authorized_user");
  auto assertion = sign_rs256_jwt(
      canonical_json(boost::json::object{
          {"iss", field("client_email")},
          {"scope", "https://www.googleapis.com/auth/compute.readonly"},
          {"aud", url},
          {"iat", now},
          {"exp", now + assertion_seconds}}),
      field("private_key"));
  if (!assertion)
    return bad_input("private_key is not a PEM-encoded RSA key");
  return form_post(
      url, {{"grant_type", "urn:ietf:params:oauth:grant-type:jwt-bearer"},
            {"assertion", *assertion}});
}

result<std::string> gce_bearer(const join_arguments& args,
                               const external_io& io) {
  auto path = first_nonempty({args["credentials_file"],
                              io.variable("GOOGLE_APPLICATION_CREDENTIALS")});
  auto file = io.read_file(first_nonempty(
      {path, io.variable("HOME") +
                 "/.config/gcloud/application_default_credentials.json"}));
  if (!file && path.empty())
    return fetch_bearer(
        io, gce_metadata(io, "instance/service-accounts/default/token"));
  auto call =
      file ? gce_token_request(*file, io.unix_seconds()) : file.failure();
  if (!call)
    return named("failed to load the credentials file", call.failure());
  return fetch_bearer(io, *call);
}

// Matches the keys of an aggregated list, such as "zones/us-west1-a".
result<model::text_pattern_ptr> gce_zone_pattern(const join_arguments& args) {
  return compile_pattern(
      "^zones/(?:" +
      first_nonempty({trimmed(args["zone_pattern"], "^"), ".*"}) + ")$");
}

void add_gce_instance(address_list& addresses,
                      const boost::json::value& instance,
                      const join_arguments& args) {
  bool has_tag = std::ranges::any_of(
      items_of(value_at_path(instance, "tags/items")),
      [&](auto& tag) { return text_at_path(tag, "") == args["tag_value"]; });
  bool has_label = text_at_path(instance, "labels/" + args["label_key"]) ==
                   args["label_value"];
  auto interfaces = items_of(member_of(instance, "networkInterfaces"));
  if ((has_tag || !args.has("tag_value")) &&
      (has_label || !args.has("label_key")) && !interfaces.empty())
    add_address(addresses, text_at_path(interfaces.front(), "networkIP"));
}

std::string gce_filter(const join_arguments& args) {
  auto literal = [&](const char* key) {
    return canonical_json(boost::json::value(args[key]));
  };
  auto by_tag = "tags.items:" + literal("tag_value");
  auto by_label = "labels." + args["label_key"] + "=" + literal("label_value");
  if (args.has("tag_value") && args.has("label_key"))
    return "(" + by_tag + ") AND (" + by_label + ")";
  return args.has("tag_value") ? by_tag : by_label;
}

// Compute Engine has been reported to reject filters on tags. `filter` is then
// cleared, which is safe because `add_gce_instance` checks each instance.
result<boost::json::value> fetch_gce_page(const external_io& io,
                                          external_request call,
                                          std::string& filter) {
  auto unfiltered_url = call.url;
  if (!filter.empty())
    call.url += "&" + encode_form({{"filter", filter}});
  auto reply = io.send(call);
  if (!reply)
    return reply.failure();
  if (reply->status == 200)
    return client::parse_response(call, reply->body);
  if (reply->status != 400 || filter.empty())
    return client::status_error(call, *reply);
  filter.clear();
  call.url = unfiltered_url;
  return io.fetch_json(call);
}

} // namespace

status check_gce(const join_arguments& args) {
  if (!args.has("tag_value") && !args.has("label_key"))
    return bad_input("tag_value or label_key is required");
  if (args.has("label_key") != args.has("label_value"))
    return bad_input("label_key and label_value must be set together");
  auto zones = gce_zone_pattern(args);
  return zones ? status() : named("zone_pattern", zones.failure());
}

result<address_list> discover_gce(const join_arguments& args,
                                  const external_io& io) {
  auto project = args.has("project_name")
                     ? args["project_name"]
                     : io.fetch(gce_metadata(io, "project/project-id"));
  if (!project)
    return named("failed to detect project_name", project.failure());
  auto bearer = gce_bearer(args, io);
  if (!bearer)
    return bearer.failure();
  auto zones = *gce_zone_pattern(args); // validated by `check_gce`
  auto url = url_with_path(
      first_nonempty({args["endpoint"], "https://compute.googleapis.com"}),
      "/compute/v1/projects/" + encode_path(trimmed(*project)) +
          "/aggregated/instances?");
  address_list addresses;
  auto filter = gce_filter(args);
  auto listed =
      for_each_page([&](const std::string& cursor) -> result<std::string> {
        auto query = encode_form({{"returnPartialSuccess", "true"},
                                  {"fields", gce_instance_fields},
                                  {"pageToken", cursor}});
        auto page = fetch_gce_page(
            io, {"GET", url + query, {{"Authorization", *bearer}}}, filter);
        if (!page)
          return page.failure();
        if (auto* by_zone = member_of(*page, "items").if_object())
          for (auto& [zone, list] : *by_zone)
            if (zones->matches(zone))
              for (auto& instance : items_of(member_of(list, "instances")))
                add_gce_instance(addresses, instance, args);
        return text_at_path(*page, "nextPageToken");
      });
  if (!listed)
    return listed.failure();
  return addresses;
}

} // namespace praetor::http::cloud
