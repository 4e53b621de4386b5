#pragma once

// The Docker Engine's exec API as texts: where the engine listens, the requests
// to it, and the contents of its responses. No sockets.

#include "protocol/base/result.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::io {

/// Address of the engine, by the variables of Docker's own client.
struct docker_engine {
  std::string url = "http://docker";                // without a path
  std::string socket_path = "/var/run/docker.sock"; // empty: by TCP
  std::string cert_dir; // of ca.pem, cert.pem and key.pem; empty: no TLS
  friend bool operator==(const docker_engine&, const docker_engine&) = default;
};

/// From the variables DOCKER_HOST, DOCKER_TLS_VERIFY and DOCKER_CERT_PATH,
/// each empty when it is not set.
result<docker_engine> find_docker(std::string_view host,
                                  std::string_view tls_verify,
                                  std::string_view cert_path);

/// The path prefix for all other requests, from the body of GET /version.
result<std::string> negotiate_docker_version(std::string_view body);

/// The longest response about an execution, in bytes: the engine repeats the
/// arguments in it.
inline constexpr std::size_t docker_answer_bytes_max = 256 * 1024;

/// Paths of the three requests (create, start, inspect), and bodies of the
/// first two.
std::string exec_create_path(std::string_view container);
std::string exec_create_body(const std::vector<std::string>& args);
std::string exec_start_path(std::string_view exec);
std::string exec_start_body();
std::string exec_inspect_path(std::string_view exec);

/// The id in the response to the first request.
result<std::string> read_exec_id(std::string_view answer);
/// The exit code in the response to the last; nothing while the program runs.
result<std::optional<int>> read_exit_code(std::string_view answer);

/// Extracts a program's output from the engine's frames: one byte for standard
/// output or error, three zero bytes, the length in four (big-endian), the
/// text. Programs with a terminal, and engines of other makers, send the text
/// alone.
class docker_output {
public:
  /// Returns the text in these bytes.
  std::string append(std::string_view bytes);
  /// Returns the bytes that were held back as the head of a frame but are none.
  std::string end();

private:
  bool takes_head(std::string_view& rest);

  std::string head_;     // of the next frame, as far as it has arrived
  std::size_t left_ = 0; // of the frame's text
  bool is_plain_ = false;
};

} // namespace praetor::io
