#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace praetor::model {

/// A key prefix with its keys, or a service with its instances.
struct stored_group {
  std::string name;
  std::uint64_t count = 0;
  std::uint64_t bytes = 0;
};

/// The records of one owner, as the storage quota counts them.
struct stored_owner {
  std::string kind;
  std::string description;
  std::uint64_t bytes = 0;
  std::string removal; // the command or request that deletes such records
};

/// The groups that store the most, in descending order.
struct stored_usage {
  std::vector<stored_group> prefixes;
  std::vector<stored_group> services;
  std::vector<stored_owner> owners;
  bool is_filtered = false; // ACLs have hidden some records
};

} // namespace praetor::model
