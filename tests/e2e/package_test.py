#!/usr/bin/env python3
"""The Debian package: a machine installs it as the manual describes, upgrades
it and removes it. Meson installs the same tree."""

import functools
import re
import shutil

from machine import Machine, System, main_pid
from markdown_page import Page
from moving_host import ConsulHost, check_whole_move
from node import check, contains, equal, main, run, test, until
from packages import (check_manual, keep_until_exit, need, pack, PACK_SECONDS,
                      SOURCES)


@functools.cache
def system(binary):
    """A bare Debian beside which the package lies."""
    package = pack("deb", binary)
    return System([package, newer(package), *package.parent.glob("*_all.deb")],
                  [f"/root/build/{package.name}", "systemd-resolved"])


def newer(package):
    """The same package under a higher version."""
    tree = keep_until_exit("praetor-newer-")
    run("dpkg-deb", "--raw-extract", str(package), str(tree)).ok()
    control = tree / "DEBIAN" / "control"
    control.write_text(control.read_text().replace("\nVersion: ",
                                                   "\nVersion: 99."))
    made = package.parent / "newer.deb"
    run("dpkg-deb", "-Znone", "--build", str(tree), str(made)).ok()
    return made


def documented_commands(name="install.md"):
    """The commands of the first example on a page of the manual."""
    page = Page(SOURCES / "docs" / name)
    return page.commands(page.blocks[0])


def install(machine, commands=None):
    machine.run("echo 'APT::Get::Assume-Yes yes;' >/etc/apt/apt.conf.d/yes")
    for command in commands or documented_commands()[1:]:
        got = machine.run(command.text).ok()
        if command.expected:
            equal(got.out.splitlines(), command.expected, command.text)


def check_early_probes(machine):
    """The sandboxed agent sees the listener of another user come and go."""
    machine.run("""curl -f -X PUT 127.0.0.1:8500/v1/agent/check/register -d '{
        "Name": "early", "TCP": "127.0.0.2:8500", "Interval": "1000h"}'""").ok()
    start = ("systemd-run --unit=listener praetor agent -dev "
             "-bind=127.0.0.2 -client=127.0.0.2")
    for command, status in ((start, "passing"),
                            ("systemctl stop listener", "critical")):
        machine.run(command).ok()
        read = f"curl 127.0.0.1:8500/v1/health/state/{status}"
        until(status, lambda read=read: '"early"' in machine.run(read).out)


@test("the manual leads from the package to a service that is found by name")
def newcomer(binary):
    equal(documented_commands()[0].text, "scripts/package deb",
          "the first command")
    with Machine(system(binary)) as machine:
        install(machine)
        equal(machine.run("systemctl show -P User praetor").out, "praetor\n",
              "the user of the service")
        machine.run("systemd-analyze verify praetor.service").ok()
        machine.run("praetor validate /etc/praetor.d").ok()
        check_early_probes(machine)


@test("an upgrade keeps the data, and a purge leaves nothing")
def life(binary):
    with Machine(system(binary)) as machine:
        install(machine)
        machine.run("praetor kv put color blue").ok()
        first = main_pid(machine)
        machine.run("apt install ./build/newer.deb").ok()
        check(main_pid(machine) != first,
              "the new version does not run")
        until("the key is there", lambda: machine.run(
            "praetor kv get color").out == "blue\n")
        machine.run("apt install ./build/praetor-consul_*.deb").ok()
        contains(machine.run("consul version").ok().out, "Consul v")
        machine.run("apt purge praetor").ok()
        equal(machine.run("find / -xdev -name '*praetor*' -not -path '/root/*'")
              .out, "", "what a purge leaves")
        equal(machine.run("systemctl --failed --plain --no-legend").out, "",
              "failed units")


