#pragma once

// What the journal tells of changes.

#include "http/json/write.hpp"
#include "protocol/model/change.hpp"

namespace praetor::http {

/// One change, with both versions of its record. Secrets are left out, and long
/// output of checks is cut.
void write(json_writer& json, const model::change& one,
           const model::change_answer& found);

/// The names of what a difference lacks, for the member `Removed`.
void write_removed(json_writer& json, const model::read_answer& answer);

/// The type of server-sent events (HTML, section 9.2).
inline constexpr const char* event_stream = "text/event-stream";

/// The changes as such events. Their ids are indexes: `index` is the one to go
/// on from after the last.
std::string events_of(const model::change_answer& found, modify_index index);

/// An event in place of changes, after which the stream ends.
std::string error_event(std::string_view why);

/// The text of the error if changes were asked for that are no longer known;
/// empty: they are.
std::string journal_fault(const model::change_answer& found);

} // namespace praetor::http
