using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.Tests.Native;

public sealed class RequestLimitTests(DefaultBroker broker) : IClassFixture<DefaultBroker>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Client_ThatHasUsedMoreThanTenThousandNames_StillGetsMetadata()
    {
        await using var client = broker.Cluster.CreateClient();
        for (var i = 0; i <= 10_000; i++)
        {
            client.Access.Metadata.Watch($"deleted-{i}");
        }

        await client.Access.Metadata.RefreshAsync();
        var snapshot = await client.Access.Metadata.RefreshAsync();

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
