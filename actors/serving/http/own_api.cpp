#include "actors/serving/http/own_api.hpp"

#include <caf/send.hpp>

namespace praetor::actors {

struct own_api::connection {
  ~connection() { caf::anon_send(session, at::closed::value); }

  http_session_actor session;
  bool is_pending = false;
  bool is_broken = false;
};

void own_api::call(caf::scheduled_actor* self, const opener& open,
                   api_request query, api_callback done) {
  if (!connection_ || connection_->is_pending || connection_->is_broken) {
    connection_ = std::make_shared<connection>();
    connection_->session = open();
  }
  connection_->is_pending = true;
  query.headers.push_back({"Host", "127.0.0.1"});
  call_api(self, {.receiver = connection_->session, .unreachable_text = "EOF"},
           std::move(query),
           [weak = std::weak_ptr(connection_), limit = body_bytes_max_,
            done = std::move(done)](const http::api_response& response) {
             auto used = weak.lock();
             if (!used)
               return;
             used->is_pending = false;
             used->is_broken = response.status == 0;
             if (response.body.size() <= limit)
               return done(response);
             done({.body = "the response exceeds the limit of " +
                           std::to_string(limit) + " bytes"});
           });
}

bool own_api::is_pending() const {
  return connection_ && connection_->is_pending;
}

} // namespace praetor::actors
