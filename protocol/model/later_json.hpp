#pragma once

// Edits the `later_json` of catalog records.

#include "protocol/model/records.hpp"

namespace praetor::model {

/// Replaces a member of a compact JSON object, or removes it if `json` is
/// empty. An object without members is the empty string. Names must need no
/// escapes.
void set_later_member(std::string& object, std::string_view name,
                      std::string_view json);

/// Interval, Timeout, ExposedPort and PeerName of a check are stored with its
/// definition. The API shows them in the
/// check itself.
bool is_check_level_member(std::string_view name);

/// A zero value removes the field.
void set_check_timing(check& record, span interval, span timeout);
void set_exposed_port(check& record, int port);

/// Marks a failure that only an early probe, or gossip's refused connection,
/// has shown. It changes answers, but ends no session. The API hides the mark.
inline constexpr std::string_view unconfirmed_member = "Unconfirmed";
void set_unconfirmed(check& record, bool is_marked);
bool is_unconfirmed(const check& record);
/// Whether the check is critical without that mark.
bool has_confirmed_failure(const check& record);

} // namespace praetor::model
