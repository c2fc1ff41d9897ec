using Amazon.SQS.Model;
using ClusterLog.Aws.Sqs;
using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Client.Queues;
using ClusterLog.Gateways.Tests.Aws.Clusters;
using ClusterLog.Protocol;
using static ClusterLog.Gateways.Tests.Aws.Clusters.AwsCluster;

namespace ClusterLog.Gateways.Tests.Aws.Sqs;

/// <summary>The SDK verifies every MD5 digest.</summary>
public sealed class MessageTests(AwsCluster aws)
{
    [Fact]
    public async Task Message_SentReceivedAndDeletedOnThreeBrokers_KeepsBodyAndAttributes()
    {
        const string Body = "<héllo> \"😀\"\r\n";
        var url = await aws.CreateAsync("round-trip");
        var polling = aws.ReceiveAsync(url, 1);
        Dictionary<string, MessageAttributeValue> attributes = new()
        {
            ["text"] = new() { DataType = "String", StringValue = "é" },
            ["Price"] = new() { DataType = "Number.eur", StringValue = "1.50" },
            ["blob"] = new() { DataType = "Binary", BinaryValue = new([0, 255]) },
        };

        var sent = await aws.Sqs[0].SendMessageAsync(new(url, Body) { MessageAttributes = attributes }, Token);

        var message = (await polling)[0];
        Assert.Equal((Body, sent.MessageId, sent.MD5OfMessageAttributes), (message.Body, message.MessageId, message.MD5OfMessageAttributes));
        var stored = Assert.Single(await aws.Native.Admin.PeekAsync("round-trip", new() { State = Protocol.WorkState.Leased }, Token));
        Assert.Equal("1.50", stored.Record.GetHeader("Price"));
        Assert.Equal((0, 1, 0), await aws.CountAsync(url));
        await aws.Sqs[2].DeleteMessageAsync(url, message.ReceiptHandle, Token);
        await aws.Sqs[0].DeleteMessageAsync(url, message.ReceiptHandle, Token);
        Assert.Equal((0, 0, 0), await aws.CountAsync(url));
    }

    [Fact]
    public async Task Batch_WithBadEntries_FailsOnlyThose()
    {
        var url = await aws.CreateAsync("batches", ("MaximumMessageSize", "1024"));

        var sent = await aws.Sqs[0].SendMessageBatchAsync(url, [new("a", "1"), new("b", "\0"), new("c", new string('x', 1025)), new("d", "2") { DelaySeconds = 900 }], Token);
        var deleted = await aws.Sqs[2].DeleteMessageBatchAsync(url, [new("a", (await aws.ReceiveAsync(url, 1))[0].ReceiptHandle), new("b", "nonsense")], Token);

        Assert.Equal(["b InvalidMessageContents", "c InvalidParameterValue", "b ReceiptHandleIsInvalid"], sent.Failed.Concat(deleted.Failed).Select(static one => $"{one.Id} {one.Code}"));
        await Assert.ThrowsAsync<BatchEntryIdsNotDistinctException>(() => aws.Sqs[0].SendMessageBatchAsync(url, [new("a", "1"), new("a", "2")], Token));
        Assert.Equal((0, 0, 1), await aws.CountAsync(url));
        await aws.Sqs[1].PurgeQueueAsync(url, Token);
        Assert.Equal((0, 0, 0), await aws.CountAsync(url));
    }

    [Fact]
    public async Task ChangeVisibility_Shortened_RedeliversAndOutdatesTheHandle()
    {
        var url = await aws.CreateAsync("visibility", ("VisibilityTimeout", "3600"));
        await aws.Sqs[0].SendMessageAsync(url, "work", Token);
        var first = (await aws.ReceiveAsync(url, 1))[0];

        await aws.Sqs[2].ChangeMessageVisibilityAsync(url, first.ReceiptHandle, 1, Token);

        Assert.Equal("2", (await aws.ReceiveAsync(url, 1))[0].Attributes["ApproximateReceiveCount"]);
        await Assert.ThrowsAsync<MessageNotInflightException>(() => aws.Sqs[0].ChangeMessageVisibilityAsync(url, first.ReceiptHandle, 0, Token));
    }

    [Fact]
    public async Task Receive_AfterAReceiverGaveTheMessageBackUnseen_CountsOneReceive()
    {
        var url = await aws.CreateAsync("returned");
        await aws.Sqs[0].SendMessageAsync(url, "unseen", Token);
        await using var receiver = aws.Native.OpenReceiver("returned", new());

        receiver.Settle(await receiver.ReceiveAsync(1, Timeout.InfiniteTimeSpan, Token), SettleVerb.Return);

        Assert.Equal("1", (await aws.ReceiveAsync(url, 1))[0].Attributes["ApproximateReceiveCount"]);
    }

