#pragma once

// How a list of records travels from a server to an agent; see FORMATS.md.

#include "storage/state/views/record_list.hpp"

#include <unordered_map>

namespace praetor::storage {

/// The first eight bytes of the BLAKE2b digest.
std::uint64_t short_hash(std::string_view bytes);

/// Encodes and hashes the value.
model::listed_record_ptr make_listed_record(std::string key,
                                            model::listed_value value);

/// The records that differ from `base`; all of them if that is null.
std::string make_patch(const record_list* base, const record_list& target);

/// The hashes of all records, for a server that does not know their version.
std::string make_inventory(const model::record_set& list);
std::string make_patch_for_inventory(std::string_view inventory,
                                     const record_list& target);

/// The lists that an agent holds. They share each version of a record, whatever
/// query or token has fetched it.
class record_pool {
public:
  /// Fails with `errc::conflict` if the patch is for another base, and with
  /// `errc::corrupt` if it is malformed. Returns `base` if nothing has changed.
  result<model::record_set_ptr> apply(const model::record_set_ptr& base,
                                      std::string_view patch) const;
  /// A view now holds `next` instead of `previous`. Either may be null.
  void replace(const model::record_set_ptr& previous,
               const model::record_set_ptr& next);
  std::size_t weight() const { return weight_; }

private:
  template <class Pointer>
  struct counted {
    Pointer item;
    std::size_t views = 0;
  };

  std::map<model::list_identity, counted<model::record_set_ptr>> lists_;
  std::unordered_map<std::uint64_t, counted<model::listed_record_ptr>> records_;
  std::size_t weight_ = 0;
};

} // namespace praetor::storage
