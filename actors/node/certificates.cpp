#include "actors/node/certificates.hpp"

#include "actors/base/log_line.hpp"
#include "actors/base/random.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/certificates/keeper.hpp"
#include "actors/certificates/signer.hpp"
#include "actors/config/auto_config_data.hpp"
#include "actors/config/intro_token.hpp"
#include "actors/node/auto_config_server.hpp"
#include "actors/node/parts.hpp"
#include "http/pki/agent_certificates.hpp"
#include "http/pki/maker.hpp"

namespace praetor::actors {
namespace {

// Loads the saved certificate, and makes the keeper save each new one.
void use_auto_config(certificate_keeper_parts& keeper,
                     const agent_config& config) {
  auto& settings = config.tls.auto_config;
  keeper.dns_names = settings.dns_sans;
  keeper.addresses = settings.ip_sans;
  keeper.intro_token = [settings] { return read_intro_token(settings); };
  auto saved = load_auto_certificate(config.data_dir);
  auto loaded = saved ? keeper.use(*std::move(saved)) : saved.failure();
  keeper.has_saved_certificate = loaded.has_value();
  if (!loaded)
    log::warn("agent.auto_config: failed to load the saved certificate: {}",
              loaded.failure().text);
  keeper.use = [use = keeper.use,
                data_dir = config.data_dir](const signed_identity& identity) {
    auto ok = use(identity);
    return ok ? save_auto_certificate(data_dir, identity) : ok;
  };
}

} // namespace

status node_certificates::open(const agent_config& config) {
  links_ = std::make_shared<io::link_tls>(config.domain);
  std::lock_guard guard(mutex_);
  return configure_links(config.tls);
}

status node_certificates::configure_links(tls_settings files) {
  auto own = read_rpc_tls_files(files);
  if (!own)
    return own.failure();
  if (!enrolled_.certificate.empty())
    own->own = {};
  auto authorities = enrolled_.authorities;
  for (auto& one : own->authorities)
    authorities += http::to_pem(one.get());
  std::int64_t end = 0;
  auto note_expiry = [&](const http::key_pair& pair) {
    for (auto& certificate : pair.chain)
      if (auto expiry = http::validity_of(*certificate).before;
          end == 0 || expiry < end)
        end = expiry;
  };
  note_expiry(own->own);
  for (auto* protocol : {&files.https, &files.grpc})
    if (auto listener = read_tls_files(*protocol, true))
      note_expiry(listener->own);
  for (const auto* identity : {&enrolled_, &more_})
    if (auto ok = add_signed(*identity, *own); !ok)
      return ok;
  // Only outside programs need a client agent's chain, and servers would have
  // to parse it in every handshake.
  if (auto& chain = own->own.chain;
      !enrolled_.certificate.empty() && http::is_of_client_agent(*chain[0]))
    chain.resize(1);
  auto how = files;
  how.verify_server_hostname |= more_.names_servers;
  how.enrollment.enabled |= !enrolled_.authorities.empty();
  how.auto_encrypt_tls &= !dials_plain_;
  if (auto ok = links_->configure(*own, how); !ok)
    return ok;
  authorities_ = std::move(authorities);
  files_ = std::move(files);
  end_of_files_ = end;
  return {};
}

void node_certificates::reload(const agent_config& config,
                               http_service& https) {
  std::lock_guard guard(mutex_);
  if (auto ok = configure_links(config.tls); !ok)
    log::error("agent: failed to reload the RPC TLS certificates, using the "
               "previous ones: {}",
               ok.failure().text);
  if (auto ok = https.configure(config.tls, issued()); !ok)
    log::error("agent: failed to reload the HTTPS certificates, using the "
               "previous ones: {}",
               ok.failure().text);
}

status node_certificates::add(signed_identity more, http_service& https) {
  std::lock_guard guard(mutex_);
  more_ = std::move(more);
  dials_plain_ = dials_plain_ && more_.certificate.empty();
  if (auto ok = configure_links(files_); !ok)
    return ok;
  return https.configure(files_, issued());
}

status node_certificates::use_enrolled(signed_identity enrolled,
                                       http_service& https) {
  std::lock_guard guard(mutex_);
  enrolled_ = std::move(enrolled);
  if (auto ok = configure_links(files_); !ok)
    return ok;
  return https.configure(files_, issued());
}

bool node_certificates::switch_tls() {
  std::lock_guard guard(mutex_);
  if (files_.verify_outgoing || !authorities_.empty() ||
      !more_.certificate.empty())
    return false;
  dials_plain_ = !dials_plain_;
  if (auto ok = configure_links(files_); !ok)
    log::error("agent: failed to update the RPC TLS configuration, using the "
               "previous one: {}",
               ok.failure().text);
  return true;
}

signed_identity node_certificates::own() const {
  std::lock_guard guard(mutex_);
  signed_identity made;
  made.authorities = authorities_;
  made.names_servers = files_.verify_server_hostname;
  return made;
}

tls_settings node_certificates::settings() const {
  std::lock_guard guard(mutex_);
  return files_;
}

std::int64_t node_certificates::end_of_files() const {
  std::lock_guard guard(mutex_);
  return end_of_files_;
}

void node::parts::spawn_signer() {
  if (!config.tls.issues_certificates())
    return;
  auto* first = loops.front().get();
  auto made = std::make_shared<certificate_signer_parts>();
  made->datacenter = config.datacenter;
  made->domain = config.domain;
  made->ca_config_json = config.connect.ca_config_json;
  made->readers = core.readers;
  made->rights = {serving.access.on(0), core.cluster, gossip.datacenters};
  made->time = first;
  made->seconds = [] {
    return static_cast<std::int64_t>(wall_now_ms() / 1000);
  };
  made->use = [this](signed_identity more) {
    return certificates.add(std::move(more), http);
  };
  made->own = [this] { return certificates.own(); };
  spawn_auto_config_server(*made);
  auto signer =
      io::spawn_main(system, first, certificate_signer, std::move(made));
  caf::anon_send(core.keeper, at::subscribe::value,
                 caf::actor_cast<state_listener_actor>(signer));
  carrier->offer(certificate_signer_name, caf::actor_cast<caf::actor>(signer));
}

void node::parts::spawn_auto_config_server(
    const certificate_signer_parts& signing) {
  if (!config.intro_verifier)
    return;
  auto* first = loops.front().get();
  // A second signer, for agents that have an intro token and no ACL token.
  auto without_acls = std::make_shared<certificate_signer_parts>(signing);
  without_acls->rights.access = nullptr;
  without_acls->use = [](const signed_identity&) { return status(); };
  auto setup = std::make_shared<auto_config_server_parts>();
  setup->config = config;
  setup->tls = [this] { return certificates.settings(); };
  setup->verifier = *config.intro_verifier;
  setup->caller = caf::actor_cast<api_caller_actor>(serving.access.caller);
  setup->signer = io::spawn_main(system, first, certificate_signer,
                                 std::move(without_acls));
  setup->lan = gossip.lan;
  setup->shared = core.readers;
  setup->rights = signing.rights;
  setup->tokens = serving.access.tokens;
  setup->time = first;
  auto actor =
      io::spawn_main(system, first, auto_config_server, std::move(setup));
  carrier->offer(auto_config_server_name, caf::actor_cast<caf::actor>(actor));
}

// A client without a certificate of its own asks servers for one.
void node::parts::spawn_certificate_keeper() {
  auto& tls = config.tls;
  bool has_files = !tls.rpc.cert_file.empty() && !tls.https.cert_file.empty() &&
                   !tls.grpc.cert_file.empty();
  if (!tls.requests_certificate() || has_files)
    return;
  auto* first = loops.front().get();
  auto made = std::make_shared<certificate_keeper_parts>();
  made->node = config.node_name;
  made->datacenter = config.datacenter;
  made->dns_names = config.tls.auto_encrypt_dns_san;
  made->addresses = config.tls.auto_encrypt_ip_san;
  made->tokens = serving.access.tokens;
  made->cluster = core.cluster;
  made->carrier = carrier.get();
  made->time = first;
  made->use = [this](signed_identity more) {
    return certificates.add(std::move(more), http);
  };
  made->jobs = &core.readers->jobs;
  made->switch_tls = [this] { return certificates.switch_tls(); };
  made->seed = random_seed();
  if (tls.auto_config.enabled)
    use_auto_config(*made, config);
  gossip.certificates =
      io::spawn_main(system, first, certificate_keeper, std::move(made));
}

} // namespace praetor::actors
