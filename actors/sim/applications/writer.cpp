#include "actors/sim/applications/writer.hpp"

#include <fmt/core.h>

namespace praetor::actors::sim::apps {
namespace {

bool is_from_outage(const http_response& response) {
  const auto leader = response.headers.find("x-consul-knownleader");
  return leader == response.headers.end() || leader->second != "true";
}

} // namespace

void writer::start() {
  host_ = site_.pick_host(site_.rng);
  write();
}

std::string writer::path() const {
  return fmt::format("/v1/kv/own/{}", key_number_);
}

std::size_t writer::era() const {
  return site_.past.restores + site_.cluster.net().at(host_).life;
}

void writer::write() {
  const auto value = std::to_string(++writes_);
  write_era_ = era();
  send_http(site_.cluster, host_,
            {"PUT", path(), site_.token_of(account::batch), value},
            [this, value](const http_response& response) {
              if (response.status == 200)
                return read(value);
              ++key_number_; // the failed write may still take effect
              read(std::nullopt);
            });
}

void writer::read(std::optional<std::string> written) {
  constexpr std::uint64_t reads_per_write = 8;
  auto on_response = [this, written = std::move(written)](
                         const http_response& response) {
    if (written && era() == write_era_ && !is_from_outage(response) &&
        (response.status == 404 ||
         (response.status == 200 && response.body != *written)))
      site_.note("no way back",
                 {"a read lacks the write that its host has just made",
                  fmt::format("{} on node {} gave \"{}\" after the write of {}",
                              path(), host_, response.body, *written)});
    site_.cluster.time.after(random_between(site_.rng, 300ms, 1500ms), [this] {
      if (site_.rng.below(reads_per_write) == 0)
        write();
      else
        read(std::nullopt);
    });
  };
  send_http(site_.cluster, host_,
            {"GET", path() + "?raw&stale", site_.token_of(account::batch)},
            on_response);
}

} // namespace praetor::actors::sim::apps
