#include "actors/node/access.hpp"

#include "actors/acl/tokens_file.hpp"
#include "actors/base/random.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/leader/acl_housekeeper.hpp"
#include "actors/probes/http_probe.hpp"
#include "actors/serving/api_caller.hpp"
#include "storage/state/acl/template_links.hpp"

#include <caf/send.hpp>

namespace praetor::actors {
namespace {

// With the first server's token, `cluster init` never leaves the ACL bootstrap
// open to other clients.
std::string first_management_secret(const agent_config& config) {
  return config.acl.master_token.empty() ? config.tls.enrollment.founder_token
                                         : config.acl.master_token;
}

// Subscribes the actor to changes of leadership, since only a leader runs it.
caf::strong_actor_ptr spawn_acl_housekeeper(caf::actor_system& system,
                                            io::loop_ref on,
                                            const agent_config& config,
                                            const server& core) {
  auto parts = std::make_shared<acl_housekeeper_parts>();
  parts->cluster = core.cluster;
  parts->readers = core.readers;
  parts->time = on.time;
  parts->master_secret = first_management_secret(config);
  parts->master_accessor = make_uuid();
  parts->is_secondary = make_access_rules(config).asks_others;
  parts->replicates = copies_acl(config);
  parts->has_open_discovery = config.acl.open_discovery;
  auto housekeeper =
      io::spawn_main(system, on.loop, acl_housekeeper, std::move(parts));
  caf::anon_send(core.raft, at::subscribe::value,
                 caf::actor_cast<leadership_listener_actor>(housekeeper));
  return caf::actor_cast<caf::strong_actor_ptr>(housekeeper);
}

} // namespace

// Auth methods are the operators' own: they may name services that checks may
// not call.
void node_access::spawn_caller(caf::actor_system& system, io::loop& on) {
  // Made when a login first needs it: libcurl is large.
  auto outside = std::make_shared<std::unique_ptr<praetor::io::http_prober>>();
  auto made = std::make_shared<api_caller_parts>();
  made->start_call = [weak = std::weak_ptr(outside),
                      &on](const http::api_call& asked,
                           praetor::io::probe_callback done) {
    auto prober = weak.lock();
    PRAETOR_ASSERT(prober != nullptr);
    if (!*prober) {
      auto rules = std::make_shared<praetor::io::probe_rules>();
      rules->redirect_other_hosts = true;
      *prober = std::make_unique<praetor::io::http_prober>(on.raw(), rules);
    }
    praetor::io::http_probe_options how;
    how.url = asked.url;
    how.method = asked.method;
    how.headers = {{"Accept", {"application/json"}}};
    if (!asked.bearer.empty())
      how.headers["Authorization"] = {"Bearer " + asked.bearer};
    if (!asked.basic.empty())
      how.headers["Authorization"] = {"Basic " + asked.basic};
    if (!asked.body.empty())
      how.headers["Content-Type"] = {asked.is_form
                                         ? "application/x-www-form-urlencoded"
                                         : "application/json"};
    how.body = asked.body;
    how.authority = asked.authority;
    how.is_call = true;
    how.reuses_connections = true;
    how.uses_proxy = true;
    // Credentials go only to the configured URL.
    how.follows_redirects = asked.bearer.empty() && asked.body.empty();
    how.timeout = api_call_time_max;
    how.output_max_size = static_cast<int>(http::api_answer_bytes_max);
    return (*prober)->start(std::move(how), [&on, done = std::move(done)](
                                                health::probe_result found) {
      done(std::move(found));
      on.drain();
    });
  };
  caller = caf::actor_cast<caf::strong_actor_ptr>(
      io::spawn_main(system, &on, api_caller, std::move(made)));
  caller_means_ = outside;
}

void node_access::spawn(caf::actor_system& system,
                        const std::vector<io::loop_ref>& loops,
                        const agent_config& config, const server& core) {
  drop_replaced_tokens(config);
  tokens = std::make_shared<token_store>(first_tokens(config));
  if (config.server && loops.front().loop)
    spawn_caller(system, *loops.front().loop);
  if (!config.acl.enabled)
    return;
  auto rules = make_access_rules(config);
  if (copies_acl(config)) {
    // Copied with the rules: each loop has a reader of its own.
    rules.has_copy = [reader = state_reader(published_state_of(core.readers))](
                         const std::string& secret) mutable {
      auto newest = reader.newest();
      std::string_view wanted = secret;
      auto token = newest->acl.token_of_secret(
          wanted.empty() ? model::anonymous_secret : wanted);
      // A token can be replicated before its templates.
      return token &&
             (is_own_token(*token) || has_all_templates(newest->acl, *token));
    };
    rules.has_all_tokens = [readers = core.readers] {
      auto newest = readers->state.newest();
      return newest->acl.owns_logins() &&
             newest->acl.token(model::anonymous_token_id);
    };
  }
  if (!rules.asks_others)
    rules.first_records = [secret = first_management_secret(config)] {
      return model::acl_begin{secret, make_uuid(), wall_now()};
    };
  for (auto& on : loops)
    each_.push_back(std::make_unique<access_control>(rules, tokens, on.time));
  for (auto& control : each_)
    control->set_caller(caller, caller_means_);
  if (config.server)
    housekeeper = spawn_acl_housekeeper(system, loops.front(), config, core);
}

} // namespace praetor::actors
