#!/usr/bin/env python3
"""Writes frames.hex: one golden frame per line, made with libraries that are not ours.

Needs Debian's python3-msgpack, python3-lz4, python3-zstandard, python3-snappy and python3-brotli. A golden frame never
changes: add lines, do not edit any. Usage:
    /usr/bin/python3 make_frames.py > frames.hex
"""
import gzip
import struct

import brotli
import lz4.block
import msgpack
import snappy
import zstandard

TOPIC_ID = bytes(range(16))
TOPIC = "orders"
BINDING = [["k", 2, TOPIC, "n"], b"v", TOPIC, "mails", 9, "ann", "::1"]
MAX_U64 = 2**64 - 1


def crc32c(data):
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = (crc >> 1) ^ (0x82F63B78 if crc & 1 else 0)
    return crc ^ 0xFFFFFFFF


def pack(value):
    return msgpack.packb(value, use_bin_type=True)


def delivery_block(columns):
    """What stands before the records of a batch that says how they are to be delivered; nothing in others."""
    block = pack(columns) if columns else b""
    return struct.pack("<I", len(block)) + block if block else b""


def batch(records, base_timestamp, max_timestamp, base_offset=0, term=0, producer=(-1, -1, -1), deliveries=None):
    body = delivery_block(deliveries) + b"".join(pack(record) for record in records)
    count = len(records)
    covered = struct.pack("<iBBHiqqqiiiI", 72 + len(body), 1, 0, 1 << 9 if deliveries else 0, count - 1, base_timestamp, max_timestamp,
                          *producer, count, 0) + body
    return struct.pack("<qQI", base_offset, term, crc32c(covered)) + covered


def compressed(number, compress):
    """A batch of three records as one block."""
    plain = b"".join(pack([i, b"key", b"a value that comes again, " * 4, {"n": b"%d" % i}]) for i in range(3))
    block = compress(plain)
    covered = struct.pack("<iBBHiqqqiiiI", 72 + len(block), 1, 0, number, 2, 1700000000000, 1700000000002, 7, 0, 0, 3,
                          len(plain)) + block
    return struct.pack("<qQI", 41, 3, crc32c(covered)) + covered


def compacted(original, records, deliveries=None):
    """A batch out of which a broker took all but these records, which carry their offset deltas."""
    body = (struct.pack("<Ii", *struct.unpack_from("<Ii", original, 16)) + delivery_block(deliveries)
            + b"".join(pack(record) for record in records))
    attributes = 1 << 8 | (1 << 9 if deliveries else 0)
    covered = (struct.pack("<i", 72 + len(body)) + original[24:26] + struct.pack("<H", attributes) + original[28:64]
               + struct.pack("<i", len(records)) + original[68:72] + body)
    return original[:16] + struct.pack("<I", crc32c(covered)) + covered


def frame(fields):
    payload = pack(fields)
    return struct.pack("<I", len(payload)) + payload


ONE = batch([[0, None, b"hello", None]], 1700000000000, 1700000000000, producer=(7, 0, 0))
TWO = batch([[0, b"k1", b"v1", {"trace": b"\x01\x02", "empty": None}], [-5, b"", None, None], [300, None, bytes(40), None]],
            1700000000000, 1700000000300, base_offset=41, term=3, producer=(2**40, 2, 2**31 - 2))

COMPACTED = compacted(TWO, [[0, b"k1", b"v1", {"trace": b"\x01\x02", "empty": None}, 0], [300, None, bytes(40), None, 2]])
DEAD = compacted(TWO, [])

DELIVERIES = batch([[0, None, b"a", None], [0, None, b"b", None], [0, None, b"c", None]], 1700000000000, 1700000000000,
                   deliveries=[[0, 31, 5], 1700000060000, ["orders.eu", "", "orders.eu"]])
DELIVERIES_COMPACTED = compacted(DELIVERIES, [[0, None, b"a", None, 0], [0, None, b"c", None, 2]],
                                 deliveries=[[0, 5], 1700000060000, "orders.eu"])

IDS = batch([[0, None, b"a", None], [0, None, b"b", None], [0, None, b"c", None]], 1700000000000, 1700000000000,
            deliveries=[None, None, None, ["m-1", "m-2", "m-3"]])
IDS_DISTINCT = batch([[0, None, b"a", None], [0, None, b"c", None]], 1700000000000, 1700000000000,
                     deliveries=[None, None, None, ["m-1", "m-3"], 3])

APIS = [[key, 1, 1] for key in range(10)]

