using System.Net;
using ClusterLog.PubSub.Wire;
using static ClusterLog.Gateways.Tests.Clusters.GatewayCluster;

namespace ClusterLog.Gateways.Tests.Bounds;

public sealed class UnfinishedStreamTests
{
    private static readonly int StreamsThatFit = PubSubLimits.RequestMemory.Bytes / 4 / PubSubLimits.RequestBytesMax;
    private const string ResourceExhausted = "8";

    [Fact(Timeout = 120_000)]
    public async Task StreamingPull_UnfinishedRequestsBeyondTheBudget_AreRefusedUntilTheyEnd()
    {
        await using var cluster = await StartAsync(1);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        http.BaseAddress = new($"http://{cluster.Brokers[0].Options.PubSub.Listen}");
        http.DefaultRequestVersion = HttpVersion.Version20;
        http.DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact;

        // A truncated request gets INTERNAL, once the cluster has reached the gateway's feature level.
        await UntilAsync(async () => await PullAsync(http, Task.CompletedTask) == "13");
        var end = new TaskCompletionSource();
        var calls = Enumerable.Range(0, StreamsThatFit + 1).Select(_ => PullAsync(http, end.Task)).ToList();

        Assert.Equal(ResourceExhausted, await await Task.WhenAny(calls));
        end.SetResult();
        await Task.WhenAll(calls);
        await UntilAsync(async () => await PullAsync(http, Task.CompletedTask) != ResourceExhausted);
    }

    private static async Task<string> PullAsync(HttpClient http, Task end)
    {
        using var content = new UnfinishedRequest(end);
        content.Headers.ContentType = new("application/grpc");
        using var response = await http.PostAsync("/google.pubsub.v1.Subscriber/StreamingPull", content, Cancellation);
        return response.Headers.GetValues("grpc-status").Single();
    }

    /// <summary>Announces 1 MiB, and sends five bytes less.</summary>
    private sealed class UnfinishedRequest(Task end) : HttpContent
    {
        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            var bytes = new byte[1 << 20];
            bytes[2] = 0x10;
            await stream.WriteAsync(bytes);
            await stream.FlushAsync();
            await end;
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}
