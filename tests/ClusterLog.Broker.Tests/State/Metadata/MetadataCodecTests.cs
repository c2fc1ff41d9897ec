using System.Buffers;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Tests.State.Metadata;

public sealed class MetadataCodecTests
{
    internal static readonly (MetadataCommand Command, string Hex)[] Golden =
    [
        (new RegisterBrokerCommand(new BrokerInfo(2, "h", 9092, "p:1", "", "v", 7)),
            "98" + "01" + "02" + "a168" + "cd2384" + "a3703a31" + "a0" + "a176" + "07"),
        (new RegisterBrokerCommand(new BrokerInfo(2, "h", 9092, "p:1", "", "v", 7) { Rack = "r1" }),
            "99" + "01" + "02" + "a168" + "cd2384" + "a3703a31" + "a0" + "a176" + "07" + "a27231"),
        (new SetBrokerStateCommand(2, BrokerState.Draining), "93" + "14" + "02" + "01"),
        (new RemoveBrokerCommand(2), "92" + "15" + "02"),
        (new NameClusterCommand(5, [1, 2]), "93" + "16" + "05" + "920102"),
        (new JoinBrokerCommand(new BrokerInfo(2, "h", 9092, "p:1", "", "v", 7) { Rack = "r1" }, 9),
            "9a" + "17" + "09" + "02" + "a168" + "cd2384" + "a3703a31" + "a0" + "a176" + "07" + "a27231"),
        (new SetFeatureLevelCommand(2), "92" + "2d" + "02"),
        (new SetMetadataVotersCommand([1], [1, 2]), "93" + "18" + "9101" + "920102"),
        (new CreateTopicCommand("ab", 2, 2, 300, [[1, 2], [2, 1]]),
            "96" + "02" + "a26162" + "02" + "02" + "cd012c" + "92" + "920102" + "920201"),
        (new CreateTopicCommand("ab", 0, 0, 1, []), "96" + "02" + "a26162" + "00" + "00" + "01" + "90"),
        (new CreateTopicCommand("ab", 0, 0, 1, [])
            {
                Config = new TopicConfig
                {
                    Cleanup = CleanupPolicy.Compact | CleanupPolicy.Delete,
                    RetentionBytes = 65536,
                    RetentionMs = 1000,
                    Durability = Durability.Memory,
                    TombstoneGraceMs = 0,
                },
            },
            "97" + "02" + "a26162" + "00" + "00" + "01" + "90" + "95" + "03" + "ce00010000" + "cd03e8" + "01" + "00"),
        (new DeleteTopicCommand("ab"), "92" + "03" + "a26162"),
        (new CreateTopicCommand("ab", 0, 0, 1, []) { Config = new TopicConfig { MaxRecordBytes = 5 } },
            "97" + "02" + "a26162" + "00" + "00" + "01" + "90" + "96" + "01" + "ff" + "ff" + "00" + "ce05265c00" + "05"),
        (new AlterTopicCommand("ab", SettingChanges.OfTopic("durability=memory")) { IsWide = true },
            "93" + "28" + "a26162" + "95" + "c0" + "c0" + "c0" + "01" + "c0"),
        (new AlterTopicCommand("ab", SettingChanges.OfTopic("max.record.bytes=5")) { IsWide = true },
            "93" + "28" + "a26162" + "96" + "c0" + "c0" + "c0" + "c0" + "c0" + "05"),
        (new CreateTopicCommand("ab", 0, 0, 1, []) { Config = new TopicConfig { DeduplicationMs = 5 } },
            "97" + "02" + "a26162" + "00" + "00" + "01" + "90" + "98" + "01" + "ff" + "ff" + "00" + "ce05265c00" + "ff" + "9400000000" + "05"),
        (new AlterTopicCommand("ab", SettingChanges.OfTopic("deduplication.window=5ms")),
            "93" + "07" + "a26162" + "98" + "c0" + "c0" + "c0" + "c0" + "c0" + "c0" + "c0" + "05"),
        (new ReachDurabilityCommand(new GroupId(3), new LogIndex(300)), "93" + "29" + "03" + "cd012c"),
        (new AlterTopicCommand("ab", SettingChanges.OfTopic("retention.time=1s", "cleanup=compact")),
            "93" + "07" + "a26162" + "95" + "02" + "c0" + "cd03e8" + "c0" + "c0"),
        (new DeleteTopicCommand("a") { Guard = new("a", new Guid("00010203-0405-0607-0809-0a0b0c0d0e0f")) },
            "94" + "3c" + "a161" + "c410000102030405060708090a0b0c0d0e0f" + "9203a161"),
        (new AllocateProducerIdsCommand(1000), "92" + "04" + "cd03e8"),
        (new AssignReplicasCommand(new GroupId(9), [3, 1]), "93" + "05" + "09" + "920301"),
        (new CancelMoveCommand(new GroupId(9)), "92" + "1f" + "09"),
        (new SetReplicaCountCommand("ab", 5), "93" + "21" + "a26162" + "05"),
        (new SetRebalancingCommand(true), "92" + "22" + "c3"),
        (new ReachAssignmentCommand(new GroupId(9), new LogIndex(300)), "93" + "1e" + "09" + "cd012c"),
        (new CreateSubscriptionCommand("s", "t", 5, [7, 0], new SubscriptionSettings { DeadLetterTopic = "d" }),
            "96" + "32" + "a173" + "a174" + "05" + "920700" + "97" + "cd7530" + "05" + "cd03e8" + "cdea60" + "ff" + "a164" + "00"),
        (new AlterSubscriptionCommand("s", SettingChanges.OfSubscription("failures.max=3")),
            "93" + "33" + "a173" + "97" + "c0" + "03" + "c0" + "c0" + "c0" + "c0" + "c0"),
        (new AlterSubscriptionCommand("s", SettingChanges.OfSubscription(
                "lease=1ms", "backoff=2ms", "backoff.max=3ms", "backoff.jitter=4ms", "dead.letter.topic=d",
                "in.flight.max=5")),
            "93" + "33" + "a173" + "97" + "01" + "c0" + "02" + "03" + "04" + "a164" + "05"),
        (new CreateSubscriptionCommand("s", "t", 5, [], new SubscriptionSettings { DeadLetterTopic = "d", Filter = "a=1", IsByKey = true }),
            "96" + "32" + "a173" + "a174" + "05" + "90" + "9c" + "cd7530" + "05" + "cd03e8" + "cdea60" + "ff" + "a164" + "00"
            + "c3" + "c2" + "a0" + "a3613d31" + "c2"),
        (new AlterSubscriptionCommand("s", SettingChanges.OfSubscription("routing.keys=#")),
            "93" + "33" + "a173" + "9c" + "c0" + "c0" + "c0" + "c0" + "c0" + "c0" + "c0" + "c0" + "c0" + "a123" + "c0" + "c0"),
        (new AlterSubscriptionCommand("s", SettingChanges.OfSubscription(
                "order=none", "priority=weighted", "filter=none", "dead.keys=park")),
            "93" + "33" + "a173" + "9c" + "c0" + "c0" + "c0" + "c0" + "c0" + "c0" + "c0" + "c2" + "c3" + "c0" + "a0" + "c3"),
        (new CreateSubscriptionCommand("s", "t", 5, [], new SubscriptionSettings
            {
                DeadLetterTopic = "d", Depth = new DepthLimits { Records = 5, Overflow = Overflow.Hold },
            }),
            "96" + "32" + "a173" + "a174" + "05" + "90" + "9d" + "cd7530" + "05" + "cd03e8" + "cdea60" + "ff" + "a164" + "00"
            + "c2" + "c2" + "a0" + "a0" + "c2" + "9405000001"),
        (new AlterSubscriptionCommand("s", SettingChanges.OfSubscription("depth.age=5ms")),
            "93" + "33" + "a173" + "9d" + "c0c0c0c0c0c0c0" + "c0c0c0c0c0" + "94c0c005c0"),
        (new CreateTopicCommand("ab", 0, 0, 1, [])
            {
                Config = new TopicConfig { Cleanup = CleanupPolicy.Delete | CleanupPolicy.Acked, Depth = new DepthLimits { Bytes = 5 } },
            },
            "97" + "02" + "a26162" + "00" + "00" + "01" + "90" + "97" + "05" + "ff" + "ff" + "00" + "ce05265c00" + "ff" + "9400050000"),
        (new AlterTopicCommand("ab", SettingChanges.OfTopic("overflow=hold")),
            "93" + "07" + "a26162" + "97" + "c0c0c0c0c0" + "c0" + "94c0c0c001"),
        (new DeleteSubscriptionCommand("s"), "92" + "34" + "a173"),
        (new CreatePatternSubscriptionCommand(
                "s", "t.*", 5, SubscriptionInfo.NoStarts.Add("t.a", [7, 0]), new SubscriptionSettings { DeadLetterTopic = "d" }),
            "96" + "35" + "a173" + "a3742e2a" + "05" + "91" + "92" + "a3742e61" + "920700"
            + "97" + "cd7530" + "05" + "cd03e8" + "cdea60" + "ff" + "a164" + "00"),
    ];

