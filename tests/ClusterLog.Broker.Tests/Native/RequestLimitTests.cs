using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.Tests.Native;

public sealed class RequestLimitTests(DefaultBroker broker) : IClassFixture<DefaultBroker>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Client_WhoseTopicsComeAndGo_WatchesABoundedNumberOfDeletedNames()
    {
        await using var client = broker.Cluster.CreateClient();
        var metadata = client.Access.Metadata;
        await client.Admin.CreateTopicAsync("live", 1, cancellationToken: Token);
        metadata.Watch("live");
        for (var i = 1; i <= 5_000; i++)
        {
            metadata.Watch($"gone-{i}");
            if (i % 100 == 0)
            {
                await metadata.RefreshAsync();
            }
        }

        Assert.InRange(metadata.Topics.Count, 500, 1_500);
        Assert.Contains("live", metadata.Topics);
        Assert.DoesNotContain("gone-1", metadata.Topics);
    }

    [Fact]
    public async Task Client_ThatAsksForMoreThanTenThousandNames_StillGetsMetadata()
    {
        await using var client = broker.Cluster.CreateClient();
        var metadata = client.Access.Metadata;
        var connection = await client.Access.Connections.GetAsync(metadata.GetCandidates()[0]);
        var names = Enumerable.Range(0, 10_001).Select(i => $"deleted-{i}");

        await metadata.AskAsync(connection, [.. names], TimeSpan.Zero, Token);
        var snapshot = metadata.Current;

        Assert.Equal(ErrorCode.UnknownTopic, snapshot.FindTopic("deleted-10000")?.Error);
    }

    [Theory]
    [InlineData("max.record.bytes", "1KiB", 1024, false)]
    [InlineData("cleanup.policy", "compact", int.MaxValue, true)]
    public async Task Produce_OfARecordBeyondALimit_StatesTheLimitInAField(
        string setting, string value, int bytesMax, bool forbidsDelivery)
    {
        await using var client = broker.Cluster.CreateClient();
        await client.Admin.CreateTopicAsync(setting, 1, cancellationToken: Token);
        await client.Admin.AlterTopicAsync(setting, new Dictionary<string, string> { [setting] = value }, Token);
        await using var producer = client.CreateProducer();
        var record = new ProducerRecord(setting, new byte[2000]) { Key = new byte[1], Priority = 1 };

        var error = await Assert.ThrowsAsync<ClusterLogException>(() => producer.ProduceAsync(record, Token));

        Assert.Equal(new(bytesMax, forbidsDelivery), error.Limits);
    }
}
