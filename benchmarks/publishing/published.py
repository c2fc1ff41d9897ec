"""What `benchmarks/run publish` runs, and which rows result."""
import dataclasses

import compare

ROUNDS_MIN = 5

# A busy host can cut a throughput to a third. Quiet ones still take about 2% of the CPU.
STEAL_PERCENT_MAX = 5

# A virtual machine's own disk writes count as steal too: 10% at full speed, against 0.1% for a CPU load alone.
WRITING_STEAL_PERCENT_MAX = STEAL_PERCENT_MAX + 10


@dataclasses.dataclass(frozen=True)
class Benchmark:
    table: str  # The name in the marker comments of performance.md.
    command: str
    rows: dict[str, str]  # The label of each name that the command passes to samples.record.
    runs: int = 1  # More than one if the command measures a single round, on a new cluster.
    launcher: str = "benchmarks/run"
    steal_max: int = STEAL_PERCENT_MAX


PEERS = {"clusterlog": "ClusterLog", "nats": "NATS", "rabbitmq-quorum": "RabbitMQ quorum",
         "rabbitmq-stream": "RabbitMQ stream", "redis": "Redis"}
KAFKA = {"clusterlog-kafka": "ClusterLog, Kafka client", "kafka": "Kafka"}
COMPARE = "compare --rounds 5 --seconds 2 --warm-up 15 --load-warm-up 2 --only"
COMPARE_KAFKA = "compare --rounds 5 --seconds 2 --warm-up 6 --only kafka"
SCALE_POINTS = ("1,000 partitions", "1 broker", "5 brokers", "1 core")
README_ROWS = ("produce 1,024 B, 12 partitions", "16 producers, random keys, 100 partitions",
               "consume 1,024 B, 12 partitions", "acknowledged, 1,000/s, p50", "acknowledged, 1,000/s, p99",
               "queue: receive and ack one by one", "queue: delivered, 1,000/s, p99")


def systems_with(row: str, load: str) -> list[str]:
    """The systems that must have a figure in a row of `compare`."""
    if row.startswith("broker CPU"):
        return [*KAFKA]
    if load.startswith("work"):
        return ["clusterlog", "rabbitmq-quorum"]
    if load.endswith("zstd"):
        return ["clusterlog", "rabbitmq-stream", *KAFKA]
    if load.endswith("keyed"):
        return ["clusterlog", *KAFKA]
    if load.endswith("12-1024"):
        return [*PEERS, *KAFKA]
    return [*PEERS]


def compared(systems: dict[str, str]) -> dict[str, str]:
    return {f"{kind}: {row}": row
            for row, load, *_ in compare.ROWS for kind in systems_with(row, load) if kind in systems}


