"""A machine that runs Consul under systemd, for the test of `migrate host`."""

import json
import os
import pathlib
import shutil
import signal

from machine import Machine
from migrating import AS_ADMIN, GOSSIP_KEY, SLOW, Migration, healthy_nodes
from node import contains, equal, run, until

CONSUL_UNIT = """
[Service]
User=consul
Environment=FLAGS=-config-dir=/etc/consul.d MARK=/opt/checked
ExecStart=/usr/local/bin/consul agent $FLAGS -node=web1
[Install]
WantedBy=multi-user.target
"""
APPLICATION_UNIT = """
[Unit]
Requires=consul.service
After=consul.service
[Service]
ExecStart=sleep infinity
[Install]
WantedBy=multi-user.target
"""
# Needs Consul's environment and sandbox, and can fail under one agent alone.
WEB_CHECK = 'touch "$MARK" && test ! -e "/opt/break-$(cat /proc/$PPID/comm)"'
# As in docs/migrate.md.
MOVE_RULES = """
operator = "read"
node_prefix "" { policy = "read" }
service_prefix "" { policy = "read" }
session_prefix "" { policy = "read" }
"""
MOVE = "praetor migrate host -token-file=move.token"
PKI = "/etc/consul.d/pki"


def tls_settings(directory, role):
    return {"ca_file": f"{directory}/consul-agent-ca.pem",
            "cert_file": f"{directory}/dc1-{role}-consul-0.pem",
            "key_file": f"{directory}/dc1-{role}-consul-0-key.pem",
            "verify_incoming_rpc": True, "verify_outgoing": True,
            "verify_server_hostname": True}


class ConsulHost(Machine):
    """It shares the test's network namespace, and writes to `system`."""

    isolation = ()

    def __init__(self, system, binary, home):
        self.root = system.root
        pki = self.root / PKI[1:]
        for directory in pki, pki / "foreign":
            directory.mkdir(parents=True)
            for words in ("ca create", "cert create -server",
                          "cert create -client"):
                run("env", "-C", str(directory), binary, "tls",
                    *words.split()).ok()
        self.migration = migration = Migration(
            binary, home, config=tls_settings(pki, "server"))
        shutil.copy(migration.consul_binary, self.root / "usr/local/bin/consul")
        token = migration.host_token
        self.write("etc/consul.d/host.json", json.dumps({
            **migration.settings(agent=token, default=token),
            **tls_settings(PKI, "client"), "data_dir": "/opt/consul",
            "bind_addr": "127.0.0.1", "enable_local_script_checks": True,
            "start_join": [migration.consul.address], "ports": {"grpc": 8502},
            "service": {"name": "web", "port": 80, "check": {
                "args": ["sh", "-c", WEB_CHECK], "interval": "1s"}}}))
        self.write("root/move.token",
                   migration.create_token("move", MOVE_RULES))
        self.write("etc/systemd/system/consul.service", CONSUL_UNIT)
        self.write("etc/systemd/system/app.service", APPLICATION_UNIT)
        super().__init__(self)
        self.run("useradd -r consul && chown -R consul /opt /etc/consul.d && "
                 "systemctl enable --now consul app && "
                 "apt-get install -y ./build/praetor_*.deb").ok()

    def add_link(self):
        pass

    def write(self, path, text):
        (self.root / path).write_text(text)

    def power_cycle(self, agent):
        pid = self.process.pid
        init = pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text()
        os.kill(int(init.split()[0]), signal.SIGKILL)
        self.process.wait()
        self.stop()
        super().__init__(self)
        self.check_runs(agent)

    def check_runs(self, agent):
        for unit in "consul", "praetor", "app":
            equal(self.run(f"systemctl is-active {unit}").out,
                  "active\n" if unit in (agent, "app") else "inactive\n", unit)

    def await_web(self):
        until("web is healthy", lambda: "serfHealth" in self.run(
            "curl '127.0.0.1:8500/v1/health/service/web?passing'").out, SLOW)

    def move(self, flags, code, text=""):
        output = self.run(f"{MOVE} {flags} 2>&1")
        equal(output.code, code, output.out)
        contains(output.out, text)
        return output.out


