using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.PubSub.Wire;
using Google.Api.Gax.Grpc;
using Grpc.Core;

namespace ClusterLog.Gateways.Tests.PubSub;

public sealed class PubSubErrorTests(SecureCluster secure) : PubSubTest(secure)
{
    [Theory]
    [InlineData("plain")]
    [InlineData("ends.")]
    [InlineData("odd~name")]
    public async Task Denial_NamesTheResourceAsTheCallerDid(string id)
    {
        var publish = Clients.PublishAsync($"projects/forbidden/topics/{id}", PubSubClients.Message("x"));

        var error = await AssertFailsAsync(StatusCode.PermissionDenied, publish);

        Assert.Contains($"needs Write on topic '{id}'", error.Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Failure_InOrBeforeAMethod_RepeatsItsStatusInTheDetails()
    {
        using var stranger = new PubSubClients(Cluster, 3, User.CreateHttpClient(), "Unknown scheme");
        Google.Cloud.PubSub.V1.ReceivedMessage message = new() { AckId = "junk" };

        RpcException[] errors =
        [
            await AssertFailsAsync(StatusCode.NotFound, Clients.AckAsync(Work, message)),
            await AssertFailsAsync(StatusCode.Unauthenticated, stranger.AckAsync(Work, message)),
        ];

        Assert.All(errors, static error => Assert.Equal(
            new() { Code = (int)error.StatusCode, Message = error.Status.Detail }, error.GetRpcStatus()));
    }

    [Theory]
    [InlineData(60, false, true)]
    [InlineData(70, false, false)]
    [InlineData(1_000, true, true)]
    public void FailedAckIds_AreListed_UnlessAPlaintextChannelWouldRefuseThem(int count, bool isTls, bool areListed)
    {
        var settlement = new ClusterLog.PubSub.Delivery.Settlement();
        settlement.Invalid.AddRange(Enumerable.Range(0, count).Select(static i => $"{new AckId(1, 1, 0, i, 1, 0)}"));
        var error = Assert.Throws<RpcException>(settlement.ThrowIfFailed);

        var sent = StatusDetails.Attach(error.Status, error.Trailers, isTls);

        Assert.Equal((int)StatusCode.InvalidArgument, sent.GetRpcStatus().Code);
        Assert.Equal(areListed ? count : null, sent.GetErrorInfo()?.Metadata.Count);
    }

    [Fact]
    public async Task FailedAckIds_LargerThanAFrame_ArriveOverTls()
    {
        await SubscribeAsync(new() { EnableExactlyOnceDelivery = true });
        var ids = Enumerable.Range(0, 400).Select(static i => $"{new AckId(1, 1, 0, i, 1, 0)}");

        var call = Subscriber.AcknowledgeAsync(new() { Subscription = Work, AckIds = { ids } }, Call);

        Assert.Equal(400, (await AssertFailsAsync(StatusCode.InvalidArgument, call)).GetErrorInfo().Metadata.Count);
    }

    [Fact]
    public async Task Refusal_BeforeAMethodRuns_DoesNotEscapePunctuation()
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"{Clients.Address}/unknown/Method")
        {
            Version = new(2, 0),
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };

        using var response = await Clients.Http.SendAsync(request, Token);

        var message = Assert.Single(response.Headers.GetValues("grpc-message"));
        Assert.EndsWith("IAM, and the schema registry in place of Pub/Sub schemas.", message, StringComparison.Ordinal);
    }
}
