"""A network namespace for each of three brokers, joined by links with a delay and a cap. Does not need netem.

The caller's namespace is the router, and the place of the clients. It reaches each broker directly over a veth pair.
A packet from one broker to another takes a detour through that direction's TUN device: `tbf` caps the rate on the way
out, and `delay` writes the packet back half a round trip later.
"""
import collections
import contextlib
import ctypes
import fcntl
import itertools
import multiprocessing
import os
import pathlib
import select
import socket
import struct
import subprocess
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Self

from delay_line import IFF_NO_PI, IFF_TUN, TUNSETIFF

BROKERS = (1, 2, 3)
DIRECTIONS = tuple(itertools.permutations(BROKERS, 2))

# With segmentation offload, TCP sees an MTU of 1,500 while the emulator moves up to 64 KiB per system call.
IFF_VNET_HDR, TUNSETOFFLOAD, TUN_F_CSUM, TUN_F_TSO4 = 0x4000, 0x400454D0, 0x1, 0x2
PACKET_BYTES_MAX = 70_000
QUEUE_BYTES_MIN = 128 << 10
CLONE_NEWNET = 0x40000000


def address(broker: int) -> str:
    return f"10.99.{broker}.2"


def namespace(broker: int) -> str:
    return f"/run/netns/broker{broker}"


def run(*commands: str) -> None:
    for command in commands:
        subprocess.run(command.split(), check=True)


def create(congestion_control: str | None) -> None:
    """Creates the namespaces and devices. The caller must have network and mount namespaces of its own."""
    run("mount -t tmpfs none /run", "ip link set lo up")
    for name, value in (("ip_forward", "1"), ("conf/all/rp_filter", "0"), ("conf/default/rp_filter", "0")):
        pathlib.Path("/proc/sys/net/ipv4", name).write_text(value)
    for broker in BROKERS:
        inside = f"nsenter --net={namespace(broker)}"
        run(f"ip netns add broker{broker}",
            f"ip link add veth{broker} type veth peer name eth0 netns broker{broker}",
            f"ip address add 10.99.{broker}.1/24 dev veth{broker}",
            f"ip link set veth{broker} up",
            f"{inside} ip link set lo up",
            f"{inside} ip address add {address(broker)}/24 dev eth0",
            f"{inside} ip link set eth0 up",
            f"{inside} ip route add default via 10.99.{broker}.1")
        if congestion_control:
            run(f"{inside} sysctl -q net.ipv4.tcp_congestion_control={congestion_control}")
    for source, target in DIRECTIONS:
        run(f"ip rule add iif veth{source} to {address(target)} lookup {source}{target}")


class Links:
    """The six directions between the brokers, which exist inside a `with` block. A cap of 0 MB/s is none."""

    def __init__(self, round_trip_ms: float, cap: float) -> None:
        self.round_trip_ms = round_trip_ms
        self.cap = cap
        self.stack = contextlib.ExitStack()

    def __enter__(self) -> Self:
        devices = [self.open_device(source, target) for source, target in DIRECTIONS]
        self.set_cap(self.cap)
        emulator = multiprocessing.get_context("fork").Process(target=delay, args=(devices, self.round_trip_ms / 2000))
        emulator.start()
        self.stack.callback(emulator.join)
        self.stack.callback(emulator.kill)
        return self

    def __exit__(self, *_: object) -> None:
        self.stack.close()

    def __str__(self) -> str:
        return f"{self.round_trip_ms:g} ms, " + (f"{self.cap:g} MB/s" if self.cap else "no cap")

    def open_device(self, source: int, target: int) -> int:
        name = f"tun{source}{target}"
        device = os.open("/dev/net/tun", os.O_RDWR)
        self.stack.callback(os.close, device)
        fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", name.encode(), IFF_TUN | IFF_NO_PI | IFF_VNET_HDR))
        fcntl.ioctl(device, TUNSETOFFLOAD, TUN_F_CSUM | TUN_F_TSO4)
        run(f"ip link set {name} txqueuelen 10000 up", f"ip route add default dev {name} table {source}{target}")
        return device

    def set_cap(self, cap: float) -> None:
        """Like a router, a capped link queues one bandwidth-delay product and drops the rest."""
        queue_bytes = max(QUEUE_BYTES_MIN, round(cap * 1000 * self.round_trip_ms))
        qdisc = f"tbf rate {cap * 8e6:.0f}bit burst {PACKET_BYTES_MAX} limit {queue_bytes}" if cap else "pfifo"
        run(*(f"tc qdisc replace dev tun{source}{target} root {qdisc}" for source, target in DIRECTIONS))

    @contextlib.contextmanager
    def uncapped(self) -> Iterator[None]:
        self.set_cap(0)
        yield
        self.set_cap(self.cap)

    @staticmethod
    def bytes_to(broker: int) -> int:
        """What the other brokers have sent to one, with headers and retransmissions, but without dropped packets."""
        names = [f"tun{source}{broker}:" for source in BROKERS]
        rows = map(str.split, pathlib.Path("/proc/net/dev").read_text().splitlines())
        return sum(int(row[9]) for row in rows if row[0] in names)

    @staticmethod
    def plain_tcp(warm_up_seconds: float = 2, seconds: float = 3) -> float:
        """The MB/s that one connection from broker 1's namespace to broker 2's delivers."""
        def send() -> None:
            piece = bytes(1 << 20)
            with contextlib.suppress(ConnectionError):  # The receiver ends the measurement with a reset.
                while True:
                    sender.sendall(piece)

        with socket_at(2) as listener, socket_at(1) as sender, ThreadPoolExecutor() as pool:
            listener.bind((address(2), 0))
            listener.listen()
            sender.connect(listener.getsockname())
            with listener.accept()[0] as receiver:
                pool.submit(send)
                receive(receiver, warm_up_seconds)
                return receive(receiver, seconds)


def delay(devices: list[int], seconds: float) -> None:
    queue: collections.deque[tuple[float, int, bytes]] = collections.deque()
    while True:
        timeout = max(0, queue[0][0] - time.monotonic()) if queue else None
        for device in select.select(devices, [], [], timeout)[0]:
            queue.append((time.monotonic() + seconds, device, os.read(device, PACKET_BYTES_MAX)))
        while queue and queue[0][0] <= time.monotonic():
            _, device, packet = queue.popleft()
            os.write(device, packet)


def socket_at(broker: int) -> socket.socket:
    """A socket in a broker's namespace. A thread of its own enters the namespace, so that the caller stays outside."""
    def enter_and_open() -> socket.socket:
        with open(namespace(broker)) as file:
            if ctypes.CDLL(None, use_errno=True).setns(file.fileno(), CLONE_NEWNET) != 0:
                raise OSError(ctypes.get_errno(), f"cannot enter {file.name}")
        return socket.socket()

    with ThreadPoolExecutor() as pool:
        return pool.submit(enter_and_open).result()


def receive(connection: socket.socket, seconds: float) -> float:
    """Receives for that long, and returns the MB/s."""
    buffer, count, started = bytearray(1 << 20), 0, time.monotonic()
    while time.monotonic() < started + seconds:
        count += connection.recv_into(buffer)
    return count / (time.monotonic() - started) / 1e6
