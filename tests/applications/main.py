"""Runs real programs through events, and counts their wrong answers."""

import argparse
import contextlib
import itertools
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
from first_steps import Mistake, deploy_by_the_guide, expect_remedies
from hosts import create_networks
from node import check, has_enrollment, run
from programs import glibc, nginx, patroni, prometheus, spring, traefik
from recipes import has_recipes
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
PARTS = ["events", "recipes", "mistakes"]


def parse_options():
    parser = argparse.ArgumentParser("run", description=__doc__)
    parser.add_argument("--bin", required=True, type=os.path.abspath)
    parser.add_argument("--programs", nargs="+", choices=PROGRAMS)
    parser.add_argument("--events", nargs="+", choices=EVENTS)
    parser.add_argument("--parts", nargs="+", choices=PARTS)
    parser.add_argument(
        "--keep-logs",
        action="store_true",
        help="keep the logs even if nothing fails",
    )
    options = parser.parse_args()
    if not options.parts:
        runs_all = not options.events and has_recipes(options.bin)
        options.parts = PARTS if runs_all else ["events"]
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


class Runner:
    def __init__(self, options, home, report):
        self.binary, self.home, self.report = options.bin, home, report
        # The registries are out of reach once the namespaces exist.
        self.paths = {
            name: PROGRAMS[name].install(home) for name in options.programs
        }
        self.networks = create_networks(home)
        self.numbers = itertools.count(1)

    def log(self, text):
        with open(self.home / "timeline.log", "a") as file:
            file.write(f"{time.strftime('%T')} {text}\n")

    @contextlib.contextmanager
    def cluster(self, binary, purpose):
        lines = run(binary, "version").out.strip().splitlines()
        print(
            f"== a cluster of {lines[0]} ({lines[-1]}): {purpose}", flush=True
        )
        home = self.home / f"cluster{next(self.numbers)}"
        with Datacenter(self.networks, home) as datacenter:
            datacenter.start(binary)
            yield datacenter

    def start_programs(self, datacenter, tokens):
        probes = [
            probe
            for name, token in tokens.items()
            for probe in PROGRAMS[name].start(
                datacenter, token, *self.paths[name]
            )
        ]
        return Sampler(probes, self.networks["front"], self.log)

    @contextlib.contextmanager
    def trial(self, datacenter):
        tokens = {
            name: datacenter.recipe_token(name, PROGRAMS[name].RULES)
            for name in self.paths
        }
        sampler = self.start_programs(datacenter, tokens)
        if datacenter.databases:
            patroni.until_replicated(datacenter)
        with sampler:
            yield Trial(datacenter, sampler, self.report, self.binary)

    def run_events(self, binary, events):
        with (
            self.cluster(binary, " ".join(events)) as datacenter,
            self.trial(datacenter) as trial,
        ):
            if trial.start():
                for event in events:
                    trial.run(event)

    def run_recipes(self):
        with self.cluster(self.binary, "recipes") as datacenter:
            datacenter.uses_recommended_settings = True
            with self.trial(datacenter) as trial:
                if trial.start():
                    deploy_by_the_guide(datacenter, trial.sampler, self.report)

    def run_mistakes(self):
        """Each cluster has one mistake of every program. Only one of them has
        no token, because doctor could not tell two apart."""
        by_program = []
        for name in sorted(
            self.paths, key=lambda name: len(PROGRAMS[name].RULES)
        ):
            if rules := list(PROGRAMS[name].RULES):
                rules.insert(len(by_program), None)
                by_program.append(
                    [(name, PROGRAMS[name], rule) for rule in rules]
                )
        for cases in itertools.zip_longest(*by_program):
            with self.cluster(self.binary, "mistakes") as datacenter:
                mistakes = [
                    Mistake(datacenter, *case) for case in cases if case
                ]
                tokens = {mistake.name: mistake.token for mistake in mistakes}
                with self.start_programs(datacenter, tokens):
                    expect_remedies(datacenter, mistakes, self.report)


def run_clusters(options, home, report):
    clusters = plan_clusters(options.bin, options.events)
    for binary, _ in clusters:
        check(has_enrollment(binary), f"{binary} cannot run `cluster init`")
    runner = Runner(options, home, report)
    if "events" in options.parts:
        for binary, events in clusters:
            runner.run_events(binary, events)
    if "recipes" in options.parts:
        runner.run_recipes()
    if "mistakes" in options.parts:
        runner.run_mistakes()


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
    if "events" in options.parts:
        report.print_table(options.events)
    report.print_totals()
    if report.verdicts["FAILED"]:
        sys.exit(1)
    if not options.keep_logs:
        shutil.rmtree(home)


if __name__ == "__main__":
    main()
