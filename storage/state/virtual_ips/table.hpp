#pragma once

// The virtual IPs of services as a value. Service names ignore letter case.

#include "protocol/model/mesh/virtual_ip.hpp"
#include "protocol/model/query.hpp"
#include "storage/state/radix_tree.hpp"

namespace praetor::storage {

class virtual_ip_table {
public:
  using record_ptr = std::shared_ptr<const model::service_virtual_ips>;

  bool is_enabled() const { return changed_ > 0; }
  modify_index changed() const { return changed_; }
  /// Null if the service has no virtual IP.
  record_ptr find(std::string_view service) const;
  /// The service that has this automatic or manual address, or null.
  record_ptr owner_of(const std::string& address) const;
  const radix_tree<record_ptr>& records() const { return records_; }

  void enable(modify_index at, model::change_set& changes);
  /// A service that has an address retains it, under this spelling of its name.
  void assign(modify_index at, const std::string& service,
              model::change_set& changes);
  void release(modify_index at, std::string_view service,
               model::change_set& changes);
  /// False if the service has no virtual IP. An error changes nothing.
  result<bool> set_manual(modify_index at,
                          const model::manual_virtual_ips_set& command,
                          model::change_set& changes);

  // For snapshots, in which the counters precede the records.
  std::string encode_counters() const;
  static std::string encode_record(const model::service_virtual_ips& record);
  status restore_counters(std::string_view bytes, modify_index newest);
  status restore_record(std::string_view bytes);

private:
  std::string next_address();
  /// False if the name or one of the addresses is already in use.
  bool insert(model::service_virtual_ips record);
  void replace(modify_index at, model::service_virtual_ips record,
               model::change_set& changes);

  radix_tree<record_ptr> records_; // by folded name
  radix_tree<record_ptr> owners_;  // by address
  modify_index changed_ = 0;
  std::uint64_t assigned_count_ = 0; // including released addresses
};

} // namespace praetor::storage
