#include "http/cli/unsupported.hpp"

#include "http/cli/text.hpp"

namespace praetor::http::cli {
namespace {

struct unsupported_usage {
  std::string_view path;  // a command, or a group with all its commands
  std::string_view flags; // separated by spaces; empty: the whole command
  const char* reason;
};

constexpr const char* enterprise_reason = "it is a Consul Enterprise feature";

constexpr unsupported_usage unsupported_usages[] = {
    {"acl auth-method", "namespace-rule-bind-namespace namespace-rule-selector",
     enterprise_reason},
    {"connect envoy", "node-name",
     "an agent configures only the proxies that are registered with it"},
    {"connect envoy pipe-bootstrap", "",
     "it is internal to Consul; connect envoy writes the pipe itself"},
    {"debug", "since",
     "it runs hcdiag, which is not included; use -duration, or the changes "
     "command for past writes"},
    {"license", "", enterprise_reason},
    {"login", "aws-*", "the aws-iam auth method is not implemented"},
    {"namespace", "", enterprise_reason},
    {"operator area", "", enterprise_reason},
    {"operator utilization", "", enterprise_reason},
    {"partition", "", enterprise_reason},
    {"resource", "",
     "the v2 resource API is not implemented; use the config commands"},
    {"services export", "consumer-partitions", enterprise_reason},
    {"snapshot agent", "aws-* azure-blob-* gcs-bucket local-scratch-path",
     "snapshots are saved only to a directory; use -local-path"},
    {"snapshot agent", "config-dir", "use -config-file"},
    {"snapshot agent", "log-level syslog syslog-facility",
     "the snapshot agent always logs to the console"},
    {"troubleshoot",
     "ca-file ca-path client-cert client-key datacenter http-addr stale "
     "tls-server-name token token-file",
     "this command does not use the agent's HTTP API"},
};

} // namespace

status check_command_supported(const std::vector<std::string>& words) {
  for (const auto& usage : unsupported_usages) {
    auto path = split_list(usage.path, ' ');
    if (usage.flags.empty() && path.size() <= words.size() &&
        std::equal(path.begin(), path.end(), words.begin()))
      return fail(errc::unsupported, "The command '" + std::string(usage.path) +
                                         "' is not supported: " + usage.reason);
  }
  return {};
}

void reject_unsupported_flags(const command& target, flag_set& flags) {
  auto path = std::string(target.path) + ' ';
  for (const auto& usage : unsupported_usages)
    if (path.starts_with(std::string(usage.path) + ' '))
      for (const auto& name : split_list(usage.flags, ' '))
        flags.reject(name, usage.reason);
  if (target.takes != connection::none)
    for (const auto* name : {"namespace", "partition"})
      flags.reject(name, enterprise_reason, "default");
}

} // namespace praetor::http::cli