FRAMES = {
    "HandshakeRequest": [0, 1, 1, "golden", "0.1.0"],
    "HandshakeResponse": [1, 0, 2, "cluster-1", "0.1.0", 8388608, 1048576, APIS],
    "MetadataRequest": [1, 1, 2, [TOPIC, "a.b_c-d"]],
    "MetadataRequest.All": [1, 1, 2**32 - 1, None],
    "MetadataRequest.All.Subscription": [1, 1, 2, None, "mails"],
    "MetadataResponse": [2, 0, "cluster-1", 3, 2**33, [[1, "127.0.0.1", 9400], [2, "b2", 65535]],
                         [[TOPIC, 0, 3, [[0, 1, 5, [1, 2, 3]], [1, 0, MAX_U64, []]]], ["gone", 11, 0, []]]],
    "CreateTopicRequest": [2, 1, 3, TOPIC, 6, 3, 30000],
    "CreateTopicRequest.Config": [2, 1, 13, TOPIC, 6, 3, 30000, {"cleanup": "compact", "retention.bytes": "64MiB"}],
    "CreateTopicResponse": [3, 0, 6, 3],
    "DeleteTopicRequest": [3, 1, 4, TOPIC, 70000],
    "DeleteTopicResponse": [4, 0],
    "DescribeTopicRequest": [4, 1, 5, TOPIC],
    "DescribeTopicResponse": [5, 0, TOPIC, 3, [[0, 1, 5, [1, 2, 3], 0, 2**40], [1, 0, 0, [3], -1, -1]]],
    "DescribeTopicResponse.Config": [14, 0, TOPIC, 1, [], {"durability": "disk", "retention.time": "7d"}],
    "ProduceRequest": [5, 1, 6, TOPIC, 3, 2, 30000, ONE],
    "ProduceManyRequest": [168, 1, 6, TOPIC, bytes(16), 2, 30000, False, False, [[3, ONE], [4, ONE]]],
    "ProduceResponse.Duplicate.Backlog.Offsets.Others": [7, 0, 42, False, None, [], [[6, 2**32]]],
    "ProduceResponse": [6, 0, 2**32, False],
    "ProduceResponse.Duplicate": [7, 0, 42, True],
    "ProduceRequest.Backlog": [5, 1, 22, TOPIC, 3, 2, 30000, ONE, True],
    "ProduceResponse.Duplicate.Backlog": [22, 0, 42, True, ["billing", 2**33, 1700000000000, -2.5, 60000]],
    "ProduceResponse.Duplicate.Backlog.Offsets": [15, 0, 42, False, None, [42, -18, 43]],
    "FetchRequest": [6, 1, 8, 500, 1, 4194304, [[TOPIC, 0, 0, 1048576], ["logs", 7, 2**35, 65536]]],
    "FetchResponse": [8, 0, [[TOPIC, 0, 0, 44, 41, [TWO, ONE]], ["logs", 7, 17, -1, -1, []]]],
    "ListOffsetsRequest": [7, 1, 9, [[TOPIC, 0, -1], [TOPIC, 1, -2], ["logs", 2, 1700000000000]]],
    "ListOffsetsResponse": [9, 0, [[TOPIC, 0, 0, 44, -1], [TOPIC, 1, 12, -1, -1], ["logs", 2, 0, 9, 1700000000001]]],
    "ClusterStatusRequest": [8, 1, 10],
    "ClusterStatusResponse": [10, 0, "cluster-1", 2, "0.1.0", 123456789, 1,
                              [[1, "127.0.0.1", 9400, "127.0.0.1:9401", "127.0.0.1:9402", True],
                               [2, "127.0.0.1", 9410, "127.0.0.1:9411", "127.0.0.1:9412", False]],
                              [[0, "", 0, 3, 5, 2, 100, 99, 101, 0, 0, 0, 4096],
                               [17, TOPIC, 3, 4, 6, 0, MAX_U64, 2**33, 2**34, 41, 44, 0xE3069283, 2**41]]],
    "ClusterStatusResponse.Health": [10, 0, "cluster-1", 2, "0.1.0", 123456789, 1,
                                     [[1, "127.0.0.1", 9400, "127.0.0.1:9401", "127.0.0.1:9402", True, "rack-a", True]],
                                     [[17, TOPIC, 3, 3, 6, 2, 100, 99, 101, 41, 44, 0xE3069283, 4096, 2**33,
                                       [[1, True, True, 1, 300], [3, False, False, 2**33, 2**40]]]],
                                     [False, ["the broker is stopping"], 2]],
    "InitProducerRequest": [9, 1, 11, "golden"],
    "InitProducerResponse": [11, 0, 2**40, 2],
    "GetRequest": [10, 1, 13, TOPIC, 3, b"k1", 30000],
    "GetResponse": [13, 0, 41, COMPACTED],
    "GetResponse.None": [14, 0, -1, b""],
    "GetResponse.None.Partition": [14, 0, 7, b"\x09", 2],
    "ProduceResponse.Duplicate.Backlog.Offsets.Others.RecordIds.Partitions": [7, 0, 3, True, None, [-4], [], [], [1]],
    "AlterTopicRequest": [11, 1, 15, TOPIC, 30000, {"retention.time": "1d", "cleanup": "default"}],
    "AlterTopicResponse": [15, 0, {"cleanup": "delete", "retention.time": "1d"}],
    "MovePartitionRequest": [15, 1, 16, TOPIC, 3, [1, 4, 5], 30000],
    "MovePartitionResponse": [16, 0, [1, 4, 5], True],
    "ListMovesRequest": [16, 1, 17],
    "ListMovesResponse": [17, 0, [[TOPIC, 3, [1, 2, 3], [1, 4, 5], 1700000000000, 2, [[4, 1000, 2**33], [5, 0, 0]]]]],
    "RebalanceRequest": [17, 1, 18, True, 30000],
    "RebalanceResponse": [18, 0, [[TOPIC, 3, [1], [4], 0, 0, []]]],
    "ResizeTopicRequest": [18, 1, 19, TOPIC, 12, 3, 30000],
    "ResizeTopicResponse": [19, 0, 12, 3],
    "AlterBrokerRequest": [12, 1, 16, 3, 1, 30000],
    "AlterBrokerResponse": [16, 0],
    "RemoveBrokerRequest": [13, 1, 17, 3, 30000],
    "RemoveBrokerResponse": [17, 0],
    "ListBrokersRequest": [14, 1, 18],
    "ListBrokersResponse": [18, 0, 81985529216486895, 1, 40,
                            [[2, "10.0.0.2", 9400, "10.0.0.2:9401", "a", 1, "0.2.0", 5, 2, True, False, 1, 2]], 2],
    "WatchMetadataRequest": [19, 1, 20, 2**62 + 7, 2**33, [TOPIC, "gone"], ["logs"], 300000],
    "WatchMetadataRequest.All": [19, 1, 21, 0, 0, None, [], 0],
    "WatchMetadataResponse": [20, 0, 2**62 + 7, 2**33 + 1, False,
                              ["cluster-1", 3, 2**34, [],
                               [[TOPIC, 0, 3, [[1, 2, 6, [1, 2, 3]]], 40], ["gone", 11, 0, []]]]],
    "FindCoordinatorRequest": [20, 1, 20, "billing", 30000],
    "FindCoordinatorResponse": [20, 0, 5, 16, 2, 7, "10.0.0.2", 9400],
    "GroupHeartbeatRequest": [21, 1, 21, "billing", "m-1", 2**33, 5000, 45000, "", "a", [TOPIC], "logs.*", [[TOPIC, [0, 3]]]],
    "GroupHeartbeatRequest.Ordered": [21, 1, 21, "billing", "m-1", 0, 5000, 45000, "", "", [TOPIC], "", [], True],
    "GroupHeartbeatResponse": [21, 0, 2**33, [[TOPIC, 0, 2, 44], [TOPIC, 3, 2**33, -1]]],
    "LeaveGroupRequest": [22, 1, 22, "billing", "m-1", 30000],
    "LeaveGroupResponse": [22, 0],
    "CommitOffsetsRequest": [23, 1, 23, "billing", "m-1", 30000, [[TOPIC, 3, 2**33, 45, "note"]]],
    "CommitOffsetsResponse": [23, 0, [[TOPIC, 3, 46]]],
    "DescribeGroupRequest": [24, 1, 24, "billing", 30000],
    "DescribeGroupResponse": [24, 0, 2, 2**33, [["m-1", "i-1", "golden", "10.0.0.9", "a", 2**33, 45000, [TOPIC], "logs.*",
                                                 [[TOPIC, [0]]], [[TOPIC, [3]]]]], [[TOPIC, 3, 45, "note", 1700000000000]]],
    "DescribeGroupResponse.Paused": [24, 0, 0, 0, [], [], True],
    "DescribeGroupResponse.Paused.Waits": [24, 0, 0, 0, [], [], True, [[TOPIC, 5, 1, 45]]],
    "ListGroupsRequest": [25, 1, 25],
    "ListGroupsResponse": [25, 0, 16, [0, 5], [["billing", 1, 3, 2**33, 5]]],
    "ListGroupsRequest.Letters": [25, 1, 25, True],
    "ListGroupsResponse.Letters": [25, 0, 16, [], [], ["billing"]],
    "DeleteGroupRequest": [26, 1, 26, "billing", 30000],
    "DeleteGroupResponse": [26, 0],
    "PauseGroupRequest": [180, 1, 27, "billing", True, 30000],
    "PauseGroupResponse": [27, 0],
    "CreateSubscriptionRequest": [27, 1, 27, "mails", TOPIC, [2**33, 0], {"lease": "1m", "failures.max": "3"}, 30000],
    "CreateSubscriptionRequest.Pattern": [27, 1, 27, "mails", "orders.*", [], {}, 30000, [["orders.eu", [2**33, 0]]]],
    "CreateSubscriptionResponse": [27, 0],
    "AlterSubscriptionRequest": [28, 1, 28, "mails", {"backoff": "default"}, 30000],
    "AlterSubscriptionResponse": [28, 0, {"lease": "1m", "backoff": "1s"}],
    "DeleteSubscriptionRequest": [29, 1, 29, "mails", 30000],
    "DeleteSubscriptionRequest.WithTopic": [29, 1, 29, "mails", 30000, True],
    "DeleteSubscriptionRequest.WithTopic.IfUnusedAndEmpty": [29, 1, 29, "mails", 30000, True, True, True],
    "DeleteSubscriptionResponse": [29, 0],
    "DescribeSubscriptionsRequest": [30, 1, 30, ["mails", "gone"]],
    "DescribeSubscriptionsResponse": [30, 0, [["mails", TOPIC, {"lease": "1m"},
                                               [[0, 41, 44, 2**33, 1, 2, 3, 1700000000000], [3, 0, 0, 0, 0, 0, 0, -1]]]]],
    "DescribeSubscriptionsResponse.Pattern": [
        30, 0, [["mails", "orders.*", {"lease": "1m"}, [], [["orders.eu", 2, [[0, 41, 44, 2**33, 1, 2, 3, 1700000000000]]]]]]],
    "ReceiveRequest": [31, 1, 31, "mails", [[TOPIC, [3, 0]]], -1, 20000, 100, 1048576],
    "ReceiveRequest.Isolates": [31, 1, 31, "mails", [[TOPIC, [3, 0]]], -1, 20000, 100, 1048576, True],
    "ReceiveRequest.Isolates.PollId": [31, 1, 31, "mails", [[TOPIC, [3, 0]]], -1, 20000, 100, 1048576, False, 2**33],
    "ReceiveRequest.Isolates.PollId.KeyBatches": [
        31, 1, 31, "mails", [[TOPIC, [3, 0]]], -1, 20000, 100, 1048576, False, 0, True,
    ],
    "ReceiveResponse": [31, 0, TOPIC, 3, 60000, [TWO], [[41, 1, 2**33, 1, 0], [43, 1, 2**33, 3, 2]]],
    "ReceiveResponse.None": [32, 0, "", -1, 60000, [], []],
    "SettleRequest.Details": [32, 1, 1, "mails", TOPIC, 3, 5, [[7, 1, 9, 4, 0, "bad", 0, "at Main"]],
                              bytes(16), [7, 2]],
    "SettleRequest.Details.Discards": [32, 1, 1, "mails", TOPIC, 3, 5, [], bytes(16), None, True],
    "SettleRequest.Ids.Transaction.Discards": [32, 1, 1, "mails", TOPIC, 3, 5, [], bytes(16), [7, 2], True],
    "SettleRequest": [32, 1, 33, "mails", TOPIC, 3, 30000,
                      [[41, 1, 2**33, 1, 0, ""], [43, 1, 2**33, 3, -1, "no answer"], [7, 2, 0, 6, 0, ""]]],
    "SettleResponse": [33, 0, [0, 53, 22]],
    "SettleResponse.Outdated": [33, 0, [53], [0]],
    "SeekRequest": [33, 1, 34, "mails", TOPIC, 3, 30000, 2**33, True],
    "SeekResponse": [34, 0, 2**33],
    "TrimPartitionRequest": [36, 1, 37, TOPIC, 3, 30000, 2**33, TOPIC_ID],
    "TrimPartitionRequest.InTransaction": [36, 1, 37, TOPIC, 3, 30000, 2**33, TOPIC_ID, [7, 2]],
    "TrimPartitionResponse": [37, 0, 2**33],
    "PreviewChangeRequest": [150, 1, 38, 1, TOPIC, {"cleanup": "none"}, 6, 3, False],
    "PreviewChangeResponse": [38, 0, "ann", {}, {"cleanup": "none"}, {}, ""],
    "PreviewStepsRequest": [254, 1, 39, [[0, TOPIC, 2, 3], [4, TOPIC]]],
    "PreviewStepsResponse": [39, 0, [[1, 59, "no"]]],
    "InitTransactionRequest": [50, 1, 50, "tx", 60000, 9],
    "InitTransactionResponse": [50, 0, 7, 2],
    "AddToTransactionRequest": [51, 1, 51, "tx", 7, 2, [[TOPIC, [0, 1]]], [[TOPIC, [3]]], ["g"]],
    "AddToTransactionResponse": [51, 0],
    "EndTransactionRequest": [52, 1, 52, "tx", 7, 2, True],
    "EndTransactionResponse": [52, 0, False, True],
    "EndTransactionRequest.Chain": [52, 1, 52, "tx", 7, 2, True, True],
    "EndTransactionResponse.Chain": [52, 0, True, False, True, True],
    "ListTransactionsRequest": [53, 1, 53],
    "ListTransactionsResponse": [53, 0, 4, [1], [["tx", 7, 2, 1, 60000, 12, 30, ["orders/0"]]]],
    "AbortTransactionRequest": [54, 1, 54, "tx", 12],
    "AbortTransactionResponse": [54, 0],
    "ExportClusterRequest": [57, 1, 57],
    "ExportClusterResponse": [57, 0, b"\1", True, 4, 0, [["t", bytes(16), 9, 3, 1]]],
    "ExportClusterRequest.OmitsSecrets": [57, 1, 57, True],
    "ExportClusterResponse.OmittedSecrets": [57, 0, b"\1", False, 0, 0, [], 2],
    "ListConnectionsRequest": [175, 1, 175, 3, "u", "t", "s", 7],
    "ListConnectionsResponse": [
        175, 0, [["1-a-8", 3, "u", "n", "c", "v", "h:1", True, 9, 10, 11, 12, 13, [[3, "t", "s", "g"]], False]], 2, 8],
    "CloseConnectionRequest": [176, 1, 176, "1-a-8", "r"],
    "CloseConnectionResponse": [176, 0],
    "PublishRoutedRequest": [177, 1, 177, [True, "x", "/", "k", b"{}", {}, b"v"]],
    "PublishRoutedResponse": [177, 0, [True, "i", 0, ""]],
    "PublishToChannelsRequest": [234, 1, 234, [[[2, b"c"], b"v"]]],
    "PublishToChannelsResponse": [234, 0, [[2, 0, ""]]],
    "UpdateSubscriberRequest": [235, 1, 235, 7, 1, [[0, b"c"]]],
    "UpdateSubscriberResponse": [235, 0],
    "PollSubscriberRequest": [236, 1, 236, 7, 100],
    "PollSubscriberResponse": [236, 0, [[[1, b"*"], b"c", b"v"]]],
    "ListChannelsRequest": [237, 1, 237, 1, b"*", b"c", []],
    "ListChannelsResponse": [237, 0, [[[0, b"c"], 3]]],
    "DescribeEncryptionRequest": [130, 1, 130],
    "DescribeEncryptionResponse": [130, 0, "k", [1], [["d", 2]], [["t", 9, [1], 2, [0], 3, 4, 5, True]], False],
    "DescribeSettingsRequest": [170, 1, 170],
    "DescribeSettingsResponse": [170, 0, [["n", "v", "d", False, "s", "t"]]],
    "DescribeTieringRequest": [171, 1, 171],
    "DescribeTieringResponse": [171, 0, "l", [["t", 2, 1, 3, 4, 5, 6]], [["Read", 7, 8, "m"]]],
    "ReadDiagnosticsRequest": [172, 1, 172],
    "ReadDiagnosticsResponse": [172, 0, b"m", b"l"],
    "ExportPartitionRequest": [58, 1, 58, "t", 2, bytes(16), 4, 7],
    "ExportPartitionResponse": [58, 0, 50, 10, 20, [30, 35], b"\1", [["g", "t", 9, 2, 40, "m"]]],
    "ExportRecordsRequest": [59, 1, 59, "t", 2, bytes(16), 40, 1000],
    "RestoreClusterRequest": [60, 1, 60, 7, b"\1", ["t"], "u", 3, True],
    "RestoreClusterResponse": [60, 0, 1, 12, [["t", bytes(16), 9, 3, 1]], ["w"]],
    "ImportPartitionRequest": [61, 1, 61, "t", 2, bytes(16), 12, [ONE], b"\1", 20],
    "ImportPartitionRequest.KeepsAges": [61, 1, 61, "t", 2, bytes(16), 12, [], b"\1", 20, True],
    "ImportPartitionResponse": [61, 0, 50],
    "ImportOffsetsRequest": [62, 1, 62, [["g", "t", 9, 2, 40, "m"]]],
    "ImportOffsetsResponse": [62, 0],
    "ProduceRequest.Backlog.Ids.Transaction": [5, 1, 1, TOPIC, 3, 2, 5, ONE, False, bytes(16), True],
    "SettleRequest.Ids.Transaction": [32, 1, 1, "mails", TOPIC, 3, 5, [], bytes(16), [7, 2]],
    "CommitOffsetsRequest.Transaction": [23, 1, 1, "g", "m", 5, [], [7, 2]],
    "AlterCatalogRequest": [64, 1, 64, 7, [[1, BINDING, 3]], 5],
    "AlterCatalogResponse": [64, 0, 9],
    "ListCatalogRequest": [65, 1, 65, "k", BINDING[0]],
    "ListCatalogResponse": [65, 0, [BINDING], True],
    "CreateQueueRequest": [66, 1, 66, "mails", 7, 1, 3, {"cleanup": "acked"}, {"ttl": "1s"}, [], 30000, 5],
    "CreateQueueResponse": [66, 0, 9],
    "AttachQueueRequest": [67, 1, 67, "mails", 9, 7, 1, 30000, 5],
    "AttachQueueResponse": [67, 0, 9],
    "AlterSubscriptionRequest.Changes": [28, 1, 28, "mails", {}, 5, [[1, BINDING, 3]]],
    "ReceiveRequest.Isolates.PollId.KeyBatches.Consumer": [
        31, 1, 31, "mails", [], -1, 2, 3, 4, False, 0, False, 7, -8, 9,
    ],
    "ReceiveRequest.Isolates.PollId.KeyBatches.Consumer.Unanswered": [
        31, 1, 31, "mails", [], -1, 2, 3, 4, False, 0, False, 0, 0, 9, 5, [6, -7],
    ],
    "ReceiveResponse.None.Ids.Reserved": [1, 0, TOPIC, 3, 5, [], [], TOPIC_ID, True],
    "CreateQueueRequest.Session": [66, 1, 66, "mails", 7, 1, 3, {}, {}, [], 30000, 5, 9],
    "CreateQueueRequest.Session.Redriven": [66, 1, 66, "mails", 7, 1, 3, {}, {}, [], 0, 5, 0, True],
    "AttachQueueRequest.Session": [67, 1, 67, "mails", 9, 7, 1, 30000, 5, 8, -2],
    "RetireTopicRequest": [242, 1, 242, TOPIC, TOPIC_ID, 5],
    "RetireTopicResponse": [242, 0],
    "DemoteTopicRequest": [244, 1, 244, TOPIC, TOPIC_ID, "r", 5],
    "DemoteTopicResponse": [244, 0],
    "GrowTopicRequest": [245, 1, 245, TOPIC, 8, 5, TOPIC_ID],
    "GrowTopicResponse": [245, 0, 4],
    "GrowTopicRequest.Choices": [245, 1, 245, TOPIC, 8, 5, TOPIC_ID, True, True],
    "GrowTopicResponse.Scope": [245, 0, 4, "topic"],
    "CompareReplicasRequest": [246, 1, 246, TOPIC, 3],
    "CompareReplicasResponse": [246, 0, 9, False, 17, 0, [[1, True, False, 7, [5, None, [1, 0, b"v"], [["h", None]]]]]],
    "KeepReplicaRequest": [247, 1, 247, TOPIC, 3, 9, 2, 5],
    "KeepReplicaResponse": [247, 0],
    "CheckLeasesRequest": [243, 1, 243, "mails", TOPIC, 3, TOPIC_ID, [[7, 9]]],
    "CheckLeasesResponse": [243, 0, [0]],
    "CreateSubscriptionRequest.Pattern.Changes": [27, 1, 27, "mails", TOPIC, [], {}, 5, [], [[1, BINDING, 3]]],
    "SeekRequest.Ids.Source": [33, 1, 1, "mails", TOPIC, 3, 5, 7, True, TOPIC_ID, "s"],
    "CountQueueRequest": [68, 1, 68, "mails", TOPIC, 3, True, 5],
    "CountQueueResponse": [68, 0, 1, 2, 3, 4, 5, 6],
    "CountQueueResponse.Uninspected": [68, 0, 1, 2, 3, 4, 5, 6, 7],
    "CountQueueResponse.Uninspected.Parked": [68, 0, 1, 2, 3, 4, 5, 6, 0, 8],
    "DeadLettersRequest": [112, 1, 112, "mails", TOPIC, 7, True, [[1, 3]]],
    "DeadLettersRequest.Partition": [112, 1, 112, "mails", TOPIC, 7, True, [[1, 3]], 2],
    "DeadLettersResponse": [112, 0, [[1, 3]], 2, 9],
    "DescribeSubscriptionsResponse.Letters": [30, 0, [["mails", TOPIC, {}, [], [], [["dlq", True, False, 2]]]]],
    "AlterTenantRequest": [124, 1, 124, 7, [1, "a", "a-", ["User:b"], 1, None, 3], 5],
    "AlterTenantResponse": [124, 0],
    "ListTenantsRequest": [125, 1, 125, "a"],
    "ListTenantsResponse": [125, 0, [[["a", "a-", ["User:b"], 1, 0, 3], None, 4, 5]]],
    "AuthenticateRequest": [37, 1, 38, "PLAIN", b"\0a\0b"],
    "AuthenticateResponse": [38, 0, b"v=", "a", 60000],
    "AlterSecurityRequest": [40, 1, 40, 7, [1, "ann", ["ops"], [[1, 4096, b"s", b"k", b"K"]], [], [None] * 4], 30000],
    "AlterSecurityResponse": [40, 0],
    "DescribeSecurityRequest": [41, 1, 41, 2],
    "AlterSecurityRequest.AccessKey": [40, 1, 40, 7, [11, "ann", [], [], [], [None] * 4, "k", "s"], 5],
    "DescribeSecurityResponse.AccessKeys": [41, 0, [], [], [], [["k", "ann", ""]]],
    "DescribeSecurityResponse": [
        41, 0, [["ann", ["ops"], True]], [["Role:ops", 2, TOPIC, 3, True, False, "*"]], [["*", [1, 2, None, 0]]]],
    "PeekRequest": [34, 1, 35, "mails", TOPIC, 3, 4, 100, 1048576],
    "PeekRequest.OffsetsOnly": [34, 1, 35, "mails", TOPIC, 3, 4, 100, 1, True],
    "PeekRequest.OffsetsOnly.Skip": [34, 1, 35, "mails", TOPIC, 3, 4, 100, 1, False, 7],
    "PeekResponse": [35, 0, [TWO], [[43, 1, 2, 1, 1700000000000, ""], [41, 1, 3, 3, 0, "no answer"]]],
    "TraceRecordRequest": [35, 1, 36, "mails", TOPIC, 3, 41, 2**33],
    "TraceRecordResponse": [36, 0, [[2**33, 9, 1700000000000, 2**33, 1700000030000, 1, "me@10.0.0.7"],
                                    [2**33 + 1, 3, 1700000001000, 2**33, 1700000002000, 0, "no answer"]], 2**33 + 2],
    "HandshakeRequest.Ids": [0, 1, 1, "golden", "0.1.0", True],
    "HandshakeResponse.Ids": [1, 0, 2, "c", "v", 3, 4, [], 1 << 40],
    "HandshakeResponse.Ids.Window": [1, 0, 2, "c", "v", 3, 4, [], 5, 32],
    "HandshakeRequest.Ids.Large": [0, 1, 1, "golden", "0.1.0", True, 20 << 20],
    "HandshakeRequest.Ids.Large.Kafka": [0, 1, 1, "golden", "0.1.0", True, 20 << 20, True],
    "HandshakeResponse.Ids.Window.Large": [1, 0, 2, "c", "v", 3, 4, [], 5, 32, 18 << 20],
    "FetchRequest.Ids.Rack": [6, 1, 1, 5, 1, 9, [], "b"],
    "RedirectingFetchResponse": [1, 0, [[TOPIC, 3, 0, 9, 0, [], 2]]],
    "DeleteTopicRequest.Ids": [3, 1, 1, TOPIC, 5, TOPIC_ID],
    "AlterTopicRequest.Ids": [11, 1, 1, TOPIC, 5, {}, TOPIC_ID],
    "ResizeTopicRequest.Ids": [18, 1, 1, TOPIC, 2, 3, 5, TOPIC_ID],
    "GetRequest.Ids": [10, 1, 1, TOPIC, 3, b"k", 5, TOPIC_ID],
    "SeekRequest.Ids": [33, 1, 1, "mails", TOPIC, 3, 5, 7, True, TOPIC_ID],
    "SettleRequest.Ids": [32, 1, 1, "mails", TOPIC, 3, 5, [], TOPIC_ID],
    "ProduceRequest.Backlog.Ids": [5, 1, 1, TOPIC, 3, 2, 5, ONE, False, TOPIC_ID],
    "FetchRequest.Ids": [6, 1, 1, 5, 1, 9, [[TOPIC, 3, 7, 9, TOPIC_ID]]],
    "DescribeTopicResponse.Config.Ids": [1, 0, TOPIC, 1, [], {}, TOPIC_ID],
    "ReceiveResponse.None.Ids": [1, 0, TOPIC, 3, 5, [], [], TOPIC_ID],
    "WatchMetadataResponse.Ids": [1, 0, 1, 2, True, ["cluster-1", 3, 4, [], [[TOPIC, 0, 1, [], 0, TOPIC_ID]]], 7, 8],
    "ErrorBody": [12, 17, "Partition orders/3 is led by broker 2, and this is broker 1.", 50],
    "ErrorBody.Leader": [
        12, 17, "Partition orders/3 is led by broker 2, and this is broker 1.", 0, [2, 7, "10.0.0.2", 9400]],
}
FRAMES["ClusterStatusResponse.Health.Lacking"] = FRAMES["ClusterStatusResponse.Health"] + [["__groups"]]
FRAMES["ClusterStatusRequest.Selection"] = FRAMES["ClusterStatusRequest"] + [["orders"], 200]
FRAMES["ClusterStatusResponse.Health.Lacking.Summary"] = FRAMES["ClusterStatusResponse.Health"] + [[], [*range(1, 14), [100], [14, 15]]]
FRAMES["ClusterStatusRequest.Selection.Details"] = FRAMES["ClusterStatusRequest"] + [[], 0, True]
FRAMES["ClusterStatusResponse.Health.Lacking.Summary.Details"] = [
    *FRAMES["ClusterStatusResponse.Health.Lacking.Summary"], [[["k", "t", "p", 1]], [["g", "t", 2, 3]], [["g", 4]]]]
