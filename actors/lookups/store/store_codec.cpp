// The content of the file `last-answers`; see storage/FORMATS.md.

#include "actors/lookups/store/answer_store.hpp"

#include "actors/raft/generation_zero.hpp"

namespace praetor::actors {

namespace store_format {
namespace {

constexpr std::string_view pem_key_label = "PRIVATE KEY";
// A copy from a file stays current across a restart that takes this long.
constexpr span restart_time = std::chrono::seconds(30);
// No copy becomes outdated during an outage, but it may have ended since.
constexpr span outage_restart_time = std::chrono::hours(1);

// In the order of their bits.
constexpr bool stored_copy::*flags[] = {
    &stored_copy::tells_consistency, &stored_copy::is_negative,
    &stored_copy::is_sample,         &stored_copy::has_aliases,
    &stored_copy::is_wanted,         &stored_copy::is_spare};
// The next bit is set if the copy may answer although it is behind.
constexpr std::uint64_t may_answer_bit = 1U << std::size(flags);

// A copy whose content comes later in the file.
struct saved_copy {
  std::string key;
  stored_copy fields = {};
  bool may_answer = false;
  modify_index seen = 0;
  std::uint64_t content_number = 0;
};

span read_span(byte_reader& input) {
  return std::clamp(span(input.svarint()), {}, saved_time_max);
}

std::optional<agent::cluster_choice> read_cluster(byte_reader& input,
                                                  int format) {
  if (format >= 3)
    return agent::cluster_choice::read(input);
  // Format 2 names no cluster, so the agent accepts the first one it finds.
  if (!generation_zero::read_history(input))
    return std::nullopt;
  return agent::cluster_choice();
}

void write_content(byte_writer& output, view_content_ptr content) {
  if (const auto records = content->response()->records)
    content = packed_content(*content->response(),
                             make_patch(nullptr, storage::as_list(*records)));
  const auto& response = *content->response();
  output.varint(static_cast<std::uint64_t>(response.status));
  output.bytes(response.content_type);
  output.varint(response.headers.size());
  for (const auto& header : response.headers) {
    output.bytes(header.name);
    output.bytes(header.value);
  }
  output.bytes(response.body ? *response.body : std::string_view());
}

view_content_ptr read_content(byte_reader& input) {
  auto response = std::make_shared<http::rendered>();
  response->status =
      static_cast<int>(std::clamp<std::uint64_t>(input.varint(), 200, 500));
  response->content_type = input.bytes();
  for (auto count = input.count(); count > 0 && !input.failed(); --count)
    response->headers.push_back({input.bytes(), input.bytes()});
  if (auto body = input.view();
      !body.empty() || !response->content_type.empty())
    response->body = std::make_shared<const std::string>(body);
  return std::make_shared<const view_content>(response);
}

void read_token(byte_reader& input, token_state& token, instant encoded_at) {
  token.is_anonymous = input.boolean();
  if (auto rights = input.varint(); rights > 0)
    token.rights = rights - 1;
  if (auto lifetime = read_span(input); lifetime > span{})
    token.valid_until = encoded_at + lifetime;
}

void read_fields(byte_reader& input, saved_copy& saved, instant encoded_at) {
  auto& copy = saved.fields;
  auto bits = input.varint();
  saved.may_answer = (bits & may_answer_bit) != 0;
  for (auto flag : flags)
    copy.*flag = std::exchange(bits, bits / 2) % 2 == 1;
  copy.was_current = input.boolean();
  copy.rights.has_known_expiry = input.boolean();
  copy.read_at = encoded_at - read_span(input);
  copy.index = input.varint();
  copy.changed_at = input.varint();
  copy.through = input.varint();
  saved.seen = input.varint();
  copy.token->topic = notices::topic{input.u32()};
}

void restore(stored_copy& copy, const saved_copy& saved) {
  const auto& fields = saved.fields;
  for (auto flag : flags)
    copy.*flag = fields.*flag;
  copy.rights = fields.rights;
  copy.index = fields.index;
  copy.changed_at = fields.changed_at;
  copy.through = fields.through;
  copy.confirmed_at = fields.confirmed_at;
  copy.read_at = fields.read_at;
  copy.was_current = fields.was_current;
  copy.is_unverified = true;
  if (copy.topic == nullptr)
    return;
  copy.topic->seen = std::max(copy.topic->seen, saved.seen);
  if (!saved.may_answer && copy.through < saved.seen)
    copy.topic->note_seen(*copy.token, copy.through + 1);
}

} // namespace
} // namespace store_format

// Besides leaf certificates, config entries for gateways can have private keys.
bool answer_store::may_write(const stored_copy& copy) const {
  const auto& allowed = settings_.outage;
  if (!allowed.serve_stale || !copy.content)
    return false;
  if (copy.about.has_key_values)
    return allowed.save_key_values;
  const auto& body = copy.content->response()->body;
  return allowed.save_private_keys || !body ||
         body->find(store_format::pem_key_label) == std::string::npos;
}

void answer_store::encode(std::string& bytes, instant now) {
  byte_writer output(bytes);
  std::unordered_map<const view_content*, std::size_t> numbers;
  std::vector<view_content_ptr> contents;
  std::unique_lock lock(mutex_);
  unsaved_ = unsaved_change::none;
  cluster_.write(output);
  output.varint(state_index_);
  output.boolean(outage_start_ || !heard_at_);
  auto forgotten = shown_forgotten_;
  copies_.each([&](const stored_copy& copy) {
    const auto& token = *copy.token;
    const auto seen = copy.topic ? copy.topic->seen : 0;
    const auto expiry = std::min(token.valid_until, copy.rights.valid_until);
    if (!copy.is_in_file || !copy.content || now >= expiry ||
        token.generation != copy.rights.generation) {
      forgotten = std::max(forgotten, copy.about.has_key_values ? 0 : seen);
      return;
    }
    output.bytes(copy.full_key);
    output.boolean(token.is_anonymous);
    output.varint(token.rights ? *token.rights + 1 : 0);
    output.svarint(expiry == instant::max() ? 0 : (expiry - now).count());
    output.svarint((now - known_at(copy)).count());
    output.u64(static_cast<std::uint64_t>(copy.share));
    auto bits = would_go_back(copy) ? 0 : store_format::may_answer_bit;
    for (std::uint64_t bit = 1; auto flag : store_format::flags)
      bits += std::exchange(bit, 2 * bit) * (copy.*flag ? 1 : 0);
    output.varint(bits);
    output.boolean(is_current(copy, now));
    output.boolean(copy.rights.has_known_expiry);
    output.svarint((now - copy.read_at).count());
    for (auto index : {copy.index, copy.changed_at, known_through(copy), seen})
      output.varint(index);
    output.u32(static_cast<std::uint32_t>(token.topic));
    auto [number, is_new] = numbers.emplace(copy.content.get(), numbers.size());
    if (is_new)
      contents.push_back(copy.content);
    output.varint(number->second);
  });
  output.bytes("");
  for (auto index :
       {shown_keys_, shown_catalog_, forgotten, shown_before_reset_})
    output.varint(index);
  lock.unlock();
  for (auto& content : contents)
    store_format::write_content(output, std::move(content));
}

bool answer_store::decode_copies(byte_reader& input, instant encoded_at,
                                 bool is_recent) {
  using namespace store_format;
  std::vector<saved_copy> decoded;
  for (auto key = input.bytes(); !key.empty(); key = input.bytes()) {
    if (key.size() <= notices::token_digest_bytes)
      return false;
    decoded.push_back({key.substr(notices::token_digest_bytes)});
    auto& saved = decoded.back();
    auto& copy = saved.fields;
    copy.token =
        grants_.with_digest(key.substr(0, notices::token_digest_bytes));
    read_token(input, *copy.token, encoded_at);
    copy.token->through = state_index_;
    copy.rights.generation = copy.token->generation;
    copy.confirmed_at = encoded_at - read_span(input);
    copy.share = client_id{input.u64()};
    read_fields(input, saved, encoded_at);
    copy.was_current = copy.was_current && is_recent;
    saved.content_number = input.varint();
  }
  for (auto* index :
       {&shown_keys_, &shown_catalog_, &shown_forgotten_, &shown_before_reset_})
    *index = input.varint();
  shown_prefixes_ = shown_keys_; // the file may lack the keys
  shown_ = state_index_;
  std::vector<view_content_ptr> contents;
  for (auto& saved : decoded) {
    if (saved.content_number == contents.size())
      contents.push_back(read_content(input));
    if (saved.content_number >= contents.size())
      return false;
    const auto request = store_request_for(saved.key, dns_);
    if (!request)
      continue;
    auto& copy = copies_.find_or_add(saved.fields.token, *request);
    restore(copy, saved);
    copies_.set_content(copy, contents[saved.content_number],
                        saved.fields.share);
    copy.is_in_file = true;
    if (!may_write(copy)) // a setting was turned off
      copies_.erase(copy);
    copies_.trim();
  }
  return !input.failed();
}

status answer_store::decode(std::string_view bytes, int format,
                            instant encoded_at, instant now) {
  std::unique_lock lock(mutex_);
  byte_reader input(bytes);
  auto cluster = store_format::read_cluster(input, format);
  state_index_ = input.varint();
  const bool was_in_outage = input.boolean();
  if (!cluster ||
      !decode_copies(input, encoded_at,
                     now - encoded_at <=
                         (was_in_outage ? store_format::outage_restart_time
                                        : store_format::restart_time))) {
    lock.unlock();
    clear();
    return fail(errc::corrupt, "its content is malformed");
  }
  cluster_ = *std::move(cluster);
  must_review_ = true;
  return {};
}

modify_index answer_store::state_index() const {
  const std::scoped_lock lock(mutex_);
  return state_index_;
}

agent::cluster_choice answer_store::cluster() const {
  const std::scoped_lock lock(mutex_);
  return cluster_;
}

void answer_store::set_cluster(const agent::cluster_choice& choice) {
  const std::scoped_lock lock(mutex_);
  if (std::exchange(cluster_, choice) != choice)
    unsaved_ = unsaved_change::content;
}

unsaved_change answer_store::unsaved() const {
  const std::scoped_lock lock(mutex_);
  return unsaved_;
}

void answer_store::mark(unsaved_change change) {
  const std::scoped_lock lock(mutex_);
  unsaved_ = std::max(unsaved_, change);
}

std::size_t answer_store::bytes() const {
  const std::scoped_lock lock(mutex_);
  return copies_.bytes() + copies_.records().weight();
}

} // namespace praetor::actors
