using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.State.Watching;

/// <summary>
/// When each topic, and the list of brokers, last changed as far as clients see it. What has changed since some time is found
/// without a look at what has not. Time is counted in looks at the cluster. Not thread safe.
/// </summary>
internal sealed class ChangeStamps
{
    /// <summary>Most deleted topics that are remembered. Who last heard before the deletion of a forgotten one is told everything.</summary>
    public const int DeletedTopicsMax = 1_000;

    private readonly Dictionary<string, LinkedListNode<TopicStamps>> _topics = new(StringComparer.Ordinal);

    // The topic that changed last stands last.
    private readonly LinkedList<TopicStamps> _inOrder = new();
    private readonly Queue<LinkedListNode<TopicStamps>> _deleted = new();
    private long _brokersChangedAt;
    private long _forgottenUpTo;

    /// <summary>The metadata at the last look.</summary>
    public MetadataSnapshot Snapshot { get; private set; } = MetadataSnapshot.Empty;

    /// <summary>The last look; what changes after it gets a higher stamp.</summary>
    public long Now { get; private set; }

    /// <summary>Looks at the metadata, and at groups that have other leaders than at the last look.</summary>
    public void Look(MetadataSnapshot snapshot, IEnumerable<GroupId> led)
    {
        Now++;
        var before = Snapshot;
        Snapshot = snapshot;
        if (!ReferenceEquals(before.Topics, snapshot.Topics))
        {
            FollowTopics(before);
        }

        foreach (var group in led)
        {
            FollowLeader(group);
        }

        if (!ReferenceEquals(before.Brokers, snapshot.Brokers)
            && !before.Brokers.Values.Select(AddressOf).SequenceEqual(snapshot.Brokers.Values.Select(AddressOf)))
        {
            _brokersChangedAt = Now;
        }
    }

    /// <summary>Whether brokers have changed since.</summary>
    public bool HaveBrokersChangedSince(long since) => _brokersChangedAt > since;

    /// <summary>The names of all topics that have changed since.</summary>
    public string[] NamesSince(long since) => [.. ChangedSince(since).Select(static topic => topic.Name)];

    /// <summary>Whether something has changed since for who follows all topics.</summary>
    public bool HasAnySince(long since) => ChangedSince(since).Any(static topic => topic.IsAmongAll);

    /// <summary>What has changed since for who follows these topics, or all where they are null.</summary>
    /// <param name="since">The time of the last answer; 0 for none.</param>
    /// <param name="topics">What that answer was about too.</param>
    /// <param name="newTopics">What it was not about.</param>
    public MetadataChanges Since(long since, IReadOnlyCollection<string>? topics, IReadOnlyCollection<string> newTopics)
    {
        var isWhole = since < Math.Max(1, _forgottenUpTo);
        var known = isWhole ? 0 : since;
        var changes = topics is null
            ? ChangedSince(known).Where(topic => topic.IsAmongAll && (!isWhole || topic.Info is not null)).Select(topic => topic.Since(known))
            : topics.Where(name => isWhole || _topics.GetValueOrDefault(name)?.Value.ChangedAt > known)
                .Select(name => Tell(name, known));
        return new MetadataChanges(
            Now,
            isWhole,
            Snapshot,
            isWhole || HaveBrokersChangedSince(since),
            [.. changes, .. newTopics.Select(name => Tell(name, since: 0))]);
    }

    private static (int Id, string Host, int Port) AddressOf(BrokerInfo broker) =>
        (broker.BrokerId, broker.ClientHost, broker.ClientPort);

    private TopicChange Tell(string name, long since) =>
        _topics.TryGetValue(name, out var topic) ? topic.Value.Since(since) : TopicChange.Missing(name);

    private IEnumerable<TopicStamps> ChangedSince(long since)
    {
        for (var node = _inOrder.Last; node is not null && node.Value.ChangedAt > since; node = node.Previous)
        {
            yield return node.Value;
        }
    }

    private void FollowTopics(MetadataSnapshot before)
    {
        foreach (var (name, _, topic) in Snapshot.Topics.ChangesSince(before.Topics))
        {
            if (!_topics.TryGetValue(name, out var node))
            {
                _topics.Add(name, node = _inOrder.AddLast(new TopicStamps(name)));
            }

            Follow(node, topic);
            if (topic is null)
            {
                _deleted.Enqueue(node);
            }
        }

        ForgetDeleted();
    }

    private void Follow(LinkedListNode<TopicStamps> node, TopicInfo? topic)
    {
        if (node.Value.Follow(topic, Now))
        {
            MoveToEnd(node);
        }
    }

    private void FollowLeader(GroupId group)
    {
        // A group that is not known yet has its leader told with its topic.
        if (Snapshot.ByGroup.TryGetValue(group, out var partition) && _topics.TryGetValue(partition.Topic, out var node)
            && node.Value.Info?.Partitions.ElementAtOrDefault(partition.Partition)?.Group == group)
        {
            node.Value.FollowLeader(partition.Partition, Now);
            MoveToEnd(node);
        }
    }

    private void MoveToEnd(LinkedListNode<TopicStamps> node)
    {
        _inOrder.Remove(node);
        _inOrder.AddLast(node);
    }

    private void ForgetDeleted()
    {
        while (_deleted.Count > DeletedTopicsMax)
        {
            // One that was created again since is there, and stays.
            var node = _deleted.Dequeue();
            var topic = node.Value;
            if (topic.Info is null && _topics.GetValueOrDefault(topic.Name) == node)
            {
                _topics.Remove(topic.Name);
                _inOrder.Remove(node);
                _forgottenUpTo = Math.Max(_forgottenUpTo, topic.ChangedAt);
            }
        }
    }
}
