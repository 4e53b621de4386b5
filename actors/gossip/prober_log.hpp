#pragma once

#include "actors/base/log_line.hpp"
#include "actors/gossip/prober.hpp"

namespace praetor::actors {

log::level log_level_of(gossip::note::level how);
void log_gossip_line(const gossip_prober_state& state, log::level level,
                     const std::string& text);
void log_member_change(const gossip_prober_state& state,
                       const gossip::member_change& news);

} // namespace praetor::actors
