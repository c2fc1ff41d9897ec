#!/usr/bin/env python3
"""Messages published, pulled and acknowledged per second with Google's .NET client, on three brokers.

One process publishes through broker 1 and subscribes through broker 2 at the same time, with up to `window` messages
between the two. The topic has the gateway's defaults: one partition, three replicas, and fsync on a majority. It is
measured with PublisherClient and SubscriberClient on default settings, and with the API clients under them. Exit code 1
means that a message was lost or repeated, or that the former's median is below 30,000 messages/s.
"""
import os
import statistics
import sys

import cluster as harness
from peers import run_load
from redis_xadd import JIT_SECONDS
from spread import spread

import samples

RATE_MIN = 30_000
CLIENTS = {"pubsub": "PublisherClient and SubscriberClient", "pubsub-api": "the API clients"}


def pubsub_port(broker: int) -> int:
    return int(harness.Cluster.port(broker)) + 8


def listen(broker: int) -> tuple[str, str]:
    return "--set", f"PubSub.Listen=127.0.0.1:{pubsub_port(broker)}"


def main() -> int:
    options = harness.arguments(__doc__, ("rounds", 5), ("seconds", 5), ("value_bytes", 100), ("window", 10_000))
    harness.build("benchmarks/ClusterLog.Peers")
    os.environ["METADATA_SERVER_DETECTION"] = "none"
    load = {"record_size": options.value_bytes, "duration": options.seconds, "window": options.window, "warm_up": 8}
    rates: dict[str, list[float]] = {kind: [] for kind in CLIENTS}
    with harness.Cluster(arguments_of=listen):
        run_load("pipeline", "pubsub", [pubsub_port(1), pubsub_port(2)], **load | {"warm_up": JIT_SECONDS})
        for _ in range(options.rounds):
            for kind in reversed(CLIENTS):
                result = run_load("pipeline", kind, [pubsub_port(1), pubsub_port(2)], **load)
                rates[kind].append(result["recordsPerSecond"])
                harness.say(f"{CLIENTS[kind]}: {result['recordsPerSecond']:,.0f} messages/s, "
                            f"the client used {result['setup']['clientCores']} cores")
    for kind, name in CLIENTS.items():
        samples.record(kind, rates[kind])
        harness.say(f"{name}: {spread([rate / 1000 for rate in rates[kind]])} thousand messages/s")
    if statistics.median(rates["pubsub"]) < RATE_MIN:
        samples.missed()
    return 0


if __name__ == "__main__":
    sys.exit(main())
