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

void save(agent_ptr self, const agent::file_change& change) {
  std::visit(file_writer{self, change.whose}, change.what);
}

} // namespace praetor::actors
