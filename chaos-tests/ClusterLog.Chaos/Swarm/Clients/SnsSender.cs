using System.Globalization;
using Amazon.SimpleNotificationService;
using Amazon.SimpleNotificationService.Model;
using ClusterLog.Chaos.Workloads.Gateways;

namespace ClusterLog.Chaos.Swarm.Clients;

/// <summary>AWSSDK.SimpleNotificationService, on a standard topic that delivers to the lane's queue.</summary>
internal static class SnsSender
{
    public static async Task SendAsync(Sender sender, CancellationToken cancellationToken)
    {
        // As on AWS, a topic confirms messages for a queue that does not exist, such as one whose creation was refused.
        using var sqs = SqsClients.Connect(sender.PickBroker());
        await sqs.GetQueueUrlAsync(sender.Topic, cancellationToken);

        var config = AwsConnection.Configure(new AmazonSimpleNotificationServiceConfig(), sender.PickBroker().Aws);
        using var sns = new AmazonSimpleNotificationServiceClient(AwsConnection.AnyCredentials, config);
        var topicArn = await SubscribeAsync(sns, sender.Topic, cancellationToken);
        await foreach (var batch in sender.BatchesAsync(cancellationToken))
        {
            var messages = batch.Select(
                static (entry, index) => new PublishBatchRequestEntry { Id = $"{index}", Message = entry.Body });
            var request = new PublishBatchRequest { TopicArn = topicArn, PublishBatchRequestEntries = [.. messages] };
            var response = await sns.PublishBatchAsync(request, cancellationToken);
            foreach (var sent in response.Successful ?? [])
            {
                sender.Ledger.Confirm(batch[int.Parse(sent.Id, CultureInfo.InvariantCulture)]);
            }
        }
    }

    // Both calls are idempotent, so a sender that connects again adds no second subscription.
    private static async Task<string> SubscribeAsync(
        AmazonSimpleNotificationServiceClient sns, string queue, CancellationToken cancellationToken)
    {
        var topicArn = (await sns.CreateTopicAsync(queue, cancellationToken)).TopicArn;
        var queueArn = topicArn.Replace(":sns:", ":sqs:", StringComparison.Ordinal);
        var request = new SubscribeRequest(topicArn, "sqs", queueArn)
        {
            Attributes = new() { ["RawMessageDelivery"] = "true" },
        };
        await sns.SubscribeAsync(request, cancellationToken);
        return topicArn;
    }
}
