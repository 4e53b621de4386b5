// Tells the messages of Raft apart, and says what is in them.

#include "actors/messages/interfaces.hpp"
#include "actors/sim/traffic.hpp"
#include "protocol/raft/messages.hpp"

#include <caf/type_erased_tuple.hpp>
#include <fmt/core.h>

namespace praetor::actors::sim {
namespace {

template <class Message>
const Message* only(const caf::type_erased_tuple& content) {
  return content.match_elements<Message>() ? &content.get_as<Message>(0)
                                           : nullptr;
}

} // namespace

traffic traffic_of(const caf::type_erased_tuple& content) {
  if (auto* one = only<raft::append_entries>(content))
    return one->entries.empty() ? traffic::heartbeat : traffic::append;
  if (only<raft::append_entries_reply>(content))
    return traffic::heartbeat;
  if (only<raft::request_vote>(content) ||
      only<raft::request_vote_reply>(content))
    return traffic::vote;
  if (only<raft::install_snapshot>(content) ||
      only<raft::install_snapshot_reply>(content))
    return traffic::snapshot;
  return traffic::forward;
}

std::string describe_message(const caf::type_erased_tuple& content) {
  if (auto* x = only<raft::append_entries>(content))
    return fmt::format("AppendEntries term={} after={} entries={} commit={}",
                       x->in_term.value, x->previous.index.value,
                       x->entries.size(), x->commit.value);
  if (auto* x = only<raft::append_entries_reply>(content))
    return fmt::format("reply term={} {}={}", x->in_term.value,
                       x->success ? "saved" : "lacks",
                       (x->success ? x->match : x->refused).value);
  if (auto* x = only<raft::request_vote>(content))
    return fmt::format("{} term={} last={}",
                       x->trial ? "PreVote" : "RequestVote", x->in_term.value,
                       x->last.index.value);
  if (auto* x = only<raft::request_vote_reply>(content))
    return fmt::format("{} term={}", x->granted ? "granted" : "denied",
                       x->in_term.value);
  if (auto* x = only<raft::install_snapshot>(content))
    return fmt::format("InstallSnapshot term={} last={} offset={}",
                       x->in_term.value, x->mark.last.index.value, x->offset);
  if (auto* x = only<raft::install_snapshot_reply>(content))
    return fmt::format("reply term={} offset={}", x->in_term.value, x->offset);
  if (auto* x = only<raft::timeout_now>(content))
    return fmt::format("TimeoutNow term={}", x->in_term.value);
  return {};
}

} // namespace praetor::actors::sim
