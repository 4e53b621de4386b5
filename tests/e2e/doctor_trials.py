"""Compares `doctor` with a probe application under random faults.

A trial runs real agents in a lab. Its seed selects the faults, and the probe
advances the lab's clock, mostly faster than real time."""

import collections
import concurrent.futures
import contextlib
import json
import os
import pathlib
import random
import re
import socket
import sys
import tempfile
import urllib.request

from lab_shim import VERBS, stage, with_shim
from node import check, dns_decode, dns_question, run

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2]
                       / "scripts/lab/python"))
sys.dont_write_bytecode = True

SERVERS, CLIENTS = "abc", "de"
HOSTS = SERVERS + CLIENTS
FAULT_SECONDS, TIMEOUT_SECONDS, SETTLE_SECONDS = 30, 2, 45
# While the clock runs fast, a busy machine really delays packets and disks.
REAL_TIME_SECONDS = 30
KINDS = ("votes", "heartbeats", "appends", "snapshots", "forwards", "gossip")

# Every fault step of the scenario language, and the simulator's compound
# faults. {s}, {t} and {u} are the servers, and {x} and {y} are any two hosts.
# The parts of a fault between "/" take turns, one in each second.
LAB_FAULTS = (
    "cut {x} | {y}", "cut {s} d | {t} {u} e", "cut {x} -> {y}", "isolate {x}",
    "isolate {s}; isolate {t}", "bridge {s}", "isolate {x} / / / heal / /",
    "drop {kind}", "drop {kind} to {x}", "drop next 5 {kind}",
    "loss {percent}%", "loss {percent}% to {x}", "loss {percent}% {kind}",
    "duplicate {percent}%", "reorder {percent}%", "straggle 10%",
    "delay 1ms {ms}ms", "delay {ms}ms from {x}", "delay 3s {kind}",
    "slow {x} -> {y} {ms}ms", "crash {x}", "crash {s}; crash {t}",
    "crash a; crash b; crash c", "crash {x}; restart {x}",
    "crash {s} / / restart {s} / /", "pause {x}", "pause {x} 1s",
    "pause leader 3s / / / /", "transfer / / /", "clock {x} +2s",
    "clock {s} +24h", "drift {x} 5%", "disk {s} full",
    "disk a full; disk b full; disk c full", "disk {s} failing-sync",
    "disk {s} rot", "crash {s}; disk {s} rot; restart {s}",
    "disk {s} slow {ms}ms", "disk {s} slow 3s; disk {t} slow 3s",
    "deregister",
)
# A server rarely reads its disk, except when it starts.
SHIM_FAULTS = ("slow_apply {s}", "crash_in_save {s}", "call_error {s}",
               "read_error {s}; crash {s}; restart {s}")
FAULTS = LAB_FAULTS + SHIM_FAULTS


def draw_faults(seed):
    """Consecutive seeds cover the list. Every third adds a second fault."""
    chance = random.Random(seed)
    order = random.Random(seed // len(FAULTS)).sample(
        LAB_FAULTS, len(LAB_FAULTS)) + list(SHIM_FAULTS)
    chosen = [order[seed % len(FAULTS)],
              *chance.sample(LAB_FAULTS, seed % 3 == 0)]
    return [fault.format(
        **dict(zip("stuxy", chance.sample(SERVERS, 3) + chance.sample(HOSTS, 2),
                   strict=True)),
        kind=chance.choice(KINDS), percent=chance.choice((5, 30, 60)),
        ms=chance.choice((20, 300, 900))) for fault in chosen]


