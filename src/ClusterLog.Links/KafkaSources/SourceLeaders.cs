using System.Collections.Concurrent;
using ClusterLog.Protocol;

namespace ClusterLog.Links.KafkaSources;

/// <summary>What the readers of one source know about its leaders. It outlives them. Thread safe.</summary>
internal sealed class SourceLeaders(TimeProvider time)
{
    /// <summary>By then, a leader that was replaced without knowing it has stepped down.</summary>
    public static readonly TimeSpan DoubtMax = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<string, SourceLeader[]> _byTopic = [];
    private readonly ConcurrentDictionary<TopicPartition, (int Epoch, long Since)> _shortLogs = [];

    public void Set(string topic, SourceLeader[] leaders) => _byTopic[topic] = leaders;

    public SourceLeader Of(TopicPartition partition) =>
        _byTopic.TryGetValue(partition.Topic, out var leaders) && (uint)partition.Partition < leaders.Length
            ? leaders[partition.Partition]
            : new(-1, -1);

    /// <summary>
    /// Notes that a leader's log ends before the position, and returns whether that proves a truncation. A leader of a
    /// later epoch than the last copied batch must have that batch. Any other may be stale, and gets some time.
    /// </summary>
    public bool ConfirmShortLog(TopicPartition partition, int leaderEpoch, long mark)
    {
        var now = (Epoch: leaderEpoch, Since: time.GetTimestamp());
        var first = _shortLogs.AddOrUpdate(partition, now, (_, known) => known.Epoch == leaderEpoch ? known : now);
        return (mark >= 0 && leaderEpoch > mark) || time.GetElapsedTime(first.Since) >= DoubtMax;
    }

    public void ForgetShortLog(TopicPartition partition)
    {
        if (_shortLogs.ContainsKey(partition))
        {
            _shortLogs.TryRemove(partition, out _);
        }
    }
}
