// The table of all commands, sorted by path, groups before their members.

#include "http/cli/commands.hpp"

namespace praetor::http::cli {
namespace {

const command command_table[] = {
    {"acl", "Manage access control", "<subcommand> [options] [args]",
     "Manage access control. Each subcommand explains itself with -h.",
     connection::none, nullptr},
    {"acl auth-method", "Manage auth methods", "<subcommand> [options] [args]",
     "Manage auth methods. Each subcommand explains itself with -h.",
     connection::none, nullptr},
    {"acl auth-method create", "Create an auth method",
     "-name NAME -type TYPE [options]",
     "Creates an auth method: a way to trade a credential of another system "
     "for a token.",
     connection::spaces, acl_method_create},
    {"acl auth-method delete", "Delete an auth method", "-name NAME [options]",
     "Deletes an auth method, its binding rules, and the tokens got by it.",
     connection::spaces, acl_method_delete},
    {"acl auth-method list", "List the auth methods", "[options]",
     "Lists the auth methods.", connection::spaces, acl_method_list},
    {"acl auth-method read", "Show an auth method", "-name NAME [options]",
     "Shows an auth method.", connection::spaces, acl_method_read},
    {"acl auth-method update", "Change an auth method", "-name NAME [options]",
     "Changes an auth method; what is not given stays.", connection::spaces,
     acl_method_update},
    {"acl binding-rule", "Manage binding rules",
     "<subcommand> [options] [args]",
     "Manage binding rules. Each subcommand explains itself with -h.",
     connection::none, nullptr},
    {"acl binding-rule create", "Create a binding rule", "[options]",
     "Creates a binding rule: what those may do who log in by an auth "
     "method.",
     connection::spaces, acl_rule_create},
    {"acl binding-rule delete", "Delete a binding rule", "-id ID [options]",
     "Deletes a binding rule.", connection::spaces, acl_rule_delete},
    {"acl binding-rule list", "List the binding rules", "[options]",
     "Lists the binding rules, or those of one auth method.",
     connection::spaces, acl_rule_list},
    {"acl binding-rule read", "Show a binding rule", "-id ID [options]",
     "Shows a binding rule.", connection::spaces, acl_rule_read},
    {"acl binding-rule update", "Change a binding rule", "-id ID [options]",
     "Changes a binding rule; what is not given stays.", connection::spaces,
     acl_rule_update},
    {"acl bootstrap", "Create the first management token", "[options]",
     "Creates the first token, which may do everything. It works once.",
     connection::servers, acl_bootstrap},
    {"acl policy", "Manage policies", "<subcommand> [options] [args]",
     "Manage policies. Each subcommand explains itself with -h.",
     connection::none, nullptr},
    {"acl policy create", "Create a policy", "-name NAME [options]",
     "Creates a policy: rules under a name, for tokens and roles.",
     connection::spaces, acl_policy_create},
    {"acl policy delete", "Delete a policy", "[options] -id POLICY",
     "Deletes a policy; tokens and roles lose what it allowed.",
     connection::spaces, acl_policy_delete},
    {"acl policy list", "List the policies", "[options]", "Lists the policies.",
     connection::spaces, acl_policy_list},
    {"acl policy read", "Show a policy", "[options] POLICY",
     "Shows a policy and its rules.", connection::spaces, acl_policy_read},
    {"acl policy update", "Change a policy", "[options]",
     "Changes a policy; what is not given stays.", connection::spaces,
     acl_policy_update},
    {"acl role", "Manage roles", "<subcommand> [options] [args]",
     "Manage roles. Each subcommand explains itself with -h.", connection::none,
     nullptr},
    {"acl role create", "Create a role", "-name NAME [options]",
     "Creates a role: policies and identities under a name, for tokens.",
     connection::spaces, acl_role_create},
    {"acl role delete", "Delete a role", "[options] -id ROLE",
     "Deletes a role; tokens lose what it allowed.", connection::spaces,
     acl_role_delete},
    {"acl role list", "List the roles", "[options]", "Lists the roles.",
     connection::spaces, acl_role_list},
    {"acl role read", "Show a role", "[options] ROLE", "Shows a role.",
     connection::spaces, acl_role_read},
    {"acl role update", "Change a role", "[options]",
     "Changes a role; what is not given stays.", connection::spaces,
     acl_role_update},
    {"acl set-agent-token", "Give the agent a token of its own",
     "[options] TYPE TOKEN",
     "Gives the running agent a token for its own requests. TYPE is "
     "default, agent, recovery, replication, dns or "
     "config_file_service_registration; TOKEN is the secret itself, @FILE, or "
     "- for standard input.",
     connection::servers, acl_set_agent_token},
    {"acl token", "Manage tokens", "<subcommand> [options] [args]",
     "Manage tokens. Each subcommand explains itself with -h.",
     connection::none, nullptr},
    {"acl token clone", "Copy a token", "[options]",
     "Creates a token that may do what another one may.", connection::spaces,
     acl_token_clone},
    {"acl token create", "Create a token", "[options]",
     "Creates a token with policies, roles or identities.", connection::spaces,
     acl_token_create},
    {"acl token delete", "Delete a token", "[options] -id TOKEN",
     "Deletes a token.", connection::spaces, acl_token_delete},
    {"acl token list", "List the tokens", "[options]",
     "Lists the tokens, without their secrets.", connection::spaces,
     acl_token_list},
    {"acl token read", "Show a token", "[options] -id TOKENID",
     "Shows a token.", connection::spaces, acl_token_read},
    {"acl token update", "Change a token", "[options]",
     "Changes a token. Policies, roles and identities are replaced by those "
     "given, unless they are to be merged.",
     connection::spaces, acl_token_update},
    {"acl translate-rules", "Rewrite rules of the old syntax",
     "[options] TRANSLATE",
     "Rewrites rules of the old syntax, which tokens had before there were "
     "policies. TRANSLATE is the rules themselves, @FILE, or - for standard "
     "input.",
     connection::servers, acl_translate_rules},
    {"agent", "Run a node", "[options]",
     "Runs this node of the cluster until it is interrupted.", connection::none,
     agent},
    {"catalog", "Ask the catalogue", "<subcommand> [options] [args]",
     "Ask the catalogue. Each subcommand explains itself with -h.",
     connection::none, nullptr},
    {"catalog datacenters", "List the datacenters", "[options]",
     "Lists the known datacenters, the nearest first.", connection::servers,
     catalog_datacenters},
    {"catalog nodes", "List the nodes", "[options]",
     "Lists the nodes of a datacenter, or those that satisfy all the "
     "conditions given.",
     connection::servers, catalog_nodes},
    {"catalog services", "List the services", "[options]",
     "Lists the services of a datacenter, or those that satisfy all the "
     "conditions given.",
     connection::spaces, catalog_services},
    {"changes", "Show what has changed, and who did it", "[options] [PREFIX]",
     "Shows the changes of the last 15 minutes, one on each line: when, its "
     "index, what, from which value to which, and for whom. With a PREFIX, "
     "only keys that begin so.\n"
     "With -follow, goes on with changes as they happen, each once and in "
     "order, also while agents and servers are restarted. If the cluster no "
     "longer knows some of them, standard error says so.",
     connection::servers, changes},
    {"config", "Manage config entries", "<subcommand> [options] [args]",
     "Manage config entries. Each subcommand explains itself with -h.",
     connection::none, nullptr},
    {"config delete", "Delete a config entry",
     "[options] -kind <config kind> -name <config name>",
     "Deletes a config entry. One that does not exist is no error.",
     connection::spaces, config_delete},
    {"config list", "List the config entries of a kind",
     "[options] -kind <config kind>",
     "Lists the names of the config entries of a kind.", connection::spaces,
     config_list},
    {"config read", "Show a config entry",
     "[options] -kind <config kind> -name <config name>",
     "Prints a config entry as JSON.", connection::spaces, config_read},
    {"config write", "Create or change a config entry",
     "[options] <configuration>",
     "Creates or changes a config entry. The configuration is a file of HCL "
     "or JSON, or - for standard input.",
     connection::spaces, config_write},
    {"connect", "Manage the service mesh", "<subcommand> [options] [args]",
     "Manage the service mesh. Each subcommand explains itself with -h.",
     connection::none, nullptr},
    {"connect ca", "Manage the mesh's certificate authority",
     "<subcommand> [options] [args]",
     "Manage the mesh's certificate authority. Each subcommand explains itself "
     "with -h.",
     connection::none, nullptr},
    {"connect ca get-config", "Show how certificates are signed", "[options]",
     "Prints how certificates are signed, as JSON.", connection::servers,
     connect_ca_get},
    {"connect ca set-config", "Change how certificates are signed", "[options]",
     "Changes how certificates are signed.", connection::servers,
     connect_ca_set},
    {"connect envoy", "Run an Envoy proxy", "[options] [-- ENVOY'S OPTIONS]",
     "Runs an Envoy that stands beside a service, or is a gateway. The agent "
     "configures it, and tells it every change.",
     connection::agent, connect_envoy},
    {"connect explain", "Say whether one service may call another, and why",
     "[options] SOURCE DESTINATION",
     "Names the rule that decides about a call, and those that it overrides. "
     "The exit code is 0 if all or some requests are allowed, 1 if none are, "
     "and 2 after an error.",
     connection::servers, connect_explain},
    {"connect expose", "Expose a service through a gateway", "[options]",
     "Lets a service be reached through an ingress gateway, and allows the "
     "gateway to connect to it.",
     connection::servers, connect_expose},
    {"connect proxy", "Run the built-in proxy", "[options]",
     "Carries the TCP connections of a service with mutual TLS, as far as "
     "intentions allow them. It needs no Envoy.",
     connection::servers, connect_proxy},
    {"debug", "Collect data about an agent into an archive", "[options]",
     "Collects what an agent says about itself, at once and for a while, into "
     "one archive. It may hold secrets: look before passing it on.",
     connection::agent, debug},
    {"doctor", "Tell what is wrong with the cluster", "[options]",
     "Tells what is wrong with the servers and what to do about it: lost "
     "servers, slow or full disks, clocks, members that come and go, "
     "certificates about to end, limits nearly reached, old backups, access "
     "control.\n"
     "The exit code is 0 if nothing is wrong, 1 if there are warnings, and 2 "
     "if there are errors.",
     connection::agent, doctor},
    {"event", "Fire an event", "[options] [payload]",
     "Fires a named event at all nodes of a datacenter, or at those that match "
     "the filters. The payload is optional.",
     connection::agent, event},
    {"exec", "Run a command on nodes", "[options] [-|command...]",
     "Runs a command on all nodes that allow it, or on those that match the "
     "filters, and shows what each prints. With - the script is read from "
     "standard input.",
     connection::servers, exec},
    {"force-leave", "Make a failed member leave", "[options] name",
     "Declares a failed member to have left, so that nobody tries to reach it "
     "any longer.",
     connection::agent, force_leave},
    {"help", "Explain settings and commands",
     "[options] [config [KEY]] | "
     "[COMMAND]",
     "Explains every setting that a configuration file may have: its type, its "
     "default, and whether a reload applies it. With a key such as ports.http, "
     "a section such as dns_config, or a part of keys, explains these alone.\n"
     "With the name of a command, explains the command.",
     connection::none, help},
    {"info", "Show the agent's counters", "[options]",
     "Prints what the agent counts about itself.", connection::agent, info},
    {"intention", "Manage who may connect to whom",
     "<subcommand> [options] [args]",
     "Manage who may connect to whom. Each subcommand explains itself with -h.",
     connection::none, nullptr},
    {"intention check", "Say whether a connection is allowed",
     "[options] SRC DST",
     "Says whether one service may connect to another. The exit code is 0 "
     "if so, 1 if not, and 2 if nobody knows.",
     connection::servers, intention_check},
    {"intention create", "Create an intention", "[options] SRC DST",
     "Creates an intention: whether one service may connect to another. "
     "With -file, the arguments are files of intentions in JSON.",
     connection::servers, intention_create},
    {"intention delete", "Delete an intention", "[options] SRC DST",
     "Deletes the intention from one service to another, or the one whose "
     "id is the only argument.",
     connection::servers, intention_delete},
    {"intention get", "Show an intention", "[options] SRC DST",
     "Shows the intention from one service to another, or the one whose id "
     "is the only argument.",
     connection::servers, intention_get},
    {"intention match", "List the intentions about a service",
     "[options] SRC|DST",
     "Lists the intentions about a service, in the order in which they "
     "count.",
     connection::servers, intention_match},
    {"join", "Join a cluster", "[options] address ...",
     "Tells the running agent to join the cluster of the nodes at these "
     "addresses.",
     connection::agent, join},
    {"keygen", "Draw a gossip key", "",
     "Prints a random key that is fit for the encryption of gossip.",
     connection::none, keygen},
    {"keyring", "Manage gossip keys", "[options]",
     "Lists, installs, uses and removes the keys that gossip is encrypted "
     "with, on all nodes at once. Exactly one action must be given.",
     connection::agent, keyring},
    {"kv", "Read and write the key/value store",
     "<subcommand> [options] [args]",
     "Read and write the key/value store. Each subcommand explains itself with "
     "-h.",
     connection::none, nullptr},
    {"kv delete", "Delete keys", "[options] KEY_OR_PREFIX",
     "Deletes a key or, with -recurse, every key below a prefix. A key that "
     "does not exist is no error.",
     connection::spaces, kv_delete},
    {"kv diff", "Compare versions of keys", "[options] KEY[@INDEX] KEY[@INDEX]",
     "Shows how the values of two keys differ, or two versions of one key: "
     "app/conf@57 is the value after the change with index 57. With -recurse, "
     "compares the keys below two prefixes. The exit code is 0 if they are "
     "equal, 1 if they differ, and 2 after an error.",
     connection::spaces, kv_diff},
    {"kv export", "Print a tree as JSON", "[KEY_OR_PREFIX]",
     "Prints the keys below a prefix as JSON that kv import reads.",
     connection::spaces, kv_export},
    {"kv get", "Read keys", "[options] [KEY_OR_PREFIX]",
     "Prints the value of a key, or with -recurse or -keys what is below a "
     "prefix.",
     connection::spaces, kv_get},
    {"kv history", "List the versions of a key", "[options] KEY",
     "Lists the versions of a key that the cluster still knows, the oldest "
     "first: index, time, value, and who wrote it.",
     connection::spaces, kv_history},
    {"kv import", "Write a tree from JSON", "[DATA]",
     "Writes the keys that kv export printed. DATA is the JSON itself, @FILE, "
     "or - for standard input.",
     connection::spaces, kv_import},
    {"kv put", "Write a key", "[options] KEY [DATA]",
     "Writes a key. DATA is the value itself, @FILE, or - for standard input; "
     "without it the value is empty.",
     connection::spaces, kv_put},
    {"kv restore", "Restore earlier versions of keys",
     "[options] -at=INDEX KEY_OR_PREFIX",
     "Makes a key, or with -recurse every key below a prefix, what it was "
     "after the change with that index. Keys that did not exist then are "
     "deleted. Either all of it happens, at one index, or nothing. The output "
     "names each version that gave way, so kv diff shows what it said.\n"
     "Locks stay with their holders: a locked key that would change refuses "
     "the whole, unless -keep-locked is given.",
     connection::spaces, kv_restore},
    {"lab", "Run a cluster with faults on command", "[options]",
     "Runs a whole cluster on this machine, for testing programs against it. "
     "`lab -h` lists the options.",
     connection::none, run_by_main},
    {"leave", "Leave the cluster", "[options]",
     "Tells the agent to leave the cluster and to end.", connection::agent,
     leave},
    {"lock", "Run a command under a lock", "[options] prefix child...",
     "Waits for the lock at a prefix of the key/value store, runs the command "
     "and releases the lock. If the lock is lost, the command gets SIGTERM.",
     connection::servers, lock},
    {"login", "Trade a credential for a token", "[options]",
     "Trades a credential for a token by an auth method, and writes the "
     "token to a file.",
     connection::spaces, login},
    {"logout", "Destroy a token got by login", "[options]",
     "Destroys the token of this very request, which must have been got by "
     "login.",
     connection::servers, logout},
    {"maint", "Put a node or service under maintenance", "[options]",
     "Takes this node or one of its services out of all answers until "
     "maintenance is disabled again. Without options, shows what is under "
     "maintenance.",
     connection::agent, maint},
    {"members", "List the members of the cluster", "[options]",
     "Lists the members of the cluster as the agent sees them.",
     connection::agent, members},
    {"migrate", "Take over the data of a Consul agent",
     "[options] CONSUL-DIR [NEW-DIR]",
     "Reads the data folder of a Consul agent that is stopped, and writes one "
     "for praetor with everything in it: keys, catalogue, sessions, ACLs, "
     "queries, configuration entries, intentions and certificates with their "
     "indexes, and the agent's id, services, checks, keys and tokens. Changes "
     "nothing in CONSUL-DIR. Without NEW-DIR, says what is there and writes "
     "nothing. Run it as the user that praetor runs as, who then owns the new "
     "files.\n"
     "Of several servers, one brings the state (-first), and the others join "
     "it (-join), as client agents do. Take the one that led: stop it last. If "
     "nobody knows, run the command on each without NEW-DIR, and take the one "
     "whose last entry has the highest term, and among equals the highest "
     "index. It has every write that a client was told of.\n"
     "Consul does not note which of the last entries a majority had. So a "
     "write may come along that was never confirmed, as it would if Consul "
     "itself were started again.",
     connection::none, migrate},
    {"monitor", "Follow the agent's log", "[options]",
     "Shows the agent's log as it is written, at a level of its own.",
     connection::agent, monitor},
    {"operator", "Look after the cluster", "<subcommand> [options]",
     "Look after the cluster. Each subcommand explains itself with -h.",
     connection::none, nullptr},
    {"operator autopilot", "Manage the care of servers",
     "<subcommand> [options]",
     "Manage the care of servers. Each subcommand explains itself with -h.",
     connection::none, nullptr},
    {"operator autopilot get-config", "Show the configuration", "[options]",
     "Prints how servers are cared for.", connection::servers,
     autopilot_get_config},
    {"operator autopilot set-config", "Change the configuration", "[options]",
     "Changes how servers are cared for; what is not given stays.",
     connection::servers, autopilot_set_config},
    {"operator autopilot state", "Show the servers' health", "[options]",
     "Prints how healthy the servers are, and how many of them may fail.",
     connection::servers, autopilot_state},
    {"operator features", "Show which features are used", "[options]",
     "Prints which features of this release are used. What servers of earlier "
     "releases cannot read is used once all servers know it, and a day later: "
     "until then, servers may be taken back to the earlier release.\n"
     "`operator autopilot set-config -disable-upgrade-migration=true` ends "
     "that day at once.",
     connection::servers, operator_features},
    {"operator raft", "Manage the Raft peers", "<subcommand> [options]",
     "Manage the Raft peers. Each subcommand explains itself with -h.",
     connection::none, nullptr},
    {"operator raft list-peers", "List the Raft peers", "[options]",
     "Lists the servers that take part in Raft.", connection::servers,
     raft_list_peers},
    {"operator raft remove-peer", "Remove a Raft peer", "[options]",
     "Removes a server from Raft that is gone for good.", connection::servers,
     raft_remove_peer},
    {"recover", "Go on after servers or disks were lost", "[options] DIR...",
     "Reads the data directories of servers that are stopped, given all that "
     "are left of them, and says what can be saved, what is lost, and what it "
     "would do. It does that after a yes. Until then it writes nothing, and it "
     "deletes nothing. What it did is in the file recovery.log of each "
     "directory.\n"
     "Start with it when too many servers are gone to elect a leader, when a "
     "server does not start because its files are damaged, and when all have "
     "new addresses.",
     connection::none, recover},
    {"reload", "Read the configuration again", "",
     "Tells the agent to read its configuration files again.",
     connection::agent, reload},
    {"rtt", "Estimate the distance of nodes", "[options] node1 [node2]",
     "Estimates the round trip time between two nodes, or from the agent's own "
     "to one.",
     connection::agent, rtt},
    {"services", "Register services with the agent",
     "<subcommand> [options] [args]",
     "Register services with the agent. Each subcommand explains itself with "
     "-h.",
     connection::none, nullptr},
    {"services deregister", "Remove services", "[options] [FILE...]",
     "Removes the services that the files define, or the one given by -id, "
     "from the agent.",
     connection::spaces, services_deregister},
    {"services exported-services", "List the exported services", "[options]",
     "Lists the services that the exported-services entry names, each with the "
     "peers that may call it. A wildcard stands for all services.",
     connection::servers, services_exported},
    {"services register", "Register services", "[options] [FILE...]",
     "Registers the services that the JSON files define, or one given by "
     "flags, with the agent.",
     connection::spaces, services_register},
    {"sim", "Simulate a cluster in a storm of faults", "[options]",
     "Runs whole servers in virtual time, and checks their promises. `sim -h` "
     "lists the options.",
     connection::none, run_by_main},
    {"snapshot", "Save and restore the cluster's state",
     "<subcommand> [options] [args]",
     "Save and restore the cluster's state. Each subcommand explains itself "
     "with -h.",
     connection::none, nullptr},
    {"snapshot agent", "Save snapshots again and again", "[options]",
     "Saves a snapshot whenever the newest one in the folder is as old as the "
     "interval, and removes the oldest. Of several such agents one acts, and "
     "another one goes on when it ends. With -interval=0, saves one snapshot "
     "and ends.\n"
     "Servers do the same by themselves if their configuration has `snapshot { "
     "path = ... }`.",
     connection::servers, snapshot_agent},
    {"snapshot inspect", "Describe a snapshot file", "[options] FILE",
     "Checks a snapshot and tells what it is of.", connection::none,
     snapshot_inspect},
    {"snapshot restore", "Restore a snapshot", "[options] FILE",
     "Replaces the state of the cluster by that of a snapshot, or with -only "
     "a part of it. That part is then as it was in the snapshot: what was made "
     "since is removed.\n"
     "Services that an agent registers are the agent's: it puts them right "
     "again.",
     connection::servers, snapshot_restore},
    {"snapshot save", "Save a snapshot", "[options] FILE",
     "Saves the state of the cluster to a file.", connection::servers,
     snapshot_save},
    {"tls", "Create certificates", "<subcommand> <subcommand> [options]",
     "Create certificates. Each subcommand explains itself with -h.",
     connection::none, nullptr},
    {"tls ca", "Create certificate authorities",
     "<subcommand> [options] filename-prefix",
     "Create certificate authorities. Each subcommand explains itself with -h.",
     connection::none, nullptr},
    {"tls ca create", "Create a certificate authority", "[options]",
     "Creates an authority and writes its certificate and key into files of "
     "this folder.",
     connection::none, tls_ca_create},
    {"tls cert", "Create certificates",
     "<subcommand> [options] [filename-prefix]",
     "Create certificates. Each subcommand explains itself with -h.",
     connection::none, nullptr},
    {"tls cert create", "Create a certificate", "[options]",
     "Creates a certificate by the authority whose files are in this folder.",
     connection::none, tls_cert_create},
    {"validate", "Check configuration files",
     "[options] FILE_OR_DIRECTORY... [AGENT OPTIONS]",
     "Checks configuration files as the agent would. The exit code is 0 if "
     "they are valid and 1 if not.\n"
     "Options of `agent` may follow the files, or `--`: then the outcome is "
     "that of a whole command line.",
     connection::none, validate_files},
    {"version", "Print the version", "[options]",
     "Prints the version of this program, and in a line of its own the release "
     "of Consul whose API and command line it speaks.",
     connection::none, version},
    {"watch", "Watch for changes", "[options] [child...]",
     "Runs a command with the present data on its standard input, and again "
     "whenever the data changes. Without a command, prints the data once.",
     connection::servers, watch},
};

} // namespace

std::span<const command> all_commands() {
  return command_table;
}

} // namespace praetor::http::cli
