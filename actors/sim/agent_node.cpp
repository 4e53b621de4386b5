#include "actors/sim/agent_node.hpp"

namespace praetor::actors::sim {

agent_node::agent_node(network& net, std::size_t number, node_id id,
                       agent_config config, const member_settings& rules,
                       std::uint64_t seed)
    : clock(net.time(), std::chrono::hours(1), 0), net_(net), number_(number),
      id_(std::move(id)), config_(std::move(config)), rules_(rules),
      chance_(seed) {}

status agent_node::start() {
  PRAETOR_ASSERT(!is_up());
  if (rules_.injected.disk)
    rules_.injected.disk(disk);
  auto kept = read_kept(disk, config_.data_dir);
  if (!kept)
    return kept.failure();
  carrier_ = net_.start(number_);
  member_parts parts;
  parts.number = number_;
  parts.id = id_;
  parts.config = config_;
  parts.rules = &rules_;
  parts.net = &net_;
  parts.time = &clock;
  parts.disk = &disk;
  parts.kept = *std::move(kept);
  parts.carrier = carrier_.get();
  parts.wall = [this] {
    return day_one + clock.now().time_since_epoch().count();
  };
  parts.booted_at = booted_at_;
  parts.seed = chance_.next();
  member_ = std::make_unique<member>(std::move(parts));
  return {};
}

void agent_node::crash(storage::simulated_disk::crash_options how) {
  PRAETOR_ASSERT(is_up());
  net_.stop(number_);
  member_->end();
  clock.clear();
  disk.crash(how);
}

} // namespace praetor::actors::sim