@test("a server joins on its first start, and a purge preserves its backups")
def first_start(binary):
    with Machine(system(binary)) as machine:
        machine.run("""echo 'data_dir = "/var/lib/praetor"
            server = true
            bootstrap_expect = 2
            bind_addr = "127.0.0.1"
            retry_join = ["127.0.0.2"]
            retry_interval = "1s"
            snapshot { path = "/var/backups/praetor" }' >my-cluster.hcl""").ok()
        commands = documented_commands("reference/platforms.md")
        install(machine, commands[:1])
        equal(machine.run("ls -A /var/lib/praetor").ok().out, "", "the data")
        equal(machine.run("systemctl is-enabled praetor").out, "disabled\n")
        machine.run("systemd-run praetor agent -server -bootstrap-expect=2 "
                    "-node=peer -bind=127.0.0.2 -client=127.0.0.2 "
                    "-data-dir=/root/peer").ok()
        install(machine, commands[1:])
        until("both servers vote", lambda: machine.run(
            "praetor operator raft list-peers").out.count("true") == 2)

        def has_backup():
            # Only the leader saves backups.
            machine.run("curl -s 127.0.0.1:8500/v1/status/leader | grep -F .2: "
                        "&& praetor operator raft transfer-leader")
            return machine.run("ls /var/backups/praetor/*.snap").code == 0

        until("a backup", has_backup)
        machine.run("cp -a /var/backups/praetor /var/lib/praetor/backups").ok()
        contains(machine.run("apt purge praetor").ok().out, "not deleted")
        machine.run("ls /var/backups/praetor/*.snap "
                    "/var/lib/praetor/backups/*.snap").ok()
        equal(machine.run("ls -A /var/lib/praetor").out, "backups\n")


def init_under_systemd(machine):
    machine.run("praetor kv put color blue").ok()
    pid = main_pid(machine)
    contains(machine.run("praetor cluster init").err, "1 key")
    equal(main_pid(machine), pid, "the agent after a refusal")
    machine.run("praetor kv delete color").ok()
    screen = machine.run("umask 0; script -qec 'praetor cluster init -node=s1' "
                         "/dev/null").ok().out
    contains(screen, "s1 is now a server of datacenter dc1, at 10.9.9.2.")
    equal(len(re.findall("cluster join praetor1_", screen)), 2, screen)
    pid = main_pid(machine)
    logged = machine.run("praetor cluster init && journalctl").ok().out
    check("praetor1_" not in logged, logged)
    equal(main_pid(machine), pid, "the agent after a repetition")
    machine.run("praetor kv put color red").ok()
    machine.run("runuser -u praetor -- praetor kv get color").ok()
    contains(machine.run("runuser -u nobody -- praetor kv put color x").err,
             "Permission denied")
    until("a backup", lambda: machine.run(
        "ls /var/backups/praetor/*.snap").code == 0)
    equal(machine.run("find /var/lib/praetor/* /var/backups/praetor/* "
                      "-perm /077 -o ! -user praetor").out, "")


def join_under_systemd(machine, role):
    token = "praetor cluster token {} -data-dir=/root/peer".format
    machine.run(f"{token('create')} -role={role} >good && "
                f"{token('create')} -role={role} >bad && "
                f"{token('revoke')} @bad").ok()
    bad, cause = (("@bad", "revoked") if role == "client"
                  else ("$(head -c 50 good)", "truncated"))
    contains(machine.run(f"praetor cluster join {bad}").err, cause)
    check(machine.run("systemctl start praetor").code != 0,
          "the loopback server runs after a failed join")
    join = f"praetor cluster join $(cat good) -node={role} -bind=127.0.0.1"
    machine.run("systemctl kill -s STOP peer").ok()
    machine.run(f"systemd-run -u join-{role} {join}").ok()
    until("the command waits for the server", lambda: machine.run(
        "test -d /var/lib/praetor/unused-cluster/raft").code == 0)
    machine.run(f"systemctl kill -s KILL join-{role}; "
                "systemctl kill -s CONT peer")
    check(machine.run("systemctl start praetor").code != 0,
          "the unit started without an identity")
    contains(machine.run(join).ok().out, f"is now a {role}")
    machine.run(f"{token('revoke')} @good && systemctl stop praetor").ok()
    contains(machine.run(join).ok().out, f"is already a {role}")
    machine.run("systemctl is-enabled praetor").ok()
    if role == "client":
        # The agent cannot start, because the peer has that address.
        contains(machine.run(f"{join} -client=127.0.0.2").err,
                 "previous settings")
        until("the previous agent", lambda: "peer" in machine.run(
            "praetor members").out)
        for restarts in True, False:  # only the first token has a new address
            show_pid = "systemctl show -p MainPID praetor"
            before = machine.run(show_pid).out
            machine.run(f"{token('create')} -role=client -address=127.0.0.2 "
                        f">good && {join}").ok()
            equal(machine.run(show_pid).out != before, restarts, "a restart")
        machine.run("praetor cluster revoke -data-dir=/root/peer client && "
                    f"{token('create')} -role=client >good").ok()
        contains(machine.run(join).err, "this host was revoked")


