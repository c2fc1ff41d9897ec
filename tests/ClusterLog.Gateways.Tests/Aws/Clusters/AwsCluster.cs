using Amazon.Kinesis;
using Amazon.Runtime;
using Amazon.SimpleNotificationService;
using Amazon.SQS;
using Amazon.SQS.Model;
using ClusterLog.Client;
using ClusterLog.Gateways.Tests.Aws.Clusters;
using ClusterLog.Gateways.Tests.Clusters;

[assembly: AssemblyFixture(typeof(AwsCluster))]

namespace ClusterLog.Gateways.Tests.Aws.Clusters;

/// <summary>Three brokers, and AWS's own clients for each. The clients do not retry, so that no failure is hidden.</summary>
public sealed class AwsCluster : IAsyncLifetime
{
    public static CancellationToken Token => TestContext.Current.CancellationToken;

    public AmazonSQSClient[] Sqs { get; private set; } = [];

    public AmazonSimpleNotificationServiceClient[] Sns { get; private set; } = [];

    public AmazonKinesisClient[] Kinesis { get; private set; } = [];

    public ClusterLogClient Native => Brokers.Client;

    internal GatewayCluster Brokers { get; private set; } = null!;

    public static T Config<T>(string url)
        where T : ClientConfig, new() => new() { ServiceURL = url, AuthenticationRegion = "us-east-1", MaxErrorRetry = 0 };

    public static string NameOf(string url) => url.Split('/')[^1];

    public static string ArnOf(string url) => "arn:aws:sqs:us-east-1:000000000000:" + NameOf(url);

    public static async Task<string> CodeAsync(Task call) => (await Assert.ThrowsAnyAsync<AmazonServiceException>(() => call)).ErrorCode;

    public async ValueTask InitializeAsync()
    {
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        Brokers = await GatewayCluster.StartAsync(3, static options => options.Push.AllowedDestinations = GatewayCluster.Host);
        Sqs = [.. Enumerable.Range(1, 3).Select(id => new AmazonSQSClient("test", "test", Config<AmazonSQSConfig>(Brokers.AwsUrl(id))))];
        Kinesis = [.. Enumerable.Range(1, 3).Select(id =>
            new AmazonKinesisClient("test", "test", Config<AmazonKinesisConfig>(Brokers.AwsUrl(id))))];
        Sns = [.. Enumerable.Range(1, 3).Select(id => new AmazonSimpleNotificationServiceClient("test", "test", Config<AmazonSimpleNotificationServiceConfig>(Brokers.AwsUrl(id))))];
    }

    public ValueTask DisposeAsync()
    {
        Array.ForEach<IDisposable>([.. Sqs, .. Sns, .. Kinesis], static client => client.Dispose());
        return Brokers.DisposeAsync();
    }

    public async Task<string> CreateAsync(string name, params (string Name, string Value)[] attributes) =>
        (await Sqs[0].CreateQueueAsync(new CreateQueueRequest(name) { Attributes = attributes.ToDictionary() }, Token)).QueueUrl;

    /// <summary>Receives on the second broker until there are this many messages, and fails on more.</summary>
    public async Task<List<Message>> ReceiveAsync(string url, int count)
    {
        List<Message> messages = [];
        await GatewayCluster.UntilAsync(async () =>
        {
            var request = new ReceiveMessageRequest(url) { MaxNumberOfMessages = 10, WaitTimeSeconds = count > 0 ? 20 : 0, MessageAttributeNames = ["All"], MessageSystemAttributeNames = ["All"] };
            messages.AddRange((await Sqs[1].ReceiveMessageAsync(request, Token)).Messages ?? []);
            return messages.Count >= count;
        });
        Assert.Equal(count, messages.Count);
        return messages;
    }

    public async Task<(int Visible, int InFlight, int Delayed)> CountAsync(string url)
    {
        var queue = await Sqs[2].GetQueueAttributesAsync(url, ["All"], Token);
        return (queue.ApproximateNumberOfMessages, queue.ApproximateNumberOfMessagesNotVisible, queue.ApproximateNumberOfMessagesDelayed);
    }
}
