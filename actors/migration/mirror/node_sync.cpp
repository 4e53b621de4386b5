// Syncs one node: reads it from both sides, plans, and executes the writes.

#include "actors/config/config.hpp"
#include "actors/migration/mirror/mirror_state.hpp"
#include "actors/writes/submit.hpp"
#include "http/record_path.hpp"
#include "storage/state/catalog/member_catalog.hpp"

namespace praetor::actors::mirror {
namespace {

using model::mirror_side;
using connection_ptr = std::shared_ptr<const model::consul_connection>;

constexpr std::size_t syncs_max = 8;
constexpr std::size_t unknown_fields_max = 64;
// Long enough for gossip to bring a new member to its leader.
constexpr span agent_grace_time = std::chrono::seconds(2);
constexpr span postpone_interval = std::chrono::milliseconds(200);
constexpr span rejected_retry_max = std::chrono::seconds(30);
constexpr span member_list_timeout = std::chrono::seconds(2);

std::optional<model::node_records>
local_records(const storage::catalog_table& catalog, const std::string& name) {
  auto node = catalog.node(name);
  if (!node)
    return std::nullopt;
  model::node_records records{*node, {}, {}};
  for (const auto& service : catalog.services_of_node(name))
    records.services.emplace(service->id, *service);
  for (const auto& check : catalog.checks_of_node(name))
    records.checks.emplace(check->id, *check);
  drop_false_agent_checks(records);
  return records;
}

bool is_about_record(const error& failure) {
  return failure.code == errc::bad_input || failure.code == errc::not_found ||
         failure.code == errc::too_large || failure.code == errc::conflict ||
         failure.code == errc::unsupported;
}

class node_sync : public std::enable_shared_from_this<node_sync> {
public:
  node_sync(mirror_ptr self, const std::string& name)
      : self_(self), state_(self->state), name_(name),
        tracked_(state_.nodes.at(name)), started_(state_.loop->now()) {}

  void start() {
    tracked_.is_syncing = true;
    tracked_.current_waiters = std::exchange(tracked_.waiters, {});
    tracked_.due.reset();
    ++state_.syncs_in_flight;
    // Consul cannot serve names such as "a//b", even to report their absence.
    if (!tracked_.error.empty() && !state_.node_list.versions.contains(name_) &&
        !state_.shared->state.newest().shared()->catalog.node(name_)) {
      is_gone_ = true;
      return complete();
    }
    if (is_connected(state_))
      return get(node_services_path(name_), &node_sync::on_services);
    // `migrate finish` must also work after Consul was shut down.
    plan_ = model::plan_mirror_cleanup(gather_input(std::nullopt));
    write_next();
  }

private:
  void get(std::string path, void (node_sync::*next)(const std::string&)) {
    read_consul(self_, std::move(path),
                [sync = shared_from_this(), next](const auto& response) {
                  if (response.is_rejection())
                    return sync->skip_node(response.error_text());
                  if (!response.is_ok())
                    return sync->abort(mirror_side::praetor,
                                       response.error_text());
                  std::invoke(next, *sync, *response.body);
                });
  }

  void put(std::string path, std::string body,
           void (node_sync::*next)(const consul_response&),
           connection_ptr server = nullptr) {
    consul_request call;
    call.connection = std::move(server);
    call.method = "PUT";
    call.target = std::move(path);
    call.body = std::move(body);
    call_consul(self_, std::move(call),
                std::bind_front(next, shared_from_this()));
  }

  on_status if_successful(void (node_sync::*next)()) {
    return [sync = shared_from_this(), next](const status& ok) {
      if (!ok)
        return sync->abort(mirror_side::praetor, ok.failure().text);
      std::invoke(next, *sync);
    };
  }

  void on_services(const std::string& body) {
    services_body_ = body;
    get("/v1/health/node/" + http::encode_name(name_), &node_sync::on_checks);
  }

  // The services are read before and after the checks. Otherwise, a service
  // that comes or goes in between would lack its checks, and look healthy.
  void on_checks(const std::string& body) {
    checks_body_ = body;
    get(node_services_path(name_), &node_sync::on_services_again);
  }

