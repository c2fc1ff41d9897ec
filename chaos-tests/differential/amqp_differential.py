#!/usr/bin/env python3
"""RabbitMQ 4.2 and ClusterLog answer the same random AMQP operations alike.

Each seed is one program. Replies, deliveries, returns, confirms and queue counts are compared after every operation,
and accepted.py lists the differences that stay. Needs pika, and rabbitmq-server on the PATH or in RABBITMQ_BIN.
Exit code 1 means a difference, and 77 that RabbitMQ 4.2 is missing.
"""
import collections
import concurrent.futures
import contextlib
import functools
import os
import pathlib
import shutil
import sys

import cluster

from differential import accepted, lockstep, programs
from differential.frames import Connection
from differential.servers import Broker, RabbitMq

SKIPPED = 77
VERSION = "4.2."
PARALLEL_PROGRAMS = 4
DOCS = cluster.ROOT / "docs/protocols/rabbitmq.md"

# Neither server tells when it has finished its background work, so a fast run can start an operation too early. A
# difference therefore counts only if the slower runs show one too.
PACES = (lockstep.Pace(0, 4), lockstep.Pace(0.05, 10), lockstep.Pace(0.5, 30))


def main() -> int:
    parser = cluster.parser(__doc__)
    parser.add_argument("--seeds", type=parse_seeds, default="1..30", help="A..B or one seed (default: %(default)s)")
    seeds = parser.parse_args().seeds
    undocumented = [rule.name for rule in accepted.RULES if f"| {rule.name} |" not in DOCS.read_text()]
    if undocumented:
        sys.exit(f"FAILED: {DOCS} does not list: {', '.join(undocumented)}")
    server = shutil.which("rabbitmq-server", path=os.environ.get("RABBITMQ_BIN"))
    if server is None:
        print("skipped: rabbitmq-server is neither on the PATH nor in RABBITMQ_BIN")
        return SKIPPED

    cluster.build()
    with RabbitMq(pathlib.Path(server).parent) as rabbit, Broker() as broker:
        with contextlib.closing(Connection(rabbit.port(0))) as connection:
            version = connection.server_properties["version"]
        if not version.startswith(VERSION):
            print(f"skipped: this test needs RabbitMQ {VERSION}x, not {version}")
            return SKIPPED
        with concurrent.futures.ThreadPoolExecutor(PARALLEL_PROGRAMS) as pool:
            outcomes = list(pool.map(functools.partial(check, rabbit.port(0), broker.amqp_port), seeds))
    return summarize(outcomes)


def parse_seeds(text: str) -> range:
    first, _, last = text.partition("..")
    seeds = range(int(first), int(last or first) + 1)
    if not seeds:
        raise ValueError(text)
    return seeds


def check(their_port: int, our_port: int, seed: int) -> lockstep.Outcome:
    for pace in PACES:
        try:
            outcome = lockstep.run(functools.partial(programs.generate, seed), their_port, our_port, pace)
        except OSError as error:
            raise ConnectionError(f"a server stopped answering in seed {seed}") from error
        if outcome.difference is None:
            return outcome
        cluster.say(f"seed {seed}, at {pace}: {outcome.steps[-1]}\n  {outcome.difference}")
    print("\n  ".join([f"FAILED: seed {seed}", *outcome.steps, str(outcome.difference),
                       f"replay: chaos-tests/run amqp-differential --seeds {seed}"]), flush=True)
    return outcome


def summarize(outcomes: list[lockstep.Outcome]) -> int:
    for name, count in sum((outcome.accepted for outcome in outcomes), collections.Counter[str]()).most_common():
        print(f"accepted {count} times: {name}")
    failed = sum(outcome.difference is not None for outcome in outcomes)
    cluster.say(f"{len(outcomes)} seeds, {sum(len(outcome.steps) for outcome in outcomes)} operations, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
