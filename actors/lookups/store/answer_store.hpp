#pragma once

// An agent's copies of what its host reads, one for each token and request. It
// does no I/O, and any thread may use it. It keeps these invariants:
//
// - A copy answers in place of a server only if a notice would have announced
//   each change of it or its token, up to the newest index that any client of
//   this host has seen or written.
// - Once any client has seen a later change of its topic, a copy is *behind*.
//   It is read again at once, and meanwhile answers only in an outage.
// - If that client's token has the same rules, the copy does not answer at all.
// - In an outage, a copy with an empty result answers only if it was current
//   when contact ended.

#include "actors/config/outage_settings.hpp"
#include "actors/lookups/store/copy_table.hpp"
#include "actors/lookups/store/service_need.hpp"
#include "protocol/agent/cluster_choice.hpp"
#include "protocol/lookups/follower.hpp"
#include "protocol/lookups/server_selector.hpp"

#include <mutex>

namespace praetor::actors {

/// A copy is in steady use after so many reads without a longer pause.
inline constexpr std::uint8_t steady_reads_min = 6;
inline constexpr span steady_pause_max = std::chrono::seconds(30);

/// A refused DNS query fails after this time, before its resolver gives up.
inline constexpr span refused_dns_wait = std::chrono::seconds(2);

/// Which current copies may answer a DNS query in place of a server.
enum class local_use : std::uint8_t { never, if_steady, always };

struct store_settings {
  outage_settings outage = {};
  std::string node_id = {};
  /// Also has the names of the node and its datacenter.
  dns::settings dns = {};
  /// With ACLs, the age beyond which `acl.down_policy` applies.
  span token_ttl = std::chrono::seconds(30);
  bool denies_when_down = false;
  bool forwards_http = false; // `http_config.use_cache` is false
  /// For blocking queries, when no server can apply its own settings.
  span wait_default = std::chrono::minutes(5);
  span wait_max = std::chrono::minutes(10);
  /// For the copies that no view holds.
  std::size_t bytes_max = std::size_t{16} << 20;
  /// For all decoded records.
  std::size_t record_bytes_max = std::size_t{256} << 20;
  std::uint64_t seed = 1;
};

/// A read from its start until its reply.
struct stored_read {
  store_request request;
  token_handle token = {};
  std::uint64_t generation = 0; // of the token, when it was sent
  instant sent_at{};
  view_snapshot base = {}; // the copy that the reply may refer to
  bool is_refresh = false; // no client waits for it
  bool is_first = false;   // no change has caused it, so it delays no other
  bool leads = false;      // the topic's other copies follow its result
  /// Set if it was sent with a `hashed_token`; see `topic_copies`.
  std::optional<std::uint32_t> witness_changes = {};
};

/// What the store needs from the servers; see `store_keeper`.
struct store_work {
  std::optional<notices::poll> poll;
  std::vector<std::pair<stored_read, remote_request>> reads;
  std::vector<std::pair<stored_read, remote_question>> queries;
  instant next = instant::max();
};

/// A copy for DNS in an outage.
struct dns_copy {
  view_content_ptr content = {};
  bool is_current = false;
  bool is_sample = false;
  ip_address first_address = {}; // see `stored_copy::first_addresses`
};

struct found_service {
  service_need need = service_need::nothing;
  view_content_ptr records = {}; // if it needs nothing
};

/// What the file lacks, in ascending order of importance.
enum class unsaved_change : std::uint8_t { none, age, content };

class answer_store {
public:
  explicit answer_store(store_settings settings);

  const store_settings& settings() const { return settings_; }

  // -- store_reads.cpp: what may answer ---------------------------------------

  /// Returns the response if no server is needed. Otherwise adds to `rpc` what
  /// the agent has, and what it can do in an outage.
  std::optional<view_snapshot> begin(stored_read& read, remote_request& rpc,
                                     instant now);
  /// The same for a DNS query. The content has a packet as its body.
  view_content_ptr begin(stored_read& read, remote_question& query,
                         local_use use, instant now);
  found_service find_service(const std::string& token, std::string_view name,
                             local_use use, instant now);
  /// Returns the request for the records that `find_service` has lacked. In an
  /// outage, a packet for the `query` may answer instead.
  remote_request begin_service(stored_read& read, const store_request& query,
                               instant now);
  /// After a failure with `is_outage`. Its source states the age.
  std::optional<view_snapshot> fall_back(const stored_read& read, instant now);
  dns_copy fall_back_dns(const store_request& request, instant now);

  // -- store_updates.cpp: what the servers say --------------------------------

