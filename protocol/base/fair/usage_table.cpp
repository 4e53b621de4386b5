#include "protocol/base/fair/usage_table.hpp"

#include "protocol/base/assert.hpp"

#include <algorithm>
#include <bit>
#include <span>

namespace praetor {
namespace {

std::int64_t usage_minute_of(instant now) {
  return now.time_since_epoch() / std::chrono::minutes(1);
}

std::size_t usage_bucket_of(std::int64_t minute) {
  return static_cast<std::size_t>(minute % usage_minutes);
}

// In nanoseconds, so that a client stays whichever resource it uses most.
std::uint64_t usage_weight_of(const usage_counts& counts) {
  constexpr std::uint64_t request_ns = 10'000;
  return counts.cpu_ns + counts.bytes +
         (counts.requests + counts.dns_queries) * request_ns;
}

} // namespace

usage_counts& usage_counts::operator+=(const usage_counts& other) {
  requests += other.requests;
  dns_queries += other.dns_queries;
  cpu_ns += other.cpu_ns;
  bytes += other.bytes;
  watches += other.watches;
  rejections += other.rejections;
  return *this;
}

usage_table::usage_table(std::size_t capacity) : capacity_(capacity) {
  PRAETOR_ASSERT(capacity >= ways);
  PRAETOR_ASSERT(std::has_single_bit(capacity));
}

std::size_t usage_table::set_of(client_id client) const {
  return (static_cast<std::uint64_t>(client) * ways) & (capacity_ - 1);
}

std::size_t usage_table::position_of(client_id client) const {
  if (!slots_.empty())
    for (auto i = set_of(client), end = i + ways; i < end && slots_[i].row; ++i)
      if (slots_[i].client == client)
        return i;
  return slots_.size();
}

const usage_label* usage_table::find(client_id client) const {
  auto position = position_of(client);
  return position < slots_.size() ? &slots_[position].row->label : nullptr;
}

void usage_table::insert(client_id client, const usage_label& label) {
  if (find(client) != nullptr)
    return;
  slots_.resize(capacity_);
  auto set = std::span(slots_).subspan(set_of(client), ways);
  auto& lightest =
      *std::ranges::min_element(set, {}, [](const slot& candidate) {
        return candidate.row ? candidate.weight + 1 : 0;
      });
  if (!lightest.row)
    lightest.row = std::make_unique<history>();
  lightest.client = client;
  lightest.weight += usage_weight_of({.requests = 1});
  lightest.row->label = label;
  lightest.row->counts = {};
  lightest.row->memory_bytes = 0;
}

// Halves the weights every minute, so that former heavy clients make room.
void usage_table::age_weights(std::int64_t minute) {
  constexpr std::int64_t shift_max = 63;
  for (auto& entry : slots_)
    entry.weight >>=
        static_cast<unsigned>(std::min(minute - minute_, shift_max));
  minute_ = minute;
}

void usage_table::add(client_id client, const usage_counts& counts,
                      instant now) {
  auto position = position_of(client);
  if (position == slots_.size())
    return;
  if (auto minute = usage_minute_of(now); minute > minute_)
    age_weights(minute);
  slots_[position].weight += usage_weight_of(counts);
  auto& row = *slots_[position].row;
  row.minute = std::max(row.minute, minute_ - usage_minutes);
  while (row.minute < minute_)
    row.counts[usage_bucket_of(++row.minute)] = {};
  row.counts[usage_bucket_of(minute_)] += counts;
}

void usage_table::add(const usage_row& row, instant now) {
  insert(row.client, row.label);
  add(row.client, row.counts, now);
  slots_[position_of(row.client)].row->memory_bytes = row.memory_bytes;
}

std::vector<usage_row> usage_table::rows(instant now) const {
  auto current = std::max(usage_minute_of(now), minute_);
  auto oldest = std::max<std::int64_t>(current - usage_minutes + 1, 0);
  std::vector<usage_row> all;
  for (const auto& entry : slots_) {
    if (!entry.row)
      continue;
    auto& row = all.emplace_back(usage_row{entry.client, entry.row->label});
    for (auto minute = oldest; minute <= entry.row->minute; ++minute)
      row.counts += entry.row->counts[usage_bucket_of(minute)];
    if (entry.row->minute + 1 >= current)
      row.memory_bytes = entry.row->memory_bytes;
  }
  return all;
}

void usage_table::reset_counts() {
  for (auto& entry : slots_)
    if (entry.row)
      entry.row->counts = {};
}

std::vector<usage_row> merge_usage(std::vector<usage_row> rows) {
  std::erase_if(rows, [](const usage_row& row) {
    return row.counts == usage_counts{} && row.memory_bytes == 0;
  });
  std::ranges::sort(rows, {}, &usage_row::label);
  std::vector<usage_row> merged;
  for (auto& row : rows) {
    if (merged.empty() || merged.back().label != row.label) {
      merged.push_back(std::move(row));
    } else {
      merged.back().counts += row.counts;
      merged.back().memory_bytes += row.memory_bytes;
    }
  }
  return merged;
}

} // namespace praetor
