#!/usr/bin/env python3
"""A 16 MiB record passes a spool, a delay, push, a follower fetch and a partition move, with TLS between all brokers.

The CLI of release 0.2.0, which cannot receive the record, must get a clear error and the records around it.
"""
import base64
import http.server
import os
import subprocess
import sys
import threading
import time
from typing import Any

import cluster as harness
import versions
from secure_cluster import SecureCluster, settings

VALUE = base64.b64encode(os.urandom(12 << 20))
LINES = b"before\n" + VALUE + b"\nafter\n"
TOPIC = "app.large"
DELAY_SECONDS = 5
PUSHED: list[bytes] = []


class Endpoint(http.server.BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        PUSHED.append(self.rfile.read(int(self.headers["Content-Length"])))
        self.send_response(204)
        self.end_headers()


def check(what: str, holds: bool) -> None:
    if not holds:
        sys.exit(f"FAILED: {what}")
    harness.say(what)


def run(cluster: Any, *arguments: str, lines: bytes = b"", old_cli: Any = None) -> subprocess.CompletedProcess[bytes]:
    command = [*harness.launcher(old_cli or harness.CLI), *arguments, "--bootstrap", cluster.bootstrap]
    command += cluster.login("admin")
    done = subprocess.run(command, input=lines, capture_output=True, timeout=120, check=False)
    sys.stderr.buffer.write(done.stderr)
    return done


def partition(cluster: Any) -> Any:
    return cluster.admin("topic", "describe", TOPIC)["partitions"][0]


def spool_and_delay(cluster: Any) -> None:
    cluster.admin("subscription", "create", "app.delayed", "--topic", TOPIC)
    started = time.monotonic()
    spooled = run(cluster, "produce", TOPIC, "--spool", str(cluster.folder / "spool"), "--spool-record-bytes", "17MiB",
                  "--deliver-after", f"{DELAY_SECONDS}s", lines=LINES)
    check("the spool forwards the record", spooled.returncode == 0)
    worked = run(cluster, "subscription", "consume", "app.delayed", "--follow", "--max", "3")
    check("a worker gets it after its delay",
          sorted(worked.stdout.split()) == sorted(LINES.split()) and time.monotonic() - started >= DELAY_SECONDS)


def push(cluster: Any) -> None:
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Endpoint) as endpoint:
        threading.Thread(target=endpoint.serve_forever, daemon=True).start()
        cluster.admin("subscription", "create", "app.pushed", "--topic", TOPIC)
        cluster.admin("push", "set", "app.pushed", f"http://127.0.0.1:{endpoint.server_port}/")
        harness.wait_for("three pushes", lambda: len(set(PUSHED)) >= 3, 60)
        endpoint.shutdown()
    check("push delivers it", set(PUSHED) == set(LINES.split()))


def move_and_fetch_from_follower(cluster: Any) -> None:
    before = partition(cluster)
    (new,) = set(cluster.ids()) - set(before["replicas"])
    cluster.admin("partition", "move", TOPIC, "0", "--to", f"{before['leader']},{new}")
    harness.wait_for("the move", lambda: set(partition(cluster)["replicas"]) == {before["leader"], new}, 60, 0.5)
    fetched = run(cluster, "consume", TOPIC, "--rack", f"rack-{new}")
    check("a consumer gets it after a move", fetched.stdout == LINES)
    check("the new follower has served it", cluster.metric(new, "clusterlog_broker_fetch_bytes_total") > len(VALUE))


def read_with_release(cluster: Any, old_cli: Any) -> None:
    fetched = run(cluster, "consume", TOPIC, old_cli=old_cli)
    check("an old consumer stops at it with an error",
          fetched.returncode == 1 and fetched.stdout == b"before\n" and b"FrameTooLarge" in fetched.stderr)
    check("an old consumer can start behind it",
          run(cluster, "consume", TOPIC, "--from", "2", old_cli=old_cli).stdout == b"after\n")
    cluster.admin("subscription", "create", "app.old", "--topic", TOPIC, "--config", "failures.max=1")
    worked = run(cluster, "subscription", "consume", "app.old", "--follow", "--max", "2", old_cli=old_cli)
    check("an old worker gets the other records", sorted(worked.stdout.split()) == [b"after", b"before"])
    harness.wait_for("the dead letter", lambda: VALUE in run(cluster, "consume", "app.old.dead").stdout, 60, 0.5)
    harness.say("the record is a whole dead letter")


def main() -> None:
    harness.arguments(__doc__)
    harness.build()
    cluster = SecureCluster(0, tls=True)
    cluster.extra += settings({"Push.AllowedDestinations": "127.0.0.1"})
    cluster.arguments_of = lambda broker: settings({"Rack": f"rack-{broker}"})
    release = versions.build(versions.releases()[1], cluster.folder / "release")
    with cluster:
        cluster.admin(
            "topic", "create", TOPIC, "--partitions", "1", "--replicas", "2", "--config", "max.record.bytes=17MiB")
        spool_and_delay(cluster)
        push(cluster)
        move_and_fetch_from_follower(cluster)
        read_with_release(cluster, release.cli)


if __name__ == "__main__":
    main()