    [Fact]
    public void Encode_EveryCommand_GivesGoldenBytesAndReadsBack()
    {
        foreach (var (command, hex) in Golden)
        {
            var bytes = MetadataCommandCodec.Encode(command);
            Assert.Equal(hex, Convert.ToHexStringLower(bytes.Span));
            AssertSame(command, MetadataCommandCodec.Decode(bytes, out var error));
            Assert.Null(error);
            AssertSame(command, MetadataForward.DecodeRequest(MetadataForward.EncodeRequest(command), out error));
            Assert.Null(error);
        }
    }

    [Fact]
    public void Decode_EveryPrefixAndMutation_NeverThrows()
    {
        var random = new Random(7);
        foreach (var (_, hex) in Golden)
        {
            var bytes = Convert.FromHexString(hex);
            for (var length = 0; length < bytes.Length; length++)
            {
                Assert.Null(MetadataCommandCodec.Decode(bytes.AsMemory(0, length), out var error));
                Assert.NotNull(error);
            }

            for (var round = 0; round < 500; round++)
            {
                var mutated = (byte[])bytes.Clone();
                mutated[random.Next(mutated.Length)] = (byte)random.Next(256);
                var command = MetadataCommandCodec.Decode(mutated, out var error);
                Assert.Equal(command is null, error is not null);
                MetadataForward.DecodeRequest(mutated, out _);
                MetadataForward.DecodeResponse(mutated, out _);
            }
        }
    }

