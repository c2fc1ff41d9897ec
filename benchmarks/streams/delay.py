#!/usr/bin/env python3
"""One partition with round trips of 0, 2 and 20 ms between brokers, against the last release and plain TCP, in turns.

Runs in its own network namespace, and needs /dev/net/tun. The delay takes CPU, so compare with the row for 0 ms, not with other benchmarks.
"""
import collections
import contextlib
import os
import pathlib
import socket
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

import bare
import cluster as harness
from against import Version, add_baseline_options, baseline
from delay_line import FAR, NEAR, delay_line
from spread import compared, spread

import samples

LOAD = "bench produce --topic one --partitions 1 --config retention.time=1s --duration=3s"


class Distant(Version):
    """Peers reach each other through the delay line. Clients do not."""

    peer_host = NEAR

    def way_in(self, broker):
        return "--cluster", self.members.replace("127.0.0.1", FAR)


def plain_tcp():
    """MB/s of one connection."""
    def drain(connection):
        while connection.recv(bare.PIECE_BYTES):
            pass

    piece = bytes(bare.PIECE_BYTES)
    with (socket.create_server((NEAR, 0)) as listener, socket.create_connection((FAR, listener.getsockname()[1])) as near,
          listener.accept()[0] as far, ThreadPoolExecutor() as pool):
        pool.submit(drain, far)
        rate = bare.speed(lambda: near.sendall(piece))
        near.shutdown(socket.SHUT_WR)
    return rate


def measure(versions, rounds):
    found = collections.defaultdict(lambda: ([], []))
    for _ in range(rounds):
        for index, version in enumerate(versions):
            found["MB/s"][index].append(version.cli(*LOAD.split(), "--warm-up=2s")["mbPerSecond"])
            paced = version.cli(*LOAD.split(), "--warm-up=500ms", "--rate=1000", "--linger=1")["latencyMs"]
            for name in ("p50", "p99"):
                found[f"ack {name} at 1,000/s, ms"][index].append(paced[name])
    return found | {"plain TCP, MB/s": ([plain_tcp() for _ in range(rounds)], [])}


def main():
    parser = harness.parser(__doc__, ("rounds", 3))
    add_baseline_options(parser)
    parser.add_argument("--round-trips", nargs="+", type=float, default=[0, 2, 20], metavar="MS")
    parser.add_argument("--send-buffer-mib", type=int, help="the maximum of net.ipv4.tcp_wmem in the namespace")
    parser.add_argument("--no-baseline", action="store_true", help="measure only this build")
    options = parser.parse_args()
    if "IN_SANDBOX" not in os.environ:
        harness.build()
        if options.no_baseline:
            options.binaries = [harness.SERVER, harness.CLI]  # So that no release is built.
        with baseline(options) as programs:
            sys.exit(subprocess.call(["unshare", "-rn", sys.executable, *sys.argv, "--binaries", *programs], env=os.environ | {"IN_SANDBOX": "1"}))

    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    if options.send_buffer_mib:
        pathlib.Path("/proc/sys/net/ipv4/tcp_wmem").write_text(f"4096 16384 {options.send_buffer_mib << 20}")
    for milliseconds in options.round_trips:
        # New connections for each, because TCP remembers the shortest round trip.
        with delay_line(milliseconds), contextlib.ExitStack() as stack:
            versions = [stack.enter_context(Distant(3, harness.SERVER, harness.CLI, 0))]
            if not options.no_baseline:
                versions.append(stack.enter_context(Distant(3, *options.binaries, 100)))
            for version in versions:
                version.cli(*LOAD.split(), "--warm-up=5s")
            for name, (values, released) in measure(versions, options.rounds).items():
                samples.record(f"{milliseconds:g} ms, {name}", values)
                text = compared(values, released) if released else spread(values)
                harness.say(f"{milliseconds:g} ms, {name}: {text}")


if __name__ == "__main__":
    main()
