#!/usr/bin/env python3
"""`praetor cluster` in the foreground: files, repetition, local administration
and adoption. package_test.py covers systemd."""

import json
import os
import pathlib
import pty
import select
import shutil
import subprocess

from node import (DEADLINE, Node, check, clean_environment, contains, equal,
                  main, run, test, until)
from packages import need


class Host(Node):
    def __init__(self, binary, data_dir, *words, config=None):
        super().__init__(binary, f"-node={data_dir.name}", data_dir=data_dir,
                         config=config)
        self.words = words

    def command(self):
        """Without words, this is a plain agent."""
        program, agent, *flags = super().command()
        words = ["cluster", *self.words, "-foreground"]
        return [program, *(words if self.words else [agent]), *flags]

    def admin(self, command, *arguments, **environment):
        return run(self.binary, *command.split(), f"-data-dir={self.data_dir}",
                   *arguments, **environment)

    def token(self, role):
        token, = self.admin("cluster token create -ttl=1d",
                            f"-role={role}").ok().out.splitlines()
        return token

    def refuses(self, reason, *words):
        usual, self.words = self.words, words
        fails(run(*self.command()), reason)
        self.words = usual

    def files(self):
        return {path: path.read_bytes() for path in self.data_dir.rglob("*")
                if path.is_file()}


def fails(result, reason):
    equal(result.code, 1, result.out + result.err)
    contains(result.err, reason)


@test("hosts keep their secrets private, and both commands can be repeated")
def repeat(binary, home):
    previous = os.umask(0)
    try:
        # The path is too long for the address of a socket.
        server = Host(binary, home / ("d" * 120) / "s1", "init").start()
        token = server.token("client")
        (home / "c1").mkdir()
        client = Host(binary, home / "c1", "join", token).start()
    finally:
        os.umask(previous)
    until("a backup", lambda: list(server.data_dir.glob("backups/*.snap")))
    secret = (server.data_dir / "cluster/admin-token").read_text().strip()
    for host in (server, client):
        arguments = pathlib.Path(f"/proc/{host.process.pid}/cmdline")
        public = host.log() + arguments.read_text()
        check(secret not in public and "praetor1_" not in public, public)
        host.kill()
        equal(host.data_dir.stat().st_mode & 0o027, 0)
        equal([path for path in host.data_dir.rglob("*")
               if path.stat().st_mode & 0o077], [])
    server.start()
    server.admin("cluster token revoke", token).ok()
    listed, = json.loads(server.admin("cluster token list -format=json").out)
    equal((listed["Status"], listed["Uses"]), ("revoked", 1))
    client.refuses("enrolled as the client", "init")
    client.refuses("cannot change", "join", server.token("server"))
    # A token that the host has not used, with the hash of a retired CA.
    client.words = ("join", server.token("client"))
    client.start()
    rotated = server.admin("cluster rotate-ca -format=json").ok()
    check(json.loads(rotated.out)["Done"], rotated.out)
    client.restart().kill()
    client.words = ("join", f"-token-file={home}/deleted")
    client.start()
    contains(server.admin("cluster status").ok().out, "c1")


@test("in the foreground, init prints no token even on a terminal")
def terminal(binary, home):
    server = Host(binary, home / "s1", "init")
    screen, device = pty.openpty()
    server.process = subprocess.Popen(server.command(), stdout=device,
                                      env=clean_environment())
    text = ""
    while "-expires-ttl=24h" not in text:
        check(select.select([screen], [], [], DEADLINE)[0], text)
        text += os.read(screen, 65536).decode()
    check("praetor cluster join" not in text, text)
    until("a leader", server.is_ready)
    server.http("GET", "/ui/").ok()
    for_server = server.token("server")
    second = Host(binary, home / "s2", "join")
    second.environment["PRAETOR_JOIN_TOKEN"] = for_server
    second.start()
    until("a follower is administered",
          lambda: second.admin("kv put", "a", "b").code == 0)


@test("only an unused cluster is set aside, and only by a successful command")
def existing_data(binary, home):
    server = Host(binary, home / "s1", "init").start()
    token, revoked = server.token("client"), server.token("client")
    server.admin("cluster token revoke", revoked).ok()
    used, unused = (Host(binary, home / name) for name in ("used", "unused"))
    for host in (used, unused):
        host.define("alone", {"server": True, "bootstrap": True})
        host.start().define("alone", {})
    used.put("/v1/kv/precious", "data")
    unused.refuses("in use", "init")
    used.kill()
    unused.kill()
    before = used.files(), unused.files()
    used.refuses("1 key", "init")
    used.refuses("1 key", "join", token)
    unused.refuses("revoked", "join", revoked)
    unused.refuses("truncated", "join", token[:-5])
    unused.refuses("for a client", "join", "-server", token)
    for flag in ("-bootstrap", "-bootstrap-expect=3"):
        unused.refuses("bootstrap", "join", flag, server.token("server"))
    check(used.files() == before[0], "the used cluster changed")
    check(unused.files().items() >= before[1].items(), "files are missing")
    unused.words = ("init",)
    unused.start().kill()
    check((unused.data_dir / "unused-cluster/raft").is_dir(), "not set aside")
    unused.refuses("different cluster", "join", server.token("server"))