  /// Returns nothing if the reply is a difference that does not fit the base.
  std::optional<view_snapshot> complete(const stored_read& read,
                                        const remote_reply& reply, instant now);
  /// `is_sample`: the service may have further instances.
  void complete(const stored_read& read, const remote_packet& reply,
                bool is_sample, instant now);
  /// For the reply to a query that needed a `confirmation`. Returns false if
  /// the service's copy lacks a change that the reply has.
  bool confirm_service(const stored_read& query, const reply_facts& facts,
                       instant now);
  /// For every reply, before its client gets it. Returns false if its server
  /// has earlier permissions of the token than the agent has seen.
  bool note_reply(const std::string& token, const reply_facts& facts,
                  instant now);
  /// For a successful write at a server below the request's `min_index`. Its
  /// grant is the older one, unless the cluster has been rebuilt.
  void note_unordered_grant(const std::string& token, const token_grant& grant,
                            instant now);
  /// A client has seen the effects of the log up to here.
  void note_shown(modify_index index);
  /// The servers' indexes may have started over. If they have not, clients have
  /// seen nothing beyond `floor`.
  void forget_indexes(modify_index floor);
  void clear();

  // -- store_views.cpp: the views keep copies current -------------------------

  /// `ticket` is not 0 if the fetch waits for the next change of the copy.
  request_plan begin_fetch(stored_read& read, std::uint64_t ticket,
                           instant now);
  void end_fetch(const stored_read& read, std::uint64_t ticket, instant now);
  /// `read` is null if the response is not to be kept.
  std::optional<view_snapshot> complete_fetch(const stored_read* read,
                                              const remote_reply& reply,
                                              const view_snapshot& base,
                                              const response_budget& budget,
                                              instant now);
  /// Whether a view may answer from the version that it has fetched.
  /// `has_failed`: its last fetch has, so it marks its answers as outdated.
  bool allows(const stored_read& read, const view_snapshot& version, span age,
              bool has_failed, instant now);
  /// No view of a revoked host may answer. Returns the previous value.
  bool set_revoked(bool is_revoked);
  /// Moves the copy to the budget of views, and back.
  void hold(const stored_read& read);
  void release(const stored_read& read, instant now);
  /// See `record_pool::replace`.
  void replace_records(const model::record_set_ptr& previous,
                       const model::record_set_ptr& next);
  std::size_t record_bytes() const;

  // -- store_upkeep.cpp: notices and refreshes --------------------------------

  /// Called, with the lock held, when `take_work` is due before its `next`.
  void set_waker(std::function<void()> wake);
  store_work take_work(std::size_t agents, instant now);
  /// `response` is missing after a failure.
  void on_report(const notices::poll& sent,
                 const std::optional<notices::report>& response,
                 bool is_supported, instant now);
  /// A server was current at `sent_at`. If it holds the poll, its silence means
  /// nothing until `quiet_until`.
  void note_contact(instant sent_at, std::optional<instant> quiet_until);
  /// The silence of the blocking queries proves nothing for a while: they are
  /// on their way to another server, or their server is not executing reads.
  void doubt_watches(instant now);
  void set_level(agent::service_level level, instant now);
  agent::service_level level() const;
  /// 0 during one, and `span::max()` before the first.
  span since_outage(instant now) const;
  /// At the start and after a reload.
  void set_dns(const dns::settings& rules);

  // -- store_hashed.cpp: tokens whose secrets are unknown ---------------------

  /// Its own copies can then be refreshed, and it is a witness for others.
  void set_dns_token(const std::string& token);

  // -- store_codec.cpp: the checkpoint; see storage/FORMATS.md ----------------

  /// Appends what the settings allow on disk, and resets `unsaved`.
  void encode(std::string& bytes, instant now);
  /// Requires an empty store, and leaves it empty if it fails.
  status decode(std::string_view bytes, int format, instant encoded_at,
                instant now);
  /// The highest index that a response has come from.
  modify_index state_index() const;
  /// The cluster that the copies and their indexes are from.
  agent::cluster_choice cluster() const;
  void set_cluster(const agent::cluster_choice& choice);
  unsaved_change unsaved() const;
  void mark(unsaved_change change);
  std::size_t bytes() const;

private:
  struct refresh_need {
    instant due;
    bool is_urgent = false; // it is neither batched nor paced
  };

