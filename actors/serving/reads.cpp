// Reads: of records, of several at once, by prepared queries, and of the whole
// state as an archive.

#include "actors/base/wall_clock.hpp"
#include "actors/raft/read_modes.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/serving/backup_requests.hpp"
#include "actors/serving/cache/query_key.hpp"
#include "actors/serving/cluster_status.hpp"
#include "actors/serving/execution.hpp"
#include "actors/serving/global_usage.hpp"
#include "actors/serving/home.hpp"
#include "actors/serving/peering/requests.hpp"
#include "actors/serving/uncached_reads.hpp"
#include "protocol/model/query_descriptor.hpp"

#include <caf/send.hpp>

namespace praetor::actors {
namespace {

void show(const open_request& to, const serving_parts& with,
          const http::read_action& asked, const http::rendered_ptr& what) {
  if (what->status == 404 && what->index == 0)
    return to.answer(what);
  if (asked.query.kind == model::query_kind::usage && what->status == 200 &&
      asked.query.global)
    return respond_with_global_usage(to, with, asked, *what);
  auto source = source_of(with, asked, *what);
  source.is_cache_only = !asked.tells_source;
  to.answer(what, &source);
}

void answer_from(const open_request& to, const serving_parts& with,
                 http::read_action&& asked, const held_state& newest) {
  if (asked.query.kind == model::query_kind::peerings)
    return read_peerings(to, with, std::move(asked));
  if (auto no = with.readers->refused(asked, *newest)) {
    auto source = refusal_source(with, asked, *no);
    return to.answer(no, source ? &*source : nullptr);
  }
  if (asked.options.index > 0 && !is_nowhere(*newest, asked) &&
      with.readers->last_change(asked, *newest) <= asked.options.index)
    return to.wait(std::make_shared<const http::read_action>(std::move(asked)));
  auto client = [&] { return to.client(verified_token(asked)); };
  if (auto what = with.readers->answer(asked, *newest, client))
    return show(to, with, asked, what);
  auto kept = std::make_shared<const http::read_action>(std::move(asked));
  auto done = [=, &with](const http::rendered_ptr& what) {
    show(to, with, *kept, what);
  };
  with.readers->answer_later(to.actor(), kept, newest.shared(),
                             if_awaited<http::rendered_ptr>(to, done),
                             to.client(verified_token(*kept)), to.presence());
}

// Responses from an empty state have the index 1.
modify_index last_issued_index(const storage::state& state) {
  return std::max<modify_index>(storage::newest_index(state), 1);
}

// An index beyond the leader's is from servers that have lost their data since.
// No change would exceed it, so the query waits for the next one instead. The
// change feed has its own response to such an index.
void answer_here(const open_request& to, const serving_parts& with,
                 http::read_action&& asked) {
  auto newest = with.readers->newest();
  if (newest->migration && send_home(to, with, asked))
    return;
  auto& options = asked.options;
  const auto issued = last_issued_index(*newest);
  if (options.index <= issued || asked.query.kind == model::query_kind::changes)
    return answer_from(to, with, std::move(asked), newest);
  if (options.level != http::consistency::stale && !options.is_cache_hit)
    options.index = issued;
  if (options.index == issued ||
      !with.readers->source().raft.current_leadership()->leader_known)
    return answer_from(to, with, std::move(asked), newest);
  // This server may only be behind.
  auto kept = std::make_shared<http::read_action>(std::move(asked));
  await_read_index(to, with, unless_lagging(lease_unless_outage),
                   [to, &with, kept](const read_index_reply& reply) {
                     auto current = with.readers->newest();
                     auto& index = kept->options.index;
                     if (reply.failure.code == errc::ok)
                       index = std::min(index, last_issued_index(*current));
                     answer_from(to, with, std::move(*kept), current);
                   });
}

// A transaction that reads sees one state of all it asks for.
void answer_here(const open_request& to, const serving_parts& with,
                 http::transaction_read&& asked) {
  if (send_home(to, with, asked))
    return;
  serve_transaction(to, with, std::move(asked));
}

void answer_here(const open_request& to, const serving_parts& with,
                 http::query_action&& asked) {
  if (!asked.explain)
    return serve_prepared_query(to, with, std::move(asked));
  scoped_timer timer(with.metrics(), "prepared-query.explain");
  auto made = explain_query(with, asked);
  to.answer(made.what, made.source ? &*made.source : nullptr);
}

bool exceeds_max_stale(const serving_parts& with,
                       const http::read_options& options) {
  return options.max_stale > span{} &&
         with.readers->source().raft.age(with.time->now()) > options.max_stale;
}

// Whether `when_known` would neither wait nor record a metric.
bool is_resolved(const serving_parts& with, const std::string& token) {
  return !with.access ||
         (!with.measures_requests() && !with.access->must_ask(token) &&
          rights_of(with, token));
}

// `serve` must keep the options alive.
void when_fresh_or_in_outage(const open_request& call,
                             const serving_parts& with,
                             http::read_options& options,
                             std::function<void()> serve) {
  if (!options.is_stale_in_outage || is_fresh(with, options))
    return when_fresh(call, with, options, std::move(serve));
  auto done = [call, &with, &options,
               serve = std::move(serve)](const read_index_reply& reply) {
    if (reply.failure.code == errc::no_leader &&
        with.readers->source().can_serve_stale_reads())
      options.level = http::consistency::stale;
    else if (reply.failure.code != errc::ok)
      return refuse(call, reply.failure);
    serve();
  };
  await_read_index(call, with, lease_unless_outage, std::move(done));
}

template <class Action>
void read(const open_request& to, const serving_parts& with, Action&& asked) {
  with.count_request(request_counter::query);
  if (exceeds_max_stale(with, asked.options)) {
    asked.options.level = http::consistency::leader;
    asked.options.is_cache_hit = false;
    asked.options.limits = {.must_revalidate = true};
  }
  // The usual read allocates nothing on its way.
  if (is_fresh(with, asked.options) && is_resolved(with, asked.options.token))
    return answer_here(to, with, std::move(asked));
  auto kept = std::make_shared<Action>(std::move(asked));
  when_known(to, with, kept->options.token, [=, &with] {
    when_fresh_or_in_outage(to, with, kept->options, [=, &with] {
      answer_here(to, with, std::move(*kept));
    });
  });
}

void send_archive(const open_request& to, const serving_parts& with,
                  const http::snapshot_action& save) {
  bool for_consul = save.use == http::snapshot_use::save_for_consul;
  auto newest = with.readers->newest();
  auto term = with.readers->source().raft.current_leadership()->in_term;
  auto done = [=, &with](const http::rendered_ptr& made) {
    auto what = with.readers->count(with_servers(with, *made));
    auto source = source_of(with, save.options, *what);
    to.answer(what, what->status == 200 ? &source : nullptr);
  };
  request(
      to.actor(), with.snapshot_archiver, at::save::value,
      archive_request{std::move(newest).shared(), term, for_consul, save.step})
      .then(if_awaited<http::rendered_ptr>(to, done), answer_failure(to));
}

void install_archive(const open_request& to, const serving_parts& with,
                     full_restore_request restore) {
  auto done = [to](const http::rendered_ptr& what) { to.answer(what); };
  request(to.actor(), with.snapshot_archiver, at::install::value,
          std::move(restore))
      .then(if_awaited<http::rendered_ptr>(to, done), answer_failure(to));
}

void install_parts(const open_request& to, const serving_parts& with,
                   http::snapshot_action&& asked,
                   std::shared_ptr<const std::string> archive) {
  part_request what;
  what.archive = std::move(archive);
  what.step = asked.step;
  what.only = std::move(asked.only);
  what.now = with.readers->newest().shared();
  what.is_dry_run = asked.is_dry_run;
  what.when = stamp_of(to, with, asked.options.token);
  what.secret = std::move(asked.options.token);
  what.time = wall_now();
  what.pretty = asked.pretty;
  auto done = [to](const http::rendered_ptr& made) { to.answer(made); };
  request(to.actor(), with.snapshot_archiver, at::install::value,
          std::move(what))
      .then(if_awaited<http::rendered_ptr>(to, done), answer_failure(to));
}

// Clients that watch over backups need no more than this.
void tell_backups(const open_request& to, const serving_parts& with,
                  const model::rights& who, bool pretty) {
  if (who && !who->allows(model::resource::operators, model::access::read))
    return refuse(to, lacks_permission(*who, model::resource::operators,
                                       model::access::read));
  to.answer(http::render_backup_status(
      describe_backups(*with.backups->load(), wall_now()), pretty));
}

} // namespace

void execute(const open_request& to, const serving_parts& with,
             http::read_action&& asked) {
  auto& options = asked.options;
  options.cached = options.cached &&
                   has_trait(asked.query, model::query_trait::cacheable) &&
                   asked.form == http::read_form::plain;
  options.is_stale_in_outage &= !options.cached; // Cache-Control decides
  options.is_cache_hit =
      options.cached &&
      is_replica_hit(with, options, query_key(asked) + options.token,
                     to.client());
  read(to, with, std::move(asked));
}

void execute(const open_request& to, const serving_parts& with,
             http::query_action&& asked) {
  auto& options = asked.options;
  options.cached = options.cached && !asked.explain;
  options.is_cache_hit =
      options.cached &&
      is_replica_hit(with, options, query_key(asked) + options.token,
                     to.client());
  read(to, with, std::move(asked));
}

void execute(const open_request& to, const serving_parts& with,
             http::transaction_read&& asked) {
  read(to, with, std::move(asked));
}

// An archive holds all secrets, so it is for those alone who may change access
// control.
void execute(const open_request& to, const serving_parts& with,
             http::snapshot_action&& asked, std::string body) {
  if (asked.reads_backups())
    return execute_backup_request(to, with, asked);
  if (asked.step.type == http::transfer_step::kind::cancel) {
    caf::anon_send(with.snapshot_archiver, at::unwatch::value, asked.step.id);
    return to.answer(http::empty_reply(200));
  }
  // The first step has chosen the state, so a download survives the leader.
  if (!asked.step.id.empty() && asked.use != http::snapshot_use::restore)
    asked.options.level = http::consistency::stale;
  auto archive = std::make_shared<std::string>(std::move(body));
  // A stale snapshot must be possible without a leader, to prepare a recovery.
  bool allows_stale = asked.use != http::snapshot_use::restore &&
                      asked.only.empty() &&
                      asked.options.level == http::consistency::stale;
  with_rights(
      to, with, asked.options.token,
      [=, &with](const model::rights& who) {
        if (asked.use == http::snapshot_use::tell_backups)
          return tell_backups(to, with, who, asked.pretty);
        if (who && !who->allows(model::resource::acl, model::access::write))
          return refuse(to, lacks_permission(*who, model::resource::acl,
                                             model::access::write));
        if (reject_before_cutover(to, with, "saving or restoring a snapshot"))
          return;
        if (!asked.only.empty() || asked.is_dry_run)
          return when_fresh(to, with, asked.options, [=, &with] {
            install_parts(to, with, http::snapshot_action(asked), archive);
          });
        if (asked.use == http::snapshot_use::restore)
          return install_archive(
              to, with,
              {archive, stamp_of(to, with, asked.options.token), asked.step});
        // Unlike a read, it may be older than what this server has served.
        if (allows_stale && with.readers->newest().shared()->applied > 0 &&
            !with.readers->source().raft.current_leadership()->leader_known)
          return send_archive(to, with, asked);
        when_fresh(to, with, asked.options,
                   [=, &with] { send_archive(to, with, asked); });
      },
      allows_stale);
}

} // namespace praetor::actors
