"""Warms a load up until the JIT compilers of .NET and the JVM are nearly idle."""
import contextlib
import os
import pathlib
import time
from collections.abc import Callable

from cluster import say

THREAD_NAMES = ("C1 CompilerThre", "C2 CompilerThre", ".NET Tiered Com")
STEP_SECONDS = 3
CORES_MAX = 0.15
SECONDS_MAX = 180


def warm_up(load: Callable[[float], object], pids: list[int], seconds_min: float) -> None:
    """Repeats `load(seconds)`. A fixed time is unfair to JVMs, which can need minutes on a small machine."""
    started = time.monotonic()
    while True:
        step_started = time.monotonic()
        before = cpu_seconds(pids)
        load(STEP_SECONDS)
        used = sum(seconds - before.get(thread, 0) for thread, seconds in cpu_seconds(pids).items())
        cores = used / (time.monotonic() - step_started)
        elapsed = time.monotonic() - started
        if elapsed >= seconds_min and (cores < CORES_MAX or elapsed >= SECONDS_MAX):
            say(f"after a warm-up of {elapsed:.0f} s, the compilers use {cores:.2f} cores")
            return


def cpu_seconds(pids: list[int]) -> dict[str, float]:
    """The CPU time of each compiler thread, by its id."""
    found = {}
    for pid in pids:
        for thread in pathlib.Path(f"/proc/{pid}/task").iterdir():
            # Threads end at any time.
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                name, _, fields = (thread / "stat").read_text().rpartition(")")
                if name.endswith(THREAD_NAMES):
                    user, system = fields.split()[11:13]
                    found[thread.name] = (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")
    return found
