using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Controllers.Growth;

/// <summary>
/// Watches parents for batches with keys that have moved to a child. Before the split they delay it, and afterwards
/// they are counted. Thread safe.
/// </summary>
internal sealed class StaleWrites(BrokerMetrics metrics, TimeProvider time)
{
    /// <summary>Twice the time for which Kafka clients keep metadata by default.</summary>
    private const long WatchMs = 10 * 60_000;

    private readonly ConcurrentDictionary<GroupId, Watch> _parents = new();

    // Not an event, whose list would be copied for each of thousands of connections.
    private readonly ConcurrentDictionary<Action<TopicInfo>, bool> _listeners = new();

    /// <summary>The listener gets each topic that grows, to make its client fetch metadata.</summary>
    public void AddListener(Action<TopicInfo> listener) => _listeners[listener] = true;

    public void RemoveListener(Action<TopicInfo> listener) => _listeners.TryRemove(listener, out _);

    /// <summary>This broker has just heard of the topic's latest growth.</summary>
    public void Begin(TopicInfo topic, GrowthStep step)
    {
        var now = time.GetMilliseconds();
        foreach (var ended in _parents.Where(one => now - one.Value.BeganAt > WatchMs))
        {
            _parents.TryRemove(ended);
        }

        foreach (var parent in topic.Partitions.Take(step.From))
        {
            _parents[parent.Group] = new(now);
        }

        foreach (var (listener, _) in _listeners)
        {
            listener(topic);
        }
    }

    /// <summary>Looks at a valid batch for a topic that has grown.</summary>
    /// <param name="sender">Stands for the connection.</param>
    /// <param name="mayDelay">Whether the producer is about to learn the count, so that the split waits for it.</param>
    public void Observe(
        PartitionInfo partition,
        GrowthStep step,
        ReadOnlyMemory<byte> batch,
        object sender,
        bool isFromKafka,
        bool mayDelay)
    {
        var now = time.GetMilliseconds();
        if (partition.Partition >= step.From || !_parents.TryGetValue(partition.Group, out var watch)
            || now - watch.BeganAt > WatchMs || watch.OtherRules.TryGetValue(sender, out _))
        {
            return;
        }

        var fit = MovedKeys.Judge(batch, partition.Partition, step, isFromKafka);
        if (fit == KeyFit.None)
        {
            watch.OtherRules.TryAdd(sender, sender);
        }
        else if (fit == KeyFit.Earlier && step.Offsets[partition.Partition] != ParentSplit.Pending)
        {
            metrics.GrowthUnordered("late_batch");
        }
        else if (fit == KeyFit.Earlier && mayDelay)
        {
            Volatile.Write(ref watch.StaleAt, now);
        }
    }

    /// <summary>Milliseconds since the growth was heard of, and since the last stale batch or that time.</summary>
    public (long Watched, long Quiet) AgeOf(GroupId parent)
    {
        var now = time.GetMilliseconds();
        return _parents.TryGetValue(parent, out var watch)
            ? (now - watch.BeganAt, now - Volatile.Read(ref watch.StaleAt))
            : (long.MaxValue, long.MaxValue);
    }

    private sealed class Watch(long beganAt)
    {
        public long StaleAt = beganAt;

        public long BeganAt { get; } = beganAt;

        /// <summary>The senders that use no known hash. Some of their batches would look stale by chance.</summary>
        public ConditionalWeakTable<object, object> OtherRules { get; } = [];
    }
}
