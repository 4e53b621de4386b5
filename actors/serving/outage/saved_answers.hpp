#pragma once

// The servers' last response to each read of a client agent's host, by token.
// It does no I/O, and any thread may use it.

#include "actors/serving/outage/reply_pool.hpp"
#include "actors/serving/outage/saved_request.hpp"
#include "actors/serving/outage/token_grant.hpp"
#include "protocol/agent/cluster_history.hpp"
#include "protocol/base/fair/fair_cache.hpp"
#include "protocol/base/ip_address.hpp"
#include "storage/state/views/record_patch.hpp"

#include <mutex>

namespace praetor::actors {

/// Responses to one DNS query from which its weights are estimated.
inline constexpr std::size_t dns_weight_samples_max = 128;

/// Bounds the ages and lifetimes from files and servers, against overflows.
inline constexpr span saved_time_max = std::chrono::years(20);

struct saved_answer_settings {
  outage_settings outage;
  std::string node_id;
  std::string datacenter;
  /// With ACLs, the age beyond which `acl.down_policy` applies.
  span token_ttl = std::chrono::seconds(30);
  bool denies_when_down = false;
  /// For blocking queries, when no server can apply its own settings.
  span wait_default = std::chrono::minutes(5);
  span wait_max = std::chrono::minutes(10);
  std::size_t bytes_max = std::size_t{16} << 20;
  /// For the records of views, which are shared with them.
  std::size_t record_bytes_max = std::size_t{128} << 20;
};

/// Where a response stands among the others.
struct answer_origin {
  instant received_at;
  modify_index state_index = 0; // 0: unknown
  std::optional<token_grant> grant = {};
  bool is_weighted = false; // a DNS response with `weighted_order`
};

/// What the file lacks, in ascending order of importance.
enum class unsaved_change : std::uint8_t { none, age, content };

class saved_answers {
public:
  explicit saved_answers(saved_answer_settings settings)
      : settings_(std::move(settings)) {}

  const saved_answer_settings& settings() const { return settings_; }

  /// Discards the token's responses if its permissions have changed.
  void note_grant(const std::string& token, const token_grant& grant,
                  instant now);
  /// Also notes the grant. Errors of the servers leave the last response.
  void put(const saved_request& request, const remote_reply& reply,
           const answer_origin& origin);
  /// For a reply whose grant was noted earlier, and may be outdated by now.
  void put_late(const saved_request& request, const remote_reply& reply,
                const answer_origin& origin);
  /// The response with its true age, if the request and its token may have it.
  std::optional<remote_reply> find(const saved_request& request, instant now);
  /// The index of that response, or 0 if it has none.
  std::optional<modify_index> index_of(const saved_request& request,
                                       instant now);
  /// The packet for a DNS query; empty if there is none.
  std::string replay(const saved_request& request,
                     const remote_question& question, instant now,
                     prng& chance);

  /// The servers' indexes have started over.
  void forget_indexes();
  void clear();
  /// The highest index that a response has come from.
  modify_index state_index() const;
  agent::cluster_history history() const;
  void set_history(agent::cluster_history history);
  unsaved_change unsaved() const;
  void mark(unsaved_change change);
  std::size_t bytes() const;

  // -- saved_codec.cpp; see storage/FORMATS.md

  /// Appends what the settings allow on disk, and resets `unsaved`.
  void encode(std::string& bytes, instant now);
  /// Requires an empty store, and leaves it empty if it fails.
  status decode(std::string_view bytes, instant encoded_at);

private:
  struct token_record {
    std::optional<std::uint64_t> rights; // unknown with earlier releases
    std::uint64_t generation = 0;        // changes with `rights`
    instant valid_until = instant::max();
    bool is_anonymous = false;
  };
  struct entry {
    saved_reply reply;
    std::uint64_t generation = 0; // of its token
    modify_index state_index = 0;
    instant confirmed_at;
    std::uint64_t used_at = 0; // a value of `stores_`
    std::size_t replays = 0;
    /// The body for DNS, which is not pooled because each one is shuffled.
    std::string packet = {};
    client_id client{};
    bool has_key_values = false;
    bool is_in_file = false;
    std::size_t bytes = 0; // without the reply
    /// Address records have no weights, so replays take turns with the
    /// addresses that the servers have put first.
    std::vector<ip_address> first_addresses = {};
  };
  /// Begins the key of each entry. It is short enough not to be allocated.
  static constexpr std::size_t digest_bytes = 15;

  const std::string& digest_of(const std::string& token);
  const std::string& key_of(const std::string& digest,
                            const saved_request& request, bool is_sample);
  void apply_grant(token_record& token, const token_grant& grant, instant now);
  /// Returns null if the response does not fit.
  entry* update(const std::string& key, entry* saved,
                const saved_request& request, const remote_reply& reply,
                std::uint64_t generation, const answer_origin& origin);
  entry* find_entry(const saved_request& request, instant now);
  void store(const std::string& key, entry updated);
  void erase(const std::string& key);
  bool may_write(const entry& saved) const;
  void note_change(const entry& saved, unsaved_change change);
  bool decode_entries(byte_reader& input, instant encoded_at);

  const saved_answer_settings settings_;
  mutable std::recursive_mutex mutex_;                   // guards the rest
  std::unordered_map<std::string, std::string> digests_; // by token secret
  fair_cache<std::string, token_record> tokens_;         // by digest
  fair_cache<std::string, entry> entries_;
  reply_pool replies_;
  storage::record_pool records_;
  std::string key_buffer_;
  std::size_t bytes_ = 0;
  std::uint64_t generations_ = 0;
  std::uint64_t stores_ = 0;
  modify_index state_index_ = 0;
  agent::cluster_history history_;
  unsaved_change unsaved_ = unsaved_change::none;
};

} // namespace praetor::actors
