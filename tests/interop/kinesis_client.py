"""The Kinesis checks that aws_clients.py runs with boto3."""
import contextlib
import json
from collections.abc import Callable
from typing import Any

Connect = Callable[[str, int], Any]
Expect = Callable[[str, object, object], None]

SHARD = "shardId-000000000000"


def unclassified(kinesis: Any) -> list[str]:
    """Returns the operations and parameters of botocore's model that the gateway does not know."""
    model = kinesis.meta.service_model
    methods = {operation: method for method, operation in kinesis.meta.method_to_api_mapping.items()}
    body: dict[str, None] = {}

    def replace_body(request: Any, **_: object) -> None:
        request.data = json.dumps(body).encode()

    # A null parameter is checked by its name, and then counts as absent, so these requests change nothing.
    kinesis.meta.events.register("before-sign.kinesis", replace_body)
    unknown = []
    for operation in model.operation_names:
        body = dict.fromkeys(model.operation_model(operation).input_shape.members)
        try:
            getattr(kinesis, methods[operation])()
        except kinesis.exceptions.ClientError as error:
            if error.response["Error"]["Code"] == "UnknownOperationException" or "does not support" in str(error):
                unknown.append(str(error))
    return unknown


def exercise(connect: Connect, unvalidated: Any, cli: Callable[..., str], expect: Expect) -> None:
    first, second, third = (connect("kinesis", broker) for broker in (1, 2, 3))
    first.create_stream(StreamName="clicks", ShardCount=1, Tags={"team": "web"})
    second.get_waiter("stream_exists").wait(StreamName="clicks")
    arn = third.describe_stream_summary(StreamName="clicks")["StreamDescriptionSummary"]["StreamARN"]
    put = first.put_records(StreamARN=arn, Records=[{"PartitionKey": "k", "Data": text} for text in ("Grüße", "two")])
    expect("the CLI reads a stream", cli("consume", "clicks").split(), ["Grüße", "two"])

    iterator = second.get_shard_iterator(StreamName="clicks", ShardId=SHARD, ShardIteratorType="TRIM_HORIZON")
    records = third.get_records(ShardIterator=iterator["ShardIterator"])["Records"]
    numbers = [record["SequenceNumber"] for record in put["Records"]]
    expect("three brokers put, locate and get records", [record["SequenceNumber"] for record in records], numbers)

    consumer = first.register_stream_consumer(StreamARN=arn, ConsumerName="billing")["Consumer"]["ConsumerARN"]
    start = {"Type": "AFTER_SEQUENCE_NUMBER", "SequenceNumber": numbers[1]}
    response = second.subscribe_to_shard(ConsumerARN=consumer, ShardId=SHARD, StartingPosition=start)
    with contextlib.closing(response["EventStream"]) as events:
        third.put_record(StreamName="clicks", PartitionKey="k", Data=b"\x00\xff")
        pushed = next(record for event in events for record in event["SubscribeToShardEvent"]["Records"])
    expect("SubscribeToShard pushes a new record", pushed["Data"], b"\x00\xff")

    listed = json.loads(cli("kinesis", "list", "-o", "json"))["streams"]
    wanted = [{"name": "clicks", "tags": {"team": "web"}, "consumers": [{"name": "billing", "tags": {}}]}]
    expect("the CLI lists the stream's tags and consumers", listed, wanted)
    expect("every operation and parameter of Kinesis is classified", unclassified(unvalidated), [])

    first.delete_stream(StreamARN=arn, EnforceConsumerDeletion=True)
    second.get_waiter("stream_not_exists").wait(StreamName="clicks")
