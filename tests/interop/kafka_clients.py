#!/usr/bin/env python3
"""Runs kcat, kafka-python and KafkaJS against `dev` and `dev --secure`, and Confluent's serializers for Node.

Needs kcat, `npm ci` in this folder, and a Python with kafka-python, lz4, python-snappy and zstandard.
Without PORT_BASE, `dev` takes its default ports and must offer Kafka at 9092 and the schema registry at 8081.
NO_BUILD=1 skips the Release build.
"""
import concurrent.futures
import contextlib
import json
import os
import pathlib
import re
import subprocess
import sys

import kafka

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "chaos-tests/harness"))
import cluster as harness
import dev_server

HERE = pathlib.Path(__file__).resolve().parent
CODECS = ["none", "gzip", "snappy", "lz4", "zstd"]
TIMEOUT_SECONDS = 60


class Client:
    """Produces and consumes `key:value` lines. Only the address, login, codec, group and start position are set."""

    codecs = CODECS

    def __init__(self, address, login):
        self.address, self.login, self.name = address, login, type(self).__name__

    def run(self, *command, lines=()):
        return subprocess.run(command, input="".join(f"{line}\n" for line in lines), stdout=subprocess.PIPE, encoding="utf-8",
                              env=os.environ | self.login, timeout=TIMEOUT_SECONDS, check=True).stdout.splitlines()


class Native(Client):
    codecs = ("none", "brotli")

    def cli(self, *arguments, lines=()):
        return self.run(*harness.launcher(harness.CLI), *arguments, "--bootstrap", self.address, lines=lines)

    def produce(self, topic, codec, lines):
        self.cli("produce", topic, "--key-separator", ":", "--compression", codec, lines=lines)

    def consume(self, topic, group, _count):
        return self.cli("consume", topic, "--key-separator", ":", "--group", group)


class Kcat(Client):
    def kcat(self, *arguments, lines=()):
        settings = ["security.protocol=SASL_SSL", "sasl.mechanism=SCRAM-SHA-256", "ssl.ca.location={CLUSTERLOG_TLS_CA}",
                    "sasl.username={CLUSTERLOG_USER}", "sasl.password={CLUSTERLOG_PASSWORD}"] if self.login else []
        return self.run("kcat", "-b", self.address, "-K:", *(f"-X{one.format(**self.login)}" for one in settings), *arguments, lines=lines)

    def produce(self, topic, codec, lines):
        self.kcat("-P", "-t", topic, "-z", codec, lines=lines)

    def consume(self, topic, group, count):
        return self.kcat("-q", "-Xauto.offset.reset=earliest", "-c", str(count), "-G", group, topic)


class KafkaPython(Client):
    def settings(self):
        return {"bootstrap_servers": [self.address]} | (self.login and {
            "security_protocol": "SASL_SSL", "sasl_mechanism": "SCRAM-SHA-512", "ssl_cafile": self.login["CLUSTERLOG_TLS_CA"],
            "sasl_plain_username": self.login["CLUSTERLOG_USER"], "sasl_plain_password": self.login["CLUSTERLOG_PASSWORD"]})

    def produce(self, topic, codec, lines):
        with contextlib.closing(kafka.KafkaProducer(compression_type=None if codec == "none" else codec, **self.settings())) as producer:
            for sent in [producer.send(topic, value, key) for key, value in (line.encode().split(b":") for line in lines)]:
                sent.get(TIMEOUT_SECONDS)

    def consume(self, topic, group, count):
        with contextlib.closing(kafka.KafkaConsumer(
                topic, group_id=group, auto_offset_reset="earliest", consumer_timeout_ms=TIMEOUT_SECONDS * 1000, **self.settings())) as consumer:
            return [(record.key + b":" + record.value).decode() for _, record in zip(range(count), consumer, strict=False)]


class KafkaJS(Client):
    codecs = ("none", "gzip")

    def produce(self, topic, codec, lines):
        self.run("node", HERE / "kafkajs.mjs", self.address, "produce", topic, codec, lines=lines)

    def consume(self, topic, group, count):
        return self.run("node", HERE / "kafkajs.mjs", self.address, "consume", topic, group, str(count))


@contextlib.contextmanager
def dev(*options):
    """Starts `dev`, and yields clients for the addresses that it prints."""
    port_base = harness.PORT_BASE if "PORT_BASE" in os.environ else None
    with dev_server.running(*options, port_base=port_base) as server:
        printed = re.search(r"brokers at ([\d.:]+).*bootstrap\.servers=127\.0\.0\.1:(\d+)", server.printed, re.DOTALL)
        if not printed or not (port_base or printed[2] == "9092"):
            sys.exit("FAILED: dev does not offer the expected Kafka port. If it is in use, set PORT_BASE.")
        kafka_clients = [kind(f"localhost:{printed[2]}", server.login) for kind in (Kcat, KafkaPython, KafkaJS)]
        yield [Native(printed[1], server.login), *kafka_clients]


def expect(what, found, wanted):
    if found != wanted:
        sys.exit(f"FAILED: {what}: expected {wanted!r:.300}, found {found!r:.300}")
    harness.say(f"ok: {what}")


def exchange(label, clients, codecs_of):
    """Every client writes to one topic. Each then reads all new records in its own group, in order by key, and commits."""
    def produce(client):
        sent = []
        for codec in codecs_of(client):
            lines = [f"{client.name}-{number % 20}:{label} {codec} {number} {'Grüße ' * 40}" for number in range(200)]
            client.produce("shared", codec, lines)
            sent += lines
        return sent

    def by_key(lines):
        return sorted(lines, key=lambda line: line.split(":")[0])

    def consume(client):
        expect(f"{label}: {client.name} reads {len(wanted)} records", by_key(client.consume("shared", client.name, len(wanted))), wanted)
        group = json.loads("".join(clients[0].cli("group", "describe", client.name, "--output", "json")))
        expect(f"{label}: the group of {client.name} has no lag", group["lag"], 0)

    with concurrent.futures.ThreadPoolExecutor(len(clients)) as pool:
        wanted = by_key(line for lines in pool.map(produce, clients) for line in lines)
        list(pool.map(consume, clients))


def first_use(native, *others):
    with contextlib.closing(kafka.KafkaProducer(bootstrap_servers=[others[0].address])) as producer:
        producer.send("orders", b"first order").get(TIMEOUT_SECONDS)
    expect(f"KafkaProducer sends to a new topic at {others[0].address}", native.cli("consume", "orders"), ["first order"])
    for client in others:
        client.produce(client.name, "none", ["key:value"])
        expect(f"{client.name} creates a topic on first use", native.cli("consume", client.name), ["value"])


def schema_serializers(client: Client) -> None:
    port = harness.PORT_BASE + dev_server.SCHEMA_REGISTRY if "PORT_BASE" in os.environ else 8081
    formats = client.run("node", HERE / "schema_serializers.mjs", client.address, f"http://127.0.0.1:{port}")
    expect("Confluent's serializers write and read", sorted(formats), ["Avro", "Json", "Protobuf"])


def main():
    harness.arguments(__doc__)
    harness.build()
    with dev() as clients:
        first_use(*clients)
        schema_serializers(clients[-1])
        clients[0].cli("topic", "create", "shared", "--partitions", "6")
        exchange("every codec", clients, lambda client: client.codecs)
        exchange("from committed offsets", clients, lambda _: ["none"])
    with dev("--secure") as clients:
        clients[0].cli("topic", "create", "shared", "--partitions", "6")
        exchange("SCRAM over TLS", clients, lambda _: ["none"])


if __name__ == "__main__":
    main()
