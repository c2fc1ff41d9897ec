"""The line client for librdkafka. See README.md."""
import sys
import threading

from confluent_kafka import (
    Consumer,
    KafkaError,
    KafkaException,
    Message,
    Producer,
    TopicPartition,
)


def produce(settings: dict[str, str]) -> None:
    def report(error: KafkaError | None, record: Message) -> None:
        if error:
            print(f"not delivered: {error}", file=sys.stderr)
        else:
            print(record.value().decode(), flush=True)

    def poll() -> None:
        while not ended.is_set():
            producer.poll(0.1)

    producer = Producer(settings)
    ended = threading.Event()
    polling = threading.Thread(target=poll)
    polling.start()
    for line in sys.stdin:
        topic, key, value = line.split()
        producer.produce(topic, value, key, on_delivery=report)
    ended.set()
    polling.join()
    producer.flush(120)


def consume(settings: dict[str, str], topics: str, group: str, commits: str, start: str) -> None:
    def assign(consumer: Consumer, partitions: list[TopicPartition]) -> None:
        for assigned in partitions:
            print("assigned", assigned.topic, assigned.partition, flush=True)
        if commits == "seek":
            for assigned in partitions:
                try:
                    consumer.get_watermark_offsets(assigned, timeout=1)
                except KafkaException as error:
                    print(f"no end offset: {error}", file=sys.stderr)
                assigned.offset = positions.get((assigned.topic, assigned.partition), 0)
            consumer.assign(partitions)

    positions: dict[tuple[str, int], int] = {}
    own = {"group.id": group, "auto.offset.reset": start, "enable.auto.commit": commits == "auto"}
    consumer = Consumer(settings | own)
    consumer.subscribe(topics.split(","), on_assign=assign)
    while True:
        records = [record for record in consumer.consume(100, 0.1) if not record.error()]
        for record in records:
            print("record", record.topic(), record.partition(), record.offset(), record.value().decode())
            positions[record.topic(), record.partition()] = record.offset() + 1
        sys.stdout.flush()
        if records and commits == "manual":
            try:
                consumer.commit(asynchronous=False)
            except KafkaException as error:
                print(f"not committed: {error}", file=sys.stderr)


def main(role: str, brokers: str, *arguments: str) -> None:
    settings = {"bootstrap.servers": brokers, "log_level": "0"}
    settings |= dict(argument.split("=", 1) for argument in arguments if "=" in argument)
    if role == "produce":
        produce(settings)
    else:
        consume(settings, *arguments[:4])


if __name__ == "__main__":
    main(*sys.argv[1:])
