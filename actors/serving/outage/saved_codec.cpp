// The content of the file with the saved answers; see storage/FORMATS.md.

#include "actors/serving/outage/saved_answers.hpp"

namespace praetor::actors {
namespace {

constexpr std::string_view pem_key_label = "PRIVATE KEY";

void write_saved_reply(byte_writer& output, const remote_reply& reply) {
  output.varint(static_cast<std::uint64_t>(reply.status));
  output.bytes(reply.content_type);
  output.varint(reply.headers.size());
  for (const auto& header : reply.headers) {
    output.bytes(header.name);
    output.bytes(header.value);
  }
  output.bytes(reply.body);
  output.boolean(reply.is_read);
  output.varint(reply.source.index);
  output.boolean(reply.source.tells_consistency);
  output.bytes(reply.records ? storage::make_patch(
                                   nullptr, storage::as_list(*reply.records))
                             : "");
}

// Returns null if the records are malformed.
saved_reply read_saved_reply(byte_reader& input, storage::record_pool& pool) {
  remote_reply reply;
  reply.status =
      static_cast<int>(std::clamp<std::uint64_t>(input.varint(), 200, 500));
  reply.content_type = input.bytes();
  for (auto count = input.count(); count > 0 && !input.failed(); --count)
    reply.headers.push_back({input.bytes(), input.bytes()});
  reply.body = input.bytes();
  reply.is_read = input.boolean();
  reply.source.index = input.varint();
  reply.source.tells_consistency = input.boolean();
  if (auto patch = input.view(); !patch.empty()) {
    auto records = pool.apply(nullptr, patch);
    if (!records)
      return nullptr;
    reply.records = *std::move(records);
  }
  return std::make_shared<const remote_reply>(std::move(reply));
}

span read_saved_span(byte_reader& input) {
  return std::clamp(span(input.svarint()), {}, saved_time_max);
}

} // namespace

// Besides leaf certificates, config entries for gateways can have private keys.
bool saved_answers::may_write(const entry& saved) const {
  const auto& allowed = settings_.outage;
  if (!allowed.serve_stale)
    return false;
  if (saved.has_key_values)
    return allowed.save_key_values;
  return allowed.save_private_keys ||
         saved.reply->body.find(pem_key_label) == std::string::npos;
}

void saved_answers::encode(std::string& bytes, instant now) {
  byte_writer output(bytes);
  std::unordered_map<const remote_reply*, std::size_t> numbers;
  std::vector<saved_reply> replies;
  std::unique_lock lock(mutex_);
  unsaved_ = unsaved_change::none;
  write_history(output, history_);
  output.varint(state_index_);
  entries_.each([&](const std::string& key, const entry& saved) {
    const auto* token = tokens_.peek(key.substr(0, digest_bytes));
    if (!token || token->generation != saved.generation ||
        now >= token->valid_until || !saved.is_in_file)
      return;
    output.bytes(key);
    output.boolean(token->is_anonymous);
    output.varint(token->rights ? *token->rights + 1 : 0);
    output.svarint(token->valid_until == instant::max()
                       ? 0
                       : (token->valid_until - now).count());
    output.svarint((now - saved.confirmed_at).count());
    output.u64(static_cast<std::uint64_t>(saved.client));
    output.boolean(saved.has_key_values);
    output.bytes(saved.packet);
    auto [number, is_new] = numbers.emplace(saved.reply.get(), replies.size());
    if (is_new)
      replies.push_back(saved.reply);
    output.varint(number->second);
  });
  lock.unlock();
  output.bytes("");
  for (const auto& reply : replies)
    write_saved_reply(output, *reply);
}

bool saved_answers::decode_entries(byte_reader& input, instant encoded_at) {
  std::vector<std::tuple<std::string, entry, std::uint64_t>> decoded;
  const auto generation = ++generations_;
  for (auto key = input.bytes(); !key.empty(); key = input.bytes()) {
    token_record token{.generation = generation,
                       .is_anonymous = input.boolean()};
    if (auto rights = input.varint(); rights > 0)
      token.rights = rights - 1;
    if (auto lifetime = read_saved_span(input); lifetime > span{})
      token.valid_until = encoded_at + lifetime;
    tokens_.put(key.substr(0, digest_bytes), client_id{1}, 1, token);
    entry saved{.generation = generation,
                .confirmed_at = encoded_at - read_saved_span(input),
                .client = client_id{input.u64()},
                .has_key_values = input.boolean()};
    saved.packet = input.bytes();
    decoded.emplace_back(key, std::move(saved), input.varint());
  }
  // Each is stored before the next is decoded, so that they share their
  // records.
  std::vector<saved_reply> replies;
  for (auto& [key, saved, number] : decoded) {
    if (number == replies.size())
      replies.push_back(read_saved_reply(input, records_));
    if (number >= replies.size() || !replies[number])
      return false;
    saved.reply = replies[number];
    saved.is_in_file = may_write(saved);
    if (saved.is_in_file)
      store(key, std::move(saved));
    else // a setting was turned off
      mark(unsaved_change::content);
  }
  return !input.failed();
}

status saved_answers::decode(std::string_view bytes, instant encoded_at) {
  const std::lock_guard lock(mutex_);
  byte_reader input(bytes);
  auto history = agent::read_history(input);
  state_index_ = input.varint();
  if (!history || !decode_entries(input, encoded_at)) {
    clear();
    return fail(errc::corrupt, "its content is malformed");
  }
  history_ = *std::move(history);
  return {};
}

} // namespace praetor::actors
