// exec: runs a command on the agents. It writes the job to the key/value store,
// fires an event that names the job, and reads the agents' results from keys
// beside it.

#include "http/cli/commands.hpp"
#include "http/cli/session.hpp"
#include "http/cli/text.hpp"
#include "http/pattern.hpp"
#include "protocol/base/strings.hpp"

#include <boost/json.hpp>

#include <cstdio>
#include <istream>
#include <iterator>
#include <ostream>
#include <set>
#include <thread>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

using clock = std::chrono::steady_clock;

struct exec_options {
  event_filter filter;
  std::string prefix = "_rexec";
  bool shell = true;
  bool verbose = false;
  span wait = std::chrono::seconds(2);
  span wait_replication = std::chrono::milliseconds(200);

  void declare(flag_set& to) {
    filter.declare(to);
    to.text("prefix", prefix,
            "KV prefix for the job and its results. Defaults to _rexec.");
    to.boolean("shell", shell,
               "Run the command with a shell. Defaults to true.");
    to.boolean("verbose", verbose, "Enable verbose output.");
    to.duration("wait", wait,
                "Time to wait for further output before the job is considered "
                "complete. Defaults to 2s.");
    to.duration("wait-repl", wait_replication,
                "Time to wait for the job to replicate before firing the "
                "event. Defaults to 200ms.");
  }
};

json::value job_of(const call& c, const exec_options& options) {
  json::object out;
  const auto& words = c.arguments();
  if (words.size() == 1 && words[0] == "-") {
    std::string script(std::istreambuf_iterator<char>(c.to.in), {});
    out["Script"] = encode_base64(script);
  } else if (options.shell) {
    out["Command"] = join_with(words, " ");
  } else {
    out["Args"] = json::array(words.begin(), words.end());
  }
  out["Wait"] = options.wait.count();
  return out;
}

/// One job from its event to the last answer.
class job {
public:
  job(call& c, client::client& api, const exec_options& options,
      std::string session)
      : c_(c), api_(api), options_(options), session_(std::move(session)),
        place_(options.prefix + "/" + session_ + "/") {}

  status upload(const json::value& spec) {
    auto ask = api_.write("PUT", "/v1/kv/" + place_ + "job");
    ask.query.emplace_back("acquire", session_);
    ask.body = compact(spec);
    auto done = api_.call_ok(ask);
    if (!done)
      return done.failure();
    if (done->body.find("true") == std::string::npos)
      return fail(errc::conflict, "failed to acquire key " + place_ + "job");
    return {};
  }

  result<std::string> fire() {
    auto ask = api_.write("PUT", "/v1/event/fire/_rexec");
    options_.filter.add_to(ask);
    json::value payload{{"Prefix", options_.prefix}, {"Session", session_}};
    ask.body = compact(payload);
    auto parsed = fetch(api_, ask);
    if (!parsed)
      return parsed.failure();
    return text_of(*parsed, "ID");
  }

  /// Prints results until none has come for `-wait`; returns the exit code.
  int follow() {
    auto start = clock::now();
    auto last = start;
    std::string index = "0";
    while (!stop_requested() && clock::now() - last < options_.wait) {
      auto fresh = news(index, options_.wait - (clock::now() - last));
      if (!fresh)
        return stop_requested()
                   ? 1
                   : c_.refuse("Failed to read the results", fresh);
      for (const auto& key : *fresh)
        show(key);
      if (!fresh->empty())
        last = clock::now();
    }
    c_.say(std::to_string(finished_) + " / " + std::to_string(accepted_) +
           " node(s) completed / acknowledged");
    if (options_.verbose) {
      char text[64];
      std::chrono::duration<double> took = clock::now() - start;
      std::snprintf(text, sizeof text, "Completed in %.2f seconds",
                    took.count());
      c_.say(text);
    }
    if (accepted_ == 0)
      c_.warn("no node has acknowledged the command. Check the filters, "
              "disable_remote_exec and the agents' ACL tokens.");
    return failed_ > 0 || finished_ < accepted_ ? 2 : 0;
  }

