#pragma once

// The network between simulated nodes. Each message passes as the bytes that
// `link` would send, and may be lost, doubled, delayed or reordered.
//
// Requests keep the promises of a carrier (transport/carrier.hpp): they arrive
// at most once, and fail when the peer or the connection is lost. That shows at
// once, or, when packets vanish silently, after `link`'s timeout. Messages
// without an answer may be lost, doubled and overtaken, which Raft must
// tolerate.

#include "actors/sim/timeline.hpp"
#include "actors/sim/trace.hpp"
#include "actors/sim/traffic.hpp"
#include "actors/transport/carrier.hpp"
#include "actors/transport/link_codec.hpp"
#include "protocol/base/prng.hpp"
#include "protocol/raft/messages.hpp"

#include <caf/actor_system.hpp>
#include <caf/mailbox_element.hpp>

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <unordered_map>

namespace praetor::actors::sim {

/// Chances are out of 1000.
struct weather {
  std::uint64_t drop = 0;
  std::uint64_t duplicate = 0;
  /// Messages without an answer that may overtake others.
  std::uint64_t reorder = 0;
  /// Messages that take ten times as long.
  std::uint64_t straggle = 0;
  span delay_min = std::chrono::microseconds(100);
  span delay_max = std::chrono::microseconds(700);
};

/// Another weather for some messages.
struct weather_rule {
  using change = std::function<void(weather&)>;
  message_filter chosen;
  std::optional<std::uint64_t> left; // messages; none: all until it is healed
  change how;
};
/// Each message is compared with all of them.
inline constexpr std::size_t weather_rules_max = 256;

/// A message on its way.
struct passage {
  std::size_t from = 0;
  std::size_t to = 0;
  traffic kind = traffic::forward;
  const caf::type_erased_tuple* content = nullptr; // null: of gossip
  instant sent{};
  std::optional<instant> arrives = {}; // none: it is lost
};

/// A node as the network sees it.
struct station {
  std::string address;
  bool is_up = false;
  bool is_paused = false;
  bool is_touched = false;
  bool is_silent = false; // down, and its host does not refuse connections
  /// The number of starts. Messages to an earlier life are lost.
  std::uint64_t life = 0;
  std::optional<instant> misled_until = {}; // see `network::is_misled`
  std::map<caf::atom_value, std::vector<caf::strong_actor_ptr>> offers;
  /// Events that wait while the node is paused.
  std::deque<timeline::work> held;
};

class network {
public:
  network(caf::actor_system& system, timeline& time, trace& kept,
          std::uint64_t seed, std::vector<std::string> addresses);
  ~network();

  weather sky;
  std::vector<weather_rule> rules; // a later one counts more
  /// Large messages to and from this node are lost, until `mend_all`.
  std::optional<std::size_t> behind_small_mtu;
  bool collects_dropped_requests = false;
  /// The requests that the weather has dropped on intact paths.
  std::vector<std::string> dropped_requests;

  std::uint64_t seed() const { return seed_; }
  caf::actor_system& system() { return system_; }
  timeline& time() const { return time_; }
  instant now() const { return time_.now(); }
  std::size_t size() const { return stations_.size(); }
  const station& at(std::size_t which) const { return stations_[which]; }

  // -- lives -----------------------------------------------------------------

  /// Starts a new life of the node and returns its carrier.
  std::unique_ptr<io::carrier> start(std::size_t which);
  /// The process ends. Others notice at once, or, by chance, only after a
  /// timeout.
  void stop(std::size_t which);
  void pause(std::size_t which);
  /// Delivers all waiting events in order.
  void resume(std::size_t which);
  /// Does the work at `when`, or when a pause ends, unless the node's life has
  /// ended by then.
  void at_server(std::size_t which, instant when, timeline::work what);

  // -- what may go wrong -----------------------------------------------------

  /// Cuts one direction.
  void cut(std::size_t from, std::size_t to);
  void mend(std::size_t from, std::size_t to);
  void mend_all();
  bool is_cut(std::size_t from, std::size_t to) const;
  /// Delays one direction by so much until then.
  void clog(std::size_t from, std::size_t to, span delay, instant until);
  bool is_clogged(std::size_t from, std::size_t to) const {
    return time_.now() < way(from, to).clogged_until;
  }
  /// Whether a response has overtaken the failure of a lost blocking query of
  /// this node, which TCP rules out, and contact has not lasted since then.
  bool is_misled(std::size_t node) const {
    return stations_[node].misled_until.has_value();
  }

