"""Faults of today's product. They are printed, but do not fail the tier. The
change that fixes one removes its entry."""

from probes import Symptom

# The key is the row, the event, the symptom and when it was seen.
KNOWN_FAILURES = {
    (
        "spring-discovery",
        "outage",
        Symptom.MISSING,
        "meanwhile",
    ): "a lookup without ?stale fails in an outage",
}
