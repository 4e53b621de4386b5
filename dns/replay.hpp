#pragma once

// Answers a query from a server's earlier response to the same question.

#include "dns/answer.hpp"

namespace praetor::dns {

/// The same for all queries that can share a response; empty if it is
/// malformed.
std::string question_key(std::string_view query);

/// The most instances in a response to the query; 0 if only its size is
/// limited.
std::size_t sample_size(std::string_view query, transport via,
                        const settings& rules);

std::size_t answer_count(std::string_view response);

/// Adapts the response to the query's ID, spelling, options and size limit, and
/// shuffles the instances of a service. Empty if either is malformed.
std::string replay(std::string_view query, transport via, const settings& rules,
                   std::string_view response, prng& chance);

} // namespace praetor::dns
