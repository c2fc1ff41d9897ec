using System.Globalization;
using System.Net;
using Amazon.Runtime;
using Amazon.SQS;
using Amazon.SQS.Model;
using ClusterLog.Chaos.Swarm.Ledgers;
using ClusterLog.Chaos.Workloads.Gateways;

namespace ClusterLog.Chaos.Swarm.Clients;

/// <summary>AWSSDK.SQS on a standard queue.</summary>
internal static class SqsClients
{
    /// <summary>Adds a subscription to the topic of that name.</summary>
    public static async Task CreateQueueAsync(Site.Broker broker, string name, CancellationToken cancellationToken)
    {
        using var sqs = Connect(broker);
        var request = new CreateQueueRequest(name) { Attributes = new() { ["VisibilityTimeout"] = "3" } };
        try
        {
            await sqs.CreateQueueAsync(request, cancellationToken);
        }
        catch (AmazonSQSException error) when (error.StatusCode == HttpStatusCode.BadRequest)
        {
            throw new RefusedException(error.Message, error);
        }
        catch (AmazonServiceException error)
        {
            throw new IOException($"SQS's CreateQueue failed: {error.Message}", error);
        }
    }

    public static async Task SendAsync(Sender sender, CancellationToken cancellationToken)
    {
        using var sqs = Connect(sender.PickBroker());
        var url = (await sqs.GetQueueUrlAsync(sender.Topic, cancellationToken)).QueueUrl;
        await foreach (var batch in sender.BatchesAsync(cancellationToken))
        {
            var messages = batch.Select(static (entry, index) => new SendMessageBatchRequestEntry
            {
                Id = $"{index}",
                MessageBody = entry.Body,
                DelaySeconds = (int?)entry.Delay?.TotalSeconds,
            });
            var response = await sqs.SendMessageBatchAsync(url, [.. messages], cancellationToken);
            foreach (var sent in response.Successful ?? [])
            {
                sender.Ledger.Confirm(batch[int.Parse(sent.Id, CultureInfo.InvariantCulture)]);
            }
        }
    }

    public static async Task WorkAsync(Reader reader, CancellationToken cancellationToken)
    {
        using var sqs = Connect(reader.PickBroker());
        var url = (await sqs.GetQueueUrlAsync(reader.Name, cancellationToken)).QueueUrl;
        var request = new ReceiveMessageRequest(url) { MaxNumberOfMessages = 10, WaitTimeSeconds = 2 };
        while (true)
        {
            var response = await sqs.ReceiveMessageAsync(request, cancellationToken);
            var receipts = (response.Messages ?? [])
                .ToLookup(message => reader.Take(message.Body), static message => message.ReceiptHandle);
            if (receipts.Contains(Handling.Accept))
            {
                var done = receipts[Handling.Accept]
                    .Select(static (receipt, index) => new DeleteMessageBatchRequestEntry($"{index}", receipt));
                await sqs.DeleteMessageBatchAsync(url, [.. done], cancellationToken);
            }

            foreach (var receipt in receipts[Handling.Fail])
            {
                await sqs.ChangeMessageVisibilityAsync(url, receipt, visibilityTimeout: 0, cancellationToken);
            }
        }
    }

    public static AmazonSQSClient Connect(Site.Broker broker) =>
        new(AwsConnection.AnyCredentials, AwsConnection.Configure(new AmazonSQSConfig(), broker.Aws));
}
