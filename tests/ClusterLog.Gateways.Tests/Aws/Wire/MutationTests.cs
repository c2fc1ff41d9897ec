using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using ClusterLog.Gateways.Tests.Clusters;
using static ClusterLog.Gateways.Tests.Aws.Clusters.AwsCluster;

namespace ClusterLog.Gateways.Tests.Aws.Wire;

/// <summary>Mutates valid requests. The broker allows no push destinations, so none of them can make it connect anywhere.</summary>
public sealed partial class MutationTests
{
    private const string Topic = "&TopicArn=arn:aws:sns:r:0:t";
    private const string Authorization = "AWS4-HMAC-SHA256 Credential=k/20260101/r/sqs/aws4_request, SignedHeaders=host, Signature=0";

    private static readonly string[] Odd = ["", "null", "[]", "{}", "-1", "1e999", "99999999999", "\"\"", "\\ud800", "\\u0000", "%00", "%FF", "%EF%BF%BF", "1.1", "*", new('[', 99), new('x', 300)];

    // An action and JSON, or a form. Text before '|' is not mutated, which bounds the number of queues and topics. The first five set up.
    private static readonly string[] Samples =
    [
        """CreateQueue {"QueueName":"d",|"tags":{"k":"v"}}""",
        "Action=CreateQueue&QueueName=q&|Attribute.1.Name=MessageRetentionPeriod&Attribute.1.Value=60",
        """CreateQueue {"QueueName":"f.fifo",|"Attributes":{"FifoQueue":"true"}}""",
        "Action=CreateTopic&Name=t&|Attributes.entry.1.key=DisplayName&Attributes.entry.1.value=x&Tags.member.1.Key=k&Tags.member.1.Value=v",
        "Action=Subscribe&Protocol=sqs&Endpoint=arn:aws:sqs:r:0:q" + Topic + "&|Attributes.entry.1.key=FilterPolicy&Attributes.entry.1.value=" + Filter,
        "Action=SetSubscriptionAttributes&SubscriptionArn=@subscription&AttributeName=FilterPolicy&AttributeValue=|" + Filter,
        """SendMessage |{"QueueUrl":"q","MessageBody":"x","DelaySeconds":1,"MessageAttributes":{"a":{"DataType":"Binary","BinaryValue":"AP8="}}}""",
        """SendMessageBatch |{"QueueUrl":"f.fifo","Entries":[{"Id":"a","MessageBody":"x","MessageGroupId":"g","MessageDeduplicationId":"d"}]}""",
        """ReceiveMessage |{"QueueUrl":"f.fifo","MaxNumberOfMessages":10,"VisibilityTimeout":1,"AttributeNames":["All"],"ReceiveRequestAttemptId":"r"}""",
        "|Action=ReceiveMessage&QueueUrl=q&AttributeName.1=All&MessageAttributeName.1=.*",
        """DeleteMessageBatch |{"QueueUrl":"q","Entries":[{"Id":"a","ReceiptHandle":"@receipt"}]}""",
        "|Action=ChangeMessageVisibility&QueueUrl=q&VisibilityTimeout=5&ReceiptHandle=@receipt",
        """Action=SetQueueAttributes&QueueUrl=q&Attribute.Name=RedrivePolicy&Attribute.Value=|{"deadLetterTargetArn":"arn:aws:sqs:r:0:d","maxReceiveCount":2}""",
        """Action=SetQueueAttributes&QueueUrl=d&Attribute.Name=Policy&Attribute.Value=|{"Statement":[{"Effect":"Allow","Principal":"*","Action":"sqs:*","Condition":{"ArnLike":{"aws:SourceArn":"arn:aws:sns:r:0:t"}}}]}""",
        "|Action=GetQueueAttributes&QueueUrl=d&AttributeName.1=All",
        """TagQueue |{"QueueUrl":"q","Tags":{"k":"v"}}""",
        """ListQueues |{"QueueNamePrefix":"q","MaxResults":1,"NextToken":"ZA"}""",
        """StartMessageMoveTask |{"SourceArn":"arn:aws:sqs:r:0:d","DestinationArn":"arn:aws:sqs:r:0:q"}""",
        "|Action=ListMessageMoveTasks&SourceArn=arn:aws:sqs:r:0:d&MaxResults=10",
        "|Action=GetSubscriptionAttributes&SubscriptionArn=@subscription",
        "|Action=ConfirmSubscription&Token=0" + Topic,
        "|Action=Publish&Message=x&MessageAttributes.entry.1.Name=a&MessageAttributes.entry.1.Value.DataType=String.Array&MessageAttributes.entry.1.Value.StringValue=[1,\"x\"]" + Topic,
        """|Action=Publish&Subject=s&MessageStructure=json&Message={"default":"x","sqs":"y"}""" + Topic,
        "|Action=PublishBatch&PublishBatchRequestEntries.member.1.Id=a&PublishBatchRequestEntries.member.1.Message=x" + Topic,
    ];

