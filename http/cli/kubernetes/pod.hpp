#pragma once

// A server pod of the Helm chart, and its objects in the Kubernetes API.

#include "http/client/external.hpp"

#include <boost/json/object.hpp>

namespace praetor::http::cli {

using secret_data = std::map<std::string, std::string>;

struct server_pod {
  std::string stateful_set;
  std::uint64_t ordinal = 0;
  std::string name_space;
  client::external_io io;

  std::string name_of(std::uint64_t other) const;
  /// Nothing if `node` is not a pod of this StatefulSet.
  std::optional<std::uint64_t> ordinal_of(std::string_view node) const;

  /// `errc::io` is temporary. After an uninstallation, the error is another.
  result<std::uint64_t> read_replicas() const;
  /// The number of pods that run or have left a volume behind.
  result<std::uint64_t> count_volumes() const;
  result<secret_data> read_secret() const;
  /// Other keys remain. An empty value deletes its key.
  status patch_secret(const secret_data& changes) const;
  /// Writes the CA certificates to the ConfigMap, unless it has them.
  status publish_ca(const std::string& pem) const;
};

/// Reads POD_NAME and POD_NAMESPACE.
result<server_pod> find_server_pod(client::external_io io);

} // namespace praetor::http::cli
