#!/usr/bin/env python3
"""Three brokers on links with a round trip and a cap: round trips per operation, full links, and catching up.

benchmarks/README.md describes the parts. Needs user namespaces, /dev/net/tun, `tc`, pika and confluent_kafka.
With Kafka's jars in KAFKA_CLASSPATH, it also measures transaction version 2.
"""
import argparse
import contextlib
import itertools
import os
import subprocess
import sys
from collections.abc import Callable
from functools import partial

import catch_up
import cluster as harness
import full_links
import namespaces
import round_trips
from against import add_baseline_options, baseline
from linked_cluster import Figures, LinkedCluster
from queues import PROJECT

import samples

PARTS: dict[str, Callable[[LinkedCluster], Figures]] = {
    "produce": round_trips.produce,
    "amqp": round_trips.amqp,
    "transactions": round_trips.transactions,
    "return": partial(catch_up.alone, catch_up.RETURN),
    "return-live": partial(catch_up.beside_load, catch_up.RETURN),
    "replica": partial(catch_up.alone, catch_up.NEW_REPLICA),
    "replica-live": partial(catch_up.beside_load, catch_up.NEW_REPLICA),
    "bulk": full_links.bulk,
}


def main() -> None:
    parser = harness.parser(__doc__)
    parser.add_argument("--round-trips", nargs="+", type=float, default=[2, 30, 100], metavar="MS")
    parser.add_argument("--caps", nargs="+", type=float, default=[0, 12.5], metavar="MB/S",
                        help="of each direction of each link; 0 is no cap")
    parser.add_argument("--only", nargs="+", choices=PARTS, default=[*PARTS])
    parser.add_argument("--set", nargs="+", default=[], metavar="NAME=VALUE", help="settings of all brokers")
    parser.add_argument("--congestion-control", metavar="NAME",
                        help="one of net.ipv4.tcp_allowed_congestion_control; default: the host's")
    add_baseline_options(parser)
    options = parser.parse_args()
    if min(options.round_trips) <= 0 or min(options.caps) < 0:
        parser.error("a round trip must be above 0, and a cap at least 0")
    if "IN_SANDBOX" not in os.environ:
        sys.exit(run_in_sandbox(options))

    namespaces.create(options.congestion_control)
    server, cli = options.binaries

    # Leaders are balanced over all topics, so the bulk load's are spread evenly only in a new cluster.
    wanted = [name for name in PARTS if name in options.only]
    series = [list(names) for _, names in itertools.groupby(wanted, lambda name: name == "bulk")]
    for round_trip_ms, cap, names in itertools.product(options.round_trips, options.caps, series):
        with namespaces.Links(round_trip_ms, cap) as links, LinkedCluster(links, server, cli, options.set) as cluster:
            report(str(links), {"plain TCP, MB/s": cluster.tcp_rate})
            for name in names:
                report(f"{links}, {name}", PARTS[name](cluster))


def run_in_sandbox(options: argparse.Namespace) -> int:
    harness.build(PROJECT)
    is_other_build = options.commit or options.binaries
    with baseline(options) if is_other_build else contextlib.nullcontext((harness.SERVER, harness.CLI)) as programs:
        command = ["unshare", "-rnm", sys.executable, *sys.argv, "--binaries", *programs]
        return subprocess.call(command, env=os.environ | {"IN_SANDBOX": "1"})


def report(subject: str, figures: Figures) -> None:
    for name, value in figures.items():
        samples.record(f"{subject}: {name}", [value])
        harness.say(f"{subject}: {name}: {value:.2f}")


if __name__ == "__main__":
    main()
