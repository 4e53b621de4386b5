#include "http/cli/call.hpp"

#include "http/cli/error_hints.hpp"
#include "http/cli/examples.hpp"
#include "http/cli/mistakes.hpp"
#include "http/cli/output_format.hpp"
#include "http/cli/terminal.hpp"
#include "http/cli/text.hpp"
#include "http/cli/unsupported.hpp"
#include "http/client/local_admin.hpp"
#include "http/json/text_file.hpp"
#include "http/options.hpp"
#include "http/text_layout.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/errors.hpp"

#include <algorithm>
#include <csignal>
#include <istream>
#include <iterator>
#include <ostream>

namespace praetor::http::cli {
namespace {

std::atomic<bool> stopped = false;
std::atomic<int> stopped_by = SIGTERM;

void on_signal(int which) {
  stopped_by.store(which);
  stopped.store(true);
}

void add_text(flag_set& flags, const std::string& name,
              std::optional<std::string>& to, const char* placeholder,
              const std::string& help) {
  flag what;
  what.help = help;
  what.placeholder = placeholder;
  what.is_connection = true;
  what.set = [&to](const std::string& text) -> status {
    to = text;
    return {};
  };
  flags.add(name, std::move(what));
}

std::string variable(const std::string& name) {
  return " Can also be set with PRAETOR_" + name + " or CONSUL_" + name + ".";
}

// The exceptions act for another identity, or may address a Consul agent.
bool has_local_admin(const command& what) {
  for (std::string_view path : {"connect envoy", "connect proxy", "login",
                                "logout", "migrate check", "migrate host"})
    if (path == what.path)
      return false;
  return what.takes != connection::none;
}

bool is_for_local_agent(const command& what) {
  for (std::string_view path :
       {"doctor", "info", "leave", "maint", "members", "monitor", "reload"})
    if (path == what.path)
      return true;
  return false;
}

// As in `lock PREFIX df -h`.
bool is_help_for_child(const command& what,
                       const std::vector<std::string>& arguments) {
  auto found = std::ranges::find_if(arguments, is_help_flag);
  return found != arguments.end() &&
         static_cast<std::size_t>(found - arguments.begin()) >=
             child_arguments_start(what);
}

} // namespace

call::call(const command& what, std::vector<std::string> words, bool help,
           const streams& to_streams, const product& product,
           const config_tools& tools, const node_commands& of_node)
    : to(to_streams), self(product), config(tools), node(of_node), what_(what),
      words_(std::move(words)), help_(help) {
  declare_connection();
  if (has_json_format(what_.path))
    flags.text("format", format_,
               "Output format: pretty or json. Defaults to pretty.");
  reject_unsupported_flags(what_, flags);
}

void call::declare_connection() {
  if (what_.takes == connection::none)
    return;
  add_text(flags, "http-addr", how.address, "address",
           "Address of the agent's HTTP API: HOST:PORT, "
           "https://HOST:PORT[/PREFIX] or "
           "unix://PATH. Defaults to 127.0.0.1:8500." +
               variable("HTTP_ADDR"));
  add_text(flags, "token", how.token, "value",
           "ACL token for the request. Defaults to the agent's default token." +
               variable("HTTP_TOKEN"));
  add_text(flags, "token-file", how.token_file, "value",
           "File that contains the ACL token. Overrides -token." +
               variable("HTTP_TOKEN_FILE"));
  if (has_local_admin(what_))
    add_text(flags, "data-dir", how.data_dir, "path",
             std::string("Data directory of ") +
                 (is_for_local_agent(what_) ? "an agent" : "a server") +
                 " on this host that was set up with "
                 "cluster init or join. Its owner needs no address or token. "
                 "Defaults to PRAETOR_DATA_DIR or /var/lib/praetor.");
  add_text(flags, "ca-file", how.ca_file, "value",
           "CA file for verifying the agent's TLS certificate." +
               variable("CACERT"));
  add_text(flags, "ca-path", how.ca_path, "value",
           "Directory of CA files for verifying the agent's TLS certificate." +
               variable("CAPATH"));
  add_text(flags, "client-cert", how.client_cert, "value",
           "Client certificate file, required if the agent has verify_incoming "
           "enabled." +
               variable("CLIENT_CERT"));
  add_text(flags, "client-key", how.client_key, "value",
           "Private key file of the client certificate." +
               variable("CLIENT_KEY"));
  add_text(
      flags, "tls-server-name", how.tls_server_name, "value",
      "Server name to send in SNI and to verify in the agent's certificate." +
          variable("TLS_SERVER_NAME"));
  if (what_.takes == connection::agent)
    return;
  add_text(flags, "datacenter", how.datacenter, "value",
           "Datacenter to query. Defaults to the agent's datacenter.");
  flag stale;
  stale.help = "Allow any server to respond, not only the leader. The result "
               "may be stale, but the read works without a leader.";
  stale.is_boolean = true;
  stale.is_connection = true;
  stale.set = [this](const std::string& text) -> status {
    auto value = parse_bool(text);
    if (!value)
      return bad_input("expected true or false");
    how.stale = *value;
    return {};
  };
  flags.add("stale", std::move(stale));
  if (what_.takes == connection::spaces)
    add_text(
        flags, "namespace", how.name_space, "default",
        "Not supported: the agent rejects requests that name a namespace." +
            variable("NAMESPACE"));
}

std::string call::usage() const {
  std::string out = "Usage: " + self.command + ' ' + what_.path;
  if (*what_.arguments != '\0')
    out += ' ' + std::string(what_.arguments);
  out += '\n';
  std::string about = what_.about;
  std::size_t at = 0;
  while (at < about.size()) {
    auto end = about.find('\n', at);
    if (end == std::string::npos)
      end = about.size();
    out += '\n' + wrapped(about.substr(at, end - at), 2, 78);
    at = end + 1;
  }
  return out + subcommand_section(what_.path) + flags.help() +
         example_section(what_.path, self.command);
}

std::optional<int> call::parse() {
  auto parsed = help_ && child_arguments_start(what_) == SIZE_MAX
                    ? status()
                    : flags.parse(words_, flag_position_of(what_));
  if (help_ && !(parsed && is_help_for_child(what_, flags.arguments()))) {
    to.out << usage();
    return 0;
  }
  if (!parsed)
    return misuse(parsed.failure().text);
  if (changes_something(what_))
    if (auto mistake = find_mistake(what_, flags); !mistake.empty())
      return misuse(mistake);
  if (format_ != "pretty" && !wants_json())
    return refuse("Unknown format: " + format_);
  return std::nullopt;
}

client::client* call::connect(const char* problem) {
  auto settings = client::resolve(how, client::process_environment());
  if (settings && has_local_admin(what_))
    if (auto ok =
            client::select_local_admin(how, client::process_environment(),
                                       *settings, is_for_local_agent(what_));
        !ok)
      settings = ok.failure();
  if (!settings) {
    refuse(std::string(problem) + ": " + settings.failure().text);
    return nullptr;
  }
  // The endpoints below /v1/agent/ take no namespace.
  if (what_.takes == connection::agent)
    settings->name_space.clear();
  for (const auto& warning : settings->warnings)
    to.err << "[WARN] " << warning << '\n';
  hints_ = std::make_shared<error_hints>(how, *settings, is_terminal(to.err));
  settings->observer = [hints = hints_](const client::exchange& exchange) {
    hints->observe(exchange);
  };
  return &client_.emplace(std::move(*settings));
}

// Scripts that were written for Consul may compare the whole message.
bool call::prints_hints() const {
  return client_ && (self.command != "consul" || is_terminal(to.err));
}

int call::refuse(const std::string& text) {
  to.err << terminal_text(text) << '\n';
  if (client_ && changes_something(what_) && hints_->reports_doubt(text))
    to.err << "The change may have been applied. Check that before you repeat "
              "the command.\n";
  if (prints_hints()) {
    const auto denial = client::denial_in(text);
    if (is_token_not_found(denial) ||
        (is_permission_denied(denial) && is_terminal(to.err)))
      to.err << "The request used " << token_origin(how, client_->how())
             << ".\n";
    else if (auto hint = hints_->take(text); !hint.empty())
      to.err << hint << '\n';
  }
  to.err << std::flush;
  return 1;
}

void call::warn(const std::string& text) {
  refuse("Warning: " + printable(text));
}

void call::advise(const std::string& text) {
  if (is_terminal(to.err))
    to.err << printable(text) << '\n' << std::flush;
}

bool call::is_in_doubt(const error& failure) const {
  return hints_->reports_doubt(failure.text);
}

bool call::may_hide_results() const {
  return hints_->may_be_filtered();
}

void call::warn_of_hidden_results() {
  if (prints_hints() && hints_->may_be_filtered() && !has_warned_of_acls_)
    warn_of_acls("ACLs may hide results from " +
                 token_origin(how, client_->how()));
}

void call::warn_of_acls(const std::string& text) {
  has_warned_of_acls_ = true;
  warn(text);
}

// Values are not printed, because they may be tokens.
void call::comment_on_read(bool has_failed) {
  if (changes_something(what_))
    return;
  if (!has_failed && client_ && hints_->is_filtered())
    warn_of_hidden_results();
  const auto count = flags.arguments().size();
  if (!has_failed && count > 0 && !has_read_arguments_)
    return warn(
        "ignored the last " +
        (count == 1 ? "argument" : std::to_string(count) + " arguments") +
        ": this command takes only flags, in the form -NAME=VALUE");
  for (std::size_t i = 0; i < flags.first_literal(); ++i) {
    const std::string name(flag_name_in(flags.arguments()[i]));
    if (passes_flags_on(what_) || !flags.all().contains(name))
      continue;
    auto text = "-" + name +
                " was read as an argument. Flags must precede the first "
                "argument.";
    return has_failed ? advise(text) : warn(text);
  }
}

int call::say(const std::string& text) {
  if (!has_reported_)
    to.out << text << '\n' << std::flush;
  return 0;
}

void call::report(const boost::json::value& result) {
  if (!wants_json())
    return;
  say(indented(result, "    "));
  has_reported_ = true;
}

int call::misuse(const std::string& text) {
  return refuse(text + "\nRun '" + self.command + ' ' + what_.path +
                " -h' for usage.");
}

std::string call::excess(std::size_t arguments_max) const {
  if (arguments().size() <= arguments_max)
    return {};
  return "Too many arguments (expected " + std::to_string(arguments_max) +
         ", got " + std::to_string(arguments().size()) + ")";
}

result<std::string> argument_data(const std::string& argument,
                                  std::istream& in) {
  if (argument == "-")
    return std::string(std::istreambuf_iterator<char>(in), {});
  if (argument.empty() || argument[0] != '@')
    return argument;
  auto bytes = client::read_file(argument.substr(1));
  if (!bytes)
    return fail(errc::io, "Failed to read file: " + bytes.failure().text);
  return bytes;
}

result<std::string> argument_text(const std::string& argument,
                                  std::istream& in) {
  auto bytes = argument_data(argument, in);
  if (!bytes)
    return bytes;
  auto text = decode_text(*std::move(bytes));
  if (text)
    return text;
  auto source = argument == "-"      ? "standard input"
                : argument[0] == '@' ? argument.substr(1)
                                     : "the argument";
  return fail(errc::bad_input,
              "Failed to read " + source + ": " + text.failure().text);
}

result<std::string> argument_word(const std::string& argument,
                                  std::istream& in) {
  auto text = argument_text(argument, in);
  return text ? std::string(trimmed(*text)) : text;
}

result<boost::json::value> fetch(const client::client& api,
                                 const client::request& what) {
  auto got = api.call_ok(what);
  if (!got)
    return got.failure();
  return parse_json_document(got->body);
}

const std::atomic<bool>& stop_requested() {
  static const bool installed = [] {
    struct sigaction action {};
    action.sa_handler = on_signal;
    sigaction(SIGINT, &action, nullptr);
    sigaction(SIGTERM, &action, nullptr);
    return true;
  }();
  static_cast<void>(installed);
  return stopped;
}

void stop_on_hangup() {
  struct sigaction now {};
  sigaction(SIGHUP, nullptr, &now);
  if (now.sa_handler == SIG_IGN)
    return;
  now.sa_handler = on_signal;
  sigaction(SIGHUP, &now, nullptr);
}

int stop_signal() {
  return stopped_by;
}

} // namespace praetor::http::cli
