// Files of templated policies yield an error, or links that name a template.

#include "http/cli/acl/template_flags.hpp"
#include "http/json/members.hpp"
#include "protocol/base/assert.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  using namespace praetor::http;
  if (auto links = cli::parse_template_file(std::string(data, data + size)))
    for (const auto& link : *links)
      PRAETOR_ASSERT(member_of(link, "TemplateName").is_string());
  return 0;
}
