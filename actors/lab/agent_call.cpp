#include "actors/lab/agent_call.hpp"

#include "actors/lab/dial.hpp"

namespace praetor::actors::lab {
namespace {

// An answer in this version has no chunks, and ends with the connection.
constexpr std::string_view version = "HTTP/1.0";
constexpr std::string_view end_of_head = "\r\n\r\n";

std::string bytes_of(const http::client::request& what) {
  using namespace http::client;
  auto target = escape_path(what.path);
  char mark = '?';
  for (auto& [name, value] : what.query)
    target += std::exchange(mark, '&') + name + '=' + escape_query(value);
  return what.method + ' ' + target + ' ' + std::string(version) +
         "\r\nContent-Length: " + std::to_string(what.body.size()) +
         std::string(end_of_head) + what.body;
}

} // namespace

agent_call::agent_call(io::loop& on, const std::string& host, int port,
                       const http::client::request& what) {
  int socket = dial({host, port});
  if (socket < 0)
    return;
  socket_ = std::make_shared<plain_socket>(on, socket);
  socket_->begin([this](std::string_view bytes) { heard_ += bytes; }, [] {});
  socket_->write({{bytes_of(what), nullptr}});
}

agent_call::~agent_call() {
  if (socket_)
    socket_->end();
}

std::optional<http::client::response> agent_call::answer() const {
  auto head_size = heard_.find(end_of_head);
  if (!is_over() || !heard_.starts_with(version) || head_size == heard_.npos)
    return std::nullopt;
  return http::client::response{
      .status = std::strtol(heard_.c_str() + version.size(), nullptr, 10),
      .body = heard_.substr(head_size + end_of_head.size())};
}

} // namespace praetor::actors::lab