  void on_services_again(const std::string& body) {
    tracked_.services_version = http::read_service_version(body);
    auto checks = http::read_node_versions(checks_body_);
    tracked_.checks_version = checks ? (*checks)[name_] : 0;
    tracked_.skipped.clear();
    auto before = http::read_consul_node(name_, services_body_, checks_body_,
                                         &tracked_.skipped);
    auto after = body == services_body_
                     ? before
                     : http::read_consul_node(name_, body, checks_body_);
    if (!before || !after)
      return skip_node((before ? after : before).failure().text);
    const auto& earlier = *before;
    auto& records = *after;
    if (body != services_body_) {
      if (!earlier || !records)
        return postpone({});
      // New services follow with the next sync.
      std::erase_if(records->services,
                    [&known = earlier->services](const auto& entry) {
                      return !known.contains(entry.first);
                    });
      queue_node(state_, name_);
    }
    // JSON has this character in place of bytes that are not UTF-8.
    if (!records && state_.node_list.versions.contains(name_) &&
        name_.find("\uFFFD") != std::string::npos)
      return skip_node("its name is not UTF-8");
    // The list of nodes tells a deregistration from the loss of the catalog.
    if (!records && state_.node_list.versions.contains(name_) &&
        !state_.is_cleaning_up())
      return postpone({});
    decide(gather_input(std::move(records)));
  }

  model::mirror_input gather_input(std::optional<model::node_records> consul) {
    auto newest = state_.shared->state.newest();
    model::mirror_input input;
    input.consul = std::move(consul);
    input.praetor = local_records(newest->catalog, name_);
    input.base = tracked_.base;
    auto member = state_.consul_members.find(name_);
    input.is_live_consul_member =
        member != state_.consul_members.end() &&
        member->second.status == gossip::member_status::alive;
    input.unknown_fields = state_.unknown_fields;
    if (newest->migration && !newest->migration->is_consul_home())
      input.home = mirror_side::praetor;
    if (input.consul) {
      auto owner = newest->catalog.node_by_id(input.consul->node.id);
      input.is_id_taken = owner && model::fold(owner->name) != name_ &&
                          !is_copy_from(mirror_side::consul, *owner);
    }
    if (input.praetor) {
      const auto& ids = state_.consul_node_ids;
      auto owner = ids.find(model::fold(input.praetor->node.id));
      input.is_id_taken |= owner != ids.end() && owner->second != name_;
      auto& checks = input.praetor->checks;
      if (model::equal_folded(name_, state_.config->node_name) &&
          checks.contains(storage::alive_check))
        checks.at(storage::alive_check).output = state_.heartbeat;
    }
    is_gone_ = !input.consul && !input.praetor;
    return input;
  }

  void decide(const model::mirror_input& input) {
    plan_ = state_.is_cleaning_up() ? model::plan_mirror_cleanup(input)
                                    : model::plan_mirror(input);
    if (plan_.merged)
      input_ = input;
    if (plan_.has_two_agents)
      return abort(mirror_side::praetor,
                   "an agent with this name is alive on both sides");
    // The restore would undo our writes, which would look like a user's change.
    if (state_.phase == model::migration_phase::rolling_back &&
        (plan_.merged || input.base) && !plan_.writes.empty())
      return postpone(postpone_interval);
    if (plan_.may_overwrite_agent) {
      auto end = tracked_.grace_end.value_or(started_ + agent_grace_time);
      tracked_.grace_end = end;
      if (started_ < end)
        return postpone(postpone_interval);
    } else {
      tracked_.grace_end.reset();
    }
    if (plan_.replaces_consul_member)
      return refresh_consul_members(self_,
                                    if_successful(&node_sync::prune_member));
    // Consul omits records that the token may not read, without an error.
    if (std::ranges::any_of(plan_.writes, is_local_removal))
      return verify_access(self_, if_successful(&node_sync::write_next));
    write_next();
  }

  static bool is_local_removal(const model::mirror_write& step) {
    return step.target == mirror_side::praetor &&
           std::holds_alternative<model::catalog_deregister>(step.change);
  }

