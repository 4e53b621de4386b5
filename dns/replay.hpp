#pragma once

// Answers a query from a server's earlier response to the same question.

#include "dns/answer.hpp"

namespace praetor::dns {

/// The same for all queries that can share a response; empty if it is
/// malformed.
std::string question_key(std::string_view query);

bool has_answers(std::string_view response);

/// Adapts the response to the query's ID, spelling, options and size limit, and
/// shuffles the instances of a service. Empty if either is malformed.
std::string replay(std::string_view query, transport via, const settings& rules,
                   std::string_view response, prng& chance);

} // namespace praetor::dns
