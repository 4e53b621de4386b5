#pragma once

// The disk on which an agent keeps its log, snapshots and registrations.

#include "actors/base/lab_machine.hpp"
#include "storage/disk/disk.hpp"

namespace praetor::actors {

/// Segments in labs and simulations are small: a full disk still takes what
/// fits into the last one, and short runs create and delete several.
inline constexpr std::size_t lab_segment_bytes = 8 * 1024;

/// The real disk, with the faults that the lab's machine has at each moment.
std::unique_ptr<storage::disk> make_lab_disk(lab_machine& of);

/// This machine's, or in a lab one with faults.
std::unique_ptr<storage::disk> make_own_disk();

} // namespace praetor::actors