class Probe:
    """Reads, writes and resolves on every host in every second."""

    def __init__(self, lab):
        self.lab = lab
        self.addresses = {host: lab.address(host) for host in HOSTS}
        self.second = 0
        self.pending = collections.deque()
        self.failures = collections.defaultdict(list)  # seconds, by host

    def send(self, host, verb):
        address = self.addresses[host].split(":")[0]
        is_dns = verb == "DNS"
        client = socket.socket(
            type=socket.SOCK_DGRAM if is_dns else socket.SOCK_STREAM)
        self.pending.append((self.second, host, client))
        body = f"{self.second:500}" if verb == "PUT" else ""
        with contextlib.suppress(ConnectionError):  # counted as no response
            client.connect((address, 18600 if is_dns else 18500))
            client.send(dns_question("web.service.consul") if is_dns else (
                f"{verb} /v1/kv/probe HTTP/1.1\r\nHost: localhost\r\n"
                f"Content-Length: {len(body)}\r\n\r\n{body}").encode())

    @staticmethod
    def has_succeeded(client):
        with client:
            try:
                response = client.recv(4096, socket.MSG_DONTWAIT)
            except OSError:
                return False
            if client.type == socket.SOCK_DGRAM:
                return bool(dns_decode(response).records)
            return response.startswith(b"HTTP/1.1 200")

    def step(self, verb="skip"):
        for host in HOSTS:
            for request in "GET", "PUT", "DNS":
                self.send(host, request)
        self.lab.do(f"{verb} 1s")
        self.second += 1
        while self.pending[0][0] + TIMEOUT_SECONDS <= self.second:
            sent, host, client = self.pending.popleft()
            if not self.has_succeeded(client):
                self.failures[host].append(sent)

    def has_kept_failing(self):
        """Whether some request failed in every five of the last 30 seconds."""
        latest = self.second - TIMEOUT_SECONDS
        return {(latest - sent) // 5 for times in self.failures.values()
                for sent in times} >= set(range(FAULT_SECONDS // 5))


class Trial:
    def __init__(self, binary, lab, seed):
        self.binary, self.lab = binary, lab
        self.chance = random.Random(seed)
        self.faults = draw_faults(seed)
        self.shim_flags = []
        self.probe = Probe(lab)
        self.put("kv/probe")
        self.register()

    def put(self, path, body=None):
        urllib.request.build_opener(urllib.request.ProxyHandler({})).open(
            urllib.request.Request(
                f"http://{self.probe.addresses['d']}/v1/{path}",
                json.dumps(body).encode(), method="PUT"), timeout=60).close()

    def register(self):
        self.put("agent/service/register", {"Name": "web", "Port": 80})

    def attempt(self, steps):
        """A step may not apply, such as a transfer without a leader."""
        from praetor_lab import LabError
        for step in filter(str.strip, steps.split(";")):
            try:
                if step == "deregister":
                    self.put("agent/service/deregister/web")
                elif step.startswith(VERBS):
                    self.shim_flags.append(stage(*step.split()))
                else:
                    self.lab.do(step)
            except (LabError, OSError) as error:
                print(f"  skipped {step!r}: {error}")

    def advance(self, seconds, faults=()):
        for second in range(seconds):
            for fault in faults:
                turns = fault.split("/")
                if second == 0 or len(turns) > 1:
                    self.attempt(turns[second % len(turns)])
            self.probe.step()

    def warnings(self, host=None):
        """Runs doctor on any running host, while the probe continues."""
        host = host or self.chance.choice([
            node["Name"] for node in self.lab.nodes() if node["State"] == "up"])
        with concurrent.futures.ThreadPoolExecutor() as pool:
            doctor = pool.submit(
                run, self.binary, "doctor", "-format=json",
                f"-http-addr={self.probe.addresses[host]}", seconds=300)
            while concurrent.futures.wait([doctor], 0.5).not_done:
                self.probe.step("wait")
        output = doctor.result()
        # A lab has no backups, and uses this machine's disk.
        found = [f"{item['Check']}: {item['What']}".replace(
                     "This agent", f"This agent ({host})")
                 for item in json.loads(output.out) if item["Level"] != "note"
                 and item["Check"] not in {"backups", "disk-space"}]
        check(output.code > 0 or not found, "the exit code of a finding")
        return found

    def names_victim(self, findings):
        names = {"web", *self.probe.failures,
                 *re.findall(r"\b[a-e]\b", " ".join(self.faults))}
        # The host "a" must not match the article.
        return any(re.search(
            rf" \(?{name}(?:[,.:)]|$| (?:and|is|has|does|take|failed)\b)", text)
            for name in names for text in findings)

    def repair(self):
        """Returns false if the lab cannot undo a fault."""
        for flag in self.shim_flags:
            flag.unlink()
        self.lab.do("heal", *(f"disk {host} ok" for host in SERVERS))
        for node in self.lab.nodes():
            if node["State"] != "up":
                verb = "resume" if node["State"] == "paused" else "restart"
                self.attempt(f"{verb} {node['Name']}")
        return not re.search("clock|drift|rot|deregister", str(self.faults))

    def verdicts(self):
        """Yields the rate that applies, whether doctor was right, and why."""
        self.lab.do("skip 5s")
        self.advance(5)
        self.advance(FAULT_SECONDS + TIMEOUT_SECONDS - 1, self.faults)
        if len(self.faults) == 1 and self.faults[0].startswith(VERBS):
            check(any(flag.read_text() for flag in self.shim_flags),
                  "the fault has not taken effect")
        if self.probe.has_kept_failing():
            found = self.warnings()
            yield "detected", self.names_victim(found), found
        if not self.probe.failures and self.repair():
            self.advance(SETTLE_SECONDS - REAL_TIME_SECONDS)
            for _ in range(REAL_TIME_SECONDS):
                self.probe.step("wait")
            found = self.warnings()
            if not self.probe.failures:
                yield "quiet", not found, found


def start_lab(binary, seed=1):
    from praetor_lab import Lab
    os.environ["PRAETOR_BIN"] = binary
    return Lab("-processes", f"-clients={len(CLIENTS)}", f"-seed={seed}")


def run_trials(binary, seeds):
    """Prints both rates, and fails unless doctor was always right."""
    if replayed := os.environ.get("PRAETOR_DOCTOR_SEEDS"):
        seeds = map(int, replayed.split())
    results = collections.defaultdict(list)
    for seed in seeds:
        print(f"seed {seed}: {draw_faults(seed)}", flush=True)
        needs_shim = draw_faults(seed)[0].startswith(VERBS)
        with tempfile.TemporaryDirectory() as home, start_lab(
                with_shim(binary, home) if needs_shim else binary, seed) as lab:
            for rate, is_right, found in Trial(binary, lab, seed).verdicts():
                print(f"  {rate if is_right else 'NOT ' + rate}: {found}")
                results[rate].append(None if is_right else seed)
    for rate, all_results in results.items():
        print(f"{rate}: {all_results.count(None)} of {len(all_results)}")
    wrong = " ".join(str(seed) for rate in results.values()
                     for seed in rate if seed is not None)
    check(not wrong, f"to replay, set PRAETOR_DOCTOR_SEEDS='{wrong}'")
    check(results, "no trial had a verdict")
