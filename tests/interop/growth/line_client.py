"""Produces or consumes lines KEY:VALUE with librdkafka. Usage: line_client.py produce|consume TOPIC [NAME=VALUE]..."""
import sys

from confluent_kafka import Consumer, Producer


def produce(topic, settings):
    failures = []
    producer = Producer(settings)
    for line in sys.stdin:
        key, value = line.rstrip("\n").split(":", 1)
        producer.produce(topic, value, key, on_delivery=lambda error, _: error and failures.append(error))
        producer.poll(0)
    if producer.flush(120) or failures:
        sys.exit(f"not delivered: {failures[:3]}")


def consume(topic, settings):
    consumer = Consumer(settings)
    consumer.subscribe([topic])
    while True:
        record = consumer.poll(0.1)
        if record is not None and not record.error():
            print(f"{record.key().decode()}:{record.value().decode()}", flush=True)


if __name__ == "__main__":
    role, name, *pairs = sys.argv[1:]
    {"produce": produce, "consume": consume}[role](name, {"log_level": 0, **dict(one.split("=", 1) for one in pairs)})
