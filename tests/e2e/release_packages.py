#!/usr/bin/env python3
"""The results of `scripts/package all`, installed as the manual describes.
The binary is the portable build for x86_64; that for aarch64 is beside it.
PRAETOR_PACKAGES may name a directory that already has their packages."""

import functools
import json
import os
import pathlib
import shlex

import builds
from images import extract_image, running
from machine import Machine, System, enter, first_child, main_pid
from markdown_page import Page
from node import Skipped, check, contains, equal, main, run, test, until
from packages import PACK_DATE, PACK_SECONDS, SOURCES, keep_until_exit, need
from release_upgrade import check_enrolled_upgrade

ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}
ELF_MACHINES = {"x86_64": 62, "aarch64": 183}
PEER = "-node=peer -bind=127.0.0.2 -client=127.0.0.2 -data-dir=/tmp/peer"
# The command that installs or upgrades, and the configuration directory. The
# machine runs Debian, so its RPM database does not know glibc.
INSTALLERS = {
    "deb": ("dpkg -i build/praetor_*_amd64.deb", "/etc/praetor.d"),
    "rpm": (
        "rpm --nodeps --reinstall build/praetor-[0-9]*.x86_64.rpm",
        "/etc/praetor.d",
    ),
    "tar": (
        "umask 077 && tar -xzf build/*.tar.gz && "
        "praetor-*/share/praetor/install.sh",
        "/usr/local/etc/praetor.d",
    ),
}
WRITER = """
for i in $(seq 100000); do
  curl -sf -m 5 -X PUT 127.0.0.$((i % 3 + 1)):8500/v1/kv/w/$i | grep -q true &&
    echo w/$i >>/root/acknowledged
done
"""


@functools.cache
def release(binary):
    need("dpkg", "meson")
    if given := os.environ.get("PRAETOR_PACKAGES"):
        return pathlib.Path(given).resolve()
    foreign = pathlib.Path(binary).parents[3] / "aarch64/dist/bin/praetor"
    directory = keep_until_exit("praetor-release-")
    package = SOURCES / "scripts/package"
    run(package, "all", binary, foreign, directory, seconds=1800,
        PRAETOR_PACKAGE_DATE=PACK_DATE).ok()
    return directory


def artifact(binary, pattern):
    (path,) = release(binary).glob(pattern)
    return path


@functools.cache
def system(binary):
    patterns = "praetor_*_amd64.deb", "*.x86_64.rpm", "*-x86_64.tar.gz"
    files = [artifact(binary, one) for one in patterns]
    return System(files, ["rpm"])


def identity(binary):
    about = json.loads(run(binary, "version", "-format=json").ok().out)
    return about["Version"], about["Revision"]


def shell(directory, script):
    command = "env", "-C", directory, "sh", "-ec", script
    return run(*command, seconds=PACK_SECONDS).ok().out


@test("the checksums, the SBOM and the notices cover the whole release")
def described(binary):
    version, commit = identity(binary)
    names = {path.name for path in release(binary).iterdir()}
    verified = shell(release(binary), "sha256sum -c SHA256SUMS")
    equal(verified.count(": OK"), len(names) - 1)
    path = artifact(binary, "*.cdx.json")
    sbom = json.loads(path.read_text())
    equal(sbom["metadata"]["component"]["properties"][0]["value"], commit)
    uses = {one["ref"]: one["dependsOn"] for one in sbom["dependencies"]}
    equal(names - set(uses["praetor"]), {path.name, "NOTICES", "SHA256SUMS"})
    notices = artifact(binary, "NOTICES").read_text()
    for purl in {one for name in uses["praetor"] for one in uses[name]}:
        check(purl in notices, f"no notice for {purl}")
    for name in "openssl", "libc6", "busybox", "upstream=libuv1":
        contains(str(uses[f"praetor-{version}-image-shell-arm64.tar"]), name)
    chart = shell(release(binary), "tar -xOf *.tgz praetor/Chart.yaml")
    for text in f'\nversion: "{version}"', f'appVersion: "{version}"', commit:
        contains(chart, text)


def check_architecture(root, machine):
    files = [one for one in root.rglob("*") if not one.is_symlink()]
    headers = [one.read_bytes()[:20] for one in files if one.is_file()]
    found = {one[18] for one in headers if one.startswith(b"\x7fELF")}
    equal(found, {ELF_MACHINES[machine]}, f"the architectures in {root}")


