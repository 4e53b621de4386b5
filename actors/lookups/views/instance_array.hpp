#pragma once

// The instances of a view as an array, from which DNS draws at random. It is
// updated in place when a query needs it.

#include "dns/answer.hpp"
#include "protocol/model/record_set.hpp"

namespace praetor::actors {

class instance_array {
public:
  /// Any thread.
  std::shared_ptr<const dns::service_entries>
  entries_of(const model::record_set_ptr& records);
  /// Nothing unless the array has this version of the records.
  std::optional<model::proximity> reach(const model::record_set_ptr& records,
                                        const model::instance_subset& subset,
                                        const dns::settings& rules);
  /// Frees an array that has not been used for many versions, because it
  /// retains their replaced records.
  void count_version();

private:
  void apply(const model::listed_record_ptr& before,
             const model::listed_record_ptr& after);

  std::mutex mutex_;
  model::record_set_ptr version_;
  std::size_t unused_versions_ = 0;
  model::subset_censuses zones_;
  std::shared_ptr<dns::service_entries> entries_;
  std::vector<model::listed_record_ptr> records_; // parallel to `entries_`
};

} // namespace praetor::actors
