using System.Net.Sockets;
using System.Text;
using ClusterLog.Gateways.Tests.Redis;
using static ClusterLog.Gateways.Tests.Clusters.GatewayCluster;

namespace ClusterLog.Gateways.Tests.Bounds;

/// <summary>Single Redis commands whose entries do not fit into the server's heap together.</summary>
[Trait("Category", "Sweep")]
public sealed class LargeStreamReadTests(SmallHeapServer server) : IClassFixture<SmallHeapServer>
{
    private const int Entries = 36;

    private readonly string _value = new('x', 16 << 20);

    [Fact]
    public async Task Reads_OfManyStreams_ReturnEveryEntry()
    {
        List<string> keys = [.. Enumerable.Range(0, Entries).Select(static i => $"s{i}")];
        List<string> ids = [];
        foreach (var key in keys)
        {
            ids.Add(await CallAsync("XADD", key, "*", "f", _value));
            await CallAsync("XGROUP", "CREATE", key, "g", "0");
            await CallAsync("XGROUP", "CREATE", key, "once", "0");
        }

        await ReadAsync("XREAD", "0");
        await ReadAsync("XREADGROUP GROUP g c", ">");
        await ReadAsync("XREADGROUP GROUP g c", "0");
        await ReadAsync("XREADGROUP GROUP once c NOACK", ">");
        foreach (var key in keys)
        {
            Assert.Equal("[]", await CallAsync("XPENDING", key, "once", "-", "+", "1"));
        }

        Task ReadAsync(string command, string id) => ExpectAsync(
            $"{command} STREAMS {string.Join(' ', keys)} {string.Join(' ', Enumerable.Repeat(id, Entries))}",
            i => $"*2\r\n${keys[i].Length}\r\n{keys[i]}\r\n*1\r\n{EntryStart(ids[i])}");
    }

    [Fact]
    public async Task Claim_OfManyEntries_ReturnsThemInTheGivenOrder()
    {
        List<string> ids = [];
        await CallAsync("XGROUP", "CREATE", "claimed", "g", "0", "MKSTREAM");
        for (var i = 0; i < Entries; i++)
        {
            ids.Insert(0, await CallAsync("XADD", "claimed", "*", "f", _value));
        }

        await ExpectAsync($"XCLAIM claimed g c 0 {string.Join(' ', ids)} FORCE", i => EntryStart(ids[i]));
    }

    private string EntryStart(string id) => $"*2\r\n${id.Length}\r\n{id}\r\n*2\r\n$1\r\nf\r\n${_value.Length}\r\n";

    /// <summary>Each element of the reply must be its start, followed by the value.</summary>
    private async Task ExpectAsync(string command, Func<int, string> startOf)
    {
        using var socket = new TcpClient();
        await socket.ConnectAsync(server["Redis.Listen"], Cancellation);
        await socket.Client.SendAsync(Encoding.ASCII.GetBytes(command + "\r\n"), Cancellation);
        using var reader = new StreamReader(socket.GetStream(), bufferSize: 1 << 20);
        var first = await reader.ReadLineAsync(Cancellation);
        Assert.True(first == $"*{Entries}", $"{first}\n{server.Log}");
        var buffer = new char[_value.Length];
        foreach (var expected in Enumerable.Range(0, Entries).SelectMany(i => new[] { startOf(i), _value, "\r\n" }))
        {
            var count = await reader.ReadBlockAsync(buffer.AsMemory(0, expected.Length), Cancellation);
            Assert.True(buffer.AsSpan(0, count).SequenceEqual(expected), $"Wrong reply to {command}");
        }
    }

    private async Task<string> CallAsync(params string[] words)
    {
        using var socket = new TcpClient();
        await socket.ConnectAsync(server["Redis.Listen"], Cancellation);
        using var redis = new RespClient(socket.GetStream());
        var reply = await redis.CallAsync(words);
        Assert.False(reply.StartsWith('-'), reply);
        return reply;
    }
}
