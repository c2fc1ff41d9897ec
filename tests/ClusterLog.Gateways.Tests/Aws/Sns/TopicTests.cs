using System.Net;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using Amazon.SimpleNotificationService;
using Amazon.SimpleNotificationService.Model;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Gateways.Tests.Aws.Clusters;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using static ClusterLog.Gateways.Tests.Aws.Clusters.AwsCluster;

namespace ClusterLog.Gateways.Tests.Aws.Sns;

public sealed class TopicTests(AwsCluster aws)
{
    [Fact]
    public async Task PublishBatch_OnAnotherBroker_FiltersAndWrapsPerSubscription()
    {
        var (topic, all, large) = (await CreateAsync("sales"), await aws.CreateAsync("all-sales"), await aws.CreateAsync("large-sales"));
        await aws.Sns[1].SubscribeQueueAsync(topic, aws.Sqs[1], all);
        await SubscribeAsync(topic, ArnOf(large), ("RawMessageDelivery", "true"), ("FilterPolicyScope", "MessageBody"), ("FilterPolicy", """{"price":[{"numeric":[">",9]}]}"""));
        Dictionary<string, MessageAttributeValue> attributes = new() { ["store"] = new() { DataType = "String", StringValue = "eu" } };
        List<PublishBatchRequestEntry> entries = [.. "1 10".Split(' ').Select(price => new PublishBatchRequestEntry { Id = price, Message = $$"""{"price":{{price}}}""", MessageAttributes = attributes })];

        var published = await aws.Sns[2].PublishBatchAsync(new() { TopicArn = topic, PublishBatchRequestEntries = entries }, Token);

        var raw = (await aws.ReceiveAsync(large, 1))[0];
        Assert.Equal((entries[1].Message, "eu"), (raw.Body, raw.MessageAttributes["store"].StringValue));
        var envelope = JsonNode.Parse((await aws.ReceiveAsync(all, 2))[0].Body)!;
        Assert.Equal($"{published.Successful[0].MessageId} {entries[0].Message} eu", $"{envelope["MessageId"]} {envelope["Message"]} {envelope["MessageAttributes"]!["store"]!["Value"]}");
        await aws.Sns[1].DeleteTopicAsync(topic, Token);
        await Assert.ThrowsAsync<NotFoundException>(() => aws.Sns[2].PublishAsync(topic, "late", Token));
        Assert.Empty((await aws.Sns[2].ListSubscriptionsByTopicAsync(await CreateAsync("sales"), Token)).Subscriptions ?? []);
    }

    [Fact]
    public async Task Publish_ToAQueueWhosePolicyNamesAnotherTopic_DeadLetters()
    {
        var (topic, queue, dead) = (await CreateAsync("stranger"), await aws.CreateAsync("guarded"), await aws.CreateAsync("undelivered"));
        await aws.Sns[0].SubscribeQueueAsync(await CreateAsync("friend"), aws.Sqs[0], queue);
        await SubscribeAsync(topic, ArnOf(queue), Redrive(dead));

        await aws.Sns[2].PublishAsync(topic, "hello", Token);

        Assert.Equal((0, 1), ((await aws.CountAsync(queue)).Visible, (await aws.CountAsync(dead)).Visible));
    }

    [Fact]
    public async Task Publish_ToNativeQueues_ReachesTheirTopics()
    {
        var (topic, admin) = (await CreateAsync("natives"), aws.Native.Admin);
        await admin.Queues.CreateAsync("native-q", cancellationToken: Token);
        await admin.Queues.CreateAsync("native-shared", cancellationToken: Token);
        await admin.CreateSubscriptionAsync("native-alias", "native-shared", cancellationToken: Token);
        await admin.CreateSubscriptionAsync("native-pattern", "no-such.*", cancellationToken: Token);
        await aws.Brokers.SyncAsync();
        await SubscribeAsync(topic, ArnOf("native-q"));
        await SubscribeAsync(topic, ArnOf("native-alias"));

        await aws.Sns[2].PublishAsync(topic, "hello", Token);

        Assert.Equal(1, (await admin.Queues.CountAsync("native-q", Token)).Ready);
        Assert.Equal(1, (await admin.Queues.CountAsync("native-alias", Token)).Ready);
        Assert.Equal("InvalidParameter", await CodeAsync(SubscribeAsync(topic, ArnOf("native-pattern"))));
    }

