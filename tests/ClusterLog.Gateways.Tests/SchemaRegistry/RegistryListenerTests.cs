using System.Net;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation.Features;
using static ClusterLog.Gateways.Tests.Clusters.GatewayCluster;

namespace ClusterLog.Gateways.Tests.SchemaRegistry;

public sealed class RegistryListenerTests(SecureCluster secure)
{
    [Fact]
    public async Task Request_FromAPageOrForAnUnknownHost_IsRefused()
    {
        await using var cluster = await StartAsync(1, static options => options.Web.AllowedHosts = "sr.example");
        using var api = new RegistryClient(cluster);
        var headers = api.Http.DefaultRequestHeaders;

        foreach (var host in (string[])["sr.example", "registry:8081", "sr.kafka.svc", "host.docker.internal"])
        {
            headers.Host = host;
            await api.ExpectAsync("""["."]""", "GET /contexts");
        }

        headers.Host = "sr.svc.rebound.example";
        Assert.Contains("Web.AllowedHosts", await api.FailsAsync(403, "GET /subjects"));
        headers.Host = null;
        headers.Add("Origin", "https://page.example");
        await api.FailsAsync(403, "POST /subjects/orders/versions", RegistryClient.Body("\"int\""));
    }

    [Theory]
    [InlineData("application/json", "application/json")]
    [InlineData("application/json, application/vnd.schemaregistry+json", "application/vnd.schemaregistry+json")]
    [InlineData("*/*", "application/vnd.schemaregistry.v1+json")]
    public async Task Response_HasTheMediaTypeThatTheClientAccepts(string accepted, string expected)
    {
        using var api = new RegistryClient(secure.Cluster, "admin", secure.Cluster.AdminPassword);
        api.Http.DefaultRequestHeaders.Add("Accept", accepted);

        using var response = await api.SendAsync("GET /schemas/types");

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.Equal(expected, response.Content.Headers.ContentType?.MediaType);
    }

    [Fact]
    public async Task Connection_IsListedAndCountedInItsUsersQuota()
    {
        var user = (await secure.CreateUserAsync($"u{Guid.NewGuid():N}")).User!;
        await secure.Cluster.Brokers[0].WaitForFeatureLevelAsync(FeatureLevel.Schemas, Cancellation);
        await secure.Admin.Security.SetQuotaAsync(user, new() { Connections = 1 }, Cancellation);
        await secure.Cluster.SyncAsync();
        using var first = new RegistryClient(secure.Cluster, user);
        using var second = new RegistryClient(secure.Cluster, user);

        await first.ExpectAsync("{}", "GET /");

        await second.FailsAsync(429, "GET /");
        var listed = await secure.Admin.Connections.ListAsync(new() { User = user }, Cancellation);
        Assert.Equal(ConnectionProtocol.Http, Assert.Single(listed.Connections).Protocol);
    }
}
