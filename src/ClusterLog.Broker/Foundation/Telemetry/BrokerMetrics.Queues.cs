using System.Diagnostics.Metrics;

namespace ClusterLog.Broker.Foundation.Telemetry;

/// <content>Work that subscriptions hand out, as the leaders of its partitions count it.</content>
internal sealed partial class BrokerMetrics
{
    private Counter<long> _queueDelivered = null!;
    private Counter<long> _queueAcked = null!;
    private Counter<long> _queueReleased = null!;
    private Counter<long> _queueFailed = null!;
    private Counter<long> _queueExpired = null!;
    private Counter<long> _queueDead = null!;
    private Counter<long> _queueCopied = null!;
    private Counter<long> _queueTrimmed = null!;
    private Counter<long> _queueFiltered = null!;
    private Counter<long> _queueDropped = null!;
    private Counter<long> _queueShed = null!;

    /// <summary>Records of a partition led here have moved on in its queues.</summary>
    public void QueuesChanged(in QueueCounts counts)
    {
        Add(_queueDelivered, counts.Delivered);
        Add(_queueAcked, counts.Acked);
        Add(_queueReleased, counts.Released);
        Add(_queueFailed, counts.Failed);
        Add(_queueExpired, counts.Expired);
        Add(_queueDead, counts.Dead);
        Add(_queueCopied, counts.Copied);
        Add(_queueTrimmed, counts.Trimmed);
        Add(_queueFiltered, counts.Filtered);
        Add(_queueDropped, counts.Dropped);
        Add(_queueShed, counts.Shed);

        static void Add(Counter<long> counter, long records)
        {
            if (records > 0)
            {
                counter.Add(records);
            }
        }
    }

    private void CreateQueueCounters()
    {
        _queueDelivered = Counter("queue.delivered", "{record}", "Records leased to workers, for the first time or again.");
        _queueAcked = Counter("queue.acked", "{record}", "Records that workers have done.");
        _queueReleased = Counter("queue.released", "{record}", "Records that were given back without a failure.");
        _queueFailed = Counter("queue.failed", "{record}", "Records that have failed or were rejected, as their workers said.");
        _queueExpired = Counter("queue.expired", "{record}", "Records taken back since their lease had run out.");
        _queueDead = Counter("queue.dead", "{record}", "Records that have failed too often, or were rejected, and go to the dead letters.");
        _queueCopied = Counter("queue.copied", "{record}", "Dead letters that have arrived in their topic.");
        _queueTrimmed = Counter("queue.trimmed", "{record}", "Records that retention has deleted before they were done.");
        _queueFiltered = Counter("queue.filtered", "{record}", "Records that no worker gets, since their subscription does not want them.");
        _queueDropped = Counter("queue.dropped", "{record}", "Dead records that somebody has taken out of the way of their key.");
        _queueShed = Counter("queue.shed", "{record}", "Records that were given up undone, since too many waited in their queue.");
    }

    private void ObserveQueues(GaugeCache gauges)
    {
        Depth("ready", "Records that no worker had yet", static depth => depth.Ready);
        Depth("delayed", "Records that are not due yet, about", static depth => depth.Delayed);
        Depth("leased", "Records that workers have", static depth => depth.Leased);
        Depth("waiting", "Records that have failed or were given back, and come again", static depth => depth.Waiting);
        Depth("dead", "Records on their way to the dead letters", static depth => depth.Dead);
        Depth("parked", "Dead letters that hold back the later records of their keys", static depth => depth.Parked);
        _meter.CreateObservableGauge(
            Prefix + "subscription.dead_letters",
            () => gauges.Read().Survey.LetterDepths.Select(static depth =>
                new Measurement<long>(depth.Letters, Tags(depth.Subscription, depth.Topic))),
            "{record}",
            "Dead letters that were neither redriven nor purged, by subscription and topic; of those whose topic for them is led here.");
        Rate("produced", "Records that have come, wanted by a filter or not", static depth => depth.Produced);
        Rate("delivered", "Records that workers were given", static depth => depth.LastMinute.Delivered);
        Rate("redelivered", "Records that workers were given again", static depth => depth.LastMinute.Redelivered);
        Rate("acked", "Records that workers have done", static depth => depth.LastMinute.Acked);
        Rate("failed", "Records that have failed or whose lease ran out", static depth => depth.LastMinute.Failed + depth.LastMinute.Expired);
        _meter.CreateObservableGauge(
            Prefix + "subscription.processing",
            () => gauges.Read().Survey.QueueDepths.Where(static depth => depth.LastMinute.Acked > 0).Select(static depth =>
                new Measurement<double>(depth.LastMinute.WorkedMs / 1_000.0 / depth.LastMinute.Acked, Tags(depth))),
            "s",
            "How long workers had what they have done in the last minute, on average, by subscription and topic; of partitions led here.");
        _meter.CreateObservableGauge(
            Prefix + "subscription.oldest",
            () => gauges.Read().Survey.QueueDepths.Select(static depth =>
                new Measurement<double>(depth.Oldest.TotalSeconds, Tags(depth))),
            "s",
            "How old the oldest record is that is not done, by subscription and topic; of partitions led here.");
        Gauge(
            "subscription.hidden",
            "{subscription}",
            "Subscriptions that are not shown, since the work of others is older, or there are too many.",
            () => gauges.Read().Survey.QueueDepthsHidden);

        void Depth(string name, string description, Func<QueueDepth, long> value) => _meter.CreateObservableGauge(
            Prefix + $"subscription.{name}.records",
            () => gauges.Read().Survey.QueueDepths.Select(depth => new Measurement<long>(value(depth), Tags(depth))),
            "{record}",
            $"{description}, by subscription and topic; of partitions led here.");

        void Rate(string name, string description, Func<QueueDepth, long> value) => _meter.CreateObservableGauge(
            Prefix + $"subscription.{name}.last_minute",
            () => gauges.Read().Survey.QueueDepths.Select(depth => new Measurement<long>(value(depth), Tags(depth))),
            "{record}",
            $"{description}, in the last minute, by subscription and topic; of partitions led here.");
    }

    private static KeyValuePair<string, object?>[] Tags(in QueueDepth depth) => Tags(depth.Subscription, depth.Topic);

    private static KeyValuePair<string, object?>[] Tags(string subscription, string topic) =>
        [new("subscription", subscription), new("topic", topic)];
}
