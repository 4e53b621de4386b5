#pragma once

// Where any thread records the outcomes of requests and probes, until the
// health monitor collects them. Counting a request takes no lock.

#include "protocol/doctor/request_window.hpp"

#include <atomic>
#include <memory>

namespace praetor::actors::symptoms {

using channel = health::request_channel;
using outcome = health::request_outcome;

/// Returns whether the caller should also pass a sample to `describe`.
bool count(channel via, outcome result);
void describe(health::request_sample sample);
/// Does both, for callers whose texts cost nothing.
void count(channel via, outcome result, std::string_view cause,
           std::string_view client);

struct release_pending {
  void operator()(std::atomic<std::uint32_t>* count) const {
    count->fetch_sub(1, std::memory_order_relaxed);
  }
};
using pending_request =
    std::unique_ptr<std::atomic<std::uint32_t>, release_pending>;

/// A request that hangs has no outcome. It counts as failed if the result of
/// this call still exists after `hung_seconds`, and then about once a minute.
pending_request expect_response(channel via, instant now);
inline constexpr std::int64_t hung_seconds = 8; // more than rpc_hold_timeout

enum class lookup_kind : std::uint8_t { name, key };

/// Returns whether this lookup has no result, but had one in the last hour, or
/// for a key in the last five minutes. Its hash may displace another, which is
/// then forgotten.
bool has_vanished(lookup_kind kind, std::uint64_t hash, bool has_result,
                  instant now);
/// Returns whether the latest lookup of this name found that it had vanished.
bool is_still_missing(std::uint64_t hash, instant now);

using waiting_lookup = std::shared_ptr<const health::request_sample>;
/// A blocking query for a vanished name has no outcome for minutes. While any
/// result of this call exists, one empty lookup is counted every second.
waiting_lookup expect_name(health::request_sample sample);

void note_link(const std::string& peer, health::link_fault fault);
/// DeregisterCriticalServiceAfter has removed this instance.
void note_expired_instance(const std::string& id);

struct collection {
  health::request_tally requests;
  std::vector<health::link_sample> links;
  std::vector<std::string> expired_instances;
};

/// Returns what was recorded since the previous call.
/// `now` is of the same clock as in `expect_response`.
collection collect(instant now);

} // namespace praetor::actors::symptoms
