using System.Text;
using System.Text.Json.Nodes;
using Amazon.SimpleNotificationService.Model;
using ClusterLog.Aws.Messages;
using ClusterLog.Aws.Wire;
using ClusterLog.Gateways.Tests.Aws.Clusters;
using ClusterLog.Protocol;
using static ClusterLog.Gateways.Tests.Aws.Clusters.AwsCluster;

namespace ClusterLog.Gateways.Tests.Aws.Sns;

public sealed class EnvelopeTests(AwsCluster aws)
{
    private const int BytesMax = 1 << 20;

    [Fact]
    public void ToJson_AnyText_IsAValidSqsBodyThatEscapesNothingElse()
    {
        const string Plain = "\u007f\u0085\u2028\uFFFD<é\U0001F600";
        var text = string.Concat(Enumerable.Range(0, 128).Select(static c => (char)c)) + Plain + "\uFFFE\uFFFF";

        var json = new Reply { [text] = text + text + text + text, ["list"] = new object[] { -1L, true } }.ToJson();

        Assert.True(MessageText.IsValid(json.Span));
        var parsed = JsonNode.Parse(json.Span)!;
        Assert.Equal(text + text + text + text, (string?)parsed[text]);
        Assert.Equal("[-1,true]", parsed["list"]!.ToJsonString());
        Assert.Contains(Plain, Encoding.UTF8.GetString(json.Span), StringComparison.Ordinal);
    }

    [Theory]
    [Trait("Category", "Sweep")]
    [InlineData(0x7f)]
    [InlineData(0x1b)]
    public async Task Publish_OfTheLargestMessage_ArrivesInItsEnvelope(int character)
    {
        var topic = await CreateAsync($"largest-{character}", ("MaximumMessageSize", $"{BytesMax}"));
        var (queue, text) = (await aws.CreateAsync($"largest-{character}"), new string((char)character, BytesMax));
        await aws.Sns[0].SubscribeAsync(topic, "sqs", ArnOf(queue), Token);

        await aws.Sns[0].PublishAsync(topic, text, Token);

        Assert.True(text == (string?)JsonNode.Parse((await aws.ReceiveAsync(queue, 1))[0].Body)!["Message"]);
    }

    [Fact]
    public async Task Publish_WithControlCharacters_IsEscapedInEnvelopesAndBase64WhenRaw()
    {
        const string Text = "\u001b[31m\0\uFFFF";
        var topic = await CreateAsync("controls");
        var (wrapped, raw) = (await aws.CreateAsync("controls-wrapped"), await aws.CreateAsync("controls-raw"));
        await aws.Sns[0].SubscribeAsync(topic, "sqs", ArnOf(wrapped), Token);
        await SubscribeAsync(topic, raw, "RawMessageDelivery", "true");
        MessageAttributeValue value = new() { DataType = "String", StringValue = Text };

        await aws.Sns[0].PublishAsync(new(topic, Text) { MessageAttributes = new() { ["a"] = value } }, Token);

        var envelope = JsonNode.Parse((await aws.ReceiveAsync(wrapped, 1))[0].Body)!;
        Assert.Equal(Text, (string?)envelope["Message"]);
        Assert.Equal(Text, (string?)envelope["MessageAttributes"]!["a"]!["Value"]);
        var copy = (await aws.ReceiveAsync(raw, 1))[0];
        Assert.Equal(Encoding.UTF8.GetBytes(Text), Convert.FromBase64String(copy.Body));
        Assert.Equal("base64", copy.MessageAttributes["clusterlog.encoding"].StringValue);
        Assert.Equal(Encoding.UTF8.GetBytes(Text), copy.MessageAttributes["a"].BinaryValue.ToArray());
    }

    [Fact]
    public async Task Publish_OverTheRecordLimitOfItsOnlyQueue_Fails()
    {
        var (topic, queue) = (await CreateAsync("unfit"), await aws.CreateAsync("unfit"));
        await aws.Sns[0].SubscribeAsync(topic, "sqs", ArnOf(queue), Token);
        Dictionary<string, string> limit = new() { [TopicSetting.MaxRecordBytes] = "1024" };
        await aws.Native.Admin.AlterTopicAsync("unfit", limit, cancellationToken: Token);
        await aws.Brokers.SyncAsync();

        Assert.Equal("InvalidParameter", await CodeAsync(aws.Sns[0].PublishAsync(topic, new string('x', 999), Token)));

        // As in SNS, the publisher does not hear of a limit that the queue's attributes set.
        await aws.Sqs[0].SetQueueAttributesAsync(queue, new() { ["MaximumMessageSize"] = "1024" }, Token);
        await aws.Sns[0].PublishAsync(topic, new string('x', 2_000), Token);
    }

    [Fact]
    public async Task Publish_RefusedByTwoFifoQueues_LeavesOneLetterForEachAlsoAfterARetry()
    {
        const string Policy = """
            {"Statement":{"Effect":"Allow","Principal":"*","Action":"sqs:SendMessage",
            "Condition":{"ArnNotEquals":{"aws:SourceArn":"arn:aws:sns:r:0:barred.fifo"}}}}
            """;
        var topic = await CreateAsync("barred.fifo", ("FifoTopic", "true"));
        var dead = await aws.CreateAsync("barred-dead.fifo", ("FifoQueue", "true"));
        for (var i = 0; i < 2; i++)
        {
            var queue = await aws.CreateAsync($"barred-{i}.fifo", ("FifoQueue", "true"), ("Policy", Policy));
            await SubscribeAsync(topic, queue, "RedrivePolicy", $$"""{"deadLetterTargetArn":"{{ArnOf(dead)}}"}""");
        }

        var request = new PublishRequest(topic, "x") { MessageGroupId = "g", MessageDeduplicationId = "d" };
        await aws.Sns[0].PublishAsync(request, Token);
        await aws.Sns[1].PublishAsync(request, Token);

        Assert.Equal(2, (await aws.Native.Admin.Queues.CountAsync(NameOf(dead), Token)).Ready);
    }

    private async Task<string> CreateAsync(string name, params (string, string)[] attributes)
    {
        var request = new CreateTopicRequest(name) { Attributes = attributes.ToDictionary() };
        return (await aws.Sns[0].CreateTopicAsync(request, Token)).TopicArn;
    }

    private Task<SubscribeResponse> SubscribeAsync(string topic, string queue, string name, string value) =>
        aws.Sns[0].SubscribeAsync(new(topic, "sqs", ArnOf(queue)) { Attributes = new() { [name] = value } }, Token);
}
