using System.Threading.Channels;
using Google.Api.Gax;
using Google.Cloud.PubSub.V1;

namespace ClusterLog.Frameworks;

/// <summary>Google's clients with default settings. They find the broker through PUBSUB_EMULATOR_HOST.</summary>
public static class PubSubApplication
{
    private const int Count = 300;
    private const EmulatorDetection Local = EmulatorDetection.EmulatorOnly;

    private static readonly TopicName Orders = new("shop", "orders");
    private static readonly TopicName Failed = new("shop", "failed");

    public static async Task RunAsync()
    {
        var (billing, support) = await CreateResourcesAsync();
        await using var publisher = await new PublisherClientBuilder
        {
            TopicName = Orders,
            EmulatorDetection = Local,
            Settings = new() { EnableMessageOrdering = true },
        }.BuildAsync();
        await Task.WhenAll(
            Enumerable.Range(0, Count).Select(number => publisher.PublishAsync("customer", $"{number}")));
        await publisher.PublishAsync(new PubsubMessage { Attributes = { ["test"] = "filtered" } });
        await publisher.PublishAsync("poison");

        // Order 150 fails once. The client still hands over the rest of its batch, which is acknowledged without being
        // billed. As at Google, those orders must come again after 150.
        var next = 0;
        var (billed, letters, attempts) = (Channel.CreateUnbounded<string>(), Channel.CreateUnbounded<string>(), 0);
        var billingRun = billing.StartAsync((message, _) => Reply(message.Data.ToStringUtf8() switch
        {
            "poison" => false,
            "150" when Interlocked.Increment(ref attempts) == 1 => false,
            var text when text != $"{next}" => true,
            _ => billed.Writer.TryWrite($"{next++}"),
        }));
        var supportRun = support.StartAsync((message, _) => Reply(letters.Writer.TryWrite(
            $"{message.Data.ToStringUtf8()} from {message.Attributes["CloudPubSubDeadLetterSourceSubscription"]}")));
        for (var number = 0; number < Count; number++)
        {
            await billed.NextAsync($"{number}");
        }

        await letters.NextAsync("poison from billing");
        await Task.WhenAll(billing.DisposeAsync().AsTask(), support.DisposeAsync().AsTask(), billingRun, supportRun);
    }

    private static Task<SubscriberClient.Reply> Reply(bool isDone) =>
        Task.FromResult(isDone ? SubscriberClient.Reply.Ack : SubscriberClient.Reply.Nack);

    private static async Task<(SubscriberClient Billing, SubscriberClient Support)> CreateResourcesAsync()
    {
        var topics = await new PublisherServiceApiClientBuilder { EmulatorDetection = Local }.BuildAsync();
        var subscriptions = await new SubscriberServiceApiClientBuilder { EmulatorDetection = Local }.BuildAsync();
        await Task.WhenAll(topics.CreateTopicAsync(Orders), topics.CreateTopicAsync(Failed));
        Subscription billing = new()
        {
            TopicAsTopicName = Orders,
            Filter = "NOT attributes:test",
            EnableMessageOrdering = true,
            DeadLetterPolicy = new() { DeadLetterTopic = Failed.ToString() },
        };
        Subscription support = new() { TopicAsTopicName = Failed, EnableExactlyOnceDelivery = true };
        return (await SubscribeAsync("billing", billing), await SubscribeAsync("support", support));

        async Task<SubscriberClient> SubscribeAsync(string id, Subscription subscription)
        {
            var name = subscription.SubscriptionName = new("shop", id);
            await subscriptions.CreateSubscriptionAsync(subscription);
            return await new SubscriberClientBuilder { SubscriptionName = name, EmulatorDetection = Local }
                .BuildAsync();
        }
    }
}
