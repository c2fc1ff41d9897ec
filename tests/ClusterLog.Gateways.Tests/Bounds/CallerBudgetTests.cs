using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Client.Testing.Brokers;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Gateways.Tests.Redis;
using ClusterLog.Kafka;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Tracking;
using static ClusterLog.Gateways.Tests.Clusters.GatewayCluster;

namespace ClusterLog.Gateways.Tests.Bounds;

/// <summary>While one caller holds all that it can of a memory budget, another is served.</summary>
public sealed class CallerBudgetTests : IAsyncDisposable
{
    private const int MiB = 1 << 20;
    private const int BudgetBytes = 32 * MiB;

    private static readonly IPAddress Other = IPAddress.Parse("127.0.0.2");

    private readonly Stack<IAsyncDisposable> _owned = [];
    private GatewayCluster _cluster = null!;

    private long Buffered => _cluster.Brokers[0].ClientBytesBuffered;

    public async ValueTask DisposeAsync()
    {
        foreach (var one in _owned)
        {
            await one.DisposeAsync();
        }
    }

    [Fact]
    public void OwnerOf_WithALogin_IgnoresTheAddress()
    {
        Assert.Equal(CallerShares.OwnerOf("a", IPAddress.Loopback), CallerShares.OwnerOf("a", Other));
        Assert.NotEqual(CallerShares.OwnerOf("a", Other), CallerShares.OwnerOf("b", Other));
    }

    [Fact(Timeout = 120_000)]
    public async Task Gate_FilledByOneOwner_AdmitsOthersUpToAQuarter()
    {
        var gate = new ByteGate(100, TimeProvider.System);
        Assert.True(gate.TryTake(100, "a"));
        var own = gate.TakeAsync(1, "a", Timeout.InfiniteTimeSpan, Cancellation);
        Assert.True(gate.TryTake(25, "b"));
        var third = gate.TakeAsync(5, "c", Timeout.InfiniteTimeSpan, Cancellation);
        Assert.Equal(125, gate.Taken);

        gate.Give(25, "b");
        Assert.True(await third);
        Assert.Equal(105, gate.Taken);
        gate.Give(100, "a");
        Assert.True(await own);
    }

    [Fact(Timeout = 120_000)]
    public async Task LargeRequest_WhileASlowOneFillsTheBudget_IsServedAndSoIsTheSlowOne()
    {
        await StartBrokerAsync();
        var slow = await OpenAsync(IPAddress.Loopback);
        var frame = RawFrames.Of(9, RawFrames.Produce("t", 0, BatchOf(5 * MiB)));
        await slow.SendAsync(frame.AsMemory(0, 100));
        await UntilAsync(() => Task.FromResult(Buffered > BudgetBytes / 8));

        var other = await OpenAsync(Other);
        await other.ProduceAsync("t", 0, BatchOf(3 * MiB));

        await slow.SendAsync(frame.AsMemory(100));
        Assert.Equal(ErrorCode.None, (await slow.ReceiveAsync())!.Error);
    }

    [Fact(Timeout = 120_000)]
    public async Task Fetch_WhileACallerDoesNotRead_IsRefusedOnlyToThatCaller()
    {
        await StartBrokerAsync();
        var same = await OpenAsync(IPAddress.Loopback);
        var offset = (await same.ProduceAsync("t", 0, BatchOf(7 * MiB))).BaseOffset;
        var fetch = RawFrames.Fetch("t", 0, offset, 8 * MiB);
        var unread = new List<RawClient>();
        for (var i = 0; i < 3; i++)
        {
            unread.Add(await OpenAsync(IPAddress.Loopback));
            await unread[^1].SendAsync(9, fetch);
        }

        await UntilAsync(() => Task.FromResult(Buffered > BudgetBytes / 2));
        Assert.Equal(ErrorCode.TooManyRequests, (await same.TryAskAsync(fetch)).Error);
        var other = await OpenAsync(Other);
        Assert.Equal(ErrorCode.None, (await other.TryAskAsync(fetch)).Error);

        foreach (var client in unread)
        {
            Assert.Equal(ErrorCode.None, (await client.ReceiveAsync())!.Error);
        }

        await UntilAsync(async () => (await same.TryAskAsync(fetch)).Error == ErrorCode.None);
    }

