#pragma once

// The body of a config entry in the log and in snapshots. It has a positional
// section, whose layout is fixed, and a JSON section with the fields that
// `named_field` describes. The JSON mirrors the objects and lists that lead to
// those fields. The kinds after `exported_services` are stored entirely as
// JSON.

#include "protocol/model/archive.hpp"
#include "protocol/model/mesh/config_entry.hpp"

namespace praetor::model {

void body_fields(archive::writer& output, const entry_body& body);
/// Ignores JSON that does not fit the model, because stored logs have such
/// entries and must replay to the same state.
void body_fields(archive::reader& input, entry_body& body);

/// The body with only the fields of the positional section.
entry_body without_named_fields(const entry_body& body);

} // namespace praetor::model
