#include "actors/lookups/store/store_fetch.hpp"

#include "actors/runtime/caf/ask.hpp"

namespace praetor::actors {

namespace {

// Returns false for a patch that does not fit.
bool finish_store_fetch(const store_fetch& fetch, const remote_reply& reply) {
  const auto now = fetch.time->now();
  std::optional<view_snapshot> result;
  if (reply.facts.is_outage) {
    result = fetch.store->fall_back(fetch.read, now);
  } else if (reply.failure.code == errc::ok || fetch.read.is_refresh) {
    result = fetch.store->complete(fetch.read, reply, now);
    if (!result)
      return false;
  }
  fetch.done(reply, result ? &*result : nullptr);
  return true;
}

} // namespace

void fetch_through_store(caf::scheduled_actor* self,
                         const std::shared_ptr<store_fetch>& fetch,
                         remote_request&& rpc) {
  const bool may_misfit =
      fetch->read.base.records() && fetch->read.base.misfits < 2;
  auto again = may_misfit ? std::make_shared<remote_request>(rpc) : nullptr;
  auto pending = request(self, fetch->servers, at::call::value, std::move(rpc));
  pending.then(
      [self, fetch, again](const remote_reply& reply) {
        if (finish_store_fetch(*fetch, reply))
          return;
        if (!again) {
          finish_store_fetch(
              *fetch, {fail(errc::corrupt, "the server sent a patch for "
                                           "records that the agent lacks")});
          return;
        }
        ++fetch->read.base.misfits;
        add_base_headers(fetch->read.base, *again);
        fetch_through_store(self, fetch, std::move(*again));
      },
      [self, fetch](caf::error& cause) {
        finish_store_fetch(
            *fetch, {fail(errc::unavailable, self->system().render(cause))});
      });
}

} // namespace praetor::actors
