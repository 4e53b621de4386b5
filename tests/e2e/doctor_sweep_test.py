#!/usr/bin/env python3
"""The trials of doctor_trials.py, with each kind of fault twice."""

import os

from doctor_trials import FAULTS, run_trials
from node import main, test


@test("doctor agrees with a probe application under every kind of fault")
def sweep(binary):
    count = 2 * len(FAULTS)
    first = (int(os.environ.get("PRAETOR_SEED", "1")) - 1) * count
    run_trials(binary, range(first, first + count))


main()
