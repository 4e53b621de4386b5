// Records an operator's request in the trust. The leader's driver does the
// rest.

#include "actors/enrollment/requests.hpp"

#include "actors/base/log_line.hpp"
#include "actors/enrollment/rotation/survey.hpp"
#include "actors/serving/execution.hpp"
#include "actors/writes/submit.hpp"
#include "http/records/operator/rotation.hpp"
#include "storage/state/catalog/member_catalog.hpp"
#include "storage/state/enrollment/table.hpp"

namespace praetor::actors {
namespace {

/// A request competes with the driver and with others for the next generation.
constexpr int rotation_attempts_max = 16;

class rotation_call : public std::enable_shared_from_this<rotation_call> {
public:
  rotation_call(const open_request& to, const serving_parts& with,
                http::cluster_action action)
      : to_(to), with_(&with), action_(std::move(action)) {}

  void start() {
    auto on_view = [self = shared_from_this()](const cluster_view& raft) {
      if (auto accepted = self->dispatch(raft); !accepted)
        self->reject(accepted.failure());
    };
    request(to_.actor(), with_->cluster, at::members::value, false)
        .then(if_awaited<cluster_view>(to_, on_view), answer_failure(to_));
  }

private:
  status dispatch(const cluster_view& raft) {
    if (raft.failure.code != errc::ok)
      return raft.failure;
    auto state = with_->readers->newest();
    const auto* trust = storage::trust_of(*state);
    if (trust == nullptr)
      return fail(errc::conflict, "the cluster has no enrolled hosts");
    auto survey = survey_rotation(*state, raft, with_->readers->source());
    if (action_.verb == http::cluster_action::verb_of::revoke_host)
      return revoke(*state, survey);
    if (action_.verb == http::cluster_action::verb_of::rotate)
      return rotate(*state, survey);
    to_.answer(http::render_rotation(model::rotation_of(*trust), survey,
                                     action_.pretty));
    return {};
  }

  status rotate(const storage::state& state,
                const model::rotation_survey& survey) {
    auto options = http::decode_rotation_options(action_.body);
    if (!options)
      return options.failure();
    if (options->revoke_absent && !survey.absent.empty()) {
      revoke_absent(state, survey);
      return {};
    }
    const auto& trust = *state.enrollment->trust;
    auto next = options->revoke_absent
                    ? model::rekey_after_revocations(trust)
                    : model::request_rotation(trust, survey, options->keys,
                                              options->force);
    if (!next)
      return next.failure();
    update(trust, *next,
           http::render_rotation(model::rotation_of(*next), survey,
                                 action_.pretty));
    return {};
  }

  status revoke(const storage::state& state,
                const model::rotation_survey& survey) {
    auto options = http::decode_revocation_options(action_.body);
    if (!options)
      return options.failure();
    // A forgotten host could return, so it gets an ordinary revocation.
    if (auto gone =
            state.enrollment->forgotten_names.get(model::fold(action_.name))) {
      commit(model::host_readmit{gone->id}, nullptr);
      return {};
    }
    auto host = storage::find_host_by_name(state, action_.name);
    if (!host)
      return fail(errc::not_found,
                  "no enrolled host is named \"" + action_.name + "\"");
    const auto& trust = *state.enrollment->trust;
    auto next = model::request_revocation(trust, survey, *host);
    if (!next)
      return next.failure();
    // With its join token, the host could return under another name.
    auto token = storage::find_join_token(state, host->join_token_id);
    if (token && !options->keep_join_token &&
        model::check_usable(*token, survey.now)) {
      if (auto ok = check_sole_user(*state.enrollment, *host); !ok)
        return ok;
      revoked_token_ = token->id;
      commit(model::join_token_revoke{token->id}, nullptr);
      return {};
    }
    if (options->keep_join_token && must_release_name(state, *host)) {
      commit(model::host_release_name{host->id}, nullptr);
      return {};
    }
    log_revocation(*host);
    update(trust, *next,
           http::render_revocation(*host, revoked_token_, action_.pretty));
    return {};
  }