    [Fact(Timeout = 120_000)]
    public async Task RedisCommand_WhileOpenTransactionsFillTheBudget_IsServedToOthers()
    {
        await StartBrokerAsync();
        var value = new string('x', MiB);
        using var holder = new RespClient(await RespClient.OpenAsync(_cluster));
        Assert.Equal("+OK", await holder.CallAsync("MULTI"));

        // The last one is admitted while there is room, and then exceeds the budget of 8 MiB.
        Assert.Equal("+QUEUED", await holder.CallAsync("XADD", "s", "*", "f", value));
        Assert.Equal("+QUEUED", await holder.CallAsync("XADD", "s", "*", "f", new('x', 7 * MiB)));

        using var socket = new TcpClient(new IPEndPoint(Other, 0));
        await socket.ConnectAsync(Host, _cluster.Brokers[0].Options.Redis.Listen!.Port, Cancellation);
        using var other = new RespClient(socket.GetStream());
        Assert.Equal(value, await other.CallAsync("ECHO", value));
        Assert.Equal("[]", await other.RunAsync("XRANGE absent - +"));
    }

    [Fact(Timeout = 120_000)]
    public async Task UnfinishedRequests_BesideUnreadResponses_CountInTheSameShare()
    {
        await StartBrokerAsync();
        var other = await OpenAsync(Other);
        var fetch = RawFrames.Fetch("t", 0, (await other.ProduceAsync("t", 0, BatchOf(7 * MiB))).BaseOffset, 8 * MiB);
        for (var i = 0; i < 3; i++)
        {
            await (await OpenAsync(IPAddress.Loopback)).SendAsync(9, fetch);
        }

        await UntilAsync(() => Task.FromResult(Buffered > 21 * MiB));
        var frame = RawFrames.Of(9, RawFrames.Produce("t", 0, BatchOf(3 * MiB)));
        var last = await OpenAsync(IPAddress.Loopback);
        await (await OpenAsync(IPAddress.Loopback)).SendAsync(frame.AsMemory(0, 100));
        await UntilAsync(() => Task.FromResult(Buffered > 24 * MiB));

        await last.SendAsync(frame.AsMemory(0, 100));
        await last.ReceiveUntilClosedAsync();
        Assert.Equal(ErrorCode.None, (await other.TryAskAsync(fetch)).Error);
    }

    [Fact(Timeout = 120_000)]
    public async Task KafkaRequests_QueuedBehindLongPolls_CountInTheirCallersShare()
    {
        await StartBrokerAsync();
        var same = await OpenAsync(IPAddress.Loopback);
        var other = await OpenAsync(Other);

        // Fetch v4 of t/0 at its end, with the longest wait.
        var poll = Convert.FromHexString(
            "00000036" + "0001000400000001FFFF" + "FFFFFFFF000927C0000000010010000000" + "00000001000174"
            + "00000001" + "00000000" + "0000000000000001" + "00100000");
        var queued = new byte[4 + (5 * MiB)];
        BinaryPrimitives.WriteInt32BigEndian(queued, 5 * MiB);
        for (var i = 0; i < 5; i++)
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(Host, _cluster.Brokers[0].Options.Kafka.Listen!.Port, Cancellation);
            var stream = new NetworkStream(socket, ownsSocket: true);
            _owned.Push(stream);
            await stream.WriteAsync((byte[])[.. poll, .. queued], Cancellation);
        }

        await UntilAsync(() => Task.FromResult(Buffered >= 25 * MiB));
        await same.SendAsync(RawFrames.Of(9, RawFrames.Produce("t", 0, BatchOf(3 * MiB))).AsMemory(0, 100));
        await same.ReceiveUntilClosedAsync();
        await other.ProduceAsync("t", 0, BatchOf(6 * MiB));
    }

    private static byte[] BatchOf(int bytes) =>
        RawFrames.Batch([.. Enumerable.Repeat(new string('x', MiB / 2), 2 * bytes / MiB)]);

    private async Task StartBrokerAsync()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "It needs 127.0.0.2, and sockets that buffer less than 7 MiB.");
        using var port = new ReservedPort();
        port.AllowListener();
        _cluster = await StartAsync(1, kafka: static services => new KafkaProtocol(services), configure: options =>
        {
            options.Kafka.Listen = new(Host, port.Number);
            options.Limits.BytesBufferedMax = BudgetBytes;
            options.Limits.FrameTimeout = options.Limits.WriteTimeout = TimeSpan.FromMinutes(10);
            options.Limits.FetchWaitMax = TimeSpan.FromMinutes(10);
        });
        _owned.Push(_cluster);
        await _cluster.Client.Admin.CreateTopicAsync("t");

        // A producer waits for the leader, and the raw client does not.
        await using var producer = _cluster.Client.CreateProducer();
        await producer.ProduceAsync(new Client.ProducerRecord("t", new byte[1]), Cancellation);
    }

    private async Task<RawClient> OpenAsync(IPAddress source)
    {
        var client = await RawClient.OpenFromAsync(source, _cluster.Brokers[0].ClientEndPoint, Cancellation);
        _owned.Push(client);
        return client;
    }
}
