#!/usr/bin/env python3
"""The AMQP gateway against RabbitMQ's quorum queues with the same client, 1,000 idle queues, and a dead broker.

Three servers, three queues, 1 KB messages. The first round warms up and is not counted. Exit code 1 means that a target was missed.
RABBITMQ_BIN names the folder with rabbitmq-server, for example that of conda-forge's RabbitMQ 4. The default is Debian's.
"""
import importlib
import statistics
import subprocess
import time
import types

import cluster as harness
import compilers
import peers
from process import cpu_seconds, resident_mib
from spread import compared

import samples

KIND = "rabbitmq-quorum"
CONSUMERS = {"consume, ack each": {"ack_every": 1, "prefetch": 300}, "consume, ack 1,000": {"ack_every": 1000, "prefetch": 2000}}
IDLE_QUEUES, IDLE_SECONDS, IDLE_MIB_MAX = 1000, 10, 256
WARM_UP_SECONDS = 15
EXCHANGE_RATIO_MIN = 0.9


class Gateway(harness.Cluster):
    options = ()
    measure = peers.Peer.measure

    def __init__(self):
        super().__init__(arguments_of=lambda broker: ("--amqp-listen", f"127.0.0.1:{self.port(broker) + 4}"))

    def ports(self, _kind):
        return [self.port(broker) + 4 for broker in self.ids()]


def server_cpu_seconds(servers):
    """Includes child processes, because RabbitMQ runs under a shell script."""
    pids = [str(one.pid) for one in (servers.processes.values() if isinstance(servers, Gateway) else servers.processes)]
    pids += subprocess.run(["pgrep", "-P", ",".join(pids)], capture_output=True, text=True, check=False).stdout.split()
    return sum(cpu_seconds(types.SimpleNamespace(pid=pid)) for pid in pids)


def measure(servers, name, workload, **options):
    before = server_cpu_seconds(servers)
    run = servers.measure(KIND, workload, **peers.QUEUES, **options, warm_up=0)
    micros = (server_cpu_seconds(servers) - before) / run["records"] * 1e6
    harness.say(f"{type(servers).__name__}: {name}: {run['recordsPerSecond']:,.0f}/s, {micros:.0f} µs of server CPU each")
    return run


def throughput(system, rounds, seconds):
    """The median messages per second of each workload."""
    rates = {}
    with system() as servers:
        for round_number in range(rounds + 1):
            for name, shape in CONSUMERS.items():
                filled = measure(servers, "confirmed publish", "produce", duration=seconds)
                drained = measure(servers, name, "consume", **shape, count=filled["records"])
                if round_number:
                    rates.setdefault("confirmed publish", []).append(filled["recordsPerSecond"])
                    rates.setdefault(name, []).append(drained["recordsPerSecond"])
    return {name: statistics.median(values) for name, values in rates.items()}


def compare(rounds, seconds):
    ours, theirs = (throughput(system, rounds, seconds) for system in (Gateway, peers.RabbitMq))
    for name, rate in ours.items():
        harness.say(f"{name}: {rate:,.0f}/s against {theirs[name]:,.0f}/s, {rate / theirs[name]:.1f} times")
    return all(rate >= theirs[name] * (1 if name in CONSUMERS else 2) for name, rate in ours.items())


def exchange(rounds: int, seconds: int) -> bool:
    """Confirmed publishing through a direct exchange against the default exchange, in turns."""
    def rate(duration: int, **options: str) -> float:
        run = cluster.measure(KIND, "produce", **peers.QUEUES, **options, duration=duration, warm_up=1)
        return float(run["recordsPerSecond"])

    routed, named = [], []
    with Gateway() as cluster:
        rate(WARM_UP_SECONDS, exchange="amq.direct")
        for _ in range(rounds):
            named.append(rate(seconds))
            routed.append(rate(seconds, exchange="amq.direct"))
    ratios = [new / old for new, old in zip(routed, named, strict=True)]
    samples.record("publish per second", named)
    samples.record("exchange ratio", ratios)
    harness.say(f"messages/s through an exchange: {compared(routed, named)}; target at least {EXCHANGE_RATIO_MIN}")
    return statistics.median(ratios) >= EXCHANGE_RATIO_MIN


def idle():
    """Each queue gets one message."""
    with Gateway() as cluster:
        cluster.measure(KIND, "produce", partitions=IDLE_QUEUES, rate=IDLE_QUEUES, duration=1, warm_up=0)
        # The JIT goes on optimizing the code of that burst for a while.
        compilers.warm_up([compilers.Side(time.sleep, cluster.pids())], IDLE_SECONDS / 2)
        brokers = cluster.processes.values()
        before = sum(map(cpu_seconds, brokers))
        time.sleep(IDLE_SECONDS)
        share = (sum(map(cpu_seconds, brokers)) - before) / IDLE_SECONDS / len(brokers)
        largest = max(map(resident_mib, brokers))
        samples.record("idle MiB", [largest])
        harness.say(f"{IDLE_QUEUES:,} idle queues: {largest:.0f} MiB on the largest broker, {share:.1%} of a core each")
        return largest <= IDLE_MIB_MAX


def failover() -> bool:
    """Only this part needs pika."""
    return bool(importlib.import_module("amqp_failover").run(Gateway))


def main():
    parser = harness.parser(__doc__, ("rounds", 2), ("seconds", 3))
    parser.add_argument("--only", choices=("throughput", "exchange", "idle", "failover"))
    options = parser.parse_args()
    harness.build("benchmarks/ClusterLog.Peers")
    parts = {"throughput": lambda: compare(options.rounds, options.seconds), "idle": idle, "failover": failover}
    parts["exchange"] = lambda: exchange(options.rounds, options.seconds)
    met = [part() for name, part in parts.items() if options.only in (None, name)]
    if not all(met):
        samples.missed()


if __name__ == "__main__":
    main()
