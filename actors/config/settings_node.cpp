// Who a node is, where it is reached and whom it finds.

#include "actors/config/setting_rows.hpp"

namespace praetor::actors {
namespace {

constexpr setting node_table[] = {
    FIXED("node_name", config.node_name,
          "Name of this node, unique in the datacenter. Defaults to the "
          "hostname."),
    FIXED("node_id", config.node_id,
          "UUID of this node. By default it is generated at the first start "
          "and saved in the data directory."),
    FIXED("disable_host_node_id", config.disable_host_node_id,
          "Generates a random node ID. If false, the ID is derived from the "
          "host's machine ID."),
    RELOADED("node_meta", config.node_meta,
             "Key/value metadata that is stored with the node in the catalog."),
    FIXED("locality.region", config.locality_region,
          "Region of this node, for services with PrioritizeByLocality."),
    FIXED("locality.zone", config.locality_zone,
          "Zone of this node within its region."),
    FIXED("auto_reload_config", config.auto_reload_config,
          "Reloads the configuration when a configuration file, a certificate "
          "or its key changes."),
    FIXED("datacenter", config.datacenter,
          "Name of the datacenter that this agent belongs to."),
    FIXED("primary_datacenter", config.primary_datacenter,
          "Datacenter that is authoritative for ACLs and holds the root CA of "
          "the service mesh. Defaults to this datacenter."),
    FIXED("acl_datacenter", acl_datacenter,
          "Deprecated alias of primary_datacenter. Setting it also enables "
          "ACLs."),
    FIXED("data_dir", config.data_dir,
          "Directory in which the agent stores its state. Required except with "
          "-dev."),
    FIXED("pid_file", config.pid_file,
          "File to which the agent writes its process ID."),
    FIXED("server", config.server,
          "Runs the agent as a server instead of a client."),
    FIXED("bootstrap", config.bootstrap,
          "Lets this server elect itself leader. Set it on at most one server; "
          "bootstrap_expect is safer."),
    FIXED("bootstrap_expect", config.bootstrap_expect,
          "Number of servers to wait for before the first leader election."),
    FIXED("non_voting_server", config.non_voting_server,
          "Deprecated alias of read_replica."),
    FIXED("read_replica", config.non_voting_server,
          "Makes this server a non-voter: it receives the Raft log but does "
          "not count towards the quorum."),
    RELOADED("raft_snapshot_threshold", config.raft_snapshot_threshold,
             "Number of new Raft log entries that triggers a snapshot. 0 means "
             "16384, or up to 500000 while the log is smaller than the last "
             "snapshot and raft_snapshot_interval is 0s."),
    RELOADED(
        "raft_snapshot_interval", config.raft_snapshot_interval,
        "Minimum time between Raft snapshots, unless the log grows by more "
        "than 64 MiB. 0s means 30s."),
    RELOADED("raft_trailing_logs", config.raft_trailing_logs,
             "Number of Raft log entries that are retained after a snapshot. 0 "
             "means 10240. Their bytes are limited too."),
    FIXED("snapshot.path", config.backups.path,
          "Directory, or s3://BUCKET/PREFIX, to which the leader writes "
          "scheduled backups. Each backup is verified by reading it back. If "
          "empty, scheduled backups are disabled."),
    FIXED("snapshot.encryption_key_file", config.backups.encryption_key_file,
          "File with keys from `praetor keygen`, one on each line. The first "
          "encrypts scheduled backups, and all of them decrypt. A new bucket "
          "or network directory needs a key, or an explicit \"\" for none."),
    FIXED("snapshot.interval", config.backups.interval,
          "Time between scheduled backups."),
    FIXED("snapshot.retain", config.backups.retain,
          "Number of scheduled backups to retain. 0 retains all of them. "
          "Unless this is set, one backup also stays for each of the last 24 "
          "hours, 7 days and 5 weeks."),
    FIXED("outage.serve_stale", config.outage.serve_stale,
          "While no server responds, a client agent answers DNS queries and "
          "stale reads from its copy of what the host has read. It saves "
          "the copy in its data directory."),
    FIXED("outage.serve_default_reads", config.outage.serve_default_reads,
          "While there is no leader, the agent answers health and catalog "
          "reads in the default consistency mode as if they were stale reads. "
          "Defaults to true on enrolled hosts."),
    FIXED("outage.save_key_values", config.outage.save_key_values,
          "Includes responses from the KV store in those that a client agent "
          "saves in its data directory."),
    FIXED("outage.save_private_keys", config.outage.save_private_keys,
          "Includes the private keys of proxies in what a client agent saves "
          "in its data directory, so that it can configure them after a "
          "restart without servers."),
    FIXED("outage.reject_other_cluster", config.outage.reject_other_cluster,
          "A client agent treats servers of a different cluster as an outage, "
          "until a backup is restored or the operator confirms the cluster."),
    FIXED("journal.enabled", config.journal.is_kept,
          "Records changes on each server, for the change history "
          "and for earlier versions of keys."),
    FIXED("journal.max_bytes", config.journal.bytes_max,
          "Size limit of the change history without compression, in bytes. The "
          "default takes at most 64 MiB of memory. The oldest changes are "
          "dropped first."),
    FIXED("journal.max_age", config.journal.age_max,
          "Age at which a change is dropped from the change history."),
    FIXED("journal.key_versions", config.journal.key_versions,
          "Number of versions of each key that are retained regardless of "
          "journal.max_age."),
    FIXED("segment", config.segment,
          "Network segments are not supported. The agent does not start if "
          "this is set."),
    FIXED("domain", config.domain,
          "Domain in which the agent answers DNS queries."),
    FIXED("alt_domain", config.alt_domain,
          "Additional domain in which the agent answers DNS queries."),

    FIXED("bind_addr", addresses.bind,
          "Address to listen on for traffic from other agents. May be a "
          "go-sockaddr template."),
    FIXED("client_addr", addresses.client,
          "Space-separated addresses to listen on for HTTP, HTTPS, DNS and "
          "gRPC. 0.0.0.0 also listens on IPv6."),
    FIXED("advertise_addr", addresses.advertise,
          "Address at which other agents in the datacenter reach this one. "
          "Defaults to bind_addr or, if that is 0.0.0.0, to the host's private "
          "IP address."),
    FIXED("advertise_addr_ipv4", addresses.advertise_ipv4,
          "IPv4 address that a dual-stack node advertises in addition to "
          "advertise_addr."),
    FIXED("advertise_addr_ipv6", addresses.advertise_ipv6,
          "IPv6 address that a dual-stack node advertises in addition to "
          "advertise_addr."),
    FIXED(
        "advertise_addr_wan", addresses.advertise_wan,
        "Address advertised to other datacenters. Defaults to advertise_addr."),
    FIXED("advertise_addr_wan_ipv4", addresses.advertise_wan_ipv4,
          "IPv4 address advertised to other datacenters."),
    FIXED("advertise_addr_wan_ipv6", addresses.advertise_wan_ipv6,
          "IPv6 address advertised to other datacenters."),
    FIXED("advertise_ports.serf_lan", config.advertise_ports.serf_lan,
          "LAN gossip port (UDP and TCP) at advertise_addr, if it is mapped. 0 "
          "means ports.serf_lan."),
    FIXED("advertise_ports.server", config.advertise_ports.server,
          "Server RPC port at advertise_addr, if it is mapped. 0 means "
          "ports.server."),
    FIXED("advertise_ports_wan.server", config.advertise_ports_wan.server,
          "Server RPC port at advertise_addr_wan. 0 means "
          "advertise_ports.server."),
    FIXED("advertise_ports.serf_wan", config.advertise_ports.serf_wan,
          "WAN gossip port (UDP and TCP) at advertise_addr, if it is mapped. 0 "
          "means ports.serf_wan."),
    FIXED("advertise_ports_wan.serf_wan", config.advertise_ports_wan.serf_wan,
          "WAN gossip port (UDP and TCP) at advertise_addr_wan. 0 means "
          "advertise_ports.serf_wan."),
    FIXED("advertise_ports.grpc_tls", config.advertise_ports.grpc_tls,
          "Cluster peering port at advertise_addr, if it is mapped. 0 means "
          "ports.grpc_tls."),
    FIXED("advertise_ports_wan.grpc_tls", config.advertise_ports_wan.grpc_tls,
          "Cluster peering port at advertise_addr_wan. 0 means "
          "advertise_ports.grpc_tls."),
    FIXED("tagged_addresses", tagged_addresses,
          "Additional addresses that are stored with the node in the catalog, "
          "by tag."),
    FIXED("serf_lan", addresses.serf_lan,
          "Address to listen on for LAN gossip. Defaults to bind_addr."),
    FIXED("serf_wan", addresses.serf_wan,
          "Address to listen on for WAN gossip. Defaults to bind_addr."),
    FIXED("addresses.dns", addresses.dns,
          "Addresses to listen on for DNS. Overrides client_addr."),
    FIXED("addresses.http", addresses.http,
          "Addresses or unix:// sockets to listen on for HTTP. Overrides "
          "client_addr."),
    FIXED("addresses.https", addresses.https,
          "Addresses to listen on for HTTPS. Overrides client_addr."),
    FIXED("addresses.grpc_tls", addresses.grpc_tls,
          "Addresses to listen on for gRPC over TLS. Overrides client_addr."),
    FIXED("addresses.grpc", addresses.grpc,
          "Addresses or unix:// sockets to listen on for gRPC. Overrides "
          "client_addr."),
    FIXED("serf_lan_allowed_cidrs", config.serf_lan_allowed_cidrs,
          "Networks (CIDR) whose agents may join the LAN gossip pool. If "
          "empty, all are allowed."),
    FIXED("serf_wan_allowed_cidrs", config.serf_wan_allowed_cidrs,
          "Networks (CIDR) whose servers may join the WAN gossip pool. If "
          "empty, all are allowed."),
    FIXED("translate_wan_addrs", config.translate_wan_addresses,
          "Returns WAN addresses in DNS and HTTP responses about other "
          "datacenters."),
    FIXED("reconnect_timeout", config.reconnect_timeout,
          "Time after which a failed member is removed from the LAN gossip "
          "pool. 0s means 72h."),
    FIXED("advertise_reconnect_timeout", config.advertise_reconnect_timeout,
          "Time after which the other members remove this client agent once it "
          "has failed. 0s means their reconnect_timeout."),
    FIXED("server_rejoin_age_max", config.server_rejoin_age_max,
          "A server that was stopped for longer than this refuses to start. "
          "The minimum is 6h, and 0s means no limit."),
    FIXED("reconnect_timeout_wan", config.reconnect_timeout_wan,
          "Time after which a failed server is removed from the WAN gossip "
          "pool. 0s means 72h."),

    FIXED("ports.dns", config.ports.dns,
          "Port for DNS (UDP and TCP). -1 disables it."),
    FIXED("ports.http", config.ports.http,
          "Port for the HTTP API. -1 disables it."),
    FIXED("ports.https", config.ports.https,
          "Port for the HTTPS API. -1 disables it."),
    FIXED("ports.expose_min_port", config.ports.expose_min,
          "First port of the range in which sidecar proxies expose health "
          "checks."),
    FIXED("ports.expose_max_port", config.ports.expose_max,
          "Last port of the range in which sidecar proxies expose health "
          "checks."),
    FIXED("ports.grpc_tls", config.ports.grpc_tls,
          "Port for gRPC over TLS, which serves xDS to Envoy and accepts "
          "cluster peers. -1 disables it. If it is unset, a server opens 8503 "
          "for peers once a peering token is generated."),
    FIXED("ports.grpc", config.ports.grpc,
          "Port for plaintext gRPC, which serves xDS to Envoy. -1 disables it. "
          "With -dev, the default is 8502."),
    FIXED("ports.server", config.ports.server,
          "Port on which servers accept RPC and Raft traffic."),
    FIXED("ports.serf_lan", config.ports.serf_lan,
          "Port for LAN gossip (UDP and TCP)."),
    FIXED("ports.serf_wan", config.ports.serf_wan,
          "Port for WAN gossip (UDP and TCP). -1 disables it."),
    FIXED("ports.sidecar_min_port", config.ports.sidecar_min,
          "First port of the range assigned to sidecar proxies that specify no "
          "port."),
    FIXED("ports.sidecar_max_port", config.ports.sidecar_max,
          "Last port of the range assigned to sidecar proxies that specify no "
          "port."),

    FIXED("start_join", config.join.start_join,
          "Addresses of agents to join once at startup. The agent exits if it "
          "cannot join any of them."),
    FIXED("start_join_wan", config.join.start_join_wan,
          "Addresses of servers in other datacenters to join once at startup."),
    FIXED("retry_join", config.join.retry_join,
          "Addresses of agents to join at startup. The agent retries until a "
          "join succeeds. Accepts cloud auto-join entries."),
    FIXED("retry_join_wan", config.join.retry_join_wan,
          "Addresses of servers in other datacenters to join at startup. The "
          "server retries until a join succeeds. Accepts cloud auto-join "
          "entries."),
    FIXED("retry_interval", config.join.retry_interval,
          "Maximum delay between retry_join attempts. The delay starts at "
          "100ms and doubles."),
    FIXED("retry_interval_wan", config.join.retry_interval_wan,
          "Maximum delay between retry_join_wan attempts."),
    FIXED("primary_gateways", config.join.primary_gateways,
          "Addresses of the primary datacenter's mesh gateways, which a "
          "secondary's servers use when no other gateway works. The default "
          "port is 8443. Accepts cloud auto-join entries."),
    FIXED("primary_gateways_interval", config.join.primary_gateways_interval,
          "Time between cloud auto-join lookups for primary_gateways, from 1s "
          "to 24h."),
    FIXED("retry_max", config.join.retry_max,
          "Number of times to retry retry_join before the agent exits. 0 means "
          "no limit."),
    FIXED("retry_max_wan", config.join.retry_max_wan,
          "Number of times to retry retry_join_wan before the agent exits. 0 "
          "means no limit."),
    FIXED(
        "rejoin_after_leave", config.join.rejoin_after_leave,
        "Rejoins the cluster at startup even if the agent left it gracefully."),
    FIXED("leave_on_terminate", leave_on_terminate,
          "Leaves the cluster gracefully on SIGTERM. Defaults to true on "
          "clients that are not enrolled, and otherwise to false."),
    FIXED("skip_leave_on_interrupt", skip_leave_on_interrupt,
          "Exits on SIGINT without leaving the cluster. Defaults to true on "
          "servers and false on clients."),
    FIXED("node_transport", config.node_transport,
          "Transport for RPC between agents: \"link\", or \"basp\" (the "
          "protocol of the C++ Actor Framework, without TLS)."),

    FIXED("performance.busy_polling", config.performance.busy_polling,
          "Whether a busy thread polls for up to 0.3ms before it sleeps, which "
          "lowers latency and costs CPU time. By default it does if there are "
          "several cores and no CPU quota."),
    FIXED("performance.enable_xds_load_balancing",
          config.performance.enable_xds_load_balancing,
          "Limits a server to its share of the proxies without an agent. "
          "Disable it behind a load balancer."),
    FIXED("performance.event_loops", config.performance.event_loops,
          "Number of threads that serve clients, from 1 to 4. 0 means one per "
          "usable core, up to 4."),
    FIXED("performance.leave_drain_time", config.performance.leave_drain_time,
          "Time for which a server continues to serve requests after it has "
          "left the cluster."),
    FIXED("performance.raft_multiplier", config.performance.raft_multiplier,
          "Scales the Raft election timeout, which is 40ms times this value "
          "and at least 200ms. Must be between 1 and 10."),
    FIXED("performance.rpc_hold_timeout", config.performance.rpc_hold_timeout,
          "Maximum time for which a request waits for a leader to be elected."),
    FIXED("gossip_lan.gossip_nodes", config.gossip_lan.gossip_nodes,
          "Number of members to which each round of LAN gossip is sent."),
    FIXED("gossip_lan.gossip_interval", config.gossip_lan.gossip_interval,
          "Time between rounds of LAN gossip."),
    FIXED("gossip_lan.probe_interval", config.gossip_lan.probe_interval,
          "Time between failure detection probes in the LAN pool."),
    FIXED("gossip_lan.probe_timeout", config.gossip_lan.probe_timeout,
          "Time to wait for the response to a probe in the LAN pool."),
    FIXED("gossip_lan.suspicion_mult", config.gossip_lan.suspicion_mult,
          "Multiplier for the time before a suspected LAN member is declared "
          "failed."),
    FIXED("gossip_lan.retransmit_mult", config.gossip_lan.retransmit_mult,
          "Multiplier for the number of times that a LAN gossip message is "
          "retransmitted."),
    FIXED("gossip_wan.gossip_nodes", config.gossip_wan.gossip_nodes,
          "Number of servers to which each round of WAN gossip is sent."),
    FIXED("gossip_wan.gossip_interval", config.gossip_wan.gossip_interval,
          "Time between rounds of WAN gossip."),
    FIXED("gossip_wan.probe_interval", config.gossip_wan.probe_interval,
          "Time between failure detection probes in the WAN pool."),
    FIXED("gossip_wan.probe_timeout", config.gossip_wan.probe_timeout,
          "Time to wait for the response to a probe in the WAN pool."),
    FIXED("gossip_wan.suspicion_mult", config.gossip_wan.suspicion_mult,
          "Multiplier for the time before a suspected WAN member is declared "
          "failed."),
    FIXED("gossip_wan.retransmit_mult", config.gossip_wan.retransmit_mult,
          "Multiplier for the number of times that a WAN gossip message is "
          "retransmitted."),
};

} // namespace

std::span<const setting> node_settings() {
  return node_table;
}

} // namespace praetor::actors
