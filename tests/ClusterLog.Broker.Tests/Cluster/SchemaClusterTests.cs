using System.Collections.Concurrent;
using ClusterLog.Broker.Tests.Services.Schemas;
using ClusterLog.Client.Connections;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.Cluster;

public sealed class SchemaClusterTests
{
    private const int Subjects = 4;
    private const int SchemasMin = 12;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Register_ThroughThreeBrokersThatAreKilled_GivesOneIdPerSchema()
    {
        await using var cluster = await TestCluster.StartAsync(3, Token, one => one.Storage.CheckpointEntries = 10);
        await cluster.WaitUntilLevelAsync(FeatureLevel.Schemas, Token);
        await using var client = cluster.CreateClient(TimeSpan.FromMinutes(2));
        var results = new ConcurrentBag<(int Content, SubjectVersion Version)>();
        var restarts = RestartAsync(cluster);

        await Task.WhenAll(cluster.Ids.Select(async broker =>
        {
            for (var content = 0; content < SchemasMin || !restarts.IsCompleted; content++)
            {
                var field = $$"""{"name":"f{{content}}","type":"int","default":0}""";
                var request = new RegisterSchemaRequest(
                    $"s{content % Subjects}", SchemaRegistryTests.Record("R", field), false, 0, 0, 5_000);
                var version =
                    (await CallAsync<RegisterSchemaRequest, RegisterSchemaResponse>(broker, request)).Registered;
                Assert.Equal(version.Guid, (await GetAsync(1 + (broker % 3), version.Id)).Guid);
                results.Add((content, version));
            }
        }).Append(restarts));

        var distinct = results.Select(
            static one => (one.Content, one.Version.Id, one.Version.Version)).Distinct().ToList();
        Assert.Distinct(distinct.Select(static one => one.Content));
        Assert.Distinct(distinct.Select(static one => one.Id));
        Assert.Equal(distinct.Count, (await client.Admin.Schemas.ListAsync(null, Token)).Count);

        // A known id needs no controller.
        await GetAsync(1, distinct.Max(static one => one.Id));
        await cluster.StopBrokerAsync(2, abruptly: true);
        await cluster.StopBrokerAsync(3, abruptly: true);
        Assert.Equal(1, (await GetAsync(1, id: 1)).Id);

        async Task<SubjectVersion> GetAsync(int broker, int id) =>
            (await CallAsync<GetSchemaRequest, GetSchemaResponse>(broker, new(id, default, null, 0, true, ""))).Found;

        Task<TResponse> CallAsync<TRequest, TResponse>(int broker, TRequest request)
            where TRequest : IRequest<TRequest, TResponse>
            where TResponse : IWireFields<TResponse>
        {
            var listen = cluster.OptionsOf(broker).ClientListen;
            var (access, address) = (client.Admin.Access, new BrokerAddress(listen.Host, listen.Port));
            return access.RetryAsync(token => access.CallAsync<TRequest, TResponse>(address, request, token), Token);
        }
    }

    private static async Task RestartAsync(TestCluster cluster)
    {
        foreach (var id in cluster.Ids)
        {
            // Each kill interrupts registrations that are in progress.
            var metadata = cluster[id].Metadata;
            await metadata.WaitForVersionAsync(new(metadata.Snapshot.Version.Value + 5), Token);
            await cluster.StopBrokerAsync(id, abruptly: true);
            await cluster.StartBrokerAsync(id, Token);
            await cluster.WaitUntilReadyAsync(Token);
        }
    }
}
