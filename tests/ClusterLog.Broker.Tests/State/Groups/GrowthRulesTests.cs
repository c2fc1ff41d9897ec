using System.IO.Hashing;
using System.Text;
using ClusterLog.Broker.Controllers.Compaction.Horizons;
using ClusterLog.Broker.Controllers.Growth;
using ClusterLog.Broker.State.Groups.Growth;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Testing;

namespace ClusterLog.Broker.Tests.State.Groups;

/// <summary>The pure parts of growing a topic.</summary>
public sealed class GrowthRulesTests
{
    private static readonly GrowthStep Step = GrowthStep.Begin(2, 8);

    [Fact]
    public void AncestorsOf_AfterTwoGrowths_LeadsToAnOriginalPartition()
    {
        var splits = new TopicSplits([new(4, [10, 11]), new(16, [20, 21, 22, ParentSplit.Pending])]);

        Assert.Equal([new(2, 22), new(0, 10)], splits.AncestorsOf(6));
        Assert.Equal([new ParentSplit(1, 21)], splits.AncestorsOf(13));
        Assert.Empty(splits.AncestorsOf(1));
        Assert.Empty(splits.AncestorsOf(16));
        Assert.Equal(3, splits.Last.ClosedCount);
    }

    [Fact]
    public void DescendantsOf_EveryPartition_IsTheInverseOfAncestorsOf()
    {
        // Partition 4 is from a plain resize.
        var splits = new TopicSplits([new(4, [10, 11]), new(15, [20, 21, 22, 23, 24])]);
        var all = Enumerable.Range(0, 16).ToArray();

        Assert.All(all, parent => Assert.Equal(
            from child in all
            from split in splits.AncestorsOf(child)
            where split.Parent == parent
            select (child, split.Offset),
            splits.DescendantsOf(parent).Order()));
    }

    [Fact]
    public void AncestorRound_LimitsAHorizon_ByEveryReplicaThatTheParentHasOrMayStillHave()
    {
        var config = TopicConfig.Default with { Splits = new([new(2, [10])]) };
        var parent = new PartitionInfo("t", 0, new(5), new(1), [], [new(1), new(2)]) { Config = config };
        var child = parent with { Partition = 1, Group = new(6) };
        var round = new AncestorRound();
        round.Take([new(parent.Group, new(1), 10) { Descendants = [(1, 7)] }]);
        Assert.Equal(0, LimitWith(parent));

        round.Take([new(parent.Group, new(2), 10) { Descendants = [(1, 4)] }]);

        Assert.Equal(4, LimitWith(parent));
        Assert.Equal(0, LimitWith(parent with { Replicas = [new(1), new(2, 9)] }));
        Assert.Equal(0, LimitWith(parent with { MovesFrom = [1, 3] }));
        Assert.Equal(0, LimitWith(parent with { Leaving = [new(3)] }));

        long LimitWith(PartitionInfo current) => round.LimitOf(child, MetadataSnapshot.Empty with
        {
            Topics = MetadataSnapshot.Empty.Topics.Add("t", new("t", 2, [current, child], new(1), 0)),
            ByGroup = MetadataSnapshot.Empty.ByGroup.Add(child.Group, child),
        });
    }

    [Fact]
    public void Splits_InATopicsSettings_SurviveTheirEncoding()
    {
        var config = TopicConfig.Default with { Splits = new([new(4, [10, 11]), GrowthStep.Begin(4, 8)]) };

        var reader = new Protocol.Serialization.WireReader(TopicConfigCodec.Encode(config));

        Assert.Equal(config, TopicConfigCodec.Read(ref reader));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void MovedKeys_OfEitherHash_AreFoundOnlyByTheEarlierCount(bool usesCrc)
    {
        int PartitionOf(byte[] key, int count) =>
            usesCrc ? (int)(Crc32.HashToUInt32(key) % count) : KeyHash.PartitionOf(key, count);
        var keys = Enumerable.Range(0, 200).Select(static number => Encoding.UTF8.GetBytes($"key-{number}")).ToArray();
        var current = keys.Where(key => PartitionOf(key, Step.To) == 1).ToArray();

        Assert.True(AreMoved(keys.Where(key => PartitionOf(key, Step.From) == 1)));
        Assert.False(AreMoved(current));
        Assert.All(current, key => Assert.False(AreMoved([key])));
        Assert.False(AreMoved(keys));
    }

    [Fact]
    public void AssignmentFilter_OfSeededAssignments_RemovesOnlyTheWithheldPartitions()
    {
        for (var seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);
            int[] assigned = [.. Enumerable.Range(0, 8).Where(_ => random.Next(2) == 0)];
            HashSet<int> withheld = [.. Enumerable.Range(0, 8).Where(_ => random.Next(2) == 0)];
            byte[] tail = [0, 0, 0, 1, (byte)seed];
            byte[] bytes =
            [
                0, 3, 0, 0, 0, 1, 0, 1, (byte)'t', 0, 0, 0, (byte)assigned.Length,
                .. assigned.SelectMany(static partition => new byte[] { 0, 0, 0, (byte)partition }),
                .. tail,
            ];

            var filtered = AssignmentFilter.Without(new(bytes, [new("t", assigned)]), new() { ["t"] = withheld });

            var read = ClassicMetadata.ReadAssignment(filtered.Bytes)!.Partitions.Select(static one => one.Partition);
            Assert.True(assigned.Except(withheld).SequenceEqual(read.Order()), $"seed {seed}");
            Assert.Equal(assigned.Except(withheld), filtered.Topics.SelectMany(static topic => topic.Partitions));
            Assert.Equal([0, 3, .. tail], [.. filtered.Bytes[..2], .. filtered.Bytes[^tail.Length..]]);
        }
    }

    [Fact]
    public void StaleWrites_OfASenderWithAnotherRule_DoNotDelayTheSplit()
    {
        var time = new ManualTimeProvider();
        var stale = new StaleWrites(metrics: null!, time);
        var parent = new PartitionInfo("t", 1, new(5), new(1), [], []);
        stale.Begin(new("t", 1, [parent with { Partition = 0, Group = new(4) }, parent], new(1), 0), Step);
        var keys = Enumerable.Range(0, 50).Select(static number => new[] { (byte)number }).ToArray();
        var moved = BatchOf(keys.Where(static key => KeyHash.PartitionOf(key, Step.To) == 3));
        var (hashing, other) = (new object(), new object());
        stale.Observe(parent, Step, BatchOf(keys), other, isFromKafka: false, mayDelay: true);
        time.Advance(TimeSpan.FromSeconds(1));

        stale.Observe(parent, Step, moved, other, isFromKafka: false, mayDelay: true);
        Assert.Equal(1_000, stale.AgeOf(parent.Group).Quiet);
        stale.Observe(parent, Step, moved, hashing, isFromKafka: false, mayDelay: true);
        Assert.Equal(0, stale.AgeOf(parent.Group).Quiet);
    }

    private static bool AreMoved(IEnumerable<byte[]> keys) =>
        MovedKeys.Judge(BatchOf(keys), 1, Step, mayUseCrc: true) == KeyFit.Earlier;

    private static byte[] BatchOf(IEnumerable<byte[]> keys)
    {
        using var builder = new RecordBatchBuilder();
        foreach (var key in keys)
        {
            builder.Append(1, key, new byte[1]);
        }

        return builder.Build(-1, -1, -1).ToArray();
    }
}
