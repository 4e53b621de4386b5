#pragma once

// The answer to a request that restores earlier versions of keys.

#include "http/action.hpp"

namespace praetor::http {

rendered_ptr render_restore_failure(const error& failure);

/// What has changed, or would change: `then` has the keys that stay.
rendered_ptr render(const key_restore_action& asked, const model::kv_list& then,
                    const model::outcome& outcome);

} // namespace praetor::http
