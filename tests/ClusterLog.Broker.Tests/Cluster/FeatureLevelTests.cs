using ClusterLog.Broker.Hosting;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.Tests.Replication.Peers;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Tests.Cluster;

public sealed class FeatureLevelTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Start_OfBrokersOfThisVersion_RisesToItsHighestLevelAndStaysThere()
    {
        await using var cluster = await TestCluster.StartAsync(3, Cancel);
        await EventuallyAsync(() => cluster.Running.All(IsAtHighest));
        var since = cluster[1].Metadata.Snapshot.FeatureLevelSince;
        foreach (var broker in cluster.Ids)
        {
            await cluster.StopBrokerAsync(broker);
        }

        await cluster.StartBrokerAsync(1, Cancel);

        // Alone, it has nobody to hear it from: it stands in what it has written down.
        Assert.True(IsAtHighest(cluster[1]));
        Assert.Equal(since, cluster[1].Metadata.Snapshot.FeatureLevelSince);
    }

    [Fact]
    public async Task Hello_OfAClusterAheadOfThisVersion_EndsTheBrokerInWords()
    {
        await using var cluster = await TestCluster.StartAsync(2, Cancel);
        var ahead = FeatureLevel.Spoken.Highest + 1;
        await GreetAsync(cluster, new FeatureLevels(1, ahead), ahead, since: 1_000_000);
        var failure = Assert.IsType<FeatureLevelException>(await cluster[2].Failure.WaitAsync(Cancel));
        Assert.Contains($"at feature level {ahead}", failure.Message, StringComparison.Ordinal);
        Assert.Contains(FeatureLevel.Spoken.ToString(), failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, 50, 2, 40, true)]
    [InlineData(1, 40, 2, 40, true)]
    [InlineData(1, 39, 2, 40, false)]
    [InlineData(2, 50, 2, 40, false)]
    [InlineData(2, 50, 1, 0, false)]
    [InlineData(1, 50, 1, 0, false)]
    public void Refuse_OfALevelWhoseEntryWasPassedOver_SaysSo(int own, ulong applied, int level, ulong since, bool isRefused)
    {
        var snapshot = MetadataSnapshot.Empty with { Version = new LogIndex(applied), FeatureLevel = own };
        var peer = new PeerHello(PeerHello.CurrentVersion, "c", "1,2", 1, 9)
        {
            Levels = FeatureLevel.Spoken,
            ClusterLevel = level,
            ClusterLevelSince = new LogIndex(since),
        };
        var reason = LevelComparison.Refuse(peer, snapshot)?.Message;
        Assert.Equal(isRefused, reason?.Contains("since metadata entry 40", StringComparison.Ordinal) == true);
        Assert.Equal(isRefused, reason is not null);
    }

    private static bool IsAtHighest(BrokerHost broker) =>
        broker.Metadata.Snapshot.FeatureLevel == FeatureLevel.Spoken.Highest;

    /// <summary>Says to broker 2, as if it were broker 1, how the cluster stands.</summary>
    private static async Task GreetAsync(TestCluster cluster, FeatureLevels levels, int level, ulong since)
    {
        using var peer = RawPeer.Dial(cluster[2].PeerEndPoint.Port);
        await peer.SendAsync(new PeerHello(PeerHello.CurrentVersion, cluster[2].Options.ClusterName, "1,2", 1, 9)
        {
            Levels = levels,
            ClusterLevel = level,
            ClusterLevelSince = new LogIndex(since),
        });
        await peer.ReceiveAsync();
    }

    private static async Task EventuallyAsync(Func<bool> condition)
    {
        while (!condition())
        {
            await Task.Delay(20, Cancel);
        }
    }
}
