// Finds Azure network interfaces by tag or by virtual machine scale set.

#include "http/cloud/provider.hpp"
#include "http/json/members.hpp"
#include "http/uri.hpp"
#include "protocol/base/ascii.hpp"

namespace praetor::http::cloud {
namespace {

// Consul's documentation uses both keys.
std::string azure_tag_name(const join_arguments& args) {
  return first_nonempty({args["tag_name"], args["tag_key"]});
}

// Uses a client secret, a workload identity, or else the managed identity.
result<std::string> azure_bearer(const join_arguments& args,
                                 const external_io& io,
                                 const std::string& resource) {
  auto setting = [&](const char* key, const std::string& variable) {
    return first_nonempty({args[key], io.variable("ARM_" + variable),
                           io.variable("AZURE_" + variable)});
  };
  auto tenant = setting("tenant_id", "TENANT_ID");
  auto client_id = setting("client_id", "CLIENT_ID");
  auto secret = setting("secret_access_key", "CLIENT_SECRET");
  auto token_file = io.variable("AZURE_FEDERATED_TOKEN_FILE");
  if (tenant.empty() || client_id.empty() ||
      (secret.empty() && token_file.empty())) {
    auto metadata =
        first_nonempty({io.variable("AZURE_POD_IDENTITY_AUTHORITY_HOST"),
                        "http://169.254.169.254"});
    auto query = encode_form({{"api-version", "2018-02-01"},
                              {"resource", resource},
                              {"client_id", client_id}});
    return fetch_bearer(
        io, {.url = url_with_path(metadata,
                                  "/metadata/identity/oauth2/token?" + query),
             .headers = {{"Metadata", "true"}},
             .is_metadata = true});
  }
  form_fields form{{"grant_type", "client_credentials"},
                   {"client_id", client_id},
                   {"client_secret", secret},
                   {"scope", resource + ".default"}};
  if (secret.empty()) {
    auto assertion = io.read_file(token_file);
    if (!assertion)
      return assertion;
    form["client_assertion"] = trimmed(*assertion);
    form["client_assertion_type"] =
        "urn:ietf:params:oauth:client-assertion-type:jwt-bearer";
  }
  auto authority = first_nonempty({io.variable("AZURE_AUTHORITY_HOST"),
                                   "https://login.microsoftonline.com"});
  auto path = "/" + encode_path(tenant) + "/oauth2/v2.0/token";
  return fetch_bearer(io, form_post(url_with_path(authority, path), form));
}

std::string azure_interfaces_path(const join_arguments& args) {
  if (!args.has("vm_scale_set"))
    return "/providers/Microsoft.Network/"
           "networkInterfaces?api-version=2023-09-01";
  return "/resourceGroups/" + encode_path(args["resource_group"]) +
         "/providers/microsoft.Compute/virtualMachineScaleSets/" +
         encode_path(args["vm_scale_set"]) +
         "/networkInterfaces?api-version=2018-10-01";
}

// Azure's links to further pages spell out the default port.
std::string azure_origin(const std::string& url) {
  auto parts = client::split_url(url);
  if (!parts)
    return {};
  auto origin = parts->scheme + "://" + parts->host;
  return origin.ends_with(":443") ? origin.substr(0, origin.rfind(':'))
                                  : origin;
}

} // namespace

status check_azure(const join_arguments& args) {
  bool by_tag = !azure_tag_name(args).empty();
  if (args.has("tag_value") != by_tag || args.has("resource_group") == by_tag ||
      args.has("vm_scale_set") == by_tag)
    return bad_input("set either tag_name and tag_value, or resource_group and "
                     "vm_scale_set");
  return {};
}

result<address_list> discover_azure(const join_arguments& args,
                                    const external_io& io) {
  auto subscription = first_nonempty(
      {args["subscription_id"], io.variable("ARM_SUBSCRIPTION_ID")});
  if (subscription.empty())
    return bad_input("subscription_id or ARM_SUBSCRIPTION_ID is required");
  auto api = url_with_path(
      first_nonempty({args["endpoint"], "https://management.azure.com"}), "/");
  auto bearer = azure_bearer(args, io, api);
  if (!bearer)
    return bearer.failure();
  auto first_page = api + "subscriptions/" + encode_path(subscription) +
                    azure_interfaces_path(args);
  address_list addresses;
  auto listed =
      for_each_page([&](const std::string& link) -> result<std::string> {
        // The access token must not leave the configured endpoint.
        if (!link.empty() && azure_origin(link) != azure_origin(api))
          return fail(errc::io,
                      "the link to the next page leads to another host");
        auto page = io.fetch_json({"GET",
                                   first_nonempty({link, first_page}),
                                   {{"Authorization", *bearer}}});
        if (!page)
          return page.failure();
        for (auto& nic : items_of(member_of(*page, "value"))) {
          auto& tag = member_of(member_of(nic, "tags"), azure_tag_name(args));
          if (args.has("vm_scale_set") ||
              text_at_path(tag, "") == args["tag_value"])
            for (auto& ip :
                 items_of(value_at_path(nic, "properties/ipConfigurations")))
              add_address(addresses,
                          text_at_path(ip, "properties/privateIPAddress"));
        }
        return text_at_path(*page, "nextLink");
      });
  if (!listed)
    return listed.failure();
  return addresses;
}

} // namespace praetor::http::cloud
