using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Broker.Tests.Services.Queues;
using ClusterLog.Client;
using ClusterLog.Client.Spool;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.Controllers.Surveys;

public sealed class TenantBytesClusterTests
{
    private const int RecordBytes = 100_000;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Batch_SentAgainAtTheLimit_IsADuplicate_AndItsSequenceGoesOnAfterwards()
    {
        await using var cluster = await StartAsync(brokers: 1, limit: RecordBytes);
        await using var client = cluster.CreateClient();
        await using var raw = await cluster.OpenLeaderAsync("a.t", 0, Token);
        var id = (await raw.AskAsync<InitProducerRequest, InitProducerResponse>(new("raw"))).ProducerId;
        var (first, second) = (RawFrames.Batch(id, 0, 0, new string('x', RecordBytes)), RawFrames.Batch(id, 0, 1, "b"));
        await raw.ProduceAsync("a.t", 0, first);

        // The leader counts what it has accepted, so the next batch waits for the report that refuses it.
        foreach (var batch in new[] { second, RawFrames.Batch(id, 0, 2, "c") })
        {
            var reply = await raw.TryAskAsync(RawFrames.Produce("a.t", 0, batch));
            Assert.Equal(ErrorCode.TenantLimitExceeded, reply.Error);
        }

        Assert.Equal(new ProduceResponse(0, true), await raw.ProduceAsync("a.t", 0, first));
        await client.Admin.Tenants.UpdateAsync("a", new() { StoredBytes = 2 * RecordBytes }, Token);
        Assert.Equal(new ProduceResponse(1, false), await raw.ProduceAsync("a.t", 0, second));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Trim_OfRecordsWithMessageIds_MakesRoomAtOnce_AndFreesTheDiskAfterTheWindow()
    {
        await using var cluster = await StartAsync(brokers: 1, limit: RecordBytes);
        await using var client = cluster.CreateClient();
        await using var producer = client.CreateProducer();
        await SetWindowAsync("16s");
        await producer.ProduceAsync(new("a.t", new byte[RecordBytes]) { MessageId = "id" }, Token);
        await UntilCopiesAsync(cluster, 1);

        await client.Admin.TrimTopicAsync("a.t", StartPosition.AtOffset(1), 0, Token);
        await UntilCopiesAsync(cluster, 0);
        var broker = cluster.Running.Single();
        var account = broker.Health.Sync.Tenants.Find(broker.Metadata.Snapshot.Security.Tenants.Find("a")!)!;
        await TestQueue.UntilAsync(() => Task.FromResult(!account.IsFull));

        // Without a limit nothing is rewritten early, as for a topic without a tenant.
        await client.Admin.Tenants.UpdateAsync("a", new() { StoredBytes = 0 }, Token);
        await SetWindowAsync("1s");
        await TestQueue.UntilAsync(() => Task.FromResult(account.OnDisk < RecordBytes));

        Task SetWindowAsync(string window) => client.Admin.AlterTopicAsync(
            "a.t", new Dictionary<string, string> { [TopicSetting.DeduplicationWindow] = window }, Token);
    }

    [Fact]
    public async Task Spool_AtTheLimit_KeepsItsRecordsAndResumes()
    {
        await using var cluster = await StartAsync(brokers: 1, limit: 1);
        await using var client = cluster.CreateClient();
        var folder = Path.Combine(Path.GetDirectoryName(cluster.OptionsOf(1).DataDirectory)!, "spool");
        await using var spool = await ProducerSpool.OpenAsync(client, new() { Directory = folder }, Token);

        await spool.AppendAsync(new("a.t", new byte[1]), Token);
        await TestQueue.UntilAsync(() => Task.FromResult(
            spool.GetStatus().Error is ClusterLogException { Code: ErrorCode.TenantLimitExceeded }));
        await client.Admin.Tenants.UpdateAsync("a", new() { StoredBytes = 0 }, Token);
        await spool.DrainAsync(Token);

        await using var raw = await cluster.OpenLeaderAsync("a.t", 0, Token);
        Assert.Single(await raw.ReadAllAsync("a.t", 0));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Limit_WithABrokerDownAndAfterARestart_HoldsAndCanBeFreed()
    {
        await using var cluster = await StartAsync(brokers: 3, limit: 6 * RecordBytes);
        await using var client = cluster.CreateClient();
        await using var producer = client.CreateProducer();
        await cluster.CreateTopicAsync("a.deleted", partitions: 1, replicas: 3, Token);
        await producer.ProduceAsync(new("a.deleted", new byte[RecordBytes]), Token);
        await ProduceAsync();
        await UntilCopiesAsync(cluster, 6);

        await cluster.StopBrokerAsync((await cluster.LeaderOfAsync("a.t", 0, Token)).Options.BrokerId, abruptly: true);
        await AssertRefusedAsync();

        // The stopped broker's last report has two copies. Only an estimate makes that one, and the sum three.
        await client.Admin.DeleteTopicAsync("a.deleted", Token);
        await UntilCopiesAsync(cluster, 3);
        await TestQueue.UntilAsync(async () => await Record.ExceptionAsync(ProduceAsync) is null);
        await UntilCopiesAsync(cluster, 6);

        var running = cluster.Running.Select(static broker => broker.Options.BrokerId).ToArray();
        foreach (var id in running)
        {
            await cluster.StopBrokerAsync(id, abruptly: true);
        }

        foreach (var id in running)
        {
            await cluster.StartBrokerAsync(id, Token);
        }

        await UntilCopiesAsync(cluster, 6);
        await AssertRefusedAsync();

        Task ProduceAsync() => producer.ProduceAsync(new("a.t", new byte[RecordBytes]), Token);

        async Task AssertRefusedAsync() => Assert.Equal(
            ErrorCode.TenantLimitExceeded, (await Assert.ThrowsAsync<ClusterLogException>(ProduceAsync)).Code);
    }

    private static async Task<TestCluster> StartAsync(int brokers, long limit)
    {
        var cluster = await TestCluster.StartAsync(brokers, Token);
        await cluster.WaitUntilLevelAsync(FeatureLevel.Tenants, Token);
        await using var client = cluster.CreateClient();
        await cluster.CreateTopicAsync("a.t", partitions: 1, replicas: brokers, Token);
        await client.Admin.Tenants.CreateAsync("a", new() { StoredBytes = limit }, cancellationToken: Token);
        await UntilStoredAsync(cluster, static bytes => bytes > 0);
        return cluster;
    }

    private static Task UntilCopiesAsync(TestCluster cluster, int copies) =>
        UntilStoredAsync(cluster, bytes => bytes / RecordBytes == copies);

    private static Task UntilStoredAsync(TestCluster cluster, Func<long, bool> condition) => TestQueue.UntilAsync(
        () => Task.FromResult(cluster.Running.All(broker => broker.Metadata.Snapshot.Security.Tenants.All is [var one]
            && broker.Health.Sync.Tenants.Find(one) is { } account && condition(account.Measured))));
}
