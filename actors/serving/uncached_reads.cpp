#include "actors/serving/uncached_reads.hpp"

#include "actors/serving/cache/encode_read.hpp"
#include "actors/serving/execution.hpp"
#include "http/pattern.hpp"
#include "storage/state/kv/tree_reads.hpp"
#include "storage/state/prepared/query_run.hpp"
#include "storage/state/read_cost.hpp"
#include "storage/state/transaction.hpp"

namespace praetor::actors {
namespace {

using query_action_ptr = std::shared_ptr<const http::query_action>;

// `token` must be valid, or empty. The job must take its state when it starts,
// or it would retain all that is overwritten while it is queued.
void run_for_request(const open_request& call, const serving_parts& with,
                     const std::string& token, long_read job,
                     on_reply<http::rendered_ptr> done) {
  job.client = call.client(token);
  job.presence = call.presence();
  with.readers->run_job(call.actor(), std::move(job),
                        if_awaited(call, std::move(done)));
}

// Whether the keys that it reads exceed `factor` times what a loop may read.
bool reads_many_keys(const storage::state& state,
                     const model::transaction& transaction,
                     std::size_t factor) {
  std::size_t records = 0;
  std::size_t bytes = 0;
  bool fits = true;
  auto add = [&](const storage::kv_table::entry_ptr& entry) {
    bytes += entry ? entry->value.size() : 0;
    fits = ++records <= factor * storage::quick_records_max &&
           bytes <= factor * storage::quick_bytes_max;
    return fits;
  };
  const auto& shards = state.shards;
  for (const auto& operation : transaction.operations) {
    const auto* step = std::get_if<model::kv_operation>(&operation);
    if (step == nullptr)
      continue;
    if (step->verb != model::kv_verb::get_tree) {
      add(shards[storage::shard_of(step->key, shards.size())].get(step->key));
      continue;
    }
    for (const auto& shard : shards)
      shard.each(step->key, add);
  }
  return !fits;
}

http::rendered_ptr encode_transaction(const http::transaction_read& read,
                                      const storage::state& state,
                                      const model::rights& who) {
  if (who)
    if (auto denial = storage::refused(state, *who, read.what))
      return http::render(read, *denial);
  if (auto ok = storage::check_tree_reads(state, read.what, who.get()); !ok)
    return http::error_reply(http::status_of(ok.failure().code),
                             ok.failure().text);
  return http::render(read,
                      storage::read_transaction(state, read.what, who.get()));
}

// One execution of a prepared query. Its lookup and its rendering are separate
// steps, because a failover may come between them.
struct query_execution {
  open_request call;
  const serving_parts* with = nullptr;
  query_action_ptr action;
  instant began;

  void respond(const http::rendered_ptr& response) const {
    with->metrics().time_since("prepared-query.execute", began);
    auto sourced = with_source(*with, *action, response);
    call.answer(response, sourced.source ? &*sourced.source : nullptr);
  }

  void reject(const error& cause) const {
    respond(http::query_failure(*action, cause));
  }

  // A query with its own token also runs for a client whose token is invalid.
  void offload(long_read job, on_reply<http::rendered_ptr> done) const {
    const auto& token = action->options.token;
    run_for_request(call, *with, rights_of(*with, token) ? token : "",
                    std::move(job), std::move(done));
  }

  void render(model::query_found found) const {
    auto count = found.entries.size();
    if (count <= storage::quick_records_max)
      return respond(http::render(*action, found));
    auto shared = std::make_shared<const model::query_found>(std::move(found));
    auto size = size_by([count](std::size_t factor) {
      return count > factor * storage::quick_records_max;
    });
    offload({.run =
                 [form = action, shared](const cancel_check&) {
                   return http::render(*form, *shared);
                 },
             .size = [size] { return size; }},
            [*this](const http::rendered_ptr& response) { respond(response); });
  }

  void on_lookup(result<model::query_found> found) const {
    if (!found)
      return reject(found.failure());
    found->datacenter = action->datacenter;
    if (!with->datacenters || !needs_failover(*found))
      return render(*std::move(found));
    if (auto& token = found->query.token; with->access)
      token = with->access->for_other_datacenter(token);
    auto done = [*this](const model::query_found& all) { render(all); };
    fail_over(call.actor(), with->datacenters, *std::move(found), action->run,
              if_awaited<model::query_found>(call, done), answer_failure(call));
  }

  void look_up_on_pool(const model::prepared_query& query,
                       const model::read_query& instances) const {
    auto source = with->readers->snapshots();
    auto token = query.token.empty() ? action->options.token : query.token;
    auto who = rights_of(*with, token);
    if (!who)
      return reject(who.failure());
    auto found =
        std::make_shared<result<model::query_found>>(model::query_found());
    auto run = [=, form = action,
                seed = with->chance.next()](const cancel_check&) {
      prng chance(seed);
      auto state = source->newest();
      query_asker asker{*state, chance, {}, form->options.token};
      if (*who)
        asker.rights_of = [&](const std::string&) { return who; };
      *found = execute(asker, query, form->run);
      return http::empty_reply(200);
    };
    offload({.run = run,
             .size =
                 [=] {
                   return size_of_read(*source->newest().shared(), instances);
                 }},
            [*this, found, token, who](const http::rendered_ptr& outcome) {
              if (!are_same_rights(who, rights_of(*with, token)))
                start();
              else if (outcome->status == 200)
                on_lookup(std::move(*found));
              else
                respond(outcome);
            });
  }

  void start() const {
    auto newest = with->readers->newest();
    auto query =
        storage::explain(*newest, action->run.name, http::compile_pattern);
    if (!query)
      return reject(query.failure());
    model::read_query instances;
    instances.kind = action->run.connect || query->wanted.connect
                         ? model::query_kind::health_connect
                         : model::query_kind::health_service;
    instances.name = query->wanted.service;
    instances.peer = query->wanted.peer;
    if (storage::takes_long(*newest, instances))
      return look_up_on_pool(*query, instances);
    on_lookup(execute(asker_of(*with, *newest, action->options.token),
                      *std::move(query), action->run));
  }
};

} // namespace

void serve_transaction(const open_request& call, const serving_parts& with,
                       http::transaction_read read) {
  auto respond = [call, &with, began = with.metrics().now()](
                     const http::rendered_ptr& response) {
    with.metrics().time_since("txn.read", began);
    call.answer(response);
  };
  auto newest = with.readers->newest();
  auto who = rights_of(with, read.options.token);
  if (!who)
    return refuse(call, who.failure());
  if (!reads_many_keys(*newest, read.what, 1))
    return respond(
        with.readers->count(encode_transaction(read, *newest, *who),
                            [&] { return call.client(read.options.token); }));
  auto source = with.readers->snapshots();
  auto shared = std::make_shared<const http::transaction_read>(std::move(read));
  auto run = [=](const cancel_check&) {
    return encode_transaction(*shared, *source->newest().shared(), *who);
  };
  auto size = [=] {
    return size_by([&](std::size_t factor) {
      return reads_many_keys(*source->newest().shared(), shared->what, factor);
    });
  };
  auto done = [=, &with](const http::rendered_ptr& response) {
    if (are_same_rights(who, rights_of(with, shared->options.token)))
      respond(response);
    else
      serve_transaction(call, with, *shared);
  };
  run_for_request(call, with, shared->options.token, {run, size}, done);
}

void serve_prepared_query(const open_request& call, const serving_parts& with,
                          http::query_action action) {
  query_execution{call, &with,
                  std::make_shared<const http::query_action>(std::move(action)),
                  with.metrics().now()}
      .start();
}

} // namespace praetor::actors
