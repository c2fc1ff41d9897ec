using System.Xml.Linq;
using Amazon.SQS.Model;
using ClusterLog.Gateways.Tests.Aws.Clusters;
using ClusterLog.Gateways.Tests.Clusters;
using static ClusterLog.Gateways.Tests.Aws.Clusters.AwsCluster;

namespace ClusterLog.Gateways.Tests.Aws.Sqs;

public sealed class FullSizeTests(AwsCluster aws)
{
    private const int BytesMax = 1 << 20;

    [Fact]
    public async Task BodyAndAttributesAtTheLimit_AreDeadLetteredAndMovedBackWhole()
    {
        (string, string)[] fifo = [("FifoQueue", "true"), ("ContentBasedDeduplication", "true")];
        var dead = await aws.CreateAsync("full-dead.fifo", fifo);
        var policy = $$"""{"deadLetterTargetArn":"{{ArnOf(dead)}}","maxReceiveCount":"1"}""";
        var url = await aws.CreateAsync("full.fifo", [.. fifo, ("RedrivePolicy", policy)]);

        // The SDK writes each of these characters as six.
        var (body, value) = (new string('<', BytesMax - 1007), new string('v', 1000));
        var request = new SendMessageRequest(url, body)
        {
            MessageGroupId = "g",
            MessageAttributes = new() { ["a"] = new() { DataType = "String", StringValue = value } },
        };
        await aws.Sqs[0].SendMessageAsync(request, Token);
        request.MessageBody += "x";
        Assert.Equal("InvalidParameterValue", await CodeAsync(aws.Sqs[0].SendMessageAsync(request, Token)));

        await aws.Sqs[0].ChangeMessageVisibilityAsync(url, (await aws.ReceiveAsync(url, 1))[0].ReceiptHandle, 0, Token);
        await GatewayCluster.UntilAsync(
            async () => await aws.ReceiveAsync(url, 0) is [] && (await aws.CountAsync(dead)).Visible == 1);
        await aws.Sqs[0].StartMessageMoveTaskAsync(new() { SourceArn = ArnOf(dead) }, Token);

        var moved = (await aws.ReceiveAsync(url, 1))[0];
        Assert.True(body == moved.Body);
        Assert.Equal(value, moved.MessageAttributes["a"].StringValue);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task TenFullBodies_ThroughTheQueryProtocol_ComeInOneReceive()
    {
        var (url, body) = (await aws.CreateAsync("full-forms"), new string('é', BytesMax / 2));
        using var http = new HttpClient();
        for (var i = 0; i < 10; i++)
        {
            await PostAsync(new() { ["Action"] = "SendMessage", ["MessageBody"] = body });
        }

        var reply = await PostAsync(new() { ["Action"] = "ReceiveMessage", ["MaxNumberOfMessages"] = "10" });

        Assert.Equal(10, reply.Descendants().Count(one => one.Name.LocalName == "Body" && one.Value == body));

        async Task<XElement> PostAsync(Dictionary<string, string> form)
        {
            using var content = new FormUrlEncodedContent(form);
            using var response = await http.PostAsync(url, content, Token);
            return XElement.Parse(await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(Token));
        }
    }
}