@test("the local credential serves only its owner and its server, also after "
      "a restore")
def local_administration(binary, home):
    need("setpriv")
    old = Host(binary, home / "old", "init").start()
    new = Host(binary, home / "new", "init", config={
        "http_config": {"allow_write_http_from": ["127.0.0.1/32"]}}).start()
    for host in (old, new):
        host.token("client")
    old.admin("kv put", "a", "b", CONSUL_HTTP_ADDR=f"{new.address}:8500",
              CONSUL_HTTP_TOKEN="stale").ok()
    fails(old.admin("kv put -token=", "a", "c"), "Permission denied")
    own, other = (f"-http-addr={host.address}:8500" for host in (old, new))
    fails(old.admin("members", other), "not an address of that server")
    default = {"PRAETOR_DATA_DIR": str(old.data_dir)}
    run(binary, "acl", "token", "list", own, **default).ok()
    # With the credential, the other cluster would answer "ACL not found".
    fails(run(binary, "acl", "token", "list", other, **default),
          "Permission denied")
    contains(old.admin("doctor").out, "quorum")
    for directory in (home, old.data_dir):
        directory.chmod(0o755)
    fails(run("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups",
              shutil.copy(binary, home), "members",
              f"-data-dir={old.data_dir}"), "permission denied")
    secret = old.data_dir / "cluster/admin-token"
    secret.rename(home / "secret")
    secret.symlink_to(home / "secret")
    fails(old.admin("members"), "symbolic link")
    (home / "secret").replace(secret)
    old.admin("snapshot save", f"{home}/snap").ok()
    old.kill()
    fails(old.admin("members"), "no server")
    new.admin("snapshot restore", f"{home}/snap").ok()
    equal(new.admin("kv get", "a").ok().out, "b\n")
    equal(new.restart().admin("kv get", "a").ok().out, "b\n")


def start_by_hand(binary, home):
    for words in ("ca create", "cert create -server", "cert create -client"):
        run("env", "-C", home, binary, "tls", *words.split()).ok()
    key = run(binary, "keygen").out.strip()
    hosts = [Host(binary, home / name) for name in ("s1", "s2", "s3", "c1")]
    for host in hosts:
        is_server = host is not hosts[-1]
        stem = f"{home}/dc1-{'server' if is_server else 'client'}-consul-0"
        host.define("keys", {
            "encrypt": key, "ca_file": f"{home}/consul-agent-ca.pem",
            "cert_file": f"{stem}.pem", "key_file": f"{stem}-key.pem"})
        host.define("settings", {
            "server": is_server, "bootstrap_expect": 3 if is_server else 0,
            "retry_join": [one.address for one in hosts[:3]],
            "retry_interval": "200ms", "verify_incoming": True,
            "verify_outgoing": True, "verify_server_hostname": True,
            "tls": {"internal_rpc": {"verify_incoming": is_server}},
            "acl": {"enabled": True, "default_policy": "deny", "tokens": {
                "initial_management": "root", "agent": "root"}}})
        host.launch()
    until("a leader", lambda: all(host.is_ready() for host in hosts))
    return hosts


@test("a cluster with its own CA is adopted host by host")
def adoption(binary, home):
    hosts = start_by_hand(binary, home)

    def cli(host, line, *arguments):
        return host.cli(*line.split(), "-token=root", *arguments)

    def can_write(host):
        return cli(host, "kv put", host.data_dir.name, "x").code == 0

    until("writes", lambda: all(map(can_write, hosts)))
    fails(cli(hosts[0], "cluster token create -role=client"), "adopt")
    for _ in range(2):
        cli(hosts[-1], "cluster adopt", f"-ca={home}/consul-agent-ca.pem",
            f"-key={home}/consul-agent-ca-key.pem").ok()
    for host, role in zip(hosts, ["server"] * 3 + ["client"], strict=True):
        created = cli(host, f"cluster token create -format=json -role={role}")
        node_id = (host.data_dir / "node-id").read_text()
        host.stop()
        host.words = ("join", json.loads(created.ok().out)["Token"])
        host.launch()
        check(all(can_write(other) for other in hosts if other is not host),
              "a write failed")
        until("the host is back", lambda host=host: host.is_ready()
              and can_write(host))
        equal((host.data_dir / "node-id").read_text(), node_id)
    for host in hosts:
        host.define("keys", {})
        host.kill()
        host.launch()
    until("writes without the files", lambda: all(
        host.is_ready() and can_write(host) for host in hosts))
    hosts[0].admin("cluster set-config -certificate-ttl=1h").ok()
    status = json.loads(hosts[1].admin("cluster status -format=json").out)
    equal((len(status["Hosts"]), status["CertificateTTL"]), (4, "1h0m0s"))


if __name__ == "__main__":
    main()
