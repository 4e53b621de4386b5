#include "protocol/raft/log.hpp"

#include "protocol/base/assert.hpp"

#include <algorithm>
#include <utility>

namespace praetor::raft {

log::log(log_index base, term base_term) : base_(base), base_term_(base_term) {
  PRAETOR_ASSERT((base.value == 0) == (base_term.value == 0));
  note_end();
}

result<log> log::recover(log_index base, term base_term,
                         const std::vector<entry>& entries) {
  log made(base, base_term);
  // A crash after installing a leader's snapshot may leave the old log on disk.
  // If that log conflicts with the snapshot, none of it is valid.
  for (auto& one : entries)
    if (one.index == base && one.in_term != base_term)
      return made;
  for (auto& one : entries) {
    if (one.index <= base)
      continue;
    auto wanted = made.last_index().next();
    if (one.index != wanted)
      return fail(errc::corrupt,
                  "Raft log: entry " + std::to_string(one.index.value) +
                      " found, expected " + std::to_string(wanted.value));
    if (one.in_term < made.last_term() || one.in_term.value == 0)
      return fail(errc::corrupt,
                  "Raft log: entry " + std::to_string(one.index.value) +
                      " has term " + std::to_string(one.in_term.value) +
                      " after term " + std::to_string(made.last_term().value));
    made.append(one);
  }
  return made;
}

term log::earlier_term_at(log_index index) const {
  return index == base_ ? base_term_ : at(index).in_term;
}

void log::note_end() {
  last_ = {base_.value + entries_.size()};
  last_term_ = entries_.empty() ? base_term_ : entries_.back().in_term;
  auto first =
      std::ranges::lower_bound(entries_, last_term_, {}, &entry::in_term);
  last_term_since_ = last_term_ == base_term_ ? base_ : first->index;
}

const entry& log::at(log_index index) const {
  PRAETOR_ASSERT(index > base_);
  PRAETOR_ASSERT(index <= last_index());
  auto& found = entries_[index.value - base_.value - 1];
  PRAETOR_ASSERT(found.index == index);
  return found;
}

std::vector<entry> log::slice(log_index after, log_index upto) const {
  PRAETOR_ASSERT(after >= base_);
  PRAETOR_ASSERT(upto >= after);
  PRAETOR_ASSERT(upto <= last_index());
  auto begin =
      entries_.begin() + static_cast<std::ptrdiff_t>(after.value - base_.value);
  return {begin, begin + static_cast<std::ptrdiff_t>(upto.value - after.value)};
}

void log::append(entry one) {
  PRAETOR_ASSERT(one.index == last_index().next());
  PRAETOR_ASSERT(one.in_term >= last_term());
  PRAETOR_ASSERT(one.in_term.value > 0);
  last_ = one.index;
  if (std::exchange(last_term_, one.in_term) != one.in_term)
    last_term_since_ = one.index;
  resident_bytes_ += one.bytes().size();
  entries_.push_back(std::move(one));
}

void log::truncate_suffix(log_index from) {
  PRAETOR_ASSERT(from > evicted_index());
  PRAETOR_ASSERT(from <= last_index().next());
  for (auto index = from; index <= last_; index = index.next())
    resident_bytes_ -= at(index).bytes().size();
  entries_.resize(from.value - base_.value - 1);
  note_end();
  PRAETOR_ASSERT(last_index().next() == from);
}

void log::truncate_prefix(log_index upto) {
  PRAETOR_ASSERT(upto >= base_);
  PRAETOR_ASSERT(upto <= last_index());
  if (upto == base_)
    return;
  auto last = last_index();
  base_term_ = at(upto).in_term;
  for (auto count = upto.value - base_.value; count > 0; --count) {
    if (evicted_sizes_.empty())
      resident_bytes_ -= entries_.front().bytes().size();
    else
      evicted_sizes_.pop_front();
    entries_.pop_front();
  }
  base_ = upto;
  note_end();
  PRAETOR_ASSERT(last_index() == last);
}

void log::evict(log_index upto, std::uint64_t bytes_max) {
  PRAETOR_ASSERT(upto <= last_);
  while (resident_bytes_ > bytes_max && evicted_index() < upto) {
    auto& oldest = entries_[evicted_sizes_.size()];
    evicted_sizes_.push_back(static_cast<std::uint32_t>(oldest.bytes().size()));
    resident_bytes_ -= oldest.bytes().size();
    if (oldest.kind == entry_kind::command)
      oldest.data = nullptr;
  }
}

log_index log::start_of_tail(log_index floor, log_index upto,
                             std::uint64_t bytes_max) const {
  PRAETOR_ASSERT(upto <= last_);
  for (std::uint64_t bytes = 0; upto > std::max(floor, base_); --upto.value) {
    auto position = upto.value - base_.value - 1;
    bytes += upto <= evicted_index() ? evicted_sizes_[position]
                                     : entries_[position].bytes().size();
    if (bytes > bytes_max)
      break;
  }
  return upto;
}

} // namespace praetor::raft
