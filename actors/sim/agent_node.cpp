#include "actors/sim/agent_node.hpp"

#include "actors/serving/rpc/server_client.hpp"

#include <caf/exit_reason.hpp>
#include <caf/send.hpp>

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
  auto made = std::make_shared<server_client_parts>();
  auto readers = made->readers = std::make_shared<shared_state>();
  made->time = &clock;
  made->carrier = carrier_.get();
  made->seed = chance_.next();
  made->saved = std::make_shared<saved_answers>(
      saved_answer_settings{config_.outage, id_, config_.datacenter});
  auto file = std::make_shared<answer_file>(
      made->saved,
      std::shared_ptr<storage::disk>(std::shared_ptr<void>(), &disk),
      config_.data_dir, [this] {
        return host_time{
            "boot", clock.now().time_since_epoch(), {}, clock.now()};
      });
  file->load();
  made->writer = spawn_answer_writer(net_.system(), std::move(file));
  cluster_ =
      io::spawn_on(net_.system(), nullptr, server_client, std::move(made));
  member_parts parts;
  parts.number = number_;
  parts.id = id_;
  parts.config = config_;
  parts.rules = &rules_;
  parts.net = &net_;
  parts.time = &clock;
  parts.disk = &disk;
  parts.kept = *std::move(kept);
  parts.core.cluster = cluster_;
  parts.core.readers = readers;
  parts.seed = chance_.next();
  member_ = std::make_unique<member>(std::move(parts));
  serving_parts with;
  with.time = &clock;
  with.cluster = cluster_;
  with.agent = member_->agent();
  rules_.on_start(number_, with, std::move(readers));
  return {};
}

void agent_node::crash(storage::simulated_disk::crash_options how) {
  PRAETOR_ASSERT(is_up());
  net_.stop(number_);
  member_->end();
  rules_.on_stop(number_);
  caf::anon_send_exit(cluster_, caf::exit_reason::kill);
  member_.reset();
  cluster_ = cluster_client_actor{};
  clock.clear();
  disk.crash(how);
}

} // namespace praetor::actors::sim
