#pragma once

// A loop is one thread with a libuv loop and a CAF execution unit. Actors that
// are spawned on it run there and nowhere else, so they talk to one another
// without locks and without changing threads. Without a loop, actors run on the
// configured scheduler, which in tests is CAF's deterministic one.

#include "actors/base/clock.hpp"
#include "actors/runtime/caf/mailbox.hpp"
#include "actors/runtime/turn_meter.hpp"

#include <caf/event_based_actor.hpp>
#include <caf/execution_unit.hpp>
#include <caf/logger.hpp>
#include <caf/resumable.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include <atomic>
#include <deque>
#include <functional>
#include <map>
#include <mutex>
#include <thread>
#include <uv.h>

namespace praetor::actors::io {

/// How long one callback goes on with messages before the loop turns to its
/// next socket: whoever has just written something waits for its answer
/// meanwhile.
inline constexpr span turn_max = std::chrono::milliseconds(2);
/// The last turn before a loop stops may take longer: what has been answered is
/// still written.
inline constexpr span last_turn_max = std::chrono::milliseconds(200);

instant steady_now();

/// The time that an actor has used, and the messages that wait for it.
struct actor_load {
  span busy{};             // time that it ran
  std::size_t waiting = 0; // messages
  std::size_t actors = 0;  // of that name
};

class metered;

/// Receives the time that a loop has spent on a message.
class busy_account {
public:
  virtual ~busy_account() = default;
  virtual void add_busy(span time, instant now) = 0;
};

class loop final : public caf::execution_unit, public clock {
public:
  explicit loop(caf::actor_system& system);
  ~loop() override;
  loop(const loop&) = delete;
  loop& operator=(const loop&) = delete;

  /// Starts the thread. One that `polls` does so for a moment before it sleeps,
  /// where that pays (poll_window.hpp).
  void start(bool polls = false);
  /// Ends the thread after its current turn; waiting messages are dropped. Not
  /// to be called on the loop's own thread.
  void stop();
  /// Instead of `start`, for a thread with other work: serves what is ready,
  /// and waits at most so long for it.
  void turn(span wait_max);

  uv_loop_t* raw() { return &uv_; }
  bool on_thread() const { return std::this_thread::get_id() == thread_id_; }

  /// Runs the function on the loop's thread. Any thread.
  void post(std::function<void()> work);

  /// Runs the actors that have messages, and begins no message after so long.
  /// Must be the last statement of every libuv callback that sends messages.
  void drain(span at_most = turn_max);
  /// The same for a caller that knows `steady_now()`; returns that at its end.
  instant drain_from(instant time, span at_most);
  /// Calls `wake`, and drains only the actors that become ready through it, so
  /// that they do not wait for a backlog of expensive messages.
  instant drain_ahead(instant time, span at_most,
                      const std::function<void()>& wake);

  // caf::execution_unit
  void exec_later(caf::resumable* ready) override;

  // clock; on the loop's thread only. In a lab it is not `steady_now`.
  instant now() const override;
  timer_id after(span delay, caf::strong_actor_ptr to,
                 caf::message what) override;
  void cancel(timer_id timer) override;

  /// Measures the load of the actor, which runs on this loop, under this name.
  void watch(std::string name, const caf::strong_actor_ptr& actor);
  /// Adds the time of the message that is being handled to that actor's load.
  void charge(metered& running) { charged_ = &running; }
  /// Passes the time of the current message to `account` once it is handled.
  void bill(busy_account& account) { billed_ = &account; }
  /// Loads of the watched actors by name; those with the same name are added
  /// up. On the loop's thread only.
  std::map<std::string, actor_load> loads() const;
  /// The same as of the last second in which the loop had work. Any thread.
  std::map<std::string, actor_load> recent_loads() const;

  /// Of the last seconds. Any thread.
  span longest_turn() const { return turns_.longest(steady_now()); }

  /// Of the thread that `start` has begun, and otherwise 0. Any thread.
  span cpu_time() const;

  /// The text of the HTTP Date header, fresh within the second.
  const std::string& http_date();

private:
  struct due {
    caf::strong_actor_ptr to;
    caf::message what;
  };

  void run();
  caf::resumable::resume_result run_actor(caf::resumable& actor, instant& time,
                                          instant end);
  void on_wake();
  void on_timer();
  void on_turn();
  void poll_or_sleep(instant now);
  void arm();

  uv_loop_t uv_{};
  uv_async_t wake_{};
  uv_timer_t timer_{};
  uv_timer_t deadline_{}; // of `turn`
  uv_timer_t rest_{};     // makes a turn after the last one with much work
  uv_prepare_t turn_{};
  uv_idle_t awake_{}; // while it is active, libuv does not sleep
  bool polls_ = false;
  timer_wheel<due> wheel_;
  std::optional<instant> armed_;
  std::atomic<instant>* due_in_lab_ = nullptr; // tells a lab of `armed_`
  std::deque<caf::resumable*> ready_;
  bool draining_ = false;
  metered* charged_ = nullptr;
  busy_account* billed_ = nullptr;

