#pragma once

// One run of one command: its arguments, flags and streams, and the client of
// the agent that the flags choose.

#include "http/cli/cli.hpp"
#include "http/cli/flags.hpp"
#include "http/client/client.hpp"

#include <boost/json/value.hpp>

#include <atomic>
#include <optional>
#include <string>
#include <vector>

namespace praetor::http::cli {

class call;
class error_hints;

/// The flags about the connection that a command takes.
enum class connection : unsigned char {
  none,    // it asks no agent
  agent,   // address, token, TLS
  servers, // and the datacenter and staleness
  spaces,  // and the namespace
};

struct command {
  const char* path;      // "kv get"
  const char* synopsis;  // one line in the list of commands
  const char* arguments; // after the path in the usage line
  const char* about;     // paragraphs parted by '\n'; empty for a group
  connection takes;
  int (*run)(call&); // absent: a group of commands
};

/// The agent's API, or the exit code of a command that ends before it asks.
class opened_api {
public:
  explicit opened_api(int exit_code) : exit_code_(exit_code) {}
  explicit opened_api(client::client& api) : api_(&api) {}

  explicit operator bool() const { return api_ != nullptr; }
  client::client& operator*() const { return *api_; }
  client::client* operator->() const { return api_; }
  int exit_code() const { return exit_code_; }

private:
  client::client* api_ = nullptr;
  int exit_code_ = 1;
};

/// The check of a command that has none of its own, for `call::begin`.
inline std::string no_problem() {
  return {};
}

/// The check that a flag was given, for `call::begin`.
inline auto required_flag(const std::string& value, const char* problem) {
  return [&value, problem] { return value.empty() ? problem : ""; };
}

constexpr const char* no_agent_text = "Error connecting to Consul agent";

class call {
public:
  call(const command& what, std::vector<std::string> words, bool help,
       const streams& to, const product& self, const config_tools& tools,
       const node_commands& of_node);

  /// Parses the words. Returns an exit code if the command is over: it has
  /// printed its help, or what is wrong with the words.
  std::optional<int> parse();

  /// Parses the words, checks them and connects, which is how most commands
  /// start. `problem` returns the error about the words, or empty or null.
  template <class Problem = std::string (*)()>
  opened_api begin(Problem problem = no_problem,
                   const char* no_agent = no_agent_text) {
    if (auto code = parse())
      return opened_api(*code);
    if (auto text = text_or_none(problem()); !text.empty())
      return opened_api(refuse(text));
    auto* api = connect(no_agent);
    return api == nullptr ? opened_api(1) : opened_api(*api);
  }

  /// Returns the client; or null after it has printed the reason behind
  /// `problem`.
  client::client* connect(const char* problem = no_agent_text);

  /// Prints a line on standard error; returns exit code 1.
  int refuse(const std::string& text);
  /// The same with "CONTEXT: ERROR" of a result or status that has failed.
  template <class Result>
  int refuse(const std::string& context, const Result& failed) {
    return refuse(context + ": " + failed.failure().text);
  }
  /// Prints "Warning: TEXT" on standard error.
  void warn(const std::string& text);
  /// Prints a line on standard error if that is a terminal. It supplements an
  /// error that scripts compare as a whole.
  void advise(const std::string& text);
  /// Whether the last request was a write that may have been applied although
  /// it ended with this error. `refuse` says so itself.
  bool is_in_doubt(const error& failure) const;
  /// Whether ACLs may have removed results from the last response.
  bool may_hide_results() const;
  /// Warns if they may. That covers requests without a token, whose responses
  /// do not tell.
  void warn_of_hidden_results();
  /// The same in the command's own words.
  void warn_of_acls(const std::string& text);
  /// After a command that only reads: reports results that ACLs have hidden,
  /// and words that were ignored or read as arguments.
  void comment_on_read(bool has_failed);
  /// Prints a line on standard output; returns exit code 0.
  int say(const std::string& text);
  bool wants_json() const { return format_ == "json"; }
  /// With -format=json, prints the command's result and silences `say`, so that
  /// the command continues to the same exit code. Otherwise does nothing.
  void report(const boost::json::value& result);
  /// As refuse, followed by a line that points to -h.
  int misuse(const std::string& text);
  /// "Too many arguments (expected N, got M)", or nothing if there are not.
  std::string excess(std::size_t arguments_max) const;

  std::string usage() const;
  const std::vector<std::string>& arguments() const {
    has_read_arguments_ = true;
    return flags.arguments();
  }
  const command& about() const { return what_; }

  flag_set flags;
  client::overrides how;
  const streams& to;
  const product& self;
  const config_tools& config;
  const node_commands& node;

private:
  static std::string text_or_none(const char* text) {
    return text == nullptr ? "" : text;
  }
  static std::string text_or_none(std::string text) { return text; }
  void declare_connection();
  bool prints_hints() const;

  const command& what_;
  std::vector<std::string> words_;
  bool help_;
  std::string format_ = "pretty";
  bool has_reported_ = false;
  bool has_warned_of_acls_ = false;
  mutable bool has_read_arguments_ = false;
  std::optional<client::client> client_;
  std::shared_ptr<error_hints> hints_;
};

/// The argument, or for "-" all of standard input, or for "@NAME" the bytes
/// of the file. The error names the source.
result<std::string> argument_data(const std::string& argument,
                                  std::istream& in);
/// The same for text that is parsed: in UTF-8, however it was saved.
result<std::string> argument_text(const std::string& argument,
                                  std::istream& in);
/// The same for a token or an id, without the blanks around it: editors end a
/// file with a newline.
result<std::string> argument_word(const std::string& argument,
                                  std::istream& in);

/// The JSON that the agent answers; a status other than 200 is an error.
result<boost::json::value> fetch(const client::client& api,
                                 const client::request& what);

/// Set once the process is told to stop (SIGINT, SIGTERM) after the first
/// call; commands that wait hand it to the client.
const std::atomic<bool>& stop_requested();
/// The signal that asked for it.
int stop_signal();
/// Lets SIGHUP, which comes when a terminal is closed, stop the process in good
/// order as well, unless it is ignored, as under nohup.
void stop_on_hangup();

} // namespace praetor::http::cli
