using ClusterLog.Broker.Tests.Controllers.Clocks;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Clocks;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Tests.Cluster;

public sealed class WrongClockTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Broker_RestartedThirtyDaysAhead_UsesTheOthersTimeAndReportsIt()
    {
        await using var cluster = await TestCluster.StartAsync(3, Cancelled);
        await cluster.StopBrokerAsync(1);
        var time = new SkewedTime(TimeProvider.System) { Days = 30 };
        await cluster.StartBrokerAsync(1, time, Cancelled);
        await cluster.WaitUntilReadyAsync(Cancelled);
        var clock = await cluster[1].Shards.AskAsync(GroupId.Metadata, static shard => shard.Services.Clock);
        await UntilAsync(() => clock.Trust == ClockTrust.Agreed && clock.ConfirmedMs > 0 && HasWarning());

        var confirmed = DateTimeOffset.FromUnixTimeMilliseconds(clock.ConfirmedMs);
        Assert.InRange((confirmed - TimeProvider.System.GetUtcNow()).TotalDays, -1, 1);
        await using var client = cluster.CreateClient();
        var status = await client.Admin.GetClusterStatusAsync(Cancelled);
        var reported = status.Brokers.Where(static broker => broker.Reasons.Any(IsAboutSkew));
        Assert.Equal([1], reported.Select(static broker => broker.Id.Value));

        time.Days = 0;
        await UntilAsync(() => !HasWarning());

        bool HasWarning() => cluster[1].Health.Warnings.Any(IsAboutSkew);
    }

    [Fact]
    public async Task Producer_AfterTheBrokersClockIsCorrected_CountsDelaysFromTheNewTime()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancelled);
        await cluster.StopBrokerAsync(1);
        var time = new SkewedTime(TimeProvider.System) { Days = -30 };
        await cluster.StartBrokerAsync(1, time, Cancelled);
        await cluster.WaitUntilReadyAsync(Cancelled);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateTopicAsync("t", partitions: 1, cancellationToken: Cancelled);
        await using var producer = client.CreateProducer();
        var record = new ProducerRecord("t", new byte[1]) { DeliverAfter = TimeSpan.FromDays(1) };
        await producer.ProduceAsync(record, Cancelled);
        Assert.True(await LastDueAsync() < TimeProvider.System.GetUtcNow());

        // The client learns the new time when the broker has closed its connections.
        time.Days = 0;
        while (await LastDueAsync() < TimeProvider.System.GetUtcNow())
        {
            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, Cancelled);
            await producer.ProduceAsync(record, Cancelled);
        }

        async Task<DateTimeOffset> LastDueAsync()
        {
            var records = client.ConsumeAsync(new ConsumeOptions { Topic = "t", UntilEnd = true }, Cancelled);
            return (await records.LastAsync(Cancelled)).DeliverAt!.Value;
        }
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task GatewaysProducer_AfterAColdStartWithAWrongClock_RefusesDelaysUntilTheTimeIsAgreed()
    {
        await using var cluster = await TestCluster.StartAsync(3, Cancelled);
        await using var admin = cluster.CreateClient();
        await admin.Admin.CreateTopicAsync("t", partitions: 1, cancellationToken: Cancelled);
        for (var id = 1; id <= 3; id++)
        {
            await cluster.StopBrokerAsync(id);
        }

        await cluster.StartBrokerAsync(1, new SkewedTime(TimeProvider.System) { Days = 30 }, Cancelled);
        await cluster.StartBrokerAsync(2, Cancelled);
        var clock = await cluster[2].Shards.AskAsync(GroupId.Metadata, static shard => shard.Services.Clock);
        await UntilAsync(() => clock.Trust == ClockTrust.Bounded);
        await using var client = cluster.CreateClient();
        client.Access.Options.DeadlineRefusal = () => clock.DeadlineRefusal;
        await using var producer = client.CreateProducer();
        var delayed = new ProducerRecord("t", new byte[1]) { DeliverAfter = TimeSpan.FromDays(1) };

        await producer.ProduceAsync(new ProducerRecord("t", new byte[1]), Cancelled);
        var error = await Assert.ThrowsAsync<ClusterLogException>(
            async () => await producer.ProduceAsync(delayed, Cancelled));
        Assert.Equal((ErrorCode.LeaderNotAvailable, true), (error.Code, error.IsTransient));

        await cluster.StartBrokerAsync(3, Cancelled);
        await UntilAsync(() => clock.Trust == ClockTrust.Agreed);
        await producer.ProduceAsync(delayed, Cancelled);
    }

    private static bool IsAboutSkew(string text) =>
        text.StartsWith("the clock is 30 d 00 h ahead of the cluster time", StringComparison.Ordinal);

    private static async Task UntilAsync(Func<bool> condition)
    {
        while (!condition())
        {
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, Cancelled);
        }
    }
}