  /// Marks a node to which something came. The second function takes the
  /// mark from one node, if there is any.
  void touch(std::size_t which) {
    if (!std::exchange(stations_[which].is_touched, true))
      touched_.push_back(which);
  }
  std::optional<std::size_t> take_touched() {
    if (touched_.empty())
      return std::nullopt;
    auto which = touched_.back();
    touched_.pop_back();
    stations_[which].is_touched = false;
    return which;
  }

  /// Releases all actors.
  void clear();

  // -- packets and streams of gossip ------------------------------------------

  /// Calls `arrive` when the bytes arrive, if they do. The weather loses and
  /// doubles only packets. A cut loses both silently.
  enum class freight : std::uint8_t { packet, stream };
  void carry(std::size_t from, std::size_t to, std::string_view bytes,
             freight what, timeline::work arrive);
  /// The node with that address.
  std::optional<std::size_t> find(const std::string& address) const;
  /// The actor that a node offers under that name; null for none.
  caf::strong_actor_ptr offered(std::size_t by, caf::atom_value name) const;

  /// Called for each message as it is sent.
  std::function<void(const passage&)> on_message;
  std::function<void(std::size_t voter, const raft::request_vote_reply&)>
      on_vote;

  // -- for those who deliver messages themselves ------------------------------

  struct fate {
    std::optional<instant> arrives; // none: it is lost
    std::optional<instant> again = {};
  };
  /// Decides what becomes of a message that is sent now. Only one without an
  /// answer may be doubled, or overtake others of its lane.
  fate pass(passage one, io::priority by, bool has_no_answer);

  // -- for the proxies of remote actors ---------------------------------------

  struct sender {
    std::size_t server = 0;
    std::uint64_t life = 0;
  };
  void submit(sender from, std::size_t to, caf::atom_value name,
              io::priority by, caf::mailbox_element& what);
  void answer(std::uint64_t request, sender by, caf::mailbox_element& what);
  caf::actor reach(sender from, const std::string& address,
                   caf::atom_value name, io::priority by);
  void offer(sender by, caf::atom_value name, caf::actor who);
  void offer_each(sender by, caf::atom_value name,
                  const std::vector<io::placed_actor>& all);
  /// Whether the node is still in that life.
  bool is_alive(const sender& one) const {
    return stations_[one.server].is_up &&
           stations_[one.server].life == one.life;
  }

private:
  struct request {
    sender from;
    std::size_t to = 0;
    std::uint64_t to_life = 0;
    caf::strong_actor_ptr who;
    caf::message_id mid;
    bool is_blocking = false;
  };
  struct path {
    bool is_cut = false;
    instant cut_since{};
    span clogged_by{};
    instant clogged_until{};
    instant last[2];                              // arrivals, by lane
    std::vector<std::uint64_t> lost_queries = {}; // blocking ones
  };
  struct letter {
    sender from;
    std::size_t to = 0;
    std::uint64_t to_life = 0;
    io::frame_kind kind = io::frame_kind::message;
    std::uint64_t id = 0;
    caf::atom_value name{};
    caf::message_id mid; // of a request
    std::vector<char> bytes;
  };

  path& way(std::size_t from, std::size_t to) {
    return paths_[from * stations_.size() + to];
  }
  const path& way(std::size_t from, std::size_t to) const {
    return paths_[from * stations_.size() + to];
  }
  span some(span least, span most);
  weather weather_of(const passage& one);
  instant arrival(const passage& one, const weather& now, io::priority by,
                  bool may_overtake);
  fate conclude(passage one, bool is_lost, instant when,
                std::optional<instant> again);
  void send(letter&& one, io::priority by,
            const caf::type_erased_tuple& content);
  void arrive_at(instant when, letter&& one);
  void lose(const letter& one);
  void arrive(const letter& one);
  void deliver(const letter& one);
  void note_overtaking(const letter& response, bool is_read);
  void deliver_answer(const letter& one);
  void fail_later(std::uint64_t id, instant when, caf::sec why);
  void fail(std::uint64_t id, caf::sec why);
  void note(const letter& one, char what);

  caf::actor_system& system_;
  timeline& time_;
  trace& trace_;
  std::uint64_t seed_;
  prng chance_;
  std::vector<station> stations_;
  std::vector<std::size_t> touched_;
  std::map<std::string, std::size_t> by_address_;
  std::vector<path> paths_;
  std::uint64_t next_request_ = 1;
  std::map<std::uint64_t, request> requests_;
  std::vector<letter> under_way_;
  std::vector<std::size_t> free_places_; // in `under_way_`
};

/// A proxy for an actor on another node.
caf::actor make_remote(network& by, network::sender from, std::size_t to,
                       caf::atom_value name, io::priority through);
/// A proxy for the sender of a request, on the node that answers it.
caf::strong_actor_ptr make_asker(network& by, std::uint64_t request,
                                 network::sender answers);

} // namespace praetor::actors::sim
