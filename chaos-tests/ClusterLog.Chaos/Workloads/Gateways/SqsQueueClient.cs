using Amazon.Runtime;
using Amazon.SQS;
using Amazon.SQS.Model;

namespace ClusterLog.Chaos.Workloads.Gateways;

/// <summary>AWSSDK.SQS on a standard queue. It has fixed credentials and a loopback endpoint, and contacts nothing else.</summary>
internal sealed class SqsQueueClient(GatewayTargets targets, string queue) : IQueueClient
{
    private string _url = "";

    public string Protocol => "SQS";

    public async Task DeclareAsync(int broker, CancellationToken cancellationToken)
    {
        using var sqs = Connect(broker);
        _url = (await sqs.CreateQueueAsync(queue, cancellationToken)).QueueUrl;
    }

    public async Task SendAsync(int broker, IAsyncEnumerable<string[]> batches, Action<string> confirmed, CancellationToken cancellationToken)
    {
        using var sqs = Connect(broker);
        await foreach (var batch in batches)
        {
            var response = await sqs.SendMessageBatchAsync(_url, [.. batch.Select(static body => new SendMessageBatchRequestEntry(body, body))], cancellationToken);
            response.Successful?.ForEach(entry => confirmed(entry.Id));
        }
    }

    public async Task ReceiveAsync(int broker, Func<string, bool> accept, CancellationToken cancellationToken)
    {
        using var sqs = Connect(broker);
        while (true)
        {
            var response = await sqs.ReceiveMessageAsync(
                new ReceiveMessageRequest(_url) { MaxNumberOfMessages = 10, WaitTimeSeconds = 2, VisibilityTimeout = 5 }, cancellationToken);
            var done = (response.Messages ?? []).Where(message => accept(message.Body))
                .Select(static (message, i) => new DeleteMessageBatchRequestEntry($"{i}", message.ReceiptHandle)).ToList();
            await (done.Count > 0 ? sqs.DeleteMessageBatchAsync(_url, done, cancellationToken) : Task.CompletedTask);
        }
    }

    private AmazonSQSClient Connect(int broker) => new(
        new BasicAWSCredentials(targets.Key.Id, targets.Key.Secret),
        AwsConnection.Configure(new AmazonSQSConfig(), $"{targets.Brokers[broker].Aws}", targets.Trust));
}
