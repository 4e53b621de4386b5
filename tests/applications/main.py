"""Runs real programs through events, and counts their wrong answers."""

import argparse
import os
import pathlib
import shutil
import signal
import sys
import tempfile
import time
import traceback

from datacenter import Datacenter
from events import EVENTS
from hosts import create_networks
from node import check, has_enrollment, run
from programs import glibc, nginx, patroni, prometheus, spring, traefik
from report import Report
from sampler import Sampler
from trial import Trial

PROGRAMS = {
    "spring": spring,
    "traefik": traefik,
    "prometheus": prometheus,
    "nginx": nginx,
    "patroni": patroni,
    "glibc": glibc,
}


def parse_options():
    parser = argparse.ArgumentParser("run", description=__doc__)
    parser.add_argument("--bin", required=True, type=os.path.abspath)
    parser.add_argument("--programs", nargs="+", choices=PROGRAMS)
    parser.add_argument("--events", nargs="+", choices=EVENTS)
    parser.add_argument(
        "--keep-logs",
        action="store_true",
        help="keep the logs even if nothing fails",
    )
    options = parser.parse_args()
    options.programs = [
        name for name in PROGRAMS if name in (options.programs or PROGRAMS)
    ]
    possible = [
        name
        for name in EVENTS
        if name != "failover" or "patroni" in options.programs
    ]
    selected = set(options.events or possible)
    if not selected.issubset(possible):
        parser.error("the event failover needs the program patroni")
    options.events = [name for name in possible if name in selected]
    return options


def plan_clusters(binary, events):
    """Returns the first binary and the events of each cluster. An upgraded
    cluster lacks the settings of a new one, so it gets no other event."""
    released = os.environ.get("PRAETOR_RELEASED", "").split(":")[-1]
    if not released or "upgrade" not in events:
        return [(binary, events)]
    others = [event for event in events if event != "upgrade"]
    upgraded = (os.path.abspath(released), ["upgrade"])
    return [(binary, others), upgraded] if others else [upgraded]


def run_clusters(options, home, report):
    def log(text):
        with open(home / "timeline.log", "a") as file:
            file.write(f"{time.strftime('%T')} {text}\n")

    clusters = plan_clusters(options.bin, options.events)
    for binary, _ in clusters:
        check(has_enrollment(binary), f"{binary} cannot run `cluster init`")
    # The registries are out of reach once the namespaces exist.
    paths = {name: PROGRAMS[name].install(home) for name in options.programs}
    networks = create_networks(home)
    for number, (binary, events) in enumerate(clusters, 1):
        lines = run(binary, "version").out.strip().splitlines()
        version = f"{lines[0]} ({lines[-1]})"
        print(f"== a cluster of {version}: {' '.join(events)}", flush=True)
        with Datacenter(networks, home / f"cluster{number}") as datacenter:
            datacenter.start(binary)
            probes = [
                probe
                for name in options.programs
                for probe in PROGRAMS[name].start(datacenter, *paths[name])
            ]
            with Sampler(probes, networks["front"], log) as sampler:
                trial = Trial(datacenter, sampler, report, options.bin)
                if trial.start():
                    for event in events:
                        trial.run(event)


def main():
    options = parse_options()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    home = pathlib.Path(tempfile.mkdtemp(prefix="praetor-applications-"))
    print(f"== logs are in {home}", flush=True)
    report, start = Report(), time.monotonic()
    try:
        run_clusters(options, home, report)
    except (Exception, KeyboardInterrupt) as error:  # keep the partial table
        # The message can contain the whole log of an agent.
        traceback.print_tb(error.__traceback__)
        cause = " ".join(str(error).split())[-300:] or type(error).__name__
        report.add_verdict("FAILED", f"the run ended early: {cause}")
    print(f"== finished after {time.monotonic() - start:.0f} s")
    report.print_table(options.events)
    report.print_totals()
    if report.verdicts["FAILED"]:
        sys.exit(1)
    if not options.keep_logs:
        shutil.rmtree(home)


if __name__ == "__main__":
    main()
