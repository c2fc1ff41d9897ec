using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.State.Metadata;

public sealed class TopicConfigTests
{
    private const string Unlimited = " depth.records=none depth.bytes=none depth.age=none overflow=reject deduplication.window=5m";

    [Theory]
    [InlineData("20MiB", "-1", 20 << 20)]
    [InlineData("20MiB", "100MiB", 10 << 20)]
    [InlineData("1", "-1", 1 << 20)]
    [InlineData("2GiB", "-1", 256 << 20)]
    public void SegmentBytes_OnlyMakesSegmentsSmaller(string segment, string retention, long expected)
    {
        var config = TopicConfigText.Parse([new("segment.bytes", segment), new("retention.bytes", retention)]);

        Assert.Equal(expected, RetentionPace.Of(config, new() { SegmentFlushBytes = 1 << 20, SegmentBytesMax = 256 << 20 }).Log.SegmentBytesMax);
    }

    [Fact]
    public void Parse_OfNothing_GivesTheDefaultWhichKeepsEverything()
    {
        var config = TopicConfigText.Parse([]);
        Assert.Equal(TopicConfig.Default, config);
        Assert.False(config.HasRetention);
        Assert.Equal(
            "cleanup=delete retention.bytes=-1 retention.time=-1 durability=disk tombstone.grace=1d max.record.bytes=-1" + Unlimited, Written(config));
    }

    [Theory]
    [InlineData("cleanup=compact,delete", "cleanup=compact,delete retention.bytes=-1 retention.time=-1 durability=disk tombstone.grace=1d max.record.bytes=-1" + Unlimited)]
    [InlineData("cleanup=delete,compact", "cleanup=compact,delete retention.bytes=-1 retention.time=-1 durability=disk tombstone.grace=1d max.record.bytes=-1" + Unlimited)]
    [InlineData("retention.bytes=64MiB retention.time=36h", "cleanup=delete retention.bytes=64MiB retention.time=36h durability=disk tombstone.grace=1d max.record.bytes=-1" + Unlimited)]
    [InlineData("retention.bytes=1000 retention.time=90m", "cleanup=delete retention.bytes=1000 retention.time=90m durability=disk tombstone.grace=1d max.record.bytes=-1" + Unlimited)]
    [InlineData("retention.time=7d", "cleanup=delete retention.bytes=-1 retention.time=7d durability=disk tombstone.grace=1d max.record.bytes=-1" + Unlimited)]
    [InlineData("retention.time=1500ms", "cleanup=delete retention.bytes=-1 retention.time=1500ms durability=disk tombstone.grace=1d max.record.bytes=-1" + Unlimited)]
    [InlineData("durability=memory tombstone.grace=0", "cleanup=delete retention.bytes=-1 retention.time=-1 durability=memory tombstone.grace=0 max.record.bytes=-1" + Unlimited)]
    [InlineData("max.record.bytes=64KiB", "cleanup=delete retention.bytes=-1 retention.time=-1 durability=disk tombstone.grace=1d max.record.bytes=64KiB" + Unlimited)]
    [InlineData(
        "cleanup=acked depth.bytes=1GiB overflow=hold",
        "cleanup=acked retention.bytes=-1 retention.time=-1 durability=disk tombstone.grace=1d max.record.bytes=-1 depth.records=none depth.bytes=1GiB depth.age=none overflow=hold deduplication.window=5m")]
    public void Parse_OfWhatMayBeSet_GivesWhatFormatWritesAndReadsAgain(string given, string expected)
    {
        var config = TopicConfigText.Parse(Settings(given));
        Assert.Equal(expected, Written(config));
        Assert.Equal(config, TopicConfigText.Parse(TopicConfigText.Format(config)));
    }

