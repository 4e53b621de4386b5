#include "protocol/agent/cluster_history.hpp"

#include <algorithm>

namespace praetor::agent {
namespace {

bool lists_server(const cluster_history& history,
                  const cluster_history::server& server) {
  return std::ranges::count(history.servers, server) > 0;
}

bool shares_server(const cluster_history& first,
                   const cluster_history& second) {
  return std::ranges::any_of(first.servers, [&](const auto& server) {
    return lists_server(second, server);
  });
}

// A recovery from a server that was behind loses the end of the log. A new
// cluster with the same node IDs has lost nearly all of it.
bool looks_recovered(const cluster_history& known,
                     const cluster_history& seen) {
  constexpr modify_index founding_index_max = 32;
  return shares_server(known, seen) &&
         seen.applied > std::max(founding_index_max, known.applied / 2);
}

// A restore rewrites the history on purpose. Otherwise, a record that is older
// than the known state must have been part of it.
bool contradicts(const cluster_history& known, const cluster_history& seen) {
  if (seen.is_restored || (!known.is_restored && looks_recovered(known, seen)))
    return false;
  if (known.is_restored || seen.applied < known.applied)
    return true;
  return known.servers.size() < cluster_history::servers_max &&
         std::ranges::any_of(seen.servers, [&](const auto& server) {
           return server.modified <= known.applied &&
                  !lists_server(known, server);
         });
}

} // namespace

void write_history(byte_writer& output, const cluster_history& history) {
  output.varint(history.applied);
  output.boolean(history.is_restored);
  output.boolean(history.is_confirmed);
  output.varint(history.servers.size());
  for (const auto& server : history.servers) {
    output.u64(server.identity);
    output.varint(server.modified);
  }
}

std::optional<cluster_history> read_history(byte_reader& input) {
  cluster_history history{input.varint(), input.boolean(), input.boolean()};
  auto count = input.varint();
  if (count > cluster_history::servers_max)
    return std::nullopt;
  for (; count > 0; --count)
    history.servers.push_back({input.u64(), input.varint()});
  return input.failed() ? std::nullopt : std::optional(std::move(history));
}

bool cluster_memory::has_other_log(const cluster_history& seen) const {
  constexpr auto identity = &cluster_history::server::identity;
  // Just after a restore, the catalog still lists the snapshot's servers.
  const bool has_new_servers =
      rejected_ ||
      (!known_.servers.empty() &&
       std::ranges::find_first_of(seen.servers, known_.servers, {}, identity,
                                  identity) == seen.servers.end());
  return seen.applied < known_.applied || (seen.is_restored && has_new_servers);
}

cluster_verdict cluster_memory::observe(const cluster_history& seen) {
  // The contradiction disappears when the new cluster overtakes the known one.
  const bool was_rejected = rejected_ && !seen.is_restored &&
                            !contradicts(*rejected_, seen) &&
                            shares_server(*rejected_, seen);
  const bool is_other = was_rejected || contradicts(known_, seen);
  if (is_other && rejects_others_ && !seen.is_confirmed) {
    rejected_ = seen;
    return cluster_verdict::rejected;
  }
  rejected_.reset();
  if (seen.is_restored || seen.is_confirmed ||
      (is_other && former_ && !contradicts(*former_, seen)))
    former_.reset();
  else if (is_other && !former_)
    former_ = known_;
  known_ = seen;
  return is_other ? cluster_verdict::replaced : cluster_verdict::same;
}

} // namespace praetor::agent
