#!/usr/bin/env python3
"""How fast rejected, expired, delayed and redriven messages move, against publishing and RabbitMQ's quorum queues.

Three servers, one queue and one AMQP client. Each load moves a backlog that becomes due at once. RabbitMQ redrives with
its shovel. It has no delayed exchange without a third-party plugin, so ours is compared with its expiry. The first
round warms up and is not counted. Exit code 1 means that a target was missed.
RABBITMQ_BIN names the folder with rabbitmq-server, for example that of conda-forge's RabbitMQ 4.
"""
import argparse
import json
import pathlib
import statistics
import subprocess

import amqp_gateway
import cluster as harness
import peers
from process import peak_mib
from spread import spread

import samples

MOVES = {"reject": "reject", "redrive": "redrive", "expire": "expire", "delay": "expire"}  # Ours, and RabbitMQ's.
PUBLISH_SHARE_MIN = 0.5
LEAD_SECONDS = 5  # Publishing must end before the messages are due, also if it stalls.
Rates = dict[str, list[float]]


class RabbitMq(peers.RabbitMq):
    def command(self, server: int, folder: pathlib.Path) -> list[str]:
        command: list[str] = super().command(server, folder)
        (folder / "plugins").write_text("[rabbitmq_stream,rabbitmq_shovel].\n")
        return command

    def redrive(self) -> None:
        shovel = {"src-uri": "amqp://", "src-queue": "failed", "src-delete-after": "queue-length",
                  "dest-uri": "amqp://", "dest-queue": "work"}
        self.control("set_parameter", "shovel", "redrive", json.dumps(shovel)).check_returncode()


class ClusterLog(amqp_gateway.Gateway):
    def redrive(self) -> None:
        self.cli("dlq", "redrive", "work")


def run_round(servers: ClusterLog | RabbitMq, options: argparse.Namespace) -> dict[str, float]:
    def command(load: str, seconds: float = 0) -> list[str]:
        shape = {"count": options.count, "record_size": options.record_size, "duration": seconds}
        return list(peers.load_command(load, amqp_gateway.KIND, servers.ports(amqp_gateway.KIND), **shape))

    def run(load: str, seconds: float = 0) -> list[dict[str, float]]:
        return [json.loads(line) for line in subprocess.check_output(command(load, seconds)).splitlines()]

    published, rejected = run("reject")
    results = {"publish": published, "reject": rejected}
    with subprocess.Popen(command("await-redrive"), stdout=subprocess.PIPE) as waiting:
        assert waiting.stdout is not None
        waiting.stdout.readline()
        servers.redrive()
        results["redrive"] = json.loads(waiting.stdout.readline())
    for load in ("expire", "delay") if isinstance(servers, ClusterLog) else ("expire",):
        results[load] = run(load, 3 * published["seconds"] + LEAD_SECONDS)[1]
    return {name: result["recordsPerSecond"] for name, result in results.items()}


def measure(servers: ClusterLog | RabbitMq, options: argparse.Namespace) -> Rates:
    rates: Rates = {}
    for turn in range(options.rounds + 1):
        measured = run_round(servers, options)
        line = ", ".join(f"{name} {rate:,.0f}/s" for name, rate in measured.items())
        harness.say(f"{type(servers).__name__}: {line}")
        for name, rate in measured.items() if turn else ():
            rates.setdefault(name, []).append(rate)
    for name, values in rates.items():
        samples.record(f"{type(servers).__name__}: {name}", values)
    return rates


def main() -> None:
    parser = harness.parser(__doc__, ("rounds", 3), ("count", 100_000))
    parser.add_argument("--record-size", type=int, default=1024)
    parser.add_argument("--alone", action="store_true", help="leave out RabbitMQ")
    options = parser.parse_args()
    harness.build("benchmarks/ClusterLog.Peers")
    with ClusterLog() as cluster:
        ours = measure(cluster, options)
        peak = max(map(peak_mib, cluster.processes.values()))
    samples.record("peak MiB", [peak])
    theirs: Rates = {}
    if not options.alone:
        with RabbitMq() as rabbit:
            theirs = measure(rabbit, options)

    harness.say(f"publish: {spread(ours['publish'])} per second; the largest broker peaked at {peak:.0f} MiB")
    is_met = True
    for move, their_move in MOVES.items():
        rate = statistics.median(ours[move])
        share = rate / statistics.median(ours["publish"])
        their_rate = statistics.median(theirs.get(their_move, [0]))
        against = f", and {rate / their_rate:.1f} times RabbitMQ's {spread(theirs[their_move])}" if theirs else ""
        harness.say(f"{move}: {spread(ours[move])} per second, {share:.2f} of publishing{against}")
        is_met &= share >= PUBLISH_SHARE_MIN and rate > their_rate
    if not is_met:
        samples.missed()


if __name__ == "__main__":
    main()
