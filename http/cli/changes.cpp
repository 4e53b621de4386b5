// changes: what has changed in the cluster, and who did it.

#include "http/cli/change_line.hpp"
#include "http/cli/commands.hpp"
#include "http/cli/text.hpp"
#include "http/options.hpp"
#include "protocol/base/day_duration.hpp"
#include "protocol/base/wall_time.hpp"
#include "protocol/model/change.hpp"

#include <boost/json.hpp>

#include <chrono>
#include <thread>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

// The pause before a lost agent is asked again.
constexpr std::chrono::seconds pause_when_lost(1);

// How long an agent waits for the next change. Then it is asked again, which
// shows that it is still there.
constexpr const char* longest_wait = "60s";

// A time before all changes: the agent begins with the oldest that it knows.
constexpr const char* long_ago = "1980-01-01T00:00:00Z";

wall_ns now_ns() {
  using namespace std::chrono;
  return duration_cast<nanoseconds>(system_clock::now().time_since_epoch())
      .count();
}

/// The `since` of the API: an index or a time. A duration counts from now.
result<std::string> since_of(const std::string& text) {
  if (text == "0")
    return std::string(long_ago);
  if (parse_uint(text) || parse_rfc3339(text))
    return text;
  if (auto back = parse_duration_with_days(text); back && *back >= span{})
    return format_rfc3339(std::max<wall_ns>(now_ns() - back->count(), 1));
  return bad_input(
      "Invalid -since \"" + text +
      "\": it must be a duration such as 15m or 1d, an index, or a time "
      "such as 2026-01-31T15:04:05Z");
}

struct change_options {
  std::optional<std::string> since;
  bool follow = false;
  bool check_output = false;
  std::vector<std::string> kinds;
  std::vector<std::string> services;
  std::vector<std::string> nodes;
  std::string peer;

  void declare(flag_set& to) {
    to.text("since", since,
            "Start after this Raft index, RFC 3339 time or duration before "
            "now, such as 2h or 1d. 0 starts at the oldest retained change. "
            "Defaults to 15m.");
    to.boolean("follow", follow,
               "Keep running and print new changes as they happen.");
    to.boolean("check-output", check_output,
               "Also show updates that changed only the output of a check.");
    to.texts("kind", kinds,
             "Show only changes of this kind, such as key, service, check, "
             "node, session or token.");
    to.texts("service", services,
             "Show only changes to this service and its checks.");
    to.texts("node", nodes,
             "Show only changes to this node and its services and checks.");
    to.text("peer", peer,
            "Show the changes to the services imported from this peer, instead "
            "of local changes.");
  }
};

/// Prints changes page by page, and remembers where it is.
class change_reader {
public:
  change_reader(call& c, client::client& api, const change_options& options,
                std::string since)
      : c_(c), api_(api), options_(options), since_(std::move(since)) {}

  int read_all() {
    for (bool has_more = true; has_more;) {
      auto got = ask(false);
      if (!got)
        return c_.refuse("Error querying Consul agent", got);
      if (got->status == 410 && since_ != long_ago &&
          (is_default_start() || skips_to_restore())) {
        begin_anew();
        continue;
      }
      if (got->status != 200)
        return refuse(*got);
      show(*got);
      has_more = got->headers.contains(model::fold(model::truncated_header));
    }
    return 0;
  }

  int follow() {
    while (!stop_requested()) {
      // After a loss, the agent first tells where it is.
      auto got = ask(waits_);
      if (stop_requested())
        break;
      if (is_lost(got)) {
        if (!has_begun_)
          return got ? refuse(*got)
                     : c_.refuse("Error querying Consul agent", got);
        note_loss(got ? client::explained(*got).text : got.failure().text);
        std::this_thread::sleep_for(pause_when_lost);
      } else if (got->status == 410 && since_ != long_ago) {
        if (!is_default_start() && !skips_to_restore())
          c_.refuse("Some changes were missed: the change history no longer "
                    "contains all changes after " +
                    since_ + ". Continuing from the oldest retained change.");
        begin_anew();
      } else if (got->status != 200) {
        return refuse(*got);
      } else {
        note_touch();
        show(*got);
      }
    }
    return 0;
  }

private:
  // Without -since, a history of less than 15 minutes is no error.
  bool is_default_start() const {
    return !options_.since && !parse_uint(since_);
  }

