#pragma once

#include "actors/acl/ask_rights.hpp"
#include "actors/certificates/ca_runner.hpp"
#include "actors/certificates/signing_limit.hpp"
#include "actors/config/tls_files.hpp"
#include "actors/messages/certificate_interfaces.hpp"
#include "actors/runtime/loop.hpp"
#include "protocol/model/mesh/mesh_authority.hpp"

namespace praetor::actors {

/// The name under which carriers know a server's signer.
inline constexpr auto certificate_signer_name = caf::atom("signer");

/// Certificates that a server signs a second, as Consul by default: strangers
/// may ask, and each takes a fraction of a millisecond.
inline constexpr int signatures_per_second = 50;

struct certificate_signer_parts {
  certificate_signer_parts() = default;
  std::string datacenter;
  std::string domain;
  std::string ca_config_json; // this server's `connect.ca_config`
  std::shared_ptr<shared_state> readers;
  rights_source rights; // empty without access control
  clock* time = nullptr;
  std::function<std::int64_t()> seconds; // since 1970
  /// Makes the node trust the mesh's roots, too.
  std::function<status(signed_identity)> use;
  /// What agents are told of this server's own settings: whom it trusts, and
  /// whether servers must have their name.
  std::function<signed_identity()> own;
};

struct certificate_signer_state : certificate_signer_parts {
  certificate_signer_state() = default;
  static inline const char* name = "certificate_signer";

  ca_runner provider;
  model::mesh_authority_ptr seen;
  signing_limit limit{signatures_per_second};
};

using certificate_signer_ptr =
    io::pinned_ptr<certificate_signer_actor, certificate_signer_state>;

certificate_signer_actor::behavior_type
certificate_signer(certificate_signer_ptr self,
                   std::shared_ptr<certificate_signer_parts> parts);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::certificate_signer_parts>)
