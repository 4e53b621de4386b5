#pragma once

// What is measured of a request while it is answered: its time, for Prometheus
// and statsd, and for traces where that went. Of most agents it is neither.

#include "actors/serving/open_request.hpp"
#include "actors/serving/serving.hpp"

namespace praetor::actors {

using request_notes_ptr = std::unique_ptr<tracing::request_notes>;

/// Says which trace a request belongs to (W3C Trace Context).
inline constexpr const char* trace_header = "traceparent";

/// Null while no traces are made.
request_notes_ptr begin_notes(const serving_parts& with,
                              const http::request& asked);
/// Makes a trace of the request if it was slow. `status` is 0 if the client did
/// not wait for the answer.
void end_notes(const serving_parts& with, request_notes_ptr notes, int status);

/// Of a request by HTTP.
class request_times {
public:
  void begin(const serving_parts& with, const http::request& asked) {
    if (with.traces || with.measures_requests())
      begin_measuring(with, asked);
  }
  void end(const serving_parts& with, int status) {
    if (notes_ || !metric_.empty())
      end_measuring(with, status);
  }
  /// The client is gone.
  void abandon(const serving_parts& with) {
    end_notes(with, std::move(notes_), 0);
  }
  tracing::request_notes* notes() const { return notes_.get(); }

private:
  void begin_measuring(const serving_parts& with, const http::request& asked);
  void end_measuring(const serving_parts& with, int status);

  std::string metric_; // empty: its time is not measured
  http::catalog_counter counter_;
  instant began_{};
  request_notes_ptr notes_;
};

/// For the trace of the request: others go on with it, until it comes back or
/// is answered.
void leave(const open_request& to, const serving_parts& with,
           tracing::part what);
void come_back(const open_request& to, const serving_parts& with);
/// The same for a whole request that another node gets with these headers, of
/// which one tells it the trace.
void leave_for_node(const open_request& to, const serving_parts& with,
                    std::vector<http::header>& headers);
/// The same for a write that is followed through the log. Null while no traces
/// are made.
tracing::followed_write_ptr leave_for_log(const open_request& to,
                                          const serving_parts& with);
/// After an outcome. A write that is in doubt may still be on its way.
void come_back(const open_request& to, const serving_parts& with,
               const tracing::followed_write_ptr& from,
               const model::outcome& outcome);

} // namespace praetor::actors
