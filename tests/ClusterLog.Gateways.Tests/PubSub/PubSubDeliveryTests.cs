using System.Globalization;
using System.Security.Cryptography;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Gateways.Tests.Connections;
using Google.Api.Gax.Grpc;
using Google.Cloud.PubSub.V1;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using static ClusterLog.Gateways.Tests.PubSub.PubSubClients;
using PullCall = Grpc.Core.AsyncDuplexStreamingCall<
    Google.Cloud.PubSub.V1.StreamingPullRequest, Google.Cloud.PubSub.V1.StreamingPullResponse>;

namespace ClusterLog.Gateways.Tests.PubSub;

public sealed class PubSubDeliveryTests(SecureCluster secure) : PubSubTest(secure)
{
    [Fact]
    public async Task Records_OfEitherProtocol_AreReadByTheOther()
    {
        await SubscribeAsync();
        var sent = new PubsubMessage(Message("from pubsub", "k")) { Attributes = { ["région"] = "eu" } };
        var id = Assert.Single(await Clients.PublishAsync(Topic, sent));
        await using var producer = Cluster.Client.CreateProducer();
        RecordHeader[] headers =
            [new("binary", new byte[] { 0xFF }), new("null", null), RecordHeader.Text("text", "é")];
        await producer.ProduceAsync(new ProducerRecord(Stored("orders")) { Headers = headers }, Token);

        var record = (await Admin.PeekAsync(Stored("work"), null, Token))[0].Record;
        var pulled = await PullAsync(2);

        Assert.Equal(
            ("eu", "k"), (record.GetHeader("région"), System.Text.Encoding.UTF8.GetString(record.Key!.Value.Span)));
        (sent.MessageId, sent.PublishTime) = (id, Timestamp.FromDateTimeOffset(record.Timestamp));
        Assert.Equal(sent, pulled[0].Message);
        Assert.Equal(new() { ["binary"] = "/w==", ["text"] = "é" }, pulled[1].Message.Attributes);
    }

