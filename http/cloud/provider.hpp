#pragma once

// The auto-join providers and the helpers that they share.

#include "http/client/external.hpp"

namespace praetor::http::cloud {

using client::external_io;
using client::external_request;
using client::first_nonempty;
using client::take_until;
using client::text_at_path;
using client::url_with_path;
using client::value_at_path;

using address_list = std::vector<std::string>;
using form_fields = std::map<std::string, std::string>;

/// The key-value pairs of an auto-join entry.
struct join_arguments {
  std::map<std::string, std::string> values;

  /// Empty if the key is absent.
  std::string operator[](const std::string& key) const {
    auto entry = values.find(key);
    return entry == values.end() ? std::string() : entry->second;
  }
  bool has(const std::string& key) const { return !(*this)[key].empty(); }
};

status check_aws(const join_arguments& args);
status check_azure(const join_arguments& args);
status check_gce(const join_arguments& args);
status check_k8s(const join_arguments& args);

std::vector<std::string> aws_warnings(const join_arguments& args);

result<address_list> discover_aws(const join_arguments& args,
                                  const external_io& io);
result<address_list> discover_azure(const join_arguments& args,
                                    const external_io& io);
result<address_list> discover_gce(const join_arguments& args,
                                  const external_io& io);
result<address_list> discover_k8s(const join_arguments& args,
                                  const external_io& io);

/// The URL of the Kubernetes API server, together with the credentials for it.
result<external_request> k8s_request(const join_arguments& args,
                                     const external_io& io);

/// Encodes a query or a form. Leaves out the fields that are empty.
std::string encode_form(const form_fields& fields);
external_request form_post(std::string url, const form_fields& fields);

/// Requests an OAuth 2.0 token and returns it as an Authorization header.
result<std::string> fetch_bearer(const external_io& io,
                                 const external_request& call);

/// Calls `read_page` with an empty cursor, and then with each cursor that it
/// returns, until it returns an empty one.
status for_each_page(
    const std::function<result<std::string>(const std::string&)>& read_page);

/// Appends `address` if it is an IP address. A port of 0 is left out.
void add_address(address_list& addresses, const std::string& address,
                 std::int64_t port = 0);

} // namespace praetor::http::cloud
