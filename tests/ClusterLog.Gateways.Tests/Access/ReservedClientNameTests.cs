using System.Net;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Gateways.Tests.Access;

/// <summary>With logins, but without ACLs: a client gains nothing by the name of a gateway or a redrive job.</summary>
public sealed class ReservedClientNameTests : IAsyncLifetime
{
    private GatewayCluster _cluster = null!;
    private ClusterLogClient _impostor = null!;

    private static CancellationToken Token => GatewayCluster.Cancellation;

    private Admin Admin => _cluster.Client.Admin;

    public async ValueTask InitializeAsync()
    {
        _cluster = await GatewayCluster.StartAsync(
            1, static options => options.Authentication.Mode = AuthenticationMode.Optional);
        await _cluster.Brokers[0].WaitForFeatureLevelAsync(FeatureLevel.Failover, Token);
        _impostor = new(new()
        {
            Bootstrap = [$"{_cluster.Brokers[0].ClientEndPoint}"],
            ClientName = GatewayName.ForRedrive(IPAddress.Parse("192.0.2.1")),
        });
    }

    public async ValueTask DisposeAsync()
    {
        await _impostor.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task CatalogEntry_OfAClientThatClaimsAnAddress_HasItsRealOne()
    {
        var exchange = new ExchangeDefinition("x", "fanout");

        await _impostor.Admin.Routes.CreateAsync(exchange, Token);

        Assert.Equal(GatewayCluster.Host, _cluster.Brokers[0].Metadata.Snapshot.Catalog.Find(exchange.Key)!.WriterHost);
    }

    [Fact]
    public async Task InvalidCopy_IsRefusedFromAClient_AndTakenFromAnAnonymousJob()
    {
        Dictionary<string, string> settings = new() { [SubscriptionSetting.DeadLetterTopic] = "dead" };
        await Admin.Queues.CreateAsync("dead", null, Token);
        await Admin.Queues.CreateAsync("q", new() { Settings = settings }, Token);
        var record = new ProducerRecord("q", "1"u8.ToArray());
        await using var producer = _impostor.CreateProducer();
        await producer.ProduceAsync(record, Token);
        await using var worker = _cluster.Client.OpenWorker("q");
        await worker.RejectAsync(await worker.ReceiveAsync(1, TimeSpan.FromMinutes(1), Token), "bad", Token);
        await GatewayCluster.UntilAsync(async () => (await Admin.Queues.CountAsync("dead", Token)).Ready == 1);
        await Admin.Schemas.RegisterAsync(
            "q-value", new(SchemaFormat.Json, """{"type":"object"}"""), cancellationToken: Token);
        Dictionary<string, string> validation = new() { [TopicSetting.SchemaValidation] = "payload" };
        await Admin.AlterTopicAsync("q", validation, Token);

        var error = await Assert.ThrowsAnyAsync<ClusterLogException>(
            async () => await producer.ProduceAsync(record with { MessageId = "clusterlog.redrive.1" }, Token));
        var started = await Admin.Redrives.StartAsync("q", new() { Copies = true }, Token);

        Assert.Equal(ErrorCode.SchemaViolation, error.Code);
        var job = await Admin.Redrives.WaitAsync("q", started.Id, Token);
        Assert.Equal((RedriveState.Completed, 1), (job.State, job.Redriven));
    }
}