    [Theory]
    [InlineData("retention=1", "Unknown topic setting 'retention'. The settings are cleanup, retention.bytes, ")]
    [InlineData("cleanup=x", "cleanup must be 'delete', 'compact', 'compact,delete', 'acked' or 'none'; found 'x'.")]
    [InlineData("cleanup=none overflow=drop-oldest depth.records=1", "cannot be combined with cleanup=none")]
    [InlineData("compaction.lag.min=2h compaction.lag.max=1h", "must not exceed compaction.lag.max")]
    [InlineData("compaction.dirty.ratio=1.1", "must be -1 or a number from 0 to 1")]
    [InlineData("compaction.dirty.ratio=NaN", "must be -1 or a number from 0 to 1")]
    [InlineData("segment.time=0", "segment.time must be -1 or a duration of at least 1ms")]
    [InlineData("cleanup=delete,delete", "found 'delete,delete'.")]
    [InlineData("retention.bytes=-2MiB", "retention.bytes must be -1 or a size in bytes")]
    [InlineData("retention.bytes=many", "found 'many'.")]
    [InlineData("retention.bytes=99999999999TiB", "found '99999999999TiB'.")]
    [InlineData("retention.time=-2", "retention.time must be -1 or a duration")]
    [InlineData("retention.time=10", "found '10'.")]
    [InlineData("retention.time=-1h", "found '-1h'.")]
    [InlineData("durability=ram", "durability must be 'disk' or 'memory'; found 'ram'.")]
    [InlineData("tombstone.grace=-1", "tombstone.grace must be a duration")]
    [InlineData("max.record.bytes=0", "max.record.bytes must be -1 or a size in bytes")]
    [InlineData("max.record.bytes=-5", "found '-5'.")]
    [InlineData("deduplication.window=169h", "a duration from 0 to 7d, such as 30s or 2h; found '169h'")]
    [InlineData("deduplication.window=long", "deduplication.window must be a duration from 0 to 7d")]
    [InlineData("max.record.bytes=4GiB", "from 1 to 2147483647, such as 1000 or 64MiB; found '4GiB'")]
    [InlineData("cleanup=compact durability=memory", "cleanup=compact cannot be combined with durability=memory")]
    [InlineData(
        "durability=memory cleanup=compact,delete",
        "cleanup=compact cannot be combined with durability=memory")]
    [InlineData("cleanup=acked,compact", "found 'acked,compact'.")]
    [InlineData(
        "overflow=drop-oldest depth.records=1 cleanup=compact,delete",
        "cannot be combined with cleanup=compact")]
    [InlineData("cleanup=compact depth.records=1", "cannot be combined with cleanup=compact")]
    [InlineData("durability=disk durability=memory", "Invalid topic setting: durability is given more than once.")]
    public void Parse_OfWhatMayNotBeSet_SaysWhatWasExpectedAndFound(string given, string expected)
    {
        var error = Assert.Throws<BrokerException>(() => TopicConfigText.Parse(Settings(given)));
        Assert.Equal(ErrorCode.InvalidArgument, error.Code);
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("retention.bytes=-7", "retention.bytes=-1")]
    [InlineData("retention.ms=9223372036854775806", "retention.time=-1")]
    [InlineData("retention.ms=0", "retention.time=0")]
    [InlineData("cleanup.policy=[]", "cleanup=none")]
    [InlineData("max.compaction.lag.ms=9223372036854775807", "compaction.lag.max=-1")]
    [InlineData("min.compaction.lag.ms=9223372036854775807", "compaction.lag.min=922337203685477ms")]
    [InlineData("min.cleanable.dirty.ratio=1.0E-2", "compaction.dirty.ratio=0.01")]
    [InlineData("message.timestamp.type=LogAppendTime", "timestamp.type=append")]
    public void Parse_KafkaSpelling_MeansOurs(string kafka, string ours) =>
        Assert.Equal(Written(TopicConfigText.Parse(Settings(ours))), Written(TopicConfigText.Parse(Settings(kafka))));

    [Theory]
    [InlineData("delete")]
    [InlineData("acked")]
    [InlineData("none")]
    public void Apply_CompactionTurnedOff_IsRemembered(string cleanup)
    {
        var state = State();
        var config = new TopicConfig { Cleanup = CleanupPolicy.Compact };
        Assert.True(Apply(state, new CreateTopicCommand("t", 1, 1, 0, [[1]]) { Config = config }).IsOk);
        var before = state.Snapshot with { FeatureLevel = FeatureLevel.KafkaTools };

        var (after, result) = TopicConfigRules.Alter(before, Alter($"cleanup={cleanup}"));

        Assert.True(result.IsOk);
        state.Restore(after.Version, MetadataSnapshotCodec.Encode(after));
        var stored = state.Snapshot.Topics["t"].Partitions[0].Config;
        Assert.True(stored.MayHaveCompacted);
        Assert.Null(stored.RefuseQueues());
    }

