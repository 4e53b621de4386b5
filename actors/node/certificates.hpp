#pragma once

// The certificates that a node shows and trusts, between nodes and for HTTPS:
// those of its files, and what the mesh's authority adds to them.

#include "actors/config/config.hpp"
#include "actors/config/tls_files.hpp"
#include "actors/serving/http/http_service.hpp"
#include "actors/transport/link_tls.hpp"

#include <memory>
#include <mutex>

namespace praetor::actors {

/// Any thread.
class node_certificates {
public:
  /// Reads the certificates for connections between nodes.
  status open(const agent_config& config);
  /// New connections use what is new; what cannot be read leaves the old.
  void reload(const agent_config& config, http_service& https);
  /// Adds what an authority has signed, instead of what it had before.
  status add(signed_identity more, http_service& https);
  /// The same for the agent CA. For RPC, its certificate replaces `cert_file`.
  status use_enrolled(signed_identity enrolled, http_service& https);

  /// Dials without TLS from now on, or with it again. False, and changes
  /// nothing, where peers are verified or this node has got a certificate.
  bool switch_tls();

  /// What agents have to know of this server: whom it trusts by its files, and
  /// whether servers must have their name.
  signed_identity own() const;
  /// The settings as of the last reload.
  tls_settings settings() const;
  /// When that of the files ends, in seconds since 1970; 0: there is none.
  std::int64_t end_of_files() const;
  const std::shared_ptr<io::link_tls>& links() const { return links_; }

private:
  status configure_links(tls_settings files);
  const signed_identity& issued() const {
    return enrolled_.certificate.empty() ? more_ : enrolled_;
  }

  std::shared_ptr<io::link_tls> links_;
  mutable std::mutex mutex_; // guards what follows
  tls_settings files_;       // as configured
  signed_identity more_;
  signed_identity enrolled_;
  std::string authorities_; // of the files, PEM
  bool dials_plain_ = false;
  std::int64_t end_of_files_ = 0;
};

} // namespace praetor::actors