FRAMES["ResizeTopicRequest.Ids.Force"] = FRAMES["ResizeTopicRequest.Ids"] + [True]

SCHEMA = [1, b"t", [["n", "r", 2]], b"{}"]
SUBJECT_VERSION = ["s", 3, 4, bytes(16), SCHEMA, True]
SETTINGS = ["s", [5, True, None], 3]
CONVERTED = [30, "m", b"\1", 4, 2, "s", 3]
PACKED = [4, bytes(16), 1, [["n", "r", 2]], [bytes(16)], 6, 7, b"\1"]
ARCHIVE = [9, 2, [PACKED], [["s", 3, 4, True]], [SETTINGS], [[5, bytes(16)]]]
for key, (api, request, response) in enumerate([
    ("RegisterSchema", ["s", SCHEMA, True, 4, 3, 9], [SUBJECT_VERSION]),
    ("GetSchema", [4, bytes(16), None, -1, True, "f"], [SUBJECT_VERSION]),
    ("LookupSchema", ["s", SCHEMA, True, False, "f"], [SUBJECT_VERSION]),
    ("CheckSchema", ["s", SCHEMA, None, 5], [["p"]]),
    ("ListSchemas", [["s", "p", 4, 2, True, False, 7, None], 3, "a", 1], [[SUBJECT_VERSION], True]),
    ("DeleteSchemas", [8, "s", 3, True, 9], [[3]]),
    ("GetSchemaSettings", ["s"], [SETTINGS, SETTINGS]),
    ("AlterSchemaSettings", [8, 2, SETTINGS, 9], []),
    ("DecodePayloads", [[[b"\1", b""]]], [[CONVERTED]]),
    ("EncodePayloads", [[[b"\1", "s", -1, 0, "m"]]], [[CONVERTED]]),
    ("ExportSchemas", [], [ARCHIVE]),
    ("RestoreSchemas", [ARCHIVE, True], [["c"]]),
], start=185):
    FRAMES[f"{api}Request"] = [key, 1, key, *request]
    FRAMES[f"{api}Response"] = [key, 0, *response]
