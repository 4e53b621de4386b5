#include "actors/node/certificate_guard.hpp"

#include "actors/base/log_line.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/messages/job_board.hpp"
#include "protocol/base/wall_time.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

constexpr job_kind tls_files_job{
    .name = "tls-files",
    .problem = "Peers cannot accept the TLS certificate",
    .advice = "Correct cert_file, key_file or ca_file, then send SIGHUP to "
              "the agent: systemctl reload praetor",
    .level = health::severity::error,
    .grace = {}};

constexpr job_kind tls_ca_job{
    .name = "tls-ca",
    .problem = "The TLS CA must be replaced",
    .advice = "Add a new CA to ca_file on all agents, then give them "
              "certificates from it. After each step, send them SIGHUP: "
              "systemctl reload praetor",
    .grace = {}};

constexpr job_kind doubtful_tls_files_job{
    .name = tls_files_job.name,
    .problem = "Some peers may reject the TLS certificate",
    .advice = tls_files_job.advice,
    .level = health::severity::note,
    .grace = {}};

constexpr job_kind switched_ca_job{
    .name = tls_files_job.name,
    .problem = "New TLS connections may fail",
    .advice =
        "Restore the previous files, unless all agents have the new CA. In "
        "both cases, then send SIGHUP to the agent: systemctl reload praetor",
    .grace = {}};

constexpr const char* switched_ca_text =
    "a reload has replaced both the certificate and its CA, so agents of the "
    "previous CA cannot reconnect";

bool drops_own_ca(const certificate_check& previous,
                  const certificate_check& fresh) {
  return !previous.chain_pins.empty() && !fresh.trusted_pins.empty() &&
         std::ranges::find_first_of(previous.chain_pins, fresh.trusted_pins) ==
             previous.chain_pins.end();
}

std::int64_t certificate_time() {
  return static_cast<std::int64_t>(wall_now_ms() / 1000);
}

void report_ca_expiry(const certificate_check& loaded, job_board& jobs,
                      std::int64_t now) {
  constexpr std::int64_t day_seconds = 86'400;
  auto remaining = loaded.ca_expiry - now;
  auto job = tls_ca_job;
  if (remaining < day_seconds)
    job.level = health::severity::error;
  if (loaded.ca_expiry == 0)
    jobs.forget(job);
  else if (remaining >= 30 * day_seconds) // every host needs new files twice
    jobs.succeed(job);
  else
    jobs.fail(job, "the CA certificate in " + loaded.ca_file +
                       (remaining > 0 ? " expires at " : " expired at ") +
                       format_time(loaded.ca_expiry));
}

} // namespace

void certificate_guard::on_loaded(const agent_config& config) {
  auto check = check_certificates(config);
  for (const auto& problem : check.at(certificate_time()))
    log::warn("agent: TLS connections {} fail: {}",
              problem.is_certain ? "will" : "may", problem.text);
  const std::lock_guard guard(mutex_);
  // Such files are consistent, and open connections hide that peers reject
  // them. After a failure or this warning, they are the repair instead.
  has_switched_ca_ =
      !has_switched_ca_ && !is_rpc_failing_ && drops_own_ca(loaded_, check);
  if (has_switched_ca_)
    log::warn("agent: {}", switched_ca_text);
  loaded_ = std::move(check);
}

status certificate_guard::may_load(const agent_config& fresh) const {
  auto check = check_certificates(fresh);
  const std::lock_guard guard(mutex_);
  return check.may_replace(loaded_, certificate_time());
}

void certificate_guard::report(job_board& jobs, std::int64_t now) {
  using kind = certificate_problem::kind;
  const std::lock_guard guard(mutex_);
  report_ca_expiry(loaded_, jobs, now);
  is_rpc_failing_ = !loaded_.chain_pins.empty() &&
                    std::ranges::any_of(jobs.records(), [](const auto& job) {
                      return job.name == "server-rpc" && job.failing_since;
                    });
  auto problems = loaded_.at(now);
  // Expiry has its own jobs, which warn in advance.
  std::erase_if(problems, [](const auto& problem) {
    return problem.type == kind::expired || problem.type == kind::ca_expired;
  });
  auto certain =
      std::ranges::find_if(problems, &certificate_problem::is_certain);
  if (certain != problems.end())
    jobs.fail(tls_files_job, certain->text);
  else if (has_switched_ca_)
    jobs.fail(switched_ca_job, switched_ca_text);
  else if (!problems.empty())
    jobs.fail(doubtful_tls_files_job, problems.front().text);
  else
    jobs.forget(tls_files_job);
}

std::int64_t certificate_guard::ca_expiry() const {
  const std::lock_guard guard(mutex_);
  return loaded_.ca_expiry;
}

} // namespace praetor::actors
