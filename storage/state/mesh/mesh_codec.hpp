#pragma once

// The serialization of configuration entries, intentions and the mesh's CA, as
// records of a state's stream (FORMATS.md).

#include "storage/state/mesh/mesh_table.hpp"
#include "storage/state/store.hpp"

#include <functional>

namespace praetor::storage {

/// Visits (key, bytes) of every record, starting with the first key that is not
/// before `from`, until the visitor returns false. The key serves only to
/// continue.
using mesh_visitor =
    std::function<bool(const std::string& key, const std::string& bytes)>;
void each_mesh_record_from(const state& of, std::string_view from,
                           const mesh_visitor& visit);

/// Adds one of these records to a state that is being restored. `errc::corrupt`
/// for a record that no state can contain.
status restore_mesh_record(state& into, std::string_view bytes);

} // namespace praetor::storage
