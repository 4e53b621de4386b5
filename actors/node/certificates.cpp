#include "actors/node/certificates.hpp"

#include "actors/base/log_line.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/certificates/signer.hpp"
#include "actors/node/parts.hpp"
#include "http/pki/maker.hpp"

namespace praetor::actors {

status node_certificates::open(const agent_config& config) {
  links_ = std::make_shared<io::link_tls>(config.domain);
  std::lock_guard guard(mutex_);
  return configure_links(config.tls);
}

status node_certificates::configure_links(tls_settings files) {
  auto own = read_rpc_tls_files(files);
  if (!own)
    return own.failure();
  std::string authorities;
  for (auto& one : own->authorities)
    authorities += http::to_pem(one.get());
  std::int64_t end = 0;
  for (auto& one : own->own.chain)
    if (auto its = http::validity_of(*one).before; end == 0 || its < end)
      end = its;
  if (auto ok = add_signed(more_, *own); !ok)
    return ok;
  auto how = files;
  how.verify_server_hostname |= more_.names_servers;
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
  if (auto ok = https.configure(config.tls, more_); !ok)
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
  return https.configure(files_, more_);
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

std::int64_t node_certificates::end_of_files() const {
  std::lock_guard guard(mutex_);
  return end_of_files_;
}

void node::parts::spawn_signer() {
  if (!config.tls.auto_encrypt_allow_tls)
    return;
  auto* first = loops.front().get();
  auto made = std::make_shared<certificate_signer_parts>();
  made->datacenter = config.datacenter;
  made->domain = config.domain;
  made->readers = core.readers;
  made->rights = {access.on(0), core.cluster, gossip.datacenters};
  made->time = first;
  made->seconds = [] {
    return static_cast<std::int64_t>(wall_now_ms() / 1000);
  };
  made->use = [this](signed_identity more) {
    return certificates.add(std::move(more), http);
  };
  made->own = [this] { return certificates.own(); };
  auto signer =
      io::spawn_main(system, first, certificate_signer, std::move(made));
  caf::anon_send(core.keeper, at::subscribe::value,
                 caf::actor_cast<state_listener_actor>(signer));
  carrier->offer(certificate_signer_name, caf::actor_cast<caf::actor>(signer));
}

// The collector is the operator's own: it may be where checks may not call.
} // namespace praetor::actors
