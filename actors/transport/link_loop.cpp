#include "actors/transport/link_loop.hpp"

#include "actors/runtime/turn.hpp"
#include "actors/transport/link_connection.hpp"

namespace praetor::actors::io {
namespace {

/// Connections whose time limits are checked in one turn. Each may need a ping.
constexpr int sweeps_per_turn = 128;

template <class Handle>
void close_and_delete(Handle*& handle) {
  if (auto* old = std::exchange(handle, nullptr))
    uv_close(reinterpret_cast<uv_handle_t*>(old), [](uv_handle_t* closed) {
      delete reinterpret_cast<Handle*>(closed);
    });
}

} // namespace

link_loop::link_loop(link_core& owner, loop& lives_on, std::size_t workers,
                     std::uint64_t seed)
    : on(lives_on), chance(seed), owner_(owner),
      body_workers_(std::max<std::size_t>(1, workers), poster()) {}

step_pool::poster link_loop::poster() {
  return [this](std::function<void()> work) {
    on.post([alive = owner_.shared_from_this(), work = std::move(work)] {
      work();
    });
  };
}

void link_loop::offload(std::function<void()> work,
                        std::function<void()> done) {
  body_workers_.add(step_rank::started, {[] { return true; },
                                         [work = std::move(work)]() mutable {
                                           std::exchange(work, {})();
                                         },
                                         std::move(done)});
}

memory_charge link_loop::make_charge(std::function<void()> evict) {
  return {client_memory(), memory_use::request,
          [this, weak = owner_.weak_from_this(), evict = std::move(evict)] {
            if (auto owner = weak.lock())
              owner->post_if_started(on, evict);
          }};
}

void link_loop::begin_turns(bool serves_agents) {
  PRAETOR_ASSERT(on.on_thread());
  if (ticker_ != nullptr)
    return;
  if (auto& agents = turns_of(on).agents; !agents && serves_agents)
    agents = std::make_shared<fair_poll>(on);
  end_of_turn_ = new uv_prepare_t;
  end_of_turn_->data = this;
  uv_prepare_init(on.raw(), end_of_turn_);
  uv_prepare_start(end_of_turn_, [](uv_prepare_t* handle) {
    static_cast<link_loop*>(handle->data)->flush();
  });
  last_tick_ = link_clock();
  ticker_ = new uv_timer_t;
  ticker_->data = this;
  uv_timer_init(on.raw(), ticker_);
  auto every = std::max<std::int64_t>(1, owner_.settings.limits.ping_interval /
                                             std::chrono::milliseconds(2));
  uv_timer_start(
      ticker_,
      [](uv_timer_t* handle) {
        static_cast<link_loop*>(handle->data)->on_tick();
      },
      static_cast<std::uint64_t>(every), static_cast<std::uint64_t>(every));
}

void link_loop::end_turns() {
  // Closing a connection removes it from the set.
  for (auto& socket : std::vector(connections.begin(), connections.end()))
    socket->close("the agent is shutting down");
  PRAETOR_ASSERT(connections.empty());
  body_workers_.stop();
  unswept_.clear();
  dirty_.clear();
  close_and_delete(end_of_turn_);
  close_and_delete(ticker_);
}

void link_loop::mark_dirty(std::shared_ptr<connection> socket) {
  dirty_.push_back(std::move(socket));
}

void link_loop::release(const std::shared_ptr<connection>& socket) {
  connections.erase(socket);
  std::erase(dirty_, socket);
}

void link_loop::flush() {
  sweep();
  before_writes();
  // Writing may fail requests, whose senders may send again at once.
  auto due = std::exchange(dirty_, {});
  auto deadline = link_clock() + turn_max;
  std::erase_if(due, [&](const auto& socket) {
    if (!socket->has_priority() && link_clock() >= deadline)
      return false;
    socket->write();
    return true;
  });
  dirty_.insert(dirty_.begin(), due.begin(), due.end());
  on.drain();
  body_workers_.dispatch();
  if (!dirty_.empty() || !unswept_.empty())
    on.post([] {}); // prevents the loop from sleeping
}

void link_loop::sweep() {
  for (int i = 0; i < sweeps_per_turn && !unswept_.empty(); ++i) {
    auto next = unswept_.back().lock();
    unswept_.pop_back();
    if (connections.contains(next)) // or it has closed or moved since the tick
      next->check_time(link_clock());
  }
}

void link_loop::on_tick() {
  auto now = link_clock();
  // After a pause of this process, silence does not mean that a peer is lost.
  if (now - std::exchange(last_tick_, now) > owner_.settings.limits.silence_max)
    for (const auto& socket : connections)
      socket->forgive_silence(now);
  if (unswept_.empty())
    unswept_.assign(connections.begin(), connections.end());
  after_tick();
  on.drain();
}

} // namespace praetor::actors::io
