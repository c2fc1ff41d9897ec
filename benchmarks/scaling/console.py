#!/usr/bin/env python3
"""Page load times of the web console with 1,000 topics and 10,000 partitions, and what an open console costs.

Needs Chromium and `npm ci` in tests/console. The browser shares the machine with three brokers and the load.
Throughput runs in turns with the overview open and closed, before and after the topics are created. Memory is the growth of the
serving broker's resident set since before its first page, minus that of the other two. Exit code 1 means that a target was missed.
"""
import concurrent.futures
import json
import statistics
import subprocess
import sys
import time
import urllib.request

import cluster as harness
from process import resident_mib

import samples

LOAD = "bench produce --topic stream --partitions 12 --config retention.bytes=32MiB --warm-up=1s --duration=5s"
SETTLE_SECONDS = 3  # Loading a page and drawing its first charts is a one-time cost, which page_times covers.
PAGES = ["/", "/brokers", "/partitions", "/partitions?page=200", "/topics", "/topics/view?name=topic-0", "/groups", "/queues",
         "/dead-letters", "/users", "/acls", "/quotas", "/audit", "/settings", "/tiering", "/backups", "/push",
         "/exchanges", "/exchanges/view?name=amq.topic"]


def url(broker, path):
    return f"http://127.0.0.1:{harness.Cluster.port(broker) + 2}{path}"


def visit(browser, path):
    """Opens a page of broker 1, or none, and returns its load time in milliseconds."""
    print(url(1, path) if path else "about:blank", file=browser.stdin, flush=True)
    return float(browser.stdout.readline() or sys.exit(f"FAILED: the browser did not show {path}"))


def extra_mib(cluster):
    serving, *others = (resident_mib(process) for process in cluster.processes.values())
    return serving - statistics.mean(others)


def cost(cluster, browser, rounds, baseline_mib):
    """Whether an open overview meets both targets."""
    rates, memory = {None: [], "/": []}, []
    for turn in range(rounds):
        for path in (None, "/") if turn % 2 else ("/", None):
            visit(browser, path)
            time.sleep(SETTLE_SECONDS)
            rates[path].append(cluster.cli(*LOAD.split())["mbPerSecond"])
            if path:
                memory.append(extra_mib(cluster) - baseline_mib)
    ratios = [opened / closed for closed, opened in zip(rates[None], rates["/"], strict=True)]
    ratio, mib = statistics.median(ratios), statistics.median(memory)
    harness.say(f"throughput: {statistics.median(rates['/']):.0f} MB/s open, {statistics.median(rates[None]):.0f} closed,"
                f" ratio {ratio:.2f} ({min(ratios):.2f} to {max(ratios):.2f}), target over 0.95")
    harness.say(f"memory: {mib:+.0f} MiB ({min(memory):+.0f} to {max(memory):+.0f}), target under 40")
    return ratio > 0.95 and mib < 40


def create_topic(number):
    """Uses the brokers in turn, so that the API costs each the same memory."""
    body = json.dumps({"name": f"topic-{number}", "partitions": 10, "replicas": 3}).encode()
    request = urllib.request.Request(url(number % 3 + 1, "/api/v1/topics"), body, {"Content-Type": "application/json"})
    urllib.request.urlopen(request, timeout=120).close()


def page_times(browser):
    """Whether every page's median is within a second. The first visit also compiles the page's code."""
    medians = []
    for path in PAGES:
        times = [visit(browser, path) for _ in range(3)]
        medians.append(statistics.median(times))
        harness.say(f"{path}: {medians[-1]:.0f} ms, first visit {times[0]:.0f} ms, target under 1000")
    return max(medians) < 1000


def idle_pages(cluster: harness.Cluster, browser: subprocess.Popen[str], rounds: int, topics: int) -> None:
    with concurrent.futures.ThreadPoolExecutor(12) as pool:
        list(pool.map(create_topic, range(topics)))
    cluster.wait_ready()
    baseline_mib = extra_mib(cluster)
    first = visit(browser, "/")
    slowest = [max(visit(browser, path) for path in PAGES) for _ in range(rounds + 1)][1:]
    mib = extra_mib(cluster) - baseline_mib
    samples.record("first page", [first])
    samples.record("slowest page", slowest)
    samples.record("memory", [mib])
    harness.say(f"first page {first:.0f} ms; each warm round's slowest {[*map(round, slowest)]} ms; {mib:+.0f} MiB")


def main():
    parser = harness.parser(__doc__, ("rounds", 3), ("topics", 1000))
    parser.add_argument("--pages-only", action="store_true", help="measure the pages of an idle cluster")
    options = parser.parse_args()
    harness.build()
    driver = ["node", harness.ROOT / "tests/console/support/browse.js"]
    with (harness.Cluster(extra=["--web", "console"]) as cluster,
          subprocess.Popen(driver, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as browser):
        if options.pages_only:
            idle_pages(cluster, browser, options.rounds, options.topics)
            return
        for _ in range(2):
            cluster.cli(*LOAD.split())
        baseline_mib = extra_mib(cluster)
        harness.say(f"12 partitions; the first page after the broker's start took {visit(browser, '/'):.0f} ms")
        cluster.cli(*LOAD.split())  # not counted: the broker is still compiling the console
        met = [cost(cluster, browser, options.rounds, baseline_mib)]
        visit(browser, None)
        with concurrent.futures.ThreadPoolExecutor(12) as pool:
            list(pool.map(create_topic, range(options.topics)))
        cluster.wait_ready()
        harness.say(f"{options.topics:,} more topics with {10 * options.topics:,} partitions")
        met += [cost(cluster, browser, options.rounds, baseline_mib), page_times(browser)]
        harness.say(f"memory after visiting every page: {extra_mib(cluster) - baseline_mib:+.0f} MiB")
    if not all(met):
        samples.missed()


if __name__ == "__main__":
    main()
