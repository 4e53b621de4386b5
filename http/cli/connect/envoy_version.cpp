#include "http/cli/connect/envoy_version.hpp"

#include "http/cli/systemd.hpp"
#include "http/xds/versions.hpp"
#include "protocol/base/public_text.hpp"

#include <cstdlib>

namespace praetor::http::cli {

// From "envoy  version: COMMIT/1.40.0/Clean/RELEASE"; empty if it says nothing
// of the kind.
std::string installed_envoy_version(std::string binary) {
  const auto ran =
      run_program({std::move(binary), "--version"}, std::chrono::seconds(30));
  const auto said = ran ? ran->output : "";
  auto at = said.find("/1.");
  return at == said.npos ? ""
                         : said.substr(at + 1, said.find('/', at + 1) - at - 1);
}

envoy_support envoy_support_of(const std::string& version) {
  auto minor_of = [](const std::string& text) {
    return std::strtol(text.c_str() + (text.find('.') + 1), nullptr, 10);
  };
  auto newest = minor_of(xds::envoy_versions[0]);
  auto oldest = minor_of(*std::rbegin(xds::envoy_versions));
  if (minor_of(version) >= oldest && minor_of(version) <= newest)
    return {};
  return {"Envoy " + printable(version) +
              " is outside the supported versions, 1." +
              std::to_string(oldest) + " to 1." + std::to_string(newest),
          minor_of(version) < oldest};
}

} // namespace praetor::http::cli