    [Fact]
    public void SegmentTime_Tiny_MakesFewFiles()
    {
        var pace = RetentionPace.Of(new TopicConfig { SegmentMs = 1 }, new()).Log;

        Assert.True(pace.IsOld(TimeSpan.FromSeconds(2), segments: 1));
        Assert.False(pace.IsOld(TimeSpan.FromDays(365), segments: 200));
    }

    [Fact]
    public void HasRetention_OfATopicThatOnlyCompacts_IsFalse()
    {
        Assert.True(new TopicConfig { RetentionBytes = 1 }.HasRetention);
        Assert.True(new TopicConfig { RetentionMs = 1 }.HasRetention);
        Assert.False(new TopicConfig { RetentionBytes = 1, RetentionMs = 1, Cleanup = CleanupPolicy.Compact }.HasRetention);
        Assert.True(new TopicConfig { RetentionMs = 1, Cleanup = CleanupPolicy.Compact | CleanupPolicy.Delete }.HasRetention);
    }

    [Fact]
    public void Apply_OfACreationWithSettings_GivesThemToTopicAndPartitionsAndCapturesThem()
    {
        var state = State();
        var config = new TopicConfig { RetentionBytes = 1 << 20, Durability = Durability.Memory };
        var command = new CreateTopicCommand("t", 2, 1, 0, [[1], [1]]) { Config = config };
        Assert.True(state.Apply(new LogIndex(2), MetadataCommandCodec.Encode(command)).IsOk);
        Assert.True(state.Apply(
            new LogIndex(3), MetadataCommandCodec.Encode(new AssignReplicasCommand(new GroupId(1), [1]))).IsOk);
        var restored = State();
        restored.Restore(new LogIndex(3), MetadataSnapshotCodec.Encode(state.Snapshot));
        foreach (var snapshot in new[] { state.Snapshot, restored.Snapshot })
        {
            Assert.Equal(config, snapshot.Topics["t"].Config);
            Assert.All(snapshot.ByGroup.Values, partition => Assert.Equal(config, partition.Config));
        }
    }

    [Fact]
    public void Apply_OfSettingsThatCannotBe_IsRefused()
    {
        var bad = new[]
        {
            new TopicConfig { Cleanup = (CleanupPolicy)8 }, new TopicConfig { Cleanup = (CleanupPolicy)4 },
            new TopicConfig { RetentionBytes = -2 }, new TopicConfig { RetentionMs = -2 },
            new TopicConfig { Durability = (Durability)2 }, new TopicConfig { TombstoneGraceMs = -1 },
            new TopicConfig { MaxRecordBytes = 0 }, new TopicConfig { MaxRecordBytes = 1L << 31 },
            new TopicConfig { DeduplicationMs = -1 }, new TopicConfig { DeduplicationMs = TopicConfig.DeduplicationMsMax + 1 },
        };
        var state = State();
        var index = 2ul;
        foreach (var config in bad)
        {
            var command = new CreateTopicCommand("t", 1, 1, 0, [[1]]) { Config = config };
            var result = state.Apply(new LogIndex(index++), MetadataCommandCodec.Encode(command));
            Assert.Equal(ErrorCode.InvalidArgument, result.Error);
            Assert.Empty(state.Snapshot.Topics);
        }
    }

    [Fact]
    public void Apply_OfAnAlteration_ChangesWhatItNamesForTopicAndPartitions()
    {
        var state = State();
        var created = new CreateTopicCommand("t", 2, 1, 0, [[1], [1]]) { Config = new TopicConfig { RetentionBytes = 1000 } };
        Assert.True(Apply(state, created).IsOk);
        Assert.True(Apply(state, Alter("retention.time=1d tombstone.grace=1h")).IsOk);
        Assert.True(Apply(state, Alter("cleanup=compact,delete")).IsOk);
        var expected = new TopicConfig
        {
            Cleanup = CleanupPolicy.Compact | CleanupPolicy.Delete,
            RetentionBytes = 1000,
            RetentionMs = 86_400_000,
            TombstoneGraceMs = 3_600_000,
        };
        AssertConfig(expected);
        Assert.True(Apply(state, Alter("retention.bytes=default")).IsOk);
        AssertConfig(expected with { RetentionBytes = TopicConfig.Unlimited });

        void AssertConfig(TopicConfig config)
        {
            Assert.Equal(config, state.Snapshot.Topics["t"].Config);
            Assert.All(state.Snapshot.Topics["t"].Partitions, partition => Assert.Equal(config, partition.Config));
            Assert.All(state.Snapshot.ByGroup.Values, partition => Assert.Equal(config, partition.Config));
        }
    }

