"""Debian machines of their own for the tests of packages: a bare system in a
directory, booted with systemd in its own namespaces and without a network.

Needs root, systemd-nspawn, mmdebstrap and a mirror of Debian."""

import atexit
import pathlib
import platform
import subprocess
import tempfile

from node import Output, run, Skipped, until
from packages import keep_until_exit, need

# The package depends on the libraries of the system that built it.
RELEASE = platform.freedesktop_os_release().get("VERSION_CODENAME", "stable")
# What a machine has that somebody sits at, and what a test asks it with.
# ca-certificates, which is only recommended, takes seconds to configure.
PACKAGES = "systemd-sysv,dbus,curl,ca-certificates"
BUILD_SECONDS = 400
BOOT_SECONDS = 60
COMMAND_SECONDS = 120


def first_child(process):
    """It may still be a helper of systemd-nspawn, which exits early."""
    pid = process.pid
    children = pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text()
    return children.partition(" ")[0]


def enter(process, *command, only="--all"):
    """Runs a command in the namespaces of what systemd-nspawn has started, or
    in one of them."""
    child = first_child(process)
    if not child:
        return Output(1, "", "nothing runs yet")
    return run("nsenter", f"--target={child}", only, *command,
               seconds=COMMAND_SECONDS)


def main_pid(machine):
    return machine.run("systemctl show -P MainPID praetor").out


class System:
    """A bare Debian that has the given files in its folder /root/build, and
    has fetched, but not installed, the packages that are named."""

    def __init__(self, files=(), fetched=()):
        need("mmdebstrap", "systemd-nspawn", "ip")
        self.root = keep_until_exit("praetor-system-")
        hooks = ["--customize-hook=mkdir -p \"$1/root/build\""]
        hooks += [f"--customize-hook=copy-in {file} /root/build"
                  for file in files]
        if fetched:
            hooks.append("--customize-hook=chroot \"$1\" apt-get install -y "
                         f"-o APT::Install-Recommends=true "
                         f"--download-only {' '.join(fetched)}")
        made = run("mmdebstrap", "--variant=apt", f"--include={PACKAGES}",
                   "--dpkgopt=force-unsafe-io", "--skip=cleanup/apt", *hooks,
                   RELEASE, str(self.root), seconds=BUILD_SECONDS)
        if made.code:
            raise Skipped("no bare Debian can be made: "
                          + made.err.strip().splitlines()[-1])
        self.trim_index()

    def trim_index(self):
        """Each run of apt would process all of Debian's packages, but without
        a network it can install only those that were fetched."""
        archives = self.root.glob("var/cache/apt/archives/*.deb")
        fetched = {f"Package: {one.name.split('_')[0]}" for one in archives}
        for index in self.root.glob("var/lib/apt/lists/*_Packages"):
            entries = index.read_text("utf-8").split("\n\n")
            index.write_text("".join(
                one + "\n\n" for one in entries
                if one.partition("\n")[0] in fetched), "utf-8")


class Machine:
    """A running machine. What it writes is gone when it stops."""

    isolation = ("--private-network", "--volatile=overlay")

    def __init__(self, system):
        self.log_path = pathlib.Path(tempfile.mkstemp(prefix="praetor-log-")[1])
        with open(self.log_path, "wb") as log:
            self.process = subprocess.Popen(
                ["systemd-nspawn", "--quiet", "--boot", *self.isolation,
                 "--register=no", "--keep-unit",
                 f"--directory={system.root}"],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                start_new_session=True)
        atexit.register(self.stop)
        try:
            until("a booted system", self.has_booted, BOOT_SECONDS)
        except AssertionError as late:
            raise Skipped(f"no machine boots here: {late}") from late
        self.add_link()

    def add_link(self):
        # systemd-resolved asks nobody while there is no link but loopback.
        for command in ("link add wire type veth peer name wall",
                        "address add 10.9.9.2/24 dev wire",
                        "link set wire up", "link set wall up"):
            enter(self.process, "ip", *command.split(), only="--net").ok()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.stop()

    def has_booted(self):
        if self.process.poll() is not None:
            why = self.log_path.read_text(errors="replace").splitlines()
            raise Skipped("no machine can be booted: " + "".join(why[-1:]))
        return self.run("systemctl is-system-running").out in (
            "running\n", "degraded\n")

    def run(self, command):
        """Runs a line of shell in the machine, as its root."""
        return enter(self.process, "sh", "-c", f"cd /root && {command}")

    def stop(self):
        if self.process.poll() is None:
            self.process.terminate()
            try:
                self.process.wait(BOOT_SECONDS)
            except subprocess.TimeoutExpired:
                self.process.kill()
                self.process.wait()
        self.log_path.unlink(missing_ok=True)