  mutable std::mutex mutex_; // guards those below
  std::vector<caf::resumable*> inbox_;
  std::vector<std::function<void()>> work_;
  std::map<std::string, actor_load> recent_loads_;

  turn_meter turns_;
  std::uint64_t turn_began_ = 0; // nanoseconds of libuv's clock; 0: never yet
  std::uint64_t idle_ = 0;       // nanoseconds of waiting up to then
  std::uint64_t loads_due_ = 0;  // when to look at the loads again

  std::atomic<bool> stopping_{false};
  std::thread thread_;
  std::atomic<std::thread::id> thread_id_;
  std::atomic<clockid_t> cpu_clock_{CLOCK_REALTIME}; // until the thread runs
  std::vector<std::pair<std::string, caf::weak_actor_ptr>> watched_;
  std::string date_;
  std::time_t date_second_ = -1;
};

/// Measures the load of a watched actor.
class metered {
public:
  virtual ~metered() = default;
  /// Messages in its mailbox; 0 while the actor itself runs. On the loop's
  /// thread only, which keeps others from running meanwhile.
  virtual std::size_t waiting() = 0;
  span busy() const { return busy_; }
  void add_busy(span more) { busy_ += more; }
  void meter() { is_metered_ = true; }

protected:
  bool is_metered_ = false;
  bool is_running_ = false;
  span busy_{};
};

/// Base class of every actor that may live on a loop. `Base` is CAF's class for
/// the kind of handle: event_based_actor or typed_event_based_actor<...>.
template <class Base>
class pinned : public Base, public metered {
public:
  explicit pinned(caf::actor_config& config)
      : Base(config), loop_(dynamic_cast<loop*>(config.host)) {}

  void enqueue(caf::mailbox_element_ptr what,
               caf::execution_unit* unit) override {
    put_in_mailbox(*this, std::move(what), loop_ ? loop_ : unit,
                   !loop_ || loop_->on_thread());
  }
  void launch(caf::execution_unit* unit, bool lazy, bool hide) override {
    // Spawning has given this thread CAF's logger, which we never use. With it,
    // each message would take a lock twice to note which actor runs.
    caf::logger::set_current_actor_system(nullptr);
    Base::launch(loop_ ? loop_ : unit, lazy, hide);
  }
  caf::resumable::subtype_t subtype() const override {
    return loop_ ? caf::resumable::io_actor : caf::resumable::scheduled_actor;
  }
  caf::resumable::resume_result resume(caf::execution_unit* unit,
                                       std::size_t messages_max) override {
    if (!is_metered_)
      return handle_mailbox(*this, unit, messages_max);
    loop_->charge(*this);
    is_running_ = true;
    auto how = handle_mailbox(*this, unit, messages_max);
    is_running_ = false;
    return how;
  }
  // A blocked mailbox is empty, and must stay blocked: counting would unblock
  // it, and then nothing would wake the actor for the next message. That of an
  // actor that has ended cannot be counted at all.
  std::size_t waiting() override {
    auto& mailbox = this->mailbox();
    bool has_none = is_running_ || mailbox.closed() || mailbox.blocked();
    return has_none ? 0 : mailbox.count();
  }

private:
  loop* loop_;
};

/// The `self` of a pinned actor with a typed handle and a state.
template <class Handle, class State>
using pinned_ptr = caf::stateful_actor<State, pinned<typename Handle::base>>*;

template <class Pointer>
using state_of = std::decay_t<decltype(std::declval<Pointer>()->state)>;

/// Spawns an actor function on a loop, or on the scheduler when it is null.
template <class F, class... Ts>
auto spawn_on(caf::actor_system& system, loop* where, F body, Ts&&... xs) {
  using self_ptr = caf::detail::tl_head_t<
      typename caf::detail::get_callable_trait_t<F>::arg_types>;
  // CAF constructs a state from `self` if it can, and C++20 lets it do so with
  // any aggregate.
  static_assert(!std::is_aggregate_v<state_of<self_ptr>>,
                "the state needs a user-declared constructor");
  caf::actor_config config{where};
  return system.spawn_functor<caf::no_spawn_options>(
      std::true_type{}, config, body, std::forward<Ts>(xs)...);
}

/// Spawns one of the node's main actors, whose load is watched under the name
/// of its state.
template <class F, class... Ts>
auto spawn_main(caf::actor_system& system, loop* where, F body, Ts&&... xs) {
  using self_ptr = caf::detail::tl_head_t<
      typename caf::detail::get_callable_trait_t<F>::arg_types>;
  auto made = spawn_on(system, where, body, std::forward<Ts>(xs)...);
  if (where)
    where->watch(state_of<self_ptr>::name,
                 caf::actor_cast<caf::strong_actor_ptr>(made));
  return made;
}

} // namespace praetor::actors::io
