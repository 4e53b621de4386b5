#include "http/records/operator/profile.hpp"

#include "http/gzip.hpp"
#include "protocol/base/assert.hpp"
#include "protocol/base/protobuf.hpp"

#include <algorithm>
#include <map>
#include <tuple>

namespace praetor::http {
namespace {

// Field numbers of the messages in proto/profile.proto of google/pprof.
namespace pprof {
namespace profile {
constexpr int sample_type = 1;
constexpr int sample = 2;
constexpr int mapping = 3;
constexpr int location = 4;
constexpr int function = 5;
constexpr int string_table = 6;
constexpr int time_nanos = 9;
constexpr int duration_nanos = 10;
constexpr int period_type = 11;
constexpr int period = 12;
constexpr int comment = 13;
} // namespace profile
namespace value_type {
constexpr int type = 1;
constexpr int unit = 2;
} // namespace value_type
namespace sample {
constexpr int location_id = 1;
constexpr int value = 2;
constexpr int label = 3;
} // namespace sample
namespace label {
constexpr int key = 1;
constexpr int str = 2;
} // namespace label
namespace mapping {
constexpr int id = 1;
constexpr int memory_start = 2;
constexpr int memory_limit = 3;
constexpr int file_offset = 4;
constexpr int filename = 5;
constexpr int has_functions = 7;
} // namespace mapping
namespace location {
constexpr int id = 1;
constexpr int mapping_id = 2;
constexpr int address = 3;
constexpr int line = 4;
} // namespace location
namespace line {
constexpr int function_id = 1;
constexpr int line = 2;
} // namespace line
namespace function {
constexpr int id = 1;
constexpr int name = 2;
constexpr int system_name = 3;
constexpr int filename = 4;
} // namespace function
} // namespace pprof

class encoder {
public:
  explicit encoder(const profile& what) : what_(what) { index_of(""); }

  std::string encode() {
    for (auto& one : what_.units)
      out_.embed(pprof::profile::sample_type, unit(one));
    for (auto& one : what_.samples)
      out_.embed(pprof::profile::sample, sample(one));
    for (std::size_t i = 0; i < what_.mappings.size(); ++i)
      out_.embed(pprof::profile::mapping, mapping(i));
    for (std::size_t i = 0; i < what_.places.size(); ++i)
      out_.embed(pprof::profile::location, place(i));
    out_.int64(pprof::profile::time_nanos, what_.began_ns);
    out_.int64(pprof::profile::duration_nanos, what_.length_ns);
    if (what_.period > 0) {
      out_.embed(pprof::profile::period_type, unit(what_.period_unit));
      out_.int64(pprof::profile::period, what_.period);
    }
    std::vector<std::int64_t> comments;
    for (auto& one : what_.comments)
      comments.push_back(index_of(one));
    if (!comments.empty())
      out_.packed(pprof::profile::comment, comments);
    // Last, as it grows up to here.
    for (auto* one : strings_)
      out_.explicit_string(pprof::profile::string_table, *one);
    return out_.bytes();
  }

private:
  std::int64_t index_of(const std::string& text) {
    auto [found, is_new] =
        known_strings_.try_emplace(text, known_strings_.size());
    if (is_new)
      strings_.push_back(&found->first);
    return static_cast<std::int64_t>(found->second);
  }

  protobuf::message unit(const profile_unit& one) {
    protobuf::message out;
    out.int64(pprof::value_type::type, index_of(one.type));
    out.int64(pprof::value_type::unit, index_of(one.unit));
    return out;
  }

  protobuf::message sample(const profile_sample& one) {
    PRAETOR_ASSERT(one.values.size() == what_.units.size());
    protobuf::message out;
    std::vector<std::uint64_t> places;
    for (auto index : one.stack) {
      PRAETOR_ASSERT(index < what_.places.size());
      places.push_back(index + 1);
    }
    out.packed(pprof::sample::location_id, places);
    out.packed(pprof::sample::value, one.values);
    if (!one.thread.empty()) {
      protobuf::message label;
      label.int64(pprof::label::key, index_of("thread"));
      label.int64(pprof::label::str, index_of(one.thread));
      out.embed(pprof::sample::label, label);
    }
    return out;
  }