@test("cluster init and cluster join configure and start the unit")
def secure_cluster(binary):
    with Machine(system(binary)) as machine:
        install(machine)
        init_under_systemd(machine)
        machine.run("systemd-run -u peer praetor cluster init -foreground "
                    "-node=peer -bind=127.0.0.2 -client=127.0.0.2 "
                    "-data-dir=/root/peer").ok()
        machine.run("cd /etc/systemd/system && mkdir praetor.service.d && "
                    "groupadd -g 4242 agents && usermod -aG praetor praetor && "
                    "printf '[Service]\\nUser=%s\\nGroup=4242\\n' "
                    "$(id -u praetor) >praetor.service.d/numbers.conf && "
                    "systemctl daemon-reload").ok()
        for role in ("client", "server"):
            machine.run("systemctl stop praetor && rm -r /var/lib/praetor/* "
                        "/etc/praetor.d/zz-cluster.json && "
                        "systemctl start praetor").ok()
            join_under_systemd(machine, role)
        equal(machine.run("stat -c %g /etc/praetor.d/zz-cluster.json").out,
              "4242\n", "the group of the settings")
        machine.run("apt install ./build/newer.deb").ok()
        until("a write after an upgrade", lambda: machine.run(
            "praetor kv put color green").code == 0)


@test("a script's join lets the boot go on, and a unit keeps trying")
def boot(binary):
    with Machine(system(binary)) as machine:
        machine.run("apt-get install -y ./build/praetor_*.deb && "
                    "praetor cluster token generate -servers=1 "
                    "-address=127.0.0.2").ok()
        join = "PRAETOR_JOIN_TOKEN=$(cat client.token) praetor cluster join"
        mistake = machine.run(f"{join} -bind=nowhere")
        equal(mistake.code, 1)
        contains(mistake.err, "bind_addr")
        contains(machine.run(f"{join} -node=web").ok().err, "keeps trying")
        shown = machine.run("systemctl show praetor-join; ls -l /run/*.token")
        check("praetor1_" not in shown.out, "others can read the token")
        contains(shown.out, "-rw-------")
        machine.run("systemd-run praetor cluster join -foreground -node=peer "
                    "-token-file=/root/server.token -bind=127.0.0.2 "
                    "-client=127.0.0.2 -data-dir=/root/peer").ok()
        until("the join", lambda: "web is now a client" in machine.run(
            "journalctl -u praetor-join").out, 60)
        until("no token", lambda: machine.run("ls /run/*.token").code != 0)
        machine.run(f"{join} -node=web").ok()
        machine.run("systemctl is-active praetor").ok()


@test("a machine with global DNS servers keeps them, and is told")
def global_servers(binary):
    with Machine(system(binary)) as machine:
        machine.run("mkdir /etc/systemd/resolved.conf.d && printf '[Resolve]\\n"
                    "DNS=192.0.2.53\\n' >/etc/systemd/resolved.conf.d/own.conf")
        told = machine.run("apt-get install -y systemd-resolved && "
                           "apt-get install -y ./build/praetor_*.deb").ok()
        contains(told.out, "dns.md")
        machine.run("systemctl restart systemd-resolved")
        equal(machine.run("resolvectl dns").out.splitlines()[0],
              "Global: 192.0.2.53", "servers")


