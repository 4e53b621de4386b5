// Handles a request with a join token: rate limit, audit log, checks, Raft.

#include "actors/base/log_line.hpp"
#include "actors/base/random.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/enrollment/secrets.hpp"
#include "actors/enrollment/server.hpp"
#include "actors/writes/submit.hpp"
#include "http/pki/host_certificates.hpp"
#include "http/replies.hpp"
#include "protocol/model/enrollment/join_token.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

constexpr job_kind rejected_join_job{
    .name = "rejected-joins",
    .problem = "A host's join was rejected",
    .advice = "Correct the host's join token or name. The server's log lists "
              "all attempts. This ends 10 minutes after the last one.",
    .grace = {},
    .expiry = std::chrono::minutes(10)};

constexpr job_kind waiting_join_job{
    .name = "waiting-joins",
    .problem = "A host keeps retrying its join",
    .advice = "If another host has its name, stop or rename one of them.",
    .grace = std::chrono::minutes(1),
    .expiry = std::chrono::seconds(30),
    .must_recur = true};

// The first server stores the two generated tokens just after the trust, and
// then confirms its keys.
bool is_being_founded(const storage::enrollment_table& table) {
  return table.tokens.size() < 2 &&
         std::ranges::none_of(table.hosts.values(""), [](const auto& host) {
           return host->role == model::host_role::server &&
                  host->generation > 0;
         });
}

class host_join : public std::enable_shared_from_this<host_join> {
public:
  host_join(enrollment_server_ptr self, host_call call)
      : self_(self), call_(std::move(call)),
        host_(make_host_record(call_.request, self->state.config->datacenter)) {
  }

  void start() {
    const auto* trail = self_->state.audit;
    if (trail != nullptr && trail->is_enforced)
      audit(nullptr, then(&host_join::catch_up));
    else
      catch_up();
  }

private:
  using next_step = std::function<void(const error&)>;

  /// Continues with `step`, or concludes with the failure.
  next_step then(void (host_join::*step)()) {
    return [join = shared_from_this(), step](const error& failure) {
      if (failure.code == errc::ok)
        ((*join).*step)();
      else
        join->conclude(failure);
    };
  }

  static on_failure if_stopped(const next_step& next) {
    return [next](caf::error&) {
      next(fail(errc::unavailable, "the server is shutting down"));
    };
  }

  void await_current_state(void (host_join::*step)()) {
    request(self_, self_->state.cluster, at::read::value, read_mode::lease)
        .then(
            [join = shared_from_this(), step](const read_index_reply& reply) {
              join->then(step)(reply.failure);
            },
            if_stopped(then(step)));
  }

  void catch_up() { await_current_state(&host_join::propose); }
  void await_record() { await_current_state(&host_join::succeed); }
  void succeed() { conclude({errc::ok, {}}); }

  bool may_write_node(const storage::state& current) const {
    auto* access = self_->state.access;
    if (access == nullptr || call_.request.agent_token.empty())
      return false;
    auto rights = access->rights_of(call_.request.agent_token, current);
    return rights && *rights &&
           require(**rights, model::resource::node, host_.node,
                   model::access::write);
  }

  status check_new_host(const storage::state& current) const {
    const auto& state = self_->state;
    const auto& request = call_.request;
    if (auto ok = check_join_token(current, host_, request.clock); !ok)
      return ok;
    if (!request.datacenter.empty() && request.datacenter != host_.datacenter)
      return bad_input("datacenter must be that of the cluster, \"" +
                       host_.datacenter + "\"");
    if (state.servers.empty())
      return fail(errc::unavailable, "this server knows no members yet");
    auto member = state.members.find(model::fold(host_.node));
    if (auto ok = check_name_is_free(
            current, request,
            member == state.members.end() ? nullptr : &member->second,
            may_write_node(current), host_.enrolled_at,
            state.shared->raft.current_leadership()->peer_addresses);
        !ok)
      return ok;
    // A request that cannot be signed must not use up the token.
    auto trial = http::issue_host_certificate(
        *storage::trust_of(current), host_, request, state.config->domain,
        wall_seconds());
    return trial ? status() : trial.failure();
  }

  // The response to an earlier attempt was lost.
  error check_repetition(const model::host_record& known) const {
    if (known.revoked_at != 0)
      return fail(errc::denied, "this host was revoked; empty its data "
                                "directory and use a new join token");
    if (known.node != host_.node || known.role != host_.role)
      return fail(
          errc::conflict,
          std::string("this data directory has already joined as the ") +
              to_text(known.role) + " \"" + known.node + "\"");
    return {errc::ok, {}};
  }

