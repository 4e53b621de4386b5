#pragma once

// What the servers have last said about each token. It alone decides whether a
// token may still see a copy. Not thread-safe.

#include "actors/messages/envelope.hpp"
#include "protocol/lookups/notices.hpp"

#include <functional>
#include <list>
#include <map>
#include <memory>
#include <unordered_map>

namespace praetor::actors {

/// Bounds the ages and lifetimes from files and servers, against overflows.
inline constexpr span saved_time_max = std::chrono::years(20);

/// The permissions under which a copy was read.
struct copy_rights {
  std::uint64_t generation = 0; // of its token; 0: outdated from the start
  // Other datacenters state these only for a view.
  instant valid_until = instant::max();
  bool has_known_expiry = false;
  bool is_open = false; // ACLs are disabled
};

struct stored_copy;

struct token_state {
  std::string digest; // see `notices::token_digest`
  /// Unknown after a restart, until the token is used.
  std::optional<std::string> secret = {};
  notices::topic topic = notices::topic::none;
  bool is_anonymous = false;
  std::optional<std::uint64_t> rights = {}; // until a server has stated them
  std::uint64_t generation = 1;             // changes with `rights`
  instant valid_until = instant::max();
  instant confirmed_at{};
  modify_index through = 0; // `rights` has all changes up to this log index
  std::uint64_t serial = 0; // of the reply that has stated them
  /// Until then, notices have shown that it had not changed.
  instant covered_until{};
  /// It has got other permissions, or its secret has become known.
  bool has_news = false;
  std::list<stored_copy*> copies = {}; // `copy_table` maintains it

  bool has_acls() const { return rights != token_grant::no_acls; }
  /// Equal for tokens with the same rules, which see the same of any subject.
  std::uint64_t access() const { return rights.value_or(token_grant::revoked); }
};

using token_handle = std::shared_ptr<token_state>;

class grant_table {
public:
  grant_table(std::string node_id, span token_ttl, bool denies_when_down)
      : node_id_(std::move(node_id)), token_ttl_(token_ttl),
        denies_when_down_(denies_when_down) {}

  /// The token stays in the table for as long as a handle exists.
  const token_handle& with_secret(const std::string& secret);
  const token_handle& with_digest(const std::string& digest);

  /// Returns the generation under which the reply was made, or 0 if a newer
  /// reply has stated other permissions.
  std::uint64_t note(token_state& token, const reply_facts& facts, instant now);
  /// Ends the token's copies if they may have other permissions than these.
  void doubt(token_state& token, const token_grant& grant);
  bool may_serve(const token_state& token, const copy_rights& copy, span age,
                 instant now) const;
  /// Whether a copy may answer in place of a server that would check the token.
  bool is_recent(const token_state& token, instant now) const;

  void each(const std::function<void(token_state&)>& visit) const;

  /// Of any token.
  bool has_news() const { return has_news_; }
  bool take_news() { return std::exchange(has_news_, false); }
  /// The topics of the tokens that were removed.
  std::vector<notices::topic> take_removed() {
    return std::exchange(removed_, {});
  }
  void forget_indexes();

private:
  void remove_unused();

  std::string node_id_;
  span token_ttl_;
  bool denies_when_down_;
  std::map<std::string, token_handle> by_digest_;
  std::unordered_map<std::string_view, const token_handle*> by_secret_;
  std::size_t bytes_ = 0;
  std::size_t sweep_bytes_ = 0;
  std::vector<notices::topic> removed_;
  bool has_news_ = false;
};

} // namespace praetor::actors
