using System.Text;
using ClusterLog.Client.Testing.Tests.Spooling;
using ClusterLog.Protocol.Schemas;
using static ClusterLog.Client.Testing.Tests.Outboxes.Shop;

namespace ClusterLog.Client.Testing.Tests.Outboxes;

/// <summary>The outbox and the spool keep records that fail schema validation, and send the others.</summary>
[Collection(nameof(OutboxCluster))]
public sealed class InvalidRecordTests(OutboxCluster fixture)
{
    [Fact]
    public async Task Relay_InvalidRecord_FailsAndOtherKeysContinue()
    {
        await using var shop = await OpenShopAsync();
        await shop.CommitAsync("10", "text", "20", "11");

        await shop.StartRelayAsync();

        await shop.WaitForStatusAsync(pending: 1, failed: 1);
        Assert.Equal(["10", "20", "11"], (await shop.ReadAsync()).Select(Text));
        await shop.WaitForLogAsync("SchemaViolation");
    }

    [Fact]
    public async Task Drain_InvalidRecord_IsSetAsideAndTheOthersKeepTheirOrder()
    {
        await using var shop = await OpenShopAsync();
        await using var spool = new SpoolFixture();
        string[] values = ["1", "text", "2", "3"];
        await spool.FillAsync(values.Select(value => new ProducerRecord(shop.Topic, Encoding.UTF8.GetBytes(value))));

        var status = await spool.DrainAsync(fixture.Cluster);

        Assert.Equal((0, 1), (status.Pending, status.Rejected));
        Assert.Equal(["1", "2", "3"], (await shop.ReadAsync()).Select(Text));
    }

    private async Task<Shop> OpenShopAsync()
    {
        var shop = new Shop(fixture.Cluster);
        await shop.CreateTopicAsync(1, ("schema.validation", "payload"));
        await shop.Client.Admin.Schemas.RegisterAsync(
            $"{shop.Topic}-value", new(SchemaFormat.Json, """{"type":"integer"}"""), cancellationToken: Token);
        return shop;
    }
}
