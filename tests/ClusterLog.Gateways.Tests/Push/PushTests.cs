using System.Globalization;
using System.Text;
using ClusterLog.Client;
using ClusterLog.Gateways.Push;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Security;
using static ClusterLog.Gateways.Tests.Clusters.GatewayCluster;

namespace ClusterLog.Gateways.Tests.Push;

public sealed class PushTests(SecureCluster secure) : IAsyncLifetime
{
    private PushEndpoint _endpoint = null!;

    private PushOptions Options => new(_endpoint.Url) { ForwardHeaders = ["x-a*"] };

    public async ValueTask InitializeAsync() => _endpoint = await PushEndpoint.StartAsync();

    public ValueTask DisposeAsync() => _endpoint.DisposeAsync();

    [Fact]
    public void Sign_StandardWebhooksExample_Matches() => Assert.Equal(
        "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=",
        PushRequest.Sign(Convert.FromBase64String("MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"), "msg_p5jXN8AQM9LWM0D4loKWxJek", 1614265330, """{"test": 2432232314}"""u8));

    [Theory]
    [InlineData(false, "-3-7")]
    [InlineData(true, "-3-7-5")]
    public void IdOf_AfterARecovery_AddsTheTimestamp(bool wasRecovered, string suffix)
    {
        var (id, time) = (Guid.NewGuid(), DateTimeOffset.FromUnixTimeMilliseconds(5));
        var record = new ConsumedRecord(new("t", 3), new(7), time, null, null, []) { TopicId = id };
        Assert.Equal($"{id:N}{suffix}", PushRequest.IdOf(record, TopicLineage.StartingAt(id, wasRecovered)));
    }

    [Fact]
    public async Task Push_SignsRecords_AndRetriesARedirectUntilItIsADeadLetter()
    {
        await using var owner = await CreateQueueAsync("hook");
        await using var producer = owner.CreateProducer(new());
        var secret = await owner.Admin.Push.SetAsync("hook", Options, cancellationToken: Cancellation);
        Assert.Equal("hook", Assert.Single(await owner.Admin.Push.ListAsync(Cancellation)).Owner);
        Assert.True(Assert.Single(await owner.Admin.Catalog.ListAsync("secret/push", Cancellation)).Value.IsEmpty);

        RecordHeader[] sent = [RecordHeader.Text("x-a1", "é\r\nx-b: 1"), RecordHeader.Text("x-b", "2"), RecordHeader.Text("content-type", "text/plain")];
        await producer.ProduceAsync(new("hook", "204"u8.ToArray()) { Headers = sent }, Cancellation);
        var (body, headers) = await NextAsync();
        Assert.Equal(("204", "%C3%A9%0D%0Ax-b: 1", "text/plain", false), (body, headers["x-a1"], headers["Content-Type"], headers.ContainsKey("x-b")));
        var timestamp = long.Parse(headers["webhook-timestamp"], CultureInfo.InvariantCulture);
        Assert.Equal(PushRequest.Sign(Convert.FromBase64String(secret[6..]), headers["webhook-id"], timestamp, "204"u8), headers["webhook-signature"]);

        await producer.ProduceAsync(new("hook", "307"u8.ToArray()), Cancellation);
        var (first, second) = ((await NextAsync()).Headers, (await NextAsync()).Headers);
        Assert.Equal(("1", "2", first["webhook-id"]), (first["clusterlog-attempt"], second["clusterlog-attempt"], second["webhook-id"]));
        await UntilAsync(() => Task.FromResult(secure.Cluster.Brokers.TrueForAll(static broker => broker.Metadata.Snapshot.Topics.ContainsKey("hook.dead"))));
        var letter = await owner.ConsumeAsync(new() { Topic = "hook.dead" }, Cancellation).FirstAsync(Cancellation);
        Assert.Equal("307", Encoding.UTF8.GetString(letter.Value!.Value.Span));
        Assert.EndsWith("answered 307.", letter.GetHeader("clusterlog.failed.reason"), StringComparison.Ordinal);
        Assert.Equal(0, _endpoint.UnreadCount);

        await owner.Admin.Push.RemoveAsync("hook", Cancellation);
        Assert.Empty(await owner.Admin.Catalog.ListAsync(cancellationToken: Cancellation));
    }

    [Fact]
    public async Task Set_DestinationNotAllowedOrTopicNotReadable_Fails()
    {
        await using var owner = await CreateQueueAsync("spy");
        Assert.Equal(ErrorCode.InvalidArgument, await SetAsync("spy", new(new UriBuilder(Options.Url) { Host = "127.0.0.2" }.Uri)));
        Assert.Equal(ErrorCode.UnknownSubscription, await SetAsync("spy2", Options));
        await secure.Admin.Security.AddAclsAsync([new("User:spy", AclResourceType.Topic, "spy", AclOperation.Read) { IsDeny = true }], Cancellation);
        await secure.Cluster.SyncAsync();
        Assert.Equal(ErrorCode.AccessDenied, await SetAsync("spy", Options));

        async Task<ErrorCode> SetAsync(string name, PushOptions options) =>
            (await Assert.ThrowsAsync<ClusterLogException>(() => owner.Admin.Push.SetAsync(name, options, cancellationToken: Cancellation))).Code;
    }

    private Task<PushEndpoint.Request> NextAsync() => _endpoint.NextAsync();

    private async Task<ClusterLogClient> CreateQueueAsync(string name)
    {
        var owner = secure.Cluster.Connect(await secure.CreateUserAsync(name));
        var settings = new Dictionary<string, string> { [SubscriptionSetting.FailuresMax] = "2", [SubscriptionSetting.Backoff] = "10ms" };
        await owner.Admin.CreateTopicAsync(name, 1, cancellationToken: Cancellation);
        await owner.Admin.CreateSubscriptionAsync(name, name, new() { Settings = settings }, Cancellation);
        return owner;
    }
}