    [Fact]
    public async Task Delete_WhileLaterLeasesAreOut_RemovesOnlyTheMessageThatIsReturnedUnseen()
    {
        const string Name = "delete-retried";
        var url = await aws.CreateAsync(Name);
        await aws.Sqs[0].SendMessageBatchAsync(url, [new("a", "delivered"), new("b", "unseen")], Token);
        var earlier = await ReceiveBothAsync();
        await aws.Native.SettleAsync(Name, [new(earlier, SettleVerb.Release)]);
        var later = await ReceiveBothAsync();
        SettleCall? first = null;

        var results = await DeleteRetry.RunAsync(earlier, SendAsync, TimeProvider.System);

        Assert.True(first!.IsOutdated(1));
        Assert.Equal([ErrorCode.LeaseLost, ErrorCode.None], results.Select(static one => one.Call.Errors[one.Index]));
        Assert.True(await aws.Native.Admin.Queues.CountAsync(Name, Token) is { Ready: 0, InFlight: 1 });

        async Task SendAsync(SettleCall deletes)
        {
            await aws.Native.SettleAsync(Name, [deletes]);
            if (first is null)
            {
                first = deletes;
                await aws.Native.SettleAsync(Name, [new([later[1]], SettleVerb.Return)]);
            }
        }

        async Task<LeasedRecord[]> ReceiveBothAsync()
        {
            var (hour, records) = (TimeSpan.FromHours(1), new List<LeasedRecord>());
            while (records.Count < 2)
            {
                var received = await aws.Native.ReceiveOnceAsync(Name, new() { Lease = hour }, 1, hour, Token);
                records.AddRange(received.Select(static one => one.Leased));
            }

            return [.. records.OrderBy(static one => (one.Record.Partition.Partition, one.Record.Offset.Value))];
        }
    }

    [Fact]
    public async Task Poll_Cancelled_KeepsNoLaterMessage()
    {
        var url = await aws.CreateAsync("abandoned");
        using var leaving = new CancellationTokenSource();
        var hour = TimeSpan.FromHours(1);
        var poll = aws.Native.ReceiveOnceAsync("abandoned", new() { Lease = hour }, 1, hour, leaving.Token);
        Assert.Null((await aws.Sqs[0].ReceiveMessageAsync(new ReceiveMessageRequest(url) { WaitTimeSeconds = 1 }, Token)).Messages);

        await leaving.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => poll);
        await aws.Sqs[0].SendMessageAsync(url, "later", Token);

