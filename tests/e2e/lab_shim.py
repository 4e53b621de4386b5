"""The simulator's faults that the lab has no step for, staged in its agents by
a preloaded library."""

import contextlib
import pathlib

from faults import with_library

# A fault is active while the agent's log has a sibling with the fault's name
# as a suffix. The library appends a byte to that file whenever it takes effect.
SOURCE = """
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>
static long hits(const char* fault) {
  char log[4096] = "", flag[4200];
  if (readlink("/proc/self/fd/1", log, sizeof log - 1) < 0) return 0;
  snprintf(flag, sizeof flag, "%s.%s", log, fault);
  int file = open(flag, O_WRONLY | O_APPEND);
  if (file < 0) return 0;
  long count = write(file, "x", 1) == 1 ? lseek(file, 0, SEEK_CUR) : 0;
  close(file);
  return count;
}
ssize_t pread64(int file, void* bytes, size_t size, off64_t at) {
  if (hits("read_error")) return errno = EIO, -1;
  return syscall(SYS_pread64, file, bytes, size, at);
}
ssize_t pwrite64(int file, const void* bytes, size_t size, off64_t at) {
  if (hits("call_error") == 1) return errno = EIO, -1;
  if (hits("crash_in_save") == 1) {
    syscall(SYS_pwrite64, file, bytes, size / 2, at);
    raise(SIGKILL);
  }
  return syscall(SYS_pwrite64, file, bytes, size, at);
}
int epoll_pwait(int poll, void* events, int size, int ms, const void* mask) {
  char fault[64];
  snprintf(fault, sizeof fault, "slow_apply%ld", syscall(SYS_gettid));
  while (hits(fault)) usleep(10000);
  return syscall(SYS_epoll_pwait, poll, events, size, ms, mask, 8);
}
int epoll_wait(int poll, void* events, int size, int ms) {
  return epoll_pwait(poll, events, size, ms, NULL);
}
"""
VERBS = ("slow_apply", "crash_in_save", "read_error", "call_error")
APPLY_LOOP = -2  # its position among the event loops, in the order of starting


def children(process):
    return [pathlib.Path("/proc", pid)
            for listing in process.glob("task/*/children")
            for pid in listing.read_text().split()]


def find_agent(host):
    """Returns the agent's directory in /proc, and its log."""
    for lab in children(pathlib.Path("/proc/self")):
        for agent in children(lab):
            with contextlib.suppress(OSError):  # it has just exited
                if (log := (agent / "fd/1").readlink()).stem == host:
                    return agent, log
    raise ProcessLookupError(f"{host} is down")


def with_shim(binary, home):
    return str(with_library(binary, pathlib.Path(home), SOURCE))


def stage(fault, host):
    """Returns the file whose removal ends the fault."""
    agent, log = find_agent(host)
    if fault == "slow_apply":
        fault += [task.name for task in (agent / "task").iterdir()
                  if (task / "comm").read_text() == "praetor-loop\n"
                  ][APPLY_LOOP]
    flag = log.with_name(f"{log.name}.{fault}")
    flag.touch()
    return flag
