#!/usr/bin/env python3
"""Runs redis-py against `dev`, in RESP2 and RESP3.

Needs a Python with redis-py. PORT_BASE moves the ports. NO_BUILD=1 skips the Release build.
"""
import concurrent.futures
import pathlib
import sys
from typing import Any

import redis

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "chaos-tests/harness"))
import cluster as harness
import dev_server


def expect(what: str, found: object, wanted: object) -> None:
    if found != wanted:
        sys.exit(f"FAILED: {what}: expected {wanted!r}, found {found!r}")
    harness.say(f"ok: {what}")


def entries(reply: Any) -> Any:
    """The entries of a read's only stream. redis-py nests them differently in RESP2 and RESP3."""
    return next(iter(reply.values()))[0] if isinstance(reply, dict) else reply[0][1]


def work(client: Any, stream: str) -> None:
    client.xgroup_create(stream, "billing", id="$", mkstream=True)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        waiting = pool.submit(client.xreadgroup, "billing", "first", {stream: ">"}, count=1, block=60_000)
        first = client.xadd(stream, {"order": "0"})
        expect("a blocking read gets the entry", entries(waiting.result()), [(first, {"order": "0"})])

    # pipeline() wraps its commands in MULTI and EXEC.
    pipeline = client.pipeline()
    for order in range(1, 1000):
        pipeline.xadd(stream, {"order": order})
    ids = pipeline.execute()
    expect("a pipeline keeps its order", [entry[0] for entry in client.xrange(stream, f"({first}")], ids)

    claimed = client.xautoclaim(stream, "billing", "second", min_idle_time=0)[1]
    expect("another consumer claims the entry", claimed, [(first, {"order": "0"})])
    pipeline.xack(stream, "billing", first).xdel(stream, first)
    pipeline.xadd(f"{stream}:invoices", {"order": "0"}).xadd(f"{stream}:mails", {"order": "0"})
    expect("a transaction settles it and writes two streams", pipeline.execute()[:2], [1, 1])
    expect("its writes are visible", client.xlen(f"{stream}:mails"), 1)
    group = client.xinfo_groups(stream)[0]
    expect("the group reports its progress", (group["pending"], group["lag"]), (0, 999))
    expect("the streams are listed", len(list(client.scan_iter(f"{stream}*"))), 3)


def notify(client: Any, channel: str) -> None:
    with client.pubsub() as subscriber:
        subscriber.subscribe(channel)
        expect("a subscription is confirmed", subscriber.get_message(timeout=60)["type"], "subscribe")
        client.publish(channel, "opened")
        expect("a subscriber gets the message", subscriber.get_message(timeout=60)["data"], "opened")


def exercise(url: str) -> None:
    """Runs all checks against a cluster that does not have their streams yet, such as redis://127.0.0.1:6379."""
    for protocol in (2, 3):
        with redis.Redis.from_url(url, protocol=protocol, decode_responses=True) as client:
            work(client, f"orders:py{protocol}")
            notify(client, f"news.py{protocol}")


def main() -> None:
    harness.arguments(__doc__)
    harness.build()
    with dev_server.running():
        exercise(f"redis://127.0.0.1:{harness.PORT_BASE + dev_server.REDIS}")


if __name__ == "__main__":
    main()
