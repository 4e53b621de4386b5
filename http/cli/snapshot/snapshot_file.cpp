#include "http/cli/snapshot/snapshot_file.hpp"

#include "http/file.hpp"
#include "http/records/snapshot_archive.hpp"

#include <cerrno>
#include <cstdio>
#include <cstring>

namespace praetor::http::cli {

std::optional<int> parse_file_name(call& c) {
  if (auto code = c.parse())
    return code;
  if (c.arguments().empty())
    return c.refuse("Missing FILE argument");
  if (c.arguments().size() > 1)
    return c.refuse(c.excess(1));
  return std::nullopt;
}

status write_snapshot(const std::string& name, const std::string& unverified,
                      std::string_view bytes) {
  auto give_up = [&](const std::string& why) {
    static_cast<void>(std::remove(unverified.c_str()));
    return fail(errc::io, why);
  };
  auto saved = write_secret_file(unverified, bytes, if_there::replace);
  if (!saved)
    return give_up("Error writing unverified snapshot file: " +
                   saved.failure().text);
  auto written = read_file(unverified);
  if (!written)
    return give_up("Error opening snapshot file for verify: " +
                   written.failure().text);
  if (auto archive = read_archive(*written); !archive)
    return give_up("Error verifying snapshot file: " + archive.failure().text);
  if (std::rename(unverified.c_str(), name.c_str()) != 0)
    return give_up("Error renaming \"" + unverified + "\" to \"" + name +
                   "\": " + std::strerror(errno));
  return {};
}

} // namespace praetor::http::cli