  // store_reads.cpp
  const token_handle& token_for(const std::string& secret);
  void start(stored_read& read, instant now);
  void count_read(stored_copy& copy, instant now);
  stored_copy* service_copy(const token_state& token, std::string_view name);
  bool answers_dns(stored_copy& copy, local_use use, instant now);
  static bool is_steady(const stored_copy& copy, instant now);
  /// The notices report each change of it, and have reported none.
  bool is_covered(const stored_copy& copy) const;
  bool is_covered(const token_state& token) const;
  modify_index known_through(const stored_copy& copy) const;
  bool has_running_watch(const stored_copy& copy) const;
  modify_index watched_through(const stored_copy& copy) const;
  instant known_at(const stored_copy& copy) const;
  /// It may lack the change with this log index.
  bool lacks_change(const stored_copy& copy, modify_index index) const;
  bool is_behind(const stored_copy& copy) const;
  /// It is behind what a token with the same rules has seen.
  bool would_go_back(const stored_copy& copy) const;
  /// As far as the agent knew when contact ended.
  bool is_current(const stored_copy& copy, instant now) const;
  bool may_answer(stored_copy& copy, instant now);
  span accepted_age(const store_request& request) const;
  stored_copy* best_copy(const token_state& token, const store_request& request,
                         instant now);
  modify_index subject_index(const store_request& request);
  request_plan plan_for(const stored_read& read, instant now);
  remote_request fetch_for(const store_request& request) const;
  void add_base(stored_read& read, stored_copy& copy, remote_request& rpc);
  void allow_sample(remote_request& rpc) const;

  // store_updates.cpp
  stored_copy* put(const stored_read& read, view_snapshot& fetched,
                   const reply_facts& facts, instant now);
  void set_content(stored_copy& copy, const store_request& request,
                   const view_content_ptr& content);
  void want_spare(const stored_read& read, instant now);
  void show(stored_copy& shown, modify_index index, instant now);
  void end_refresh(const stored_read& read, bool has_succeeded, instant now);
  void note_change(const stored_copy& copy, unsaved_change change);
  void pass_token_news(instant now);
  void on_erase(stored_copy& copy);
  void reset_indexes();

  // store_upkeep.cpp
  bool is_kept_current(const stored_copy& copy, instant now) const;
  /// A refresh has given another copy of its topic a later change.
  bool lags(const stored_copy& copy) const;
  void lead_topic(const stored_copy& copy, instant now);
  std::optional<refresh_need> need_of(const stored_copy& copy,
                                      instant now) const;
  void review(stored_copy& copy, instant now);
  void review_token(token_state& token, instant now);
  void unschedule(stored_copy& copy);
  void settle(stored_copy& copy);
  void on_notice(notices::topic id, modify_index index, instant now);
  void add_refresh(stored_copy& copy, store_work& work, instant now);
  void take_refreshes(store_work& work, instant now);
  void pack_idle(store_work& work, instant now);
  void wake_by(instant time);

  // store_hashed.cpp
  bool can_refresh(const stored_copy& copy) const;
  std::shared_ptr<const hashed_token> hashed_token_for(const stored_copy& copy,
                                                       instant now) const;
  bool accept_hashed(const stored_read& read, int status,
                     const reply_facts& facts);
  void note_witness(stored_copy& copy, instant now);

  // store_codec.cpp
  bool may_write(const stored_copy& copy) const;
  bool decode_copies(byte_reader& input, instant encoded_at, bool is_recent);

  const store_settings settings_;
  mutable std::mutex mutex_; // guards the rest
  dns::settings dns_;
  std::string dns_token_;
  grant_table grants_;
  copy_table copies_;
  notices::follower notices_;

  // The newest log index that clients have been shown:
  modify_index shown_ = 0;
  modify_index shown_keys_ = 0;
  modify_index shown_prefixes_ = 0;
  modify_index shown_catalog_ = 0;
  modify_index shown_forgotten_ = 0;    // of topics that have no copy any more
  modify_index shown_before_reset_ = 0; // of any subject
  modify_index state_index_ = 0;
  std::uint32_t era_ = 0; // how often the indexes have started over

  agent::service_level level_ = agent::service_level::full;
  std::optional<instant> outage_start_;
  std::optional<instant> outage_end_; // of the last one
  bool is_revoked_ = false;
  bool has_lost_servers_ = false;   // during this outage
  std::optional<instant> heard_at_; // from a server with a leader
  instant pinged_at_{};             // likewise, and it was current
  instant contact_start_{};         // since when there was no gap in that
  instant watches_confirmed_{};
  instant notices_confirmed_{};
  instant quiet_until_{};

  /// The first is paced, and the second urgent.
  std::array<std::map<refresh_slot, stored_copy*>, 2> refreshes_;
  std::uint64_t refresh_count_ = 0;
  std::size_t running_refreshes_ = 0;
  instant paced_until_ = instant::min();
  std::size_t agents_ = 1;
  bool must_review_ = false;        // all copies
  bool must_review_tokens_ = false; // a notice has named one, or the rules
  std::function<void()> wake_;
  instant wake_at_ = instant::max();

  /// Identical reads share a reply, which has to be applied only once.
  struct {
    std::uint64_t serial = 0;
    view_snapshot head; // without its content, which must not stay in memory
    std::weak_ptr<const view_content> content;
  } last_reply_;

  agent::cluster_choice cluster_;
  unsaved_change unsaved_ = unsaved_change::none;
};

} // namespace praetor::actors
