#!/usr/bin/env python3
"""Runs boto3 against `dev`, and with an access key over TLS against `dev --secure`.

Needs a Python with boto3. PORT_BASE moves the ports. NO_BUILD=1 skips the Release build.
"""
import contextlib
import functools
import http.server
import json
import os
import pathlib
import re
import ssl
import subprocess
import sys
import urllib.request

import boto3
import botocore.config
import kinesis_client

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "chaos-tests/harness"))
import cluster as harness
import dev_server


@contextlib.contextmanager
def dev(*options):
    """Starts `dev`, and yields the environment that logs the CLI in."""
    with dev_server.running("--push-allow", "127.0.0.1", *options) as server:
        yield server.login


def cli(login, *arguments):
    command = [*harness.launcher(harness.CLI), *arguments, "--bootstrap", f"127.0.0.1:{harness.PORT_BASE}"]
    return subprocess.check_output(command, env=os.environ | login, text=True, timeout=60)


def expect(what, found, wanted):
    if found != wanted:
        sys.exit(f"FAILED: {what}: expected {wanted!r}, found {found!r}")
    harness.say(f"ok: {what}")


class Endpoint(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.server.posted = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.send_response_only(204)
        self.end_headers()


def visit(url, ca):
    urllib.request.urlopen(url, context=ssl.create_default_context(cafile=ca), timeout=60).close()


def push(sns, ca):
    with http.server.HTTPServer(("127.0.0.1", 0), Endpoint) as server:
        server.timeout = 60
        topic = sns.create_topic(Name="hooks")["TopicArn"]
        sns.subscribe(TopicArn=topic, Protocol="http", Endpoint=f"http://127.0.0.1:{server.server_port}/")
        server.handle_request()
        visit(server.posted["SubscribeURL"], ca)
        sns.publish(TopicArn=topic, Message="pushed")
        server.handle_request()
        expect("an HTTP endpoint confirms without a key and is notified", server.posted["Message"], "pushed")


def exercise(login, key, secret):
    ca = next((value for name, value in login.items() if "_CA" in name), None)

    def client(service, broker, **config):
        url = f"{'https' if ca else 'http'}://127.0.0.1:{harness.Cluster.port(broker) + 5}"
        return boto3.client(service, "eu-west-1", endpoint_url=url, verify=ca, config=botocore.config.Config(**config),
                            aws_access_key_id=key, aws_secret_access_key=secret)

    def take():
        [message] = second.receive_message(QueueUrl=queue, WaitTimeSeconds=20, MaxNumberOfMessages=10)["Messages"]
        third.delete_message(QueueUrl=queue, ReceiptHandle=message["ReceiptHandle"])
        return message["Body"]

    first, second, third, sns = client("sqs", 1), client("sqs", 2), client("sqs", 3), client("sns", 3)
    queue = first.create_queue(QueueName="orders")["QueueUrl"]
    first.send_message_batch(QueueUrl=queue, Entries=[{"Id": "a", "MessageBody": "Grüße"}])
    expect("the CLI reads the queue's topic", cli(login, "consume", "orders").strip(), "Grüße")
    expect("three brokers send, receive and delete", take(), "Grüße")

    topic = sns.create_topic(Name="sales")["TopicArn"]
    attributes = first.get_queue_attributes(QueueUrl=queue, AttributeNames=["All"])["Attributes"]
    expect("nothing stays in flight", attributes["ApproximateNumberOfMessagesNotVisible"], "0")
    sns.subscribe(TopicArn=topic, Protocol="sqs", Endpoint=attributes["QueueArn"], Attributes={"FilterPolicy": '{"store": ["eu"]}'})
    for store in ("us", "eu"):
        stores = {"store": {"DataType": "String.Array", "StringValue": json.dumps([store])}}
        url = sns.generate_presigned_url("publish", {"TopicArn": topic, "Message": f"in {store}", "MessageAttributes": stores}, HttpMethod="GET")
        visit(url, ca)
    expect("a presigned URL publishes through a filter policy", json.loads(take())["Message"], "in eu")
    push(sns, ca)

    first.delete_queue(QueueUrl=queue)
    with contextlib.suppress(second.exceptions.QueueDoesNotExist):
        second.get_queue_url(QueueName="orders")
        sys.exit("FAILED: the deleted queue exists")

    unvalidated = client("kinesis", 1, parameter_validation=False)
    kinesis_client.exercise(client, unvalidated, functools.partial(cli, login), expect)


def main():
    harness.arguments(__doc__)
    harness.build()
    os.environ |= {"AWS_EC2_METADATA_DISABLED": "true", "no_proxy": "*"}
    with dev() as login:
        exercise(login, "any", "any")
    with dev("--secure") as login:
        exercise(login, *re.findall(r"AWS_\w+=(\S+)", cli(login, "access-key", "create", "admin")))


if __name__ == "__main__":
    main()
