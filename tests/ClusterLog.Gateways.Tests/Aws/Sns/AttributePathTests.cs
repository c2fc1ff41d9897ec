using System.Text.Json.Nodes;
using Amazon.SimpleNotificationService.Model;
using ClusterLog.Aws.Messages;
using ClusterLog.Gateways.Tests.Aws.Clusters;
using ClusterLog.Gateways.Tests.Clusters;
using static ClusterLog.Gateways.Tests.Aws.Clusters.AwsCluster;

namespace ClusterLog.Gateways.Tests.Aws.Sns;

public sealed class AttributePathTests(AwsCluster aws)
{
    private const string Trace = "Root=1-5759e988-bd862e3fe1be46a994272793";

    // Name, type and value. A binary value is in Base64.
    private static readonly string[] Attributes =
    [
        "AWS.SNS.SMS.SenderID String shop",
        "blob Binary.gzip AP8=",
        "clusterlog.encoding String mine",
        "clusterlog.failed.reason Number.int 7",
        "list String.Array [1,\"a\"]",
        .. Enumerable.Range(0, 8).Select(static i => $"plain{i} String {i}"),
    ];

    [Fact]
    public async Task Publish_EveryKindOfAttribute_SurvivesDeliveryDeadLetteringAndAMove()
    {
        var dead = await aws.CreateAsync("path-dead");
        var redrive = $$"""{"deadLetterTargetArn":"{{ArnOf(dead)}}","maxReceiveCount":1}""";
        var raw = await aws.CreateAsync("path", ("RedrivePolicy", redrive));
        var wrapped = await aws.CreateAsync("path-json");
        var topic = (await aws.Sns[0].CreateTopicAsync("path", Token)).TopicArn;
        await aws.Sns[0].SubscribeAsync(topic, "sqs", ArnOf(wrapped), Token);
        await aws.Sns[0].SubscribeAsync(
            new(topic, "sqs", ArnOf(raw)) { Attributes = new() { ["RawMessageDelivery"] = "true" } }, Token);
        var request = new PublishRequest(topic, "x")
        {
            MessageGroupId = "g",
            MessageAttributes = Attributes.Select(static one => one.Split(' ')).ToDictionary(one => one[0], ValueOf),
        };
        ((Amazon.Runtime.Internal.IAmazonWebServiceRequest)request).AddBeforeRequestHandler(static (_, sent) =>
            ((Amazon.Runtime.WebServiceRequestEventArgs)sent).Headers["X-Amzn-Trace-Id"] = Trace);

        await aws.Sns[2].PublishAsync(request, Token);

        var envelope = JsonNode.Parse((await aws.ReceiveAsync(wrapped, 1))[0].Body)!["MessageAttributes"]!.AsObject();
        var listed = envelope.Select(static one => $"{one.Key} {one.Value!["Type"]} {one.Value["Value"]}");
        Assert.Equal(Attributes.Order(), listed.Order());
        await ReceiveAllAndReleaseAsync(raw);
        await GatewayCluster.UntilAsync(
            async () => await aws.ReceiveAsync(raw, 0) is [] && (await aws.CountAsync(dead)).Visible == 1);
        await ReceiveAllAndReleaseAsync(dead);
        await aws.Sqs[0].StartMessageMoveTaskAsync(new() { SourceArn = ArnOf(dead) }, Token);
        await ReceiveAllAndReleaseAsync(raw);
    }

    [Fact]
    public void AddAttributes_ForAPushedRecord_CannotSetAnHttpHeader()
    {
        List<Client.RecordHeader> headers = [];
        var message = new QueueMessage(default, [new("x-amz-sns-topic-arn", "String", "other"u8.ToArray())]);

        message.AddAttributes(headers, escapesAll: true);

        Assert.Equal("aws.attribute.x-amz-sns-topic-arn", Assert.Single(headers).Name);
    }

    [Fact]
    public async Task Publish_UpToTheTopicsMaximumMessageSize_ArrivesInAnEnvelope()
    {
        var (url, text) = (await aws.CreateAsync("megabyte"), new string('"', 1 << 20));
        var topic = (await aws.Sns[0].CreateTopicAsync("megabyte", Token)).TopicArn;
        await aws.Sns[0].SubscribeAsync(topic, "sqs", ArnOf(url), Token);
        Assert.Equal("InvalidParameter", await CodeAsync(aws.Sns[0].PublishAsync(topic, text[..262_145], Token)));
        await aws.Sns[0].SetTopicAttributesAsync(topic, "MaximumMessageSize", "1048576", Token);

        await aws.Sns[0].PublishAsync(topic, text, Token);

        Assert.Equal(1, (await aws.CountAsync(url)).Visible);
        Assert.Equal(text, (string?)JsonNode.Parse((await aws.ReceiveAsync(url, 1))[0].Body)!["Message"]);
    }

    private static MessageAttributeValue ValueOf(string[] parts) => parts[1][0] == 'B'
        ? new() { DataType = parts[1], BinaryValue = new(Convert.FromBase64String(parts[2])) }
        : new() { DataType = parts[1], StringValue = parts[2] };

    private async Task ReceiveAllAndReleaseAsync(string url)
    {
        var message = (await aws.ReceiveAsync(url, 1))[0];
        var received = message.MessageAttributes.Select(static one => $"{one.Key} {one.Value.DataType} "
            + (one.Value.StringValue ?? Convert.ToBase64String(one.Value.BinaryValue.ToArray())));
        Assert.Equal(Attributes.Order(), received.Order());
        Assert.Equal(("g", Trace), (message.Attributes["MessageGroupId"], message.Attributes["AWSTraceHeader"]));
        await aws.Sqs[0].ChangeMessageVisibilityAsync(url, message.ReceiptHandle, 0, Token);
    }
}
