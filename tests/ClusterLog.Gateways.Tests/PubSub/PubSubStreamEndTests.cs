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
        using var stream = Subscriber.StreamingPull(cancellationToken: Token);
        await stream.RequestStream.WriteAsync(new() { Subscription = Work, StreamAckDeadlineSeconds = 600 }, Token);
        await PublishAsync("first");
        Assert.True(await stream.ResponseStream.MoveNext(Token));
        await PublishAsync(text);
        await GatewayCluster.UntilAsync(async () =>
            (await Admin.Queues.CountAsync(Stored("work"), Token)).InFlight == 2);

        await stream.RequestStream.CompleteAsync();

        // The leased message may not have been sent yet.
        var responses = await stream.ResponseStream.ReadAllAsync(Token).ToListAsync(Token);
        Assert.All(TextsOf(responses.SelectMany(static one => one.ReceivedMessages)), one => Assert.Equal(text, one));
        Assert.Equal(StatusCode.OK, stream.GetStatus().StatusCode);
    }
}