  // Returns whether the history begins with a restore, and says so.
  bool skips_to_restore() {
    auto request = api_.read("/v1/changes");
    request.query.emplace_back("kind", "restore");
    auto response = api_.call(request);
    if (!response || response->status != 200)
      return false;
    auto restores = parse_json_document(response->body);
    if (!restores || items_of(*restores).empty() ||
        text_of(items_of(*restores).front(), "Kind") != "restore")
      return false;
    c_.warn("a restore has replaced the earlier change history; continuing "
            "from the restore");
    return true;
  }

  result<client::response> ask(bool waits) {
    auto what = api_.read("/v1/changes");
    what.stop = &stop_requested();
    what.query.emplace_back("since", since_);
    what.query.emplace_back("check-output",
                            options_.check_output ? "true" : "false");
    what.add_if(waits, "wait", longest_wait);
    add(what, "kind", options_.kinds);
    add(what, "service", options_.services);
    add(what, "node", options_.nodes);
    what.add_unless_empty("peer", options_.peer);
    add(what, "prefix", c_.arguments());
    return api_.call(what);
  }
  static void add(client::request& to, const char* name,
                  const std::vector<std::string>& values) {
    for (const auto& one : values)
      to.query.emplace_back(name, one);
  }

  int refuse(const client::response& got) {
    if (got.status == 404)
      return c_.refuse("Failed to read the change history: the agent is "
                       "Consul, which has none");
    return c_.refuse("Error querying Consul agent: " +
                     client::explained(got).text);
  }

  // Without a leader, or while it starts, an agent answers with such a status.
  static bool is_lost(const result<client::response>& got) {
    return !got || got->status >= 500 || got->status == 429;
  }

  void note_loss(const std::string& why) {
    if (!is_away_)
      c_.refuse("Failed to read the change history, retrying: " + why);
    is_away_ = true;
    waits_ = false;
  }
  void note_touch() {
    if (is_away_)
      c_.refuse("Reconnected to the cluster.");
    is_away_ = false;
    has_begun_ = waits_ = true;
  }

  void begin_anew() {
    since_ = long_ago;
    waits_ = false;
  }

  std::size_t show(client::response& got) {
    auto changes = parse_json_document(got.body);
    if (!changes) {
      c_.refuse("Error reading the changes", changes);
      return 0;
    }
    auto all = items_of(*changes);
    for (const auto& one : all)
      c_.say(c_.wants_json() ? compact(one) : change_line(one));
    // A server that is behind may tell an older index.
    auto next = parse_uint(got.headers["x-consul-index"]);
    auto seen = parse_uint(since_);
    if (next && (!seen || *next > *seen))
      since_ = std::to_string(*next);
    return all.size();
  }

  call& c_;
  client::client& api_;
  const change_options& options_;
  std::string since_;
  bool has_begun_ = false; // an answer came
  bool is_away_ = false;   // and then none
  bool waits_ = false;     // the next request may wait for a change
};

} // namespace

int changes(call& c) {
  change_options options;
  options.declare(c.flags);
  std::string since;
  auto api = c.begin([&]() -> std::string {
    auto from = since_of(options.since.value_or("15m"));
    if (!from)
      return from.failure().text;
    since = *from;
    return c.excess(1);
  });
  if (!api)
    return api.exit_code();
  change_reader reader(c, *api, options, since);
  return options.follow ? reader.follow() : reader.read_all();
}

} // namespace praetor::http::cli