FRAMES["RegisterSchemaRequest.Guid"] = FRAMES["RegisterSchemaRequest"] + [b"\xff" * 16]
FRAMES["ErrorBody.Leader.Violations"] = [12, 21, "m", 0, [-1, 0, "", 0], [[2, 3, "r"]]]
FRAMES["ErrorBody.Leader.Violations.Limits"] = [12, 21, "m", 0, [-1, 0, "", 0], [], [9, True, 1, 2]]
FRAMES["RestoreClusterRequest.Schemas"] = FRAMES["RestoreClusterRequest"] + [True]
FRAMES["RestoreClusterRequest.Schemas.Ends"] = FRAMES["RestoreClusterRequest.Schemas"] + [[[[5]]]]

LINK = ["l", 1, ["h:1"], ["t*"], ["tx"], ["*"], [], 5, 3, False, True, True, b"ca", b"c", "u", "PLAIN", "r", "ru"]
LINK_SECRETS = ["p", b"k", "rp"]
FINDING = [2, "topic", "t", "m"]
MIRROR = ["t", 4, [[0, 1, 2, 3, -1, "e"]], 4, "m", True]
for key, (api, request, response) in enumerate([
    ("CreateLink", [7, LINK, LINK_SECRETS, 9], []),
    ("AlterLink", [7, LINK, LINK_SECRETS, 9, 2], []),
    ("ControlLink", ["l", 1, ["t"], True, 9], [8]),
    ("ListLinks", [], [["l"]]),
    ("DescribeLink", ["l", 8], [[LINK, [MIRROR], [FINDING], False, True, 4, ""]]),
    ("CheckLink", ["l", None, LINK_SECRETS], [[FINDING]]),
], start=206):
    FRAMES[f"{api}Request"] = [key, 1, key, *request]
    FRAMES[f"{api}Response"] = [key, 0, *response]
