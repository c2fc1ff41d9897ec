using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.Tests.ByHand;

/// <summary>How the log knows for how long its message ids have been there.</summary>
public sealed class MessageIdClockTests
{
    private const int WindowSeconds = 60;

    private static readonly PartitionInfo Info = HandCluster.Info(1) with
    {
        Config = TopicConfig.Default with { DeduplicationMs = WindowSeconds * 1_000 },
    };

    [Fact]
    public void Duplicates_OfRecordsThatAreNotCommitted_LeaveItsClockAlone()
    {
        using var cluster = Start();
        for (var i = 0; i < 20; i++)
        {
            cluster.Begin(1, Info, RawFrames.BatchOfIds($"id{i}"));
            var second = cluster.Begin(1, Info, RawFrames.BatchOfIds($"id{i}"));
            cluster.Settle();
            Assert.Equal((ErrorCode.None, i, true), (second.Code, second.Offset, second.IsDuplicate));
        }

        Assert.Empty(PartitionStateCodec.Decode(cluster[1].Partition(Info).Capture()).MessageIds!.Marks);
    }

    [Theory]
    [InlineData(int.MaxValue)]
    [InlineData(4)]
    public void Ids_ThatAreAppliedAgainAfterARestart_AreForgottenWithTheirWindow(int idsInMemoryMax)
    {
        using var cluster = Start(idsInMemoryMax);
        string[] ids = ["a", "b", "c", "d", "e", "f"];
        Assert.False(cluster.Produce(1, Info, RawFrames.BatchOfIds(ids)).IsDuplicate);
        cluster.Tick(WindowSeconds * 9);
        cluster.Restart(1).Open(Info);
        cluster.AwaitLeader(Info.Group);
        Assert.True(cluster.Produce(1, Info, RawFrames.BatchOfIds(ids)).IsDuplicate);

        cluster.Tick(WindowSeconds * 4);
        var again = cluster.Produce(1, Info, RawFrames.BatchOfIds(ids));
        Assert.Equal((ErrorCode.None, 6, false), (again.Code, again.Offset, again.IsDuplicate));
    }

    private static HandCluster Start(int idsInMemoryMax = int.MaxValue)
    {
        // Without checkpoints: after a restart all of the log is applied again.
        var cluster = new HandCluster { MessageIdsInMemoryMax = idsInMemoryMax, Checkpoints = new() };
        cluster.Start(1).Open(Info);
        cluster.AwaitLeader(Info.Group);
        return cluster;
    }
}
