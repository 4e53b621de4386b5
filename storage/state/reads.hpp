#pragma once

// Finds the records for queries of the catalog, as read_descriptor.cpp directs.

#include "storage/state/store.hpp"

namespace praetor::storage {

using record_finder = model::answer_records(const state&,
                                            const model::read_query&);

record_finder find_entries;
record_finder find_node;
record_finder find_nodes;
record_finder dump_entries;
record_finder find_coordinates;
record_finder list_nodes;
record_finder list_services;
record_finder find_service_checks;
record_finder find_state_checks;
record_finder find_session;
record_finder find_prepared;

/// Whether `find_entries` selects an instance by `?tag`.
bool has_requested_tags(const model::service& instance,
                        const model::read_query& query);
/// The same for `?node-meta` and `?passing`.
bool has_requested_state(const model::service_entry& entry,
                         const model::read_query& query);

} // namespace praetor::storage
