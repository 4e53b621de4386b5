#pragma once

// Answers a query from a server's earlier response to the same question.

#include "dns/answer.hpp"
#include "dns/message.hpp"

namespace praetor::dns {

inline constexpr std::uint16_t refresh_udp_size = 4096;

/// The same for all queries that can share a response.
std::string question_key(const query_message& question);
/// A query with that key, which accepts a response of `refresh_udp_size`.
std::string query_for_key(std::string_view key);

/// The most instances in a response to the query; 0 if only its size is
/// limited.
std::size_t sample_size(std::string_view query, transport via,
                        const settings& rules);

std::size_t answer_count(std::string_view response);
bool is_name_error(std::string_view response);
bool has_alias(std::string_view response);
/// Whether two responses have the same result and answers, in any order.
/// `earlier` may have more if the other `is_sample`.
bool has_answers_of(std::string_view earlier, std::string_view response,
                    bool is_sample);

/// Adapts the response to the query's ID, spelling, options and size limit, and
/// shuffles the instances of a service. The record with the bytes
/// `first_address` comes first. Empty if either is malformed.
std::string replay(std::string_view query, transport via, const settings& rules,
                   std::string_view response, prng& chance,
                   std::string_view first_address = {});

} // namespace praetor::dns
