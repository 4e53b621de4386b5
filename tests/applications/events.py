"""What happens to the datacenter. Each event is a column of the table, and
returns when its fault has been repaired."""

from hosts import SERVERS, START_SECONDS, partition
from node import check, until
from programs import patroni

DRAIN_SECONDS = 2
BLIP_SECONDS = 2
WARM_UP_SECONDS = 8
# These outlast Spring's cache of 35 s and Patroni's session of 30 s.
CRASH_SECONDS = OUTAGE_SECONDS = 45
# Long enough for gossip to declare the server failed.
LEADER_DOWN_SECONDS = 15


def deploy(datacenter, trial):
    for address in sorted(datacenter.web.registered):
        datacenter.web.replace(address)
        trial.hold(DRAIN_SECONDS)
        datacenter.web.kill(address)


def crash(datacenter, trial):
    address = min(datacenter.web.registered)
    datacenter.web.kill(address)
    trial.hold(CRASH_SECONDS)
    trial.expect_right(
        "while an instance is down", lambda probe: probe.follows_checks
    )
    datacenter.web.restart(address)


def slow_start(datacenter, trial):
    web = datacenter.web
    with web.probed_rarely():
        for address in sorted(web.registered):
            web.restart_slowly(address, WARM_UP_SECONDS)
            until("the ready instance passes", web.is_published, 3)


def handover(datacenter, trial):
    web = datacenter.web
    address = min(web.registered)
    host = web.processes[address].host

    def put(path, body=None):
        response = datacenter.servers[0].admin("PUT", f"/v1/{path}", body, host)
        return response.ok().json()

    with web.probed_rarely():
        checks = ["serfHealth", f"service:web-{address}"]
        holder = put("session/create", {"Checks": checks})["ID"]
        standby = put("session/create")["ID"]
        check(put(f"kv/web/leader?acquire={holder}"), "the first lock")
        web.kill(address)
        trial.hold(DRAIN_SECONDS)
        check(put(f"kv/web/leader?release={holder}"), "the holder's release")
        check(put(f"kv/web/leader?acquire={standby}"), "the standby's lock")
        put(f"kv/web/leader?release={standby}")
        web.restart(address)


def failover(datacenter, trial):
    primary = patroni.until_replicated(datacenter)
    primary.kill()
    trial.hold(1)  # its children die a moment later
    trial.expect_right("while the former primary is down")
    primary.start()


def restart_agent(agent, binary):
    agent.stop()
    agent.binary = binary
    agent.start(START_SECONDS)


def restarts(datacenter, trial):
    for agent in datacenter.clients:
        restart_agent(agent, trial.binary)
        trial.hold(2)


def leader(datacenter, trial):
    server = datacenter.leader()
    server.kill()
    trial.hold(LEADER_DOWN_SECONDS)
    server.start(START_SECONDS)
    datacenter.until_redundant()


def blip(datacenter, trial):
    with partition(SERVERS):
        trial.hold(BLIP_SECONDS)


def outage(datacenter, trial):
    for server in datacenter.servers:
        server.kill()
    trial.hold(OUTAGE_SECONDS / 2)
    trial.expect_answers("without servers", OUTAGE_SECONDS / 2)
    for server in datacenter.servers:
        server.launch()
    for server in datacenter.servers:
        until("a leader", server.is_ready, START_SECONDS, 0.2)
    datacenter.until_redundant()


def upgrade(datacenter, trial):
    last = datacenter.leader()
    for server in sorted(datacenter.servers, key=lambda one: one is last):
        restart_agent(server, trial.binary)
        trial.hold(3)  # until autopilot's report covers the restart
        datacenter.until_redundant()
    restarts(datacenter, trial)


def until_servers_failed(client, log_offset):
    """Reads the log, because no token can be resolved without servers."""

    def have_failed():
        log = client.log()[log_offset:]
        return all(f"EventMemberFailed: {name}" in log for name in SERVERS)

    until(f"{client.name} has lost the servers", have_failed, START_SECONDS, 1)


def restore(datacenter, trial):
    backup, saved_version = datacenter.home / "backup.snap", datacenter.version
    datacenter.servers[0].as_owner("snapshot", "save", backup).ok()
    # The programs see a write that the restore then loses.
    datacenter.raise_version()
    trial.expect_right("before the servers are lost")
    log_offsets = {client: len(client.log()) for client in datacenter.clients}
    for server in datacenter.servers:
        server.kill()
    # The name of a server cannot be reused while gossip lists it as alive.
    for client, offset in log_offsets.items():
        until_servers_failed(client, offset)
    datacenter.init_server(trial.binary)
    datacenter.servers[0].as_owner("snapshot", "restore", backup).ok()
    datacenter.version = saved_version
    datacenter.join_servers()


EVENTS = {
    event.__name__: event
    for event in (
        deploy,
        crash,
        slow_start,
        handover,
        failover,
        restarts,
        leader,
        blip,
        outage,
        upgrade,
        restore,
    )
}