        Assert.Equal("later", (await aws.ReceiveAsync(url, 1))[0].Body);
    }

    [Fact]
    public async Task Delete_AfterVisibilityZeroOnTheLastAttempt_RemovesTheMessage()
    {
        var dead = await aws.CreateAsync("zero-dead");
        var arn = (await aws.Sqs[0].GetQueueAttributesAsync(dead, ["QueueArn"], Token)).QueueARN;
        var policy = $$"""{"deadLetterTargetArn":"{{arn}}","maxReceiveCount":"1"}""";
        var url = await aws.CreateAsync("zero", ("RedrivePolicy", policy));
        await aws.Sqs[0].SendMessageAsync(url, "work", Token);
        var handle = (await aws.ReceiveAsync(url, 1))[0].ReceiptHandle;

        await aws.Sqs[2].ChangeMessageVisibilityAsync(url, handle, 0, Token);
        Assert.Equal((1, 0, 0), await aws.CountAsync(url));
        await aws.Sqs[0].DeleteMessageAsync(url, handle, Token);

        Assert.Equal((0, 0, 0), await aws.CountAsync(url));
        await aws.ReceiveAsync(url, 0);
        await aws.ReceiveAsync(dead, 0);
    }

    [Fact]
    public async Task Fifo_BatchOfOneGroup_ReturnsInOrderAndRefusesOutdatedHandles()
    {
        var url = await aws.CreateAsync("batch.fifo", ("FifoQueue", "true"), ("ContentBasedDeduplication", "true"));
        var entries = "abc".Select(
            static c => new SendMessageBatchRequestEntry($"{c}", $"{c}") { MessageGroupId = "g" });
        await aws.Sqs[0].SendMessageBatchAsync(url, [.. entries], Token);
        var first = await aws.ReceiveAsync(url, 3);
        await aws.Sqs[2].DeleteMessageAsync(url, first[0].ReceiptHandle, Token);
        await aws.Sqs[2].ChangeMessageVisibilityAsync(url, first[1].ReceiptHandle, 0, Token);
        await aws.ReceiveAsync(url, 0);
        await aws.Sqs[2].ChangeMessageVisibilityAsync(url, first[2].ReceiptHandle, 0, Token);

        var again = await aws.ReceiveAsync(url, 2);

        Assert.Equal("abcbc", string.Concat(first.Concat(again).Select(static one => one.Body)));
        var outdated = aws.Sqs[0].DeleteMessageAsync(url, first[1].ReceiptHandle, Token);
        Assert.Equal("InvalidParameterValue", await CodeAsync(outdated));
        var deleted = await aws.Sqs[0].DeleteMessageBatchAsync(
            url,
            [
                new("repeated", first[0].ReceiptHandle),
                new("outdated", first[1].ReceiptHandle),
                new("latest", again[1].ReceiptHandle),
            ],
            Token);
        Assert.Equal(["outdated ReceiptHandleIsInvalid"], deleted.Failed.Select(static one => $"{one.Id} {one.Code}"));
        Assert.Equal((0, 1, 0), await aws.CountAsync(url));
    }

    [Theory]
    [InlineData("queue", "")]
    [InlineData("messageGroup", "b1")]
    public async Task Fifo_AcrossBrokers_DeduplicatesAndHoldsBackTheGroup(string scope, string others)
    {
        var url = await aws.CreateAsync(scope + ".fifo", ("FifoQueue", "true"), ("DeduplicationScope", scope));
        foreach (var (index, body) in "a1 a1 a2 b1".Split(' ').Index())
        {
            await aws.Sqs[index % 3].SendMessageAsync(new(url, body) { MessageGroupId = body[..1], MessageDeduplicationId = body[1..] }, Token);
        }

        var single = new ReceiveMessageRequest(url) { WaitTimeSeconds = 20 };
        var head = Assert.Single((await aws.Sqs[1].ReceiveMessageAsync(single, Token)).Messages);
        var messages = await aws.ReceiveAsync(url, others.Length > 0 ? 1 : 0);
        Assert.Equal(("a1", others), (head.Body, string.Concat(messages.Select(static one => one.Body))));
        await aws.ReceiveAsync(url, 0);
        await aws.Sqs[2].DeleteMessageAsync(url, head.ReceiptHandle, Token);

        var attempt = new ReceiveMessageRequest(url) { ReceiveRequestAttemptId = "lost-response", WaitTimeSeconds = 20 };
        var next = Assert.Single((await aws.Sqs[1].ReceiveMessageAsync(attempt, Token)).Messages);
        Assert.Equal("a2", next.Body);
        Assert.Equal(next.ReceiptHandle, Assert.Single((await aws.Sqs[1].ReceiveMessageAsync(attempt, Token)).Messages).ReceiptHandle);
    }

    [Fact]
    public async Task Receive_FromAnExistingTopic_GetsItsRecordsAndLeavesTheTopic()
    {
        await aws.Native.Admin.CreateTopicAsync("events", 2, cancellationToken: Token);
        await using var producer = aws.Native.CreateProducer();
        await producer.ProduceAsync(new("events", "text"u8.ToArray()) { Partition = 0, Headers = [RecordHeader.Text("tenant", "7")] }, Token);
        await producer.ProduceAsync(new("events", new byte[] { 0, 255 }) { Partition = 1 }, Token);

        var url = await aws.CreateAsync("events");

        var messages = (await aws.ReceiveAsync(url, 2)).ToDictionary(static one => one.Body, static one => one.MessageAttributes);
        Assert.Equal(("7", "base64"), (messages["text"]["tenant"].StringValue, messages["AP8="]["clusterlog.encoding"].StringValue));
        await aws.Sqs[2].DeleteQueueAsync(url, Token);
        Assert.Equal(2, (await aws.Native.Admin.DescribeTopicAsync("events", Token)).Partitions.Count);
    }

    [Fact]
    public async Task Send_AttributeWithTheDeadLetterPrefix_IsDelivered()
    {
        var request = new SendMessageRequest(await aws.CreateAsync("reserved"), "x")
        {
            MessageAttributes = new() { ["clusterlog.failed.note"] = new() { DataType = "String", StringValue = "v" } },
        };

        await aws.Sqs[0].SendMessageAsync(request, Token);

        var (name, value) = Assert.Single((await aws.ReceiveAsync(request.QueueUrl, 1))[0].MessageAttributes);
        Assert.Equal(("clusterlog.failed.note", "v"), (name, value.StringValue));
    }
}
