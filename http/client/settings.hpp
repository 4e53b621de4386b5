#pragma once

// Where the agent is and how to be let in: flags, then the environment, then
// what is usual. Values come out resolved, and files are read here: the
// token's, and those of certificates, to say early what is wrong with them.

#include "http/file.hpp"
#include "protocol/base/result.hpp"

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::http::client {

using http::read_file;

/// What the command line said; absent means not said.
struct overrides {
  std::optional<std::string> address;
  std::optional<std::string> token;
  std::optional<std::string> token_file;
  std::optional<std::string> ca_file;
  std::optional<std::string> ca_path;
  std::optional<std::string> client_cert;
  std::optional<std::string> client_key;
  std::optional<std::string> tls_server_name;
  std::optional<std::string> datacenter;
  std::optional<std::string> name_space;
  bool stale = false;
  std::optional<std::string> data_dir = {};
};

struct exchange;

struct settings {
  std::string scheme = "http";
  std::string host = "127.0.0.1:8500"; // host:port; unused with a socket
  std::string socket_path;             // not empty: a unix socket
  std::string token;
  std::string user_and_password; // basic authentication, "user:password"
  /// The authorities that are trusted, as PEM; without any those of the
  /// system, unless a folder without files was named.
  std::string authorities;
  std::string ca_path;
  std::string client_cert;
  std::string client_key;
  std::string tls_server_name;
  std::string datacenter;
  std::string name_space;
  std::string partition = {};
  bool stale = false;
  bool verify = true;
  std::vector<std::string> warnings; // environment values that were ignored
  /// A client certificate and its key as PEM, instead of the two files.
  std::string client_pem = {};
  bool uses_proxy = true; // the one that the environment names
  /// Where a reverse proxy serves the agent, such as "/consul".
  std::string path_prefix = {};
  std::string proxy_url = {}; // overrides the environment
  /// Sent to `socket_path` if `token` is empty. It is separate because some
  /// commands pass `token` on to other programs.
  std::string admin_token = {};
  bool is_client_owner = false; // `admin_token` is valid only for that agent
  /// Called after each request, on the thread that made it.
  std::function<void(const exchange&)> observer = {};
};

/// A variable of the environment, or nothing.
using environment =
    std::function<std::optional<std::string>(const std::string&)>;

/// The environment of this process.
environment process_environment();

/// The value of PRAETOR_<name>, else of CONSUL_<name>.
std::optional<std::string> look_up(const environment& env,
                                   const std::string& name);

result<settings> resolve(const overrides& flags, const environment& env);

/// The text of a file in UTF-8, however it was saved. The error names the file
/// and the line.
result<std::string> read_text(const std::string& name);
/// The same for certificates, whose comments may have any encoding.
result<std::string> read_pem(const std::string& name);

} // namespace praetor::http::client
