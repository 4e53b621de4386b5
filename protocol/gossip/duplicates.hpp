#pragma once

// Texts about a second agent with the node name or node ID of a member.

#include <string_view>

namespace praetor::gossip {

inline constexpr const char* duplicate_remedy =
    "If the agent has moved, it joins once its old address is found silent. "
    "If both hosts are running, stop one, or give the copy a unique node_name "
    "and node_id and an empty data_dir";

/// Whether a join failed because the node name is in use. An agent that has
/// changed its address fails this way until the old address is found silent.
bool is_name_in_use(std::string_view join_failure);
/// Whether a join failed because the node name or the node ID is in use.
bool is_identity_in_use(std::string_view join_failure);

} // namespace praetor::gossip
