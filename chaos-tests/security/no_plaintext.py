#!/usr/bin/env python3
"""A marker appears neither in a secure cluster's traffic nor in its files, and other clients connect.

Loopback proxies record the client and peer ports. A plaintext cluster is the control: it must show the marker in each place.
Needs openssl, Python's msgpack, and Node with `npm ci` run in tests/interop.
"""
import contextlib
import os
import secrets
import signal
import socket
import socketserver
import subprocess
import sys
import threading

import cluster as harness
from secure_cluster import SecureCluster, settings

MARKER = f"marker-{secrets.token_hex(8)}"
PROXY_OFFSET = 3


class Recorder(socketserver.ThreadingTCPServer):
    """Forwards to a broker's port, and appends each direction of each connection to `streams`."""

    allow_reuse_address = daemon_threads = True
    request_queue_size = 128

    def __init__(self, port, streams):
        self.port, self.streams = port, streams
        super().__init__(("127.0.0.1", port + PROXY_OFFSET), None)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def finish_request(self, request, _):
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", self.port)) as broker:
            threading.Thread(target=self.copy, args=(request, broker), daemon=True).start()
            self.copy(broker, request)

    def copy(self, source, target):
        self.streams.append(stream := bytearray())
        with contextlib.suppress(OSError):
            target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := source.recv(65536):
                stream.extend(data)
                target.sendall(data)
        with contextlib.suppress(OSError):
            target.shutdown(socket.SHUT_WR)


class RecordedCluster(SecureCluster):
    def __init__(self, port_offset, secure):
        super().__init__(port_offset, tls=secure, encrypted=secure)
        self.traffic = {"client traffic": [], "peer traffic": []}
        for broker in self.ids():
            for listener, streams in enumerate(self.traffic.values()):
                Recorder(self.port(broker) + listener, streams)
        self.members = ",".join(f"{broker}={self.proxy(broker, 1)}" for broker in self.ids())
        self.arguments_of = lambda broker: settings({
            "ClientAdvertised": self.proxy(broker, 0), "PeerAdvertised": self.proxy(broker, 1), "Storage.SegmentFlushInterval": "200 ms"})

    def proxy(self, broker, listener):
        return f"127.0.0.1:{self.port(broker) + listener + PROXY_OFFSET}"

    @property
    def bootstrap(self):
        return self.proxy(1, 0)


def expect(holds, finding):
    harness.say(finding)
    if not holds:
        sys.exit(f"FAILED: {finding}")


def run(command, text="", **options):
    done = subprocess.run(command, input=text, capture_output=True, text=True, timeout=120, check=False, **options)
    if done.returncode != 0:
        sys.exit(f"FAILED: {' '.join(map(str, command))}\n{done.stdout}{done.stderr}")
    return done.stdout


def connect_other_clients(cluster):
    identity = ["-cert", cluster.folder / "broker.crt", "-key", cluster.folder / "broker.key"]
    for listener, name in enumerate(("client", "peer", "HTTP")):
        output = run(["openssl", "s_client", "-connect", f"127.0.0.1:{cluster.port(1) + listener}", "-CAfile", cluster.ca,
                      "-verify_ip", "127.0.0.1", "-verify_return_error", *(identity if name == "peer" else [])])
        expect("Verification: OK" in output and "BEGIN CERTIFICATE" in output, f"openssl s_client verifies the {name} port")
    login = {"CLUSTERLOG_TLS_CA": str(cluster.ca), "CLUSTERLOG_USER": "app", "CLUSTERLOG_PASSWORD": cluster.password_file("app").read_text()}
    for program, script in ((sys.executable, "client.py"), ("node", "client.mjs")):
        run([program, harness.ROOT / "tests/interop" / script, cluster.bootstrap, f"app.{script}", "50"], env=os.environ | login)
        harness.say(f"{script} logs in, produces and fetches")


def count_markers(cluster):
    """Sends the marker in keys, values and headers, stops the cluster, and counts it by place."""
    cluster.cli("topic", "create", "app.marked", "--partitions", "1", "--config", "cleanup=compact")
    lines = "".join(f"{MARKER}-{number}:{MARKER}\n" for number in range(1000))
    run(cluster.command("produce", "app.marked", "--key-separator", ":", "--header", f"{MARKER}={MARKER}"), lines)
    expect(run(cluster.command("consume", "app.marked", "--from", "earliest", "--key-separator", ":")) == lines, "the records read back")
    # One broker writes its shutdown checkpoint; the others leave their files as a crash does.
    cluster.kill(1, signal.SIGTERM)
    cluster.kill_all()
    files = [path for path in cluster.folder.rglob("*") if path.is_file()]
    places = cluster.traffic | {"files": (path.read_bytes() for path in files)}
    for place, contents in places.items():
        found = [(content.count(MARKER.encode()), len(content)) for content in contents]
        count, size = sum(count for count, _ in found), sum(size for _, size in found)
        expect(size > len(lines) and (count == 0) == cluster.tls,
               f"{'secure' if cluster.tls else 'control'}, {place}: {count} markers in {size:,} bytes")


def main():
    harness.arguments(__doc__)
    harness.build()
    with RecordedCluster(0, secure=True) as cluster:
        connect_other_clients(cluster)
        count_markers(cluster)
    with RecordedCluster(30, secure=False) as control:
        count_markers(control)


if __name__ == "__main__":
    main()
