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

} // namespace praetor::storage
