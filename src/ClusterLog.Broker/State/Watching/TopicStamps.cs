using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.State.Watching;

/// <summary>When one topic and its partitions last changed, as far as clients see it. Owned by <see cref="ChangeStamps"/>.</summary>
internal sealed class TopicStamps(string name)
{
    private long[] _partitions = [];
    private long _createdAt;

    public string Name { get; } = name;

    /// <summary>The topic; null once it is deleted.</summary>
    public TopicInfo? Info { get; private set; }

    /// <summary>Whether who follows all topics follows this one: not where it is the brokers' own.</summary>
    public bool IsAmongAll => Info is not { IsInternal: true };

    /// <summary>When anything of it last changed.</summary>
    public long ChangedAt { get; private set; }

    /// <summary>Takes what the topic is from now on. False where that makes no difference to clients.</summary>
    public bool Follow(TopicInfo? info, long now)
    {
        var before = Info;
        Info = info;
        if (info is null || before?.CreatedAt != info.CreatedAt)
        {
            (_createdAt, ChangedAt) = (now, now);
            _partitions = new long[info?.Partitions.Length ?? 0];
            return true;
        }

        // Consumers follow the splits, and whether the topic is still being copied.
        var hasChanged = info.ReplicaCount != before.ReplicaCount
            || (info.Config.Splits is not null && info.Config != before.Config);
        Array.Resize(ref _partitions, info.Partitions.Length);
        for (var i = 0; i < _partitions.Length; i++)
        {
            if (i >= before.Partitions.Length || !HaveSameBrokers(before.Partitions[i], info.Partitions[i]))
            {
                _partitions[i] = now;
                hasChanged = true;
            }
        }

        ChangedAt = hasChanged ? now : ChangedAt;
        return hasChanged;
    }

    /// <summary>A partition has another leader, or none.</summary>
    public void FollowLeader(int partition, long now) => _partitions[partition] = ChangedAt = now;

    /// <summary>What has changed since: all of a topic that did not exist then.</summary>
    public TopicChange Since(long since) => Info is null
        ? TopicChange.Missing(Name)
        : new TopicChange(Name, Info, _createdAt > since
            ? Info.Partitions
            : [.. Info.Partitions.Where(partition => _partitions[partition.Partition] > since)]);

    private static bool HaveSameBrokers(PartitionInfo one, PartitionInfo other) =>
        one.Replicas == other.Replicas
        || one.Replicas.Select(static replica => replica.Value).SequenceEqual(other.Replicas.Select(static replica => replica.Value));
}
