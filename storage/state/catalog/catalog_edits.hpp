#pragma once

// The catalog records that one command has written or removed. Comparing two
// copies of the trees gives the same result, but while the older copy exists,
// each command has to copy the paths that it changes.

#include "protocol/model/records.hpp"

#include <algorithm>
#include <utility>

namespace praetor::storage {

template <class Record>
class record_edits {
public:
  using record_ptr = std::shared_ptr<const Record>;
  /// A version is null if the record does not exist.
  struct edit {
    std::string key;
    record_ptr before;
    record_ptr after;
  };

  void add(edit step) { edits_.push_back(std::move(step)); }

  /// Leaves the net change of each record, in key order. The history and the
  /// floors depend on that order, so it must never change.
  void merge() {
    if (!std::ranges::is_sorted(edits_, {}, &edit::key))
      std::ranges::stable_sort(edits_, {}, &edit::key);
    for (std::size_t i = 1; i < edits_.size(); ++i)
      if (auto& earlier = edits_[i - 1]; earlier.key == edits_[i].key)
        edits_[i].before = std::exchange(earlier.before, earlier.after);
    std::erase_if(edits_,
                  [](const edit& step) { return step.before == step.after; });
  }

  auto begin() const { return edits_.begin(); }
  auto end() const { return edits_.end(); }

private:
  std::vector<edit> edits_;
};

struct catalog_edits {
  record_edits<model::node> nodes;
  record_edits<model::service> services;
  record_edits<model::check> checks;
  record_edits<model::session> sessions;
};

} // namespace praetor::storage
