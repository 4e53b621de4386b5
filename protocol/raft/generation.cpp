#include "protocol/raft/generation.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/base/blake2b.hpp"
#include "protocol/base/bytes.hpp"
#include "protocol/base/uuid.hpp"

#include <charconv>

namespace praetor::raft {
namespace {

constexpr char generation_separator = '@';
constexpr std::size_t generation_digits = 16;
constexpr int generation_base = 16;

model::generation_id id_in(const generation_report& report) {
  return report.identity
             ? report.identity->id
             : model::generation_id{0, report.generation.value_or(0)};
}

} // namespace

std::uint64_t child_generation(std::uint64_t parent,
                               const configuration& founders,
                               std::string_view nonce) {
  auto bytes = encode(founders);
  byte_writer(bytes).u64(parent);
  bytes += nonce;
  const auto digest = blake2b_256(bytes);
  return byte_reader(digest).u64() | 1U;
}

void append_generation(node_id& recipient,
                       std::optional<std::uint64_t> generation) {
  if (generation)
    recipient.append(1, generation_separator)
        .append(number_to_hex(*generation));
}

std::optional<std::uint64_t> take_generation(node_id& recipient) {
  if (recipient.size() <= generation_digits)
    return std::nullopt;
  const auto start = recipient.size() - generation_digits - 1;
  const auto* end = recipient.data() + recipient.size();
  std::uint64_t generation = 0;
  if (recipient[start] != generation_separator ||
      std::from_chars(end - generation_digits, end, generation, generation_base)
              .ptr != end)
    return std::nullopt;
  recipient.resize(start);
  return generation;
}

std::string encode(const generation_report& report) {
  std::string bytes;
  byte_writer output(bytes);
  output.bytes(report.server);
  output.boolean(report.generation.has_value());
  output.u64(report.generation.value_or(0));
  output.bytes(report.identity ? encode_cluster_identity(*report.identity)
                               : std::string());
  output.varint(report.homes.size());
  for (const auto& [id, address] : report.homes) {
    output.bytes(id);
    output.bytes(address);
  }
  return bytes;
}

// Later releases may append fields.
result<generation_report> decode_generation_report(std::string_view bytes) {
  byte_reader input(bytes);
  generation_report report{input.bytes()};
  const bool has_log = input.boolean();
  if (const auto generation = input.u64(); has_log)
    report.generation = generation;
  if (const auto encoded = input.view(); !encoded.empty()) {
    auto identity = model::decode_cluster_identity(encoded);
    if (!identity)
      return identity.failure();
    report.identity = *std::move(identity);
  }
  for (auto count = input.count(); count > 0 && !input.failed(); --count) {
    auto id = input.bytes();
    report.homes[std::move(id)] = input.bytes();
  }
  if (input.failed() ||
      (report.identity && report.identity->id.generation != report.generation))
    return fail(errc::corrupt, "failed to decode a server's generation");
  return report;
}

log_relation relation_of(const generation_report& other,
                         const generation_report& own) {
  PRAETOR_ASSERT(own.generation.has_value());
  if (!other.generation)
    return log_relation::empty;
  const auto theirs = id_in(other);
  const auto ours = id_in(own);
  if (theirs.matches(ours))
    return theirs.key() != 0 && ours.key() != 0 ? log_relation::same
                                                : log_relation::unnamed;
  if (other.identity && other.identity->is_recovery_of(ours))
    return log_relation::later;
  return own.identity && own.identity->descends_from(theirs)
             ? log_relation::earlier
             : log_relation::unrelated;
}

} // namespace praetor::raft
