#pragma once

#include "protocol/doctor/diagnosis.hpp"

namespace praetor::health {

/// Merges each finding into the one about its probable cause, which gets the
/// worse of both levels.
void merge_consequences(const cluster_facts& facts,
                        std::vector<finding>& findings);

} // namespace praetor::health