def check_refusals(host):
    foreign = tls_settings(PKI + "/foreign", "client")
    for settings, text in (
            ({"no_such_setting": 1}, "no_such_setting"),
            ({"disable_keyring_file": True, "encrypt": "A" + GOSSIP_KEY[1:]},
             "another gossip key"),
            ({"ca_file": foreign.pop("ca_file")}, "failed   servers"),
            (foreign, "failed   servers"),
            ({"server": True}, "only client agents")):
        host.write("etc/consul.d/wrong.json", json.dumps(settings))
        host.move("", 2, text)
    host.run("rm /etc/consul.d/wrong.json; touch /opt/consul/lock").ok()
    host.move("", 2, "cannot write /opt/consul/lock")
    host.move("-dry-run -skip-check=files", 0)
    host.write("root/envoy", "#!/bin/sh\necho version: a/1.14.4/Clean\n")
    host.write("root/proxy", json.dumps({
        "Name": "gateway", "Kind": "terminating-gateway", "Port": 443}))
    host.run("rm /opt/consul/lock; chmod +x envoy; "
             "curl -f -T proxy 127.0.0.1:8500/v1/agent/service/register").ok()
    host.move("-envoy-binary=./envoy", 2, "Envoy 1.14.4")
    host.run("rm envoy").ok()
    host.move("-join=127.0.0.1:1", 2, "refused")
    host.migration.consul.put("/v1/session/create", headers=AS_ADMIN,
                              body={"Node": "web1", "Name": "Vault Lock"})
    host.move("-strict", 2, "Vault Lock")
    host.move("-dry-run", 0, "last healthy instance of: gateway, web")
    host.run("test ! -e /etc/systemd/system/praetor.service.d").ok()


def check_interruption(host):
    """The command dies once it has selected praetor, where "web" fails."""
    host.write("root/systemctl", '#!/bin/sh\ncase "$*" in stop*consul*) '
               'kill -9 $PPID;; *) exec /bin/systemctl "$@";; esac\n')
    host.run("touch /opt/break-praetor; chmod +x systemctl").ok()
    contains(host.run(f"PATH=/root:$PATH {MOVE} 2>&1").out, "Stopping consul")
    host.power_cycle("praetor")
    host.move("-timeout=1s", 3, "returned to Consul")
    host.run("rm /opt/break-praetor").ok()
    host.check_runs("consul")


def check_moves(host):
    migration = host.migration
    application = host.run("systemctl show -P MainPID app").out
    host.move("", 0, "now runs praetor")
    host.run("! systemctl show -P ExecStart praetor | grep ' -join='").ok()
    equal(healthy_nodes(migration.consul, "web"), ["web1"])
    equal(host.run("systemctl show -P MainPID app").out, application)
    equal(host.run("systemctl is-enabled consul").out, "disabled\n")
    equal(json.loads(host.move("-format=json", 0))["Changed"], False)
    until("the cut-over", lambda: migration.migrate("cutover").code == 0, SLOW)
    host.run("systemctl enable --now consul").ok()  # as an old playbook would
    host.power_cycle("praetor")
    host.await_web()
    host.move("-back -skip-check=migration", 2, "migrate rollback")
    migration.migrate("rollback").ok()
    host.write("root/role", json.dumps({
        "Name": "role", "ServiceID": "web", "TTL": "1m",
        "TagsWhenPassing": ["primary"]}))
    checks = "127.0.0.1:8500/v1/agent/check"
    host.run(f"curl -f -T role {checks}/register").ok()
    host.move("-back", 2, "remove them from check role")
    host.run(f"curl -f -X PUT {checks}/deregister/role").ok()
    host.move("-back", 0, "now runs Consul")
    host.power_cycle("consul")
    host.move("-back", 0, "already runs Consul")


def check_whole_move(host):
    host.check_runs("consul")
    host.await_web()
    host.move("", 2, "migrate start")
    host.migration.start()
    until("the host is ready",
          lambda: host.run(f"{MOVE} -dry-run").code == 0, SLOW, 0.5)
    check_refusals(host)
    check_interruption(host)
    check_moves(host)
    host.run("apt-get purge -y praetor").ok()
    equal(host.run("find /etc -name '*praetor*'").out, "")