  void propose() {
    auto& state = self_->state;
    auto current = state.shared->state.newest().shared();
    if (auto token = token_of_join_secret(*current, call_.request.join_secret))
      host_.join_token_id = token->id;
    if (auto known = storage::find_host(*current, host_.id)) {
      conclude(check_repetition(*known));
      return;
    }
    if (auto ok = check_new_host(*current); !ok) {
      conclude(ok.failure());
      return;
    }
    auto holder = storage::find_host_by_name(*current, host_.node);
    const model::host_enroll change{.host = host_,
                                    .replaces = holder ? holder->id : ""};
    submit(self_, state.cluster,
           admit(to_command(change), command_origin::server, *state.shared),
           [next = then(&host_join::await_record)](
               const model::outcome& outcome) { next(outcome.failure); });
  }

  // The peer chooses the name, so it is logged only if it is valid.
  std::string describe(const std::string& separator) const {
    return "node=" + (model::check_host_name(host_.node) ? host_.node : "") +
           separator + "role=" + to_text(host_.role) + separator +
           "join_id=" + http::join_token_id(call_.request.join_secret) +
           separator + "host_id=" + host_.id;
  }

  void audit(const http::rendered* response, const next_step& next) {
    const auto& state = self_->state;
    if (state.audit == nullptr) {
      next({errc::ok, {}});
      return;
    }
    if (state.audit->place.use_count() > audit_lines_max) {
      state.metrics->count(audit_loss_metric, state.time->now());
      next({state.audit->is_enforced ? errc::unavailable : errc::ok,
            "the audit log is behind"});
      return;
    }
    http::request entry;
    entry.method_text = "RPC";
    entry.raw_path = "Cluster.Join";
    entry.raw_query = describe("&");
    const http::audit_facts facts{.id = request_id_,
                                  .came = host_.enrolled_at,
                                  .who = {},
                                  .client = call_.peer};
    request(self_, state.audit->writer, at::save::value,
            audit_request{.line = http::audit_line(entry, facts, *state.node,
                                                   wall_now(), response),
                          .now = state.time->now(),
                          .place = state.audit->place})
        .then([next](const audit_receipt& receipt) { next(receipt.refusal); },
              if_stopped(next));
  }

  void report_to_doctor(const error& failure) const {
    auto& state = self_->state;
    auto& jobs = state.shared->jobs;
    const auto name = model::check_host_name(host_.node) ? host_.node : "?";
    if (failure.code == errc::ok) {
      jobs.succeed(waiting_join_job, name);
      if (state.last_rejected == name)
        jobs.succeed(rejected_join_job);
    } else if (is_join_rejection(failure) || failure.code == disputed_expiry) {
      state.last_rejected = name;
      jobs.fail(rejected_join_job, name + ": " + failure.text);
    } else if (!host_.join_token_id.empty()) {
      jobs.fail(waiting_join_job, name + ": " + failure.text, name);
    }
  }

  void conclude(const error& failure) {
    report_to_doctor(failure);
    const auto& state = self_->state;
    const bool has_joined = failure.code == errc::ok;
    state.metrics->count(has_joined ? "enrollment.joined"
                                    : "enrollment.rejected",
                         state.time->now());
    if (has_joined)
      log::info("agent.enrollment: enrolled a host: {} from={}", describe(" "),
                call_.peer);
    else
      log::warn("agent.enrollment: rejected a host: {} from={} error=\"{}\"",
                describe(" "), call_.peer, failure.text);
    auto response = has_joined ? http::empty_reply(200)
                               : http::error_reply(403, failure.text);
    audit(response.get(), [join = shared_from_this(), has_joined,
                           failure](const error& refusal) {
      if (has_joined && refusal.code == errc::ok)
        send_identity(join->self_->state, join->call_);
      else
        reject_host(join->call_, has_joined ? refusal : failure);
    });
  }

  enrollment_server_ptr self_;
  host_call call_;
  model::host_record host_;
  std::string request_id_ = make_uuid();
};

} // namespace

void enroll_host(enrollment_server_ptr self, const host_call& call) {
  auto& state = self->state;
  if (!state.table) {
    reject_host(call,
                fail(errc::unavailable, "the server has no agent CA yet"));
    return;
  }
  auto token = token_of_join_secret(*state.shared->state.newest().shared(),
                                    call.request.join_secret);
  if (!token && model::is_generated_secret(call.request.join_secret) &&
      is_being_founded(*state.table)) {
    reject_host(call, fail(errc::unavailable, "the cluster is being created"));
    return;
  }
  auto& limit = token && model::check_usable(*token, wall_now())
                    ? state.joins
                    : state.failed_joins;
  if (limit.take(state.time->now())) {
    std::make_shared<host_join>(self, call)->start();
    return;
  }
  state.metrics->count("enrollment.rate_limited", state.time->now());
  reject_host(call,
              fail(errc::unavailable, "the rate limit of joins is exceeded"));
}

} // namespace praetor::actors
