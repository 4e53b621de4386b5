#include "actors/serving/clients/usage.hpp"

#include "actors/base/client_memory.hpp"
#include "actors/runtime/turn.hpp"

#include <algorithm>
#include <set>

namespace praetor::actors {
namespace {

// A row takes about 500 bytes once it is used.
constexpr std::size_t server_usage_rows = 2048;
constexpr std::size_t agent_usage_rows = 128;

// A client has a row in each table, but its memory must count only once.
void add_held_memory(std::vector<usage_row>& rows) {
  std::set<client_id> seen;
  for (auto& row : rows)
    if (seen.insert(row.client).second)
      row.memory_bytes = client_memory().held_by(row.client);
}

} // namespace

void loop_usage::insert(client_id client, const usage_label& label) {
  const std::scoped_lock lock(mutex_);
  table_.insert(client, label);
}

void loop_usage::add_busy(span time, instant now) {
  pending_.cpu_ns += static_cast<std::uint64_t>(time.count());
  const std::scoped_lock lock(mutex_);
  table_.add(key_.client, pending_, now);
  if (key_.host != key_.client)
    table_.add(key_.host, pending_, now);
  pending_ = {};
  has_pending_ = false;
}

node_usage::node_usage(bool is_server)
    : capacity_(is_server ? server_usage_rows : agent_usage_rows),
      jobs_(capacity_), reported_(capacity_) {}

loop_usage& node_usage::add_loop(io::loop& loop) {
  const std::scoped_lock lock(mutex_);
  auto& added = loops_.emplace_back(loop, capacity_);
  auto& turns = io::turns_of(loop).fair_work;
  turns.bill_message = [&added](client_id client) {
    added.charge({client, client});
  };
  turns.bill_time = std::bind_front(&node_usage::charge_job, this);
  return added;
}

void node_usage::charge_job(client_id client, span cpu) {
  const std::scoped_lock lock(mutex_);
  for (auto& loop : loops_) {
    if (jobs_.find(client) != nullptr)
      break;
    const std::scoped_lock loop_lock(loop.mutex_);
    if (const auto* label = loop.table_.find(client))
      jobs_.insert(client, *label);
  }
  jobs_.add(client, {.cpu_ns = static_cast<std::uint64_t>(cpu.count())},
            io::steady_now());
}

void node_usage::add_report(const std::vector<usage_row>& rows) {
  auto now = io::steady_now();
  const std::scoped_lock lock(mutex_);
  for (const auto& row : rows)
    reported_.add(row, now);
}

std::vector<usage_row> node_usage::collect(bool resets) {
  std::vector<usage_row> rows;
  auto append = [&, now = io::steady_now()](usage_table& table) {
    std::ranges::move(table.rows(now), std::back_inserter(rows));
    if (resets)
      table.reset_counts();
  };
  const std::scoped_lock lock(mutex_);
  for (auto& loop : loops_) {
    const std::scoped_lock loop_lock(loop.mutex_);
    append(loop.table_);
  }
  append(jobs_);
  add_held_memory(rows);
  append(reported_);
  return rows;
}

} // namespace praetor::actors
