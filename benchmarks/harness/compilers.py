"""Warms loads up until the JIT compilers of .NET and the JVM are nearly idle."""
import os
import sys
import time
from collections.abc import Callable
from typing import NamedTuple

from cluster import say
from thread_times import thread_ticks

STEP_SECONDS = 3
CORES_MAX = 0.15
SECONDS_MAX = 600
QUIET_STEPS = 2  # A compiler can pause for one step between its tiers.


class Side(NamedTuple):
    """A function that runs a load for so many seconds, and the processes of its brokers and client."""

    load: Callable[[float], object]
    pids: list[int]


def warm_up(sides: list[Side], seconds_min: float, disk_limit_reached: Callable[[], bool] = lambda: False) -> None:
    """Loads the sides in turns, for the same time. Fails the run if a compiler is still busy at a limit.

    A fixed time is unfair to JVMs, which can need minutes on a small machine.
    """
    started, quiet_steps = time.monotonic(), 0
    while True:
        cores = max(map(compiler_cores, sides))
        seconds = (time.monotonic() - started) / len(sides)
        state = f"after a warm-up of {seconds:.0f} s, the compilers use {cores:.2f} cores"
        at_disk_limit = disk_limit_reached()
        quiet_steps = quiet_steps + 1 if cores < CORES_MAX else 0
        if (quiet_steps >= QUIET_STEPS and seconds >= seconds_min) or (quiet_steps > 0 and at_disk_limit):
            say(state)
            return
        if at_disk_limit or seconds >= max(seconds_min, SECONDS_MAX):
            sys.exit(f"FAILED: {state}, and the warm-up has reached its {'disk' if at_disk_limit else 'time'} limit")


def compiler_cores(side: Side) -> float:
    """Runs one step of the load, and returns how many cores the compilers used during it."""
    started, before = time.monotonic(), thread_ticks(*side.pids, compilers=True)
    side.load(STEP_SECONDS)
    used = (thread_ticks(*side.pids, compilers=True) - before).total() / os.sysconf("SC_CLK_TCK")
    return used / (time.monotonic() - started)
