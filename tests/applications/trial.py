"""Takes running programs through events, and records what they get wrong."""

import time

from events import EVENTS
from hosts import START_SECONDS
from probes import Symptom
from report import Fault

# Longer than an anti-entropy interval, and than the programs' backoff.
RECOVERY_SECONDS = 150
# A program that has been stuck before must not delay every later event.
REPEATED_RECOVERY_SECONDS = 45
# Harm can follow the repair, for example with the next result of a check.
AFTERMATH_SECONDS = 12
# These leave every instance and its agent running.
SERVER_FAULTS = {"leader", "blip", "outage"}


class Trial:
    def __init__(self, datacenter, sampler, report, binary):
        self.datacenter, self.sampler = datacenter, sampler
        self.report, self.binary = report, binary
        self.timeouts = dict.fromkeys(sampler.probes, RECOVERY_SECONDS)
        # Waiting for these would prolong the event for the other programs.
        self.stuck = set()
        self.faults = {}  # of the current event, by probe
        self.answer_periods = {}  # positions of the sampler, by description

    def hold(self, seconds):
        time.sleep(seconds)

    def expect_answers(self, when, seconds):
        """Holds the fault, in which no program may get only errors."""
        position = self.sampler.position()
        self.hold(seconds)
        # Waiting for the open requests now would prolong the fault.
        self.answer_periods[when] = position, self.sampler.position()

    def expect_right(self, when, applies=lambda _: True):
        self.sampler.log(f"== waiting for right answers {when}")
        wrong = self.sampler.until_right(
            {
                probe: 0 if probe in self.stuck else seconds
                for probe, seconds in self.timeouts.items()
                if applies(probe)
            }
        )
        for probe, symptoms in wrong.items():
            self.stuck.add(probe)
            self.timeouts[probe] = REPEATED_RECOVERY_SECONDS
            self.faults[probe] += [Fault(one, when) for one in sorted(symptoms)]

    def start(self):
        """Returns whether all programs work."""
        wrong = self.sampler.until_right(
            dict.fromkeys(self.sampler.probes, START_SECONDS)
        )
        for probe in self.sampler.probes:
            self.report.judge(
                probe,
                "start",
                [
                    Fault(one, "before any event")
                    for one in wrong.get(probe, ())
                ],
            )
        return not wrong

    def run(self, event):
        if self.stuck:
            symptoms = self.sampler.observe()
            self.stuck = {probe for probe in self.stuck if symptoms[probe]}
        self.sampler.log(f"== {event}")
        self.faults = {probe: [] for probe in self.sampler.probes}
        self.answer_periods = {}
        position = self.sampler.position()
        EVENTS[event](self.datacenter, self)
        self.hold(AFTERMATH_SECONDS)
        self.expect_right("afterwards")
        measured = self.sampler.samples_since(position)
        self.expect_to_follow_change()
        for probe, samples in measured.items():
            if event in SERVER_FAULTS and not probe.needs_servers:
                self.faults[probe] += self.interruptions(probe, samples)
            self.report.count(probe, event, samples)
            self.report.judge(probe, event, self.faults[probe])

    def interruptions(self, probe, samples):
        if any(Symptom.MISSING in sample.symptoms for sample in samples):
            yield Fault(Symptom.MISSING, "meanwhile")
        for when, positions in self.answer_periods.items():
            period = self.sampler.samples_since(*positions)[probe]
            if all(Symptom.ERROR in sample.symptoms for sample in period):
                yield Fault(Symptom.ERROR, when)

    def expect_to_follow_change(self):
        """A program whose watch has died looks right until the next change."""
        self.sampler.log("== a change that the table does not count")
        web = self.datacenter.web
        oldest = min(web.registered)
        self.datacenter.raise_version()
        web.replace(oldest)
        web.kill(oldest)
        self.stuck.clear()
        self.expect_right("after the next change")
