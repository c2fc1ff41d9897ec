#!/usr/bin/env python3
"""SQS messages per second in batches of ten, each sent, received and deleted.

One standard queue, 3 replicas, 1 KB bodies, no TLS or logins. Every connection repeats SendMessageBatch, ReceiveMessage and
DeleteMessageBatch, and the connections are spread over three brokers. The client writes the JSON protocol itself, because it shares the
brokers' cores. The load warms up until the JIT is idle. Exit code 1 means that the target was missed.
"""
import asyncio
import contextlib
import json
import statistics
import sys
import time

import cluster as harness
import compilers
from process import cpu_seconds

import samples

TARGET = 10_000
QUEUE = "bench"


def port(broker):
    return harness.Cluster.port(broker) + 5


def request(action, **fields):
    body = json.dumps(fields)
    return (f"POST /0/{QUEUE} HTTP/1.1\r\nHost: localhost\r\nX-Amz-Target: AmazonSQS.{action}\r\n"
            f"Content-Type: application/x-amz-json-1.0\r\nContent-Length: {len(body)}\r\n\r\n{body}").encode()


@contextlib.asynccontextmanager
async def connect(broker):
    async def call(data):
        writer.write(data)
        head = await reader.readuntil(b"\r\n\r\n")
        answer = json.loads(await reader.readexactly(int(head.split(b"Content-Length: ")[1].split(b"\r")[0])))
        if "__type" in answer or answer.get("Failed"):
            raise RuntimeError(answer)
        return answer

    reader, writer = await asyncio.open_connection("127.0.0.1", port(broker))
    with contextlib.closing(writer):
        yield call


async def work(broker, until, sent, deleted):
    send = request("SendMessageBatch", Entries=[{"Id": str(i), "MessageBody": "x" * 1024} for i in range(10)])
    async with connect(broker) as call:
        while time.monotonic() < until:
            sent.extend([entry["MessageId"] for entry in (await call(send))["Successful"]])
            left = 10
            while left:
                messages = (await call(request("ReceiveMessage", MaxNumberOfMessages=left, WaitTimeSeconds=20)))["Messages"]
                await call(request("DeleteMessageBatch", Entries=[{"Id": str(i), "ReceiptHandle": one["ReceiptHandle"]} for i, one in enumerate(messages)]))
                deleted.extend(one["MessageId"] for one in messages)
                left -= len(messages)


async def measure(cluster: harness.Cluster, seconds: float, connections: int) -> float:
    sent: list[str] = []
    deleted: list[str] = []
    started, cpu = time.monotonic(), sum(map(cpu_seconds, cluster.processes.values()))
    await asyncio.gather(*(work(1 + i % 3, started + seconds, sent, deleted) for i in range(connections)))
    rate, cpu = len(deleted) / (time.monotonic() - started), sum(map(cpu_seconds, cluster.processes.values())) - cpu
    if sorted(sent) != sorted(deleted):
        sys.exit("FAILED: the received messages are not those sent")
    harness.say(f"{rate:,.0f} messages/s, {1e6 * cpu / len(deleted):.0f} µs of broker CPU per message")
    return rate


async def create():
    """Fails until a new cluster has raised its feature level."""
    async with connect(1) as call:
        with contextlib.suppress(RuntimeError):
            return await call(request("CreateQueue", QueueName=QUEUE))


def main():
    options = harness.arguments(__doc__, ("rounds", 3), ("seconds", 30), ("connections", 192))
    harness.build()
    with harness.Cluster(arguments_of=lambda broker: ["--aws-listen", f"127.0.0.1:{port(broker)}"]) as cluster:
        harness.wait_for("the creation of the queue", lambda: asyncio.run(create()), 30)

        def run_round(seconds: float) -> float:
            return asyncio.run(measure(cluster, seconds, options.connections))

        compilers.warm_up([compilers.Side(run_round, cluster.pids())], options.seconds)
        rates = [run_round(options.seconds) for _ in range(options.rounds)]
    samples.record("rate", rates)
    rate = statistics.median(rates)
    print(f"median {rate:,.0f} messages/s, target at least {TARGET:,}")
    if rate < TARGET:
        samples.missed()


if __name__ == "__main__":
    main()