    [Fact]
    public async Task Publish_ToARestoringQueue_FailsOnlyIfNoCopyIsStored()
    {
        var (topic, guarded) = (await CreateAsync("restore"), await CreateAsync("restore-letters"));
        var (healthy, dead) = (await aws.CreateAsync("restore-healthy"), await aws.CreateAsync("restore-dead"));
        await aws.Brokers.CreateRestoringQueueAsync("restore-q");
        await SubscribeAsync(topic, ArnOf("restore-q"));
        await SubscribeAsync(guarded, ArnOf("restore-q"), Redrive(dead));

        Assert.Equal("ServiceUnavailable", await CodeAsync(aws.Sns[2].PublishAsync(topic, "refused", Token)));
        await SubscribeAsync(topic, ArnOf(healthy));
        await aws.Sns[2].PublishAsync(topic, "stored", Token);
        await aws.Sns[2].PublishAsync(guarded, "letter", Token);

        Assert.Equal((1, 1), ((await aws.CountAsync(healthy)).Visible, (await aws.CountAsync(dead)).Visible));
    }

    [Fact]
    public async Task Publish_ToAMirrorQueue_FailsEvenIfAnotherCopyIsStored()
    {
        var (topic, healthy) = (await CreateAsync("mirror"), await aws.CreateAsync("mirror-healthy"));
        await aws.Brokers.CreateMirrorQueueAsync("mirror-q");
        await SubscribeAsync(topic, ArnOf("mirror-q"));
        await SubscribeAsync(topic, ArnOf(healthy));
        var definition = aws.Brokers.Brokers[0].Metadata.Snapshot.Catalog.List("sqs.queue")
            .Single(static entry => entry.Key.Resource == "mirror-healthy");
        var key = definition.Key with { Resource = "mirror-q" };
        definition = definition with { Key = key, OwnerSubscription = "mirror-q" };
        await aws.Brokers.CommitAsync(new AlterCatalogCommand(55, [CatalogChange.Put(definition)]));
        var url = healthy.Replace("mirror-healthy", "mirror-q", StringComparison.Ordinal);

        Assert.Equal("UnsupportedOperation", await CodeAsync(aws.Sns[2].PublishAsync(topic, "refused", Token)));
        Assert.EndsWith(
            "UnsupportedOperation",
            await CodeAsync(aws.Sqs[0].SendMessageAsync(url, "refused", Token)),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Publish_ToFifoTopics_DeduplicatesPerTopic()
    {
        var queue = await aws.CreateAsync("merged");
        foreach (var name in new[] { "one.fifo", "two.fifo" })
        {
            var topic = await CreateAsync(name, ("FifoTopic", "true"), ("ContentBasedDeduplication", "true"));
            await SubscribeAsync(topic, ArnOf(queue));
            await Task.WhenAll(aws.Sns.Select(sns => sns.PublishAsync(new(topic, "same") { MessageGroupId = "g" }, Token)));
        }

        Assert.Equal((2, 0, 0), await aws.CountAsync(queue));
    }

    [Fact]
    public async Task Http_OnceConfirmed_GetsNotificationsAndDeadLettersFailures()
    {
        var posts = Channel.CreateUnbounded<(string Type, string Body)>();
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(static kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        await using var endpoint = builder.Build();
        endpoint.Run(async context =>
        {
            using var reader = new StreamReader(context.Request.Body);
            var body = await reader.ReadToEndAsync(context.RequestAborted);
            context.Response.StatusCode = body == "bad" ? 500 : 200;
            posts.Writer.TryWrite((context.Request.Headers["x-amz-sns-message-type"].ToString(), body));
        });
        await endpoint.StartAsync(Token);
        var (topic, dead) = (await CreateAsync("hooks"), await aws.CreateAsync("failed-hooks"));
        var subscribed = await SubscribeAsync(topic, endpoint.Urls.Single(), ("RawMessageDelivery", "true"), ("DeliveryPolicy", """{"healthyRetryPolicy":{"numRetries":0}}"""));
        await aws.Sns[2].PublishAsync(topic, "too early", Token);

        var (type, confirmation) = await NextAsync();
        Assert.Equal(("pending confirmation", "SubscriptionConfirmation"), (subscribed.SubscriptionArn, type));
        Assert.True(await SignatureTests.IsValidAsync(aws, confirmation));
        await Assert.ThrowsAsync<InvalidParameterException>(() => aws.Sns[0].ConfirmSubscriptionAsync(topic, "guess", Token));
        using var http = new HttpClient();
        await http.GetStringAsync($"{JsonNode.Parse(confirmation)!["SubscribeURL"]}", Token);
        var arn = (await aws.Sns[0].ListSubscriptionsByTopicAsync(topic, Token)).Subscriptions[0].SubscriptionArn;
        await aws.Sns[0].SetSubscriptionAttributesAsync(arn, Redrive(dead).Name, Redrive(dead).Value, Token);

        await aws.Sns[0].SetSubscriptionAttributesAsync(arn, "RawMessageDelivery", "false", Token);
        var escapes = new string('\u001b', 200_000);
        var unfit = await Assert.ThrowsAsync<InvalidParameterException>(
            () => aws.Sns[2].PublishAsync(topic, escapes, Token));
        Assert.Contains("an HTTP subscription", unfit.Message, StringComparison.Ordinal);
        await aws.Sns[0].SetSubscriptionAttributesAsync(arn, "RawMessageDelivery", "true", Token);

        await aws.Sns[2].PublishAsync(topic, "good", Token);
        Assert.Equal(("Notification", "good"), await NextAsync());
        MessageAttributeValue store = new() { DataType = "String", StringValue = "eu" };
        await aws.Sns[2].PublishAsync(new(topic, "bad") { MessageAttributes = new() { ["store"] = store } }, Token);
        var letter = (await aws.ReceiveAsync(dead, 1))[0];
        Assert.Equal(("bad", "eu"), (letter.Body, letter.MessageAttributes["store"].StringValue));

        const string Retries =
            """{"http":{"defaultHealthyRetryPolicy":{"numRetries":7},"disableSubscriptionOverrides":true}}""";
        await aws.Sns[0].SetTopicAttributesAsync(topic, "DeliveryPolicy", Retries, Token);
        var queue = await aws.Native.Admin.DescribeSubscriptionAsync("sns.hooks." + arn.Split(':')[^1], Token);
        Assert.Contains(KeyValuePair.Create(SubscriptionSetting.FailuresMax, "8"), queue.Settings);
        await aws.Sns[0].DeleteTopicAsync(topic, Token);
        Assert.DoesNotContain(await aws.Native.Admin.ListTopicsAsync(Token), static one => one.Name.StartsWith("sns.hooks", StringComparison.Ordinal));

        Task<(string, string)> NextAsync() => posts.Reader.ReadAsync(Token).AsTask().WaitAsync(TimeSpan.FromSeconds(60), Token);
    }

    [Fact]
    public async Task Unsupported_ProtocolParameterOrAction_Fails()
    {
        var topic = await CreateAsync("plain");

        Assert.Equal("InvalidParameter", await CodeAsync(aws.Sns[0].SubscribeAsync(topic, "email", "nobody", Token)));
        Assert.Equal("InvalidParameter", await CodeAsync(aws.Sns[0].PublishAsync(new(topic, "text") { PhoneNumber = "0" }, Token)));
        Assert.Equal("InvalidAction", await CodeAsync(aws.Sns[0].ListPlatformApplicationsAsync(Token)));
    }

    [Fact]
    public async Task Publish_ToQueuesThatRefuseTheirCopies_SucceedsAndReachesTheOthers()
    {
        var (topic, admin) = (await CreateAsync("mixed"), aws.Native.Admin);
        string[] names = ["mixed-good", "mixed-letters", "mixed-full", "mixed-held", "mixed-small", "mixed-junk"];
        var urls = await Task.WhenAll(names.Select(name => aws.CreateAsync(name)));
        await SubscribeAsync(topic, ArnOf(urls[2]), Redrive(urls[1]));
        await Task.WhenAll(urls[3..].Append(urls[0]).Select(url => SubscribeAsync(topic, ArnOf(url))));
        await admin.AlterSubscriptionAsync("mixed-full", Limit("reject"), Token);
        await admin.AlterSubscriptionAsync("mixed-held", Limit("hold"), Token);
        await admin.AlterTopicAsync(
            "mixed-small", new Dictionary<string, string> { [TopicSetting.MaxRecordBytes] = "1024" },
            cancellationToken: Token);
        var junk = """{"Name":"mixed-junk","Attributes":{"MaximumMessageSize":"big"},"Tags":{}}"""u8.ToArray();
        await admin.Catalog.ChangeAsync(
            [CatalogChange.Put(new(new("sqs.queue", AclResourceType.Subscription, "mixed-junk"), junk))], Token);

        await aws.Sns[0].PublishAsync(topic, new string('a', 2_000), Token);
        await aws.Sns[0].PublishAsync(topic, new string('b', 2_000), Token);

        var depths = await Task.WhenAll(names.Select(name => admin.Queues.CountAsync(name, Token)));
        Assert.Equal([2, 1, 1, 1, 0, 0], depths.Select(static depth => depth.Ready));

        static Dictionary<string, string> Limit(string overflow) =>
            new() { [SubscriptionSetting.DepthRecords] = "1", [SubscriptionSetting.Overflow] = overflow };
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Publish_WithoutAController_IsUnavailable()
    {
        await using var cluster = await GatewayCluster.StartAsync(2);
        using var sns = new AmazonSimpleNotificationServiceClient("test", "test", Config<AmazonSimpleNotificationServiceConfig>(cluster.AwsUrl()));
        var topic = (await sns.CreateTopicAsync("alone", Token)).TopicArn;

        await cluster.Brokers[1].DisposeAsync();
        cluster.Brokers.RemoveAt(1);

        Assert.Equal("ServiceUnavailable", await CodeAsync(sns.PublishAsync(topic, "x", Token)));
    }

    [Fact]
    public async Task Subscribe_UnsuitableEndpoint_HasTheWordingOfSns()
    {
        var topic = await CreateAsync("unsuitable-endpoint");

        var malformed = await Assert.ThrowsAsync<InvalidParameterException>(() => SubscribeAsync(topic, "queue"));
        var fifo = await Assert.ThrowsAsync<InvalidParameterException>(() => SubscribeAsync(topic, ArnOf("q.fifo")));

        Assert.Equal("Invalid parameter: SQS endpoint ARN", malformed.Message);
        Assert.Contains("parameter: Invalid parameter: Endpoint Reason: FIFO", fifo.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Publish_ARepeatedId_ReachesNoNewQueue_UntilTheTopicIsCreatedAgain()
    {
        var queue = await aws.CreateAsync("subscribed-late");
        var topic = await CreateAsync("repeats.fifo", ("FifoTopic", "true"));
        var request = new PublishRequest(topic, "x") { MessageGroupId = "g", MessageDeduplicationId = "d" };
        var first = await aws.Sns[0].PublishAsync(request, Token);
        await SubscribeAsync(topic, ArnOf(queue));

        var repeat = await aws.Sns[1].PublishAsync(request, Token);

        Assert.Equal((first.MessageId, first.SequenceNumber), (repeat.MessageId, repeat.SequenceNumber));
        Assert.Equal((0, 0, 0), await aws.CountAsync(queue));
        for (var round = 1; round <= 2; round++)
        {
            await aws.Sns[0].DeleteTopicAsync(topic, Token);
            await SubscribeAsync(await CreateAsync("repeats.fifo", ("FifoTopic", "true")), ArnOf(queue));
            await aws.Sns[1].PublishAsync(request, Token);
            await aws.Sns[0].PublishAsync(request, Token);
            Assert.Equal((round, 0, 0), await aws.CountAsync(queue));
        }
    }

    private static (string Name, string Value) Redrive(string url) => ("RedrivePolicy", $$"""{"deadLetterTargetArn":"{{ArnOf(url)}}"}""");

    private async Task<string> CreateAsync(string name, params (string, string)[] attributes) =>
        (await aws.Sns[0].CreateTopicAsync(new CreateTopicRequest(name) { Attributes = attributes.ToDictionary() }, Token)).TopicArn;

    private Task<SubscribeResponse> SubscribeAsync(string topic, string endpoint, params (string, string)[] attributes) =>
        aws.Sns[1].SubscribeAsync(new(topic, endpoint[0] == 'h' ? "http" : "sqs", endpoint) { Attributes = attributes.ToDictionary() }, Token);
}