    [Theory]
    [InlineData("cleanup=delete", "compaction cannot be turned off below feature level 25")]
    [InlineData("durability=memory", "durability cannot be changed below feature level 3")]
    public void Apply_OfAnAlterationThatATopicCannotTake_IsRefusedInWords(string change, string expected)
    {
        var state = State();
        var config = new TopicConfig { Cleanup = CleanupPolicy.Compact };
        Assert.True(Apply(state, new CreateTopicCommand("t", 1, 1, 0, [[1]]) { Config = config }).IsOk);
        var result = Apply(state, Alter(change));
        Assert.Equal(ErrorCode.InvalidArgument, result.Error);
        Assert.Contains(expected, result.Message, StringComparison.Ordinal);
        Assert.Equal(config, state.Snapshot.Topics["t"].Config);
        Assert.Equal(
            ErrorCode.UnknownTopic, Apply(state, Alter("retention.time=1d") with { Name = "u" }).Error);
        var outOfRange = new TopicConfigChange().With(TopicDescriptors.RetentionBytes, -2);
        Assert.Equal(ErrorCode.InvalidArgument, Apply(state, new AlterTopicCommand("t", outOfRange)).Error);
    }

    [Fact]
    public void ParseChange_OfDefault_NamesTheDefaultOfEachSetting()
    {
        var change = TopicConfigText.ParseChange([.. TopicSetting.All.Select(name => KeyValuePair.Create(name, "default"))]);
        var other = new TopicConfig
        {
            Cleanup = CleanupPolicy.Compact, RetentionBytes = 1, RetentionMs = 1, Durability = Durability.Memory, TombstoneGraceMs = 1,
            MaxRecordBytes = 1, DeduplicationMs = 1, RemoteStorage = true, LocalRetentionBytes = 1, LocalRetentionMs = 1,
        };
        Assert.Equal(TopicConfig.Default, change.ApplyTo(other));
        Assert.Equal(other, new TopicConfigChange().ApplyTo(other));
    }

    [Fact]
    public void Read_OfSettingsAppendedLater_PassesOverThem()
    {
        var reader = new WireReader(
            Convert.FromHexString("9b" + "01" + "ff" + "ff" + "00" + "ce05265c00" + "05" + "9507000000c0" + "03" + "c2" + "ff" + "c3"));
        Assert.Equal(
            TopicConfig.Default with { MaxRecordBytes = 5, Depth = new DepthLimits { Records = 7 }, DeduplicationMs = 3 },
            TopicConfigCodec.Read(ref reader));
        Assert.True(reader.Ok && reader.End);
    }

    [Fact]
    public void Read_OfSettingsBeforeMaxRecordBytes_GivesItsDefault_AndNothingIsWrittenForThat()
    {
        var output = new System.Buffers.ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        TopicConfigCodec.Write(ref writer, TopicConfig.Default);
        TopicConfigCodec.Write(ref writer, SettingChanges.OfTopic("retention.bytes=5"));
        writer.Flush();
        Assert.Equal("9501ffff00ce05265c00" + "95c005c0c0c0", Convert.ToHexStringLower(output.WrittenSpan));
        var reader = new WireReader(output.WrittenMemory);
        Assert.Equal(TopicConfig.Default, TopicConfigCodec.Read(ref reader));
        Assert.Equal(SettingChanges.OfTopic("retention.bytes=5"), TopicConfigCodec.ReadChange(ref reader));
        Assert.True(reader.Ok && reader.End);
    }

