using ClusterLog.Client.Connections;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Tests.Metadata;

/// <summary>What is true of what several brokers tell, in whatever order it comes.</summary>
public sealed class ClusterSnapshotTests
{
    private static readonly TopicPartition First = new("t", 0);
    private static readonly TopicPartition Second = new("t", 1);

    private readonly ClusterSnapshot _known = ClusterSnapshot.Empty.With(Told(
        50, Topic(createdAt: 40, new(0, 1, 5, [1, 2]), new(1, 2, 5, [2, 3]))));

    [Theory]
    [InlineData(50)]
    [InlineData(60)]
    public void With_AnEarlierTerm_KeepsTheLeaderHoweverNewTheMetadata(long version)
    {
        var after = _known.With(Told(version, Topic(createdAt: 40, new(0, 2, 4, [2, 3]), new(1, 3, 6, [2, 3]))));
        Assert.Equal((1, 5ul), LeaderOf(after, First));
        Assert.Equal((3, 6ul), LeaderOf(after, Second));
        Assert.Equal([2, 3], after.FindPartition(First)!.Replicas);
    }

    [Fact]
    public void With_SplitsFromALaggingOrOlderBroker_KeepsTheNewest()
    {
        var pending = new MetadataSplits(51, IsCopying: false, [new(2, [-1])]);
        var recorded = new MetadataSplits(52, IsCopying: false, [new(2, [7])]);
        var after = _known;
        foreach (var splits in (MetadataSplits?[])[pending, recorded, pending, null])
        {
            after = after.With(Told(60, Topic(createdAt: 40) with { Splits = splits }));
        }

        Assert.Same(recorded, after.FindTopic("t")!.Splits);
        Assert.Null(after.With(Told(70, Topic(createdAt: 70))).FindTopic("t")!.Splits);
    }

    [Fact]
    public void With_ChangedPartitionsOnly_KeepsTheOthersAndAddsNewOnes()
    {
        var after = _known.With(Told(60, Topic(createdAt: 40, new(2, 3, 1, [3]), new(1, 3, 6, [3]))));
        Assert.Equal([0, 1, 2], after.FindTopic("t")!.Partitions.Select(static partition => partition.Partition));
        Assert.Equal((1, 5ul), LeaderOf(after, First));
        Assert.Equal((3, 6ul), LeaderOf(after, Second));
    }

    [Fact]
    public void With_ALaterTopicOfTheName_ForgetsTheTermsOfTheEarlierOne()
    {
        var after = _known.With(Told(60, Topic(createdAt: 55, new MetadataPartition(0, 3, 1, [3]))));
        Assert.Equal((3, 1ul), LeaderOf(after, First));
        Assert.Null(after.FindPartition(Second));

        // Who is behind tells of the earlier one, or of none at all.
        Assert.Equal((3, 1ul), LeaderOf(after.With(Told(54, Topic(createdAt: 40, new MetadataPartition(0, 1, 9, [1])))), First));
        Assert.Equal((3, 1ul), LeaderOf(after.With(Told(54, Missing(asOf: 54))), First));
        Assert.Equal(ErrorCode.UnknownTopic, after.With(Told(61, Missing(asOf: 61))).FindTopic("t")!.Error);
    }

    [Fact]
    public void With_ABrokerTooOldToDateTopics_TakesLaterMetadataWholeAndTheSameByTerms()
    {
        var same = _known.With(Told(50, Topic(createdAt: 0, new(0, 2, 4, [1, 2]), new(1, 3, 6, [2, 3]))));
        Assert.Equal(((1, 5ul), (3, 6ul)), (LeaderOf(same, First), LeaderOf(same, Second)));
        var later = _known.With(Told(51, Topic(createdAt: 0, new MetadataPartition(0, 2, 1, [2]))));
        Assert.Equal((2, 1ul), LeaderOf(later, First));
        Assert.Null(later.FindPartition(Second));
    }

    [Fact]
    public void With_ChangedPartitionsAfterABrokerTooOldToDateTopics_KeepsTheOthers()
    {
        MetadataPartition[] all = [new(0, 1, 5, [1, 2]), new(1, 2, 5, [2, 3])];
        var after = _known.With(Told(51, Topic(createdAt: 0, all)))
            .With(Told(51, Topic(createdAt: 40, all)))
            .With(Told(52, Topic(createdAt: 40, new MetadataPartition(1, 3, 9, [2, 3]))));
        Assert.Equal(((1, 5ul), (3, 9ul)), (LeaderOf(after, First), LeaderOf(after, Second)));
    }

    [Fact]
    public void With_ALeaderHeardOfOtherwise_KeepsItsAddressUntilBrokersTellOfIt()
    {
        var heard = new PartitionLeader(7, 8, new BrokerAddress("new", 7));
        var after = _known.With(First, heard).With(Told(50, Topic(createdAt: 40, new MetadataPartition(0, 1, 5, [1]))));
        Assert.Equal(heard, after.FindLeader(First));
        Assert.Same(after, after.With(First, heard with { Term = 7 }));
    }

    private static (int, ulong) LeaderOf(ClusterSnapshot snapshot, TopicPartition id) =>
        snapshot.FindPartition(id) is { } partition ? (partition.LeaderId, partition.LeaderTerm) : default;

    private static MetadataTopic Topic(long createdAt, params MetadataPartition[] partitions) =>
        new("t", ErrorCode.None, 2, partitions) { CreatedAt = createdAt };

    private static MetadataTopic Missing(long asOf) => new("t", ErrorCode.UnknownTopic, 0, []) { CreatedAt = asOf };

    private static MetadataResponse Told(long version, MetadataTopic topic) =>
        new("c", 1, version, [new(1, "a", 1), new(2, "b", 2), new(3, "c", 3)], [topic]);
}
