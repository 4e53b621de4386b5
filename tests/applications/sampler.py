"""Runs the probes at a steady rate, however slowly the programs respond."""

import concurrent.futures
import dataclasses
import threading
import time

from node import until
from probes import REQUEST_ERRORS, Symptom

INTERVAL_SECONDS = 0.5
# Enough for every probe to wait for its timeouts in every sample.
THREADS_MAX = 400
# A program counts as right after this many right samples in a row.
STABLE_SAMPLES = 4


@dataclasses.dataclass(frozen=True)
class Sample:
    symptoms: set[Symptom]
    has_failed_request: bool


class Sampler:
    def __init__(self, probes, network, log):
        self.probes, self.network, self.log = probes, network, log
        self.rounds = []  # each has the future Sample of every probe
        self.stopping = threading.Event()
        self.thread = threading.Thread(target=self.run)

    def __enter__(self):
        with self.network.entered():
            self.thread.start()
        return self

    def __exit__(self, *_):
        self.stopping.set()
        self.thread.join()

    def run(self):
        with concurrent.futures.ThreadPoolExecutor(THREADS_MAX) as pool:
            due = time.monotonic()
            while not self.stopping.wait(due - time.monotonic()):
                self.rounds.append(
                    {
                        probe: pool.submit(self.sample, probe)
                        for probe in self.probes
                    }
                )
                due += INTERVAL_SECONDS

    def sample(self, probe):
        errors, has_failed_request = [], False
        try:
            symptoms = probe.symptoms()
        except REQUEST_ERRORS as error:
            symptoms = {Symptom.ERROR}
            errors.append(str(error))
        try:
            if probe.request:
                probe.request()
        except REQUEST_ERRORS as error:
            symptoms, has_failed_request = symptoms or {Symptom.ERROR}, True
            errors.append(str(error))
        if symptoms:
            self.log(f"{probe.name}: {'; '.join(sorted(symptoms) + errors)}")
        return Sample(symptoms, has_failed_request)

    def position(self):
        return len(self.rounds)

    def samples_since(self, position, end=None):
        rounds = self.rounds[position:end]
        return {
            probe: [futures[probe].result() for futures in rounds]
            for probe in self.probes
        }

    def observe(self):
        """Returns the symptoms that each probe shows in its next samples."""
        position = self.position()
        until(
            "samples",
            lambda: self.position() >= position + STABLE_SAMPLES,
            every=INTERVAL_SECONDS,
        )
        return {
            probe: set().union(*(sample.symptoms for sample in samples))
            for probe, samples in self.samples_since(position).items()
        }

    def until_right(self, timeouts):
        """Waits for each probe in `timeouts`, for at most its seconds. Returns
        the symptoms of those that are still wrong."""
        start = time.monotonic()
        while True:
            symptoms = self.observe()
            wrong = {
                probe: symptoms[probe] for probe in timeouts if symptoms[probe]
            }
            elapsed = time.monotonic() - start
            if all(elapsed > timeouts[probe] for probe in wrong):
                return wrong
