using ClusterLog.Client;

namespace ClusterLog.Broker.Tests.Cluster;

/// <summary>What a client is told of a cluster that is not well.</summary>
public sealed class ClusterStatusTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Status_TellsWhatFollowersLackAndWhichPartitionsHaveNoLeader()
    {
        await using var cluster = await TestCluster.StartAsync(3, Cancelled, options =>
            options.Rack = options.BrokerId == 1 ? "r1" : "");
        await using var client = cluster.CreateClient();
        await client.Admin.CreateTopicAsync("t", partitions: 2, replicas: 3, Cancelled);
        await client.Admin.CreateTopicAsync("single", partitions: 3, replicas: 1, Cancelled);
        await using var producer = client.CreateProducer();
        await producer.ProduceAsync(new ProducerRecord { Topic = "t", Partition = 0, Value = new byte[10] }, Cancelled);

        // A broker stays ready through a grace period, while its new replicas still have reasons not to be.
        var status = await UntilAsync(client, status => status is { Totals: { UnderReplicated: 0, EntriesBehind: 0 } }
            && status.Groups.All(group => group.LedFor > TimeSpan.Zero)
            && status.Brokers.All(broker => broker is { IsReady: true, Reasons.Count: 0 }));
        Assert.Equal((5, 0, 0, 0, 0), Counts(status.Totals));
        Assert.Equal(["r1", "", ""], status.Brokers.Select(broker => broker.Rack));
        Assert.All(status.Brokers, broker => Assert.False(broker.IsDraining));
        Assert.All(status.Groups, group => Assert.True(group.LedFor > TimeSpan.Zero && group.LeaderlessFor is null));
        Assert.All(status.Groups.Where(group => group.Topic == "t"), group => Assert.Equal(2, group.Followers.Count));

        await cluster.StopBrokerAsync(3, abruptly: true);
        await producer.ProduceAsync(new ProducerRecord { Topic = "t", Partition = 0, Value = new byte[5000] }, Cancelled);
        status = await UntilAsync(client, status => status.Totals.UnderReplicated == 2);
        Assert.Equal((5, 0, 2, 0, 1), Counts(status.Totals));
        Assert.Equal("single", Assert.Single(status.Unanswered).Topic);
        var away = status.Groups.Single(group => group is { Topic: "t", Partition: 0 }).Followers
            .Single(follower => follower.BrokerId.Value == 3);
        Assert.Equal((true, false), (away.IsVoter, away.IsFed));
        Assert.True(away.EntriesBehind >= 1, $"{away}");
        Assert.InRange(away.BytesBehind, 2000, 20_000);
        Assert.True(status.Totals.BytesBehind >= away.BytesBehind);

        await cluster.StopBrokerAsync(2, abruptly: true);
        status = await UntilAsync(client, status => status.Groups.All(group => group.Topic != "t" || group.Leader is null));
        Assert.Equal((5, 2, 0, 0, 2), Counts(status.Totals));
        Assert.True(status.Totals.LeaderlessFor > TimeSpan.Zero);
        var later = await client.Admin.GetClusterStatusAsync(Cancelled);
        Assert.True(later.Totals.LeaderlessFor > status.Totals.LeaderlessFor);
    }

    [Fact]
    public async Task Poll_WithASelection_ListsOnlyThoseReplicasAndSummarizesAll()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancelled);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateTopicAsync("t", partitions: 2, replicas: 1, Cancelled);
        await client.Admin.CreateTopicAsync("other", partitions: 3, replicas: 1, Cancelled);
        await using var producer = client.CreateProducer();
        await producer.ProduceAsync(new ProducerRecord { Topic = "other", Value = new byte[5000] }, Cancelled);
        var full = await UntilAsync(client, status => status.Totals is { Leaderless: 0, Unanswered: 0 });

        var polled = await client.Admin.PollStatusAsync(["t", "missing"], unhealthyMax: 10, Cancelled);

        Assert.Null(full.Brokers[0].Summary);
        Assert.Equal(["t", "t"], polled.Groups.Select(group => group.Topic));
        var summary = polled.Brokers[0].Summary!;
        Assert.Equal((2, 5, 5, 5, 1), (summary.Topics, summary.Partitions, summary.Replicas, summary.Leaders, summary.RecordsIn));
        Assert.InRange(summary.BytesIn, 5000, summary.LogBytes);
        Assert.True(summary.LatencyCounts.Sum() > 0);
    }

    private static (int, int, int, int, int) Counts(ClusterTotals totals) =>
        (totals.Partitions, totals.Leaderless, totals.UnderReplicated, totals.Failed + totals.Lost, totals.Unanswered);

    private static async Task<ClusterStatus> UntilAsync(ClusterLogClient client, Func<ClusterStatus, bool> condition)
    {
        while (true)
        {
            var status = await client.Admin.GetClusterStatusAsync(Cancelled);
            if (condition(status))
            {
                return status;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, Cancelled);
        }
    }
}
