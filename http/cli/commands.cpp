// The table of all commands, sorted by path, groups before their members.

#include "http/cli/commands.hpp"

#include <algorithm>

namespace praetor::http::cli {
namespace {

constexpr command command_group(const char* path, const char* synopsis) {
  constexpr const char* arguments = "<subcommand> [options] [args]";
  return {path, synopsis, arguments, "", connection::none, nullptr};
}

const command command_table[] = {
    command_group("acl", "Manage ACLs"),
    command_group("acl auth-method", "Manage ACL auth methods"),
    {"acl auth-method create", "Create an auth method",
     "-name NAME -type TYPE [options]",
     "Creates an auth method, which lets clients exchange a credential from "
     "another system for an ACL token.",
     connection::spaces, acl_method_create},
    {"acl auth-method delete", "Delete an auth method", "-name NAME [options]",
     "Deletes an auth method with its binding rules and login tokens.",
     connection::spaces, acl_method_delete},
    {"acl auth-method list", "List auth methods", "[options]",
     "Lists all auth methods.", connection::spaces, acl_method_list},
    {"acl auth-method read", "Read an auth method", "-name NAME [options]",
     "Prints an auth method.", connection::spaces, acl_method_read},
    {"acl auth-method update", "Update an auth method", "-name NAME [options]",
     "Updates an auth method. Unspecified fields keep their values.",
     connection::spaces, acl_method_update},
    command_group("acl binding-rule", "Manage ACL binding rules"),
    {"acl binding-rule create", "Create a binding rule", "[options]",
     "Creates a binding rule, which grants permissions to clients that log in "
     "with an auth method.",
     connection::spaces, acl_rule_create},
    {"acl binding-rule delete", "Delete a binding rule", "-id ID [options]",
     "Deletes a binding rule.", connection::spaces, acl_rule_delete},
    {"acl binding-rule list", "List binding rules", "[options]",
     "Lists all binding rules, or those of one auth method.",
     connection::spaces, acl_rule_list},
    {"acl binding-rule read", "Read a binding rule", "-id ID [options]",
     "Prints a binding rule.", connection::spaces, acl_rule_read},
    {"acl binding-rule update", "Update a binding rule", "-id ID [options]",
     "Updates a binding rule. Unspecified fields keep their values.",
     connection::spaces, acl_rule_update},
    {"acl bootstrap", "Bootstrap the ACL system", "[options] [FILE]",
     "Creates the initial management token, which has all permissions. The ACL "
     "system can be bootstrapped only once. FILE, or - for standard input, "
     "contains a UUID to use as the secret ID.",
     connection::servers, acl_bootstrap},
    {"acl explain", "Show which rule decides an access",
     "[options] RESOURCE:ACCESS [NAME]",
     "Shows whether a token has a permission, such as key:write or "
     "operator:read, and which rule of which policy decides. ACCESS is read or "
     "write, and for keys also list or write-prefix. Requires acl:read. The "
     "exit code is 0 if the access is allowed, 1 if it is denied, and 2 on "
     "error.",
     connection::spaces, acl_explain},
    command_group("acl policy", "Manage ACL policies"),
    {"acl policy create", "Create a policy", "-name NAME [options]",
     "Creates a policy: a named set of rules for tokens and roles.",
     connection::spaces, acl_policy_create},
    {"acl policy delete", "Delete a policy", "[options] -id POLICY",
     "Deletes a policy. Tokens and roles lose the permissions it granted.",
     connection::spaces, acl_policy_delete},
    {"acl policy list", "List policies", "[options]", "Lists all policies.",
     connection::spaces, acl_policy_list},
    {"acl policy read", "Read a policy", "[options] -id ID",
     "Prints a policy and its rules.", connection::spaces, acl_policy_read},
    {"acl policy restore", "Restore an earlier version of a policy",
     "[options] -name=NAME -at=INDEX",
     "Returns a policy to its state at a Raft index, and deletes it if it did "
     "not exist then.",
     connection::spaces, acl_policy_restore},
    {"acl policy update", "Update a policy", "[options]",
     "Updates a policy. Unspecified fields keep their values.",
     connection::spaces, acl_policy_update},
    command_group("acl role", "Manage ACL roles"),
    {"acl role create", "Create a role", "-name NAME [options]",
     "Creates a role: a named set of policies and identities for tokens.",
     connection::spaces, acl_role_create},
    {"acl role delete", "Delete a role", "[options] -id ROLE",
     "Deletes a role. Tokens lose the permissions it granted.",
     connection::spaces, acl_role_delete},
    {"acl role list", "List roles", "[options]", "Lists all roles.",
     connection::spaces, acl_role_list},
    {"acl role read", "Read a role", "[options] -id ID", "Prints a role.",
     connection::spaces, acl_role_read},
    {"acl role restore", "Restore an earlier version of a role",
     "[options] -name=NAME -at=INDEX",
     "Returns a role to its state at a Raft index, and deletes it if it did "
     "not exist then.",
     connection::spaces, acl_role_restore},
    {"acl role update", "Update a role", "[options]",
     "Updates a role. Unspecified fields keep their values.",
     connection::spaces, acl_role_update},
    {"acl set-agent-token", "Set one of the agent's ACL tokens",
     "[options] TYPE TOKEN",
     "Sets a token that the running agent uses. TYPE is default, agent, "
     "recovery, replication, dns or config_file_service_registration. TOKEN is "
     "a secret ID, @FILE, or - for standard input.",
     connection::servers, acl_set_agent_token},
    command_group("acl templated-policy", "Manage ACL templated policies"),
    {"acl templated-policy create", "Create a policy template",
     "-name NAME -rules RULES [options]",
     "Creates a custom template: a policy whose rule names contain variables "
     "such as {{.Name}}.",
     connection::spaces, acl_template_create},
    {"acl templated-policy delete", "Delete a policy template",
     "-name NAME [options]",
     "Deletes a custom template that no token, role or binding rule uses.",
     connection::spaces, acl_template_delete},
    {"acl templated-policy list", "List templated policies", "[options]",
     "Lists the built-in and custom templates.", connection::spaces,
     acl_template_list},
    {"acl templated-policy preview", "Preview a templated policy", "[options]",
     "Prints the rules that a template grants with the given variables.",
     connection::spaces, acl_template_preview},
    {"acl templated-policy read", "Read a templated policy",
     "-name NAME [options]", "Prints a template and its variables.",
     connection::spaces, acl_template_read},
    {"acl templated-policy update", "Update a policy template",
     "-name NAME [options]",
     "Changes a custom template, and with it the permissions of all tokens "
     "that use it.",
     connection::spaces, acl_template_update},
    command_group("acl token", "Manage ACL tokens"),
    {"acl token clone", "Clone a token", "[options]",
     "Creates a token with the same permissions as an existing token.",
     connection::spaces, acl_token_clone},
    {"acl token create", "Create a token", "[options]",
     "Creates a token with policies, roles or identities.", connection::spaces,
     acl_token_create},
    {"acl token delete", "Delete a token", "[options] -accessor-id ID",
     "Deletes a token.", connection::spaces, acl_token_delete},
    {"acl token list", "List tokens", "[options]",
     "Lists all tokens. Secret IDs require acl:write.", connection::spaces,
     acl_token_list},
    {"acl token read", "Read a token", "[options] -accessor-id ID",
     "Prints a token.", connection::spaces, acl_token_read},
    {"acl token update", "Update a token", "[options]",
     "Updates a token. The specified policies, roles and identities replace "
     "the existing ones of their kind. The -append flags add to them instead. "
     "Everything else keeps its value.",
     connection::spaces, acl_token_update},
    {"acl translate-rules", "Translate legacy ACL rules", "[options] TRANSLATE",
     "Translates legacy ACL rules to the current syntax. TRANSLATE is a string "
     "of rules, @FILE, or - for standard input.",
     connection::servers, acl_translate_rules},
    {"agent", "Run an agent", "[options]",
     "Starts a server or client agent and runs until it is interrupted.",
     connection::none, agent},
    command_group("catalog", "Query the catalog"),
    {"catalog datacenters", "List datacenters", "[options]",
     "Lists all known datacenters, sorted by round-trip time.",
     connection::servers, catalog_datacenters},
    {"catalog instances", "List a service's instances and their health",
     "[options] SERVICE",
     "Lists the instances of a service. The health of an instance is passing, "
     "warning, critical or maintenance: the worst status among its own checks "
     "and those of its node. The last column names the check that decides it.",
     connection::spaces, catalog_instances},
    {"catalog nodes", "List nodes", "[options]",
     "Lists the nodes of a datacenter that match all specified filters.",
     connection::servers, catalog_nodes},
    {"catalog services", "List services", "[options]",
     "Lists the services of a datacenter that match all specified filters.",
     connection::spaces, catalog_services},
    {"changes", "Show the change history", "[options] [PREFIX]",
     "Prints the changes of the last 15 minutes, one per line: time, Raft "
     "index, record, old and new value, and author. With PREFIX, prints only "
     "changes to keys with that prefix.\nWith -follow, prints new changes as "
     "they happen, each once and in order, even across agent and server "
     "restarts. If some changes are no longer retained, a warning is printed "
     "on standard error.",
     connection::servers, changes},
    command_group("config", "Manage config entries"),
    {"config delete", "Delete a config entry",
     "[options] -kind KIND -name NAME",
     "Deletes a config entry. Succeeds even if the entry does not exist.",
     connection::spaces, config_delete},
    {"config list", "List the config entries of a kind", "[options] -kind KIND",
     "Lists the names of all config entries of one kind.", connection::spaces,
     config_list},
    {"config read", "Read a config entry", "[options] -kind KIND -name NAME",
     "Prints a config entry as JSON.", connection::spaces, config_read},
    {"config restore", "Restore an earlier version of a config entry",
     "[options] -kind=KIND -name=NAME -at=INDEX",
     "Returns a config entry to its state at a Raft index, and deletes it if "
     "it did not exist then.",
     connection::spaces, config_restore},
    {"config write", "Create or update a config entry",
     "[options] <configuration>",
     "Creates or updates a config entry from an HCL or JSON file, or from "
     "standard input if the argument is -.",
     connection::spaces, config_write},
    command_group("connect", "Manage the service mesh"),
    command_group("connect ca", "Manage the service mesh CA"),
    {"connect ca get-config", "Show the CA configuration", "[options]",
     "Prints the service mesh CA configuration as JSON.", connection::servers,
     connect_ca_get},
    {"connect ca set-config", "Update the CA configuration", "[options]",
     "Updates the service mesh CA configuration from a JSON file.",
     connection::servers, connect_ca_set},
    {"connect envoy", "Run an Envoy proxy", "[options] [-- ENVOY_OPTIONS]",
     "Runs Envoy as a sidecar proxy or a gateway. The local agent configures "
     "it over xDS.",
     connection::agent, connect_envoy},
    {"connect explain", "Explain why a connection is allowed or denied",
     "[options] SOURCE DESTINATION",
     "Prints the intention or default policy that decides whether SOURCE may "
     "call DESTINATION, and the intentions that it overrides. The exit code is "
     "0 if all or some requests are allowed, 1 if all are denied, and 2 on "
     "error.",
     connection::servers, connect_explain},
    {"connect expose", "Expose a service through an ingress gateway",
     "[options]",
     "Adds a service to a listener of an ingress gateway and creates an "
     "intention that allows the gateway to connect to it.",
     connection::servers, connect_expose},
    {"connect proxy", "Run the built-in proxy", "[options]",
     "Runs the built-in TCP proxy, which secures a service's connections with "
     "mutual TLS and enforces intentions. It does not require Envoy.",
     connection::servers, connect_proxy},
    {"connect redirect-traffic", "Redirect traffic to a transparent proxy",
     "[options]",
     "Adds iptables rules that send all incoming and outgoing TCP connections "
     "of a network namespace through its sidecar. Requires iptables and root.",
     connection::spaces, connect_redirect_traffic},
    {"debug", "Capture a debug archive from an agent", "[options]",
     "Captures an agent's configuration, metrics, logs and profiles in an "
     "archive. The archive may contain secrets: review it before sharing it.",
     connection::agent, debug},
    {"doctor", "Diagnose cluster problems", "[options]",
     "Checks the cluster and suggests a fix for each problem: failed servers, "
     "slow or full disks, clock skew, flapping members, expiring certificates, "
     "nearly reached limits, outdated backups and ACL misconfiguration.\nThe "
     "exit code is 0 if there are no problems, 1 if there are warnings, and 2 "
     "if there are errors.",
     connection::agent, doctor},
    {"event", "Fire a user event", "[options] [payload]",
     "Fires a user event with an optional payload on all nodes of a "
     "datacenter, or on those that match the filters.",
     connection::agent, event},
    {"exec", "Run a command on remote nodes", "[options] [-|command...]",
     "Runs a command on the nodes that match the filters and prints their "
     "output. Only nodes with disable_remote_exec = false take part. If the "
     "command is -, a script is read from standard input.",
     connection::servers, exec},
    {"force-leave", "Force a failed member into the left state",
     "[options] name",
     "Marks a failed member as left, so that the cluster stops trying to "
     "reconnect to it.",
     connection::agent, force_leave},
    {"help", "Show help for commands and settings",
     "[options] [config [KEY]] | "
     "[COMMAND]",
     "`help COMMAND` prints the help of a command.\n`help config` describes "
     "every configuration setting: its type, its default, and whether a reload "
     "applies it. KEY limits the output to one setting (ports.http), one "
     "section (dns_config), or the settings whose names contain KEY.",
     connection::none, help},
    {"info", "Show agent statistics", "[options]",
     "Prints the agent's Raft, gossip and runtime statistics.",
     connection::agent, info},
    command_group("intention", "Manage service mesh intentions"),
    {"intention check", "Check whether a connection is allowed",
     "[options] SRC DST",
     "Checks whether service SRC may connect to service DST. The exit code is "
     "0 if the connection is allowed, 1 if it is denied, and 2 on error.",
     connection::servers, intention_check},
    {"intention create", "Create an intention", "[options] SRC DST",
     "Creates an intention that allows or denies connections from service SRC "
     "to service DST. With -file, the arguments are JSON files.",
     connection::servers, intention_create},
    {"intention delete", "Delete an intention", "[options] SRC DST",
     "Deletes the intention from SRC to DST. A single argument is treated as "
     "an intention ID.",
     connection::servers, intention_delete},
    {"intention get", "Read an intention", "[options] SRC DST",
     "Prints the intention from SRC to DST. A single argument is treated as an "
     "intention ID.",
     connection::servers, intention_get},
    {"intention list", "List intentions", "[options]",
     "Lists all intentions. The exit code is 2 if there are none.",
     connection::servers, intention_list},
    {"intention match", "List the intentions that match a service",
     "[options] SRC|DST",
     "Lists the intentions that match a service, in order of precedence.",
     connection::servers, intention_match},
    {"join", "Join the agent to a cluster", "[options] address ...",
     "Joins the running agent to a cluster through the addresses of one or "
     "more existing members.",
     connection::agent, join},
    {"keygen", "Generate a gossip encryption key", "",
     "Prints a random 32-byte gossip encryption key, base64-encoded.",
     connection::none, keygen},
    {"keyring", "Manage gossip encryption keys", "[options]",
     "Lists or changes the gossip encryption keys of all members. Specify "
     "exactly one of -list, -list-primary, -install, -use and -remove.",
     connection::agent, keyring},
    command_group("kv", "Read and write the KV store"),
    {"kv delete", "Delete keys", "[options] KEY_OR_PREFIX",
     "Deletes a key or, with -recurse, all keys with a prefix. Succeeds even "
     "if the key does not exist.",
     connection::spaces, kv_delete},
    {"kv diff", "Compare keys or key versions",
     "[options] KEY[@INDEX] KEY[@INDEX]",
     "Compares the values of two keys or of two versions of one key. KEY@57 is "
     "the value at Raft index 57. With -recurse, compares all keys under two "
     "prefixes. The exit code is 0 if the values are equal, 1 if they differ, "
     "and 2 on error.",
     connection::spaces, kv_diff},
    {"kv erase-history", "Erase the earlier values of a key", "[options] KEY",
     "Removes every value of a key but the current one from the change history "
     "of all servers. This cannot be undone. Backups that were taken before "
     "still have the values.",
     connection::spaces, kv_erase_history},
    {"kv export", "Export keys as JSON", "[KEY_OR_PREFIX]",
     "Prints all keys with a prefix in the JSON format that kv import reads.",
     connection::spaces, kv_export},
    {"kv get", "Read keys", "[options] [KEY_OR_PREFIX]",
     "Prints the value of a key. With -recurse or -keys, lists all keys with a "
     "prefix.",
     connection::spaces, kv_get},
    {"kv history", "List the versions of a key", "[options] KEY",
     "Lists the retained versions of a key, oldest first, with their Raft "
     "index, time, value and author.",
     connection::spaces, kv_history},
    {"kv import", "Import keys from JSON", "[DATA]",
     "Writes keys from the output of kv export. DATA is a JSON string, @FILE, "
     "or - for standard input. It writes up to 128 keys in one transaction, "
     "and prints each key once that is written.",
     connection::spaces, kv_import},
    {"kv put", "Write a key", "[options] KEY [DATA]",
     "Writes a key. DATA is a string, @FILE, or - for standard input. Without "
     "DATA, the value is empty.",
     connection::spaces, kv_put},
    {"kv restore", "Restore earlier versions of keys",
     "[options] -at=INDEX KEY_OR_PREFIX",
     "Atomically restores a key or, with -recurse, all keys with a prefix to "
     "their state at a Raft index. Keys that did not exist at that index are "
     "deleted. The output lists each replaced version as KEY@INDEX, which you "
     "can pass to kv diff.\nLocks are not restored. If a locked key would "
     "change, the restore fails unless you pass -keep-locked.",
     connection::spaces, kv_restore},
    {"lab", "Run a local cluster with fault injection", "[options]",
     "Runs a cluster on this machine and injects faults on demand, for testing "
     "applications. `lab -h` lists the options.",
     connection::none, run_by_main},
    {"leave", "Gracefully leave the cluster and shut down", "[options]",
     "Makes the agent leave the cluster gracefully and shut down.",
     connection::agent, leave},
    {"lock", "Run a command while holding a lock", "[options] prefix child...",
     "Acquires a lock at a KV prefix, runs the child command and releases the "
     "lock. If the lock is lost, the child process receives SIGTERM.",
     connection::servers, lock},
    {"login", "Log in with an auth method", "[options]",
     "Exchanges a bearer token for an ACL token through an auth method and "
     "writes the ACL token to a file. With -type=oidc, you sign in with a "
     "browser instead.",
     connection::spaces, login},
    {"logout", "Revoke a login token", "[options]",
     "Deletes the ACL token that authenticates this request. The token must "
     "have been created by login.",
     connection::servers, logout},
    {"maint", "Control node or service maintenance mode", "[options]",
     "Enables or disables maintenance mode, which adds a critical health check "
     "to the local node or one of its services and so removes it from DNS "
     "results. Without options, lists what is in maintenance mode.",
     connection::agent, maint},
    {"members", "List cluster members", "[options]",
     "Lists the cluster members that the agent knows through gossip.",
     connection::agent, members},
    {"migrate", "Migrate from Consul, live or offline",
     "[options] CONSUL-DIR [NEW-DIR]",
     "The subcommands migrate a running cluster. Without one, this command "
     "converts the data directory of a stopped Consul agent into a new praetor "
     "data directory. It migrates keys, the catalog, sessions, ACLs, prepared "
     "queries, config entries, intentions and certificates with their indexes, "
     "and the agent's node ID, services, checks, gossip keys and tokens. "
     "CONSUL-DIR is not modified. Without NEW-DIR, prints a summary and writes "
     "nothing. Run it as the user that praetor runs as.\nIn a multi-server "
     "cluster, migrate one server with -first and the others with -join. Use "
     "-first on the last leader, and stop that server last. If the leader is "
     "unknown, run the command without NEW-DIR on each server and choose the "
     "one whose last log entry has the highest term, then the highest index. "
     "That server has every acknowledged write.\nConsul does not record which "
     "of the last log entries were committed, so the result may include an "
     "unacknowledged write, as it would after a restart of Consul.",
     connection::none, migrate},
    {"monitor", "Stream the agent's log", "[options]",
     "Streams the agent's log. The log level is independent of the agent's "
     "configured level.",
     connection::agent, monitor},
    command_group("operator", "Cluster operator tools"),
    command_group("operator autopilot", "Inspect and configure Autopilot"),
    {"operator autopilot get-config", "Show the Autopilot configuration",
     "[options]", "Prints the current Autopilot configuration.",
     connection::servers, autopilot_get_config},
    {"operator autopilot set-config", "Update the Autopilot configuration",
     "[options]",
     "Updates the Autopilot configuration. Unspecified settings keep their "
     "values.",
     connection::servers, autopilot_set_config},
    {"operator autopilot state", "Show server health", "[options]",
     "Prints each server's health and the cluster's failure tolerance.",
     connection::servers, autopilot_state},
    {"operator clients", "List the busiest clients", "[options]",
     "Lists the tokens, users and hosts that have used the datacenter most in "
     "the last five minutes, the rate limits, and the key prefixes and "
     "services that store the most.",
     connection::servers, operator_clients},
    {"operator external-checks", "Show who runs external checks", "[options]",
     "Lists the agents that run the checks of hosts without an agent, and the "
     "checks that cannot run or on which the agents disagree.",
     connection::servers, operator_external_checks},
    {"operator features", "Show which features are enabled", "[options]",
     "Lists this version's features and whether each is enabled. A feature "
     "that older servers do not support is enabled 24 hours after all servers "
     "are upgraded. Until then, you can roll the servers back.\nTo enable the "
     "features without waiting, run `operator autopilot set-config "
     "-disable-upgrade-migration=true`.",
     connection::servers, operator_features},
    command_group("operator raft", "Manage Raft peers"),
    {"operator raft list-peers", "List Raft peers", "[options]",
     "Lists the servers in the current Raft configuration.",
     connection::servers, raft_list_peers},
    {"operator raft remove-peer", "Remove a Raft peer", "[options]",
     "Removes a permanently failed server from the Raft configuration.",
     connection::servers, raft_remove_peer},
    {"operator raft transfer-leader", "Transfer Raft leadership", "[options]",
     "Makes another voting server the leader.", connection::servers,
     raft_transfer_leader},
    command_group("operator rate-limit", "Slow down a token or a host"),
    {"operator rate-limit delete", "Lift a rate limit", "[options]",
     "Lifts the rate limit of a token or a host before it expires.",
     connection::servers, rate_limit_delete},
    {"operator rate-limit set", "Limit the rate of a token or a host",
     "[options]",
     "Limits the requests per second that each server accepts from a token or "
     "a host, until the limit expires. Session renewals, health updates and "
     "management tokens are exempt. `operator clients` lists the limits.",
     connection::servers, rate_limit_set},
    command_group("operator usage", "Show cluster usage"),
    {"operator usage instances", "Count service instances", "[options]",
     "Prints the number of services, service instances and nodes.",
     connection::servers, operator_usage_instances},
    {"recover", "Recover from lost quorum or damaged data", "[options] DIR...",
     "Inspects the data directories of stopped servers and prints a recovery "
     "plan, including any data that would be lost. Pass the directories of all "
     "surviving servers. Nothing is written until you confirm the plan, and no "
     "files are deleted. Every action is logged to recovery.log in each "
     "directory.\nUse it when too few servers remain to elect a leader, or "
     "when a server fails to start because its files are damaged.",
     connection::none, recover},
    {"reload", "Reload the agent's configuration", "",
     "Makes the agent reload its configuration files.", connection::agent,
     reload},
    {"rtt", "Estimate the round-trip time between nodes",
     "[options] node1 [node2]",
     "Estimates the round-trip time between two nodes from their network "
     "coordinates. The second node defaults to the local agent.",
     connection::agent, rtt},
    command_group("services", "Manage the local agent's services"),
    {"services deregister", "Deregister services", "[options] [FILE...]",
     "Deregisters the services defined in the files, or the service specified "
     "by -id, from the local agent.",
     connection::spaces, services_deregister},
    {"services exported-services", "List exported services", "[options]",
     "Lists the services in the exported-services config entry and the peers "
     "that each is exported to. A wildcard matches all services.",
     connection::servers, services_exported},
    {"services register", "Register services", "[options] [FILE...]",
     "Registers the services defined in HCL or JSON files, or one service "
     "defined by flags, with the local agent.",
     connection::spaces, services_register},
    {"sim", "Simulate a cluster under random faults", "[options]",
     "Runs servers in virtual time under injected faults and checks their "
     "invariants. `sim -h` lists the options.",
     connection::none, run_by_main},
    command_group("snapshot", "Save, restore and inspect snapshots"),
    {"snapshot agent", "Save snapshots periodically", "[options]",
     "Saves a snapshot whenever the newest one in the directory is older than "
     "the interval, and deletes this cluster's oldest snapshots. "
     "Multiple snapshot agents "
     "elect a leader, and only the leader saves snapshots. With -interval=0, "
     "saves one snapshot and exits.\nServers can save snapshots without this "
     "command: set snapshot.path in their configuration.",
     connection::servers, snapshot_agent},
    {"snapshot decode", "Print a snapshot's records as JSON", "[options] FILE",
     "Prints one JSON object per record, including tokens and private keys.",
     connection::none, snapshot_decode},
    {"snapshot delete", "Delete the backups of another cluster",
     "[options] LOCATION",
     "Shows the backups of a writer in a directory or s3://BUCKET/PREFIX, and "
     "with -yes deletes them. doctor names the writers whose backups never "
     "expire.",
     connection::none, snapshot_delete},
    {"snapshot inspect", "Inspect a snapshot file", "[options] FILE",
     "Verifies a snapshot file and prints its metadata and record sizes.",
     connection::none, snapshot_inspect},
    {"snapshot list", "List the scheduled backups", "[options] [LOCATION]",
     "Lists the backups of all servers, newest first, and whether hosts need "
     "cluster join after a restore into new servers. With a directory or "
     "s3://BUCKET/PREFIX, lists that location without an agent.\nThe exit code "
     "is 2 if the backups of a server could not be listed.",
     connection::servers, snapshot_list},
    {"snapshot restore", "Restore a snapshot", "[options] FILE",
     "Replaces the cluster state with the contents of a snapshot. With -only, "
     "replaces only the specified part. Records in the restored state that "
     "were created after the snapshot are deleted.\nBefore a whole restore, a "
     "server saves the current state, and the command prints how to return to "
     "it.\nAgents register their "
     "local services again through anti-entropy.\nFILE can also be a name "
     "from snapshot list, or an s3:// URL.",
     connection::servers, snapshot_restore},
    {"snapshot save", "Save a snapshot", "[options] FILE",
     "Saves a snapshot of the cluster state to a file and verifies it.",
     connection::servers, snapshot_save},
    {"tls", "Create TLS certificates and CAs",
     "<subcommand> <subcommand> [options]", "", connection::none, nullptr},
    command_group("tls ca", "Manage the CA for agent TLS"),
    {"tls ca create", "Create a CA", "[options]",
     "Creates a certificate authority (CA) and writes its certificate and "
     "private key to the current directory.",
     connection::none, tls_ca_create},
    command_group("tls cert", "Manage TLS certificates"),
    {"tls cert create", "Create a certificate", "[options]",
     "Creates a certificate signed by the CA from tls ca create, and writes it "
     "and its private key to the current directory.",
     connection::none, tls_cert_create},
    command_group("troubleshoot", "Diagnose proxies and network ports"),
    {"troubleshoot ports", "Check a host's TCP ports", "[options]",
     "Prints whether each TCP port accepts connections.", connection::none,
     troubleshoot_ports},
    {"troubleshoot proxy", "Diagnose an upstream of Envoy", "[options]",
     "Checks Envoy's certificates and error counters, and an upstream's "
     "listener, routes, clusters and endpoints. A ! marks each problem.",
     connection::none, troubleshoot_proxy},
    {"troubleshoot upstreams", "List the upstreams of Envoy", "[options]",
     "Lists the IDs of the upstreams that a running Envoy listens for.",
     connection::none, troubleshoot_upstreams},
    {"validate", "Validate configuration files",
     "[options] FILE_OR_DIRECTORY... [AGENT OPTIONS]",
     "Validates configuration files as the agent does at startup. The exit "
     "code is 0 if they are valid and 1 otherwise. A problem that depends on "
     "this host, such as a missing certificate file, is only a warning.\nTo "
     "validate a complete "
     "agent command line, add agent flags after the files or after `--`.",
     connection::none, validate_files},
    {"version", "Print the version", "[options]",
     "Prints the version of this program and the Consul version whose API and "
     "CLI it implements.",
     connection::none, version},
    {"watch", "Watch for changes", "[options] [child...]",
     "Runs the child command with the current data as JSON on its standard "
     "input, and again whenever the data changes. Without a command, prints "
     "the data once and exits.",
     connection::servers, watch},
};

} // namespace

std::span<const command> all_commands() {
  static const auto all = [] {
    std::vector<command> rows;
    for (auto part :
         {std::span<const command>(command_table), cluster_commands(),
          peering_commands(), migrate_commands(), rotation_commands(),
          kubernetes_commands()})
      rows.insert(rows.end(), part.begin(), part.end());
    std::ranges::sort(rows, std::less<std::string_view>(), &command::path);
    return rows;
  }();
  return all;
}

} // namespace praetor::http::cli
