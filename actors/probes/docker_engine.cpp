#include "actors/probes/docker_engine.hpp"

#include "http/json/members.hpp"
#include "http/options.hpp"
#include "http/uri.hpp"

#include <boost/json.hpp>

#include <algorithm>
#include <utility>

namespace praetor::io {
namespace {

namespace json = boost::json;

constexpr std::size_t frame_head_bytes = 8;
// The minor versions of the API whose formats the agent follows.
constexpr std::uint64_t api_minor_min = 24;
constexpr std::uint64_t api_minor_max = 52;

result<json::object> read_object(std::string_view text) {
  json::error_code problem;
  auto value = json::parse({text.data(), text.size()}, problem);
  if (problem)
    return fail(errc::corrupt, problem.message());
  if (!value.is_object())
    return fail(errc::corrupt, "the response is not a JSON object");
  return std::move(value.get_object());
}

} // namespace

result<docker_engine> find_docker(std::string_view host,
                                  std::string_view tls_verify,
                                  std::string_view cert_path) {
  docker_engine found;
  if (host.empty())
    return found;
  auto colon = host.find("://");
  auto scheme = host.substr(0, std::min(colon, host.size()));
  auto rest = colon == host.npos ? "" : host.substr(colon + 3);
  if (rest.empty())
    return fail(errc::bad_input,
                "unable to parse docker host `" + std::string(host) + "`");
  if (scheme == "unix") {
    found.socket_path = rest;
    return found;
  }
  if (scheme != "tcp" && scheme != "http" && scheme != "https")
    return fail(errc::unsupported,
                "docker host `" + std::string(host) +
                    "`: the scheme must be unix, tcp, http or https");
  bool is_secret = scheme == "https" || !tls_verify.empty();
  if (is_secret)
    found.cert_dir = cert_path.empty() ? "." : cert_path;
  found.socket_path.clear();
  while (rest.ends_with('/'))
    rest.remove_suffix(1);
  found.url = (is_secret ? "https://" : "http://") + std::string(rest);
  return found;
}

result<std::string> negotiate_docker_version(std::string_view body) {
  auto object = read_object(body);
  const json::value fields = object ? *std::move(object) : json::object();
  auto minor_of = [&](const char* field) -> std::uint64_t {
    const auto version = http::text_of(fields, field);
    const auto minor =
        http::parse_uint(version.starts_with("1.") ? version.substr(2) : "");
    return minor ? *minor : 0;
  };
  const auto newest = minor_of("ApiVersion");
  if (newest < api_minor_min)
    return fail(errc::unsupported, "the engine does not offer API version 1." +
                                       std::to_string(api_minor_min) +
                                       " or later");
  // An engine rejects versions below its minimum, and these fields are stable.
  return "/v1." + std::to_string(std::max(std::min(newest, api_minor_max),
                                          minor_of("MinAPIVersion")));
}

std::string exec_create_path(std::string_view container) {
  return "/containers/" + http::encode_query(container) + "/exec";
}

std::string exec_create_body(const std::vector<std::string>& args) {
  json::array command;
  for (auto& arg : args)
    command.emplace_back(arg);
  return json::serialize(json::object{{"AttachStdin", false},
                                      {"AttachStdout", true},
                                      {"AttachStderr", true},
                                      {"Tty", false},
                                      {"Cmd", std::move(command)}});
}

std::string exec_start_path(std::string_view exec) {
  return "/exec/" + http::encode_query(exec) + "/start";
}

// Asks for output without a terminal, which comes in frames: the engine leaves
// standard error out of output without frames.
std::string exec_start_body() {
  return json::serialize(json::object{{"Detach", false}, {"Tty", false}});
}

std::string exec_inspect_path(std::string_view exec) {
  return "/exec/" + http::encode_query(exec) + "/json";
}

std::string docker_output::append(std::string_view bytes) {
  std::string text;
  while (!bytes.empty()) {
    if (!is_plain_ && left_ == 0 && !takes_head(bytes)) {
      text += std::exchange(head_, {});
      continue;
    }
    auto size = is_plain_ ? bytes.size() : std::min(left_, bytes.size());
    text += bytes.substr(0, size);
    bytes.remove_prefix(size);
    left_ -= is_plain_ ? 0 : size;
  }
  return text;
}

// False if these bytes do not begin a frame: then all output is plain.
bool docker_output::takes_head(std::string_view& rest) {
  while (!rest.empty() && head_.size() < frame_head_bytes) {
    auto byte = static_cast<unsigned char>(rest.front());
    auto at = head_.size();
    is_plain_ = (at == 0 && byte > 2) || (at > 0 && at < 4 && byte != 0);
    if (is_plain_)
      return false;
    head_ += rest.front();
    rest.remove_prefix(1);
  }
  if (head_.size() < frame_head_bytes)
    return true;
  for (auto byte : std::string_view(head_).substr(4))
    left_ = left_ << 8 | static_cast<unsigned char>(byte);
  head_.clear();
  return true;
}

std::string docker_output::end() {
  return std::exchange(head_, {});
}

result<std::string> read_exec_id(std::string_view answer) {
  auto object = read_object(answer);
  if (!object)
    return object.failure();
  auto* id = object->if_contains("Id");
  auto* text = id ? id->if_string() : nullptr;
  if (!text || text->empty())
    return fail(errc::corrupt, "the response has no exec ID");
  return std::string(*text);
}

result<std::optional<int>> read_exit_code(std::string_view answer) {
  auto object = read_object(answer);
  if (!object)
    return object.failure();
  auto* code = object->if_contains("ExitCode");
  auto* running = object->if_contains("Running");
  if (code && code->is_int64())
    return std::optional<int>(static_cast<int>(code->get_int64()));
  if (running && running->is_bool() && running->get_bool())
    return std::optional<int>();
  if (code && !code->is_null())
    return fail(errc::corrupt, "the exit code is not a number");
  return std::optional<int>(0);
}

} // namespace praetor::io
