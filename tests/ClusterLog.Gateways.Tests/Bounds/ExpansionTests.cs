using System.IO.Compression;
using System.Net;
using System.Text;
using ClusterLog.Amqp.Model;
using ClusterLog.PubSub.Wire;
using static ClusterLog.Gateways.Tests.Clusters.GatewayCluster;

namespace ClusterLog.Gateways.Tests.Bounds;

/// <summary>
/// Requests of the smallest elements, at the limits on their size, counts and nesting. Bytes are written as Latin-1.
/// </summary>
[Trait("Category", "Sweep")]
public sealed partial class ExpansionTests(SmallHeapServer server) : IClassFixture<SmallHeapServer>
{
    private const int MiB = 1 << 20;
    private const string Form = "application/x-www-form-urlencoded";

    [Fact]
    public Task HttpApiAndConsole_SmallestElements_AreAnswered()
    {
        return server.SweepAsync(
            ("JSON tokens", () => Produce(List("{}", 4 * MiB))),
            ("400 ", () => Produce(List("{}", 740_000))),
            ("413 ", () => Produce($$"""[{"value":{{List("0", 4 * MiB)}}}]""")),
            ("413 ", () => Produce($$"""[{"value":{{List(Nest(60), 4 * MiB)}}}]""")),
            ("400 ", () => Produce($$"""[{"value":{{Nest(MiB)}}}]""")),
            ("400 ", () => PostAsync("HttpListen", "login", Fill("a&", 64 << 10), Form)),
            ("400 ", () => PostAsync("HttpListen", "topics", Fill("a&", 4 * MiB), Form)));

        Task<string> Produce(string records) =>
            PostAsync("HttpListen", "api/v1/topics/t/records", $$"""{"records":{{records}}}""");
    }

    [Fact]
    public Task Registry_SmallestElements_AreAnswered()
    {
        return server.SweepAsync(
            ("JSON tokens", () => Register("references", List("{}", 5 * MiB))),
            ("JSON tokens", () => Register("unknown", List(Nest(62), 5 * MiB))),
            ("422 ", () => Register("metadata", $$"""{"a":{{List("0", 199_000)}}}""")),
            ("400 ", () => Register("unknown", Nest(2 * MiB))));

        Task<string> Register(string field, string value) => PostAsync(
            "SchemaRegistry.Listen", "subjects/s/versions", $$"""{"schema":"\"int\"","{{field}}":{{value}}}""");
    }

    [Fact]
    public Task Management_SmallestElements_AreAnswered()
    {
        return server.SweepAsync(
            ("JSON tokens", () => Publish(List("0", 24 * MiB))),
            ("JSON tokens", () => Publish(List(Nest(28), 24 * MiB))),
            ("400 ", () => Publish(List(Nest(28), 149_000))),
            ("tokens", () => Import(List("{}", 16 * MiB))),
            ("problems and warnings", () => Import(List("0", 2_390_000))));

        Task<string> Publish(string header) => PostAsync(
            "Amqp.Management.Listen",
            "api/exchanges/%2F/amq.fanout/publish",
            $$"""{"properties":{"headers":{"a":{{header}} } },"""
            + """ "routing_key":"","payload":"","payload_encoding":"string"}""");

        Task<string> Import(string queues) =>
            PostAsync("Amqp.Management.Listen", "api/definitions", $$"""{"queues":{{queues}}}""");
    }

