"""Kafka's command-line tools. Some report an error and still exit with 0, so each output is checked."""
import json
import re
import sys

CONFIGS = "kafka.admin.ConfigCommand"
GROUPS = "consumer.group.ConsumerGroupCommand"
SHARES = "consumer.group.ShareGroupCommand"
MOVES = "reassign.ReassignPartitionsCommand"
PARTITION = {"topic": "tools", "partition": 0}

# The tool, its options and a pattern for its output, in the order in which they run.
COMMANDS = [
    ("TopicCommand", "--create --topic tools --replica-assignment 2:3:1,1:2:3 --config segment.ms=60000", "Created"),
    ("TopicCommand", "--describe --topic tools", r"segment.ms=60000.*Partition: 0\s+Leader: \d\s+Replicas: 2,3,1"),
    ("TopicCommand", "--alter --topic tools --partitions 3", r"\A\s*\Z"),
    ("TopicCommand", "--list", "^tools$"),
    ("ProducerPerformance", "--topic tools --num-records 300 --record-size 10000 --throughput -1", "300 records sent"),
    ("GetOffsetShell", "--topic tools --time earliest-local", "tools:0:0"),
    ("LogDirsCommand", "--describe --topic-list tools", r'"partition":"tools-\d","size":[1-9]'),
    (CONFIGS, "--alter --topic tools --add-config retention.ms=604800000,compression.type=lz4", "Completed"),
    (CONFIGS, "--describe --topic tools", "compression.type=lz4.*retention.ms=604800000"),
    (CONFIGS, "--describe --all --broker 1", "num.partitions="),
    (CONFIGS, "--alter --user ada --add-config SCRAM-SHA-512=[password=a-long-password]", "Completed"),
    (CONFIGS, "--alter --user ada --add-config producer_byte_rate=1048576", "Completed"),
    (CONFIGS, "--describe --user ada", "producer_byte_rate=1048576.*SCRAM-SHA-512=iterations=4096"),
    (CONFIGS, "--alter --group tool-workers --add-config share.auto.offset.reset=earliest", "Completed"),
    (CONFIGS, "--describe --entity-type groups", "tool-workers.*share.auto.offset.reset=earliest"),
    ("consumer.ConsoleConsumer", "--topic tools --group tool-readers --from-beginning --max-messages 300", "[A-Z]{99}"),
    (GROUPS, "--describe --group tool-readers", r"tool-readers\s+tools\s+0\s+(\d+)\s+\1\s+0"),
    (GROUPS, "--reset-offsets --group tool-readers --all-topics --to-earliest --execute", r"tools\s+0\s+0"),
    ("consumer.ConsoleShareConsumer", "--topic tools --group tool-workers --max-messages 300", "[A-Z]{99}"),
    ("GroupsCommand", "--list", r"tool-workers\s+Share"),
    (SHARES, "--describe --group tool-workers", r"tool-workers\s+tools\s+0"),
    (SHARES, "--describe --group tool-workers --state", "Empty"),
    (SHARES, "--reset-offsets --group tool-workers --topic tools --to-earliest --execute", r"tools\s+0\s+0"),
    (SHARES, "--delete-offsets --group tool-workers --topic tools", r"tools\s+Successful"),
    (SHARES, "--delete --group tool-workers", "was successful"),
    (GROUPS, "--delete --group tool-readers", "was successful"),
    (MOVES, "--execute --reassignment-json-file move.json --throttle 10000000", "Successfully started"),
    (MOVES, "--list", "reassignments"),
    (MOVES, "--verify --reassignment-json-file move.json", "tools-0 is (completed|still in progress)"),
    ("LeaderElectionCommand", "--election-type preferred --topic tools --partition 1", "Success|already elected"),
    ("ProducerPerformance", "--topic tools --num-records 1 --record-size 1 --throughput -1 --transactional-id tool",
     "1 records sent"),
    ("TransactionsCommand", "list", r"tool\s+\d+\s+\d+\s+CompleteCommit"),
    ("TransactionsCommand", "describe --transactional-id tool", "CompleteCommit"),
    ("TransactionsCommand", "describe-producers --topic tools --partition 0", "ProducerId"),
    ("TransactionsCommand", "find-hanging --broker-id 1", r"Duration\(min\)\s*\Z"),
    ("DeleteRecordsCommand", "--offset-json-file trim.json", "low_watermark"),
    ("AclCommand", "--add --allow-principal User:ada --operation Read --topic tools", "Adding ACLs"),
    ("AclCommand", "--list --topic tools", "User:ada"),
    ("MetadataQuorumCommand", "describe --status", r"LeaderId:\s+[123]"),
    ("FeatureCommand", "describe", "share.version"),
    ("BrokerApiVersionsCommand", "", r"ShareFetch\(78\): 1 to 2"),
    ("TopicCommand", "--delete --topic tools", r"\A\s*\Z"),
]


def check(java):
    java.file("move.json", json.dumps({"version": 1, "partitions": [PARTITION | {"replicas": [3, 1, 2]}]}))
    java.file("trim.json", json.dumps({"version": 1, "partitions": [PARTITION | {"offset": -1}]}))
    for tool, options, pattern in COMMANDS:
        output = java.tool(tool, options)
        if not re.search(pattern, output, re.DOTALL | re.MULTILINE):
            sys.exit(f"FAILED: {tool} {options}: expected {pattern}, found:\n{output[-2000:]}")