@test("each package names the commit and runs on its architecture")
def architectures(binary, home):
    need("qemu-aarch64")
    version, commit = identity(binary)
    for machine, name in ARCHITECTURES.items():
        for kind in "image", "image-shell":
            archive = artifact(binary, f"*-{kind}-{name}.tar")
            root, settings = extract_image(archive, home / machine / kind)
            equal(settings["architecture"], name)
            check(commit in settings["config"]["Labels"].values(), "no label")
        deb = artifact(binary, f"praetor_*_{name}.deb")
        rpm = artifact(binary, f"*.{machine}.rpm")
        tar = artifact(binary, f"*-{machine}.tar.gz")
        for script, requirement in (
            (f"dpkg-deb -x {deb} deb; dpkg-deb -f {deb}", "libc6 (>= 2.28)"),
            (
                f"rpm2cpio {rpm} | busybox cpio -id; "
                f"rpm --dbpath {home}/rpm -qpiR {rpm}",
                "glibc >= 2.28",
            ),
            (f"tar -xf {tar}; cat praetor-*/share/praetor/VERSION", version),
        ):
            description = shell(home / machine, script)
            contains(description, commit)
            contains(description, requirement)
        check_architecture(home / machine, machine)
        licenses = shell(home, f"rpm --dbpath {home}/rpm -qpL {rpm}")
        contains(licenses, "NOTICES")
    programs = {one.resolve() for one in home.glob("aarch64/**/bin/praetor")}
    equal(len(programs), 5)
    for program in programs:
        tree = program.parents[1]
        base = tree if tree.name == "root" else root
        printed = run("qemu-aarch64", "-L", base, program, "version").ok().out
        contains(printed, commit)
    for tool in "busybox", "curl", "jq", "setpriv":
        run("qemu-aarch64", "-L", root, root / "bin" / tool, "--help").ok()


def check_readme(container):
    """Runs the example, whose first command has started the agent."""
    need("dig", "curl")
    page = Page(SOURCES / "README.md")
    block = next(one for one in page.blocks if one.language == "console")
    for command in page.commands(block)[1:]:
        words = shlex.split(command.text)
        only = "--all" if words[0] == "praetor" else "--net"

        def matches(words=words, only=only, expected=command.expected):
            printed = enter(container, *words, only=only).out
            return printed.splitlines() == expected

        until(command.text, matches)


def installed(binary, kind):
    machine = Machine(system(binary))
    if kind == "rpm":
        machine.run("apt-get install -y --no-install-recommends rpm").ok()
    machine.run(INSTALLERS[kind][0]).ok()
    return machine


def check_init_and_upgrade(machine, kind):
    install, config = INSTALLERS[kind]
    machine.run("praetor cluster init && praetor kv put color blue").ok()
    backups = "ls /var/backups/praetor/*.snap"
    until("a backup", lambda: machine.run(backups).code == 0)
    machine.run(f"echo '# edited' >>{config}/praetor.hcl").ok()
    files = f"stat -c '%a %G' {config} && cat {config}/*"
    before, pid = machine.run(files).ok().out, main_pid(machine)
    contains(before, "750 praetor")
    machine.run(install).ok()
    equal(machine.run(files).out, before, "the configuration")
    check(main_pid(machine) != pid, "the upgrade did not restart the agent")
    until("the key", lambda: "blue" in machine.run("praetor kv get color").out)
    if kind != "tar":
        contains(machine.run(INSTALLERS["tar"][0]).err, "upgrade or remove it")
    if kind == "rpm":
        machine.run("rpm -e praetor && ! systemctl is-active praetor").ok()
        machine.run(f"ls /var/lib/praetor/raft && {backups}").ok()


def check_readme_and_join(machine, kind):
    if kind == "deb":  # its service has the ports
        machine.run("systemctl stop praetor").ok()
    machine.run("systemd-run -u dev praetor agent -dev").ok()
    check_readme(machine.process)
    machine.run("systemctl stop dev").ok()
    machine.run(f"systemd-run praetor cluster init -foreground {PEER}").ok()
    create = "praetor cluster token create -role=client -data-dir=/tmp/peer"
    token = until("a token", lambda: machine.run(create).out).strip()
    joined = machine.run(f"praetor cluster join {token} -bind=127.0.0.1")
    contains(joined.ok().out, "is now a client")


def check_installation(binary, kind):
    for scenario in check_init_and_upgrade, check_readme_and_join:
        with installed(binary, kind) as machine:
            scenario(machine, kind)


@test("deb: the README's example, init, join and an upgrade work")
def deb_installation(binary):
    check_installation(binary, "deb")


@test("rpm: the README's example, init, join and an upgrade work")
def rpm_installation(binary):
    check_installation(binary, "rpm")


@test("tar: the README's example, init, join and an upgrade work")
def tar_installation(binary):
    check_installation(binary, "tar")