    [Fact]
    public async Task Publish_WithAnInvalidMessageOrToAMirror_StoresNothing()
    {
        await SubscribeAsync();
        await AssertFailsAsync(StatusCode.InvalidArgument, PublishAsync("valid", ""));
        await AssertFailsAsync(StatusCode.InvalidArgument, PublishAsync([.. Enumerable.Repeat("x", 1001)]));
        Assert.Equal(0, await CountAsync());

        await Cluster.CreateMirrorQueueAsync($"{User.Name}-mirror");
        var mirror = $"projects/default/topics/{User.Name}-mirror";
        await AssertFailsAsync(StatusCode.FailedPrecondition, Clients.PublishAsync(mirror, Message("x")));
        await AssertFailsAsync(
            StatusCode.FailedPrecondition, Publisher.DeleteTopicAsync(new() { Topic = mirror }, Call));
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Publish_TenMebibytes_ArrivesAndMoreIsRefusedForGood()
    {
        await SubscribeAsync();
        var data = RandomNumberGenerator.GetBytes(10 << 20);
        await Clients.PublishAsync(
            Topic, Message("first"), new() { Data = ByteString.CopyFrom(data) }, Message("last"));
        Assert.True((await PullAsync(3))[1].Message.Data.Span.SequenceEqual(data));

        var large = new PublishRequest { Topic = Topic, Messages = { Message(new('x', 11 << 20)) } };
        await AssertFailsAsync(StatusCode.InvalidArgument, Publisher.PublishAsync(large, Call));
        Metadata gzip = [new("grpc-internal-encoding-request", "gzip")];
        await AssertFailsAsync(
            StatusCode.InvalidArgument, Publisher.PublishAsync(large, gzip, cancellationToken: Token));
        var many = new PublishRequest { Topic = Topic, Messages = { Enumerable.Repeat(new PubsubMessage(), 200_000) } };
        var refusal = await Assert.ThrowsAsync<RpcException>(
            () => Publisher.PublishAsync(many, gzip, cancellationToken: Token).ResponseAsync);
        Assert.StartsWith("The request has too many fields.", refusal.Status.Detail);
        await Publisher.PublishAsync(
            new() { Topic = Topic, Messages = { Message("packed") } }, gzip, cancellationToken: Token);
        Assert.Equal(["packed"], TextsOf(await PullAsync(1)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Ordering_FirstOfABatchFails_RedeliversTheRestEvenIfAcknowledged(bool acksFirst)
    {
        await SubscribeAsync(new() { EnableMessageOrdering = true });
        await Clients.PublishAsync(Topic, Message("a1", "a"), Message("a2", "a"), Message("a3", "a"));
        var batch = await PullAsync(3);
        await Clients.PublishAsync(Topic, Message("a4", "a"), Message("b1", "b"));
        var other = await PullAsync(1);

        Func<Task>[] steps =
            [() => Clients.SetDeadlineAsync(Work, 0, batch[0]), () => Clients.AckAsync(Work, batch[1..])];
        await steps[acksFirst ? 1 : 0]();
        await steps[acksFirst ? 0 : 1]();
        var again = await PullAsync(3);
        Assert.Equal(["b1", "a1", "a2", "a3"], TextsOf([.. other, .. again]));

        foreach (var message in again.Reverse())
        {
            await Clients.AckAsync(Work, message);
        }

        Assert.Equal(["a4"], TextsOf(await PullAsync(1)));
    }

    [Fact]
    public async Task RetryPolicy_ExpiredDeadline_DelaysTheRedelivery()
    {
        await SubscribeAsync(new() { RetryPolicy = new() { MinimumBackoff = new() { Seconds = 600 } } });
        await PublishAsync("expires");
        await using var worker = Cluster.Client.OpenWorker(Stored("work"));
        await worker.ExtendAsync(await worker.ReceiveAsync(1, cancellationToken: Token), TimeSpan.Zero, Token);
        await PublishAsync("next");

        Assert.Equal(["next"], TextsOf(await PullAsync(1)));
        Assert.Equal(1, (await Admin.Queues.CountAsync(Stored("work"), Token)).Retrying);
    }

    [Fact]
    public async Task DeadLetterPolicy_FiveNacks_ForwardTheMessageWithItsSource()
    {
        var (topic, letters) = ($"{Project}/topics/letters", $"{Project}/subscriptions/letters");
        await Publisher.CreateTopicAsync(new() { Name = topic }, Call);
        var filter = "attributes.CloudPubSubDeadLetterSourceSubscription = \"work\"";
        await SubscribeAsync(new() { Name = letters, Topic = topic, Filter = filter });
        await SubscribeAsync(new() { DeadLetterPolicy = new() { DeadLetterTopic = topic } });
        await PublishAsync("poison");
        ReceivedMessage message = new();
        for (var attempt = 1; attempt <= 5; attempt++)
        {
            message = (await PullAsync(1))[0];
            Assert.Equal(attempt, message.DeliveryAttempt);
            await Clients.SetDeadlineAsync(Work, 0, message);
        }

        var letter = (await PullAsync(1, letters))[0];

        var source = letter.Message.Attributes.ToDictionary(
            static one => one.Key["CloudPubSubDeadLetterSource".Length..], static one => one.Value);
        Assert.Equal((4, 0), (source.Count, letter.DeliveryAttempt));
        Assert.Equal(
            ("work", User.Name, "5"), (source["Subscription"], source["SubscriptionProject"], source["DeliveryCount"]));
        Assert.Equal(
            message.Message.PublishTime.ToDateTimeOffset(),
            DateTimeOffset.Parse(source["TopicPublishTime"], CultureInfo.InvariantCulture));
    }

    [Theory]
    [InlineData("retry")]
    [InlineData("wait")]
    public async Task DeadLetterPolicy_WithoutItsTopic_RedeliversAndKeepsTheKeysOrder(string missing)
    {
        var topic = $"{Project}/topics/letters";
        await Publisher.CreateTopicAsync(new() { Name = topic }, Call);
        var policy = new DeadLetterPolicy { DeadLetterTopic = topic };
        await SubscribeAsync(new() { DeadLetterPolicy = policy, EnableMessageOrdering = true });
        var waits = new Dictionary<string, string> { ["dead.letter.missing"] = "wait" };
        await (missing == "wait" ? Admin.AlterSubscriptionAsync(Stored("work"), waits, Token) : Task.CompletedTask);
        await Publisher.DeleteTopicAsync(new() { Topic = topic }, Call);
        await Cluster.SyncAsync();
        await Clients.PublishAsync(Topic, Message("x", "key"));
        for (var attempt = 1; attempt <= 5; attempt++)
        {
            await Clients.SetDeadlineAsync(Work, 0, await PullAsync(1));
        }

        await Clients.PublishAsync(Topic, Message("y", "key"));
        if (missing == "wait")
        {
            // Removing the policy returns the waiting record.
            var mask = new FieldMask { Paths = { "dead_letter_policy" } };
            await Subscriber.UpdateSubscriptionAsync(
                new() { Subscription = new() { Name = Work }, UpdateMask = mask }, Call);
        }

        foreach (var text in new[] { "x", "y" })
        {
            var message = await PullAsync(1);
            Assert.Equal([text], TextsOf(message));
            await Clients.AckAsync(Work, message);
        }
    }

    [Fact]
    public async Task MessageId_OnATopicWithAppendTimes_IsThatOfThePublishReply()
    {
        await SubscribeAsync();
        var append = new Dictionary<string, string> { ["timestamp.type"] = "append" };
        await Admin.AlterTopicAsync(Stored("orders"), append, Token);
        await Cluster.SyncAsync();

        var ids = await PublishAsync("a", "b");

        Assert.Equal(ids, (await PullAsync(2)).Select(static one => one.Message.MessageId));
    }

    [Fact]
    public async Task ExactlyOnce_LateOrEarlyAck_FailsWithDetailsAndARepeatedOneSucceeds()
    {
        await SubscribeAsync(new() { EnableExactlyOnceDelivery = true, EnableMessageOrdering = true });
        await Clients.PublishAsync(Topic, Message("a1", "a"), Message("a2", "a"));
        var late = await PullAsync(2);
        await Clients.SetDeadlineAsync(Work, 0, late);
        var current = await PullAsync(2);

        Assert.Equal(new() { [current[1].AckId] = "TRANSIENT_FAILURE_UNORDERED_ACK_ID" }, await FailAsync(current[1]));
        await Clients.AckAsync(Work, current[0]);
        await Clients.AckAsync(Work, current);
        using var elsewhere = Of(User, broker: 1);
        await elsewhere.AckAsync(Work, current);
        Assert.Equal(
            new() { [late[0].AckId] = "PERMANENT_FAILURE_INVALID_ACK_ID" }, await FailAsync(late[0], current[0]));
        Assert.Equal(0, await CountAsync());

        async Task<Google.Protobuf.Collections.MapField<string, string>> FailAsync(params ReceivedMessage[] acks) =>
            (await AssertFailsAsync(StatusCode.InvalidArgument, Clients.AckAsync(Work, acks))).GetErrorInfo().Metadata;
    }

    [Theory]
    [InlineData(2, 0)]
    [InlineData(0, 3)]
    public async Task StreamingPull_AtItsLimit_GoesOnAfterAnAckAtAnyBrokerOrAnExpiry(long messagesMax, long bytesMax)
    {
        await SubscribeAsync();
        await PublishAsync("m1", "m2", "m3", "m4", "m5");
        using var elsewhere = Of(User, broker: 1);
        using var stream = await OpenAsync(
            new() { MaxOutstandingMessages = messagesMax, MaxOutstandingBytes = bytesMax });
        var first = await ReadAsync(stream, 2);
        Assert.Equal(2, (await Admin.Queues.CountAsync(Stored("work"), Token)).InFlight);

        await Clients.AckAsync(Work, first[0]);
        var third = await ReadAsync(stream, 1);
        await elsewhere.AckAsync(Work, first[1]);
        var fourth = await ReadAsync(stream, 1);
        await elsewhere.SetDeadlineAsync(Work, 1, third);

        var texts = TextsOf([.. first, .. third, .. fourth, .. await ReadAsync(stream, 1)]);
        Assert.Equal(["m1", "m2", "m3", "m4"], texts[..4]);
        Assert.True(texts[4] is "m3" or "m5", texts[4]);
    }

    [Fact]
    public async Task StreamingPull_AnswersPingsAndAcks_OutlivesItsTopic_AndEndsWithItsSubscription()
    {
        await SubscribeAsync(new() { EnableExactlyOnceDelivery = true });
        using var stream = await OpenAsync(new() { ProtocolVersion = 1 });
        await stream.RequestStream.WriteAsync(new(), Token);
        Assert.True((await NextAsync(stream)).SubscriptionProperties.ExactlyOnceDeliveryEnabled);
        await Admin.UntilConnectionsAsync(new() { User = User.Name }, static all => all.Any(static one =>
            one.Protocol == Protocol.ConnectionProtocol.PubSub
                && one.Uses.Any(static use => use.Subscription is not null)));

        await PublishAsync("a");
        var first = await ReadAsync(stream, 1);
        await Publisher.DeleteTopicAsync(new() { Topic = Topic }, Call);
        await Clients.SetDeadlineAsync(Work, 0, first);
        var id = (await ReadAsync(stream, 1))[0].AckId;
        await stream.RequestStream.WriteAsync(new() { AckIds = { id, "junk" } }, Token);
        Assert.Equal(
            new() { AckIds = { id }, InvalidAckIds = { "junk" } }, (await NextAsync(stream)).AcknowledgeConfirmation);

        await Subscriber.DeleteSubscriptionAsync(new() { Subscription = Work }, Call);
        await AssertFailsAsync(StatusCode.NotFound, NextAsync(stream));
    }

    private async Task<PullCall> OpenAsync(StreamingPullRequest first)
    {
        var stream = Subscriber.StreamingPull(cancellationToken: Token);
        await stream.RequestStream.WriteAsync(
            new(first) { Subscription = Work, StreamAckDeadlineSeconds = 600 }, Token);
        return stream;
    }

    private async Task<StreamingPullResponse> NextAsync(PullCall stream)
    {
        Assert.True(await stream.ResponseStream.MoveNext(Token));
        return stream.ResponseStream.Current;
    }

    private async Task<ReceivedMessage[]> ReadAsync(PullCall stream, int count)
    {
        var messages = (await NextAsync(stream)).ReceivedMessages;
        Assert.InRange(messages.Count, 1, count);
        return messages.Count == count
            ? [.. messages]
            : [.. messages, .. await ReadAsync(stream, count - messages.Count)];
    }
}
