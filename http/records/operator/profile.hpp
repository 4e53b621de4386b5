#pragma once

// A profile as `go tool pprof` reads it: the messages of proto/profile.proto
// in github.com/google/pprof, compressed.

#include "http/replies.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace praetor::http {

/// What is measured, and in what: "cpu" in "nanoseconds".
struct profile_unit {
  std::string type;
  std::string unit;
};

struct profile_line {
  std::string function;
  std::string symbol; // the function's name in its binary
  std::string file;   // of its source; empty: unknown
  std::int64_t line = 0;
};

/// A part of a binary in memory.
struct profile_mapping {
  std::uint64_t begin = 0;
  std::uint64_t end = 0;
  std::uint64_t offset = 0; // in the file
  std::string file;
};

/// A place in a program.
struct profile_place {
  std::uint64_t address = 0; // 0: no code
  /// With the functions that are inlined there, the innermost first.
  std::vector<profile_line> lines;
};

struct profile_sample {
  std::vector<std::size_t> stack;   // indexes of places, the innermost first
  std::vector<std::int64_t> values; // one for each unit
  std::string thread;               // its name; empty: it was no thread
};

struct profile {
  std::vector<profile_unit> units;
  std::vector<profile_sample> samples;
  std::vector<profile_mapping> mappings;
  std::vector<profile_place> places;
  std::int64_t began_ns = 0; // since 1970
  std::int64_t length_ns = 0;
  /// One sample stands for so much of `period_unit`; 0: they were not timed.
  std::int64_t period = 0;
  profile_unit period_unit = {};
  std::vector<std::string> comments = {};
};

std::string encode(const profile& what);

/// For people: the samples with the highest values first.
std::string to_text(const profile& what);

/// The answer with the profile of that name, as a file or as text.
rendered_ptr profile_reply(const profile& what, const std::string& name,
                           bool as_text);

} // namespace praetor::http
