using System.Buffers;
using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using ClusterLog.Links.Native;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;
using ClusterLog.Testing;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.Native;

/// <summary>The source is the test's own listener.</summary>
public sealed class SourceChannelTests : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ManualTimeProvider _time = new();
    private readonly SourceChannel _channel;

    public SourceChannelTests(TwoSites sites)
    {
        _listener.Start();
        var port = ((IPEndPoint)_listener.LocalEndpoint).Port;
        var link = new LinkDefinition("link", LinkProtocol.ClusterLog, [$"127.0.0.1:{port}"], ["*"]);
        var context = new SourceContext(link, new(), sites.Target.Services[1]);
        _channel = new(context, new(context), new("127.0.0.1", port)) { Time = _time };
    }

    [Fact]
    public async Task Call_OlderSource_SuggestsKafka()
    {
        var calling = CallAsync();
        await using var server = await AcceptAsync([]);
        var error = await Assert.ThrowsAsync<SourceException>(() => calling);
        Assert.Matches("runs ClusterLog 0.2.0.*--kafka", error.Message);
    }

    [Fact]
    public async Task Call_SlowResponse_FailsOnlyOnceNothingArrives()
    {
        var calling = CallAsync();
        await using var server = await AcceptAsync([new(ApiKey.FetchSource, 1, 1)]);
        await SkipFrameAsync(server);
        foreach (var next in (byte[])[100, 0, 0, 0, 1, 2])
        {
            var before = _channel.ReceivedBytes;
            await server.WriteAsync(new[] { next }, Cancelled);
            await UntilAsync(() => _channel.ReceivedBytes > before);
            _time.Advance(SourceDialer.SilenceMax / 2);
        }

        Assert.False(calling.IsCompleted);
        await UntilAsync(() =>
        {
            _time.Advance(SourceDialer.SilenceMax);
            return calling.IsCompleted;
        });
        var error = await Assert.ThrowsAsync<SourceException>(() => calling);
        Assert.Contains("has sent nothing for 15", error.Message, StringComparison.Ordinal);
    }

    public async ValueTask DisposeAsync()
    {
        await _channel.DisposeAsync();
        _listener.Dispose();
    }

    private static async Task SkipFrameAsync(Stream stream)
    {
        var prefix = new byte[sizeof(int)];
        await stream.ReadExactlyAsync(prefix, Cancelled);
        await stream.ReadExactlyAsync(new byte[BinaryPrimitives.ReadInt32LittleEndian(prefix)], Cancelled);
    }

    private Task<FetchSourceResponse> CallAsync() =>
        _channel.CallAsync<FetchSourceRequest, FetchSourceResponse>(new(0, 1, []), TimeSpan.Zero, Cancelled);

    private async Task<Stream> AcceptAsync(ApiVersionRange[] apis)
    {
        var stream = new NetworkStream(await _listener.AcceptSocketAsync(Cancelled), ownsSocket: true);
        await SkipFrameAsync(stream);
        using var scratch = new FrameBuffer();
        var frame = new ArrayBufferWriter<byte>();
        ResponseFrame.Write(frame, scratch, 1, new HandshakeResponse(1, "old", "0.2.0", 1 << 20, 1 << 20, apis));
        await stream.WriteAsync(frame.WrittenMemory, Cancelled);
        return stream;
    }
}
