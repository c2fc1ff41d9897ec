using System.Net;
using ClusterLog.Amqp;
using ClusterLog.Amqp.Consuming;
using ClusterLog.Amqp.Topology;
using ClusterLog.Client;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Gateways.Tests.Amqp.Clusters;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using RabbitMQ.Client;
using static ClusterLog.Gateways.Tests.Amqp.Clusters.Rabbit;

namespace ClusterLog.Gateways.Tests.Amqp.Clients;

public sealed class LegacyLetterForwarderTests(SharedCluster shared) : AmqpTest(shared)
{
    private volatile bool _isSuperseded;

    [Fact]
    public async Task Run_StoresDeathsAsOldGatewaysReadThem_UntilTheLevelRises()
    {
        // Brokers leave this buffer alone, because its name lacks the marker.
        var (admin, services) = (Cluster.Client.Admin, Cluster.Services[0]);
        var (buffer, queue) = (QueueNames.Of("buffer", Host), QueueNames.Of("q", Host));
        var (key, route) = (DeadLetterRoute.KeyOf(buffer), new DeadLetterRoute(Host, "q", "", null));
        await admin.Queues.CreateAsync(buffer, new() { Entries = [new(key, Definitions.Encode(route))] });
        var settings = new Dictionary<string, string> { ["dead.letter.topic"] = buffer };
        await admin.Queues.CreateAsync(queue, new() { Settings = settings });
        await Cluster.SyncAsync();
        var (broker, callers) = (services.GetRequiredService<ILocalBroker>(), services.GetRequiredService<Callers>());
        var entry = broker.Catalog.Find(key)!;
        using var lease = await callers.RentAsync(
            callers.Owner(IPAddress.Loopback, entry.Writer, entry.Version), default);
        var job = new LegacyLetterForwarder(
            services.GetRequiredService<AmqpOptions>(),
            broker,
            services.GetRequiredService<TopologyCache>(),
            TimeProvider.System,
            NullLogger<LegacyLetterForwarder>.Instance)
        {
            IsSuperseded = () => _isSuperseded,
        };
        var running = job.RunAsync(entry, lease, TestContext.Current.CancellationToken);

        await One.SendAsync("q", "a");
        for (var i = 0; i < 2; i++)
        {
            await One.BasicRejectAsync((await GetAsync()).DeliveryTag, requeue: false);
        }

        var headers = (await GetAsync()).BasicProperties.Headers!;
        var death = (IDictionary<string, object>)Assert.Single((List<object>)headers["x-death"]!);
        Assert.Equal(("q", "rejected", 2L), (Text(death["queue"]), Text(death["reason"]), (long)death["count"]));
        var stored = await Cluster.Client.ConsumeAsync(new() { Topic = queue, From = StartPosition.AtOffset(2) })
            .FirstAsync();
        Assert.Contains(stored.Headers, static one => one.Name == "x-death");
        Assert.DoesNotContain(stored.Headers, static one => one.Name.Contains("failed", StringComparison.Ordinal));

        // Like a new feature level, this changes the metadata.
        _isSuperseded = true;
        await One.DeclareAsync("other");
        await running.WaitAsync(TimeSpan.FromSeconds(60));
        Assert.False(job.IsNeeded(entry));
    }

    private async Task<BasicGetResult> GetAsync()
    {
        BasicGetResult? message = null;
        await GatewayCluster.UntilAsync(async () => (message = await One.BasicGetAsync("q", false)) is not null);
        return message!;
    }
}
