#include "actors/config/host_node_id.hpp"

#include "actors/config/reader.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/base/uuid.hpp"
#include "storage/disk/posix_disk.hpp"

#include <openssl/sha.h>

#include <array>
#include <fstream>

namespace praetor::actors {
namespace {

constexpr std::size_t uuid_digits = 32;

std::string first_line(const std::string& path) {
  std::ifstream in(path);
  std::string line;
  std::getline(in, line);
  return line.substr(0, line.find_last_not_of(" \t\r") + 1);
}

} // namespace

std::string host_id(const std::string& root) {
  auto id = lower_case(first_line(root + "/sys/class/dmi/id/product_uuid"));
  if (!id.empty())
    return id;
  id = first_line(root + "/etc/machine-id");
  if (id.size() == uuid_digits)
    return to_uuid(id);
  return lower_case(first_line(root + "/proc/sys/kernel/random/boot_id"));
}

std::string host_node_id(const std::string& root) {
  auto id = host_id(root);
  if (id.empty())
    return {};
  // Ids of one manufacturer resemble one another, a digest's digits do not.
  std::array<unsigned char, SHA512_DIGEST_LENGTH> digest;
  SHA512(reinterpret_cast<const unsigned char*>(id.data()), id.size(),
         digest.data());
  return to_uuid(to_hex({reinterpret_cast<const char*>(digest.data()), 16}));
}

result<std::string> read_node_id(const std::string& directory) {
  constexpr std::size_t file_size_max = 128;
  auto path = directory + "/node-id";
  auto id = storage::posix_disk().read_all(path, file_size_max);
  if (!id)
    return id;
  id->erase(id->find_last_not_of(" \r\n\t") + 1);
  if (!is_uuid(*id))
    return fail(errc::corrupt,
                path + " does not contain a valid UUID: \"" + *id + "\"");
  return id;
}

} // namespace praetor::actors
