namespace ClusterLog.Broker.State.Groups;

/// <summary>A topic that a consumer group consumes, or has offsets of.</summary>
/// <param name="name">The topic's name.</param>
/// <param name="createdAt">The metadata entry that created it: another topic of the same name is another one.</param>
internal sealed class GroupTopic(string name, long createdAt)
{
    private readonly List<GroupPartition> _partitions = [];

    public string Name { get; } = name;

    public long CreatedAt { get; } = createdAt;

    /// <summary>How many partitions the last plan has shared out; 0 where nobody subscribes to the topic.</summary>
    public int PlannedCount { get; set; }

    /// <summary>Partitions from this number on were created after the group subscribed; null if there are none.</summary>
    public int? FirstAdded { get; set; }

    /// <summary>Those of which something is known, and all before them.</summary>
    public IReadOnlyList<GroupPartition> Partitions => _partitions;

    public GroupPartition? Find(int partition) =>
        (uint)partition < (uint)_partitions.Count ? _partitions[partition] : null;

    /// <summary>Makes room for so many partitions; gives how many are new.</summary>
    public int Grow(int count)
    {
        var before = _partitions.Count;
        while (_partitions.Count < count)
        {
            _partitions.Add(new GroupPartition(this, _partitions.Count));
        }

        return _partitions.Count - before;
    }
}
