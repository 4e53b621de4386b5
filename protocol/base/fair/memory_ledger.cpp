#include "protocol/base/fair/memory_ledger.hpp"

#include "protocol/base/fair/fair_quota.hpp"

#include <algorithm>
#include <atomic>
#include <map>
#include <mutex>
#include <set>
#include <utility>

namespace praetor {
namespace ledger_detail {

constexpr std::size_t evictable_uses = 3;

// A sum of bytes in which each shared block counts once.
class byte_sum {
public:
  std::size_t bytes() const { return bytes_; }

  void add(const memory_holding& holding) {
    bytes_ += holding.bytes;
    for (const auto& block : holding.shared)
      if (references_[{block.address, block.bytes}]++ == 0)
        bytes_ += block.bytes;
  }
  void remove(const memory_holding& holding) {
    bytes_ -= holding.bytes;
    for (const auto& block : holding.shared) {
      auto found = references_.find({block.address, block.bytes});
      if (--found->second > 0)
        continue;
      bytes_ -= block.bytes;
      references_.erase(found);
    }
  }

private:
  std::size_t bytes_ = 0;
  std::map<std::pair<const void*, std::size_t>, std::size_t> references_;
};

enum class eviction_tier : std::uint8_t { awaits_client, large, small };

eviction_tier tier_of(const memory_holding& holding) {
  auto bytes = holding.bytes;
  for (const auto& block : holding.shared)
    bytes += block.bytes;
  if (bytes < large_charge_bytes)
    return eviction_tier::small;
  return holding.awaits_client ? eviction_tier::awaits_client
                               : eviction_tier::large;
}

// The lowest is evicted first.
using eviction_rank = std::pair<eviction_tier, std::int64_t>;

} // namespace ledger_detail

using namespace ledger_detail;

struct memory_ledger::entry {
  entry(books& ledger, memory_use use, memory_charge::evictor evict)
      : ledger(&ledger), use(static_cast<std::size_t>(use)),
        evict(std::move(evict)) {}
  entry(const entry&) = delete;
  entry& operator=(const entry&) = delete;
  ~entry();

  bool is_small() const { return rank.first == eviction_tier::small; }

  books* ledger;
  std::size_t use;
  memory_charge::evictor evict;
  memory_holding holding; // only the charge's owner changes it
  std::int64_t first_update = 0;
  eviction_rank rank;
  bool is_booked = false;
  std::atomic<bool> is_evicted = false;
  bool is_connection = false;          // only the charge's owner uses it
  std::uint64_t connection_serial = 0; // 0: not counted as a connection
  std::atomic<connection_activity> activity = connection_activity::opening;
};

struct memory_ledger::books {
  struct subaccount {
    byte_sum sum;
    std::size_t small_bytes = 0;
    std::size_t large_charges = 0;
    std::map<eviction_rank, entry*> charges;
  };
  using account = std::array<subaccount, memory_uses>;
  struct client_connections {
    std::map<std::uint64_t, entry*> by_serial;
    std::uint64_t last_examined = 0; // by the search for an idle one
  };
  struct eviction {
    memory_use use;
    memory_charge::evictor evict;
    bool frees_connection = false;
  };
  using evictors = std::vector<eviction>;

  static std::size_t bytes_of(const account& owner, std::size_t uses) {
    std::size_t bytes = 0;
    for (std::size_t use = 0; use < uses; ++use)
      bytes += owner.at(use).sum.bytes();
    return bytes;
  }

  void book(entry& charge) {
    const auto client = charge.holding.client;
    auto& owner = accounts[client];
    by_size.erase({bytes_of(owner, evictable_uses), client});
    auto& part = owner.at(charge.use);
    part.sum.add(charge.holding);
    totals.at(charge.use).sum.add(charge.holding);
    part.charges.emplace(charge.rank, &charge);
    if (charge.is_small())
      part.small_bytes += charge.holding.bytes;
    else
      ++part.large_charges;
    by_size.emplace(bytes_of(owner, evictable_uses), client);
    charge.is_booked = true;
  }

  void unbook(entry& charge) {
    if (!std::exchange(charge.is_booked, false))
      return;
    const auto client = charge.holding.client;
    auto& owner = accounts.at(client);
    by_size.erase({bytes_of(owner, evictable_uses), client});
    auto& part = owner.at(charge.use);
    part.sum.remove(charge.holding);
    totals.at(charge.use).sum.remove(charge.holding);
    part.charges.erase(charge.rank);
    if (charge.is_small())
      part.small_bytes -= charge.holding.bytes;
    else
      --part.large_charges;
    if (std::ranges::all_of(owner, [](auto& x) { return x.charges.empty(); }))
      accounts.erase(client);
    else
      by_size.emplace(bytes_of(owner, evictable_uses), client);
  }