    [Fact]
    public void Decode_FieldsAppendedLater_AreSkipped()
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(6);
        writer.Write(3);
        writer.Write("ab");
        writer.Write(false);
        writer.Write(0);
        writer.WriteArrayHeader(1);
        writer.Write("new");
        writer.WriteNil();
        writer.Flush();
        Assert.Equal(new DeleteTopicCommand("ab"), MetadataCommandCodec.Decode(output.WrittenMemory, out _));
    }

    [Fact]
    public void Response_RoundTrip_KeepsAllFields()
    {
        var result = new MetadataResult(ErrorCode.TopicAlreadyExists, "there is one", new LogIndex(ulong.MaxValue), -5);
        Assert.Equal(result, MetadataForward.DecodeResponse(MetadataForward.EncodeResponse(result), out var error));
        Assert.Null(error);
    }

    private static void AssertSame(MetadataCommand expected, MetadataCommand? actual)
    {
        if (expected is CreateTopicCommand create)
        {
            var read = Assert.IsType<CreateTopicCommand>(actual);
            Assert.Equal(create with { Placement = default }, read with { Placement = default });
            Assert.Equal(create.Placement.Select(brokers => brokers.ToArray()), read.Placement.Select(brokers => brokers.ToArray()));
            return;
        }

        if (expected is AssignReplicasCommand assign)
        {
            var read = Assert.IsType<AssignReplicasCommand>(actual);
            Assert.Equal(assign.Group, read.Group);
            Assert.Equal(assign.Brokers.ToArray(), read.Brokers.ToArray());
            return;
        }

        if (expected is NameClusterCommand or SetMetadataVotersCommand or CreateSubscriptionCommand or CreatePatternSubscriptionCommand)
        {
            // They hold arrays, which are equal only to themselves: the same bytes say the same.
            Assert.Equal(expected.GetType(), actual?.GetType());
            Assert.Equal(
                MetadataCommandCodec.Encode(expected).ToArray(), MetadataCommandCodec.Encode(actual!).ToArray());
            return;
        }

        Assert.Equal(expected, actual);
    }
}
