using System.Net.Http.Headers;
using System.Text;
using System.Text.RegularExpressions;
using ClusterLog.Broker.Hosting.Http;
using ClusterLog.Broker.State.Accounts;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Gateways.Tests.Tenants;

/// <summary>Has a cluster of its own, because metrics name only the 100 largest topics.</summary>
public sealed class TenantMetricsTests(SecureCluster secure) : TenantTest(secure), IClassFixture<SecureCluster>
{
    private static readonly TenantTable Shop = new([new("shop", "shop.")]);

    [Theory]
    [InlineData("""tenant="deleted",x="shop.a"}""", """tenant="#",x="shop.a"}""")]
    [InlineData("""group="shop.\"a\\",topic="shopping"}""", """group="#",topic="shopping"}""")]
    [InlineData("""group="a,topic=",topic="shop._.q"}""", """group="a,topic=",topic="#"}""")]
    [InlineData("""subscription="all",topic="a.*, shop.*"}""", """subscription="all",topic="#"}""")]
    [InlineData("""subscription="sns.shop.a",partition="0"}""", """subscription="#",partition="0"}""")]
    public void Pseudonyms_InLabels_ReplaceOnlyTheNamesOfTenants(string labels, string expected)
    {
        var scrape = MetricPseudonyms.Apply($"m{{{labels} 1\n", Shop, clusterId: 1);

        Assert.Equal($"m{{{expected} 1\n", Regex.Replace(scrape, "__hidden-[0-9a-f]{8}", "#"));
        Assert.NotEqual(scrape, MetricPseudonyms.Apply($"m{{{labels} 1\n", Shop, clusterId: 2));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Scrape_WithoutDescribeOnTheCluster_GetsTheSamePseudonymsFromEveryBroker()
    {
        var (topic, monitor) = ($"{Tenant}-orders", $"monitor{Guid.NewGuid():N}");
        await Admin.CreateTopicAsync(topic, cancellationToken: Token);
        await Admin.Security.CreateUserAsync(monitor, "password", cancellationToken: Token);
        await Admin.Security.AddAclsAsync(
            [new($"User:{monitor}", AclResourceType.Cluster, SecurityNames.Any, AclOperation.Describe)], Token);
        await Cluster.SyncAsync();
        string[] labels = [$"{{topic=\"{topic}\"}}", $"{{tenant=\"{Tenant}\"}}"];
        var metadata = Cluster.Brokers[0].Metadata.Snapshot;
        var hidden = labels.Select(one => MetricPseudonyms.Apply(one, metadata.Security.Tenants, metadata.ClusterId));
        using var http = User.CreateHttpClient();

        foreach (var broker in Cluster.Brokers)
        {
            var url = new Uri($"https://{broker.HttpEndPoint}/metrics");
            await GatewayCluster.UntilAsync(async () => labels.All((await ScrapeAsync(url, monitor)).Contains));
            foreach (var user in new[] { null, User.Name, $"unknown{monitor}" })
            {
                var scrape = await ScrapeAsync(url, user);
                Assert.All(hidden, label => Assert.Contains(label, scrape, StringComparison.Ordinal));
                Assert.DoesNotContain(topic, scrape, StringComparison.Ordinal);
                Assert.DoesNotContain($"\"{Tenant}\"", scrape, StringComparison.Ordinal);
            }
        }

        Task<string> ScrapeAsync(Uri url, string? user)
        {
            http.DefaultRequestHeaders.Authorization = user is null
                ? null
                : new AuthenticationHeaderValue(
                    "Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:password")));
            return http.GetStringAsync(url, Token);
        }
    }
}
