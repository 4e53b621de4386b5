// Persists the registrations that the core wants saved.

#include "actors/agent/agent.hpp"

#include "actors/runtime/caf/ask.hpp"

namespace praetor::actors {
namespace {

struct file_writer {
  agent_ptr self;
  agent::waiter whose;

  void operator()(const agent::no_service& gone) const {
    ask(at::remove::value, at::service::value, gone.id);
  }
  void operator()(const agent::no_check& gone) const {
    ask(at::remove::value, at::check::value, gone.id);
  }
  void operator()(const agent::tag_mark& mark) const {
    ask(at::sync::value, mark.id, mark.is_unsynced);
  }
  template <class Record>
  void operator()(const Record& kept) const {
    ask(at::save::value, kept);
  }

private:
  template <class... Request>
  void ask(const Request&... what) const {
    auto done = [self = self, whose = whose](const std::string& fault) {
      self->state.core.on_saved(whose, fault);
      carry_out(self);
    };
    request(self, self->state.context->store, what...)
        .then(done, [done](caf::error&) {
          done("Failed to persist: the state file writer did not respond");
        });
  }
};

} // namespace

void save_files(agent_ptr self, const agent::output& out) {
  for (const auto& change : out.files)
    std::visit(file_writer{self, change.whose}, change.what);
  if (!out.results)
    return;
  // The store reports a failure, which must not fail a client's heartbeat.
  auto done = [self] {
    self->state.core.on_results_saved();
    carry_out(self);
  };
  request(self, self->state.context->store, at::save::value, *out.results)
      .then([done](const std::string&) { done(); },
            [done](caf::error&) { done(); });
}

} // namespace praetor::actors