BENCHMARKS = {
    "compare-kafka": Benchmark("kafka", COMPARE_KAFKA, compared(KAFKA)),
    "compare": Benchmark("peers", f"{COMPARE} nats rabbitmq-quorum rabbitmq-stream redis", compared(PEERS)),
    "footprint": Benchmark("memory", "footprint 5", {
        "produce": "Produce, MiB", "consume": "Consume, MiB"}, steal_max=WRITING_STEAL_PERCENT_MAX),
    "many-producers": Benchmark("memory", "many-producers 1", {
        "peak": "64 producers on 100 partitions, peak MiB"}, runs=5, steal_max=WRITING_STEAL_PERCENT_MAX),
    "amqp-idle": Benchmark("memory", "amqp-gateway --only idle", {"idle MiB": "1,000 idle AMQP queues, MiB"}, runs=5),
    "cold-start": Benchmark("cold-start", "cold-start 5 --no-baseline", {
        "ratio": "Produce throughput in a new cluster's first 5 s, relative to a warm cluster",
        "call": "`clusterlog topic list`, ms"}, steal_max=WRITING_STEAL_PERCENT_MAX),
    "network": Benchmark("network", "delay 5 --round-trips 2 20 --no-baseline", {
        f"{delay} ms, {name}": f"Round trip of {delay} ms, {name}"
        for delay in (2, 20) for name in ("MB/s", "plain TCP, MB/s", "ack p50 at 1,000/s, ms")}),
    "security": Benchmark("security", "security 5", {
        "TLS with ACLs, produce, MB/s": "TLS with ACLs, produce",
        "TLS with ACLs, consume, MB/s": "TLS with ACLs, consume",
        "encryption at rest, produce, MB/s": "Encryption at rest, produce",
        "encryption at rest, consume, MB/s": "Encryption at rest, consume",
        "p99 beside a client over its quota, ms": "p99 latency beside a client over its quota, relative to alone",
    }, steal_max=WRITING_STEAL_PERCENT_MAX),
    "amqp-exchange": Benchmark("amqp", "amqp-gateway 5 --only exchange", {
        "publish per second": "AMQP: confirmed publishing, messages/s",
        "exchange ratio": "AMQP: throughput through an exchange, relative to the default exchange"}),
    "redis-xadd": Benchmark("other", "redis-xadd 5 2", {
        "ClusterLog": "Redis: pipelined XADD of 100 B on one connection, thousand/s",
        "Redis with WAIT 1": "The same on Redis itself, with `appendfsync always` and `WAIT 1`"}),
    "redis-large-stream": Benchmark("other", "redis-large-stream 0.3", {
        "xadd": "Redis: writing one stream of 300 MB, MB/s",
        "xrange": "Redis: reading that stream with XRANGE, MB/s",
        "peak": "Redis: peak broker memory with that stream, MiB"}, runs=5),
    "pubsub": Benchmark("other", "pubsub 5 2", {
        "pubsub": "Pub/Sub: publish, pull and ack 100 B, with default clients, messages/s",
        "pubsub-api": "The same, with 1,000 messages per request"}),
    "search": Benchmark("other", "search 5", {
        "search": "`consume --where` on 1 GB of JSON with 1 replica, MB/s",
        "consume": "The same without `--where`",
        "search peak": "`consume --where`: the CLI's peak memory, MiB"}),
    "transactions": Benchmark("other", "transactions 5", {
        "ratio": "Transactions: a commit every 100 ms, relative to plain throughput",
        "commit": "Transactions: a commit on two partitions, p50, ms"}),
    "schema-validation": Benchmark("other", "schema-validation 5", {
        mode: f"Schema validation by `{mode}`, relative to plain throughput" for mode in ("id", "payload")}),
    "link-copy": Benchmark("other", "link-copy 5 --only throughput", {
        "clusterlog ratio": "Link: copying 500,000 records from one broker, relative to produce throughput",
        "kafka ratio": "The same over Kafka's protocol"}),
    "link-lag": Benchmark("other", "link-copy 5 --only lag", {
        "clusterlog lag": "Link: lag at 10,000 records/s over a 20 ms network, p50, ms"}),
    "link-memory": Benchmark("other", "link-copy --only memory --memory-seconds 4", {
        "clusterlog memory": "Link: 1,000 partitions that are busy for 4 s, extra MiB per broker",
        "kafka memory": "The same over Kafka's protocol"}, runs=5),
    "backup": Benchmark("other", "backup 0.5", {"memory": "Backup of 500 MB from one broker, extra MiB"}, runs=5),
    "tiered": Benchmark("other", "tiered --gb 0.5 --rounds 2", {
        "rate": "Tiered reads of 500 MB, with one broker and SeaweedFS, MB/s",
        "memory": "Tiered storage under that load, extra MiB"}, runs=5),
    "console": Benchmark("other", "console 5 --pages-only", {
        "slowest page": "Console: the slowest page with 10,000 partitions, ms"}),
    "console-start": Benchmark("other", "console 0 1 --pages-only", {
        "first page": "Console: the first page after a start, ms",
        "memory": "Console: every page opened on an idle cluster with one topic, extra MiB"}, runs=5),
    "connections": Benchmark("other", "connections 5", {"/connections": "Console: the list of 10,000 connections, ms"}),
    "sqs": Benchmark("requests", "sqs 5 4", {
        "rate": "SQS: send, receive and delete in tens, over 192 connections, messages/s"}),
    "outbox": Benchmark("requests", "outbox 30000 5", {
        "rate": "[Outbox](../guides/outbox.md): a backlog of 30,000 records of 220 B in PostgreSQL, records/s"}),
    "schemas": Benchmark("requests", "schemas 1 3 --open-only", {
        "open rate": "Schema registry: lookups by id per second, over 64 connections",
        "open memory": "Schema registry: 10,000 Avro schemas of 2 KiB, extra MiB per broker"}, runs=5),
    "frozen-leader": Benchmark("failover", "frozen-leader 5", {
        "wait": "The longest wait for an acknowledgement at 2,000 records/s, ms"}),
    "scale": Benchmark(
        "scaling", "scale --rounds 5 --seconds 2 'as usual' '1,000 partitions' '1 broker' '5 brokers' '1 core'", {
            f"{point}: ratio": f"Produce, {point}, relative to the standard load" for point in SCALE_POINTS
        } | {
            f"{point}: CPU s/GB, each broker": f"Produce, {point}, CPU s/GB, each broker"
            for point in ("as usual", *SCALE_POINTS)}),
    "overload": Benchmark("overload", "overload 100 5", {
        "before the kill": "A new client writes one record to each of 50,000 partitions, s",
        "after the kill": "The same after a broker is killed",
        "peak": "Peak broker memory with 50,000 partitions, through a kill and a restart, MiB"}),
    "scrape": Benchmark("scaling", "footprint 5 --scrape 5", {
        "scrape KB": "A scrape of `/metrics` with 5,000 partitions, KB", "scrape ms": "That scrape's duration, ms"}),
    "threads": Benchmark("scaling", "threads 3", {
        size: f"The busiest thread with the defaults for 16 cores and {size} batches, % of a broker's CPU"
        for size in ("small", "large")}, runs=5),
    "spool": Benchmark("spool", "spool 200000 --bench 1 100 1000 4000", {
        f"{callers} {name}": f"Concurrency {callers:,}: {label}"
        for name, label in (("durable", "durable locally, records/s"), ("stored", "stored in the cluster, records/s"),
                            ("peak", "the application's peak memory, MiB"))
        for callers in (1, 100, 1000, 4000)}, runs=5, launcher="chaos-tests/run"),
    "queues-single": Benchmark("queues", "queues --only single", {
        "single": "64 workers receive and ack single records by hand, records/s",
        "prefetched": "The same with a prefetch of 256"}),
    "queues": Benchmark("queues", "queues --only urgent keys delayed --delayed 1000000 --lead 12", {
        "one by one: urgent 0": "An urgent record follows a million waiting ones, which are scanned, ms",
        "one by one: urgent 1": "The next urgent record, ms",
        "equal keys: rate": "100 handlers run 20 ms tasks in key order, with 1,000 keys, records/s",
        "equal keys: busy": "The utilization of those handlers, %",
        "lateness": "Of a million delayed records, 10,000 scattered ones fall due in a second: p99 of lateness, ms",
    }, runs=5),
}
