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
}

remote_reply read_saved_reply(byte_reader& input) {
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
  return reply;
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
         saved.reply.body.find(pem_key_label) == std::string::npos;
}

void saved_answers::encode(std::string& bytes, instant now) {
  byte_writer output(bytes);
  std::map<const model::record_set*, std::size_t> list_numbers{{nullptr, 0}};
  std::vector<model::record_set_ptr> lists;
  std::unique_lock lock(mutex_);
  unsaved_ = unsaved_change::none;
  write_history(output, history_);
  output.varint(state_index_);
  entries_.each([&](const std::string& key, const entry& saved) {
    const auto* token = tokens_.find(key.substr(0, digest_bytes));
    if (!token || token->generation != saved.generation ||
        now >= token->valid_until || !may_write(saved))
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
    write_saved_reply(output, saved.reply);
    auto [list, is_new] =
        list_numbers.emplace(saved.reply.records.get(), lists.size() + 1);
    if (is_new)
      lists.push_back(saved.reply.records);
    output.varint(list->second);
  });
  lock.unlock();
  output.bytes("");
  for (const auto& list : lists)
    output.bytes(storage::make_patch(nullptr, storage::as_list(*list)));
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
    saved.reply = read_saved_reply(input);
    decoded.emplace_back(key, std::move(saved), input.varint());
  }
  std::vector<std::string_view> lists;
  while (!input.at_end())
    lists.push_back(input.view());
  for (auto& [key, saved, list] : decoded) {
    if (list > lists.size())
      return false;
    if (!may_write(saved)) { // a setting was turned off
      mark(unsaved_change::content);
      continue;
    }
    if (list > 0) {
      auto records = records_.apply(nullptr, lists[list - 1]);
      if (!records)
        return false;
      saved.reply.records = *std::move(records);
    }
    store(key, std::move(saved));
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
