using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Queues;

/// <summary>Makes topics that are full of work, each with a subscription of the same name.</summary>
internal sealed class FilledQueues(string[] bootstrap, TimeProvider time) : IAsyncDisposable
{
    public const int ValueBytes = 100;

    public ClusterLogClient Client => field ??= Connect();

    /// <summary>One more client, which the caller disposes.</summary>
    public ClusterLogClient Connect() => new(new ClusterLogClientOptions { Bootstrap = bootstrap });

    /// <summary>Returns the name, once all records are acknowledged.</summary>
    /// <param name="recordOf">Makes a record of the topic's name and its number.</param>
    public async Task<string> CreateAsync(int partitions, int records, Func<string, int, ProducerRecord> recordOf, string order = "none")
    {
        var name = $"queues-{time.GetUtcNow().ToUnixTimeMilliseconds()}";
        await Client.Admin.CreateTopicAsync(name, partitions);
        await Client.Admin.CreateSubscriptionAsync(name, name, new SubscriptionOptions
        {
            Settings = new Dictionary<string, string> { [SubscriptionSetting.Order] = order },
        });

        Exception? failure = null;
        Action<DeliveryReport> onDelivery = report => failure ??= report.Error;
        await using var producer = Client.CreateProducer();
        for (var i = 0; i < records; i++)
        {
            await producer.EnqueueAsync(recordOf(name, i), onDelivery);
        }

        await producer.FlushAsync();
        return failure is null ? name : throw failure;
    }

    public ValueTask DisposeAsync() => Client.DisposeAsync();
}