  void prune_member() { prune_if_listed(state_.consul_members, nullptr); }

  void prune_if_listed(const http::consul_member_map& members,
                       connection_ptr server) {
    auto found = members.find(name_);
    if (found == members.end())
      return check_next_server();
    const auto& member = found->second;
    // A live member that is pruned stays out until it restarts.
    if (member.status == gossip::member_status::alive ||
        member.status == gossip::member_status::leaving)
      return postpone(postpone_interval);
    put("/v1/agent/force-leave/" + http::encode_name(member.name) + "?prune",
        "", &node_sync::on_pruned, std::move(server));
  }

  // Gossip can lose a prune. A server that still lists the member deregisters
  // the copy every minute while it is the leader.
  void check_next_server() {
    auto record = state_.shared->state.newest().shared()->migration;
    if (!record || next_server_ >= record->consul.addresses.size())
      return write_next();
    auto server = std::make_shared<model::consul_connection>(record->consul);
    server->addresses = {record->consul.addresses[next_server_++]};
    consul_request call;
    call.target = "/v1/agent/members";
    call.timeout = member_list_timeout;
    call.connection = server;
    call_consul(
        self_, std::move(call),
        [sync = shared_from_this(), server](const consul_response& response) {
          auto members = http::read_consul_members(*response.body);
          // A server that is down must not keep the host out of the catalog.
          if (!response.is_ok() || !members)
            return sync->check_next_server();
          sync->prune_if_listed(*members, server);
        });
  }

  void on_pruned(const consul_response& response) {
    if (!response.is_ok())
      return abort(mirror_side::consul, response.error_text());
    // Consul's leader deregisters the node when gossip brings it the news.
    postpone(postpone_interval);
  }

  // A record that one side rejects does not hold back the others.
  void write_next() {
    if (next_write_ == plan_.writes.size())
      return complete();
    const auto& [target, change, node_index] = plan_.writes[next_write_++];
    if (target == mirror_side::praetor)
      return write_locally(
          self_, change, [sync = shared_from_this()](const status& ok) {
            if (!ok)
              sync->on_write_error(ok.failure().text,
                                   is_about_record(ok.failure()));
            sync->write_next();
          });
    // The host may have started Consul again, and registered itself.
    if (node_index != 0)
      return put("/v1/txn", http::node_removal_txn(name_, node_index),
                 &node_sync::on_written);
    if (const auto* removal = std::get_if<model::catalog_deregister>(&change))
      return put("/v1/catalog/deregister", http::consul_request_body(*removal),
                 &node_sync::on_written);
    put("/v1/catalog/register",
        http::consul_request_body(std::get<model::catalog_register>(change)),
        &node_sync::on_written);
  }

  void on_written(const consul_response& response) {
    if (response.is_ok())
      return write_next();
    if (response.status == 409) // the check-and-set has failed
      return postpone(postpone_interval);
    auto field = http::read_rejected_field(*response.body);
    if (!field.empty() && !fields_at_start_.contains(field) &&
        state_.unknown_fields.size() < unknown_fields_max) {
      state_.unknown_fields.insert(field);
      return postpone({});
    }
    if (response.failure.code != errc::ok)
      return abort(mirror_side::consul, response.error_text());
    on_write_error(response.error_text(), response.is_rejection());
    write_next();
  }

  void on_write_error(const std::string& cause, bool is_rejection) {
    const auto& step = plan_.writes[next_write_ - 1];
    const auto* change = std::get_if<model::catalog_register>(&step.change);
    record_error(step.target,
                 change && change->service
                     ? "service " + change->service->id + ": " + cause
                     : cause);
    has_temporary_error_ |= !is_rejection;
    has_new_base_ &= is_rejection && exclude_from_base(plan_, input_, step);
  }

  void skip_node(const std::string& cause) {
    record_error(state_.node_list.versions.contains(name_)
                     ? mirror_side::praetor
                     : mirror_side::consul,
                 cause);
    has_new_base_ = false;
    complete();
  }

