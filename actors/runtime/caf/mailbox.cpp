#include "actors/runtime/caf/mailbox.hpp"

#include "actors/runtime/wake_batch.hpp"

#include <caf/actor_system.hpp>
#include <caf/detail/sync_request_bouncer.hpp>
#include <caf/scheduler/abstract_coordinator.hpp>

#include <exception>

// CAF catches what a handler throws and ends only that actor. The exception has
// skipped the destructors of our code by then, so locks may be held and state
// may be half changed. This definition replaces CAF's own for every actor, and
// is in this file because every program with actors links it.
caf::error
caf::scheduled_actor::default_exception_handler(pointer, std::exception_ptr&) {
  std::terminate();
}

namespace praetor::actors::io {
namespace {

using caf::scheduled_actor;

// Names the members that CAF shows to derived classes only.
struct actor_members : scheduled_actor {
  static constexpr auto awaited = &actor_members::awaited_responses_;
  static constexpr auto reply_handlers = &actor_members::multiplexed_responses_;
};

// Sends what a handler returns to the sender of its message.
class answerer final : public caf::detail::invoke_result_visitor {
public:
  answerer(scheduled_actor& self, caf::message_id id) : self_(self), id_(id) {}

  void operator()() override {}
  void operator()(caf::error& why) override { answer(why); }
  void operator()(caf::message& values) override {
    if (id_.is_request() || !values.empty())
      answer(values);
  }
  void operator()(const caf::none_t&) override {
    caf::error why = caf::sec::unexpected_response;
    answer(why);
  }

private:
  template <class T>
  void answer(T& what) {
    if (id_.is_response())
      return;
    if (auto promise = self_.make_response_promise(); promise.pending())
      promise.deliver(std::move(what));
  }

  scheduled_actor& self_;
  caf::message_id id_;
};

// May be one of those that CAF handles before the actor's behavior.
bool is_for_system(const caf::type_erased_tuple& values) {
  using caf::make_type_token;
  switch (values.type_token()) {
  case make_type_token<caf::atom_value, caf::atom_value, std::string>():
  case make_type_token<caf::timeout_msg>():
  case make_type_token<caf::exit_msg>():
  case make_type_token<caf::down_msg>():
  case make_type_token<caf::error>():
  case make_type_token<caf::open_stream_msg>():
    return true;
  default:
    return false;
  }
}

// A reply to a request that has ended is dropped.
void call_reply_handler(scheduled_actor& self, caf::mailbox_element& reply) {
  auto& handlers = self.*actor_members::reply_handlers;
  auto found = handlers.find(reply.mid);
  if (found == handlers.end())
    return;
  auto handler = std::move(found->second);
  handlers.erase(found);
  answerer nobody(self, reply.mid);
  if (handler(nobody, reply.content()) != caf::match_case::no_match)
    return;
  auto failure = caf::make_message(caf::make_error(
      caf::sec::unexpected_response, reply.move_content_to_message()));
  handler(nobody, failure);
}

// `no_match`: the message is left to CAF.
caf::match_case::result call_handler(scheduled_actor& self,
                                     caf::mailbox_element& one) {
  self.current_mailbox_element(&one);
  if (one.mid.is_response()) {
    call_reply_handler(self, one);
    return caf::match_case::match;
  }
  auto& values = one.content();
  if (!self.has_behavior() || is_for_system(values))
    return caf::match_case::no_match;
  answerer sender(self, one.mid);
  return self.bhvr_stack().back()(sender, values);
}

// False if the actor has put the message off.
bool handle(scheduled_actor& self, caf::mailbox_element& one) {
  auto how = call_handler(self, one);
  if (how == caf::match_case::no_match)
    return self.reactivate(one) != scheduled_actor::activation_result::skipped;
  self.bhvr_stack().cleanup();
  return how == caf::match_case::match;
}

auto& ordinary_messages(scheduled_actor& self) {
  return std::get<scheduled_actor::normal_queue_index>(
      self.mailbox().queue().queues());
}

// Whether the actor takes its messages in their order, and has no timeout.
bool is_plain(scheduled_actor& self) {
  return self.getf(scheduled_actor::is_initialized_flag) &&
         !self.getf(scheduled_actor::has_timeout_flag) &&
         (self.*actor_members::awaited).empty() &&
         ordinary_messages(self).cache().empty() && self.alive();
}

// Null if none waits, or an urgent one does.
caf::mailbox_element_ptr take_next(scheduled_actor& self) {
  auto& waiting = ordinary_messages(self);
  if (waiting.empty())
    self.mailbox().fetch_more();
  auto& urgent = std::get<scheduled_actor::urgent_queue_index>(
      self.mailbox().queue().queues());
  return urgent.empty() ? waiting.take_front() : nullptr;
}

void schedule(scheduled_actor& self, caf::execution_unit* unit) {
  intrusive_ptr_add_ref(self.ctrl()); // of whoever runs it
  if (unit)
    unit->exec_later(&self);
  else
    self.home_system().scheduler().enqueue(&self);
}

} // namespace

void put_in_mailbox(scheduled_actor& self, caf::mailbox_element_ptr what,
                    caf::execution_unit* unit, bool is_near) {
  if (self.getf(scheduled_actor::is_detached_flag)) {
    wake_batch::note_other_thread();
    return self.scheduled_actor::enqueue(std::move(what), unit);
  }
  auto id = what->mid;
  // Only the thread that unblocks an actor touches its queues until it runs, so
  // the message need not pass the inbox that all threads share.
  if (is_near && id.is_normal_message() && self.mailbox().blocked() &&
      self.mailbox().try_unblock()) {
    ordinary_messages(self).push_back(std::move(what));
    return schedule(self, unit);
  }
  auto asker = id.is_request() ? what->sender : nullptr;
  auto how = self.mailbox().push_back(std::move(what));
  if (how == caf::intrusive::inbox_result::unblocked_reader) {
    schedule(self, unit);
  } else if (how == caf::intrusive::inbox_result::queue_closed && asker) {
    caf::detail::sync_request_bouncer bounce{caf::exit_reason()};
    bounce(asker, id);
  }
}

caf::resumable::resume_result handle_mailbox(scheduled_actor& self,
                                             caf::execution_unit* unit,
                                             std::size_t messages_max) {
  for (; messages_max > 0; --messages_max) {
    auto next = is_plain(self) ? take_next(self) : nullptr;
    if (!next)
      return self.scheduled_actor::resume(unit, messages_max);
    self.context(unit);
    if (!handle(self, *next))
      ordinary_messages(self).cache().push_back(next.release());
    else if (!self.alive() && self.finalize())
      return caf::resumable::done;
    next.reset(); // another thread may run the actor once it is blocked
    if (self.mailbox().try_block())
      return caf::resumable::awaiting_message;
  }
  return caf::resumable::resume_later;
}

} // namespace praetor::actors::io
