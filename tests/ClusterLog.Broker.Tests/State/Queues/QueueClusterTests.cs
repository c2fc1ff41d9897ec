using System.Text;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Tests.State.Queues;

/// <summary>Work in a cluster whose brokers come and go.</summary>
public sealed class QueueClusterTests
{
    private const int LongMs = 30_000;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Work_AfterARestartOfAllBrokers_GoesOnWhereItWas()
    {
        await using var cluster = await TestCluster.StartAsync(3, Cancelled, TestCluster.KeepLeaders);
        await cluster.CreateTopicAsync("jobs", partitions: 1, replicas: 3, Cancelled);
        ulong held;
        await using (var worker = await cluster.OpenLeaderAsync("jobs", 0, Cancelled))
        {
            await worker.SubscribeAsync("jobs", "jobs", ("lease", "1h"));
            await worker.ProduceAsync("jobs", 0, RawFrames.Batch("done", "held", "back", "new"));
            var leases = new[] { await Next(worker), await Next(worker), await Next(worker) };
            held = leases[1].Token;
            Assert.Equal(
                [ErrorCode.None, ErrorCode.None],
                await worker.SettleAsync("jobs", "jobs", leases[0].Settled(SettleVerb.Ack), leases[2].Settled(SettleVerb.Release)));
        }

        foreach (var id in cluster.Ids)
        {
            await cluster.StopBrokerAsync(id, abruptly: true);
        }

        await Task.WhenAll(cluster.Ids.Select(id => cluster.StartBrokerAsync(id, Cancelled)));

        // The partition may have a leader before that knows the subscriptions again.
        while (!cluster.Running.All(static broker => broker.Metadata.HasCaughtUp))
        {
            await Task.Delay(10, Cancelled);
        }

        await using var next = await cluster.OpenLeaderAsync("jobs", 0, Cancelled);
        Assert.Equal(2, (await Next(next)).Offset);
        Assert.Equal(3, (await Next(next)).Offset);
        Assert.Equal(
            [ErrorCode.None], await next.SettleAsync("jobs", "jobs", new SettledItem(1, 1, held, SettleVerb.Ack, 0, "")));

        async Task<LeasedRecords> Next(RawClient worker) =>
            Assert.Single((await worker.ReceiveAsync(RawWorker.Receive("jobs", "jobs", waitMs: LongMs))).Leases);
    }

    [Fact]
    public async Task Describe_AtABrokerThatHasNotCaughtUp_DeniesNoSubscription()
    {
        await using var cluster = await TestCluster.StartAsync(3, Cancelled);
        foreach (var id in cluster.Ids)
        {
            await cluster.StopBrokerAsync(id, abruptly: true);
        }

        await cluster.StartBrokerAsync(1, Cancelled);
        await using var worker = await cluster.OpenRawAsync(1, Cancelled);
        Assert.Equal(ErrorCode.MetadataNotAvailable, (await worker.TryAskAsync(new DescribeSubscriptionsRequest(["jobs"]))).Error);
    }

    [Fact]
    public async Task DeadLetters_OfAllBrokers_GetIntoTheirTopic()
    {
        await using var cluster = await TestCluster.StartAsync(3, Cancelled);
        await cluster.CreateTopicAsync("mail", partitions: 3, replicas: 1, Cancelled);
        for (var partition = 0; partition < 3; partition++)
        {
            await using var worker = await cluster.OpenLeaderAsync("mail", partition, Cancelled);
            if (partition == 0)
            {
                await worker.SubscribeAsync("mail", "mail");
            }

            await worker.ProduceAsync("mail", partition, RawFrames.Batch($"{partition}"));
            var asked = RawWorker.Receive("mail", "mail", waitMs: LongMs, partitions: [partition]);
            var reply = await worker.TryAskAsync(asked);
            while (reply.Error == ErrorCode.UnknownSubscription)
            {
                // This broker has yet to hear of it.
                reply = await worker.TryAskAsync(asked);
            }

            var lease = Assert.Single(reply.Body<ReceiveResponse>().Leases);
            var settled = await worker.AskAsync<SettleRequest, SettleResponse>(
                new("mail", "mail", partition, 0, [lease.Settled(SettleVerb.Reject, reason: "no such address")]));
            Assert.Equal([ErrorCode.None], settled.Errors);
        }

        await using var client = cluster.CreateClient();
        var letters = new List<string>();
        await foreach (var letter in client.ConsumeAsync(new ConsumeOptions { Topic = "mail.dead" }, Cancelled))
        {
            letters.Add(Encoding.UTF8.GetString(letter.Value!.Value.Span));
            if (letters.Count == 3)
            {
                break;
            }
        }

        Assert.Equal(["0", "1", "2"], letters.Order());
    }
}
