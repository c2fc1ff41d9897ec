using System.Net;
using System.Net.Http.Json;
using System.Net.ServerSentEvents;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Redis;
using static ClusterLog.Gateways.Tests.Clusters.GatewayCluster;

namespace ClusterLog.Gateways.Tests.Bounds;

/// <summary>Readers that stop reading, whose records together are larger than the server's heap.</summary>
[Trait("Category", "Sweep")]
public sealed class PausedReaderTests(SmallHeapServer server) : IClassFixture<SmallHeapServer>
{
    private const int Readers = 36;

    // JSON has to escape it, which is where a copy of the whole text hurts most.
    private readonly string _value = string.Concat(Enumerable.Repeat("abcdefghijklm\"\\\n", 1 << 20));

    [Fact]
    public async Task SearchesAndTails_OfALargeRecord_LetOthersReadAndContinueLater()
    {
        var topic = await CreateTopicAsync("streamed", _value, "last");
        string[] routes = ["search", "tail?from=earliest", "search?format=csv"];
        var paused = await Task.WhenAll(
            Enumerable.Range(0, Readers).Select(i => OpenAsync($"{topic}/{routes[i % 3]}")));

        await server.SweepAsync(("whole", async () => Judge(await SearchAsync(await OpenAsync($"{topic}/search")))));

        Assert.Equal("whole", Judge(await SearchAsync(paused[0])));
        var events = SseParser.Create(await paused[1].Content.ReadAsStreamAsync(Cancellation));
        var data = events.EnumerateAsync(Cancellation).Select(static item => ValueOf(item.Data));
        Assert.Equal("whole", Judge(await data.Take(2).ToListAsync(Cancellation)));
        var csv = await paused[2].Content.ReadAsStringAsync(Cancellation);
        Assert.True(csv.Contains($",\"{_value.Replace("\"", "\"\"")}\",", StringComparison.Ordinal));
        Assert.EndsWith(",\"last\",\"\"\r\n", csv[^100..], StringComparison.Ordinal);
        Array.ForEach(paused, static response => response.Dispose());
        await server.SweepAsync();
    }

    [Fact]
    public async Task Receive_WhileAPausedFetchHoldsTheMemory_WaitsAndCountsOneDelivery()
    {
        var topic = await CreateTopicAsync("leased", _value);
        await server.Client.Admin.CreateSubscriptionAsync("leased", "leased", cancellationToken: Cancellation);

        // A pooled connection that has carried large responses may have a receive buffer that holds all of this one.
        using var reader = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var paused = await reader.GetAsync(
            UrlOf($"{topic}/records"), HttpCompletionOption.ResponseHeadersRead, Cancellation);
        paused.EnsureSuccessStatusCode();

        HttpResponseMessage response;
        do
        {
            response = await server.Http.PostAsJsonAsync(UrlOf("subscriptions/leased/receive"), new { }, Cancellation);
        }
        while (response.StatusCode == HttpStatusCode.TooManyRequests);

        var delivery = (await response.Content.ReadFromJsonAsync<JsonElement>(Cancellation)).GetProperty("items")[0];
        Assert.Equal(1, delivery.GetProperty("deliveries").GetInt32());
        Assert.True(delivery.GetProperty("record").GetProperty("value").ValueEquals(_value));
        await Assert.ThrowsAsync<HttpRequestException>(() => paused.Content.ReadAsStringAsync(Cancellation));
    }

    [Fact]
    public async Task BlockedRedisReads_OfALargeEntry_StayWithinTheHeap()
    {
        List<TcpClient> paused = [];
        for (var i = 0; i < Readers; i++)
        {
            paused.Add(new());
            await paused[i].ConnectAsync(server["Redis.Listen"], Cancellation);
            await paused[i].Client.SendAsync("XREAD BLOCK 0 STREAMS s 0\r\n"u8.ToArray(), Cancellation);
        }

        using var socket = new TcpClient();
        await socket.ConnectAsync(server["Redis.Listen"], Cancellation);
        using var redis = new RespClient(socket.GetStream());
        Assert.DoesNotContain("OOM", await redis.CallAsync("XADD", "s", "*", "f", _value), StringComparison.Ordinal);

        // Each gets the start of its reply or a refusal. Running out of memory would close its connection.
        foreach (var reader in paused)
        {
            var start = new byte[2];
            await reader.GetStream().ReadExactlyAsync(start, Cancellation);
            Assert.Matches(@"\*1|-O", Encoding.ASCII.GetString(start));
            reader.Dispose();
        }

        await server.SweepAsync();
    }

    private static string? ValueOf(string json) => JsonElement.Parse(json).GetProperty("value").GetString();

    private static async Task<List<string?>> SearchAsync(HttpResponseMessage response)
    {
        var lines = await response.Content.ReadAsStringAsync(Cancellation);
        return [.. lines.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(ValueOf)];
    }

    private string Judge(List<string?> values) => values.SequenceEqual([_value, "last"]) ? "whole" : "damaged";

    private string UrlOf(string path) => $"http://{server["HttpListen"]}/api/v1/{path}";

    private async Task<HttpResponseMessage> OpenAsync(string path)
    {
        var response = await server.Http.GetAsync(UrlOf(path), HttpCompletionOption.ResponseHeadersRead, Cancellation);
        return response.EnsureSuccessStatusCode();
    }

    /// <summary>Returns its path in the API.</summary>
    private async Task<string> CreateTopicAsync(string name, params string[] values)
    {
        var body = new { name, config = new Dictionary<string, string> { ["max.record.bytes"] = "17MiB" } };
        (await server.Http.PostAsJsonAsync(UrlOf("topics"), body, Cancellation)).EnsureSuccessStatusCode();
        await using var producer = server.Client.CreateProducer();
        foreach (var value in values)
        {
            await producer.ProduceAsync(new ProducerRecord(name, Encoding.UTF8.GetBytes(value)), Cancellation);
        }

        return $"topics/{name}";
    }
}