FRAMES["AlterLinkRequest.Fencing"] = FRAMES["AlterLinkRequest"] + [True]
FRAMES["ControlLinkRequest.FirstCopy"] = [208, 1, 208, "l", 3, [], False, 9, True]
FRAMES.update({
    "DescribeSourceRequest": [214, 1, 214, ["t*"], ["n"], ["g"], True],
    "DescribeSourceResponse": [
        214, 0, 7, 6, [[1, "h", 2]], [["t", 0, bytes(16), 9, [1, 0], True, 5, b"\1"]], [3], [True, False, True, False],
    ],
    "FetchSourceRequest": [215, 1, 215, 500, 1000, [["t", bytes(16), [[1, 2, 3]]]]],
    "FetchSourceResponse": [215, 0, [[[0, 2, 3, 4], 2, 5, -1, [ONE]]]],
    "ListSourceOffsetsRequest": [216, 1, 216, 1, ["t*"], "g"],
    "ListSourceOffsetsResponse": [216, 0, [["g", "t", 9, 2, 4, "m"]], True],
    "ListSourceRangesRequest": [217, 1, 217, [["t", 1, bytes(16)]]],
    "ListSourceRangesResponse": [217, 0, [[0, 2, 3, 4]]],
})
FRAMES["ReadQueueDefinitionsRequest"] = [218, 1, 218, ["t"], True, 7, 8, 9]
FRAMES["ReadQueueDefinitionsResponse"] = [218, 0, 7, 8, 9, b"\1"]
FRAMES["ReadQueueProgressRequest"] = [219, 1, 219, [["t", 2, bytes(16), 7, [["s", 8, 9]]]], True]
FRAMES["ReadQueueProgressResponse"] = [219, 0, [[0, "m", 7, 8, [["s", 9, b"\1"]]]]]
FRAMES["ReadQueueProgressRequest.Unfinished"] = [219, 1, 219, [["t", 2, bytes(16), 0, []]], True, True]
FRAMES["ReadRangeRequest"] = [228, 1, 228, ["t", 2, bytes(16)], [3, 4], [5, 6], 7, 8, True, 9, 10]
FRAMES["ReadRangeResponse"] = [228, 0, [[7, b"\1"]], 8, 9, 10]
FRAMES["ReadOffsetsRequest"] = [229, 1, 229, ["t", 2, bytes(16)], [7, 8], 9]
FRAMES["ReadOffsetsResponse"] = [229, 0, 2, [[7, b"\1"]], [8, 9]]
FRAMES["DescribeLogRequest"] = [230, 1, 230, ["t", 2, bytes(16)]]
FRAMES["DescribeLogResponse"] = [230, 0, 1, 2, 3, [4, 5], [6, 7], 8, 9]
FRAMES["HideRecordsRequest"] = [231, 1, 231, ["t", 2, bytes(16)], [[3, 4]]]
FRAMES["HideRecordsResponse"] = [231, 0, 1]
FRAMES["TrimLogRequest"] = [232, 1, 232, ["t", 2, bytes(16)], 3, [4, 5], True, 6]
FRAMES["TrimLogResponse"] = [232, 0, 7]
FRAMES["AwaitRecordsRequest"] = [233, 1, 233, ["t", 2, bytes(16)], 3, 4]
FRAMES["AwaitRecordsResponse"] = [233, 0, 5]
FRAMES["FindDelayedRequest"] = [140, 1, 140, ["t", 2, bytes(16)], "id", 3]
FRAMES["FindDelayedResponse"] = [140, 0, [[4, 5]], 6, 7, bytes(16), 8]
FRAMES["ChangeDelayRequest"] = [141, 1, 141, ["t", 2, bytes(16)], 3, 4]
FRAMES["ChangeDelayResponse"] = [141, 0, 3]
FRAMES["ProduceRequest.Backlog.Ids.Transaction.RecordIds"] = [
    5, 1, 1, TOPIC, 3, 2, 5, ONE, False, bytes(16), False, True]
