#pragma once

// The findings that depend on what the queried agent can see of the others.

#include "protocol/doctor/diagnosis.hpp"

namespace praetor::health {

finding explain_missing_leader(const cluster_facts& facts);
/// Adds the agents' own problems, except those that `out` already describes.
void judge_reports(const cluster_facts& facts, std::vector<finding>& out);
/// Adds what could not be examined.
void judge_coverage(const cluster_facts& facts, std::vector<finding>& out);

/// A problem of the queried agent that makes all other findings misleading.
std::optional<finding> find_overriding_problem(const cluster_facts& facts);

} // namespace praetor::health
