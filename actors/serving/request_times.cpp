#include "actors/serving/request_times.hpp"

#include "http/routes/request_metric.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace praetor::actors {
namespace {

// A client may send any word as the method, and each would be a new metric.
bool is_timed_method(std::string_view method) {
  constexpr std::string_view known[] = {"GET",  "PUT",   "POST",   "DELETE",
                                        "HEAD", "PATCH", "OPTIONS"};
  return std::ranges::find(known, method) != std::end(known);
}

void count_catalog_request(const metrics_recorder& metrics,
                           std::string_view name, int status) {
  metrics.count(fmt::format("client.api.catalog_{}", name));
  if (status == 200)
    metrics.count(fmt::format("client.api.success.catalog_{}", name));
  else if (status == 403 || status == 429 || status >= 500)
    metrics.count(fmt::format("client.rpc.error.catalog_{}", name));
}

} // namespace

request_notes_ptr begin_notes(const serving_parts& with,
                              const http::request& asked) {
  if (!with.traces)
    return nullptr;
  auto* header = asked.find_header(trace_header);
  return std::make_unique<tracing::request_notes>(
      http::facts_of(asked, with.node_context->datacenter),
      header ? tracing::read_traceparent(*header) : std::nullopt,
      with.time->now(), with.traces->next_seed());
}

void end_notes(const serving_parts& with, request_notes_ptr notes, int status) {
  if (!notes)
    return;
  auto now = with.time->now();
  if (with.traces->is_slow(notes->own_time(now)))
    with.traces->add(notes->finish(status, now), now);
}

void request_times::begin_measuring(const serving_parts& with,
                                    const http::request& asked) {
  notes_ = begin_notes(with, asked);
  // Only where somebody gathers such times: it costs a fiftieth of a read.
  if (!with.measures_requests() || !is_timed_method(asked.method_text))
    return;
  metric_ = http::request_metric(asked);
  counter_ = asked.policy().counter;
  began_ = with.time->now();
}

void request_times::end_measuring(const serving_parts& with, int status) {
  end_notes(with, std::move(notes_), status);
  if (metric_.empty())
    return;
  auto now = with.time->now();
  with.measured->time(metric_, now - began_, now);
  if (counter_.name)
    count_catalog_request(with.metrics(), counter_.name, status);
  metric_.clear();
}

void leave(const open_request& to, const serving_parts& with,
           tracing::part what) {
  if (auto* notes = with.traces ? to.notes() : nullptr)
    notes->leave(what, with.time->now());
}

void come_back(const open_request& to, const serving_parts& with) {
  if (auto* notes = with.traces ? to.notes() : nullptr)
    notes->come_back(with.time->now());
}

void leave_for_node(const open_request& to, const serving_parts& with,
                    std::vector<http::header>& headers) {
  auto* notes = with.traces ? to.notes() : nullptr;
  if (!notes)
    return;
  notes->leave(tracing::part::forward, with.time->now());
  std::erase_if(headers, [](auto& one) {
    return http::equals_ignoring_case(one.name, trace_header);
  });
  headers.push_back({trace_header, to_traceparent(notes->waiting())});
}

tracing::followed_write_ptr leave_for_log(const open_request& to,
                                          const serving_parts& with) {
  auto* notes = with.traces ? to.notes() : nullptr;
  if (!notes)
    return nullptr;
  notes->leave(tracing::part::leader, with.time->now());
  auto made = std::make_shared<tracing::followed_write>();
  made->from = notes->waiting();
  made->began = notes->began();
  return made;
}

void come_back(const open_request& to, const serving_parts& with,
               const tracing::followed_write_ptr& from,
               const model::outcome& outcome) {
  auto* notes = from ? to.notes() : nullptr;
  if (!notes)
    return;
  bool is_done = outcome.failure.code == errc::ok;
  notes->come_back(with.time->now(),
                   is_done ? from->steps : tracing::write_steps());
}

} // namespace praetor::actors
