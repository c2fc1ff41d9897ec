#!/usr/bin/env python3
"""The chaos harness notices what is broken: each of some patches of the simulator's mutants goes into a copy of the sources, which is
built and run under faults until a promise is found broken.

Usage: chaos-tests/run broken-builds [MINUTES [NAME]]
  MINUTES  the most for each of them (default 10)
  NAME     only the patches whose names begin with this
Exit code 1 if one was not noticed. Prints how long each took, and what noticed it.
"""
import pathlib
import random
import subprocess
import sys
import tempfile
import time

import cluster as harness
from cluster import ROOT, arguments, say
from launcher import project

HARNESS = "chaos-tests/ClusterLog.Chaos"
MINUTES_A_RUN = 1

# The faults that bring each of them out.
BUILDS = {
    "01-acknowledged-before-sync": "kill-all,kill-leader",
    "06-earlier-term-committed-by-counting": "stale-leaders",
    "24-producers-remembered-by-leaders-only": "lost-answers,kill-leader",
    "38-uncommitted-records-served": "cut-leader",
    "41-token-not-fenced": "kill-leader,one-way",
}


def copy_sources(folder):
    """What git knows, as it is now: a change that is not committed counts."""
    files = subprocess.run(["git", "ls-files", "-z"], cwd=ROOT, check=True, stdout=subprocess.PIPE).stdout
    archive = subprocess.run(["tar", "-c", "--null", "-T", "-"], cwd=ROOT, input=files, check=True, stdout=subprocess.PIPE).stdout
    subprocess.run(["tar", "-x", "--touch", "-C", folder], input=archive, check=True)


def patch(folder, name):
    subprocess.run([*project("tests/ClusterLog.Simulation"), "mutants", "--only", name, "--apply-to", folder], check=True)


def hunt(folder, name, seconds):
    """The promises found broken, and after how many seconds of runs; None where all were kept."""
    began = time.monotonic()
    while time.monotonic() < began + seconds:
        seed = random.randrange(1 << 31)
        run = subprocess.run(
            ["dotnet", folder / HARNESS / "bin/Release/net10.0/ClusterLog.Chaos.dll", "run", "--minutes", str(MINUTES_A_RUN),
             "--nemesis", BUILDS[name], "--seed", str(seed), "--report", folder / f"{name}-{seed}",
             "--port-base", str(harness.PORT_BASE)],
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        broken = [line for line in run.stdout.splitlines() if line.startswith("BROKEN")]
        if broken:
            return broken, time.monotonic() - began
        assert run.returncode == 0, run.stdout
    return None


def main():
    given = arguments(__doc__, ("minutes", 10), ("name", ""))
    missed = 0
    with tempfile.TemporaryDirectory(prefix="clusterlog-broken-") as path:
        folder = pathlib.Path(path)
        for name in (name for name in BUILDS if name.startswith(given.name)):
            copy_sources(folder)
            patch(folder, name)
            subprocess.run(["dotnet", "build", "-c", "Release", "-v", "quiet", "--nologo", "-p:RunAnalyzers=false", HARNESS],
                           cwd=folder, check=True)
            found = hunt(folder, name, 60 * given.minutes)
            missed += found is None
            say(f"{name}: " + (f"noticed after {found[1]:.0f} s" if found else f"not noticed in {given.minutes} minutes"))
            for line in found[0] if found else ():
                print(f"    {line}")
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main())
