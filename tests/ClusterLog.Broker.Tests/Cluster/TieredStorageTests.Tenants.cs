using ClusterLog.Broker.Tests.Services.Queues;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.Cluster;

public sealed partial class TieredStorageTests
{
    [Fact]
    public async Task Upload_AtATenantsLimit_FreesSpaceAndKeepsTheRecords()
    {
        const int RecordBytes = 10_000;
        await StartAsync();
        await _cluster.WaitUntilLevelAsync(FeatureLevel.Tenants, Token);
        await _client.Admin.CreateTopicAsync("a.t", 1, 1, Token);
        await using var producer = _client.CreateProducer(new() { Linger = TimeSpan.Zero });
        for (var i = 0; i < Records; i++)
        {
            await SendAsync(i);
        }

        var limit = Records * RecordBytes * 9 / 10;
        await _client.Admin.Tenants.CreateAsync("a", new() { StoredBytes = limit }, cancellationToken: Token);
        await UntilStoredAsync(bytes => bytes >= limit);
        var refusal = await Assert.ThrowsAsync<ClusterLogException>(() => SendAsync(Records));
        Assert.Equal(ErrorCode.TenantLimitExceeded, refusal.Code);

        var settings = Settings("remote.storage.enable=true local.retention.bytes=16KiB");
        await _client.Admin.AlterTopicAsync("a.t", settings, Token);
        await UntilStoredAsync(bytes => bytes < limit);

        await SendAsync(Records);
        Assert.NotEmpty(Objects);
        Assert.Equal(
            Enumerable.Range(0, Records + 1).Select(static i => Value(i).TrimEnd()),
            (await ReadAsync("a.t")).Select(static text => text.TrimEnd()),
            StringComparer.Ordinal);

        Task SendAsync(int number) => producer.ProduceAsync(new("a.t", Record(number, RecordBytes).Value), Token);

        Task UntilStoredAsync(Func<long, bool> condition) => TestQueue.UntilAsync(() => Task.FromResult(
            _cluster[1].Metadata.Snapshot.Security.Tenants.All is [var tenant]
            && _cluster[1].Health.Sync.Tenants.Find(tenant) is { } account && condition(account.Used)));
    }
}
