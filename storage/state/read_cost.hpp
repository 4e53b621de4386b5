#pragma once

// Tells before a read how long its answer takes to make: what takes long is not
// for a thread that others wait for.

#include "storage/state/store.hpp"

namespace praetor::storage {

/// So many records, or bytes of values, become an answer in about a
/// millisecond.
inline constexpr std::size_t quick_records_max = 128;
inline constexpr std::size_t quick_bytes_max = std::size_t{256} << 10;

/// Whether the query is about more than `factor` times that. Counts no further.
bool takes_long(const state& from, const model::read_query& query,
                std::size_t factor = 1);

struct read_budget {
  const state& from;
  const catalog_table& catalog; // the one that the query selects
  const model::read_query& query;
  std::size_t records;
  std::size_t bytes;
};

/// Whether a read exceeds its budget, by the kind of record that it visits.
namespace many {
using estimate = bool(const read_budget& read);
estimate never, always, keys, key_names, key_versions, changes, instances,
    proxies, ingress_gateways, nodes, on_node, checks, sessions, node_sessions,
    coordinates, in_catalog, prepared_queries, acl_records, entries,
    wildcard_matches, intentions, upstreams, exported_chains;
bool changes_after(const read_budget& read, modify_index after);
} // namespace many

} // namespace praetor::storage
