"""The CPU time of a process's threads."""
import collections
import contextlib
import pathlib

COMPILERS = ("C1 CompilerThre", "C2 CompilerThre", ".NET Tiered")


def thread_ticks(*pids: int, compilers: bool = False) -> collections.Counter[tuple[str, str]]:
    """CPU time by thread name and id: of the JIT compilers' threads, or of all the others."""
    ticks: collections.Counter[tuple[str, str]] = collections.Counter()
    for pid in pids:
        for task in pathlib.Path(f"/proc/{pid}/task").iterdir():
            # Threads end at any time.
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                name, _, fields = (task / "stat").read_text().partition("(")[2].rpartition(")")
                if name.startswith(COMPILERS) == compilers:
                    ticks[name, task.name] = sum(map(int, fields.split()[11:13]))
    return ticks