  protobuf::message mapping(std::size_t index) {
    auto& one = what_.mappings[index];
    protobuf::message out;
    out.varint(pprof::mapping::id, index + 1);
    out.varint(pprof::mapping::memory_start, one.begin);
    out.varint(pprof::mapping::memory_limit, one.end);
    out.varint(pprof::mapping::file_offset, one.offset);
    out.int64(pprof::mapping::filename, index_of(one.file));
    // The profile is already symbolized, so pprof does not need the binary.
    out.boolean(pprof::mapping::has_functions, true);
    return out;
  }

  std::uint64_t mapping_of(std::uint64_t address) const {
    auto& all = what_.mappings;
    auto found = std::find_if(all.begin(), all.end(), [&](auto& one) {
      return one.begin <= address && address < one.end;
    });
    return found == all.end()
               ? 0
               : static_cast<std::uint64_t>(found - all.begin()) + 1;
  }

  protobuf::message place(std::size_t index) {
    auto& one = what_.places[index];
    protobuf::message out;
    out.varint(pprof::location::id, index + 1);
    out.varint(pprof::location::mapping_id, mapping_of(one.address));
    out.varint(pprof::location::address, one.address);
    for (auto& each : one.lines) {
      protobuf::message line;
      line.varint(pprof::line::function_id, function_of(each));
      line.int64(pprof::line::line, each.line);
      out.embed(pprof::location::line, line);
    }
    return out;
  }

  std::uint64_t function_of(const profile_line& one) {
    std::tuple key{index_of(one.function), index_of(one.symbol),
                   index_of(one.file)};
    auto [found, is_new] = functions_.try_emplace(key, functions_.size() + 1);
    if (is_new) {
      protobuf::message out;
      out.varint(pprof::function::id, found->second);
      out.int64(pprof::function::name, std::get<0>(key));
      out.int64(pprof::function::system_name, std::get<1>(key));
      out.int64(pprof::function::filename, std::get<2>(key));
      out_.embed(pprof::profile::function, out);
    }
    return found->second;
  }

  const profile& what_;
  protobuf::message out_;
  std::map<std::string, std::size_t> known_strings_;
  std::vector<const std::string*> strings_;
  std::map<std::tuple<std::int64_t, std::int64_t, std::int64_t>, std::uint64_t>
      functions_;
};

} // namespace

std::string encode(const profile& what) {
  return gzip(encoder(what).encode());
}

std::string to_text(const profile& what) {
  std::vector<const profile_sample*> sorted;
  for (auto& one : what.samples)
    sorted.push_back(&one);
  std::stable_sort(sorted.begin(), sorted.end(), [](auto* a, auto* b) {
    return a->values.back() > b->values.back();
  });
  std::string out;
  for (auto& one : what.comments)
    out += one + "\n";
  for (auto* one : sorted) {
    for (std::size_t i = 0; i < one->values.size(); ++i)
      out.append(i == 0 ? "" : ", ")
          .append(std::to_string(one->values[i]))
          .append(" ")
          .append(what.units[i].type)
          .append(" (")
          .append(what.units[i].unit)
          .append(")");
    out += one->thread.empty() ? "\n" : " in thread " + one->thread + "\n";
    for (auto index : one->stack)
      for (auto& line : what.places[index].lines) {
        out += "    " + line.function;
        if (!line.file.empty())
          out += " " + line.file + ":" + std::to_string(line.line);
        out += '\n';
      }
  }
  return out;
}

rendered_ptr profile_reply(const profile& what, const std::string& name,
                           bool as_text) {
  auto answer = std::make_shared<rendered>(
      *error_reply(200, as_text ? to_text(what) : encode(what)));
  answer->headers = {{"X-Content-Type-Options", "nosniff"}};
  if (!as_text) {
    answer->content_type = "application/octet-stream";
    answer->headers.push_back(
        {"Content-Disposition", "attachment; filename=\"" + name + "\""});
  }
  return answer;
}

} // namespace praetor::http