    [Fact]
    public Task Aws_SmallestElements_AreAnswered()
    {
        const string Put = "Kinesis_20131202.PutRecords";
        const string Cbor = "application/x-amz-cbor-1.1";
        return server.SweepAsync(
            ("tokens", () => Json("AmazonSQS.SendMessageBatch", List("{}", 7 * MiB))),
            ("400 ", () => Json(
                "AmazonSQS.CreateQueue",
                $$"""{"QueueName":"q","Attributes":{"Policy":"{\"Statement\":{{List("0", 7 * MiB)}} }"} }""")),
            ("tokens", () => Json(Put, List(Nest(63), 20 * MiB))),
            ("tokens", () => PostAsync("Aws.Listen", "", $"\u009f{Fill("\u00a0", 20 * MiB)}\u00ff", Cbor, Put)),
            ("tokens", () => PostAsync("Aws.Listen", "", Fill("\u0081", 20 * MiB), Cbor, Put)),
            ("more than 1024", () => Query(string.Join('&', Enumerable.Range(0, MiB)))),
            ("shorter than", () => Query(Fill("a.", 7 * MiB))),
            ("shorter than", () => Query("Message=" + Fill("\u0001", 7 * MiB))),
            ("400 ", () => Query("Message=" + Fill("\u0001", 2 * MiB))));

        Task<string> Json(string target, string body) =>
            PostAsync("Aws.Listen", "", body, "application/x-amz-json-1.1", target);

        Task<string> Query(string fields) => PostAsync("Aws.Listen", "", "Action=Publish&" + fields, Form);
    }

    [Fact]
    public Task PubSub_SmallestElements_AreAnswered()
    {
        const int BytesMax = PubSubLimits.PublishBytesMax;
        return server.SweepAsync(
            ("too many fields", () => Call("Publisher/Publish", Fill("\u0012\0", BytesMax))),
            ("too many fields", () => Call("Publisher/Publish", Fill("\u0012\u0002\u0012\0", BytesMax))),
            ("not valid", () => Call("Publisher/Publish", Fill("{", BytesMax))),
            ("exceeds the limit", () => Call("Publisher/Publish", Fill("\u0012\0", 2 * BytesMax))),
            ("grpc-status: 3", () => Call("Subscriber/Acknowledge", Fill("\u0012\0", PubSubLimits.RequestBytesMax))));

        async Task<string> Call(string method, string message)
        {
            var url = $"http://{server["PubSub.Listen"]}/google.pubsub.v1.{method}";
            using var request = new HttpRequestMessage(HttpMethod.Post, url);
            request.Version = HttpVersion.Version20;
            request.VersionPolicy = HttpVersionPolicy.RequestVersionExact;
            request.Headers.Add("grpc-encoding", "gzip");
            request.Content = new ReadOnlyMemoryContent(new FrameWriter().Octet(1).LongBytes(Gzip(message)).Written);
            request.Content.Headers.ContentType = new("application/grpc");
            using var response = await server.Http.SendAsync(request, Cancellation);
            return $"{response.TrailingHeaders}{response.Headers}".ToLowerInvariant();
        }
    }

    private static string Repeat(string item, int count) => string.Create(item.Length * count, item, (text, first) =>
    {
        first.CopyTo(text);
        for (var filled = first.Length; filled < text.Length; filled *= 2)
        {
            text[..Math.Min(filled, text.Length - filled)].CopyTo(text[filled..]);
        }
    });

    /// <summary>Leaves a little room for the rest of the request.</summary>
    private static string Fill(string item, int bytes) => Repeat(item, (bytes - 256) / item.Length);

    private static string List(string item, int bytes) => $"[{Fill(item + ",", bytes)}{item}]";

    private static string Nest(int depth) => new string('[', depth) + new string(']', depth);

    private static byte[] Gzip(string bytes)
    {
        var output = new MemoryStream();
        using (var gzip = new GZipStream(output, CompressionLevel.Fastest))
        {
            gzip.Write(Encoding.Latin1.GetBytes(bytes));
        }

        return output.ToArray();
    }

    private async Task<string> PostAsync(
        string listener, string path, string body, string type = "application/json", string? target = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"http://{server[listener]}/{path}");
        request.Content = new ByteArrayContent(Encoding.Latin1.GetBytes(body));
        request.Content.Headers.ContentType = new(type);
        if (target is not null)
        {
            request.Headers.Add("X-Amz-Target", target);
        }

        using var response = await server.Http.SendAsync(request, Cancellation);
        return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync(Cancellation)}";
    }
}
