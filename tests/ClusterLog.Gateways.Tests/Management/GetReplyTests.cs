using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using ClusterLog.Amqp.Management;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol.Tracking;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Gateways.Tests.Management;

/// <summary>A <c>get</c> whose reply exceeds the sockets' buffers, on a queue that drops what fails once.</summary>
public sealed class GetReplyTests : IAsyncLifetime
{
    private const int Messages = 3;

    // Each byte takes six in the reply.
    private static readonly string Payload = new('\u0001', 800_000);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private GatewayCluster _cluster = null!;

    private static CancellationToken Token => GatewayCluster.Cancellation;

    private ManagementOptions Options => _cluster.Services[0].GetRequiredService<ManagementOptions>();

    public async ValueTask InitializeAsync()
    {
        _cluster = await GatewayCluster.StartAsync(1);
        await CallAsync("PUT", "queues/%2F/q", """{"arguments":{"x-queue-type":"quorum","x-delivery-limit":0}}""");
        var payload = Convert.ToBase64String(Encoding.ASCII.GetBytes(Payload));
        for (var i = 0; i < Messages; i++)
        {
            await CallAsync(
                "POST",
                "exchanges/%2F/amq.default/publish",
                $$"""{"routing_key":"q","payload":"{{payload}}","payload_encoding":"base64"}""");
        }
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Get_SlowReader_RemovesTheMessagesOnceItHasThem()
    {
        using (var reader = await BeginGetAsync("ack_requeue_false"))
        {
            await UntilQueueHasAsync(ready: 0, unacknowledged: Messages);

            // It disconnects as soon as it has the last byte.
            var body = new char[await ReadContentLengthAsync(reader)];
            await reader.ReadBlockAsync(body, Token);
            AssertAllMessages(new string(body));
        }

        await UntilQueueHasAsync(ready: 0, unacknowledged: 0);
    }

    [Theory]
    [InlineData("ack_requeue_false")]
    [InlineData("reject_requeue_false")]
    public async Task Get_ReaderDisconnects_ReturnsTheMessages(string mode)
    {
        using (var reader = await BeginGetAsync(mode))
        {
            await ReadContentLengthAsync(reader);
        }

        await UntilQueueHasAsync(ready: Messages, unacknowledged: 0);
        AssertAllMessages(await CallAsync("POST", "queues/%2F/q/get", BodyOf(mode)));
    }

    [Fact]
    public async Task Get_ReaderPausesTooLong_ReturnsTheMessagesAndTheMemory()
    {
        var ordinaryTimeout = Options.WriteTimeout;
        Options.WriteTimeout = TimeSpan.FromSeconds(1);
        using var reader = await BeginGetAsync("ack_requeue_false");
        Options.WriteTimeout = ordinaryTimeout;

        await UntilQueueHasAsync(ready: Messages, unacknowledged: 0);

        var memory = _cluster.Services[0].GetRequiredService<ManagementEndpoint>().Memory;
        await GatewayCluster.UntilAsync(() =>
        {
            using var all = memory.TryReserve(CallerNetwork.Of(IPAddress.Loopback), Options.BufferedBytesMax - 100_000);
            return Task.FromResult(all is not null);
        });
        AssertAllMessages(await CallAsync("POST", "queues/%2F/q/get", BodyOf("ack_requeue_false")));
    }

    private static string BodyOf(string mode) => $$"""{"count":{{Messages}},"ackmode":"{{mode}}","encoding":"auto"}""";

    private static void AssertAllMessages(string reply)
    {
        var messages = JsonNode.Parse(reply)!.AsArray();
        Assert.Equal(Messages, messages.Count);
        Assert.All(messages, static message =>
            Assert.Equal((Payload, false), ((string?)message!["payload"], (bool)message["redelivered"]!)));
    }

    private static async Task<int> ReadContentLengthAsync(StreamReader reader)
    {
        const string Header = "Content-Length: ";
        var length = 0;
        while (await reader.ReadLineAsync(Token) is { Length: > 0 } line)
        {
            if (line.StartsWith(Header, StringComparison.Ordinal))
            {
                length = int.Parse(line[Header.Length..], provider: null);
            }
        }

        return length;
    }

    /// <summary>Sends the request, and reads only the status line.</summary>
    private async Task<StreamReader> BeginGetAsync(string mode)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.ReceiveBufferSize = 64 << 10;
        await socket.ConnectAsync(IPAddress.Loopback, new Uri(_cluster.ManagementUrl(1)).Port, Token);
        var body = BodyOf(mode);
        var request = "POST /api/queues/%2F/q/get HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json\r\n"
            + $"Content-Length: {body.Length}\r\n\r\n{body}";
        await socket.SendAsync(Encoding.ASCII.GetBytes(request), Token);
        var reader = new StreamReader(new NetworkStream(socket, ownsSocket: true), Encoding.ASCII);
        Assert.Equal("HTTP/1.1 200 OK", await reader.ReadLineAsync(Token));
        return reader;
    }

    private Task UntilQueueHasAsync(int ready, int unacknowledged) => GatewayCluster.UntilAsync(async () =>
    {
        var queue = JsonNode.Parse(await CallAsync("GET", "queues/%2F/q", body: ""))!;
        return (int?)queue["messages_ready"] == ready && (int?)queue["messages_unacknowledged"] == unacknowledged;
    });

    private async Task<string> CallAsync(string method, string path, string body)
    {
        using var request = new HttpRequestMessage(new(method), $"{_cluster.ManagementUrl(1)}/api/{path}");
        request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        using var response = await _http.SendAsync(request, Token);
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(Token);
    }
}