  // The fleet's replacements need a shared token, but a thief could use it too.
  static status check_sole_user(const storage::enrollment_table& table,
                                const model::host_record& host) {
    for (const auto* hosts : {&table.hosts, &table.forgotten})
      for (const auto& other : hosts->values(""))
        if (other->join_token_id == host.join_token_id && other->id != host.id)
          return fail(errc::conflict,
                      host.node + " shares its join token with " + other->node +
                          ". To keep the token for new hosts, run 'praetor "
                          "cluster revoke -keep-join-token " +
                          host.node +
                          "'. If the host may be compromised, run 'praetor "
                          "cluster token revoke " +
                          host.join_token_id + "', and repeat this command.");
    return {};
  }

  // The next instance of a group may get the name of a terminated one.
  bool must_release_name(const storage::state& state,
                         const model::host_record& host) const {
    auto liveness = storage::member_check(state.catalog, host.node);
    return !host.is_replaced && host.revoked_at == 0 &&
           (!liveness || liveness->status != model::check_status::passing);
  }

  // Bypasses the trust, because every change of that wakes all hosts. The last
  // write of a batch starts the next batch, which includes any that failed.
  void revoke_absent(const storage::state& state,
                     const model::rotation_survey& survey) {
    constexpr std::size_t batch_max = 256;
    if (std::exchange(absent_before_, survey.absent.size()) !=
        survey.absent.size())
      attempts_ = 0;
    auto count = std::min(survey.absent.size(), batch_max);
    for (std::size_t i = 0; i < count; ++i) {
      auto host = storage::find_host_by_name(state, survey.absent[i]);
      log_revocation(*host);
      const model::host_revoke change{host->id, survey.now};
      if (i + 1 == count)
        commit(change, nullptr);
      else
        submit(to_.actor(), with_->cluster, admit_change(change),
               [](const model::outcome&) {});
    }
  }

  static void log_revocation(const model::host_record& host) {
    log::info("agent.server.rotation: revoking a host: node={} id={}",
              host.node, host.id);
  }

  result<proposal> admit_change(const model::enrollment_change& change) const {
    return admit(model::to_command(change), command_origin::server,
                 with_->readers->source());
  }

  void update(const model::cluster_trust& trust,
              const model::cluster_trust& next,
              const http::rendered_ptr& response) {
    if (next.generation == trust.generation)
      to_.answer(response);
    else
      commit(model::trust_update{next}, response);
  }

  // Starts over after a conflict, or if there is no response yet.
  void commit(const model::enrollment_change& change,
              const http::rendered_ptr& response) {
    auto write = admit_change(change);
    if (!write) {
      reject(write.failure());
      return;
    }
    auto done = [self = shared_from_this(),
                 response](const model::outcome& outcome) {
      auto code = outcome.failure.code;
      if (code == errc::ok && response)
        self->to_.answer(response);
      else if (code != errc::ok && code != errc::conflict)
        self->reject(outcome.failure);
      else if (++self->attempts_ >= rotation_attempts_max)
        self->reject(
            fail(errc::unavailable, "too many concurrent changes; try again"));
      else
        when_fresh(self->to_, *self->with_, {}, [self] { self->start(); });
    };
    submit(to_.actor(), with_->cluster, std::move(write),
           if_awaited<model::outcome>(to_, done), answer_failure(to_));
  }

  void reject(const error& cause) const {
    to_.answer(http::render_cluster_failure(cause));
  }

  open_request to_;
  const serving_parts* with_;
  http::cluster_action action_;
  std::string revoked_token_;
  int attempts_ = 0;
  std::size_t absent_before_ = 0;
};

} // namespace

void execute_rotation(const open_request& to, const serving_parts& with,
                      const http::cluster_action& action) {
  std::make_shared<rotation_call>(to, with, action)->start();
}

} // namespace praetor::actors
