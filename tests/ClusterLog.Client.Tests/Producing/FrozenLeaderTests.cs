using System.Net;
using System.Net.Sockets;
using ClusterLog.Client.Tests.Support;

namespace ClusterLog.Client.Tests.Producing;

public sealed class FrozenLeaderTests
{
    [Fact(Timeout = 60_000)]
    public async Task Produce_WithShortDeadlines_WhileALeaderAcceptsConnectionsButIsSilent_GetsThrough()
    {
        await using var cluster = new FakeCluster(brokers: 2);
        cluster.AddTopic("t", 2);
        await cluster.Brokers[1].StopAsync();
        using var silent = new TcpListener(IPAddress.Loopback, cluster.Brokers[1].Port);
        silent.Server.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
        silent.Start();
        await using var client = new ClusterLogClient(new ClusterLogClientOptions
        {
            Bootstrap = [$"127.0.0.1:{cluster.Brokers[0].Port}"], ConnectTimeout = TimeSpan.FromMinutes(2), RequestTimeout = TimeSpan.FromMinutes(2),
        });
        await using var producer = client.CreateProducer();

        // Each caller gives up before the topic's lookup has stopped waiting for the silent leader.
        Task<DeliveryReport> sending;
        do
        {
            TestContext.Current.CancellationToken.ThrowIfCancellationRequested();
            using var deadline = new CancellationTokenSource(TimeSpan.FromMilliseconds(200));
            sending = await Task.WhenAny([producer.ProduceAsync(Text.Record("v", partition: null), deadline.Token)]);
        }
        while (sending.IsCanceled);

        Assert.Equal(0, (await sending).Partition.Partition);
    }
}
