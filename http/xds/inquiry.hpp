#pragma once

// What is found out for one proxy. The questions go to the agent's HTTP API
// with the proxy's token, so a proxy is told what its token may read, on any
// agent. Whoever plans a configuration just asks; a plan that met questions
// without an answer is dropped, and made again when they have one.

#include "http/api_response.hpp"
#include "protocol/base/query_watch.hpp"
#include "protocol/base/result.hpp"
#include "protocol/base/time.hpp"

#include <any>
#include <map>
#include <memory>
#include <vector>

namespace praetor::http::xds {

/// How often a question is repeated whose answer cannot be waited for.
inline constexpr span look_interval = std::chrono::seconds(10);
/// After a failure a question is repeated; the n-th time in a row n times as
/// late.
inline constexpr span retry_step = std::chrono::seconds(1);
inline constexpr span retry_max = std::chrono::seconds(30);
/// From so many failures on, a proxy is configured without that answer.
inline constexpr std::uint64_t failures_borne = 4;

struct endpoint_tables;

/// An answer of the API. The proxies of one thread share it, and what has been
/// read from it.
class answer {
public:
  /// Status 0: there has been none for a while.
  answer(int status, std::string body, bool denies_by_default = false)
      : status_(status), body_(std::move(body)),
        denies_by_default_(denies_by_default) {}
  /// For a response with records. `previous` is the query's last answer, or
  /// null.
  answer(const api_response& listed, const answer* previous);

  int status() const { return status_; }
  const std::string& body() const { return body_; }
  /// Replaces the body of most responses to health queries.
  const auto& records() const { return records_; }
  /// Requires records.
  endpoint_tables& tables() const { return *tables_; }
  /// About its memory, including what is derived from it.
  std::size_t held_bytes() const;
  /// With intentions: whether a client that none of them matches is denied.
  bool denies_by_default() const { return denies_by_default_; }

  /// What `read` makes of the body, once for each `way`; null if it fails.
  template <class T, class Read>
  const T* as(int way, Read read) const {
    return derive<T>(way, [&] { return read(body()); });
  }
  /// The same for a function without arguments.
  template <class T, class Make>
  const T* derive(int way, Make make) const {
    auto [found, is_new] = read_.try_emplace(way);
    if (is_new && status_ == 200)
      if (result<T> made = make())
        found->second = *std::move(made);
    return std::any_cast<T>(&found->second);
  }

private:
  int status_;
  std::string body_;
  bool denies_by_default_;
  std::shared_ptr<const model::record_set> records_;
  std::shared_ptr<endpoint_tables> tables_;
  mutable std::map<int, std::any> read_;
};
using answer_ptr = std::shared_ptr<const answer>;

/// Decides when and how one question is asked again.
class follower {
public:
  struct step {
    answer_ptr news; // null: nothing has changed
    span pause{};    // before the next question
  };

  /// The question is also the name of the job.
  follower(std::string question, job_reporter report);

  const std::string& question() const { return watch_.job().name; }
  /// The question, so that it waits for a change.
  std::string target() const;
  bool waits() const { return watch_.blocks(); }
  /// The next question is answered at once.
  void begin_anew() { watch_.forget_index(); }
  /// `sibling` is another token's answer, which is used if it has the same
  /// records.
  step take(const api_response& response, const answer_ptr& sibling = {});
  const answer_ptr& newest() const { return newest_; }

private:
  query_watch watch_;
  bool can_block_ = false;
  bool sends_default_ = false; // the intention policy that it has seen
  answer_ptr newest_;
};

/// "allow" or "deny", by the headers of a response with intentions.
std::string default_intention_policy(const api_response& intentions);

class inquiry {
public:
  /// Without an answer to a vital question, the client gets nothing at all.
  /// `certain` is for a record that may restrict access: it need not exist, but
  /// a failure to read it does not count as its absence.
  enum class need { optional, certain, vital };

  struct outcome {
    std::vector<std::string> begun; // questions that are to be followed
    std::vector<std::string> ended;
    bool is_complete = true; // the plan may be used
    answer_ptr refusal;      // of a question that is not optional
    answer_ptr denial;       // a 403 for any question
  };

  /// Ignores a question that nobody asks any more. Returns whether to plan now:
  /// with many upstreams, a plan for each first answer would take quadratic
  /// time.
  bool learn(const std::string& question, answer_ptr now);

  /// For planners. Until there is an answer, it has status 0.
  const answer& ask(const std::string& question, need how = need::optional);
  /// Notes that one `ask` of this round served only to list endpoints.
  void mark_endpoints_only(const std::string& question);
  /// Whether that is true of each `ask` in the last round.
  bool affects_only_endpoints(const std::string& question) const;
  /// Ends a round of planning.
  outcome conclude();

  std::vector<std::string> questions() const;
  /// Its memory, without the answers.
  std::size_t held_bytes() const;

private:
  struct entry {
    answer_ptr known;
    bool is_asked = false; // in this round
    int other_uses = 0;    // asks without `mark_endpoints_only`
  };

  std::map<std::string, entry> all_;
  std::size_t pending_ = 0; // entries without an answer
  std::size_t question_bytes_ = 0;
  outcome round_;
};

} // namespace praetor::http::xds
