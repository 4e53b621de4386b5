#pragma once

// Finds the AWS region and credentials, and signs requests with them.

#include "http/cloud/provider.hpp"

namespace praetor::http::cloud {

struct aws_credentials {
  std::string key_id;
  std::string secret;
  std::string session_token;
};

struct aws_account {
  std::string region;
  aws_credentials credentials;
};

result<aws_account> find_aws_account(const join_arguments& args,
                                     const external_io& io);

/// The region of the environment, the profile or the instance; empty if none
/// has one. A custom endpoint with a static key is taken to be outside AWS.
std::string default_aws_region(const external_io& io, bool has_endpoint);

/// The URL of a service such as "ec2", which the environment can override.
std::string aws_endpoint(const std::string& service, const std::string& region,
                         const external_io& io);

/// Adds Signature Version 4. The query must be sorted and encoded in its
/// canonical form, and header names must be in lower case.
status sign_aws_request(external_request& call, const aws_account& account,
                        const std::string& service, std::int64_t now);

} // namespace praetor::http::cloud