  void add_connection(entry& charge) {
    const auto client = charge.holding.client;
    auto& own = connections[client].by_serial;
    by_connections.erase({own.size(), client});
    charge.connection_serial = ++last_serial;
    own.emplace(charge.connection_serial, &charge);
    by_connections.emplace(own.size(), client);
    has_many_connections = ++connection_count > limits.connections / 8;
  }

  void remove_connection(entry& charge) {
    if (charge.connection_serial == 0)
      return;
    const auto client = charge.holding.client;
    auto& own = connections.at(client).by_serial;
    by_connections.erase({own.size(), client});
    own.erase(std::exchange(charge.connection_serial, 0));
    if (own.empty())
      connections.erase(client);
    else
      by_connections.emplace(own.size(), client);
    has_many_connections = --connection_count > limits.connections / 8;
  }

  // A recent connection may belong to any client until its request has arrived.
  bool is_idle(const entry& connection) const {
    const connection_activity activity = connection.activity;
    return activity == connection_activity::idle ||
           (activity == connection_activity::opening &&
            last_serial - connection.connection_serial >
                limits.connections / 2);
  }

  // The search holds the lock, so it is bounded, and the next one continues it.
  entry& least_needed(client_connections& own) const {
    constexpr std::size_t examined_max = 256;
    const auto examined = std::min(own.by_serial.size(), examined_max);
    auto next = own.by_serial.upper_bound(own.last_examined);
    for (std::size_t i = 0; i < examined; ++i, ++next) {
      if (next == own.by_serial.end())
        next = own.by_serial.begin();
      own.last_examined = next->first;
      if (is_idle(*next->second))
        return *next->second;
    }
    auto newest = own.by_serial.rbegin();
    for (std::size_t i = 0; i < examined; ++i, ++newest)
      if (newest->second->activity == connection_activity::watching)
        return *newest->second;
    return *own.by_serial.begin()->second;
  }

  eviction evict(entry& victim) {
    unbook(victim);
    remove_connection(victim);
    victim.is_evicted = true;
    return {static_cast<memory_use>(victim.use), std::move(victim.evict)};
  }

  void evict_first(const subaccount& part, evictors& evicted) {
    evicted.push_back(evict(*part.charges.begin()->second));
  }

  void count_rejection(memory_use use) {
    ++rejections;
    if (auto* reporter = report.load())
      reporter(use);
  }

  bool exceeds_own_limit(client_id client, std::size_t use) const {
    auto owner = accounts.find(client);
    if (owner == accounts.end() || use >= evictable_uses)
      return false;
    const auto& part = owner->second.at(use);
    const auto& limit = limits.uses.at(use);
    auto bytes = part.sum.bytes();
    if (static_cast<memory_use>(use) == memory_use::probe)
      return part.charges.size() > 1 &&
             (bytes > limit.client_bytes ||
              part.charges.size() > limit.client_charges);
    // A whole fleet may share one token for its blocking queries.
    if (static_cast<memory_use>(use) == memory_use::request)
      bytes -= part.small_bytes;
    return bytes > limit.client_bytes &&
           part.large_charges > exempt_large_charges;
  }

  // What cannot be evicted displaces at most half of the rest.
  bool exceeds_total_limit() const {
    auto evictable = bytes_of(totals, evictable_uses);
    auto fixed = bytes_of(totals, memory_uses) - evictable;
    return evictable + std::min(fixed, limits.total_bytes / 2) >
           limits.total_bytes;
  }

  evictors update(entry& charge, memory_holding holding) {
    const std::scoped_lock lock(mutex);
    if (charge.is_evicted)
      return {};
    unbook(charge);
    if (holding.client != charge.holding.client)
      remove_connection(charge);
    // A response above the total limit exists already, and may as well be sent.
    for (auto& block : holding.shared)
      block.bytes = std::min(block.bytes, limits.total_bytes / 3 * 2);
    charge.holding = std::move(holding);
    ++updates;
    if (charge.first_update == 0)
      charge.first_update = updates;
    auto tier = tier_of(charge.holding);
    charge.rank = {tier, tier == eviction_tier::awaits_client
                             ? updates
                             : -charge.first_update};
    book(charge);
    if (charge.is_connection && charge.connection_serial == 0)
      add_connection(charge);
    evictors evicted;
    while (connection_count > limits.connections) {
      auto& largest = connections.at(by_connections.rbegin()->second);
      evicted.emplace_back(evict(least_needed(largest))).frees_connection =
          true;
    }
    while (exceeds_own_limit(charge.holding.client, charge.use))
      evict_first(accounts.at(charge.holding.client).at(charge.use), evicted);
    while (exceeds_total_limit()) {
      auto& largest = accounts.at(by_size.rbegin()->second);
      evict_first(*std::ranges::max_element(
                      largest.begin(), largest.begin() + evictable_uses, {},
                      [](auto& part) { return part.sum.bytes(); }),
                  evicted);
    }
    return evicted;
  }

