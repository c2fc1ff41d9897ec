#!/usr/bin/env python3
"""What this machine can do at most: the system calls of a replicated log, and nothing else. No records, no checksums, no consensus, no
copy but the kernel's. Files are in the temporary folder, which TMPDIR names.

Usage: benchmarks/run bare
"""
import contextlib
import itertools
import mmap
import multiprocessing
import os
import select
import socket
import tempfile
import time

PIECE_BYTES = 1 << 20
PAGE_BYTES = 4096
FILE_BYTES = 64 << 20
REPLICAS = 3
SECONDS = 2
RECORDS = 4000
FORKED = multiprocessing.get_context("fork")

# Ways to write: two past the page cache, and one through it.
SYNCED, UNSYNCED, CACHED = os.O_DIRECT | os.O_DSYNC, os.O_DIRECT, 0


def memory(size):
    """In a huge page, as the blocks of a broker's write-ahead log are."""
    pages = mmap.mmap(-1, 6 << 20, flags=mmap.MAP_PRIVATE | mmap.MAP_ANONYMOUS)
    pages.madvise(mmap.MADV_HUGEPAGE)
    piece = memoryview(pages)[2 << 20:][:size]
    piece[:] = os.urandom(size)
    return piece


class Log:
    """A file that was written before, and is written round and round."""

    def __init__(self, size=FILE_BYTES, way=SYNCED):
        with tempfile.NamedTemporaryFile() as named:
            self.file = os.open(named.name, os.O_WRONLY | way)
            self.readable = os.open(named.name, os.O_RDONLY)
        self.size, self.way, self.position = size, way, 0
        piece = memory(PIECE_BYTES)
        for _ in range(size // PIECE_BYTES):
            self.write(piece)

    def write(self, piece):
        self.position = (self.position + os.pwrite(self.file, piece, self.position)) % self.size
        if self.way == CACHED and self.position == 0:
            os.fdatasync(self.file)  # a log has all that it writes go to the disk some time


def both_ends():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        near, far = socket.create_connection(listener.getsockname()), listener.accept()[0]
    for end in (near, far):
        end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return near, far


def connect(serve, *arguments):
    """A connection to a new process, which serves it until it is shut down. Returns once that has said that it is ready."""
    near, far = both_ends()
    with far:
        FORKED.Process(target=serve, args=(far, *arguments)).start()
    near.recv(1)
    return near


def pieces(connection, size):
    """Says that it is ready, and gives what comes."""
    piece = memory(size)
    connection.sendall(b".")
    while connection.recv_into(piece, size, socket.MSG_WAITALL):
        yield piece


def follow(leader, size, way):
    log = Log(way=way)
    for piece in pieces(leader, size):
        log.write(piece)
        leader.sendall(b".")


def lead(client, size, way=SYNCED, consumer=None):
    """Answers once it has a piece on disk, and one of its followers has. Then a consumer gets it."""
    log, held = Log(way=way), {connect(follow, size, way): 0 for _ in range(REPLICAS - 1)}
    for count, piece in enumerate(pieces(client, size), 1):
        for follower in held:
            follower.sendall(piece)
        log.write(piece)
        while max(held.values()) < count:
            for follower in select.select(held, (), ())[0]:
                held[follower] += len(follower.recv(PAGE_BYTES))
        client.sendall(b".")
        if consumer:
            consumer.sendall(piece)
    for follower in held:
        hang_up(follower)


def serve_file(client):
    """Sends a file of which the page cache has nothing, and again whenever it is asked."""
    log, piece = Log(4 * FILE_BYTES), memory(PIECE_BYTES)
    for _ in pieces(client, 1):
        for position in range(0, log.size, PIECE_BYTES):
            os.preadv(log.readable, [piece], position)
            client.sendall(piece)


def hang_up(connection):
    with connection:
        connection.shutdown(socket.SHUT_WR)
        while connection.recv(PAGE_BYTES):
            pass


def side_by_side(work):
    """Has as many processes as there are brokers do the same, from a common start on; adds up each of their figures."""
    start, results = FORKED.Barrier(REPLICAS), FORKED.Queue()
    workers = [FORKED.Process(target=lambda: results.put(work(start.wait))) for _ in range(REPLICAS)]
    for worker in workers:
        worker.start()
    found = [results.get(timeout=300) for _ in workers]
    for worker in workers:
        worker.join()
    return [sum(figures) for figures in zip(*found)]


def speed(step, count=None):
    """MB/s of a step that moves one piece, done so often or else for some seconds."""
    started = time.monotonic()
    for done in itertools.count(1):
        step()
        seconds = time.monotonic() - started
        if done == count or (count is None and seconds >= SECONDS):
            return done * PIECE_BYTES / seconds / 1e6


def disk():
    """MB/s of synced writes."""
    def write(start):
        log, piece = Log(), memory(PIECE_BYTES)
        start()
        return [speed(lambda: log.write(piece))]
    return side_by_side(write)[0]


def produce(way):
    """MB/s that are replicated."""
    def send(start):
        leader, piece = connect(lead, PIECE_BYTES, way), memory(PIECE_BYTES)
        start()
        found = speed(lambda: (leader.sendall(piece), leader.recv(1)))
        hang_up(leader)
        return [found]
    return side_by_side(send)[0]


def consume():
    """MB/s that are read, from the disk and from the page cache."""
    def receive(start):
        server, piece, found = connect(serve_file), memory(PIECE_BYTES), []
        for _ in ("cold", "warm"):
            start()
            server.sendall(b".")
            found.append(speed(lambda: server.recv_into(piece, PIECE_BYTES, socket.MSG_WAITALL), 4 * FILE_BYTES // PIECE_BYTES))
        hang_up(server)
        return found
    return side_by_side(receive)


def paced(*steps, rate=1000, count=RECORDS):
    """For each of the steps of a record: the seconds until it is done, for each record, from when the record was due, as the load generators
    count. All that have come due during a stall go together, at the cost of one."""
    started, done, taken = time.monotonic(), 0, [[] for _ in steps]
    while done < count:
        time.sleep(max(0, started + done / rate - time.monotonic()))
        due = range(done, min(count, max(done, int((time.monotonic() - started) * rate)) + 1))
        for step, times in zip(steps, taken):
            step()
            since_start = time.monotonic() - started
            times.extend(since_start - record / rate for record in due)
        done = due.stop
    return taken


def percentiles(seconds):
    """In milliseconds."""
    shares = {"p50": 0.5, "p99": 0.99, "p99.9": 0.999}
    return {name: 1000 * sorted(seconds)[int(len(seconds) * share)] for name, share in shares.items()}


def latency(count=RECORDS):
    """Until a page is replicated."""
    leader, piece = connect(lead, PAGE_BYTES), memory(PAGE_BYTES)
    [found] = paced(lambda: (leader.sendall(piece), leader.recv(1)), count=count)
    hang_up(leader)
    return percentiles(found)


@contextlib.contextmanager
def steps_to_consumer():
    """The steps of a page: it is replicated, and a consumer has it, who need not even ask."""
    consumer, far = both_ends()
    with consumer, far:
        leader, piece = connect(lead, PAGE_BYTES, SYNCED, far), memory(PAGE_BYTES)
        yield lambda: (leader.sendall(piece), leader.recv(1)), lambda: consumer.recv_into(piece, PAGE_BYTES, socket.MSG_WAITALL)
        hang_up(leader)


def latency_with_consumer():
    with steps_to_consumer() as steps:
        return dict(zip(("acknowledged", "consumed"), map(percentiles, paced(*steps))))


def latencies():
    return {f"bare: acknowledged, 1,000/s, {name}, ms": value for name, value in latency().items()}


def throughputs():
    cold, warm = consume()
    return {
        "bare: synced writes, MB/s": disk(),
        "bare: produce, MB/s": produce(SYNCED),
        "bare: produce without syncs, MB/s": produce(UNSYNCED),
        "bare: produce through the page cache, MB/s": produce(CACHED),
        "bare: consume, cold, MB/s": cold,
        "bare: consume, warm, MB/s": warm,
    }


if __name__ == "__main__":
    print("\n".join(f"{what}: {figure:.4g}" for what, figure in (throughputs() | latencies()).items()))
