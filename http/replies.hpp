#pragma once

// The few shapes that answers have: an error text, a JSON body, nothing.

#include "http/rendered.hpp"
#include "protocol/base/result.hpp"

namespace praetor::http {

/// Consul's words for an error, as it shows every one: the bare text.
[[gnu::cold]] rendered_ptr error_reply(int status, std::string text);

/// No body and no Content-Type.
rendered_ptr empty_reply(int status);

/// JSON text that is complete but for the line feed of the pretty form.
rendered_ptr json_reply(std::string body, bool pretty, int status = 200);

rendered_ptr text_reply(std::string body, int status = 200);

/// Puts the prefix before an error's text by which clients know that another
/// server has told it; leaves ACL denials and all other answers alone.
void mark_remote(int status, std::string_view content_type, std::string& body);
/// The same for an answer that others may share.
rendered_ptr remote_error(const rendered_ptr& answer);

/// The status that an error of the node has on the wire.
int status_of(errc code);

/// The same answer with another index in its headers.
rendered_ptr with_index(const rendered_ptr& answer, modify_index index);

/// Adds the query headers of a failed read, which has no index and no leader.
rendered_ptr without_source(const rendered_ptr& failure);

} // namespace praetor::http
