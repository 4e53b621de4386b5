"""The shell in which the examples of one page run. It has its own network
namespace with only loopback, and its own PID namespace, so that every process
that an example starts ends with the shell."""

import contextlib
import os
import pathlib
import re
import select
import subprocess

from builds import need
from isolation import ADMIN_DIRECTORY
from node import Skipped, check, clean_environment, run, until

COMMAND_SECONDS = 60
SERVER_START_SECONDS = 10
JOB_START_SECONDS = 1
SERVER = re.compile(r"\bpraetor (agent|lab)\b|http\.server")
TCP_LISTEN = "0A"
# Bash reports a job that has ended during whichever command runs next.
JOB_NOTICE = re.compile(r"^(.*: line \d+: +\d+|\[\d+\][+-]?) +"
                        r"(Done|Exit|Interrupt|Killed|Terminated).*\n",
                        re.MULTILINE)


def unshare_command():
    need("unshare", "ip", "curl", "dig", "jq")
    command = ["unshare", "--net", "--pid", "--kill-child", "--mount-proc"]
    if os.getuid() != 0:
        command.append("--map-root-user")
    if run(*command, "true").code != 0:
        raise Skipped("this user cannot create namespaces")
    return command


class Shell:
    """A bash in the empty directory `self.directory`, with praetor on PATH."""

    def __init__(self, binary, home):
        self.home = home
        self.directory = home / "work"
        self.directory.mkdir()
        (home / "bin").mkdir()
        (home / "bin" / "praetor").symlink_to(binary)
        self.count = 0
        environment = {
            name: value for name, value in clean_environment(
                PATH=f"{home}/bin:{os.environ['PATH']}", HOME=str(home),
                TMPDIR=str(home), TZ="UTC", LC_ALL="C.UTF-8").items()
            if not name.lower().endswith("_proxy")}
        self.process = subprocess.Popen(
            [*unshare_command(), "bash"], cwd=self.directory, env=environment,
            stdin=subprocess.PIPE, stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL, text=True, start_new_session=True)
        # With job control, background jobs receive SIGINT as in a terminal.
        status, output = self.run("set -m; ip link set lo up")
        check(status == 0, f"failed to set up loopback: {output}")
        status, output = self.run(f"[ ! -d {ADMIN_DIRECTORY} ] || "
                                  f"mount -t tmpfs tmpfs {ADMIN_DIRECTORY}")
        check(status == 0, f"failed to hide the installed server: {output}")

    def close(self):
        self.process.kill()
        self.process.communicate()

    def run(self, command):
        """Returns the exit status, and stdout and stderr as one string."""
        self.count += 1
        script = self.home / f"command-{self.count}"
        output = self.home / f"output-{self.count}"
        script.write_text(command + "\n")
        self.process.stdin.write(
            f". '{script}' >'{output}' 2>&1 </dev/null; echo $?\n")
        self.process.stdin.flush()
        ready, _, _ = select.select([self.process.stdout], [], [],
                                    COMMAND_SECONDS)
        check(ready, f"the command did not end within {COMMAND_SECONDS} s")
        status = self.process.stdout.readline()
        check(status, "the command ended the shell")
        return int(status), JOB_NOTICE.sub(
            "", output.read_text(errors="replace"))

    def listeners(self):
        """The inodes of the listening TCP sockets in the namespace."""
        tables = pathlib.Path(f"/proc/{self.process.pid}/net").glob("tcp*")
        rows = [line.split() for table in tables
                for line in table.read_text().splitlines()]
        return {row[9] for row in rows if row[3] == TCP_LISTEN}

    def start(self, command):
        """Runs a command that ends in `&`, and gives it the time to start that
        a reader gives it by typing the next command."""
        before = self.listeners()
        result = self.run(command)
        seconds = (SERVER_START_SECONDS if SERVER.search(command)
                   else JOB_START_SECONDS)
        # Not every job listens. If a server fails, the next command shows it.
        with contextlib.suppress(AssertionError):
            until("a new listener", lambda: self.listeners() - before, seconds)
        return result

    def log_tails(self):
        return "".join(
            f"\n{log.name} ends with:\n{log.read_text(errors='replace')[-800:]}"
            for log in sorted(self.directory.glob("*.log")))
