#include "actors/base/symptoms.hpp"

#include <atomic>
#include <list>
#include <mutex>
#include <utility>

namespace praetor::actors::symptoms {
namespace {

constexpr auto relaxed = std::memory_order_relaxed;
// For each thread, channel and outcome, between two collections.
constexpr std::uint64_t samples_max = 8;
constexpr std::int64_t pending_slots = 64;
constexpr std::size_t awaited_names_max = 16;
constexpr std::uint64_t name_memory_seconds = 3600;
// Most keys are deleted on purpose, and polling for an absent key is common.
constexpr std::uint64_t key_memory_seconds = 300;
// The keys of locks and queues are often absent for a moment.
constexpr std::uint64_t key_grace_seconds = 5;
constexpr std::uint64_t missing_bit = 1ULL << 63U;

struct counter {
  std::atomic<std::uint64_t> total{0}; // only its thread writes it
  std::atomic<std::uint64_t> collected{0};
};

struct alignas(64) thread_counters {
  health::outcome_table<counter> table;
  /// Requests without a response, by channel and the second of their arrival.
  std::array<std::array<std::atomic<std::uint32_t>, pending_slots>,
             health::request_channels>
      pending{};
};

struct registry {
  std::mutex mutex;
  std::list<thread_counters> threads;
  collection pending;
  std::map<std::string, waiting_lookup::weak_type> awaited_names;
  std::int64_t next_hung_second = 0;
};

registry& shared() {
  static auto& instance = *new registry; // threads may outlive main
  return instance;
}

thread_counters& own_counters() {
  static thread_local thread_counters* own = nullptr;
  if (own == nullptr) [[unlikely]] {
    const std::scoped_lock lock(shared().mutex);
    own = &shared().threads.emplace_back();
  }
  return *own;
}

void count_hung_requests(std::int64_t second, health::request_tally& tally) {
  for (auto& thread : shared().threads)
    for (std::size_t via = 0; via < health::request_channels; ++via)
      if (auto hung =
              thread.pending[via][second % pending_slots].load(relaxed)) {
        tally.counts[via][static_cast<std::size_t>(outcome::failed)] += hung;
        tally.samples.push_back({static_cast<channel>(via), outcome::failed,
                                 "no response within " +
                                     std::to_string(hung_seconds) +
                                     " seconds"});
      }
}

// All names count as one request, so that they do not dilute other shares.
void count_awaited_names(health::request_tally& tally) {
  auto& names = shared().awaited_names;
  std::erase_if(names, [](const auto& name) { return name.second.expired(); });
  for (const auto& [name, waiting] : names)
    if (const auto sample = waiting.lock())
      tally.samples.push_back(*sample);
  if (!names.empty())
    ++tally.counts[static_cast<std::size_t>(channel::http)]
                  [static_cast<std::size_t>(outcome::vanished)];
}

// Has the stamp of the latest result, and `missing_bit` after an empty one.
std::atomic<std::uint64_t>& lookup_slot(lookup_kind kind, std::uint64_t hash) {
  constexpr std::size_t slots = 4096;
  // Two tables, because the many keys would displace all names.
  static std::array<std::array<std::atomic<std::uint64_t>, slots>, 2> tables{};
  return tables[static_cast<std::size_t>(kind)][hash % slots];
}

// The high bits of the hash, and the second.
std::uint64_t lookup_stamp(std::uint64_t hash, instant now) {
  constexpr std::uint64_t time_mask = UINT32_MAX;
  const auto second = static_cast<std::uint64_t>(now.time_since_epoch() /
                                                 std::chrono::seconds(1));
  return (hash & ~(time_mask | missing_bit)) | (second & time_mask);
}

} // namespace

pending_request expect_response(channel via, instant now) {
  const auto second = now.time_since_epoch() / std::chrono::seconds(1);
  auto& slot =
      own_counters()
          .pending[static_cast<std::size_t>(via)][second % pending_slots];
  slot.fetch_add(1, relaxed);
  return pending_request(&slot);
}

bool count(channel via, outcome result) {
  auto& cell = own_counters().table[static_cast<std::size_t>(via)]
                                   [static_cast<std::size_t>(result)];
  const auto total = cell.total.load(relaxed) + 1;
  cell.total.store(total, relaxed);
  return result != outcome::ok &&
         total - cell.collected.load(relaxed) <= samples_max;
}

void describe(health::request_sample sample) {
  const std::scoped_lock lock(shared().mutex);
  shared().pending.requests.samples.push_back(std::move(sample));
}

void count(channel via, outcome result, std::string_view cause,
           std::string_view client) {
  if (count(via, result))
    describe(
        {via, result, health::generalize_error(cause), std::string(client)});
}

bool has_vanished(lookup_kind kind, std::uint64_t hash, bool has_result,
                  instant now) {
  auto& slot = lookup_slot(kind, hash);
  const auto current = lookup_stamp(hash, now);
  auto stored = slot.load(relaxed);
  if (has_result && stored != current)
    slot.store(current, relaxed);
  if (has_result || stored == 0)
    return false;
  const auto age = current - (stored & ~missing_bit);
  if (kind == lookup_kind::key)
    return age >= key_grace_seconds && age <= key_memory_seconds;
  if (age > name_memory_seconds)
    return false;
  if ((stored & missing_bit) == 0)
    slot.compare_exchange_strong(stored, stored | missing_bit, relaxed);
  return true;
}

bool is_still_missing(std::uint64_t hash, instant now) {
  const auto stored = lookup_slot(lookup_kind::name, hash).load(relaxed);
  return (stored & missing_bit) != 0 &&
         has_vanished(lookup_kind::name, hash, false, now);
}

waiting_lookup expect_name(health::request_sample sample) {
  const std::scoped_lock lock(shared().mutex);
  auto& names = shared().awaited_names;
  if (names.size() >= awaited_names_max && !names.contains(sample.cause))
    return nullptr;
  auto& entry = names[sample.cause];
  auto waiting = entry.lock();
  if (!waiting) {
    waiting = std::make_shared<health::request_sample>(std::move(sample));
    entry = waiting;
  }
  return waiting;
}

void note_link(const std::string& peer, health::link_fault fault) {
  const std::scoped_lock lock(shared().mutex);
  if (auto& links = shared().pending.links;
      links.size() < health::observations_max)
    links.push_back({peer, fault});
}

void note_expired_instance(const std::string& id) {
  const std::scoped_lock lock(shared().mutex);
  if (auto& ids = shared().pending.expired_instances;
      ids.size() < health::observations_max)
    ids.push_back(id);
}

collection collect(instant now) {
  const std::scoped_lock lock(shared().mutex);
  auto all = std::exchange(shared().pending, {});
  for (auto& thread : shared().threads)
    for (std::size_t via = 0; via < health::request_channels; ++via)
      for (std::size_t kind = 0; kind < health::request_outcomes; ++kind) {
        auto& cell = thread.table[via][kind];
        const auto total = cell.total.load(relaxed);
        all.requests.counts[via][kind] +=
            total - cell.collected.exchange(total, relaxed);
      }
  const auto end =
      now.time_since_epoch() / std::chrono::seconds(1) - hung_seconds;
  auto& next = shared().next_hung_second;
  if (next < end)
    count_awaited_names(all.requests);
  for (next = std::max(next, end - pending_slots / 2); next < end; ++next)
    count_hung_requests(next, all.requests);
  return all;
}

} // namespace praetor::actors::symptoms