  void clean_up() {
    auto ask =
        api_.write("DELETE", "/v1/kv/" + options_.prefix + "/" + session_);
    ask.query.emplace_back("recurse", "");
    if (auto done = api_.call_ok(ask); !done)
      c_.refuse("Failed to cleanup", done);
  }

private:
  /// Waits for keys that the last call did not return.
  result<std::vector<std::string>> news(std::string& index, span wait) {
    auto ask = api_.read("/v1/kv/" + place_);
    ask.stop = &stop_requested();
    ask.query.emplace_back("keys", "");
    ask.query.emplace_back("index", index);
    auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(wait);
    ask.query.emplace_back(
        "wait", std::to_string(std::max<long>(ms.count(), 1)) + "ms");
    auto got = api_.call(ask);
    if (!got)
      return got.failure();
    index = got->headers["x-consul-index"];
    std::vector<std::string> out;
    auto parsed = client::json_body_or(got, json::array());
    if (!parsed)
      return parsed.failure();
    for (const auto& key : strings_of(*parsed))
      if (seen_.insert(key).second)
        out.push_back(key);
    return out;
  }

  std::string value_of(const std::string& key) {
    auto ask = api_.read("/v1/kv/" + key);
    ask.query.emplace_back("raw", "");
    auto got = api_.call_ok(ask);
    if (got)
      return got->body;
    c_.refuse("Failed to read the result " + key, got);
    return "";
  }

  void show(const std::string& key) {
    auto rest = key.substr(std::min(place_.size(), key.size()));
    auto slash = rest.find('/');
    if (slash == std::string::npos)
      return; // the job itself
    auto node = printable(rest.substr(0, slash));
    auto kind = rest.substr(slash + 1);
    if (kind == "ack") {
      ++accepted_;
      if (options_.verbose)
        c_.say("==> " + node + ": acknowledged");
    } else if (kind == "exit") {
      ++finished_;
      auto code = value_of(key);
      c_.say("==> " + node + ": finished with exit code " + printable(code));
      failed_ += code == "0" ? 0 : 1;
    } else if (kind.rfind("out/", 0) == 0) {
      show_output(node, value_of(key));
    }
  }

  void show_output(const std::string& node, const std::string& text) {
    if (text.empty())
      return; // a sign of life
    for (const auto& line : split_on(text, '\n'))
      c_.say("    " + node + ":" + (line.empty() ? "" : " " + line));
  }

  call& c_;
  client::client& api_;
  const exec_options& options_;
  std::string session_;
  std::string place_;
  std::set<std::string> seen_;
  int accepted_ = 0;
  int finished_ = 0;
  int failed_ = 0;
};

/// Picks a node of the other datacenter: a session there needs one.
std::string some_node(client::client& api) {
  auto ask = api.read("/v1/health/service/consul");
  ask.query.emplace_back("passing", "1");
  auto parsed = fetch(api, ask);
  auto found = parsed ? items_of(*parsed) : std::vector<json::value>();
  return found.empty() ? "" : text_of(member_of(found[0], "Node"), "Node");
}

int run_job(call& c, client::client& api, const exec_options& options) {
  auto spec = job_of(c, options);
  kept_session::options how;
  how.name = "Remote Exec";
  how.behavior = "delete";
  if (!api.how().datacenter.empty())
    how.node = some_node(api);
  auto session = kept_session::create(api, how);
  if (!session)
    return c.refuse("Failed to create session", session);
  auto note = [&](const std::string& text) {
    if (options.verbose)
      c.say(text);
  };
  note("Created remote execution session: " + (*session)->id());
  job work(c, api, options, (*session)->id());
  if (auto done = work.upload(spec); !done)
    return c.refuse("Failed to create job file", done);
  note("Uploaded remote execution spec");
  std::this_thread::sleep_for(options.wait_replication);
  auto event = work.fire();
  if (event)
    note("Fired remote execution event: " + *event);
  int code = event ? work.follow() : c.refuse("Failed to fire event", event);
  work.clean_up();
  return code;
}

} // namespace

int exec(call& c) {
  exec_options options;
  options.declare(c.flags);
  if (auto code = c.parse())
    return *code;
  if (c.arguments().empty())
    return c.misuse("Must specify a command to execute");
  if (auto problem = options.filter.problem(); !problem.empty())
    return c.refuse(problem);
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  stop_requested(); // from here on a signal ends the work in good order
  if (auto there = api->call_ok({.path = "/v1/agent/self"}); !there)
    return c.refuse("Error querying Consul agent", there);
  return run_job(c, *api, options);
}

} // namespace praetor::http::cli
