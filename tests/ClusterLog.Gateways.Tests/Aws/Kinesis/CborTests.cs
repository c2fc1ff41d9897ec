using System.Buffers.Binary;
using System.Formats.Cbor;
using System.Net;
using System.Text.Json;
using ClusterLog.Aws.Wire;
using ClusterLog.Gateways.Tests.Aws.Clusters;
using static ClusterLog.Gateways.Tests.Aws.Clusters.AwsCluster;

namespace ClusterLog.Gateways.Tests.Aws.Kinesis;

/// <summary>Sends what the Java SDK does: maps of indefinite length, and tagged milliseconds, over HTTP/2.</summary>
public sealed class CborTests(AwsCluster cluster)
{
    private const string ContentType = "application/x-amz-cbor-1.1";

    [Fact]
    public async Task Requests_UseBytesAndMilliseconds_AlsoInEventsAndErrors()
    {
        var stream = await TestStream.CreateAsync(cluster.Kinesis[0], "k-cbor");
        var consumer = await stream.RegisterAsync("c");
        using var http = new HttpClient { BaseAddress = new(cluster.Brokers.AwsUrl()) };
        (string, object) name = ("StreamName", stream.Name), shard = ("ShardId", TestStream.FirstShard);

        await CallAsync(http, "PutRecord", name, ("PartitionKey", "é"), ("Data", new byte[] { 0, 255 }));
        var record = Assert.Single(await ReadFromAsync(1_700_000_000_123));
        var error = await CallAsync(http, "DescribeStream", ("StreamName", "k-cbor-missing"));
        (string, object)[] from = [("Type", "TRIM_HORIZON")];
        using var events = await SendAsync(
            http, "SubscribeToShard", [("ConsumerARN", consumer), shard, ("StartingPosition", from)]);

        var arrival = record.GetProperty("ApproximateArrivalTimestamp").GetInt64();
        Assert.Single(await ReadFromAsync(arrival));
        Assert.Empty(await ReadFromAsync(arrival + 1));
        Assert.Equal([0, 255], record.GetProperty("Data").GetBytesFromBase64());
        Assert.Equal("ResourceNotFoundException", error.GetProperty("__type").GetString());
        var body = await events.Content.ReadAsStreamAsync(Token);
        Assert.Equal("{}", (await ReadEventAsync(body)).GetRawText());
        Assert.Equal(record.GetRawText(), (await ReadEventAsync(body)).GetProperty("Records")[0].GetRawText());

        async Task<List<JsonElement>> ReadFromAsync(long milliseconds)
        {
            var time = DateTimeOffset.FromUnixTimeMilliseconds(milliseconds);
            var found = await CallAsync(
                http, "GetShardIterator", name, shard, ("ShardIteratorType", "AT_TIMESTAMP"), ("Timestamp", time));
            var page = await CallAsync(http, "GetRecords", ("ShardIterator", $"{found.GetProperty("ShardIterator")}"));
            return [.. page.GetProperty("Records").EnumerateArray()];
        }
    }

    [Theory]
    [InlineData("BF61615F4101420203FFFF", """{"a":"AQID"}""")]
    [InlineData("A17F61616162FF9F01F5F620FF", """{"ab":[1,true,null,-1]}""")]
    [InlineData("A16174C1FB41D954FC40000000", """{"t":1700000000.0}""")]
    [InlineData("A1616101" + "00", null)]
    [InlineData("A10101", null)]
    [InlineData("A1616161FF", null)]
    [InlineData("A16161F97E00", null)]
    [InlineData("A161615B7FFFFFFFFFFFFFFF", null)]
    [InlineData("A161619A7FFFFFFF", null)]
    public void Parse_ConvertsOrRefuses(string hex, string? json) =>
        Assert.Equal(json, CborInput.Parse(Convert.FromHexString(hex), 100)?.GetRawText());

    [Theory]
    [InlineData("", 0x81)]
    [InlineData("", 0x9F)]
    [InlineData("", 0xC1)]
    [InlineData("9F", 0x00)]
    [InlineData("5F", 0x40)]
    [InlineData("7F", 0x60)]
    public void Parse_EndlessNestingItemsOrChunks_IsRefusedInBoundedMemory(string start, byte repeated)
    {
        byte[] body = [.. Convert.FromHexString(start), .. Enumerable.Repeat(repeated, 200_000), 0xFF];
        var before = GC.GetAllocatedBytesForCurrentThread();

        Assert.Null(CborInput.Parse(body, 1000));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 2 * body.Length);
    }

    private static async Task<JsonElement> ReadEventAsync(Stream body)
    {
        var prelude = new byte[12];
        await body.ReadExactlyAsync(prelude, Token);
        var rest = new byte[BinaryPrimitives.ReadInt32BigEndian(prelude) - prelude.Length];
        await body.ReadExactlyAsync(rest, Token);
        return CborInput.Parse(rest.AsMemory(BinaryPrimitives.ReadInt32BigEndian(prelude.AsSpan(4))..^4), 1000)!.Value;
    }

    private static async Task<JsonElement> CallAsync(HttpClient http, string action, params (string, object)[] members)
    {
        using var response = await SendAsync(http, action, members);
        Assert.Equal(ContentType, response.Content.Headers.ContentType!.MediaType);
        return CborInput.Parse(await response.Content.ReadAsByteArrayAsync(Token), 1000)!.Value;
    }

    private static async Task<HttpResponseMessage> SendAsync(HttpClient http, string action, (string, object)[] members)
    {
        var writer = new CborWriter(CborConformanceMode.Lax);
        Write(writer, members);
        using var request = new HttpRequestMessage(HttpMethod.Post, "/")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Headers = { { "X-Amz-Target", "Kinesis_20131202." + action } },
            Content = new ByteArrayContent(writer.Encode()) { Headers = { ContentType = new(ContentType) } },
        };
        return await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Token);
    }

    private static void Write(CborWriter writer, object value)
    {
        switch (value)
        {
            case string text:
                writer.WriteTextString(text);
                break;
            case byte[] bytes:
                writer.WriteByteString(bytes);
                break;
            case DateTimeOffset time:
                writer.WriteTag(CborTag.UnixTimeSeconds);
                writer.WriteInt64(time.ToUnixTimeMilliseconds());
                break;
            default:
                writer.WriteStartMap(null);
                foreach (var (name, member) in ((string, object)[])value)
                {
                    writer.WriteTextString(name);
                    Write(writer, member);
                }

                writer.WriteEndMap();
                break;
        }
    }
}
