#include "actors/backup/restore_keys.hpp"

#include "http/records/operator/render_restore.hpp"
#include "http/replies.hpp"
#include "storage/state/kv/key_restorer.hpp"

namespace praetor::actors {
namespace {

struct keys_job {
  keys_request asked;
  storage::key_restorer plan;
  caf::typed_response_promise<http::rendered_ptr> promise;

  void answer(const model::outcome& done) {
    promise.deliver(http::render(*asked.asked, plan.then(), done));
  }
};
using keys_job_ptr = std::shared_ptr<keys_job>;

void attempt(snapshot_archiver_ptr self, const keys_job_ptr& job) {
  auto now = job->asked.source->newest();
  auto step = job->plan.next(*now);
  if (auto* known = std::get_if<model::outcome>(&step))
    return job->answer(*known);
  submit_restore(
      self, std::get<model::command>(std::move(step)), job->asked.when,
      [=](const model::outcome& done) {
        if (auto answer = job->plan.answer_to(done))
          job->answer(*answer);
        else
          attempt(self, job);
      },
      [=](caf::error& why) {
        job->promise.deliver(
            http::error_reply(500, self->system().render(why)));
      });
}

} // namespace

caf::typed_response_promise<http::rendered_ptr>
restore_keys(snapshot_archiver_ptr self, const keys_request& asked) {
  PRAETOR_ASSERT(asked.asked && asked.source);
  auto promise = self->make_response_promise<http::rendered_ptr>();
  attempt(self,
          std::make_shared<keys_job>(keys_job{
              asked, {asked.asked->asked, asked.who, asked.when}, promise}));
  return promise;
}

} // namespace praetor::actors
