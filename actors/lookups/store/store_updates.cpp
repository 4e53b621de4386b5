// How the servers' responses change the copies.

#include "actors/lookups/store/answer_store.hpp"

#include "actors/lookups/store/service_forms.hpp"
#include "dns/recursion.hpp"
#include "dns/replay.hpp"
#include "http/replies.hpp"
#include "protocol/base/errors.hpp"

namespace praetor::actors {

namespace {

// Sending a shorter body again costs less than decoded records do.
constexpr std::size_t patched_body_bytes_min = std::size_t{32} << 10;

std::string_view text_of(const http::rendered& response) {
  return response.body ? *response.body : std::string_view();
}

bool is_worth_a_copy(const http::rendered& response) {
  return response.status == 200 || response.status == 404 ||
         (response.status == 403 && !is_token_not_found(text_of(response)));
}

bool ends_copy(const store_request& request, const http::rendered& failure,
               const reply_facts& facts) {
  return (failure.status == 403 &&
          (!facts.grant || !request.about.resolves_token)) ||
         is_query_not_found(text_of(failure));
}

// A blocking query may have waited for the agent instead of a change.
instant confirmation_time(const stored_read& read,
                          const http::read_source& source,
                          instant watches_confirmed) {
  return std::max(read.sent_at,
                  read.request.index > 0 ? watches_confirmed : instant{}) -
         std::chrono::milliseconds(
             std::min<std::uint64_t>(source.last_contact_ms, UINT32_MAX));
}

// A result without a grant suggests that a restore has brought the token back,
// so its next denial must be news.
void doubt_revocation(const stored_read& read, const reply_facts& facts) {
  if (auto& token = *read.token; !facts.grant &&
                                 read.generation == token.generation &&
                                 token.rights == token_grant::revoked)
    token.rights.reset();
}

bool has_host_names(const model::record_set& records) {
  bool found = false;
  records.each([&](const auto& record) {
    if (const auto* entry = std::get_if<model::service_entry>(&record->value))
      found = found || !parse_ip_address(entry->service->address.empty()
                                             ? entry->node->address
                                             : entry->service->address);
  });
  return found;
}

// Returns true if the copy has grown.
bool note_first_address(stored_copy& copy, std::string_view response) {
  constexpr std::size_t samples_max = 128;
  const auto addresses = dns::addresses_in(response);
  auto& samples = copy.first_addresses;
  const auto capacity = samples.capacity();
  if (samples.size() == samples_max)
    samples.erase(samples.begin());
  if (addresses.size() > 1)
    samples.push_back(addresses.front());
  return samples.capacity() > capacity;
}

// Each kind of copy has its own share, so that a scan of keys or a flood of
// unknown names does not displace the same client's services. Any token works
// without ACLs and on some routes, so those have one share.
client_id share_of(const stored_copy& copy, client_id client) {
  const auto& token = *copy.token;
  const bool is_dns = copy.kind() != copy_kind::http && !copy.is_spare;
  if (!is_dns && !token.is_anonymous &&
      token.rights.value_or(token_grant::revoked) <= token_grant::no_acls)
    client = {};
  const std::uint64_t kind = (copy.is_negative ? 1U : 0U) | (is_dns ? 2U : 0U) |
                             (copy.about.has_key_values ? 4U : 0U);
  constexpr std::uint64_t kind_bits = 7U << 8U;
  return client_id{(static_cast<std::uint64_t>(client) & ~kind_bits) |
                   (kind << 8U)};
}

} // namespace

void answer_store::note_change(const stored_copy& copy, unsaved_change change) {
  if (copy.is_in_file)
    unsaved_ = std::max(unsaved_, change);
}

void answer_store::on_erase(stored_copy& copy) {
  note_change(copy, unsaved_change::content);
  unschedule(copy);
  if (copy.topic && copy.topic->copies.size() == 1) {
    shown_forgotten_ = std::max(shown_forgotten_, copy.topic->seen);
    notices_.unfollow(copy.about.topic);
  }
}

void answer_store::show(stored_copy& shown, modify_index index, instant now) {
  const auto& about = shown.about;
  auto* topic = shown.topic;
  shown_ = std::max(shown_, index);
  auto& of_kind = about.has_key_values ? shown_keys_ : shown_catalog_;
  if (!about.resolves_token)
    of_kind = std::max(of_kind, index);
  // Different prefixes share a topic, and do not contradict each other.
  if (about.is_key_prefix)
    shown_prefixes_ = std::max(shown_prefixes_, index);
  if (topic == nullptr || about.is_key_prefix)
    return;
  // The file says which copies would go back.
  if (topic->note_seen(*shown.token, index) && topic->copies.size() > 1)
    note_change(shown, unsaved_change::content);
  if (index <= topic->seen)
    return;
  topic->seen = index;
  topic->seen_at = now;
  for (auto* copy : topic->copies)
    if (copy->through < index) {
      note_change(*copy, unsaved_change::content);
      review(*copy, now);
    }
}

void answer_store::set_content(stored_copy& copy, const store_request& request,
                               const view_content_ptr& content) {
  const auto& response = *content->response();
  const auto body = text_of(response);
  if (copy.kind() == copy_kind::dns) {
    copy.is_negative = dns::is_name_error(body);
    copy.has_aliases = !copy.about.is_exact || dns::has_alias(body);
  } else {
    copy.is_negative = is_empty_result(response);
    copy.is_large = body.size() >= patched_body_bytes_min;
  }
  if (copy.kind() == copy_kind::service) {
    copy.has_aliases = has_host_names(*response.records);
    copy.is_sample = is_sample(*content);
  }
  // Renewing a key's TTL changes its response, but is not announced.
  if (copy.about.has_key_values)
    copy.about.is_exact =
        request.about.is_exact && !response.records &&
        body.find("\"ExpirationTTL\"") == std::string_view::npos;
  note_change(copy, unsaved_change::content);
  copies_.set_content(copy, content, share_of(copy, request.client));
  copy.is_in_file = may_write(copy);
  note_change(copy, unsaved_change::content);
}

// Completes `fetched`, and returns its copy unless the store has a better one.
stored_copy* answer_store::put(const stored_read& read, view_snapshot& fetched,
                               const reply_facts& facts, instant now) {
  const auto& request = read.request;
  const auto& response = *fetched.content->response();
  if (read.witness_changes && !accept_hashed(read, response.status, facts))
    return nullptr;
  const auto state_index = facts.state_index.value_or(0);
  const auto changed_at = std::min(
      facts.changed_at > 0 ? facts.changed_at : fetched.index, state_index);
  // Without a grant, a reply may be from before a change since its request.
  fetched.rights.generation =
      facts.grant || read.generation == read.token->generation
          ? grants_.note(*read.token, facts, now)
          : 0;
  if (grants_.has_news())
    wake_by(now);
  fetched.through = std::min(
      std::max({facts.read_from, facts.min_index, changed_at}), state_index);
  fetched.era = era_;
  if (!is_worth_a_copy(response)) {
    auto* gone = copies_.find(*read.token, request.key);
    if (gone && ends_copy(request, response, facts))
      copies_.erase(*gone);
    return nullptr;
  }
  doubt_revocation(read, facts);
  if (request.kind() == copy_kind::service && !response.records)
    return nullptr;
  auto& copy = copies_.find_or_add(read.token, request);
  if (copy.content &&
      (fetched.rights.generation == 0 ||
       (state_index > 0 && fetched.through < copy.changed_at))) {
    if (!read.is_refresh)
      show(copy, changed_at, now);
    return nullptr; // a later response has overtaken it
  }
  if (!copy.content || !copy.content->equals(*fetched.content))
    set_content(copy, request, fetched.content);
  else if (state_index > 0)
    fetched.through = std::max(fetched.through, copy.through);
  note_change(copy, copy.rights.generation == fetched.rights.generation
                        ? unsaved_change::age
                        : unsaved_change::content);
  const auto source = fetched.source.value_or(http::read_source());
  copy.rights = fetched.rights;
  copy.index = source.index;
  copy.tells_consistency = source.tells_consistency;
  copy.changed_at = changed_at;
  copy.through = fetched.through;
  copy.confirmed_at = confirmation_time(read, source, watches_confirmed_);
  copy.is_outdated = copy.has_failed = copy.was_current = false;
  // The result may be from just before the change of the permissions.
  copy.is_unverified =
      read.generation != fetched.rights.generation || outage_start_.has_value();
  if (!read.is_refresh) {
    if (copy.recent_reads == 0 || request.index > 0)
      copy.read_at = now;
    copy.is_spare = false;
    copy.is_wanted =
        copy.is_wanted || request.kind() == copy_kind::service ||
        (!request.is_internal &&
         std::max(request.max_age, accepted_age(request)) >= span{});
    show(copy, changed_at, now);
  }
  note_witness(copy, now);
  return &copy;
}

// In an outage, a service's records answer requests that the host has not made
// before.
void answer_store::want_spare(const stored_read& read, instant now) {
  const auto& name = read.request.service;
  auto* copy = service_copy(*read.token, name);
  if (copy == nullptr) {
    if (read.token->rights == token_grant::revoked ||
        copies_.is_nearly_full() || !settings_.outage.serve_stale)
      return;
    copy = &copies_.find_or_add(read.token, service_request(name));
    copy->is_wanted = copy->is_negative = copy->is_spare = true;
    copy->read_at = now;
    copies_.set_content(*copy, nullptr, share_of(*copy, read.request.client));
  } else if (now - copy->read_at > steady_pause_max) {
    count_read(*copy, now);
  } else {
    return;
  }
  review(*copy, now);
}

void answer_store::end_refresh(const stored_read& read, bool has_succeeded,
                               instant now) {
  PRAETOR_ASSERT(running_refreshes_ > 0);
  --running_refreshes_;
  wake_by(now);
  auto* copy = copies_.find(*read.token, read.request.key);
  if (copy == nullptr)
    return;
  copy->is_refreshing = false;
  // The next patch of a copy that keeps changing needs its records.
  const bool is_busy =
      read.sent_at < copy->refreshed_at + std::chrono::seconds(1);
  if ((!is_steady(*copy, now) && !is_busy) || copy->is_sample)
    copies_.pack(*copy);
  copy->has_failed = !has_succeeded || !copy->content;
  if (copy->has_failed || !read.is_first)
    copy->refreshed_at = read.sent_at;
  if (read.leads || read.generation != read.token->generation)
    lead_topic(*copy, now);
  review(*copy, now);
}

std::optional<view_snapshot> answer_store::complete(const stored_read& read,
                                                    const remote_reply& reply,
                                                    instant now) {
  const std::scoped_lock lock(mutex_);
  const bool may_be_shared = !read.is_refresh && !read.request.is_internal;
  if (may_be_shared && reply.facts.serial == last_reply_.serial)
    if (auto content = last_reply_.content.lock()) {
      std::optional same = last_reply_.head;
      same->content = std::move(content);
      return same;
    }
  auto fetched = read_view_reply(reply, read.base, {}, copies_.records(), now);
  if (!fetched)
    return std::nullopt;
  const bool is_evicted =
      read.is_refresh && !copies_.find(*read.token, read.request.key);
  auto* copy = is_evicted ? nullptr : put(read, *fetched, reply.facts, now);
  if (read.is_refresh) {
    // A refusal must not delay the attempt with the next witness.
    const bool is_refused =
        read.witness_changes && reply.status == hashed_token::refused_status;
    end_refresh(read, is_refused || (copy && reply.facts.state_index), now);
  } else if (copy) {
    // Other tokens may already have its compressed form.
    fetched->content = copy->content ? copy->content : fetched->content;
    review(*copy, now);
    // Only a server that states `read_from` limits a huge service's records.
    if (copy->about.is_service && copy->kind() == copy_kind::http &&
        reply.facts.read_from > 0)
      want_spare(read, now);
    if (copy->kind() == copy_kind::service && !is_steady(*copy, now))
      copies_.pack(*copy);
  }
  if (may_be_shared && reply.facts.serial > 0) {
    last_reply_.serial = reply.facts.serial;
    last_reply_.head = *fetched;
    last_reply_.content = std::exchange(last_reply_.head.content, nullptr);
  }
  if (fetched->records())
    wake_by(now + steady_pause_max);
  copies_.trim();
  return fetched;
}

void answer_store::complete(const stored_read& read, const remote_packet& reply,
                            bool is_sample, instant now) {
  const std::scoped_lock lock(mutex_);
  const auto& facts = reply.facts;
  auto* copy = copies_.find(*read.token, read.request.key);
  bool is_needed = dns::is_settled(reply.bytes) && (copy || !read.is_refresh);
  const bool has_whole = copy && copy->content && !copy->is_sample;
  const bool is_known = is_needed && copy && copy->content &&
                        dns::has_answers_of(text_of(*copy->content->response()),
                                            reply.bytes, is_sample);
  // Three of the instances must not replace all of them.
  if (is_sample && has_whole && is_known && !is_behind(*copy) &&
      copy->rights.generation == read.token->generation)
    is_needed = false;
  if (is_needed) {
    // The order of the records is not worth a write of the file.
    const auto unsaved = unsaved_;
    const bool is_repeated = is_known || (is_sample && copy && !has_whole);
    view_snapshot fetched{.content = std::make_shared<const view_content>(
                              http::text_reply(reply.bytes)),
                          .rights = {.has_known_expiry = true}};
    copy = put(read, fetched, facts, now);
    if (is_repeated)
      unsaved_ = std::max(unsaved, std::min(unsaved_, unsaved_change::age));
    if (copy) {
      copy->is_sample = is_sample;
      review(*copy, now);
    }
  }
  // The server may have refused the records only for the moment.
  if (copy && copy->about.is_service && !read.is_refresh && facts.read_from > 0)
    want_spare(read, now);
  // The server states only when the name itself has changed.
  if (copy && copy->has_aliases && !read.is_refresh)
    shown_ = std::max(shown_, facts.state_index.value_or(0));
  if (copy && dns_.weighted_order && note_first_address(*copy, reply.bytes))
    copies_.set_content(*copy, copy->content, copy->share); // to charge it
  if (read.is_refresh)
    end_refresh(read, is_needed && copy && facts.state_index, now);
  copies_.trim();
}

bool answer_store::confirm_service(const stored_read& query,
                                   const reply_facts& facts, instant now) {
  const std::scoped_lock lock(mutex_);
  auto* copy = service_copy(*query.token, query.request.service);
  if (copy == nullptr || !copy->content || facts.changed_at == 0 ||
      facts.changed_at > known_through(*copy) ||
      copy->rights.generation != query.token->generation)
    return false;
  copy->is_spare = false;
  copy->through = std::max(copy->through, facts.read_from);
  if (!outage_start_)
    copy->confirmed_at = std::max(copy->confirmed_at, query.sent_at);
  show(*copy, facts.changed_at, now);
  review(*copy, now);
  return true;
}

void answer_store::pass_token_news(instant now) {
  if (!grants_.has_news())
    return;
  if (settings_.outage.serve_stale)
    unsaved_ = unsaved_change::content;
  wake_by(now);
}

bool answer_store::note_reply(const std::string& token,
                              const reply_facts& facts, instant now) {
  const std::scoped_lock lock(mutex_);
  state_index_ = std::max(state_index_, facts.state_index.value_or(0));
  if (facts.state_index && !outage_start_)
    heard_at_ = now;
  if (!facts.grant || facts.token_topic) // `put` knows which token that is
    return true;
  const bool is_latest = grants_.note(*token_for(token), facts, now) != 0;
  pass_token_news(now);
  return is_latest;
}

void answer_store::note_unordered_grant(const std::string& token,
                                        const token_grant& grant, instant now) {
  const std::scoped_lock lock(mutex_);
  grants_.doubt(*token_for(token), grant);
  pass_token_news(now);
}

void answer_store::note_shown(modify_index index) {
  const std::scoped_lock lock(mutex_);
  shown_ = std::max(shown_, index);
}

// One restore can cause a second reset after some copies have the restored
// data. Their indexes are lost here, so these two numbers keep their order.
void answer_store::reset_indexes() {
  constexpr modify_index seen_by_access = 1;
  constexpr modify_index seen_by_host = 2;
  copies_.each([&](stored_copy& copy) {
    settle(copy);
    copy.watched_through = watched_through(copy);
    copy.watch = 0; // it may wait for an index that the servers have lost
  });
  copies_.each([&](stored_copy& copy) {
    if (!copy.topic || copy.about.is_key_prefix)
      return;
    copy.topic->seen = std::max(copy.topic->seen, copy.changed_at);
    copy.topic->note_seen(*copy.token, copy.changed_at);
  });
  copies_.each([&](stored_copy& copy) {
    if (would_go_back(copy))
      copy.through = 0;
    else
      copy.through = is_behind(copy) ? seen_by_access : seen_by_host;
    copy.changed_at = copy.watched_through = 0;
    copy.is_outdated = true;
    copy.refreshed_at = instant::min();
    copy.lacks_witness = false;
  });
  copies_.each([&](stored_copy& copy) {
    if (copy.topic) {
      copy.topic->seen = std::min(copy.topic->seen, seen_by_host);
      if (copy.topic->copies.front() == &copy)
        for (auto& [access, seen] : copy.topic->seen_by_access)
          seen = std::min(seen, seen_by_access);
      copy.topic->fetched = 0;
    }
  });
  shown_ = shown_keys_ = shown_prefixes_ = shown_catalog_ = 0;
  shown_forgotten_ = shown_before_reset_ = state_index_ = 0;
  ++era_;
  quiet_until_ = {};
  grants_.forget_indexes();
  notices_.clear();
  must_review_ = true;
  wake_by(instant::min());
}

void answer_store::forget_indexes(modify_index floor) {
  const std::scoped_lock lock(mutex_);
  reset_indexes();
  shown_before_reset_ = state_index_ = floor;
}

void answer_store::clear() {
  const std::scoped_lock lock(mutex_);
  std::vector<stored_copy*> all;
  copies_.each([&](stored_copy& copy) { all.push_back(&copy); });
  for (auto* copy : all)
    copies_.erase(*copy);
  reset_indexes();
}

} // namespace praetor::actors
