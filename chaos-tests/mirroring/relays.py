"""The application of the failover scenario. Arguments: PROTOCOL ADDRESSES PREFIX. Ends with its standard input.

One thread writes the inputs PREFIX-0, PREFIX-1, ... to PROTOCOL-in. Another writes each input in upper case to
PROTOCOL-out, and only then commits or acknowledges it. The program prints "sent INPUT" when a write is acknowledged,
"refused INPUT" when the topic is demoted, and "done INPUT" when an output is acknowledged.
"""
import abc
import contextlib
import itertools
import os
import random
import sys
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

import boto3
import botocore.config
import botocore.exceptions
import pika
from confluent_kafka import Consumer, KafkaError, KafkaException, Producer
from link_clients import create_topic, settings

PAUSE_SECONDS = 0.2
CLIENT_ERRORS = (
    KafkaException, pika.exceptions.AMQPError, botocore.exceptions.BotoCoreError, botocore.exceptions.ClientError,
    pika.adapters.utils.connection_workflow.AMQPConnectorException,
)


class Client(abc.ABC):
    @abc.abstractmethod
    def declare(self, name: str) -> None: ...

    @abc.abstractmethod
    def send(self, name: str, value: str) -> None:
        """Returns when the broker has acknowledged the value."""

    @abc.abstractmethod
    def receive(self, name: str) -> Iterator[str]:
        """Commits or acknowledges each value when the caller asks for the next."""

    @abc.abstractmethod
    def close(self) -> None: ...


class KafkaClient(Client):
    def __init__(self, addresses: str) -> None:
        self.addresses = addresses
        self.producer = Producer(settings(addresses) | {"enable.idempotence": True})
        self.consumer: Consumer | None = None

    def declare(self, name: str) -> None:
        create_topic(self.addresses, name, 3, {})

    def send(self, name: str, value: str) -> None:
        errors: list[Any] = []
        self.producer.produce(name, value, key=value, on_delivery=lambda error, _: errors.append(error))
        self.producer.flush()
        if errors[0]:
            raise KafkaException(errors[0])

    def receive(self, name: str) -> Iterator[str]:
        self.consumer = Consumer(settings(self.addresses) | {
            "group.id": name, "auto.offset.reset": "earliest", "enable.auto.commit": False, "session.timeout.ms": 10000,
        })
        self.consumer.subscribe([name])
        while True:
            record: Any = self.consumer.poll(1)
            if record is not None and not record.error():
                yield record.value().decode()
                self.consumer.commit(message=record, asynchronous=False)

    def close(self) -> None:
        if self.consumer is not None:
            self.consumer.close()


class AmqpClient(Client):
    def __init__(self, addresses: str) -> None:
        self.connection = pika.BlockingConnection(pika.URLParameters(f"amqp://{random.choice(addresses.split(','))}"))
        self.channel = self.connection.channel()
        self.channel.confirm_delivery()

    def declare(self, name: str) -> None:
        self.channel.queue_declare(name, durable=True)

    def send(self, name: str, value: str) -> None:
        self.channel.basic_publish("", name, value, pika.BasicProperties(delivery_mode=2), mandatory=True)

    def receive(self, name: str) -> Iterator[str]:
        self.channel.basic_qos(prefetch_count=10)
        for delivery, _, body in self.channel.consume(name):
            yield body.decode()
            self.channel.basic_ack(delivery.delivery_tag)

    def close(self) -> None:
        if self.connection.is_open:
            self.connection.close()


class SqsClient(Client):
    def __init__(self, addresses: str) -> None:
        self.urls: dict[str, str] = {}
        self.sqs = boto3.Session("test", "test", region_name="us-east-1").client(
            "sqs",
            endpoint_url=f"http://{random.choice(addresses.split(','))}",
            config=botocore.config.Config(retries={"total_max_attempts": 1}, proxies={}),
        )

    def declare(self, name: str) -> None:
        self.sqs.create_queue(QueueName=name, Attributes={"VisibilityTimeout": "10"})

    def send(self, name: str, value: str) -> None:
        self.sqs.send_message(QueueUrl=self.url_of(name), MessageBody=value)

    def receive(self, name: str) -> Iterator[str]:
        url = self.url_of(name)
        while True:
            response = self.sqs.receive_message(QueueUrl=url, MaxNumberOfMessages=10, WaitTimeSeconds=5)
            for message in response.get("Messages", []):
                yield message["Body"]
                self.sqs.delete_message(QueueUrl=url, ReceiptHandle=message["ReceiptHandle"])

    def close(self) -> None:
        self.sqs.close()

    def url_of(self, name: str) -> str:
        if name not in self.urls:
            self.urls[name] = self.sqs.get_queue_url(QueueName=name)["QueueUrl"]
        return self.urls[name]


CLIENTS: dict[str, Callable[[str], Client]] = {"kafka": KafkaClient, "amqp": AmqpClient, "sqs": SqsClient}


def main(protocol: str, addresses: str, prefix: str) -> None:
    numbers = itertools.count()

    def feed(client: Client) -> None:
        for number in numbers:
            value = f"{prefix}-{number}"
            try:
                client.send(f"{protocol}-in", value)
            except CLIENT_ERRORS as error:
                if is_demotion(error):
                    report("refused", value)
                raise
            report("sent", value)
            time.sleep(PAUSE_SECONDS)

    def transform(client: Client) -> None:
        for value in client.receive(f"{protocol}-in"):
            client.send(f"{protocol}-out", value.upper())
            report("done", value)

    def reconnect(loop: Callable[[Client], None]) -> None:
        while True:
            try:
                with contextlib.closing(CLIENTS[protocol](addresses)) as client:
                    loop(client)
            except CLIENT_ERRORS as error:
                print(f"{time.strftime('%X')} {loop.__name__}: {error!r}", file=sys.stderr)
            time.sleep(3 * PAUSE_SECONDS)

    for loop in (feed, transform):
        threading.Thread(target=reconnect, args=(loop,), daemon=True).start()
    sys.stdin.read()


def is_demotion(error: Exception) -> bool:
    if isinstance(error, KafkaException):
        return error.args[0].code() == KafkaError.POLICY_VIOLATION
    return "demoted" in repr(error)


def report(event: str, value: str) -> None:
    # One write, so that the threads' lines do not mix.
    os.write(sys.stdout.fileno(), f"{event} {value}\n".encode())


if __name__ == "__main__":
    main(*sys.argv[1:])
