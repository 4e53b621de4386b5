#pragma once

// A lab's own HTTP API, /v1/lab/: it plays steps of stories, tells the state of
// the nodes, and streams the messages between them.

#include "actors/lab/cluster.hpp"
#include "actors/lab/plain_socket.hpp"
#include "actors/net/sockets.hpp"
#include "actors/sim/scenario/play.hpp"
#include "http/connection.hpp"

namespace praetor::actors::lab {

/// Stories that wait for their turn; further ones are answered 429.
inline constexpr std::size_t waiting_stories_max = 64;

class control {
public:
  control(cluster& of, const layout& plan);

  /// Takes over a client's socket.
  void serve(int socket);
  /// Plays the stories that take time, one after the other. Others are played
  /// as they come, also in the middle of these.
  void play_waiting();

  /// The step that failed and why; empty if none did.
  std::string play(const std::vector<sim::step>& story);
  /// All nodes, as JSON.
  std::string describe_nodes();

private:
  struct client;
  using client_ptr = std::shared_ptr<client>;

  void pump(const client_ptr& from);
  void route(const client_ptr& from, const http::request& asked);
  void answer(const client_ptr& to, int status, std::string body,
              const char* type = "text/plain; charset=utf-8");
  void take_story(const client_ptr& from, std::string_view text);
  void tell_address(const client_ptr& to, const std::string& node);
  void begin_watch(const client_ptr& from, const http::request& asked);
  void on_message(const sim::passage& one);

  cluster& cluster_;
  layout plan_;
  http::limits bounds_;
  sim::script_names names_;
  sim::player player_;
  std::deque<std::function<void()>> waiting_;
  std::vector<client_ptr> watchers_;
};

} // namespace praetor::actors::lab
