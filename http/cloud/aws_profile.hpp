#pragma once

// The profiles in ~/.aws/credentials and ~/.aws/config.

#include "http/cloud/provider.hpp"

namespace praetor::http::cloud {

/// The settings of one profile, with their names in lower case. A sub-setting
/// has a name such as "s3.endpoint_url".
form_fields parse_aws_profile(std::string_view text, std::string_view profile);

struct aws_profile {
  std::string path;
  form_fields settings;
  std::string problem; // why it has no access key; empty: it has one
};

/// The selected profile of both files, in the order of precedence.
std::vector<aws_profile> read_aws_profiles(const external_io& io);

/// Whether a variable such as AWS_USE_FIPS_ENDPOINT is true.
bool is_aws_option_set(const external_io& io, const std::string& variable);

/// Fails if the environment or the profile selects an identity or a host for S3
/// that praetor cannot use. `has_endpoint` tells whether the bucket's URL names
/// one, which overrides AWS's settings. Sends no request.
status check_aws_settings(bool has_endpoint, const external_io& io);

} // namespace praetor::http::cloud