  std::atomic<std::uint64_t> rejections = 0;
  std::atomic<void (*)(memory_use)> report = nullptr;
  std::atomic<void (*)()> report_connection = nullptr;
  std::atomic<bool> has_many_connections = false;
  std::mutex mutex; // guards what follows, and the entries
  memory_limits limits;
  std::map<client_id, account> accounts;
  std::set<std::pair<std::size_t, client_id>> by_size; // of evictable bytes
  account totals;                                      // only the sums
  std::int64_t updates = 0;
  std::map<client_id, client_connections> connections;
  std::set<std::pair<std::size_t, client_id>> by_connections;
  std::size_t connection_count = 0;
  std::uint64_t last_serial = 0;
};

memory_ledger::entry::~entry() {
  const std::scoped_lock lock(ledger->mutex);
  ledger->unbook(*this);
  ledger->remove_connection(*this);
}

memory_ledger::memory_ledger(const memory_limits& limits)
    : books_(std::make_unique<books>()) {
  books_->limits = limits;
}

memory_ledger::~memory_ledger() {
  PRAETOR_ASSERT(books_->accounts.empty());
}

void memory_ledger::set_limits(const memory_limits& limits) {
  const std::scoped_lock lock(books_->mutex);
  books_->limits = limits;
}

memory_limits memory_ledger::limits() const {
  const std::scoped_lock lock(books_->mutex);
  return books_->limits;
}

void memory_ledger::set_reporter(void (*report)(memory_use)) {
  books_->report = report;
}

void memory_ledger::set_connection_reporter(void (*report)()) {
  books_->report_connection = report;
}

bool memory_ledger::has_many_connections() const {
  return books_->has_many_connections;
}

bool memory_ledger::admits(memory_use use, client_id client,
                           std::size_t bytes) {
  std::unique_lock lock(books_->mutex);
  const auto index = static_cast<std::size_t>(use);
  const auto& limit = books_->limits[use];
  auto owner = books_->accounts.find(client);
  auto held =
      owner == books_->accounts.end() ? 0 : owner->second.at(index).sum.bytes();
  const bool fits =
      held + bytes <= limit.client_bytes &&
      fits_fair_share({.limit = limit.total_bytes,
                       .total = books_->totals.at(index).sum.bytes(),
                       .held = held,
                       .cost = bytes});
  lock.unlock();
  if (!fits)
    books_->count_rejection(use);
  return fits;
}

std::size_t memory_ledger::held_by(client_id client) const {
  const std::scoped_lock lock(books_->mutex);
  auto owner = books_->accounts.find(client);
  return owner == books_->accounts.end()
             ? 0
             : books::bytes_of(owner->second, memory_uses);
}

std::size_t memory_ledger::total() const {
  const std::scoped_lock lock(books_->mutex);
  return books::bytes_of(books_->totals, memory_uses);
}

std::uint64_t memory_ledger::rejections() const {
  return books_->rejections;
}

memory_charge::memory_charge() = default;
memory_charge::memory_charge(memory_charge&&) noexcept = default;
memory_charge& memory_charge::operator=(memory_charge&&) noexcept = default;
memory_charge::~memory_charge() = default;

memory_charge::memory_charge(memory_ledger& ledger, memory_use use,
                             evictor evict)
    : entry_(std::make_unique<memory_ledger::entry>(*ledger.books_, use,
                                                    std::move(evict))) {
  PRAETOR_ASSERT((entry_->use < evictable_uses) == (entry_->evict != nullptr));
}

bool memory_charge::update(memory_holding holding) {
  if (entry_ && (holding.awaits_client || holding != entry_->holding))
    for (auto& [use, evict, frees_connection] :
         entry_->ledger->update(*entry_, std::move(holding))) {
      evict();
      if (!frees_connection)
        entry_->ledger->count_rejection(use);
      else if (auto* report = entry_->ledger->report_connection.load())
        report();
    }
  return !is_evicted();
}

void memory_charge::set_activity(connection_activity activity) {
  if (!entry_)
    return;
  entry_->is_connection = true;
  entry_->activity.store(activity, std::memory_order_relaxed);
}

bool memory_charge::is_evicted() const {
  return entry_ && entry_->is_evicted;
}

} // namespace praetor
