#!/usr/bin/env python3
"""Concurrent schema registrations through three brokers, with kill -9, give one id per schema.

Six clients register the same schemas at the same time, two through each broker: one under the schema's own subject, and
one under a subject that collects versions. A returned id must resolve on every running broker at once. Each broker is
killed in turn, so the metadata leader is among them, and at the end all three are.
"""
import concurrent.futures
import json
import sys
import threading
import time

import cluster as harness
import registry

REGISTRATIONS_PER_STEP = 24
VERSIONS_PER_SUBJECT = 10


class Ledger:
    """What the registry has promised. Thread safe."""

    def __init__(self) -> None:
        self.ids: dict[int, int] = {}
        self.subjects: dict[str, set[int]] = {}
        self.count = 0
        self.count_max = 0
        self.lock = threading.Lock()

    def add(self, number: int, subject: str, given: int) -> None:
        with self.lock:
            if self.ids.setdefault(number, given) != given:
                sys.exit(f"FAILED: schema {number} has the ids {self.ids[number]} and {given}")
            self.subjects.setdefault(subject, set()).add(given)
            self.count += 1


def schema(number: int) -> str:
    """They differ in one optional field, so any order of versions is compatible."""
    return json.dumps(json.loads(registry.avro_schema(f"field{number}")) | {"name": "Order"})


def resolves(broker: int, number: int, given: int) -> bool:
    """False while the broker is unavailable. A broker that answers must know the id."""
    status, found = registry.call(broker, f"/schemas/ids/{given}")
    if registry.is_unavailable(status):
        return False
    if status != 200 or json.loads(found["schema"]) != json.loads(schema(number)):
        sys.exit(f"FAILED: broker {broker} resolves id {given} of schema {number} to {status} {found}")
    return True


def register(broker: int, collects: bool, ledger: Ledger, stop: threading.Event) -> None:
    number = 0
    while not stop.is_set():
        if ledger.count >= ledger.count_max:
            stop.wait(0.01)
            continue
        subject = f"many-{number // VERSIONS_PER_SUBJECT}" if collects else f"one-{number}"
        status, answer = registry.call(broker, f"/subjects/{subject}/versions", {"schema": schema(number)})
        if registry.is_unavailable(status):
            stop.wait(0.05)
            continue
        if status != 200:
            sys.exit(f"FAILED: broker {broker} refuses schema {number} with {status} {answer}")
        ledger.add(number, subject, answer["id"])
        for other in (1, 2, 3):
            resolves(other, number, answer["id"])
        # Join the others at the newest schema, so that the registrations race.
        number = max(number + 1, len(ledger.ids) - 1)


def kill_in_turn(cluster: harness.Cluster, ledger: Ledger, clients: list[concurrent.futures.Future[None]]) -> None:
    def progress() -> None:
        goal = ledger.count + REGISTRATIONS_PER_STEP
        # The clients go on beyond the goal, so a kill meets requests in flight. Then they leave the cores to a restart.
        ledger.count_max = goal + 2 * REGISTRATIONS_PER_STEP
        harness.wait_for("registrations", lambda: ledger.count >= goal or any(one.done() for one in clients), 60)
        for client in filter(concurrent.futures.Future.done, clients):
            client.result()

    progress()
    for broker in cluster.ids():
        cluster.kill(broker)
        harness.say(f"killed broker {broker} after {ledger.count} registrations")
        progress()
        cluster.start(broker)
        cluster.wait_ready()
    progress()


def verify(broker: int, ledger: Ledger) -> None:
    harness.wait_for(f"broker {broker} serving schemas", lambda: resolves(broker, 0, ledger.ids[0]), 60)
    status, listed = registry.call(broker, "/schemas")
    if status != 200:
        sys.exit(f"FAILED: broker {broker} lists schemas with {status} {listed}")
    texts = {(row["id"], json.dumps(json.loads(row["schema"]), sort_keys=True)) for row in listed}
    if not len(texts) == len({given for given, _ in texts}) == len({text for _, text in texts}):
        sys.exit(f"FAILED: on broker {broker}, ids and schemas do not match one to one")
    for subject, promised in ledger.subjects.items():
        rows = [row for row in listed if row["subject"] == subject]
        stored = {row["id"] for row in rows}
        if not promised <= stored or [row["version"] for row in rows] != list(range(1, len(stored) + 1)):
            sys.exit(f"FAILED: on broker {broker}, {subject} should have the ids {promised}, and has {rows}")
    if not all(resolves(broker, number, given) for number, given in ledger.ids.items()):
        sys.exit(f"FAILED: broker {broker} became unavailable")


def main() -> None:
    harness.arguments(__doc__)
    harness.build()
    ledger, stop, started = Ledger(), threading.Event(), time.monotonic()
    with harness.Cluster(arguments_of=registry.arguments) as cluster:
        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            clients = [pool.submit(register, broker, collects, ledger, stop)
                       for broker in cluster.ids() for collects in (False, True)]
            try:
                kill_in_turn(cluster, ledger, clients)
            finally:
                cluster.kill_all()
                stop.set()
            for client in clients:
                client.result()
        for broker in cluster.ids():
            cluster.start(broker)
        for broker in cluster.ids():
            verify(broker, ledger)
    seconds = time.monotonic() - started
    harness.say(f"ok: {ledger.count} registrations of {len(ledger.ids)} schemas, one id each, in {seconds:.0f} s")


if __name__ == "__main__":
    main()