    [Fact]
    public void RequireSupported_OfMoreThanTheBrokerTakes_SaysSo()
    {
        static void Require(long bytes) => TopicConfigText.RequireSupported(
            new() { MaxRecordBytes = bytes }, new BrokerOptions() { Limits = { RecordBytesMax = 1000 } });
        Require(-1);
        Require(17 << 20);
        var error = Assert.Throws<BrokerException>(() => Require((17 << 20) + 1));
        Assert.Equal(ErrorCode.InvalidArgument, error.Code);
        Assert.Contains("max.record.bytes must be at most 17825792 bytes", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Apply_OfAWideAlteration_ChangesTheDurabilityAndWaitsForEachPartition()
    {
        var state = State();
        var created = new CreateTopicCommand("t", 2, 1, 0, [[1], [1]]) { Config = new TopicConfig { Durability = Durability.Memory } };
        Assert.True(Apply(state, created).IsOk);
        Assert.Equal(ErrorCode.InvalidArgument, Apply(state, Alter("durability=disk")).Error);
        var wide = Alter("durability=disk max.record.bytes=64KiB") with { IsWide = true };
        var at = Apply(state, wide).Index;
        Assert.Equal(new TopicConfig { MaxRecordBytes = 64 << 10 }, state.Snapshot.Topics["t"].Config);
        AssertPending(true, true);

        // Again changes nothing, and another setting leaves it.
        Assert.True(Apply(state, wide).IsOk);
        Assert.True(Apply(state, Alter("retention.time=1d")).IsOk);
        AssertPending(true, true);

        var groups = state.Snapshot.Topics["t"].Partitions.Select(partition => partition.Group).ToArray();
        Assert.True(Apply(state, new ReachDurabilityCommand(groups[0], new LogIndex(at.Value - 1))).IsOk);
        AssertPending(true, true);
        Assert.True(Apply(state, new ReachDurabilityCommand(groups[0], at)).IsOk);
        AssertPending(false, true);
        Assert.True(Apply(state, new ReachDurabilityCommand(new GroupId(99), at)).IsOk);

        // Partitions that come now are created with what holds now.
        Assert.True(Apply(state, new AddPartitionsCommand("t", 3, [[1]])).IsOk);
        Assert.Equal(LogIndex.Zero, state.Snapshot.Topics["t"].Partitions[2].DurabilityAt);
        Assert.False(state.Snapshot.Topics["t"].Partitions[2].IsDurabilityPending);

        // And back: every partition has to say so again.
        at = Apply(state, Alter("durability=memory") with { IsWide = true }).Index;
        Assert.All(state.Snapshot.Topics["t"].Partitions, partition => Assert.Equal((at, true), (partition.DurabilityAt, partition.IsDurabilityPending)));

        void AssertPending(params bool[] expected)
        {
            var restored = State();
            restored.Restore(state.Snapshot.Version, MetadataSnapshotCodec.Encode(state.Snapshot));
            foreach (var snapshot in new[] { state.Snapshot, restored.Snapshot })
            {
                Assert.Equal(expected, snapshot.Topics["t"].Partitions.Select(partition => partition.IsDurabilityPending));
                Assert.All(snapshot.ByGroup.Values, partition => Assert.Equal(at, partition.DurabilityAt));
            }
        }
    }

    [Theory]
    [InlineData("cleanup=compact", "durability=memory", "cleanup=compact cannot be combined with durability=memory")]
    [InlineData("durability=memory", "cleanup=compact", "cleanup=compact cannot be combined with durability=memory")]
    [InlineData("durability=memory", "cleanup=compact durability=disk", null)]
    public void Apply_OfAWideAlteration_NeverGivesWhatCannotBe(string before, string change, string? expected)
    {
        var state = State();
        var config = TopicConfigText.Parse(Settings(before));
        Assert.True(Apply(state, new CreateTopicCommand("t", 1, 1, 0, [[1]]) { Config = config }).IsOk);
        var result = Apply(state, Alter(change) with { IsWide = true });
        Assert.Equal(expected is null, result.IsOk);
        Assert.Contains(expected ?? "", result.Message, StringComparison.Ordinal);
    }

    private static AlterTopicCommand Alter(string change) => new("t", TopicConfigText.ParseChange(Settings(change)));

    private static MetadataResult Apply(MetadataState state, MetadataCommand command) =>
        state.Apply(new LogIndex(state.Snapshot.Version.Value + 1), MetadataCommandCodec.Encode(command));

    private static MetadataState State()
    {
        var state = new MetadataState(NullLogger<MetadataState>.Instance);
        state.Apply(
            new LogIndex(1),
            MetadataCommandCodec.Encode(new RegisterBrokerCommand(new BrokerInfo(1, "h", 1, "p:1", "", "v", 1))));
        return state;
    }

    private static string Written(TopicConfig config) =>
        string.Join(' ', TopicConfigText.Format(config).Select(setting => $"{setting.Key}={setting.Value}"));

    private static KeyValuePair<string, string>[] Settings(string text) =>
        [.. text.Split(' ').Select(setting => setting.Split('=')).Select(parts => KeyValuePair.Create(parts[0], parts[1]))];
}
