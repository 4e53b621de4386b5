#pragma once

// The tokens that clients have set, on disk as Consul keeps them: an object of
// JSON in `acl-tokens.json`. Readable by nobody else.

#include "actors/acl/access.hpp"
#include "actors/messages/published_state.hpp"

namespace praetor::actors {

/// Those of the configuration, and in their place those that were kept, unless
/// their setting has got another value since.
own_tokens first_tokens(const agent_config& config);

/// Durably saves a token that was set through the API, if persistence is on.
status persist_token(const agent_config& config, std::string own_tokens::*slot,
                     const std::string& secret);

/// Deletes the persisted tokens that a changed setting has replaced, so that
/// they do not return with the former setting.
void drop_replaced_tokens(const agent_config& config);

/// Replaces the tokens whose setting has changed. A persisted token outlasts
/// the removal of its setting.
own_tokens reload_tokens(own_tokens active, const agent_config& previous,
                         const agent_config& current);

/// Reads the index that an operator has written into `acl-bootstrap-reset`, to
/// get a first token once more; 0: none. The file goes when it is the right
/// one.
std::function<modify_index()>
bootstrap_reset_of(const agent_config& config,
                   std::shared_ptr<const published_state> readers);

} // namespace praetor::actors
