#pragma once

// Checks each answer against the ledger: it was true at a time that its headers
// admit, and it is no older than the data and the permissions that its host had
// seen before the request.

#include "actors/sim/applications/site.hpp"

namespace praetor::actors::sim::apps {

/// Numbers of revisions in the ledger.
struct revision_pair {
  std::size_t data = 0;
  std::size_t rights = 0;
};

/// One request, and what its host had seen when it was sent.
struct sent_lookup {
  lookup query;
  instant sent;
  instant replicated_at; // all running servers had the entries until then
  revision_pair seen;
  revision_pair seen_by_query;
  std::size_t seen_with_access = 0; // the data that the same access has shown
  std::size_t era = 0;
};

struct answer {
  picture content;
  modify_index index = 0;
  span age{};                   // that its headers admit
  bool is_marked_stale = false; // by X-Consul-Effective-Consistency
  /// Unless it has a known leader, or EDNS without the mark of a stale answer.
  bool may_be_from_outage = true;
};

class judge {
public:
  explicit judge(site& where) : site_(where) {}

  sent_lookup begin(const lookup& query);
  void check(const sent_lookup& request, const answer& received);
  /// Checks two answers to one query. Returns false if a program takes the
  /// second for a repetition of the first.
  bool is_news(const lookup& query, const answer& previous,
               const answer& received);
  /// A server has authorized a write with the request's token.
  void on_write(const sent_lookup& request);

private:
  struct host_memory {
    std::size_t era = 0;                     // its crashes, and the restores
    std::map<std::string, std::size_t> data; // by service or key
    std::map<std::string, std::size_t> accesses;  // by `subject_and_access`
    std::map<std::string, std::size_t> rights;    // by secret
    std::map<std::string, revision_pair> queries; // by description
  };

  host_memory& memory_of(std::size_t host);
  std::optional<revision_pair> explain(const lookup& query,
                                       const picture& content,
                                       revision_pair oldest) const;
  instant admitted_time(const sent_lookup& request,
                        const answer& received) const;
  void check_lost_access(const lookup& query, const picture& content);
  void check_query_order(const sent_lookup& request, const answer& received);
  void blame(const sent_lookup& request, const answer& received,
             revision_pair admitted);

  site& site_;
  std::map<std::size_t, host_memory> hosts_;
};

} // namespace praetor::actors::sim::apps