@test("tar: a full disk or a foreign binary stops the installer early")
def tar_guards(binary):
    install = "praetor-*/share/praetor/install.sh"
    with installed(binary, "tar") as machine:
        small = "mount -t tmpfs -o size=1m none /usr/local"
        full = machine.run(f"unshare -m sh -c '{small} && {install}'")
        contains(full.err, "KiB of free space")
        # Byte 18 of an ELF file names the architecture; 0 is none.
        machine.run("dd if=/dev/zero of=$(echo praetor-*/bin/praetor) bs=1 "
                    "seek=18 count=1 conv=notrunc").ok()
        contains(machine.run(install).err, "Exec format error")
        machine.run("praetor version").ok()


def check_image_cluster(root, config):
    command = [*config["Entrypoint"], "cluster"]
    init = [*command, "init", "-foreground", "-bind=127.0.0.1", "-node=first"]
    with running(root, config, {}, init) as server:

        def ask(words):
            words += " -data-dir=/consul/data"
            return enter(server, "/bin/praetor", *words.split()).out.strip()

        token = until("token", lambda: ask("cluster token create -role=client"))
        join = [*command, "join", "-foreground", token, *PEER.split()]
        inside = "nsenter", "--all", f"--target={first_child(server)}"
        with builds.running(*inside, *join, log=root.parent / "join.log"):
            until("the client", lambda: "peer" in ask("catalog nodes"))


@test("images: the README's example, init and join work")
def images(binary, home):
    for kind in "image", "image-shell":
        archive = artifact(binary, f"*-{kind}-amd64.tar")
        root, settings = extract_image(archive, home / kind)
        config = settings["config"]
        command = config["Entrypoint"] + config["Cmd"]
        with running(root, config, {}, command) as container:
            check_readme(container)
        check_image_cluster(root, config)


def released_package(released, home):
    """Packs a release with its own scripts. Its name ends with its commit."""
    commit = released[-7:]
    if run("git", "-C", SOURCES, "cat-file", "-e", commit).code:
        raise Skipped(f"this repository lacks the commit {commit}")
    shell(home, f"git -C {SOURCES} archive {commit} | tar -x")
    settings = f"XZ_OPT=-0 PRAETOR_PACKAGE_DATE={PACK_DATE}"
    paths = shell(home, f"{settings} scripts/package deb {released} .")
    return paths.splitlines()[-1]


def check_writes(machine):
    """Waits until every server has 30 more writes, and all earlier ones."""

    def acknowledged():
        return set(machine.run("cat acknowledged").out.split())

    count = len(acknowledged())
    until("writes", lambda: len(acknowledged()) > count + 30, 60)
    keys = acknowledged()
    for number in 1, 2, 3:
        address = f"127.0.0.{number}:8500"
        read = f"praetor kv get -keys -stale -http-addr={address} w/"
        until(read, lambda read=read: keys <= {*machine.run(read).out.split()})


@test("a released cluster upgrades to the Debian package under writes")
def rolling_upgrade(binary, home, released):
    old = released_package(released, home)
    new = artifact(binary, "praetor_*_amd64.deb")
    path = f"/root/build/{pathlib.Path(old).name}"
    with Machine(System([old, new], [path])) as machine:
        machine.run(
            f"apt-get install -y {path} && systemctl stop praetor && "
            "rm -r /var/lib/praetor/* && sed -i 's/expect = 1/expect = 3/' "
            "/etc/praetor.d/praetor.hcl && systemctl start praetor && "
            "for n in 2 3; do systemd-run -u s$n praetor agent -server "
            "-bootstrap-expect=3 -node=s$n -data-dir=/root/s$n "
            "-bind=127.0.0.$n -client=127.0.0.$n -retry-join=127.0.0.1; done"
        ).ok()
        machine.run(f"echo '{WRITER}' >write; systemd-run sh /root/write").ok()
        check_writes(machine)
        for step in (
            "apt-get install -y -o Dpkg::Options::=--force-confold "
            f"./build/{new.name}",
            "systemctl restart s2",
            "systemctl restart s3",
        ):
            machine.run(step).ok()
            check_writes(machine)
        machine.run("grep '^bootstrap_expect = 3' /etc/praetor.d/*.hcl").ok()
        tag = "+praetor." + identity(binary)[0]
        until(tag, lambda: machine.run("praetor members").out.count(tag) == 3)


@test("a cluster from `cluster init` upgrades under writes and DNS queries")
def enrolled_upgrade(binary, home, released):
    need("dig")
    packed = pathlib.Path(released_package(released, home))
    old = packed.rename(home / "old.deb")
    new = artifact(binary, "praetor_*_amd64.deb")
    hosts = System([old, new], ["/root/build/old.deb"])
    check_enrolled_upgrade(hosts, home, identity(binary)[0])


if __name__ == "__main__":
    main()
