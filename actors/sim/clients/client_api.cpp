#include "actors/sim/clients/client_api.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/writes/submit.hpp"

namespace praetor::actors::sim {
namespace {

told doubtful(const caf::error&) {
  return {};
}

told of_failure(error why) {
  // Every other error means that the request had no effect.
  auto surely = why.code != errc::in_doubt;
  told answer;
  answer.is = surely ? told::refused : told::in_doubt;
  answer.why = std::move(why);
  return answer;
}

told of_outcome(const model::outcome& what) {
  if (what.failure.code != errc::ok && what.index == 0)
    return of_failure(what.failure);
  told answer;
  answer.is = told::done;
  answer.outcome = what;
  return answer;
}

void write(client_api_ptr self, const asked_ptr& what) {
  submit(
      self, self->state.cluster,
      admit(what->command, command_origin::agent, *self->state.readers),
      [what](const model::outcome& outcome) {
        what->answer(of_outcome(outcome));
      },
      [what](caf::error& why) { what->answer(doubtful(why)); });
}

void watch_here(client_api_ptr self, const asked_ptr& what) {
  auto& state = self->state;
  auto number = state.next_number++;
  state.watching.emplace(number, what);
  auto question = std::make_shared<http::read_action>();
  question->query = what->query;
  question->options.index = what->index;
  question->options.wait = what->wait;
  question->raw = true;
  question->cache_key = "sim:" + what->query.name;
  self->send(state.watches, at::watch::value,
             watch_request{caf::actor_cast<watcher_actor>(self), number,
                           std::move(question)});
}

void read_here(client_api_ptr self, const asked_ptr& what) {
  if (what->is == asked::watch)
    return watch_here(self, what);
  told answer;
  answer.is = told::done;
  auto newest = self->state.readers->state.newest();
  answer.answer = self->state.evaluate(*newest, what->query);
  what->answer(answer);
}

// Whether the published state may answer, by the rules of an HTTP session.
bool is_fresh(const client_api_state& state, http::consistency level) {
  if (level == http::consistency::stale)
    return state.readers->can_serve_stale_reads();
  auto newest = state.readers->state.newest();
  auto applied = newest->applied;
  return level == http::consistency::leader
             ? state.readers->raft.lease_covers(state.time->now(), applied)
             : state.readers->raft.permanent_lease_covers(applied);
}

void read(client_api_ptr self, const asked_ptr& what) {
  if (is_fresh(self->state, what->level))
    return read_here(self, what);
  auto proof = what->level == http::consistency::consistent ? read_mode::quorum
                                                            : read_mode::lease;
  request(self, self->state.cluster, at::read::value, proof)
      .then(
          [=](const read_index_reply& given) {
            if (given.failure.code == errc::ok ||
                (what->level == http::consistency::stale &&
                 is_fresh(self->state, what->level)))
              read_here(self, what);
            else
              what->answer(of_failure(given.failure));
          },
          [=](caf::error& why) { what->answer(doubtful(why)); });
}

void renew(client_api_ptr self, const asked_ptr& what) {
  request(self, self->state.cluster, at::renew::value, what->session)
      .then(
          [=](const read_index_reply& given) {
            told answer;
            answer.is = told::done;
            if (given.failure.code != errc::ok)
              answer = of_failure(given.failure);
            what->answer(answer);
          },
          [=](caf::error& why) { what->answer(doubtful(why)); });
}

void carry_out(client_api_ptr self, const asked_ptr& what) {
  switch (what->is) {
  case asked::write:
    return write(self, what);
  case asked::renew:
    return renew(self, what);
  case asked::read:
  case asked::watch:
    return read(self, what);
  }
}

void on_watch_answer(client_api_ptr self, const actors::watch_answer& given) {
  auto& watching = self->state.watching;
  auto found = watching.find(given.number);
  if (found == watching.end())
    return;
  auto what = std::move(found->second);
  watching.erase(found);
  told answer;
  // A follower that stops following the log ends its waits on purpose.
  const bool is_ended_early = given.answer->index == what->index &&
                              self->state.readers->is_lagging_follower();
  const auto status = given.answer->status;
  answer.is = (status == 200 || status == 404) && !is_ended_early
                  ? told::done
                  : told::refused;
  answer.index = given.answer->index;
  if (given.answer->status == 200 && given.answer->body)
    answer.value = *given.answer->body;
  what->answer(answer);
}

} // namespace

client_api_actor::behavior_type
client_api(client_api_ptr self, std::shared_ptr<client_api_parts> parts) {
  static_cast<client_api_parts&>(self->state) = std::move(*parts);
  PRAETOR_ASSERT(self->state.readers && self->state.time);
  return {
      [=](at::call, const asked_ptr& what) { carry_out(self, what); },
      [=](at::watch, const actors::watch_answer& given) {
        on_watch_answer(self, given);
      },
  };
}

} // namespace praetor::actors::sim
