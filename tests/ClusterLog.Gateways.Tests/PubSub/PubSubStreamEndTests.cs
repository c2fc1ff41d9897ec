using ClusterLog.Gateways.Tests.Clusters;
using Grpc.Core;

namespace ClusterLog.Gateways.Tests.PubSub;

public sealed class PubSubStreamEndTests(SecureCluster secure) : PubSubTest(secure)
{
    [Fact]
    public async Task StreamingPull_ClosedByTheClientDuringAResponse_FinishesItAndEndsWithOk()
    {
        // Larger than the client's HTTP/2 window, so the response is under way until the client reads it.
        var text = new string('x', 900_000);
        await SubscribeAsync();
        using var handler = new ResponseCapture(new SocketsHttpHandler
        {
            UseProxy = false,
            SslOptions = { RemoteCertificateValidationCallback = User.IsTrusted },
        });
        var authorization = $"Bearer {User.Name}:{User.Credentials.Password}";
        using var clients = new PubSubClients(Cluster, 3, new HttpClient(handler), authorization);
        using var stream = clients.Subscriber.StreamingPull(cancellationToken: Token);
        await stream.RequestStream.WriteAsync(new() { Subscription = Work, StreamAckDeadlineSeconds = 600 }, Token);
        await PublishAsync("first");
        Assert.True(await stream.ResponseStream.MoveNext(Token));
        await PublishAsync(text);

        // A read of no bytes returns when the response has begun, and consumes none of it.
        var body = await handler.Response!.Content.ReadAsStreamAsync(Token);
        _ = await body.ReadAsync(Memory<byte>.Empty, Token);
        await stream.RequestStream.CompleteAsync();

        var responses = await stream.ResponseStream.ReadAllAsync(Token).ToListAsync(Token);
        Assert.Equal([text], TextsOf(responses.SelectMany(static one => one.ReceivedMessages)));
        Assert.Equal(StatusCode.OK, stream.GetStatus().StatusCode);
    }

    private sealed class ResponseCapture(HttpMessageHandler inner) : DelegatingHandler(inner)
    {
        public HttpResponseMessage? Response { get; private set; }

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Response = await base.SendAsync(request, cancellationToken);
            return Response;
        }
    }
}
