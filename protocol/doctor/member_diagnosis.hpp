#pragma once

// The rules of `diagnose` for Raft's voters and the members of the LAN pool.

#include "protocol/doctor/diagnosis.hpp"

namespace praetor::health {

void judge_quorum(const cluster_facts& facts, std::vector<finding>& out);
void judge_members(const cluster_facts& facts, std::vector<finding>& out);
void judge_lost_servers(const cluster_facts& facts, std::vector<finding>& out);
void judge_node_names(const cluster_facts& facts, std::vector<finding>& out);

} // namespace praetor::health
