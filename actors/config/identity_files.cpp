#include "actors/config/identity_files.hpp"

#include "actors/base/random.hpp"
#include "protocol/base/uuid.hpp"
#include "storage/disk/posix_disk.hpp"

namespace praetor::actors {
namespace {

result<std::string> read_host_file(const std::string& data_dir,
                                   const char* name) {
  constexpr std::size_t bytes_max = std::size_t{8} << 20U;
  return storage::posix_disk().read_all(data_dir + "/cluster/" + name,
                                        bytes_max);
}

status write_host_file(const std::string& data_dir, const char* name,
                       const std::string& content) {
  if (auto saved = read_host_file(data_dir, name); saved && *saved == content)
    return {};
  storage::posix_disk disk;
  return storage::replace_file(disk, data_dir + "/cluster", name, content);
}

} // namespace

result<model::host_identity> load_host_identity(const std::string& data_dir) {
  auto bytes = read_host_file(data_dir, "identity");
  if (!bytes)
    return bytes.failure();
  auto identity = model::decode_host_identity(*bytes);
  if (!identity)
    return fail(errc::corrupt,
                data_dir +
                    "/cluster/identity is damaged; move the data directory "
                    "away, and run 'praetor cluster join' with a new token");
  return identity;
}

// The identity is written last, because it marks the enrollment as complete.
status save_host_identity(const std::string& data_dir,
                          const model::host_identity& identity) {
  if (const auto& admin = identity.host.admin_token.secret; !admin.empty())
    if (auto ok = write_host_file(data_dir, "admin-token", admin); !ok)
      return ok;
  return write_host_file(data_dir, "identity", encode_host_identity(identity));
}

result<std::string> load_host_credential(const std::string& data_dir) {
  return read_host_file(data_dir, "credential");
}

result<std::string> ensure_host_credential(const std::string& data_dir) {
  if (auto saved = load_host_credential(data_dir);
      saved || saved.failure().code != errc::not_found)
    return saved;
  auto secret = make_secret_bytes(32);
  if (!secret)
    return secret;
  if (auto ok = write_host_file(data_dir, "credential", to_hex(*secret)); !ok)
    return ok.failure();
  return to_hex(*secret);
}

bool is_host_unknown(const std::string& data_dir) {
  return read_host_file(data_dir, "unknown").has_value();
}

status set_host_unknown(const std::string& data_dir, bool is_unknown) {
  if (is_unknown)
    return write_host_file(data_dir, "unknown", "");
  return is_host_unknown(data_dir)
             ? storage::posix_disk().remove(data_dir + "/cluster/unknown")
             : status();
}

} // namespace praetor::actors