FRAMES["ProduceRequest.Backlog.Ids.Transaction.RecordIds.Count"] = [
    5, 1, 1, TOPIC, 3, 2, 5, ONE, False, bytes(16), False, False, 4]
FRAMES["ProduceResponse.Duplicate.Backlog.Offsets.Others.RecordIds"] = [7, 0, 42, False, None, [], [], [9]]
FRAMES["ReceivePendingRequest"] = [222, 1, 222, "s", [["t", [2]]], "c", 7, 8, 9, 10, True]
FRAMES["ReceivePendingResponse"] = [222, 0, "t", 2, 0, [], [[7, 8, 9, 1, 0]], bytes(16), True]
FRAMES["ReadPendingRequest"] = [223, 1, 223, ["s", "t", 2], [7, 8], 9]
FRAMES["ReadPendingResponse"] = [223, 0, [], -1, bytes(16)]
FRAMES["AckPendingRequest"] = [224, 1, 224, ["s", "t", 2], 7, 5, [8, 9]]
FRAMES["AckPendingResponse"] = [224, 0, 2]
FRAMES["ClaimPendingRequest"] = [225, 1, 225, ["s", "t", 2], 7, 5, [1, "c", [8], 0, 1, 9, True, 3, 4, 6, True, 10]]
FRAMES["ClaimPendingResponse"] = [225, 0, [[7, 2, 3, 9], [9, 1, 1, 8, True]], 10]
FRAMES["ListPendingRequest"] = [226, 1, 226, ["s", "t", 2], [7, 8, 9, 10, "c", True]]
FRAMES["ListPendingResponse"] = [226, 0, [1, 2, 3, 4, 5, 6, 7], [["c", 8, 9]], [[7, 2, 3, 9, False, "c"]]]
FRAMES["AlterPendingRequest"] = [227, 1, 227, ["s", "t", 2], 7, 5, [3, "", 8, 9]]
FRAMES["AlterPendingResponse"] = [227, 0, 8]

if __name__ == "__main__":
    for name, fields in FRAMES.items():
        print(f"{name} {frame(fields).hex()}")
    print(f"Batch.One {ONE.hex()}")
    print(f"Batch.Two {TWO.hex()}")
    print(f"Batch.Compacted {COMPACTED.hex()}")
    print(f"Batch.Dead {DEAD.hex()}")
    print(f"Batch.Deliveries {DELIVERIES.hex()}")
    print(f"Batch.Deliveries.Compacted {DELIVERIES_COMPACTED.hex()}")
    print(f"Batch.MessageIds {IDS.hex()}")
    print(f"Batch.MessageIds.Distinct {IDS_DISTINCT.hex()}")
    print(f"Batch.Gzip {compressed(1, lambda plain: gzip.compress(plain, mtime=0)).hex()}")
    print(f"Batch.Snappy {compressed(2, snappy.compress).hex()}")
    print(f"Batch.Lz4 {compressed(3, lambda plain: lz4.block.compress(plain, store_size=False)).hex()}")
    print(f"Batch.Zstd {compressed(4, zstandard.compress).hex()}")
    print(f"Batch.Brotli {compressed(5, brotli.compress).hex()}")
