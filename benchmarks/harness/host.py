"""What the host of a virtual machine does to a measurement: it gives the processors to others for a while ("steal"), which a tail of
latency shows long before anything else. Such a measurement is repeated, whatever has come of it.
"""
import collections
import pathlib

# Of the processors' time, in percent: a measurement, with its warm-up, from which the host has kept more is disturbed.
STOLEN_MAX = 2
ATTEMPTS_MAX = 3

Attempt = collections.namedtuple("Attempt", "stolen result")


def ticks():
    """Of all processors since the machine has started: those that the host has kept, and all."""
    *used, stolen = map(int, pathlib.Path("/proc/stat").read_text().split()[1:9])
    return stolen, sum(used) + stolen


def attempts(measure, most=ATTEMPTS_MAX):
    """Measures until it was not disturbed, but only so often. Gives all attempts, the least disturbed first."""
    found = []
    while len(found) < most and all(attempt.stolen > STOLEN_MAX for attempt in found):
        before, result, after = ticks(), measure(), ticks()
        found.append(Attempt(100 * (after[0] - before[0]) / max(1, after[1] - before[1]), result))
    return sorted(found, key=lambda attempt: attempt.stolen)


def once(measure):
    """The same for what cannot be repeated as it was."""
    return attempts(measure, most=1)
