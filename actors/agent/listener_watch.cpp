#include "actors/agent/listener_watch.hpp"

#include "actors/base/log_line.hpp"

namespace praetor::actors {
namespace {

constexpr job_kind early_probes_job{
    .name = "early-probes",
    .problem = "Failed to list the listening sockets",
    .advice = "Checks notice a crash only at their interval. Allow the agent "
              "AF_NETLINK sockets and load the kernel module tcp_diag, or set "
              "check_early_probes = false.",
    .grace = {}};

constexpr span listener_retry = std::chrono::seconds(10);
constexpr int extra_reads_max = 2; // between two polls

} // namespace

bool listener_watch::watch(watcher id, const health::tcp_addresses& targets,
                           callback on_change) {
  health::tcp_addresses local;
  for (const auto& target : targets)
    if (auto host = source_->local_address(target))
      local.push_back({*host, target.port});
  if (local.empty()) {
    unwatch(id);
    return false;
  }
  callbacks_[id] = std::move(on_change);
  if (!is_polling_)
    poll();
  // The last list may be older than the process, which could crash unseen.
  if (!table_.watch(id, local) && !has_failed_ &&
      extra_reads_ < extra_reads_max) {
    ++extra_reads_;
    table_.unwatch(id);
    read_listeners();
  }
  return table_.watch(id, std::move(local));
}

void listener_watch::unwatch(watcher id) {
  table_.unwatch(id);
  callbacks_.erase(id);
}

void listener_watch::poll() {
  is_polling_ = !callbacks_.empty();
  extra_reads_ = 0;
  read_listeners();
  if (is_polling_)
    schedule_(has_failed_ ? listener_retry : table_.next_poll());
}

void listener_watch::read_listeners() {
  auto list = is_polling_ ? source_->list() : praetor::io::listener_list();
  if (!list) {
    if (!std::exchange(has_failed_, true))
      log::warn("agent: failed to list the listening sockets: {}. {}",
                list.failure().text, early_probes_job.advice);
    jobs_->fail(early_probes_job, list.failure().text);
    return;
  }
  if (std::exchange(has_failed_, false))
    jobs_->forget(early_probes_job);
  for (const auto& [id, is_listening] :
       table_.update(std::move(list->listeners), list->cost))
    callbacks_.at(id)(is_listening);
}

} // namespace praetor::actors
