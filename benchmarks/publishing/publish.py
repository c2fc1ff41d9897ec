#!/usr/bin/env python3
"""Measures every published figure, and writes the tables of performance.md and the README, and the chart.

It uses the precompiled build in CLUSTERLOG_TOOLS, or runs deploy/publish. A benchmark with a saved result is skipped,
unless --only names it. A table is written once all its benchmarks have a result from this host and build.
"""
import argparse
import functools
import hashlib
import json
import os
import pathlib
import platform
import re
import shlex
import subprocess
import sys
import tempfile
import time
from typing import Any

import cluster as harness
import host
import tables
from cluster import ROOT, say
from peers import RABBITMQ, install
from published import BENCHMARKS, Benchmark

PAGE, README, CHART = ROOT / "docs/reference/performance.md", ROOT / "README.md", ROOT / "docs/compare.svg"
LOAD_GENERATORS = ("benchmarks/ClusterLog.Peers", "benchmarks/ClusterLog.Queues", "benchmarks/ClusterLog.Sweep",
                   "chaos-tests/ClusterLog.OutboxShop", "chaos-tests/ClusterLog.SpoolWriter")
VERSION_COMMANDS = {"NATS": ["nats-server", "--version"], "RabbitMQ": [str(RABBITMQ / "rabbitmqctl"), "version"],
                    "Redis": ["redis-server", "--version"]}


def main() -> None:
    options = read_arguments()
    paths = {name: options.results / f"{name}.json" for name in BENCHMARKS}
    results = {name: json.loads(path.read_text()) for name, path in paths.items() if path.exists()}
    pending = options.only or [name for name in BENCHMARKS if tables.problem(name, results.get(name))]
    if "compare-kafka" in pending and not (options.kafka and options.kafka_pids and options.kafka_version):
        sys.exit("error: compare-kafka needs --kafka, --kafka-pids and --kafka-version; --only runs others without it")
    options.results.mkdir(parents=True, exist_ok=True)
    tools = pathlib.Path(harness.TOOLS or options.results / "build").resolve()
    if not harness.TOOLS and not (tools / "clusterlog-server").exists():
        subprocess.run([ROOT / "deploy/publish", tools], check=True)
    setup = describe(tools)
    tables.require_setup(results, setup)
    if pending:
        harness.build(*LOAD_GENERATORS)
    os.environ.update(CLUSTERLOG_TOOLS=str(tools), NO_BUILD="1")

    for name in pending:
        # If a repetition fails, the earlier result must not be published in its place.
        paths[name].unlink(missing_ok=True)
        results.pop(name, None)
        say(f"{name}: started")
        try:
            [attempt] = host.once(functools.partial(measure, name, options))
        except (OSError, subprocess.CalledProcessError) as error:
            say(f"{name}: FAILED: {error}")
            continue
        steal_max = BENCHMARKS[name].steal_max
        if attempt.stolen > steal_max:
            say(f"{name}: FAILED: CPU steal was {attempt.stolen:.1f}%, above {steal_max}%; run it again")
            continue
        results[name] = attempt.result | {"setup": setup, "steal": round(attempt.stolen, 1)}
        tables.require_setup(results, describe(tools))
        paths[name].write_text(json.dumps(results[name], indent=2) + "\n")
        say(f"{name}: {tables.problem(name, results[name]) or 'saved'}")

    write_documents(results)
    wanted_tables = {BENCHMARKS[name].table for name in pending}
    needed = [name for name, benchmark in BENCHMARKS.items() if benchmark.table in wanted_tables]
    problems = [f"{name}: {text}" for name in needed if (text := tables.problem(name, results.get(name)))]
    if problems:
        sys.exit("\n  ".join(["error: the tables of these benchmarks were not written:", *problems]))


def write_documents(results: tables.Results) -> None:
    PAGE.write_text(tables.render_page(results, PAGE.read_text()))
    README.write_text(tables.render_readme(results, README.read_text()))
    complete = tables.complete_tables(results)
    if all(BENCHMARKS[name].table in complete for name in tables.COMPARISONS):
        CHART.write_text(tables.render_chart(results))
    say(f"tables written: {', '.join(sorted(complete)) or 'none'}")


def read_arguments() -> argparse.Namespace:
    parser: argparse.ArgumentParser = harness.parser(__doc__)
    parser.add_argument("--results", type=pathlib.Path, default=ROOT / "out/benchmarks", help="default: out/benchmarks")
    parser.add_argument("--only", nargs="+", choices=BENCHMARKS, metavar="NAME", help=", ".join(BENCHMARKS))
    parser.add_argument("--kafka", metavar="HOST:PORT", help="passed to `compare`, as are the next two")
    parser.add_argument("--kafka-pids", nargs="+", metavar="PID")
    parser.add_argument("--kafka-client", choices=("librdkafka", "java"), default="librdkafka")
    parser.add_argument("--kafka-version", help="for the setup line")
    return parser.parse_args()


def describe(tools: pathlib.Path) -> dict[str, Any]:
    """Identifies the host and the build."""
    if not (tools / "libcoreclr.so").exists():
        sys.exit(f"error: {tools} is not a precompiled build; make one with deploy/publish")
    digest = hashlib.sha256()
    for path in sorted(tools.glob("[Cc]luster[Ll]og*")):
        digest.update(path.read_bytes())
    version = subprocess.check_output([tools / "clusterlog-server", "--version"], text=True)
    model = re.search(r"model name\s*: (.*)", pathlib.Path("/proc/cpuinfo").read_text())
    # Virtual machines often share a host name, and may get other hardware when they restart.
    boot = pathlib.Path("/proc/sys/kernel/random/boot_id").read_text().strip()
    return {"boot": boot, "cpu": model[1] if model else platform.machine(),
            "cores": len(os.sched_getaffinity(0)), "commit": version.strip().rpartition("+")[2][:8],
            "build": digest.hexdigest()[:16]}


def measure(name: str, options: argparse.Namespace) -> tables.Result:
    extra, shown, versions = [], "", []
    if name == "compare-kafka":
        extra = ["--kafka-client", options.kafka_client, "--kafka", options.kafka, "--kafka-pids", *options.kafka_pids]
        shown = f" \\\n  --kafka-client {options.kafka_client} --kafka HOST:PORT --kafka-pids PID PID PID"
        versions = [f"Kafka {options.kafka_version}"]
    if name == "compare":
        install()
        for peer, command in VERSION_COMMANDS.items():
            number = re.findall(r"\d+\.\d+\.\d+", subprocess.check_output(command, text=True))[0]
            versions.append(f"{peer} {number}")
    return {"command": BENCHMARKS[name].command, "options": shown, "versions": versions,
            "date": time.strftime("%Y-%m-%d"), "samples": collect(BENCHMARKS[name], extra)}


def collect(benchmark: Benchmark, extra: list[str]) -> dict[str, list[float]]:
    samples: dict[str, list[float]] = {}
    command = [sys.executable, str(ROOT / benchmark.launcher), *shlex.split(benchmark.command), *extra]
    with tempfile.NamedTemporaryFile("r") as file:
        for _ in range(benchmark.runs):
            subprocess.run(command, env=os.environ | {"BENCHMARK_SAMPLES": file.name}, check=True)
        for name, values in map(json.loads, file):
            samples.setdefault(name, []).extend(values)
    return samples


if __name__ == "__main__":
    main()
