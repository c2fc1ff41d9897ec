using System.Text.Json.Nodes;
using ClusterLog.Client;

namespace ClusterLog.Amqp.Management;

/// <summary>Message counts and rates, from what the leaders of partitions report.</summary>
internal static class QueueStatistics
{
    private const double WindowSeconds = 60;

    public static QueueDepth DepthOf(IReadOnlyList<SubscriptionProgress> partitions) => new(
        partitions.Sum(static one => one.Ready),
        partitions.Sum(static one => one.Delayed),
        partitions.Sum(static one => one.Retrying),
        partitions.Sum(static one => one.InFlight),
        Consumers: 0)
    {
        Uninspected = partitions.Sum(static one => one.Uninspected),
    };

    /// <summary>As in queue.declare, messages that are not due yet are not ready.</summary>
    public static JsonObject AddCounts(JsonObject item, QueueDepth depth)
    {
        item["messages"] = depth.Ready + depth.InFlight;
        item["messages_ready"] = depth.Ready;
        item["messages_unacknowledged"] = depth.InFlight;

        // RabbitMQ too leaves out the statistics that it does not have yet.
        if (depth.Delayed > 0 || depth.Uninspected == 0)
        {
            item["messages_delayed"] = depth.Delayed + depth.Retrying;
        }

        return item;
    }

    /// <summary>Averages over the last minute. Brokers keep no totals, so there are none.</summary>
    public static JsonObject RatesOf(IReadOnlyList<SubscriptionProgress> partitions)
    {
        var rates = new JsonObject();
        Add("publish_details", static minute => minute.Produced);
        Add("deliver_get_details", static minute => minute.Delivered);
        Add("redeliver_details", static minute => minute.Redelivered);
        Add("ack_details", static minute => minute.Acked);
        return rates;

        void Add(string name, Func<SubscriptionActivity, long?> count)
        {
            if (partitions.All(one => count(one.LastMinute) is not null))
            {
                var rate = partitions.Sum(one => count(one.LastMinute)!.Value) / WindowSeconds;
                rates[name] = new JsonObject { ["rate"] = Math.Round(rate, 3) };
            }
        }
    }
}
