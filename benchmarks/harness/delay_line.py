"""Delays IP packets between local ports, so that TCP sees a real round-trip time. Needs a private network namespace, but not netem.

A packet to FAR goes through a TUN device, and comes back to NEAR with its addresses swapped. That leaves its checksums valid.
"""
import collections
import contextlib
import fcntl
import multiprocessing
import os
import select
import struct
import subprocess
import time

NEAR, FAR = "10.99.0.1", "10.99.0.2"
TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x1, 0x1000
MTU = 65000


def reflect(device, round_trip_ms):
    queue = collections.deque()
    while True:
        if select.select([device], [], [], max(0, queue[0][0] - time.monotonic()) if queue else None)[0]:
            queue.append((time.monotonic() + round_trip_ms / 2000, memoryview(os.read(device, MTU))))
        while queue and queue[0][0] <= time.monotonic():
            packet = queue.popleft()[1]
            if packet[0] >> 4 == 4:
                os.writev(device, [packet[:12], packet[16:20], packet[12:16], packet[20:]])


@contextlib.contextmanager
def delay_line(round_trip_ms):
    with open("/dev/net/tun", "r+b", buffering=0) as device:
        fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", b"delay", IFF_TUN | IFF_NO_PI))
        for command in (f"address add {NEAR} peer {FAR} dev delay", f"link set delay mtu {MTU} txqueuelen 10000 up"):
            subprocess.run(["ip", *command.split()], check=True)
        process = multiprocessing.get_context("fork").Process(target=reflect, args=(device.fileno(), round_trip_ms))
        process.start()
        try:
            yield
        finally:
            process.kill()
            process.join()
