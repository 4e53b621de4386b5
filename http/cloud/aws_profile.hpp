#pragma once

// The profiles in ~/.aws/credentials and ~/.aws/config.

#include "http/cloud/provider.hpp"

namespace praetor::http::cloud {

/// The settings of one profile, with their names in lower case.
form_fields parse_aws_profile(std::string_view text, std::string_view profile);

struct aws_profile {
  std::string path;
  form_fields settings;
  std::string problem; // why it has no access key; empty: it has one
};

/// The selected profile of both files, in the order of precedence.
std::vector<aws_profile> read_aws_profiles(const external_io& io);

} // namespace praetor::http::cloud
