#pragma once

// The memory that each client makes an agent hold. The owner of a buffer keeps
// a `memory_charge` up to date, and the ledger evicts charges to stay within
// its limits. Any thread may use a ledger; each charge has one owner.

#include "protocol/base/fair/client_id.hpp"

#include <array>
#include <functional>
#include <memory>
#include <vector>

namespace praetor {

/// A client has a separate limit for each use, so that its downloads cannot
/// stop its health checks or its proxies.
enum class memory_use : std::uint8_t {
  request, ///< HTTP and DNS connections, and forwarded requests.
  stream,  ///< gRPC connections, xDS streams and their queries.
  probe,
  // The following cannot be evicted, so they need `memory_ledger::admits`.
  response, ///< Encoded, but not yet queued on a connection.
  registration,
};
inline constexpr std::size_t memory_uses = 5;

/// Ordinary connections, blocking queries and sidecars are smaller.
inline constexpr std::size_t large_charge_bytes = 128U << 10;

/// A client's own limit leaves it this many large requests or streams, so that
/// one huge response or gateway works where the agent has the memory for it.
inline constexpr std::size_t exempt_large_charges = 4;

/// Decides which of a client's connections is closed at the limit.
enum class connection_activity : std::uint8_t {
  opening, ///< Its first request has not arrived.
  idle,
  watching, ///< It has a blocking query, which its client can repeat.
  busy,
};

struct memory_limits {
  static constexpr std::size_t none = SIZE_MAX / 8;
  struct of_use {
    std::size_t client_bytes = none;
    std::size_t client_charges = none; // only for probes
    std::size_t total_bytes = none;    // only for uses without eviction
  };

  std::size_t total_bytes = none;
  std::array<of_use, memory_uses> uses{};
  std::size_t connections = none; // of all clients

  of_use& operator[](memory_use use) {
    return uses.at(static_cast<std::size_t>(use));
  }
};

/// Memory that several charges refer to. It counts once in the total, and once
/// for each client. It must outlive its use in a charge.
struct shared_block {
  const void* address = nullptr;
  std::size_t bytes = 0;
  bool operator==(const shared_block&) const = default;
};

struct memory_holding {
  client_id client{};
  std::size_t bytes = 0;
  std::vector<shared_block> shared = {};
  /// The client must read or send something before this memory is released.
  /// Each update then counts as progress.
  bool awaits_client = false;
  bool operator==(const memory_holding&) const = default;
};

class memory_ledger {
public:
  explicit memory_ledger(const memory_limits& limits = {});
  memory_ledger(const memory_ledger&) = delete;
  memory_ledger& operator=(const memory_ledger&) = delete;
  /// Its charges must have been destroyed.
  ~memory_ledger();

  /// Lower limits evict charges when the next one is updated.
  void set_limits(const memory_limits& limits);
  memory_limits limits() const;
  /// Called after each eviction and each failed admission, on any thread.
  void set_reporter(void (*report)(memory_use));
  /// Called instead for an eviction at the limit on connections.
  void set_connection_reporter(void (*report)());

  /// Whether the client may add bytes that cannot be evicted. Clients share the
  /// limit of the use as they share a `fair_quota`.
  bool admits(memory_use use, client_id client, std::size_t bytes);

  std::size_t held_by(client_id client) const;
  std::size_t total() const;
  /// Whether there are so many connections that their owners may soon matter.
  /// It takes no lock.
  bool has_many_connections() const;
  /// The evictions and failed admissions so far.
  std::uint64_t rejections() const;

private:
  friend class memory_charge;
  struct entry;
  struct books;

  std::unique_ptr<books> books_;
};

class memory_charge {
public:
  /// Asks the owner to release the memory. It is called at most once, on any
  /// thread, and possibly during `update` or just after the charge's end.
  using evictor = std::function<void()>;

  /// A charge without a ledger ignores updates.
  memory_charge();
  memory_charge(memory_ledger& ledger, memory_use use, evictor evict = {});
  memory_charge(memory_charge&&) noexcept;
  memory_charge& operator=(memory_charge&&) noexcept;
  ~memory_charge();

  /// Above the total limit, this evicts charges of the client that holds the
  /// most; above the client's limit, its own. The first to go has awaited the
  /// client longest. The newest large charge is next, and then the newest small
  /// one. Returns false if this charge is evicted, after which it counts as 0.
  bool update(memory_holding holding);
  bool is_evicted() const;

  /// Makes this the charge of a connection, from its next update on. Above the
  /// limit on connections, the client with the most loses an idle one, or else
  /// its newest blocking query, or else its oldest. This takes no lock.
  void set_activity(connection_activity activity);

private:
  std::unique_ptr<memory_ledger::entry> entry_;
};

} // namespace praetor
