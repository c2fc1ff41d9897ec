using System.Net;
using System.Net.Sockets;
using System.Text;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Protocol.Tracking;
using static ClusterLog.Gateways.Tests.Clusters.GatewayCluster;

namespace ClusterLog.Gateways.Tests.Bounds;

/// <summary>One caller cannot take all connections or buffers.</summary>
public sealed class FairShareTests : IDisposable
{
    private const int Limit = 8;
    private const string Get = "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n";

    private readonly ConnectionSlots _slots = new(static () => Limit);
    private readonly List<string> _evicted = [];
    private readonly List<IDisposable> _owned = [];

    public void Dispose() => _owned.ForEach(static one => one.Dispose());

    [Fact]
    public void TryTake_OneAddressHasAllSlots_GivesOthersUpToHalf()
    {
        Assert.Equal(Limit, Take("2001:db8::1", 100, hasLogin: true));
        Assert.Equal(0, Take("2001:db8::2", 100, hasLogin: true));
        Assert.Equal(Limit / 2, Take("192.0.2.1", 100, hasLogin: true));
        Assert.Equal(Enumerable.Repeat("2001:db8::1", Limit / 2), _evicted);

        // An evicted slot is not freed twice.
        Dispose();
        Assert.Equal(Limit, Take("192.0.2.1", 100, hasLogin: true));
    }

    [Fact]
    public void TryTake_FloodWithoutLogins_ReplacesOnlyItself()
    {
        var slots = new ConnectionSlots(static () => 64);
        Take("192.0.2.1", 40, hasLogin: true, slots);
        Take("192.0.2.2", 1, hasLogin: false, slots);
        Take("192.0.2.3", 1000, hasLogin: false, slots);
        Assert.Equal(1, Take("192.0.2.1", 1, hasLogin: false, slots));
        Assert.Equal(["192.0.2.3"], _evicted.Distinct());
    }

    [Fact]
    public void TryReserve_OneAddressHoldsTheBudget_LeavesAReserveForOthers()
    {
        var budget = new BodyBudget(100);
        using (budget.TryReserve(IPAddress.Loopback, 100))
        {
            Assert.Null(budget.TryReserve(IPAddress.Loopback, 1));
            using var other = budget.TryReserve(IPAddress.Parse("192.0.2.1"), 25);
            Assert.NotNull(other);
            Assert.Null(budget.TryReserve(IPAddress.Parse("192.0.2.2"), 1));
        }

        Assert.NotNull(budget.TryReserve(IPAddress.Loopback, 100));
    }

    [Fact]
    public async Task Listeners_FullOfSilentConnections_ServeANewOne()
    {
        await using var cluster = await StartAsync(1, static options =>
        {
            options.Limits.ConnectionsMax = options.Limits.HttpConnectionsMax = Limit;
            GatewayListener.All(options).ToList().ForEach(static one => one.Options.ConnectionsMax = Limit);
        });
        var broker = cluster.Brokers[0];
        (int Port, string Greeting)[] listeners =
        [
            (broker.HttpEndPoint.Port, Get),
            (broker.Options.Aws.Listen!.Port, Get),
            (broker.Options.SchemaRegistry.Listen!.Port, Get),
            (broker.Options.Amqp.Management.Listen!.Port, Get),
            (broker.Options.PubSub.Listen!.Port, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"),
            (broker.Options.Redis.Listen!.Port, "PING\r\n"),
            (cluster.AmqpPort(), "AMQP\0\0\t\u0001"),
        ];
        foreach (var (port, greeting) in listeners)
        {
            await FillAsync(port);
            Assert.NotEmpty(await AskAsync(port, greeting));
        }

        await FillAsync(broker.ClientEndPoint.Port);
        await using var native = await RawClient.OpenAsync(broker.ClientEndPoint, Cancellation);

        // The first one that is closed shows that the listener is full.
        Task FillAsync(int port) => Task.WhenAny(Enumerable.Range(0, Limit + 1).Select(_ => AskAsync(port, "")));
    }

    [Fact]
    public async Task Api_ItsShareHeldByRefusedCallers_ServesANewOne()
    {
        await using var cluster = await StartAsync(1, static options =>
        {
            options.Limits.HttpConnectionsMax = Limit;
            options.Web.Mode = WebMode.Api;
        });
        for (var i = 0; i < Limit * 3 / 4; i++)
        {
            Assert.Equal("HTTP/1.1 403", await ListAsync("other.example"));
        }

        Assert.Equal("HTTP/1.1 200", await ListAsync("localhost"));

        Task<string> ListAsync(string host) =>
            AskAsync(cluster.Brokers[0].HttpEndPoint.Port, $"GET /api/v1/topics HTTP/1.1\r\nHost: {host}\r\n\r\n");
    }

    [Fact(Timeout = 240_000)]
    public async Task StalledFrames_OverHalfOfTheBudget_AreClosedBeforeTheirTimeout()
    {
        await using var cluster = await StartAsync(1, static options =>
        {
            options.Limits.FrameBytesMax = 64 << 10;
            options.Limits.RecordBytesMax = 32 << 10;
            options.Limits.BytesBufferedMax = Limit * (64 << 10);
            options.Limits.FrameTimeout = options.Limits.HandshakeTimeout = TimeSpan.FromMinutes(10);
        });
        var partial = "\0\0\u0001\0" + new string('x', 60 << 10);
        var port = cluster.Brokers[0].ClientEndPoint.Port;
        Assert.Empty(await await Task.WhenAny(Enumerable.Range(0, Limit).Select(_ => AskAsync(port, partial))));
    }

    private int Take(string address, int count, bool hasLogin, ConnectionSlots? slots = null)
    {
        var taken = Enumerable.Range(0, count)
            .Select(_ => (slots ?? _slots).TryTake(IPAddress.Parse(address), () => hasLogin, Evict))
            .OfType<IDisposable>()
            .ToList();
        _owned.AddRange(taken);
        return taken.Count;

        void Evict() => _evicted.Add(address);
    }

    /// <summary>The start of the answer, or nothing if the broker closes the connection. It stays open.</summary>
    private async Task<string> AskAsync(int port, string request)
    {
        var client = new TcpClient();
        _owned.Add(client);
        try
        {
            await client.ConnectAsync(Host, port, Cancellation);
            await client.Client.SendAsync(Encoding.Latin1.GetBytes(request), Cancellation);
            var answer = new byte[12];
            return Encoding.Latin1.GetString(answer, 0, await client.Client.ReceiveAsync(answer, Cancellation));
        }
        catch (SocketException)
        {
            return "";
        }
    }
}