@test("systemd before 246 gets a notice instead of the DNS setting")
def old_systemd(binary):
    # The system has a newer systemd, so only the reported version is old.
    wrapper = ('#!/bin/sh\n[ "$1" = --version ] || exec /bin/systemctl "$@"\n'
               'echo "systemd 245 (245.4-4ubuntu3)"')
    settings = "resolvectl dns && resolvectl domain"
    with Machine(system(binary)) as machine:
        machine.run("apt-get install -y systemd-resolved && "
                    "apt-get install -y ./build/praetor_*.deb && "
                    "systemctl enable --now praetor").ok()
        contains(machine.run(settings).ok().out, "~consul")
        machine.run(f"echo '{wrapper}' >/usr/sbin/systemctl && "
                    "chmod +x /usr/sbin/systemctl").ok()
        upgrade = machine.run("apt-get install -y ./build/newer.deb").ok()
        contains(upgrade.out, "older than version 246")
        equal(re.findall("consul|8600", machine.run(settings).ok().out), [])
        machine.run("systemctl is-active praetor && apt-get purge -y praetor "
                    "&& ! ls /etc/systemd/resolved.conf.d/praetor.conf").ok()


@test("lintian and shellcheck find no errors")
def linters(binary):
    need("lintian", "shellcheck")
    folder = pack("deb", binary).parent
    found = run("lintian", "--allow-root", "--fail-on", "error",
                *map(str, folder.glob("praetor*.deb")), seconds=PACK_SECONDS)
    equal(found.code, 0, found.out + found.err)
    scripts = [path for where in ("scripts", "scripts/packaging/debian", ".ci")
               for path in (SOURCES / where).iterdir()
               if path.is_file() and b"sh" in path.read_bytes()
               .partition(b"\n")[0].partition(b"#!")[2]]
    check(len(scripts) > 5, f"few scripts: {scripts}")
    found = run("shellcheck", *map(str, scripts))
    equal(found.code, 0, found.out)


@test("the package contains the whole manual, uncompressed")
def manual(binary, home):
    need("dpkg-deb")
    run("dpkg-deb", "-x", str(pack("deb", binary)), str(home)).ok()
    check_manual(home / "usr")


@test("debug symbols of the program are in a package of their own")
def debug_symbols(binary, home):
    need("dpkg-deb", "readelf")
    symbols, = pack("deb", binary).parent.glob("praetor-dbgsym_*.deb")
    run("dpkg-deb", "-x", str(symbols), str(home)).ok()
    found, = home.rglob("*.debug")
    contains(run("readelf", "-n", binary).ok().out,
             f"Build ID: {found.parent.name}{found.stem}")
    contains(run("readelf", "-sW", str(found)).ok().out, "run_agent")


@test("meson installs the same tree from a clone of a local URL")
def clone(binary, home):
    need("dpkg-deb", "git", "meson")
    run("git", "clone", "-q", "--depth=1", f"file://{SOURCES}",
        str(home / "clone"), seconds=PACK_SECONDS).ok()
    run("meson", "setup", str(home / "build"), str(home / "clone"),
        "--prefix=/usr", seconds=PACK_SECONDS).ok()
    shutil.copy(binary, home / "build" / "actors" / "praetor")
    run("meson", "install", "-C", str(home / "build"), "--no-rebuild",
        DESTDIR=str(home / "tree"), seconds=PACK_SECONDS).ok()

    def names(root):
        # Debian compresses documents, and has folders of its own for some.
        return {path.name.removesuffix(".gz") for path in root.rglob("*")
                if path.is_file()}

    run("dpkg-deb", "-x", str(pack("deb", binary)), str(home / "package")).ok()
    equal(names(home / "package") - names(home / "tree"), {"changelog"},
          "what the package alone has")
    equal(names(home / "tree") - names(home / "package"), set(),
          "what the tree alone has")


# The last test, because it changes the system and isolates the network.
@test("a Consul host moves and returns, through mistakes and power failures")
def consul_host(binary, home):
    with ConsulHost(system(binary), binary, home) as host:
        check_whole_move(host)


if __name__ == "__main__":
    main()
