"""Warms a load up until the JIT compilers of .NET and the JVM are nearly idle."""
import os
import time
from collections.abc import Callable

from cluster import say
from thread_times import thread_ticks

STEP_SECONDS = 3
CORES_MAX = 0.15
SECONDS_MAX = 180


def warm_up(load: Callable[[float], object], pids: list[int], seconds_min: float) -> None:
    """Repeats `load(seconds)`. A fixed time is unfair to JVMs, which can need minutes on a small machine."""
    started = time.monotonic()
    while True:
        step_started = time.monotonic()
        before = thread_ticks(*pids, compilers=True)
        load(STEP_SECONDS)
        used = (thread_ticks(*pids, compilers=True) - before).total() / os.sysconf("SC_CLK_TCK")
        cores = used / (time.monotonic() - step_started)
        elapsed = time.monotonic() - started
        if elapsed >= seconds_min and (cores < CORES_MAX or elapsed >= SECONDS_MAX):
            say(f"after a warm-up of {elapsed:.0f} s, the compilers use {cores:.2f} cores")
            return