    private static string Filter => """{"a":["x",{"numeric":[">",0,"<",9]},{"anything-but":{"wildcard":"p*"}}],"$or":[{"b":[{"exists":false}]},{"c":[{"cidr":"127.0.0.0/8"}]}]}""";

    [Fact]
    [Trait("Category", "Sweep")]
    public Task Requests_CauseErrorsOnly() => FuzzAsync(3_000);

    [Fact(Explicit = true)]
    public async Task AMillionRequests_CauseErrorsOnly() => Assert.InRange(await FuzzAsync(1_000_000), long.MinValue, 64 << 20);

    /// <summary>Returns how much the heap has grown.</summary>
    private static async Task<long> FuzzAsync(int requests)
    {
        await using var cluster = await GatewayCluster.StartAsync(1);
        using var http = new HttpClient { BaseAddress = new(cluster.AwsUrl()) };
        List<string> answers = [];
        foreach (var sample in Samples.Take(5).Concat(["|Action=SendMessage&QueueUrl=q&MessageBody=x", "|Action=ReceiveMessage&QueueUrl=q&WaitTimeSeconds=20"]))
        {
            answers.Add((await SendAsync(http, sample, null)).Body);
        }

        var samples = Array.ConvertAll(Samples, sample => sample.Replace("@subscription", Find(answers[4], "SubscriptionArn")).Replace("@receipt", Find(answers[6], "ReceiptHandle")));
        var (accepted, heap) = (0, GC.GetTotalMemory(forceFullCollection: true));

        await Parallel.ForAsync(0, requests, new ParallelOptions { MaxDegreeOfParallelism = 32 }, async (seed, _) =>
        {
            var (status, body) = await SendAsync(http, samples[seed % samples.Length], new Random(seed));
            var malformed = Record.Exception(() => body.StartsWith('{') ? JsonElement.Parse(body) : (object)XElement.Parse(body));
            Assert.True(status < 500 && malformed is null, $"Seed {seed}: {status} {body} {malformed}");
            Interlocked.Add(ref accepted, status == 200 ? 1 : 0);
        });

        Assert.InRange(accepted, requests / 100, requests / 2);
        Assert.Equal(200, (await SendAsync(http, Samples[6], null)).Status);
        var growth = GC.GetTotalMemory(forceFullCollection: true) - heap;
        TestContext.Current.TestOutputHelper!.WriteLine($"{accepted} of {requests} accepted; the heap grew by {growth >> 20} MiB.");
        return growth;

        static string Find(string xml, string name) => XElement.Parse(xml).Descendants().Single(one => one.Name.LocalName == name).Value;
    }

    private static async Task<(int Status, string Body)> SendAsync(HttpClient http, string sample, Random? random)
    {
        var parts = sample.Split(' ', '|');
        using var request = new HttpRequestMessage(HttpMethod.Post, "/") { Content = new ByteArrayContent(Encoding.Latin1.GetBytes(parts[^2] + Mutate(parts[^1], random))) };
        request.Headers.TryAddWithoutValidation("Authorization", string.Concat(Mutate(Authorization, random?.Next(10) == 0 ? random : null).Where(static c => c is >= ' ' and <= '~')));
        if (parts.Length == 3)
        {
            request.Headers.Add("X-Amz-Target", "AmazonSQS." + parts[0]);
        }

        using var response = await http.SendAsync(request, Token);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync(Token));
    }

    private static string Mutate(string text, Random? random)
    {
        for (var left = random?.Next(1, 3) ?? 0; left > 0 && Values().Matches(text) is [_, ..] values; left--)
        {
            var (at, value) = (random!.Next(text.Length), values[random.Next(values.Count)]);
            text = random.Next(8) switch
            {
                0 => text[..at],
                1 => text.Insert(at, text[random.Next(at)..at]),
                2 => text.Remove(at, 1).Insert(at, $"{(char)random.Next(256)}"),
                3 or 4 => text.Insert(at, Odd[random.Next(Odd.Length)]),
                var kind => text.Remove(value.Index, value.Length).Insert(value.Index, kind == 5 ? values[random.Next(values.Count)].Value : Odd[random.Next(Odd.Length)]),
            };
        }

        return text;
    }

    [GeneratedRegex("""  "[^"]*" | \w+  """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Values();
}
