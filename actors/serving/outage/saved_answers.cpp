#include "actors/serving/outage/saved_answers.hpp"

#include "actors/serving/views/view_protocol.hpp"
#include "dns/recursion.hpp"
#include "dns/replay.hpp"
#include "protocol/base/blake2b.hpp"
#include "protocol/base/errors.hpp"

namespace praetor::actors {
namespace {

bool is_lasting_header(const http::header& header) {
  return !header.name.starts_with("X-Praetor-View-") &&
         header.name != "X-Cache" && header.name != "Age" &&
         header.name != lifetime_header;
}

bool is_answer_status(int status) {
  return status == 200 || status == 403 || status == 404;
}

bool is_same_reply(const remote_reply& saved, const remote_reply& reply) {
  return saved.status == reply.status && saved.records == reply.records &&
         saved.source.index == reply.source.index && saved.body == reply.body;
}

saved_reply lasting_part(const remote_reply& reply) {
  remote_reply lasting{.status = reply.status,
                       .content_type = reply.content_type,
                       .body = reply.body,
                       .is_read = reply.is_read,
                       .source = reply.source,
                       .records = reply.records};
  std::ranges::copy_if(reply.headers, std::back_inserter(lasting.headers),
                       is_lasting_header);
  return std::make_shared<const remote_reply>(std::move(lasting));
}

// Any token works without ACLs and on some routes, so those have one share.
bool may_be_invented(const saved_request& request,
                     const answer_origin& origin) {
  return !request.is_dns && !request.token.empty() &&
         (!origin.grant || origin.grant->rights <= token_grant::no_acls);
}

// Each kind of response has its own share, so that a scan of keys or a flood of
// unknown names does not displace the same client's services.
client_id share_of(const saved_request& request, const remote_reply& reply,
                   const answer_origin& origin) {
  const bool is_negative =
      request.is_dns
          ? dns::answer_count(reply.body) == 0
          : reply.status != 200 || (!reply.records && reply.body.size() <= 5);
  const unsigned kind = (is_negative ? 1U : 0U) | (request.is_dns ? 2U : 0U) |
                        (request.has_key_values ? 4U : 0U);
  const auto client =
      may_be_invented(request, origin) ? client_id{} : request.client;
  return client_id{static_cast<std::uint64_t>(client) ^ (kind << 8U)};
}

// Ignores the ID and the order of the records, which are not worth a write.
std::uint64_t packet_checksum(std::string_view packet) {
  std::uint64_t sum = 0;
  for (const unsigned char byte : packet.substr(2))
    sum += byte;
  return sum;
}

void add_weight_sample(std::vector<ip_address>& samples,
                       std::string_view packet) {
  if (samples.size() == dns_weight_samples_max)
    samples.erase(samples.begin());
  if (auto addresses = dns::addresses_in(packet); !addresses.empty())
    samples.push_back(addresses.front());
}

} // namespace

const std::string& saved_answers::digest_of(const std::string& token) {
  if (auto known = digests_.find(token); known != digests_.end())
    return known->second;
  if (digests_.size() >= known_tokens_max ||
      token.size() > cached_secret_bytes_max)
    digests_.clear();
  return digests_[token] =
             blake2b_256(settings_.node_id + token).substr(0, digest_bytes);
}

const std::string& saved_answers::key_of(const std::string& digest,
                                         const saved_request& request,
                                         bool is_sample) {
  const auto* dns_kind = is_sample ? "s" : "d";
  return key_buffer_.assign(digest)
      .append(request.is_dns ? dns_kind : "h")
      .append(request.key);
}

void saved_answers::apply_grant(token_record& token, const token_grant& grant,
                                instant now) {
  if (token.rights != grant.rights) {
    if (token.rights || grant.rights == token_grant::revoked)
      token.generation = ++generations_;
    if (settings_.outage.serve_stale)
      mark(unsaved_change::content);
  }
  token.rights = grant.rights;
  token.valid_until =
      grant.lifetime ? now + std::clamp(*grant.lifetime, {}, saved_time_max)
                     : instant::max();
}

void saved_answers::note_grant(const std::string& token,
                               const token_grant& grant, instant now) {
  const std::lock_guard lock(mutex_);
  if (auto* known = tokens_.peek(digest_of(token)))
    apply_grant(*known, grant, now);
}

void saved_answers::put_late(const saved_request& request,
                             const remote_reply& reply,
                             const answer_origin& origin) {
  const std::lock_guard lock(mutex_);
  const auto* token = tokens_.find(digest_of(request.token));
  if (!token || !origin.grant || token->rights == origin.grant->rights)
    put(request, reply, origin);
}

void saved_answers::put(const saved_request& request, const remote_reply& reply,
                        const answer_origin& origin) {
  const std::lock_guard lock(mutex_);
  const auto& digest = digest_of(request.token);
  auto* token = tokens_.find(digest);
  const bool is_answer =
      is_answer_status(reply.status) &&
      (reply.status != 403 || !is_token_not_found(reply.body));
  if (!token && is_answer) {
    tokens_.trim(known_tokens_max - 1);
    token = &tokens_.put(
        digest, client_id{may_be_invented(request, origin) ? 0U : 1U}, 1,
        {.generation = ++generations_, .is_anonymous = request.token.empty()});
  }
  if (token && origin.grant)
    apply_grant(*token, *origin.grant, origin.received_at);
  // A sample of three instances must not replace a load balancer's whole pool.
  const bool is_sample = request.sample_size > 0 &&
                         dns::answer_count(reply.body) >= request.sample_size;
  if (request.is_dns && !is_sample)
    erase(key_of(digest, request, true));
  const auto& key = key_of(digest, request, is_sample);
  if (!is_answer) {
    if ((reply.status == 403 && (!origin.grant || !request.resolves_token)) ||
        is_query_not_found(reply.body))
      erase(key);
    return;
  }
  state_index_ = std::max(state_index_, origin.state_index);
  auto* saved = entries_.peek(key);
  // Reordering touches much memory, and is needless while an entry is recent.
  if (saved && stores_ - saved->used_at > entries_.size() / 16)
    entries_.find(key)->used_at = stores_;
  if (saved && origin.state_index > 0 &&
      origin.state_index < saved->state_index)
    return; // a later response has overtaken it
  saved = update(key, saved, request, reply, token->generation, origin);
  if (!saved)
    return;
  saved->state_index = origin.state_index;
  saved->confirmed_at =
      origin.received_at - std::chrono::milliseconds(std::min<std::uint64_t>(
                               reply.source.last_contact_ms, UINT32_MAX));
  saved->replays = 0;
  if (origin.is_weighted)
    add_weight_sample(saved->first_addresses, reply.body);
}

// Most responses repeat the last one, which needs no allocation.
saved_answers::entry*
saved_answers::update(const std::string& key, entry* saved,
                      const saved_request& request, const remote_reply& reply,
                      std::uint64_t generation, const answer_origin& origin) {
  if (saved && saved->generation == generation &&
      (request.is_dns ? saved->packet.size() == reply.body.size()
                      : is_same_reply(*saved->reply, reply))) {
    note_change(*saved, unsaved_change::age);
    if (!request.is_dns)
      return saved;
    if (unsaved_ != unsaved_change::content &&
        packet_checksum(saved->packet) != packet_checksum(reply.body))
      note_change(*saved, unsaved_change::content);
    saved->packet = reply.body;
    return saved;
  }
  if (reply.body.size() > settings_.bytes_max / 2) {
    erase(key);
    return nullptr;
  }
  entry updated{.reply = request.is_dns ? lasting_part({.status = 200})
                                        : lasting_part(reply),
                .generation = generation,
                .packet = request.is_dns ? reply.body : "",
                .client = share_of(request, reply, origin),
                .has_key_values = request.has_key_values};
  updated.is_in_file = may_write(updated);
  note_change(updated, unsaved_change::content);
  if (saved) {
    note_change(*saved, unsaved_change::content);
    updated.first_addresses = std::move(saved->first_addresses);
  }
  updated.first_addresses.reserve(origin.is_weighted ? dns_weight_samples_max
                                                     : 0);
  store(key, std::move(updated));
  return entries_.find(key);
}

void saved_answers::note_change(const entry& saved, unsaved_change change) {
  if (saved.is_in_file)
    unsaved_ = std::max(unsaved_, change);
}

void saved_answers::store(const std::string& key, entry updated) {
  constexpr std::size_t index_bytes = 192;
  const auto records = updated.reply->records;
  const auto weight = records ? records->weight : 0;
  if (weight > settings_.record_bytes_max / 4 * 3) {
    erase(key);
    return;
  }
  updated.bytes = sizeof updated + index_bytes + key.size() +
                  updated.packet.size() +
                  (updated.first_addresses.capacity() * sizeof(ip_address));
  updated.reply = replies_.acquire(updated.reply);
  updated.used_at = ++stores_;
  auto* previous = entries_.find(key);
  records_.replace(previous ? previous->reply->records : nullptr, records);
  if (previous) {
    bytes_ -= previous->bytes;
    replies_.release(previous->reply);
    if (previous->client != updated.client) // `put` would retain the old share
      entries_.erase(key);
  }
  bytes_ += updated.bytes;
  const auto client = updated.client;
  const auto cost =
      std::max(updated.bytes + memory_of(*updated.reply),
               weight * settings_.bytes_max / settings_.record_bytes_max);
  entries_.put(key, client, cost, std::move(updated));
  while (bytes_ + replies_.bytes() > settings_.bytes_max ||
         records_.weight() > settings_.record_bytes_max) {
    // Otherwise the many small shares of expired tokens would stay forever.
    const bool has_large_share = entries_.largest_share() > entries_.cost() / 4;
    erase(has_large_share ? entries_.victim() : entries_.oldest());
  }
}

void saved_answers::erase(const std::string& key) {
  const auto* saved = entries_.peek(key);
  if (!saved)
    return;
  note_change(*saved, unsaved_change::content);
  records_.replace(saved->reply->records, nullptr);
  replies_.release(saved->reply);
  bytes_ -= saved->bytes;
  entries_.erase(key);
}

saved_answers::entry* saved_answers::find_entry(const saved_request& request,
                                                instant now) {
  const auto& digest = digest_of(request.token);
  const auto* token = tokens_.find(digest);
  auto* saved = entries_.find(key_of(digest, request, request.sample_size > 0));
  if (!saved && request.is_dns)
    saved = entries_.find(key_of(digest, request, request.sample_size == 0));
  // Without a response, the agent would extend the outdated rules in its cache.
  if (token && saved && saved->generation != token->generation &&
      request.resolves_token) {
    saved->generation = token->generation;
    auto cause = token->rights == token_grant::revoked
                     ? token_not_found()
                     : permission_denied(
                           "the token has changed, and no server responds");
    replies_.release(saved->reply);
    saved->reply = replies_.acquire(lasting_part(
        {.status = 403, .body = cause.text, .records = saved->reply->records}));
  }
  if (!token || !saved || saved->generation != token->generation ||
      now >= token->valid_until || now - saved->confirmed_at > request.max_age)
    return nullptr;
  if (token->rights == token_grant::no_acls ||
      now - saved->confirmed_at <= settings_.token_ttl)
    return saved;
  // A server of an earlier release does not say when a token expires.
  const bool may_have_expired =
      !token->rights && !token->is_anonymous && !request.is_dns;
  return settings_.denies_when_down || may_have_expired ? nullptr : saved;
}

std::optional<modify_index>
saved_answers::index_of(const saved_request& request, instant now) {
  const std::lock_guard lock(mutex_);
  const auto* saved = find_entry(request, now);
  return saved ? std::optional(saved->reply->source.index) : std::nullopt;
}

std::optional<remote_reply> saved_answers::find(const saved_request& request,
                                                instant now) {
  const std::lock_guard lock(mutex_);
  const auto* saved = find_entry(request, now);
  if (!saved)
    return std::nullopt;
  auto reply = *saved->reply;
  const auto& token = *tokens_.find(digest_of(request.token));
  reply.saved = {.has_acls = token.rights != token_grant::no_acls};
  if (token.valid_until != instant::max())
    reply.saved->token_lifetime = token.valid_until - now;
  reply.source.mark_outdated(std::max(now - saved->confirmed_at, span{}));
  reply.source.level = http::consistency::stale;
  reply.source.is_cache_only = !reply.is_read;
  return reply;
}

std::string saved_answers::replay(const saved_request& request,
                                  const remote_question& question, instant now,
                                  prng& chance) {
  const std::lock_guard lock(mutex_);
  auto* saved = find_entry(request, now);
  if (!saved)
    return {};
  auto packet = dns::replay(question.packet, question.via, question.rules,
                            saved->packet, chance);
  auto& samples = saved->first_addresses;
  if (!samples.empty() && saved->replays == 0)
    std::erase_if(samples, [present = dns::addresses_in(saved->packet)](
                               const ip_address& sample) {
      return std::ranges::find(present, sample) == present.end();
    });
  if (!samples.empty() && !packet.empty())
    dns::move_to_front(packet, samples[saved->replays++ % samples.size()]);
  return packet;
}

void saved_answers::forget_indexes() {
  const std::lock_guard lock(mutex_);
  state_index_ = 0;
  entries_.each([](auto&, entry& saved) { saved.state_index = 0; });
}

void saved_answers::clear() {
  const std::lock_guard lock(mutex_);
  while (entries_.size() > 0)
    erase(entries_.oldest());
  tokens_.trim(0);
  state_index_ = 0;
}

modify_index saved_answers::state_index() const {
  const std::lock_guard lock(mutex_);
  return state_index_;
}

agent::cluster_history saved_answers::history() const {
  const std::lock_guard lock(mutex_);
  return history_;
}

void saved_answers::set_history(agent::cluster_history history) {
  const std::lock_guard lock(mutex_);
  if (history.servers != history_.servers ||
      history.applied < history_.applied ||
      history.applied > history_.applied + (history_.applied / 8))
    mark(unsaved_change::content);
  history_ = std::move(history);
}

unsaved_change saved_answers::unsaved() const {
  const std::lock_guard lock(mutex_);
  return unsaved_;
}

void saved_answers::mark(unsaved_change change) {
  const std::lock_guard lock(mutex_);
  unsaved_ = std::max(unsaved_, change);
}

std::size_t saved_answers::bytes() const {
  const std::lock_guard lock(mutex_);
  return bytes_ + replies_.bytes() + records_.weight();
}

} // namespace praetor::actors
