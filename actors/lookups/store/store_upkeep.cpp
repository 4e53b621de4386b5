// Which topics the store follows, and when it reads a copy again.

#include "actors/lookups/store/answer_store.hpp"

#include "dns/replay.hpp"

namespace praetor::actors {

namespace store_timing {
namespace {

using namespace std::chrono_literals;

// A copy that keeps changing is read again at most this often.
constexpr span steady_spacing = 1s;
constexpr span rare_spacing = 18s;
// A copy is kept current for this long after its last read.
constexpr span followed_time = 7 * 24h;
constexpr span polled_time = 1h;
// A watcher sends its next blocking query within this time.
constexpr span watch_pause = 5s;
constexpr span unpacked_time = 2 * steady_pause_max;

constexpr std::size_t running_max = 16;
// A larger copy is kept current only while it is in steady use.
constexpr std::size_t rare_bytes_max = std::size_t{256} << 10;

// Spreads the reads that one change causes in a large fleet.
span batch_interval(std::size_t agents) {
  return 1s + (2ms * static_cast<int>(std::min<std::size_t>(agents, 5000)));
}

// All agents together send at most 5,000 paced reads per second.
span pace(std::size_t agents) {
  return 200us * static_cast<int>(std::clamp<std::size_t>(agents, 10, 5000));
}
constexpr span burst_time = 30s;

std::size_t size_of(const view_content& content) {
  const auto& response = *content.response();
  if (response.records)
    return response.records->encoded_size;
  return response.body ? response.body->size() : 0;
}

// A copy that is behind what its host has seen is of little use in an outage,
// so it is read again at once. This bounds that cost for a topic that keeps
// changing: the more copies it has, the fewer reads they get together.
span catch_up_spacing(const stored_copy& copy, std::size_t agents) {
  const auto copies =
      static_cast<int>(std::min<std::size_t>(copy.topic->copies.size(), 100));
  const auto sent_bytes = copy.records() ? 0 : size_of(*copy.content);
  return std::min(rare_spacing,
                  std::max<span>({2ms * copies * copies, pace(agents),
                                  4us * static_cast<int>(sent_bytes)}));
}

} // namespace
} // namespace store_timing

void answer_store::wake_by(instant time) {
  if (time >= wake_at_ || !wake_)
    return;
  wake_at_ = instant::min();
  wake_();
}

void answer_store::set_waker(std::function<void()> wake) {
  const std::scoped_lock lock(mutex_);
  wake_ = std::move(wake);
}

// Records what is known of the copy, before the source of that knowledge ends.
void answer_store::settle(stored_copy& copy) {
  copy.confirmed_at = known_at(copy);
  copy.through = known_through(copy);
}

bool answer_store::is_kept_current(const stored_copy& copy, instant now) const {
  using namespace store_timing;
  const auto& token = *copy.token;
  if (!copy.about.can_refetch || !can_refresh(copy) ||
      now >= token.valid_until || token.rights == token_grant::revoked)
    return false;
  if (is_steady(copy, now))
    return copy.content || copy.kind() == copy_kind::service;
  const bool is_followed =
      (copy.topic && notices_.is_supported()) || copy.about.resolves_token;
  if (!settings_.outage.serve_stale)
    return false;
  if (copy.content && copy.rights.generation != token.generation)
    return now - copy.read_at <= followed_time;
  const auto idle_time = now - copy.read_at;
  return idle_time <= (is_followed ? followed_time : polled_time) &&
         (copy.kind() == copy_kind::service ||
          (copy.content && (size_of(*copy.content) <= rare_bytes_max ||
                            (idle_time <= polled_time && is_behind(copy)))));
}

// In an outage, one read of a newer copy would end the older ones. So they
// follow its refresh, but theirs lead no others, or that might never end.
bool answer_store::lags(const stored_copy& copy) const {
  return copy.topic && known_through(copy) < copy.topic->fetched;
}

void answer_store::lead_topic(const stored_copy& copy, instant now) {
  if (!copy.topic || copy.about.is_key_prefix ||
      copy.changed_at <= copy.topic->fetched)
    return;
  copy.topic->fetched = copy.changed_at;
  for (auto* other : copy.topic->copies)
    review(*other, now);
}

std::optional<answer_store::refresh_need>
answer_store::need_of(const stored_copy& copy, instant now) const {
  using namespace store_timing;
  const bool has_lost_rights = copy.rights.generation != copy.token->generation;
  if (copy.is_refreshing || !(copy.is_wanted || has_lost_rights) ||
      !is_kept_current(copy, now))
    return std::nullopt;
  const bool steady = is_steady(copy, now) && !copy.is_sample;
  const refresh_need in_turn{copy.refreshed_at + rare_spacing};
  const refresh_need at_once{copy.has_failed ? in_turn.due : instant::min(),
                             steady};
  if (!copy.content || has_lost_rights)
    return at_once;
  if (has_running_watch(copy) || (copy.watch != 0 && !is_behind(copy)))
    return std::nullopt;
  const bool is_in_demand = copy.read_at > copy.refreshed_at;
  const bool is_optional =
      copy.kind() == copy_kind::dns && copy.about.is_service;
  if (is_behind(copy) && !is_optional) {
    const bool is_in_use = now - copy.read_at <= polled_time;
    const auto spacing =
        std::min(is_in_use ? catch_up_spacing(copy, agents_) : rare_spacing,
                 is_in_demand ? steady_spacing : rare_spacing);
    return refresh_need{std::max({at_once.due, copy.watched_at + steady_spacing,
                                  copy.refreshed_at + spacing}),
                        is_in_demand ||
                            copy.topic->copies.size() <= running_max};
  }
  if (now < copy.watched_at + watch_pause)
    return refresh_need{copy.watched_at + watch_pause};
  if (copy.is_unverified || (copy.is_outdated && !is_optional && lags(copy)))
    return at_once;
  if (copy.is_outdated || is_behind(copy))
    return steady && is_in_demand && !copy.has_failed
               ? refresh_need{copy.refreshed_at + steady_spacing, true}
               : in_turn;
  if (copy.is_sample && copy.kind() == copy_kind::dns)
    return in_turn;
  // Some responses also depend on other topics.
  const bool is_announced =
      copy.about.has_key_values || now - copy.read_at > polled_time ||
      (copy.about.is_exact &&
       !(copy.kind() == copy_kind::dns && copy.has_aliases));
  if (copy.topic ? notices_.is_supported() && is_announced : copy.is_negative)
    return std::nullopt;
  return refresh_need{std::max(in_turn.due, copy.confirmed_at + rare_spacing)};
}

void answer_store::unschedule(stored_copy& copy) {
  if (auto slot = std::exchange(copy.scheduled, std::nullopt))
    refreshes_.at(copy.is_urgent ? 1 : 0).erase(*slot);
}

// Call this whenever anything about the copy may have changed.
void answer_store::review(stored_copy& copy, instant now) {
  const auto& token = *copy.token;
  const bool has_view =
      copy.watch != 0 || now < copy.watched_at + store_timing::watch_pause;
  if (copy.is_wanted && copy.content && copy.topic && !copy.is_outdated &&
      (!has_view || is_steady(copy, now)) && is_kept_current(copy, now)) {
    notices_.follow(copy.about.topic, copy.through);
    copy.is_outdated = notices_.outdates(copy.about.topic, copy.through);
    if (token.has_acls() && token.topic != notices::topic::none) {
      notices_.follow(token.topic, token.through);
      notices_.follow(notices::rules_topic(), token.through);
    }
    if (!outage_start_)
      wake_by(notices_.next_poll());
  }
  auto need = need_of(copy, now);
  if (!need)
    return unschedule(copy);
  auto due = std::max(need->due, now);
  if (!need->is_urgent && copy.content &&
      copy.rights.generation == token.generation) {
    const auto interval = store_timing::batch_interval(agents_);
    due += interval - (due.time_since_epoch() % interval);
  }
  if (copy.scheduled && copy.is_urgent == need->is_urgent &&
      copy.scheduled->first <= due)
    return;
  unschedule(copy);
  copy.is_urgent = need->is_urgent;
  copy.scheduled = {due, ++refresh_count_};
  refreshes_.at(copy.is_urgent ? 1 : 0).emplace(*copy.scheduled, &copy);
  if (!outage_start_ && running_refreshes_ < store_timing::running_max)
    wake_by(copy.is_urgent ? due : std::max(due, paced_until_));
}

// Any reply states its token's permissions, so only one copy is read for a
// token that may have changed.
void answer_store::review_token(token_state& token, instant now) {
  if (std::exchange(token.has_news, false))
    for (auto* copy : token.copies)
      review(*copy, now);
  if (!token.has_acls() ||
      !(notices_.outdates(token.topic, token.through) ||
        notices_.outdates(notices::rules_topic(), token.through)))
    return;
  for (auto* copy : token.copies)
    if (copy->is_wanted && copy->watch == 0 && !copy->is_refreshing &&
        is_kept_current(*copy, now)) {
      settle(*copy);
      copy->is_unverified = true;
      return review(*copy, now);
    }
}

void answer_store::on_notice(notices::topic id, modify_index index,
                             instant now) {
  auto* topic = copies_.find(id);
  if (topic == nullptr) { // of a token or the rules
    must_review_tokens_ = true;
    return;
  }
  bool is_news = false;
  for (auto* copy : topic->copies) {
    const bool has_view =
        copy->watch != 0 || now < copy->watched_at + store_timing::watch_pause;
    if (is_covered(*copy))
      settle(*copy);
    if (has_view && !is_steady(*copy, now))
      continue;
    is_news = is_news || (copy->is_wanted && !copy->is_outdated);
    copy->is_outdated = copy->is_outdated || copy->through < index;
  }
  // Further notices would tell nothing until a copy has been read again.
  if (!is_news)
    notices_.unfollow(id);
}

void answer_store::on_report(const notices::poll& sent,
                             const std::optional<notices::report>& response,
                             bool is_supported, instant now) {
  const std::scoped_lock lock(mutex_);
  if (!notices_.awaits(sent))
    return;
  const bool was_supported = notices_.is_supported();
  if (!response || response->position == 0) {
    notices_.on_failure(is_supported, now);
    quiet_until_ = {};
  } else {
    for (auto [id, index] : response->changed)
      on_notice(id, index, now);
    if (must_review_tokens_)
      grants_.each([&](token_state& token) {
        if (is_covered(token))
          token.covered_until = notices_confirmed_;
      });
    notices_.on_report(sent, *response);
    for (auto [id, index] : response->changed)
      if (const auto* topic = copies_.find(id))
        for (auto* copy : topic->copies)
          review(*copy, now);
    if (settings_.outage.serve_stale)
      unsaved_ = std::max(unsaved_, unsaved_change::age);
  }
  must_review_ = must_review_ || was_supported != notices_.is_supported();
}

void answer_store::note_contact(instant sent_at,
                                std::optional<instant> quiet_until) {
  constexpr span gap_min = std::chrono::seconds(3);
  // After a gap, the blocking queries first have to reach that server.
  constexpr span moving_time = std::chrono::seconds(2);
  const std::scoped_lock lock(mutex_);
  if (sent_at - pinged_at_ >= gap_min)
    contact_start_ = sent_at;
  pinged_at_ = std::max(pinged_at_, sent_at);
  heard_at_ = std::max(heard_at_.value_or(sent_at), sent_at);
  if (pinged_at_ - contact_start_ >= moving_time)
    watches_confirmed_ = pinged_at_;
  if (quiet_until && notices_.is_connected() && !outage_start_) {
    notices_confirmed_ = std::max(notices_confirmed_, sent_at);
    quiet_until_ = *quiet_until;
  }
}

void answer_store::doubt_watches(instant now) {
  const std::scoped_lock lock(mutex_);
  contact_start_ = std::max(contact_start_, now);
}

void answer_store::set_level(agent::service_level level, instant now) {
  constexpr span election_time = std::chrono::seconds(5);
  const std::scoped_lock lock(mutex_);
  if (std::exchange(level_, level) == level)
    return;
  if (level != agent::service_level::full) {
    outage_start_ = outage_start_.value_or(now);
    has_lost_servers_ |= level == agent::service_level::none;
    quiet_until_ = {};
    if (settings_.outage.serve_stale)
      unsaved_ = std::max(unsaved_, unsaved_change::age);
    return;
  }
  const bool may_be_recovered =
      std::exchange(has_lost_servers_, false) ||
      now - outage_start_.value_or(now) >= election_time;
  outage_start_.reset();
  outage_end_ = now;
  paced_until_ = now; // all agents return at the same time
  copies_.each([&](stored_copy& copy) {
    settle(copy);
    copy.is_unverified = copy.is_unverified || may_be_recovered;
    copy.has_failed = false;
  });
  must_review_ = true;
  wake_by(now);
}

agent::service_level answer_store::level() const {
  const std::scoped_lock lock(mutex_);
  return level_;
}

span answer_store::since_outage(instant now) const {
  const std::scoped_lock lock(mutex_);
  if (outage_start_)
    return {};
  return outage_end_ ? now - *outage_end_ : span::max();
}

void answer_store::set_dns(const dns::settings& rules) {
  const std::scoped_lock lock(mutex_);
  dns_ = rules;
  token_for("");
  copies_.each([&](stored_copy& copy) {
    if (copy.kind() != copy_kind::dns)
      return;
    settle(copy);
    copy.is_unverified = must_review_ = true; // it has the previous TTLs
    wake_by(instant::min());
  });
}

void answer_store::add_refresh(stored_copy& copy, store_work& work,
                               instant now) {
  auto request = store_request_for(std::string(copy.key()), dns_);
  if (!request)
    return;
  stored_read read{.request = *std::move(request),
                   .token = copy.token,
                   .is_refresh = true,
                   .is_first = !copy.content || copy.is_unverified,
                   .leads =
                       !lags(copy) && !is_behind(copy) && !copy.is_unverified};
  const auto& secret = read.request.token = copy.token->secret.value_or("");
  read.request.client = copy.share;
  start(read, now);
  copy.is_refreshing = true;
  ++running_refreshes_;
  const request_plan plan{.sent_for = request_plan::purpose::refresh};
  if (copy.kind() == copy_kind::dns) {
    const bool needs_tcp =
        copy.content &&
        store_timing::size_of(*copy.content) > dns::refresh_udp_size;
    remote_question query{dns::query_for_key(copy.key().substr(1)),
                          needs_tcp ? dns::transport::tcp : dns::transport::udp,
                          dns_, secret};
    query.rules.has_recursors = false;
    query.plan = plan;
    query.service = read.request.service;
    work.queries.emplace_back(std::move(read), std::move(query));
    return;
  }
  auto rpc = fetch_for(read.request);
  rpc.plan = plan;
  if (!copy.token->secret) {
    rpc.plan.hashed = hashed_token_for(copy, now);
    read.witness_changes = copy.topic->witness_changes;
  }
  add_base(read, copy, rpc);
  work.reads.emplace_back(std::move(read), std::move(rpc));
}

void answer_store::take_refreshes(store_work& work, instant now) {
  using namespace store_timing;
  for (const bool is_urgent : {true, false}) {
    auto& queue = refreshes_.at(is_urgent ? 1 : 0);
    while (!queue.empty() && running_refreshes_ < running_max &&
           queue.begin()->first.first <= now &&
           (is_urgent || paced_until_ <= now)) {
      auto& copy = *queue.begin()->second;
      unschedule(copy);
      if (auto need = need_of(copy, now); !need || need->due > now) {
        review(copy, now);
        continue;
      }
      if (!is_urgent)
        paced_until_ = std::max(paced_until_, now - burst_time) + pace(agents_);
      add_refresh(copy, work, now);
    }
  }
  if (running_refreshes_ >= running_max)
    return;
  if (const auto& paced = refreshes_.front(); !paced.empty())
    work.next =
        std::min(work.next, std::max(paced.begin()->first.first, paced_until_));
  if (const auto& urgent = refreshes_.back(); !urgent.empty())
    work.next = std::min(work.next, urgent.begin()->first.first);
}

void answer_store::pack_idle(store_work& work, instant now) {
  // Readers wait meanwhile, so the work is divided.
  constexpr std::size_t packed_at_once = 512;
  constexpr span pause = std::chrono::milliseconds(50);
  std::size_t packed = 0;
  while (auto* copy = copies_.oldest_unpacked()) {
    const auto due = std::max(copy->read_at + store_timing::unpacked_time,
                              copy->refreshed_at + store_timing::watch_pause);
    if (due > now || packed >= packed_at_once) {
      work.next = std::min(
          work.next, std::clamp(due, now + pause, now + steady_pause_max));
      return;
    }
    packed += 1 + copy->records()->size();
    copies_.pack(*copy);
  }
}

store_work answer_store::take_work(std::size_t agents, instant now) {
  const std::scoped_lock lock(mutex_);
  wake_at_ = instant::min();
  agents_ = agents;
  store_work work;
  must_review_tokens_ |= grants_.take_news() || must_review_;
  if (std::exchange(must_review_tokens_, false))
    grants_.each([&](token_state& token) { review_token(token, now); });
  if (std::exchange(must_review_, false))
    copies_.each([&](stored_copy& copy) { review(copy, now); });
  pack_idle(work, now);
  if (!outage_start_) {
    take_refreshes(work, now);
    if (notices_.next_poll() <= now)
      work.poll = notices_.take_poll(now);
    work.next = std::min(work.next, notices_.next_poll());
  }
  copies_.trim();
  wake_at_ = work.next;
  return work;
}

} // namespace praetor::actors
