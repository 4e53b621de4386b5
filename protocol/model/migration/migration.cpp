#include "protocol/model/migration/migration.hpp"

#include "protocol/model/fields.hpp"

#include <array>

namespace praetor::model {
namespace {

template <class Archive, archive::is_a<migration> T>
void migration_fields(Archive& a, T& record) {
  auto& [consul, phase, failure, consul_index, pause, force, warnings, own_acls,
         pending_restore, key_list_floor, hosts, epoch, created, modified] =
      record;
  auto& [addresses, token, ca_pem, cert_pem, key_pem, server_name] = consul;
  in_order(a, addresses, token, ca_pem, cert_pem, key_pem, server_name);
  a.small(phase, migration_phase::rolling_back);
  in_order(a, failure, pause, force, warnings, own_acls, consul_index,
           pending_restore, key_list_floor, epoch, created, modified);
  // A stored record may end before the hosts.
  if constexpr (std::is_same_v<Archive, archive::reader>) {
    if (!a.in.at_end())
      in_order(a, hosts);
  } else if (!hosts.empty()) {
    in_order(a, hosts);
  }
}

} // namespace

std::string_view phase_name(migration_phase phase) {
  constexpr std::array names = {"coexisting", "copying",  "draining",
                                "sealed",     "cut-over", "rolling-back"};
  auto position = static_cast<std::size_t>(phase);
  PRAETOR_ASSERT(position < names.size());
  return names[position];
}

std::string encode_migration(const migration& record) {
  return archive::written(
      [&](archive::writer& out) { migration_fields(out, record); });
}

result<migration> decode_migration(std::string_view bytes) {
  archive::reader in{byte_reader(bytes)};
  migration record;
  migration_fields(in, record);
  if (in.failed() || !in.in.at_end() || record.consul.addresses.empty())
    return fail(errc::corrupt, "failed to decode the migration record");
  return record;
}

migration_command put_migration(const migration& record) {
  PRAETOR_ASSERT(!record.consul.addresses.empty());
  return {migration_command::verb_of::put, record.modified,
          encode_migration(record)};
}

} // namespace praetor::model
