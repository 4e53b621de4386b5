#pragma once

// On the leader, publishes short-lived tokens in the chart's Secret and the CA
// certificates in its ConfigMap. Helm therefore never handles a secret.

#include "http/cli/kubernetes/pod.hpp"

namespace praetor::http::cli {

struct token_publisher {
  server_pod pod;
  std::string data_dir;
  std::string service; // the DNS name of the headless Service
  /// Reused after a failed write, so that retries do not create more tokens.
  secret_data created;

  status refresh();
};

} // namespace praetor::http::cli
