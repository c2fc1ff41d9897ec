using System.Text;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.Tests.ByHand;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Broker.Tests.State.Retention;

/// <summary>A subscribed partition on three brokers with a manual clock, whose limits are chosen by name.</summary>
internal sealed class TimedTopic : IDisposable
{
    public const long Second = 1_000;
    public const long Hour = 3_600 * Second;
    public const long Year = 365 * 24 * Hour;

    /// <summary>The value of every age limit.</summary>
    public const long Age = 20 * Second;

    public TimedTopic()
    {
        Hand.Cluster.Time.Advance(TimeSpan.FromMilliseconds(2 * Year));
        Limit("none");
    }

    public HandSurvivors Hand { get; } = new();

    public Partition Partition => Hand.Partition;

    /// <summary>The offsets that wait for a worker, due or not.</summary>
    public long[] Waiting =>
    [
        .. Partition.Queues.WaitingRanges(Hand.Info.Subscriptions[0], Partition.HighWatermark)
            .SelectMany(static range => Enumerable.Range(0, (int)(range.End - range.First)).Select(i => range.First + i)),
    ];

    public void Dispose() => Hand.Dispose();

    /// <summary>Replaces the limits. Each size limit holds fewer than 10 records.</summary>
    public void Limit(string name, int failuresMax = 5)
    {
        var words = name.Split(' ');
        var depth = new DepthLimits
        {
            AgeMs = words.Contains("depth.age") ? Age : 0,
            Records = words.Contains("depth.records") ? 5 : 0,
            Bytes = words.Contains("depth.bytes") ? 6_000 : 0,
            Overflow = words.Contains("reject") ? Overflow.Reject : words.Contains("hold") ? Overflow.Hold : Overflow.DropOldest,
        };
        var config = new TopicConfig
        {
            Cleanup = CleanupPolicy.Delete | (words.Contains("acked") ? CleanupPolicy.Acked : words.Contains("compact") ? CleanupPolicy.Compact : 0),
            RetentionMs = words.Contains("retention.time") ? Age : TopicConfig.Unlimited,
            RetentionBytes = words.Contains("retention.bytes") ? 8_000 : TopicConfig.Unlimited,
            Depth = words.Contains("topic") ? depth : DepthLimits.None,
        };
        var settings = HandQueue.Subscription.Settings with
        {
            Depth = words.Contains("subscription") ? depth : DepthLimits.None,
            FailuresMax = failuresMax,
            IsByKey = words.Contains("key"),
        };
        var info = HandQueue.Subscribed(Hand.Info with { Config = config }, settings);
        Hand.Follow(words.Contains("unsubscribed") ? info with { Subscriptions = [] } : info);
    }

    /// <summary>Sends one record of 1,000 bytes, from a producer whose clock is off by <paramref name="skew"/>.</summary>
    public HandReply Send(long delay = 0, long skew = 0, string id = "", string? key = null)
    {
        using var builder = new RecordBatchBuilder();
        var delivery = new DeliveryAttributes(0, delay > 0 ? Partition.UnixNow + delay : 0, "") { MessageId = id };
        var value = Encoding.UTF8.GetBytes(HandSurvivors.ValueAt(Partition.HighWatermark));
        builder.Append(Partition.UnixNow + skew, key is null ? default(ReadOnlyMemory<byte>?) : Encoding.UTF8.GetBytes(key), value, delivery: delivery);
        return Hand.Cluster.Produce(Hand.Leader, Hand.Info, builder.Build(-1, -1, -1).ToArray());
    }

    /// <summary>Sends records until every limit is exceeded, and lets the limits act.</summary>
    public void ExceedLimits()
    {
        for (var i = 0; i < 20; i++)
        {
            Assert.Equal(ErrorCode.None, Send().Code);
        }

        Pass(2 * Age);
    }

    /// <summary>Advances the clock, with three more seconds before and after for the brokers' timers.</summary>
    public void Pass(long milliseconds)
    {
        Run();
        Hand.Cluster.Time.Advance(TimeSpan.FromMilliseconds(milliseconds));
        Run();

        void Run()
        {
            for (var i = 0; i < 3; i++)
            {
                Hand.Cluster.Time.Advance(TimeSpan.FromMilliseconds(800));
                Hand.Step();
            }
        }
    }

    public QueueLease[] Receive() => Hand.Receive(Hand.Queue);

    public void Settle(QueueLease lease, SettleVerb verb, long delay = 0) =>
        Assert.Equal([ErrorCode.None], Hand.Queue.Settle(Hand.Leader, HandQueue.Item(lease, verb, (int)delay)));
}
