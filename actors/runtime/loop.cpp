#include "actors/runtime/loop.hpp"

#include "actors/base/lab_machine.hpp"
#include "actors/base/spare_blocks.hpp"
#include "actors/runtime/loop_failure.hpp"
#include "actors/runtime/turn.hpp"
#include "actors/runtime/wake_batch.hpp"
#include "actors/runtime/write_batch.hpp"

#include <caf/actor_system.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/scheduler/abstract_coordinator.hpp>

#include <ctime>
#include <pthread.h>

namespace praetor::actors::io {

namespace {

// Spare blocks are freed once a second, also after the last turn with work.
constexpr std::uint64_t rest_ms = 1100;

// All of them before the loop stops.
void run_some(std::deque<std::function<void()>>& posted, bool all) {
  auto end = steady_now() + turn_part;
  for (int count = 0; !posted.empty(); ++count) {
    if (!all && (count >= posts_per_turn_max || steady_now() >= end))
      break;
    auto next = std::move(posted.front());
    posted.pop_front();
    next();
  }
}

} // namespace

// CLOCK_MONOTONIC stops while the machine is suspended, so a leader would wake
// up with a lease that has long run out for the other servers.
instant steady_now() {
  timespec time{};
  ::clock_gettime(CLOCK_BOOTTIME, &time);
  return instant{std::chrono::seconds(time.tv_sec) + span(time.tv_nsec)};
}

loop::loop(caf::actor_system& system) : execution_unit(&system), wheel_(now()) {
  if (auto* machine = own_lab_machine)
    due_in_lab_ = &machine->due.at(machine->loops++);
  auto ok = uv_loop_init(&uv_);
  require_for_loop(ok);
  ok = uv_async_init(&uv_, &wake_, [](uv_async_t* handle) {
    static_cast<loop*>(handle->data)->on_wake();
  });
  require_for_loop(ok);
  wake_.data = this;
  ok = uv_timer_init(&uv_, &timer_);
  PRAETOR_ASSERT(ok == 0);
  timer_.data = this;
  uv_unref(reinterpret_cast<uv_handle_t*>(&timer_));
  ok = uv_timer_init(&uv_, &deadline_);
  PRAETOR_ASSERT(ok == 0);
  ok = uv_timer_init(&uv_, &rest_);
  PRAETOR_ASSERT(ok == 0);
  uv_unref(reinterpret_cast<uv_handle_t*>(&rest_));
  ok = uv_idle_init(&uv_, &awake_);
  PRAETOR_ASSERT(ok == 0);
  ok = uv_loop_configure(&uv_, UV_METRICS_IDLE_TIME);
  PRAETOR_ASSERT(ok == 0);
  ok = uv_prepare_init(&uv_, &turn_);
  PRAETOR_ASSERT(ok == 0);
  turn_.data = this;
  ok = uv_prepare_start(&turn_, [](uv_prepare_t* handle) {
    static_cast<loop*>(handle->data)->on_turn();
  });
  PRAETOR_ASSERT(ok == 0);
  uv_unref(reinterpret_cast<uv_handle_t*>(&turn_));
  uv_.data = new turn_state(*this);
}

loop::~loop() {
  stop();
  uv_walk(
      &uv_,
      [](uv_handle_t* handle, void*) {
        if (!uv_is_closing(handle))
          uv_close(handle, nullptr);
      },
      nullptr);
  // Close callbacks of handles that others own may still run here.
  for (int turn = 0; turn < 100 && uv_run(&uv_, UV_RUN_NOWAIT) != 0; ++turn) {
  }
  // A job in libuv's thread pool writes to the loop when it completes.
  while (uv_.active_reqs.count > 0)
    uv_run(&uv_, UV_RUN_ONCE);
  uv_loop_close(&uv_);
  delete &turns_of(*this);
}

void loop::start(bool polls) {
  PRAETOR_ASSERT(!thread_.joinable());
  polls_ = polls;
  thread_ = std::thread([this] { run(); });
}

void loop::run() {
  thread_id_ = std::this_thread::get_id();
  pthread_setname_np(pthread_self(), "praetor-loop");
  if (clockid_t own{}; pthread_getcpuclockid(pthread_self(), &own) == 0)
    cpu_clock_ = own;
  own_spare_blocks.begin_keeping();
  client_turns::current = &turns_of(*this).fair_work;
  on_wake(); // runs actors that were spawned here before the start
  uv_run(&uv_, UV_RUN_DEFAULT);
  own_spare_blocks.end_keeping();
}

void loop::turn(span wait_max) {
  PRAETOR_ASSERT(!thread_.joinable());
  thread_id_ = std::this_thread::get_id();
  auto milliseconds =
      std::chrono::ceil<std::chrono::milliseconds>(wait_max).count();
  if (milliseconds <= 0) {
    uv_run(&uv_, UV_RUN_NOWAIT);
    return;
  }
  uv_update_time(&uv_);
  // It repeats, as it may be due before libuv begins to wait.
  uv_timer_start(
      &deadline_, [](uv_timer_t*) {}, static_cast<std::uint64_t>(milliseconds),
      1);
  uv_run(&uv_, UV_RUN_ONCE);
  uv_timer_stop(&deadline_);
}

void loop::stop() {
  if (!thread_.joinable())
    return;
  PRAETOR_ASSERT(!on_thread());
  {
    // libuv skips a wake-up that looks pending, using an unordered read. On
    // arm64 that read may precede this store, so the flag needs the lock.
    std::lock_guard guard(mutex_);
    stopping_ = true;
  }
  uv_async_send(&wake_);
  thread_.join();
}

void loop::post(std::function<void()> work) {
  {
    std::lock_guard guard(mutex_);
    work_.push_back(std::move(work));
  }
  uv_async_send(&wake_);
}

void loop::exec_later(caf::resumable* ready) {
  if (ready->subtype() != caf::resumable::io_actor) {
    // An actor of CAF's pool may be slow, so it must not run on the loop.
    system().scheduler().enqueue(ready);
    return;
  }
  if (on_thread()) {
    ready_.push_back(ready);
    return;
  }
  {
    std::lock_guard guard(mutex_);
    inbox_.push_back(ready);
  }
  wake_batch::wake(&wake_);
}

void loop::on_wake() {
  bool is_last = false;
  std::vector<caf::resumable*> inbox;
  std::vector<std::function<void()>> work;
  {
    std::lock_guard guard(mutex_);
    // If set, the inbox has all that came before `stop`. A `stop` during this
    // turn wakes the loop again.
    is_last = stopping_;
    inbox.swap(inbox_);
    work.swap(work_);
  }
  ready_.insert(ready_.end(), inbox.begin(), inbox.end());
  auto& posted = turns_of(*this).posted;
  std::move(work.begin(), work.end(), std::back_inserter(posted));
  run_some(posted, is_last);
  drain();
  // Only now, so that an answer on its way is still written.
  if (is_last)
    uv_stop(&uv_);
}

// An actor with many messages lets others run in between. The clock is read
// once for each message: `time` is when the last one ended.
caf::resumable::resume_result loop::run_actor(caf::resumable& actor,
                                              instant& time, instant end) {
  constexpr int messages_max = 16;
  for (int count = 1;; ++count) {
    auto how = actor.resume(this, 1);
    turns_of(*this).fair_work.count_message();
    auto began = std::exchange(time, steady_now());
    if (charged_)
      std::exchange(charged_, nullptr)->add_busy(time - began);
    if (billed_)
      std::exchange(billed_, nullptr)->add_busy(time - began, time);
    if (how != caf::resumable::resume_later || count == messages_max ||
        time >= end)
      return how;
  }
}

void loop::drain(span at_most) {
  drain_from(steady_now(), at_most);
}

instant loop::drain_from(instant time, span at_most) {
  if (draining_)
    return time;
  draining_ = true;
  http_date(); // sessions read the text through a pointer
  wake_batch wakes;
  auto& turns = turns_of(*this);
  if (turns.clients->has_guests() || turns.watchers->has_guests())
    at_most = std::min(at_most, turn_part);
  turns.has_worked |= !ready_.empty();
  auto end = time + (stopping_ ? last_turn_max : at_most);
  for (write_batch writes; !ready_.empty() && time < end;) {
    auto* next = ready_.front();
    ready_.pop_front();
    auto how = run_actor(*next, time, end);
    if (how == caf::resumable::resume_later)
      ready_.push_back(next);
    else if (how != caf::resumable::shutdown_execution_unit)
      caf::intrusive_ptr_release(next);
  }
  draining_ = false;
  if (ready_.empty())
    turns.behind_since.reset();
  else if (!turns.behind_since)
    turns.behind_since = time;
  if (!ready_.empty() || !turns.posted.empty() || turns.fair_work.has_queued())
    uv_async_send(&wake_);
  return time;
}

instant loop::drain_ahead(instant time, span at_most,
                          const std::function<void()>& wake) {
  auto backlog = std::exchange(ready_, {});
  auto behind_since = turns_of(*this).behind_since;
  wake();
  time = drain_from(time, at_most);
  if (!backlog.empty()) {
    backlog.insert(backlog.end(), ready_.begin(), ready_.end());
    ready_.swap(backlog);
    turns_of(*this).behind_since = behind_since;
    uv_async_send(&wake_);
  }
  return time;
}

instant loop::now() const {
  if (own_lab_machine) [[unlikely]]
    return own_lab_machine->now;
  return steady_now();
}

timer_id loop::after(span delay, caf::strong_actor_ptr to, caf::message what) {
  auto id = wheel_.add(now() + std::max(delay, span{}),
                       due{std::move(to), std::move(what)});
  arm();
  return id;
}

void loop::cancel(timer_id timer) {
  wheel_.cancel(timer);
}

void loop::arm() {
  auto next = wheel_.next();
  if (!next || (armed_ && *armed_ <= *next))
    return;
  armed_ = next;
  auto wait = std::max(span{}, *next - now());
  if (due_in_lab_) [[unlikely]] {
    *due_in_lab_ = *next;
    wait = own_lab_machine->real_wait(wait);
  }
  auto milliseconds =
      std::chrono::ceil<std::chrono::milliseconds>(wait).count();
  uv_update_time(&uv_);
  uv_timer_start(
      &timer_,
      [](uv_timer_t* handle) { static_cast<loop*>(handle->data)->on_timer(); },
      static_cast<std::uint64_t>(milliseconds), 0);
}

void loop::on_timer() {
  armed_.reset();
  if (due_in_lab_) [[unlikely]]
    *due_in_lab_ = instant::max();
  wheel_.advance(now(), [](due fired) {
    fired.to->enqueue(nullptr, caf::make_message_id(), std::move(fired.what),
                      nullptr);
  });
  arm();
  drain();
}

void loop::poll_or_sleep(instant now) {
  using enum poll_window::awaited;
  auto& turns = turns_of(*this);
  auto& window = turns.polling;
  bool yields = window.is_open();
  if (std::exchange(turns.has_worked, false)) {
    window.on_work(now, wake_batch::take_has_woken() ? answer : anything);
    // When all loops begin to tell watchers, the writer's client on this
    // machine would get no core for its answer.
    yields = turns.behind_since && now - *turns.behind_since < turn_max &&
             !window.is_paused(now);
  }
  if (yields) {
    std::this_thread::yield();
    turn_began_ = uv_hrtime(); // that time was no part of a turn
    window.on_yield(now, instant{std::chrono::nanoseconds(turn_began_)});
  }
  if (window.is_open())
    uv_idle_start(&awake_, [](uv_idle_t*) {});
  else
    uv_idle_stop(&awake_);
}

// libuv calls this each time before it waits for sockets and timers.
void loop::on_turn() {
  ++turns_of(*this).number;
  auto now = uv_hrtime();
  auto idle = uv_metrics_idle_time(&uv_);
  if (turn_began_ > 0) {
    auto took = (now - turn_began_) - std::min(now - turn_began_, idle - idle_);
    turns_.note(std::chrono::nanoseconds(took),
                instant{std::chrono::nanoseconds(now)});
    if (std::chrono::nanoseconds(took) > turn_part)
      uv_timer_start(
          &rest_, [](uv_timer_t*) {}, rest_ms, 0);
  }
  turn_began_ = now;
  idle_ = idle;
  // A callback has evicted a memory charge, or the work below may send on a
  // link, which has already written this turn's output.
  if (!ready_.empty() || turns_of(*this).fair_work.has_queued())
    uv_async_send(&wake_);
  turns_of(*this).fair_work.run(*this, instant{std::chrono::nanoseconds(now)});
  if (polls_)
    poll_or_sleep(instant{std::chrono::nanoseconds(now)});
  if (now < loads_due_)
    return;
  constexpr std::uint64_t second = 1'000'000'000;
  loads_due_ = now + second;
  own_spare_blocks.free_all();
  auto fresh = loads();
  std::lock_guard guard(mutex_);
  recent_loads_ = std::move(fresh);
}

void loop::watch(std::string name, const caf::strong_actor_ptr& actor) {
  auto* found = dynamic_cast<metered*>(actor->get());
  PRAETOR_ASSERT(found != nullptr);
  found->meter();
  watched_.emplace_back(std::move(name),
                        caf::actor_cast<caf::weak_actor_ptr>(actor));
}

std::map<std::string, actor_load> loop::loads() const {
  PRAETOR_ASSERT(on_thread());
  std::map<std::string, actor_load> all;
  for (auto& [name, weak] : watched_) {
    auto alive = caf::actor_cast<caf::strong_actor_ptr>(weak);
    auto* one = alive ? dynamic_cast<metered*>(alive->get()) : nullptr;
    if (!one)
      continue;
    auto& sum = all[name];
    sum.busy += one->busy();
    sum.waiting += one->waiting();
    ++sum.actors;
  }
  return all;
}

std::map<std::string, actor_load> loop::recent_loads() const {
  std::lock_guard guard(mutex_);
  return recent_loads_;
}

span loop::cpu_time() const {
  timespec time{};
  if (const auto own = cpu_clock_.load(); own != CLOCK_REALTIME)
    ::clock_gettime(own, &time);
  return std::chrono::seconds(time.tv_sec) + span(time.tv_nsec);
}

const std::string& loop::http_date() {
  auto second = std::time(nullptr);
  if (second == date_second_)
    return date_;
  date_second_ = second;
  std::tm parts{};
  gmtime_r(&second, &parts);
  char text[40];
  // RFC 9110, section 5.6.7; the locale is "C" for the whole program.
  auto size =
      std::strftime(text, sizeof text, "%a, %d %b %Y %H:%M:%S GMT", &parts);
  date_.assign(text, size);
  return date_;
}

} // namespace praetor::actors::io
