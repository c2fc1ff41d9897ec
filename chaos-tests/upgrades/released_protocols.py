"""State that Kafka, AMQP and AWS clients leave on released brokers, and must find intact after the upgrade."""
from __future__ import annotations

import signal
import ssl
import subprocess
from typing import TYPE_CHECKING, Self

import boto3
import pika
from cluster import wait_for

if TYPE_CHECKING:
    from pika.adapters.blocking_connection import BlockingChannel
    from secure_upgrade import UpgradedCluster


class Transactions:
    """A committed and an aborted transaction, and one that stays open across the upgrade."""

    def __init__(self, cluster: UpgradedCluster) -> None:
        self.cluster = cluster
        self.producers: list[subprocess.Popen[str]] = []

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        for producer in self.producers:
            producer.kill()
            producer.wait()

    def store(self) -> None:
        self.cluster.run("topic create app.ledger --partitions 1")
        self.commit(self.begin("committed"))
        aborted = self.begin("aborted")
        aborted.send_signal(signal.SIGKILL)
        self.cluster.run("transaction abort app.aborted --yes", user="admin")
        self.begin("open")

    def check(self) -> None:
        assert self.read("read_committed") == {"committed"}, "an aborted or open transaction is visible"
        self.commit(self.producers[-1])
        wait_for("the commit of the open transaction", lambda: "open" in self.read("read_committed"), 60)
        assert self.read("read_committed") == {"committed", "open"}, "an aborted transaction is visible"

    def begin(self, name: str) -> subprocess.Popen[str]:
        """Starts a transaction of records with this value. kcat commits at the end of its input."""
        command = self.kcat("-P", "-X", f"transactional.id=app.{name}", "-X", "transaction.timeout.ms=600000")
        producer = subprocess.Popen(command, stdin=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
        self.producers.append(producer)
        assert producer.stdin

        # kcat reads its input in blocks, so a single line would wait in its buffer.
        producer.stdin.write(f"{name}\n" * 2000)
        producer.stdin.flush()
        wait_for(f"the records of transaction {name}", lambda: name in self.read("read_uncommitted"), 60)
        return producer

    @staticmethod
    def commit(producer: subprocess.Popen[str]) -> None:
        producer.communicate(timeout=120)
        assert producer.returncode == 0, f"kcat's commit ended with exit code {producer.returncode}"

    def read(self, isolation: str) -> set[str]:
        command = self.kcat("-C", "-e", "-q", "-X", f"isolation.level={isolation}")
        return set(subprocess.check_output(command, text=True, timeout=60).split())

    def kcat(self, *arguments: str) -> list[str]:
        cluster = self.cluster
        login = {"security.protocol": "SASL_SSL", "sasl.mechanism": "SCRAM-SHA-256", "ssl.ca.location": cluster.ca,
                 "sasl.username": "app", "sasl.password": cluster.password_file("app").read_text()}
        brokers = ",".join(f"127.0.0.1:{cluster.port(broker) + 3}" for broker in cluster.ids())

        # -E keeps the producer running while all brokers are down.
        return ["kcat", "-E", "-b", brokers, "-t", "app.ledger", *arguments,
                *(part for name, value in login.items() for part in ("-X", f"{name}={value}"))]


class Gateways:
    """An AMQP exchange and an SNS topic, each with a route to a queue that holds one message, and an access key."""

    def __init__(self, cluster: UpgradedCluster) -> None:
        self.cluster = cluster
        key = dict(line.removeprefix("export ").split("=", 1)
                   for line in cluster.run("access-key create admin", user="admin") if "AWS_" in line)
        session = boto3.Session(key["AWS_ACCESS_KEY_ID"], key["AWS_SECRET_ACCESS_KEY"], region_name="us-east-1")
        endpoint = f"https://127.0.0.1:{cluster.port(1) + 5}"
        self.sqs = session.client("sqs", endpoint_url=endpoint, verify=str(cluster.ca))
        self.sns = session.client("sns", endpoint_url=endpoint, verify=str(cluster.ca))
        self.queue = self.topic = ""

    def store(self) -> None:
        with connect(self.cluster) as connection:
            channel = connection.channel()
            channel.exchange_declare("shop", "topic", durable=True)
            channel.queue_declare("paid", durable=True)
            channel.queue_bind("paid", "shop", "order.*.paid")
        self.queue = self.sqs.create_queue(QueueName="mail")["QueueUrl"]
        self.topic = self.sns.create_topic(Name="news")["TopicArn"]
        arn = self.sqs.get_queue_attributes(QueueUrl=self.queue, AttributeNames=["QueueArn"])["Attributes"]["QueueArn"]
        self.sns.subscribe(TopicArn=self.topic, Protocol="sqs", Endpoint=arn, Attributes={"RawMessageDelivery": "true"})
        self.publish("before")

    def check(self) -> None:
        self.publish("after")
        with connect(self.cluster) as connection:
            channel = connection.channel()
            bodies = [channel.basic_get("paid", auto_ack=True)[2] for _ in range(3)]
        assert bodies == [b"before", b"after", None], f"the AMQP queue delivered {bodies}"

        received: list[str] = []

        def has_both() -> bool:
            answer = self.sqs.receive_message(QueueUrl=self.queue, MaxNumberOfMessages=10, WaitTimeSeconds=1)
            received.extend(message["Body"] for message in answer.get("Messages", []))
            return len(received) >= 2
        wait_for("both SNS messages", has_both, 30)
        assert sorted(received) == ["after", "before"], f"the SQS queue delivered {received}"

    def publish(self, body: str) -> None:
        with connect(self.cluster) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            channel.basic_publish("shop", "order.7.paid", body, mandatory=True)
        self.sns.publish(TopicArn=self.topic, Message=body)


class RetryLoops:
    """AMQP queues whose rejected message returns through a queue with a TTL.

    There are several, because a hash decides which broker forwards the dead letters of a queue.
    """

    QUEUES = ("retried-a", "retried-b", "retried-c")

    def __init__(self, cluster: UpgradedCluster) -> None:
        self.cluster = cluster
        self.rounds = 0

    def store(self) -> None:
        def leading_to(queue: str) -> dict[str, str]:
            return {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": queue}

        with connect(self.cluster) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            for queue in self.QUEUES:
                channel.queue_declare(queue, durable=True, arguments=leading_to(f"{queue}-wait"))
                channel.queue_declare(f"{queue}-wait", durable=True, arguments=leading_to(queue) | {"x-message-ttl": 1})
                channel.basic_publish("", queue, "retry me", mandatory=True)

    def check(self, broker: int) -> None:
        """Sends each message around once more through this broker's gateway, and leaves it in its queue."""
        with connect(self.cluster, broker) as connection:
            channel = connection.channel()
            for queue in self.QUEUES:
                channel.basic_reject(self.get(channel, queue), requeue=False)
            self.rounds += 1
            for queue in self.QUEUES:
                channel.basic_reject(self.get(channel, queue), requeue=True)

    def get(self, channel: BlockingChannel, queue: str) -> int:
        """Waits for the message of this round, and returns its delivery tag."""
        return int(wait_for(f"round {self.rounds} of {queue}", lambda: self.try_get(channel, queue), 90))

    def try_get(self, channel: BlockingChannel, queue: str) -> int | None:
        """Checks the history of the next message. Forwarding is at least once, so it may be a copy from before."""
        method, properties, _ = channel.basic_get(queue)
        if method is None:
            return None
        deaths = [(one["queue"], one["reason"], one["count"]) for one in (properties.headers or {}).get("x-death", [])]
        if deaths == self.history(queue, self.rounds):
            return int(method.delivery_tag)
        earlier = [self.history(queue, rounds) for rounds in range(self.rounds)]
        assert deaths in earlier, f"x-death is {deaths}, not {self.history(queue, self.rounds)}"
        channel.basic_reject(method.delivery_tag, requeue=False)
        return None

    @staticmethod
    def history(queue: str, rounds: int) -> list[tuple[str, str, int]]:
        return [(f"{queue}-wait", "expired", rounds), (queue, "rejected", rounds)] if rounds else []


def connect(cluster: UpgradedCluster, broker: int = 1) -> pika.BlockingConnection:
    return pika.BlockingConnection(pika.ConnectionParameters(
        "127.0.0.1", cluster.port(broker) + 4,
        credentials=pika.PlainCredentials("admin", cluster.password_file("admin").read_text()),
        ssl_options=pika.SSLOptions(ssl.create_default_context(cafile=cluster.ca))))
