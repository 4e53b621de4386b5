#include "actors/gossip/prober_log.hpp"

namespace praetor::actors {

// "serf: ..." and "memberlist: ..." name the part of Consul with that message.
void log_gossip_line(const gossip_prober_state& state, log::level level,
                     const std::string& text) {
  auto part = text.starts_with("serf:") ? "serf" : "memberlist";
  log::write(level, "{}.{}.{}: {}", state.log_name, part, state.pool, text);
}

log::level log_level_of(gossip::note::level how) {
  switch (how) {
  case gossip::note::level::debug:
    return log::level::debug;
  case gossip::note::level::info:
    return log::level::info;
  case gossip::note::level::warning:
    return log::level::warn;
  case gossip::note::level::error:
    return log::level::error;
  }
  return log::level::info;
}

void log_member_change(const gossip_prober_state& state,
                       const gossip::member_change& news) {
  const char* what = nullptr;
  switch (news.what) {
  case gossip::change::joined:
    what = "EventMemberJoin";
    break;
  case gossip::change::updated:
    what = "EventMemberUpdate";
    break;
  case gossip::change::leaving:
    return;
  case gossip::change::left:
    what = "EventMemberLeave";
    break;
  case gossip::change::failed:
    what = "EventMemberFailed";
    break;
  case gossip::change::reaped:
    what = "EventMemberReap";
    break;
  }
  log_gossip_line(
      state, log::level::info,
      fmt::format("serf: {}: {} {}", what, news.who.name, news.who.at.host));
}

} // namespace praetor::actors
