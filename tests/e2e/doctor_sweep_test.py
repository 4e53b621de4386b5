#!/usr/bin/env python3
"""The trials of doctor_trials.py, with each kind of fault."""

import os

from doctor_trials import FAULTS, run_trials
from node import main, test


@test("doctor agrees with a probe application under every kind of fault")
def sweep(binary):
    count = len(FAULTS)
    first = (int(os.environ.get("PRAETOR_SEED", "1")) - 1) * count
    run_trials(binary, range(first, first + count))


main()
