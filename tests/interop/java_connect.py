"""Kafka Connect with an exactly-once source, and MirrorMaker 2 between two clusters."""
import json
import sys
import urllib.request

import cluster as harness
import dev_server
from java_runner import TIMEOUT_SECONDS

SOURCE = "org.apache.kafka.connect.file.FileStreamSourceConnector"
MIRROR_MAKER = "org.apache.kafka.connect.mirror.MirrorMaker"
TEXT = "org.apache.kafka.connect.storage.StringConverter"
LINES = "".join(f"line {number}\n" for number in range(100))
REST = f"http://127.0.0.1:{harness.PORT_BASE + 90}"


def put_connector(name, settings):
    request = urllib.request.Request(f"{REST}/connectors/{name}/config", json.dumps(settings).encode(),
                                     {"Content-Type": "application/json"}, method="PUT")
    try:
        with urllib.request.urlopen(request, timeout=TIMEOUT_SECONDS):
            return True
    except OSError:
        return False


def check_connect(java):
    source, sink = java.file("source.txt", LINES), java.file("sink.txt", "")
    worker = {
        "bootstrap.servers": java.bootstrap, "group.id": "connect", "listeners": REST,
        "plugin.discovery": "service_load", "key.converter": TEXT, "value.converter": TEXT,
        "exactly.once.source.support": "enabled", "consumer.isolation.level": "read_committed",
    } | {f"{store}.storage.topic": f"connect-{store}" for store in ("config", "offset", "status")}
    connectors = {
        "source": {"connector.class": SOURCE, "file": str(source), "topic": "file-lines"},
        "sink": {"connector.class": "FileStreamSink", "file": str(sink), "topics": "file-lines"},
    }
    with java.service("org.apache.kafka.connect.cli.ConnectDistributed", worker):
        for name, settings in connectors.items():
            harness.wait_for(f"creating the {name}", lambda n=name, s=settings: put_connector(n, s), TIMEOUT_SECONDS, 1)
        harness.wait_for("the copy of the file", lambda: sink.read_text() == LINES, TIMEOUT_SECONDS, 1)


def check_mirror(java):
    port_base = harness.PORT_BASE + 50
    target = f"127.0.0.1:{port_base + dev_server.KAFKA}"
    settings = {
        "clusters": "a,b", "a.bootstrap.servers": java.bootstrap, "b.bootstrap.servers": target,
        "a->b.enabled": "true", "a->b.topics": "mirrored", "plugin.discovery": "service_load",
        "refresh.topics.interval.seconds": 2, "sync.topic.configs.interval.seconds": 2,
    }

    def wait_for_target(text):
        harness.wait_for(f"'{text}' on the target", lambda: text in java.tool(
            "TopicCommand", "--describe --exclude-internal", bootstrap=target), TIMEOUT_SECONDS, 2)

    java.tool("TopicCommand", "--create --topic mirrored --partitions 1 --config segment.ms=3600000")
    java.tool("ConsoleProducer", "--topic mirrored", LINES)
    with dev_server.running(port_base=port_base), java.service(MIRROR_MAKER, settings):
        wait_for_target("segment.ms=3600000")
        found = java.tool(
            "consumer.ConsoleConsumer", "--topic a.mirrored --from-beginning --max-messages 100", bootstrap=target)
        if found != LINES:
            sys.exit(f"FAILED: the mirror has {found!r}")
        java.tool("kafka.admin.ConfigCommand", "--alter --topic mirrored --add-config retention.ms=2592000000")
        wait_for_target("retention.ms=2592000000")
