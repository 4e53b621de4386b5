#include "storage/consul/raft_log.hpp"

#include "protocol/base/protobuf.hpp"
#include "storage/consul/big_endian.hpp"
#include "storage/consul/msgpack.hpp"

#include <algorithm>
#include <map>
#include <optional>

namespace praetor::storage {
namespace {

enum class entry_type : std::uint8_t { command = 0, configuration = 5 };

/// What an entry says of the command that it has a part of.
struct part_of {
  std::uint64_t command = 0;
  std::uint64_t number = 0;
  std::uint64_t count = 0;
};

// Decodes the protobuf message ChunkInfo of hashicorp/go-raftchunking.
std::optional<part_of> read_part(std::string_view bytes) {
  constexpr int op_num_field = 1;
  constexpr int sequence_num_field = 2;
  constexpr int num_chunks_field = 3;
  part_of out;
  protobuf::reader fields(bytes);
  while (auto field = fields.next()) {
    if (!field->is_varint())
      continue;
    if (field->number == op_num_field)
      out.command = field->integer;
    else if (field->number == sequence_num_field)
      out.number = field->integer;
    else if (field->number == num_chunks_field)
      out.count = field->integer;
  }
  if (fields.failed() || out.number >= out.count)
    return std::nullopt;
  PRAETOR_ASSERT(out.count > 0);
  return out;
}

class log_reader {
public:
  log_reader(log_index base, const command_visitor& visit)
      : base_(base), visit_(visit) {}

  status take(std::string_view key, std::string_view value) {
    std::uint64_t at = big_endian(key.substr(0, sizeof at));
    auto named = [&](const std::string& why) {
      return fail(errc::corrupt, "entry " + std::to_string(at) + ": " + why);
    };
    auto entry = read_msgpack(value);
    if (!entry)
      return named(entry.failure().text);
    if (key.size() != sizeof at || at == 0 || entry->number("Index") != at)
      return named("its key does not match its index");
    // Of the entries that a snapshot covers, any may have gone.
    auto next = std::max(facts.last, base_).next();
    if (at <= facts.last.value || (at > base_.value && at != next.value))
      return named("expected entry " + std::to_string(next.value) +
                   " at this position");
    if (facts.first.value == 0)
      facts.first.value = at;
    facts.last.value = at;
    facts.last_term.value = entry->number("Term");
    auto type = entry->number("Type");
    auto data = entry->text("Data");
    if (type == static_cast<unsigned>(entry_type::configuration))
      facts.voters = count_consul_voters(data);
    if (type != static_cast<unsigned>(entry_type::command))
      return {};
    auto more = entry->text("Extensions");
    return more.empty() ? pass_on(data)
                        : take_part(read_part(more), std::move(data));
  }

  consul_log_facts facts;

private:
  status pass_on(std::string_view command) {
    // The parts of a command may begin before a snapshot and end behind it,
    // which is why older entries are read as well.
    if (facts.last <= base_)
      return {};
    PRAETOR_ASSERT(facts.last > base_);
    return visit_(facts.last, command);
  }

  status take_part(const std::optional<part_of>& part, std::string data) {
    if (!part)
      return fail(errc::corrupt, "entry " + std::to_string(facts.last.value) +
                                     " is a chunk of an unknown command");
    // The rest of a command never comes from another leader.
    if (parts_term_ != facts.last_term)
      parts_.clear();
    parts_term_ = facts.last_term;
    auto& parts = parts_[part->command];
    parts[part->number] = std::move(data);
    if (parts.size() < part->count)
      return {};
    std::string whole;
    for (auto& [number, bytes] : parts)
      whole += bytes;
    parts_.erase(part->command);
    return pass_on(whole);
  }

  log_index base_;
  const command_visitor& visit_;
  std::map<std::uint64_t, std::map<std::uint64_t, std::string>> parts_;
  term parts_term_;
};

} // namespace

std::size_t count_consul_voters(std::string_view configuration) {
  auto read = read_msgpack(configuration);
  if (!read)
    return 0;
  auto& all = read->items("Servers");
  return static_cast<std::size_t>(
      std::count_if(all.begin(), all.end(), [](auto& one) {
        constexpr auto has_vote = 0;
        return one.number("Suffrage") == has_vote;
      }));
}

result<consul_log_facts> read_consul_log(byte_source from, log_index base,
                                         const command_visitor& visit) {
  auto file = bolt_file::open(std::move(from));
  if (!file)
    return file.failure();
  log_reader reader(base, visit);
  auto read = [&](std::string_view key, std::string_view value) {
    return reader.take(key, value);
  };
  if (auto ok = file->each("logs", read); !ok)
    return ok.failure();
  auto& facts = reader.facts;
  PRAETOR_ASSERT(facts.first <= facts.last);
  PRAETOR_ASSERT((facts.first.value == 0) == (facts.last.value == 0));
  auto settings = file->each(
      "conf", [&](std::string_view key, std::string_view value) -> status {
        if (key == "CurrentTerm" && value.size() == sizeof(std::uint64_t))
          facts.current.value = big_endian(value);
        return {};
      });
  if (!settings)
    return settings.failure();
  return facts;
}

} // namespace praetor::storage