  void record_error(mirror_side target, const std::string& cause) {
    error_ = node_error_prefix(name_) + cause;
    tracked_.error_target = target;
    auto& progress = *state_.progress;
    ++(target == mirror_side::consul ? progress.to_consul
                                     : progress.from_consul)
          .error_count;
  }

  void abort(mirror_side target, const std::string& cause) {
    record_error(target, cause);
    has_temporary_error_ = true;
    has_new_base_ = false;
    complete();
  }

  void complete() {
    tracked_.error = error_;
    tracked_.is_rejected = !error_.empty() && !has_temporary_error_;
    tracked_.retry_delay = tracked_.is_rejected
                               ? std::min(tracked_.retry_delay + retry_interval,
                                          rejected_retry_max)
                               : retry_interval;
    if (has_new_base_)
      tracked_.base = std::move(plan_.merged);
    if (error_.empty()) {
      tracked_.outdated_since =
          tracked_.due ? std::optional(started_) : std::nullopt;
    } else if (!tracked_.due) {
      tracked_.due = state_.loop->now() + tracked_.retry_delay;
    }
    // Commands find rejected records in the progress. What Consul lacks is safe
    // in praetor, and must not prevent the cut-over.
    bool has_failed =
        has_temporary_error_ && tracked_.error_target == mirror_side::praetor;
    auto cause =
        plan_.has_two_agents ? error_cause::two_agents : error_cause::other;
    auto waiters = std::exchange(tracked_.current_waiters, {});
    release();
    for (const auto& waiter : waiters)
      waiter(has_failed ? fail(errc::unavailable, error_, cause) : status());
    self_->send(self_, at::flush::value);
  }

  void postpone(span delay) {
    tracked_.due = state_.loop->now() + delay;
    for (auto& waiter : std::exchange(tracked_.current_waiters, {}))
      tracked_.waiters.push_back(std::move(waiter));
    release();
  }

  void release() {
    tracked_.is_syncing = false;
    --state_.syncs_in_flight;
    if (is_gone_ && !tracked_.due)
      state_.nodes.erase(name_);
  }

  mirror_ptr self_;
  mirror_state& state_;
  std::string name_;
  tracked_node& tracked_; // invalid after `release`
  instant started_;
  std::set<std::string> fields_at_start_ = state_.unknown_fields;
  std::string services_body_;
  std::string checks_body_;
  bool is_gone_ = false;
  model::mirror_input input_; // of an external node
  model::mirror_plan plan_;
  std::size_t next_server_ = 0;
  std::size_t next_write_ = 0;
  std::string error_;
  bool has_temporary_error_ = false;
  bool has_new_base_ = true;
};

} // namespace

void queue_node(mirror_state& state, const std::string& name) {
  auto& tracked = state.nodes[model::fold(name)];
  auto now = state.loop->now();
  tracked.due = now;
  tracked.outdated_since = tracked.outdated_since.value_or(now);
}

// Nodes take turns, so that busy ones cannot starve the rest.
void start_due_syncs(mirror_ptr self) {
  auto& state = self->state;
  if (!is_connected(state) && !state.is_cleaning_up())
    return;
  auto now = state.loop->now();
  std::vector<std::string> names;
  auto next = state.nodes.lower_bound(state.next_turn);
  for (auto left = state.nodes.size(); left > 0; --left, ++next) {
    if (next == state.nodes.end())
      next = state.nodes.begin();
    if (state.syncs_in_flight + names.size() == syncs_max) {
      state.next_turn = next->first;
      break;
    }
    const auto& tracked = next->second;
    if (!tracked.is_syncing && tracked.due && *tracked.due <= now)
      names.push_back(next->first);
  }
  for (const auto& name : names)
    std::make_shared<node_sync>(self, name)->start();
}

void write_locally(mirror_ptr self, const model::command& change,
                   const on_status& done) {
  submit(self, self->state.cluster,
         admit(change, command_origin::migration, *self->state.shared),
         [done](const model::outcome& outcome) {
           done(outcome.failure.code == errc::ok ? status() : outcome.failure);
         });
}

} // namespace praetor::actors::mirror
