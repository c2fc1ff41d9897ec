"""Passes a benchmark's measurements to `benchmarks/run publish`."""
import json
import os
import sys
from collections.abc import Iterable


def record(name: str, values: Iterable[float]) -> None:
    """Adds one value per measured round to the figure `name`. Does nothing unless `publish` runs the benchmark."""
    path = os.environ.get("BENCHMARK_SAMPLES")
    if path:
        with open(path, "a") as file:
            file.write(json.dumps([name, list(values)]) + "\n")


def missed(message: str = "a target was missed") -> None:
    """Fails the benchmark, except under `publish`, which takes any exit code but 0 for a failed load."""
    if not os.environ.get("BENCHMARK_SAMPLES"):
        sys.exit(f"FAILED: {message}")
    print(f"note: {message}", flush=True)
