#!/usr/bin/env python3
"""Pipelined XADD with StackExchange.Redis: three brokers against Redis with `appendfsync always` and one replica.

One connection sends batches of 64 KiB to one stream, with up to `window` entries unanswered. The systems take turns.
ClusterLog answers when two of three brokers have fsynced an entry. Redis answers when its primary has, and is measured
twice: with `WAIT 1` after each batch, which also waits until the replica has received the batch, and without. Only the
former survives the loss of a server, so the target applies to it: exit code 1 means less than twice its rate.
"""
import statistics
import sys

import cluster as harness
from peers import SyncedRedis, run_load
from spread import compared, spread

import samples

RATIO_MIN = 2

# How long a portable build's JIT compiler is busy under a new load.
JIT_SECONDS = 25
OURS, WAITING, NOT_WAITING = "ClusterLog", "Redis with WAIT 1", "Redis without WAIT"


class RedisPair(SyncedRedis):
    size = 2


def redis_port(broker: int) -> int:
    return int(harness.Cluster.port(broker)) + 7


def listen(broker: int) -> tuple[str, str]:
    return "--set", f"Redis.Listen=127.0.0.1:{redis_port(broker)}"


def main() -> int:
    options = harness.arguments(__doc__, ("rounds", 5), ("seconds", 5), ("value_bytes", 100), ("window", 4096))
    harness.build("benchmarks/ClusterLog.Peers")
    load = {"partitions": 1, "record_size": options.value_bytes, "duration": options.seconds, "window": options.window}
    with harness.Cluster(arguments_of=listen), RedisPair(harness.PORT_BASE + 100) as redis:
        targets = {OURS: (redis_port(1), 0), WAITING: (redis.port(0), 1), NOT_WAITING: (redis.port(0), 0)}
        rates: dict[str, list[float]] = {name: [] for name in targets}
        run_load("produce", "redis", [redis_port(1)], warm_up=JIT_SECONDS, **load)
        for _ in range(options.rounds):
            for name, (port, replicas) in targets.items():
                result = run_load("produce", "redis", [port], wait_for=replicas, warm_up=2, **load)
                rates[name].append(result["recordsPerSecond"] / 1000)
                samples.record(name, rates[name][-1:])
                harness.say(f"{name}: {result['recordsPerSecond']:,.0f} entries/s, "
                            f"the client used {result['setup']['clientCores']} cores")
    harness.say(f"{OURS}: {spread(rates[OURS])} thousand entries/s")
    for name in (WAITING, NOT_WAITING):
        harness.say(f"against {name}: {compared(rates[OURS], rates[name])}")
    if statistics.median(rates[OURS]) < RATIO_MIN * statistics.median(rates[WAITING]):
        samples.missed()
    return 0


if __name__ == "__main__":
    sys.exit(main())
