using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;
using RabbitMQ.Client;
using static ClusterLog.Gateways.Tests.Amqp.Clusters.Rabbit;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

/// <summary>RabbitMQ 4.3's delayed retry, with a real client.</summary>
public sealed class RequeueDelayTests(SharedCluster shared) : AmqpTest(shared)
{
    private const int HourMs = 3_600_000;

    private static readonly HttpClient Http = new();

    private Admin Admin => Cluster.Client.Admin;

    private string Stored => QueueNames.Of("q", Host);

    [Theory]
    [InlineData("all", "")]
    [InlineData("failed", "n")]
    [InlineData("returned", "rc")]
    public async Task Requeue_InEachWay_IsDelayedAsItsTypeSays(string type, string undelayed)
    {
        await One.DeclareAsync("q", ("x-delayed-retry-type", type), ("x-delayed-retry-min", HourMs));
        await One.FillAsync("q", "rnc");
        var (rejected, nacked) = (await GetAsync(One), await GetAsync(One));
        await GetAsync(Two);

        await One.BasicRejectAsync(rejected.DeliveryTag, requeue: true);
        await One.BasicNackAsync(nacked.DeliveryTag, multiple: false, requeue: true);
        await Two.CloseAsync();

        await GatewayCluster.UntilAsync(async () => (await Admin.Queues.CountAsync(Stored)).InFlight == 0);
        Assert.Equal(undelayed, await One.DrainAsync("q"));
        Assert.Equal(3 - undelayed.Length, (await Admin.Queues.CountAsync(Stored)).Retrying);
    }

    [Fact]
    public async Task DeliveryLimit_CountsRejectsButNoNacks()
    {
        await One.DeclareAsync("dead");
        await One.DeclareAsync(
            "q", ("x-queue-type", "quorum"), ("x-delivery-limit", 1), ("x-delayed-retry-type", "all"),
            ("x-delayed-retry-min", 1), ("x-dead-letter-exchange", ""), ("x-dead-letter-routing-key", "dead"));
        await One.SendAsync("q", "a");
        var (inbox, letters) = (await One.ListenAsync("q"), await Two.ListenAsync("dead"));
        List<string> counts = [];

        foreach (var rejects in new[] { false, false, true, false, true })
        {
            var got = await inbox.NextAsync();
            counts.Add($"{Header(got, "x-acquired-count")}/{Header(got, "x-delivery-count")}");
            await (rejects ? One.BasicRejectAsync(got.Tag, true) : One.BasicNackAsync(got.Tag, false, true));
        }

        Assert.Equal(["/", "1/", "2/", "3/1", "4/1"], counts);
        Assert.Equal("a", (await letters.NextAsync()).Body);

        static object? Header(Delivery delivery, string name) =>
            delivery.Properties.Headers?.FirstOrDefault(header => header.Key == name).Value;
    }

    [Fact]
    public async Task Policy_BecomesTheBackoff_IsExported_AndGoesWithItsDeletion()
    {
        const string Definition =
            """{"delayed-retry-max":7200000,"delayed-retry-min":3600000,"delayed-retry-type":"all"}""";
        await One.DeclareAsync("q", ("x-queue-type", "quorum"));
        var before = (await Admin.DescribeSubscriptionAsync(Stored)).Settings;

        await SendAsync(HttpMethod.Put, $"policies/{Host}/p", $$"""{"pattern":"q","definition":{{Definition}} }""");
        await One.SendAsync("q", "a");
        await One.BasicRejectAsync((await GetAsync(One)).DeliveryTag, requeue: true);

        await GatewayCluster.UntilAsync(async () => (await Admin.Queues.CountAsync(Stored)).Retrying == 1);
        await Cluster.SyncAsync();
        var changed = (await Admin.DescribeSubscriptionAsync(Stored)).Settings.Except(before);
        Assert.Equal(
            "backoff=1h backoff.max=2h backoff.jitter=0 lease.backoff=true",
            string.Join(' ', changed.Select(static setting => $"{setting.Key}={setting.Value}")));
        var export = JsonNode.Parse(await SendAsync(HttpMethod.Get, $"definitions/{Host}"))!;
        Assert.Equal(Definition, export["policies"]![0]!["definition"]!.ToJsonString());

        await SendAsync(HttpMethod.Delete, $"policies/{Host}/p");
        await Cluster.SyncAsync();
        Assert.Equal(before, (await Admin.DescribeSubscriptionAsync(Stored)).Settings);
    }

    [Fact]
    public async Task Policy_BelowTheFeatureLevel_IsRefusedByName()
    {
        await using var older = await GatewayCluster.StartAsync(
            1, static options => options.FeatureLevelMax = FeatureLevel.Letters - 1);
        using var body = new StringContent("""{"pattern":"q","definition":{"delayed-retry-min":1}}""");

        using var response = await Http.PutAsync(new Uri($"{older.ManagementUrl()}/api/policies/shop/p"), body);

        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.Contains("needs feature level 38", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Delete_WithAMessageThatWaitsForItsRetry_IsRefusedIfEmpty_AndOtherwiseCountsIt()
    {
        await One.DeclareAsync("q", ("x-delayed-retry-type", "all"), ("x-delayed-retry-min", HourMs));
        await One.SendAsync("q", "a");
        await One.BasicRejectAsync((await GetAsync(One)).DeliveryTag, requeue: true);
        await GatewayCluster.UntilAsync(async () => (await Admin.Queues.CountAsync(Stored)).Retrying == 1);

        var deleting = Admin.Queues.DeleteIfAsync(Stored, false, true, TestContext.Current.CancellationToken);

        Assert.Equal(ErrorCode.QueueInUse, (await Assert.ThrowsAsync<ClusterLogException>(() => deleting)).Code);
        Assert.Equal(1u, await One.QueueDeleteAsync("q"));
    }

    private static async Task<BasicGetResult> GetAsync(IChannel channel) =>
        (await channel.BasicGetAsync("q", autoAck: false))!;

    private async Task<string> SendAsync(HttpMethod method, string path, string? json = null)
    {
        using var request = new HttpRequestMessage(method, $"{Cluster.ManagementUrl()}/api/{path}");
        request.Content = json is null ? null : new StringContent(json, Encoding.UTF8, "application/json");
        using var response = await Http.SendAsync(request);
        var text = await response.Content.ReadAsStringAsync();
        Assert.True(response.IsSuccessStatusCode, text);
        return text;
    }
}
