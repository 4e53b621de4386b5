"""The verdicts and the table."""

import collections

from probes import Symptom
from sampler import INTERVAL_SECONDS

Fault = collections.namedtuple("Fault", "symptom when")


def letter(symptom):
    return symptom.name[0].lower()


class Report:
    def __init__(self):
        self.cells = collections.defaultdict(dict)  # by row, then by event
        self.verdicts = collections.Counter()

    def add_verdict(self, verdict, text):
        self.verdicts[verdict] += 1
        print(f"{verdict}: {text}", flush=True)

    def judge(self, probe, event, faults):
        title = f"{event}: {probe.name}"
        seen = ", ".join(" ".join(fault) for fault in faults)
        if not faults:
            self.add_verdict("ok", title)
        else:
            self.add_verdict("FAILED", f"{title} {seen}")

    def count(self, probe, event, samples):
        failed = sum(sample.has_failed_request for sample in samples)
        wrong = [sample.symptoms for sample in samples if sample.symptoms]
        letters = "".join(sorted(map(letter, set().union(*wrong))))
        self.cells[probe.name][event] = (
            f"{failed if probe.request else '-'}/"
            f"{len(wrong) * INTERVAL_SECONDS:g}{letters}"
        )

    def print_table(self, events):
        rows = [["", *events]] + [
            [name, *(cells.get(event, "not run") for event in events)]
            for name, cells in self.cells.items()
        ]
        widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
        print(
            f"\nFailed requests (of {1 / INTERVAL_SECONDS:g} a second)"
            " / wrong seconds\n"
        )
        for row in rows:
            print("  ".join(map(str.ljust, row, widths)).rstrip())
        print()
        for symptom in Symptom:
            print(f"{letter(symptom)}: {symptom}")

    def print_totals(self):
        print()
        print(f"{self.verdicts['ok']} passed, {self.verdicts['FAILED']} failed")
