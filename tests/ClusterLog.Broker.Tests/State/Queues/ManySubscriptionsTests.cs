using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.State.Queues;

/// <summary>Hundreds of subscriptions to one topic, on a real broker.</summary>
public sealed class ManySubscriptionsTests
{
    private const int Subscriptions = 400;
    private const int Connections = 40;

    // More than a sorted queue among so many reads at a time, or has in memory.
    private const int Records = 7_000;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Subscriptions_HundredsToOneTopic_AllDeliver_AndEachGoesOnWhereItWasAfterARestart()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancelled);
        await cluster.WaitUntilLevelAsync(FeatureLevel.WideQueues, Cancelled);
        await cluster.CreateTopicAsync("jobs", partitions: 1, replicas: 1, Cancelled);
        await using (var producer = await cluster.OpenLeaderAsync("jobs", 0, Cancelled))
        {
            await producer.ProduceAsync("jobs", 0, RawFrames.Batch([.. Enumerable.Range(0, Records).Select(static i => $"{i}")]));
        }

        await ForEachAsync(cluster, static async (worker, number) =>
        {
            await worker.SubscribeAsync($"s{number}", "jobs", ("dead.letter.topic", "dead"), ("order", number % 10 == 0 ? "key" : "none"));
            await WorkAsync(worker, number, 0, number + 1);
        });

        await cluster.StopBrokerAsync(1, abruptly: true);
        await cluster.StartBrokerAsync(1, Cancelled);
        await cluster.WaitUntilReadyAsync(Cancelled);
        await ForEachAsync(cluster, static (worker, number) => WorkAsync(worker, number, number + 1, number == 0 ? Records : number + 2));
    }

    private static Task ForEachAsync(TestCluster cluster, Func<RawClient, int, Task> work) =>
        Task.WhenAll(Enumerable.Range(0, Connections).Select(async first =>
        {
            await using var worker = await cluster.OpenLeaderAsync("jobs", 0, Cancelled);
            for (var number = first; number < Subscriptions; number += Connections)
            {
                await work(worker, number);
            }
        }));

    /// <summary>Gets exactly these records, in their order, and acknowledges them.</summary>
    private static async Task WorkAsync(RawClient worker, int number, int next, int end)
    {
        while (next < end)
        {
            var received = await worker.ReceiveAsync(RawWorker.Receive($"s{number}", "jobs", records: end - next, waitMs: 30_000));
            var count = received.Leases.Sum(static lease => lease.Count);
            Assert.InRange(count, 1, end - next);
            Assert.Equal(Enumerable.Range(next, count).Select(static i => $"{i}"), received.Values());
            var errors = await worker.SettleAsync($"s{number}", "jobs", [.. received.Leases.Select(static lease => lease.Settled(SettleVerb.Ack))]);
            Assert.All(errors, static error => Assert.Equal(ErrorCode.None, error));
            next += count;
        }
    }
}
