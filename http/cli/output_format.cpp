#include "http/cli/output_format.hpp"

#include <algorithm>
#include <array>

namespace praetor::http::cli {
namespace {

constexpr auto commands_without_records = std::to_array<std::string_view>(
    {// They only confirm a change.
     "acl auth-method delete", "acl binding-rule delete", "acl policy delete",
     "acl role delete", "acl set-agent-token", "acl templated-policy delete",
     "acl token delete", "config delete", "config write",
     "connect ca set-config", "connect expose", "connect redirect-traffic",
     "force-leave", "intention create", "intention delete", "join", "kv delete",
     "kv erase-history", "kv import", "kv put", "leave", "logout",
     "operator autopilot set-config", "operator raft remove-peer",
     "operator raft transfer-leader", "peering delete", "peering establish",
     "reload", "services deregister", "services export", "services register",
     "cluster adopt", "cluster set-config", "cluster token revoke",
     "kubernetes pre-stop", "kubernetes ready", "operator rate-limit delete",
     "operator rate-limit set",
     // Their result is a file, or text for a file or a reader.
     "acl translate-rules", "debug", "help", "keygen", "login", "snapshot save",
     "tls ca create", "tls cert create", "cluster scrape-config",
     // They print a log, a dialogue or the output of other programs.
     "agent", "cluster init", "cluster join", "connect envoy", "connect proxy",
     "exec", "kubernetes server", "lab", "lock", "migrate", "monitor",
     "recover", "sim", "snapshot agent"});

} // namespace

bool has_json_format(std::string_view command_path) {
  return std::ranges::count(commands_without_records, command_path) == 0;
}

} // namespace praetor::http::cli
