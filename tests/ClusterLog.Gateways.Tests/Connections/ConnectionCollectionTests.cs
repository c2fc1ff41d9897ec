using System.Net;
using ClusterLog.Client;
using ClusterLog.Client.Managing;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Gateways.Tests.Quotas;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Gateways.Tests.Connections;

public sealed class ConnectionCollectionTests
{
    private static CancellationToken Token => GatewayCluster.Cancellation;

    [Fact]
    public void Combine_WithAnOlderAndALaggingBroker_NamesThem()
    {
        var list = ConnectionCollector.Combine(
        [
            new(new(1), [], 2, null),
            new(new(2), [], 0, new(ErrorCode.UnknownApi, "API 175 is unknown.")),
            new(new(3), [], 0, new(ErrorCode.UnknownTopic, "No such topic.")),
        ]);

        Assert.Equal(2, list.HiddenCount);
        Assert.Equal(
            [new(new(2), "Its version cannot list connections."), new(new(3), "No such topic.")], list.Unanswered);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task List_OfManyPagesWithABrokerDown_HasAllOthersAndNoGatewayClient()
    {
        const int Count = 20_000;
        await using var cluster = await GatewayCluster.StartAsync(3);
        var (admin, registry) = (cluster.Client.Admin, QuotaUser.ServicesOf(cluster, 2).Connections);
        for (var port = 1; port <= Count; port++)
        {
            var address = new IPEndPoint(IPAddress.Loopback, port);
            registry.Add(new() { Owner = new IdleOwner() }, ConnectionProtocol.Amqp, address, isEncrypted: false);
        }

        // Without logins, only its name marks a gateway's client.
        await using var gateway = new ClusterLogClient(new()
        {
            Bootstrap = [cluster.Brokers[0].ClientEndPoint.ToString()],
            ClientName = Protocol.Security.GatewayName.For(IPAddress.Loopback),
        });
        await gateway.Admin.ListTopicsAsync(Token);
        await cluster.Brokers[2].DisposeAsync();
        cluster.Brokers.RemoveAt(2);

        var list = await admin.Connections.ListAsync(null, Token);

        Assert.Equal(new BrokerId(3), Assert.Single(list.Unanswered).Broker);
        Assert.Equal(
            Enumerable.Range(1, Count).Select(static port => $"127.0.0.1:{port}"),
            list.Connections.Where(static one => one.User == "idle").Select(static one => one.Address));
        Assert.DoesNotContain(list.Connections, one => one.ClientName == gateway.Options.ClientName);
        var unlisted = QuotaUser.ServicesOf(cluster, 1).Connections.All
            .First(static one => one.Tracked.Owner?.Identity is null);
        var error = await Assert.ThrowsAnyAsync<ClusterLogException>(
            () => admin.Connections.CloseAsync(unlisted.Id, null, Token));
        Assert.Equal(ErrorCode.UnknownConnection, error.Code);
    }

    private sealed class IdleOwner : IConnectionOwner
    {
        public ClientIdentity? Identity => new("idle", "a client", "a library");

        public void Close(string reason) => throw new InvalidOperationException("No test closes it.");
    }
}
