using ClusterLog.Client.Spool;
using ClusterLog.Client.Tests.Support;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Tests.Producing;

public sealed class RefusalTests
{
    [Fact]
    public async Task Produce_RefusedAfterALostAnswer_ReportsAnUnknownOutcome()
    {
        await using var cluster = new FakeCluster();
        var partition = cluster.AddTopic("t")[0];
        cluster.ProduceFaults.Enqueue(ProduceFault.DropAfter);
        cluster.ProduceFaults.Enqueue(ProduceFault.Reject(ErrorCode.KeyRequired));
        await using var client = cluster.CreateClient();
        await using var producer = client.CreateProducer();

        var error = await Assert.ThrowsAsync<ClusterLogException>(() => producer.ProduceAsync(Text.Record("v"), TestContext.Current.CancellationToken));

        Assert.Equal((ErrorCode.KeyRequired, true, 1), (error.Code, error.IsOutcomeUnknown, partition.NextOffset));
    }

    [Fact]
    public async Task Produce_ExpiryToAnOldLeaderInAMixedCluster_IsRefusedAndNotStored()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var cluster = new FakeCluster(2);
        var partitions = cluster.AddTopic("t", 2);
        cluster.WithoutExpiry.Add(partitions[1].LeaderId);
        await using var client = cluster.CreateClient();
        await using var producer = client.CreateProducer();
        var expiring = Text.Record("expiring") with { ExpireAfter = TimeSpan.FromHours(1) };
        await producer.ProduceAsync(Text.Record("plain"), cancel);
        await producer.ProduceAsync(expiring, cancel);

        var error = await Assert.ThrowsAsync<ClusterLogException>(
            () => producer.ProduceAsync(expiring with { Partition = 1 }, cancel));

        Assert.Equal((ErrorCode.FeatureLevelTooLow, false), (error.Code, error.IsOutcomeUnknown));
        Assert.Equal(Offset.Zero, (await producer.ProduceAsync(Text.Record("plain", 1), cancel)).Offset);
    }

    [Fact(Timeout = 60_000)]
    public async Task Spool_ExpiryToAnOldLeader_WaitsForItsUpgrade()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var cluster = new FakeCluster();
        var partition = cluster.AddTopic("t")[0];
        cluster.WithoutExpiry.Add(1);
        await using var client = cluster.CreateClient();
        var directory = Directory.CreateTempSubdirectory("spool-");
        var options = new SpoolOptions { Directory = directory.FullName };
        await using (var spool = await ProducerSpool.OpenAsync(client, options, cancel))
        {
            await spool.AppendAsync(Text.Record("v") with { ExpireAfter = TimeSpan.FromHours(1) }, cancel);
            while (spool.GetStatus().Error is not ClusterLogException { Code: ErrorCode.FeatureLevelTooLow })
            {
                await Task.Delay(5, cancel);
            }

            Assert.Equal(0, partition.NextOffset);
            cluster.WithoutExpiry.Clear();
            await cluster.Brokers[0].DropConnectionsAsync();
            await spool.DrainAsync(cancel);
        }

        directory.Delete(recursive: true);
        Assert.Equal(1, partition.NextOffset);
    }
}
