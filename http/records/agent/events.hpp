#pragma once

// Responses of /v1/event/fire and /v1/event/list.

#include "http/records/agent/list_filter.hpp"
#include "http/rendered.hpp"
#include "protocol/model/user_event.hpp"

namespace praetor::http {

rendered_ptr render_user_event(const model::user_event& event, bool pretty);

/// Lists the events with this name, or all events if `name` is empty. Omits
/// those that the caller may not read; null rights mean that ACLs are disabled.
rendered_ptr render_user_events(const model::event_buffer& events,
                                const std::string& name, acl_list_filter acls,
                                bool pretty);

} // namespace praetor::http
