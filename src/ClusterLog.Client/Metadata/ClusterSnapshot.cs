using ClusterLog.Client.Connections;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Metadata;

/// <summary>What is known of the cluster at one time, put together of what brokers have told. Immutable.</summary>
internal sealed class ClusterSnapshot
{
    private readonly Dictionary<string, MetadataTopic> _topics;

    private ClusterSnapshot(
        long version,
        string clusterId,
        int controllerId,
        IReadOnlyDictionary<int, BrokerAddress> brokers,
        Dictionary<string, MetadataTopic> topics)
    {
        (Version, ClusterId, ControllerId, Brokers, _topics) = (version, clusterId, controllerId, brokers, topics);
    }

    /// <summary>Before any broker was asked.</summary>
    public static ClusterSnapshot Empty { get; } =
        new(0, string.Empty, 0, new Dictionary<int, BrokerAddress>(), new(StringComparer.Ordinal));

    /// <summary>The highest metadata version that was told: it grows with changes of brokers and topics, not of leaders.</summary>
    public long Version { get; }

    public string ClusterId { get; }

    /// <summary>The broker that leads the metadata; 0 if none does.</summary>
    public int ControllerId { get; }

    public IReadOnlyDictionary<int, BrokerAddress> Brokers { get; }

    /// <summary>Whether a leader is known of each partition of the topics that were asked about.</summary>
    public bool KnowsAllLeaders => _topics.Values.All(static topic =>
        topic.Partitions.All(static partition => partition.LeaderId != 0));

    /// <summary>
    /// The same with what a broker has told since: all that it knows of topics, or only the partitions that have changed.
    /// It may be the last to hear of anything, so of each topic the one that was created last stays, and of each partition the
    /// leader of the higher term.
    /// </summary>
    public ClusterSnapshot With(MetadataResponse told)
    {
        var isLater = told.MetadataVersion > Version;
        var topics = told.Topics.Count == 0 ? _topics : new Dictionary<string, MetadataTopic>(_topics, StringComparer.Ordinal);
        foreach (var topic in told.Topics)
        {
            topics[topic.Name] = Newer(
                topic with { Partitions = [.. topic.Partitions.OrderBy(static partition => partition.Partition)] }, isLater);
        }

        var brokers = told.Brokers.Count == 0 || told.MetadataVersion < Version ? Brokers : WithLeaders(told.Brokers, topics);
        return new ClusterSnapshot(
            Math.Max(Version, told.MetadataVersion), told.ClusterId, told.ControllerId, brokers, topics);
    }

    /// <summary>
    /// The same with a leader that was heard of otherwise; this one, where that is no news. Leaders of one partition are
    /// told apart by their terms.
    /// </summary>
    public ClusterSnapshot With(TopicPartition id, PartitionLeader leader)
    {
        if (FindPartition(id) is not { } known || leader.Term <= known.LeaderTerm)
        {
            return this;
        }

        var topic = _topics[id.Topic];
        var topics = new Dictionary<string, MetadataTopic>(_topics, StringComparer.Ordinal)
        {
            [id.Topic] = Merge(topic, [known with { LeaderId = leader.BrokerId, LeaderTerm = leader.Term }]),
        };
        var brokers = new Dictionary<int, BrokerAddress>(Brokers) { [leader.BrokerId] = leader.Address };
        return new ClusterSnapshot(Version, ClusterId, ControllerId, brokers, topics);
    }

    /// <summary>The same without a topic that nobody asks about any more.</summary>
    public ClusterSnapshot Without(string topic)
    {
        var topics = new Dictionary<string, MetadataTopic>(_topics, StringComparer.Ordinal);
        return topics.Remove(topic) ? new ClusterSnapshot(Version, ClusterId, ControllerId, Brokers, topics) : this;
    }

    /// <summary>The topic as it was told, perhaps only an error; null if nobody was asked about it.</summary>
    public MetadataTopic? FindTopic(string name) => _topics.GetValueOrDefault(name);

    /// <summary>The topic's id; empty if the topic is unknown, or brokers are too old to send ids.</summary>
    public Guid FindTopicId(string name) => FindTopic(name)?.TopicId ?? Guid.Empty;

    /// <summary>The partition; null if the topic or the partition is not known.</summary>
    public MetadataPartition? FindPartition(TopicPartition id) =>
        _topics.TryGetValue(id.Topic, out var topic) && topic.Error == ErrorCode.None
        && (uint)id.Partition < (uint)topic.Partitions.Count
            ? topic.Partitions[id.Partition]
            : null;

    /// <summary>Where the leader listens, and what makes it this leader; null if none is known.</summary>
    public PartitionLeader? FindLeader(TopicPartition id) =>
        FindPartition(id) is { } partition && Brokers.TryGetValue(partition.LeaderId, out var address)
            ? new PartitionLeader(partition.LeaderId, partition.LeaderTerm, address)
            : null;

    private MetadataTopic Newer(MetadataTopic told, bool isLater)
    {
        if (!_topics.TryGetValue(told.Name, out var known))
        {
            return told;
        }

        if (told.CreatedAt != 0 && known.CreatedAt != 0 && told.CreatedAt != known.CreatedAt)
        {
            return told.CreatedAt > known.CreatedAt ? told : known;
        }

        // Who does not tell when it was created tells all of it. As of later metadata it may be another topic of that name,
        // whose terms begin anew.
        var isSame = (told.CreatedAt != 0 && told.CreatedAt == known.CreatedAt) || !isLater;
        if (!isSame || TopicIds.Differ(told.TopicId, known.TopicId) || told.Error != ErrorCode.None || known.Error != ErrorCode.None)
        {
            return told;
        }

        // The date stays with it: by that alone a few partitions that are told later are known to be a part, and not all of it.
        var createdAt = Math.Max(told.CreatedAt, known.CreatedAt);
        var id = told.TopicId == Guid.Empty ? known.TopicId : told.TopicId;
        var splits = told.Splits?.Version > (known.Splits?.Version ?? -1) ? told.Splits : known.Splits;
        var merged = known with { ReplicaCount = told.ReplicaCount, CreatedAt = createdAt, TopicId = id };
        return Merge(merged with { Splits = splits }, told.Partitions);
    }

    /// <summary>A topic with partitions that have changed or were added, in their order.</summary>
    private static MetadataTopic Merge(MetadataTopic known, IReadOnlyList<MetadataPartition> changed)
    {
        var partitions = known.Partitions.ToList();
        foreach (var partition in changed)
        {
            if (partition.Partition >= partitions.Count)
            {
                partitions.Add(partition);
                continue;
            }

            var before = partitions[partition.Partition];
            partitions[partition.Partition] = partition.LeaderTerm >= before.LeaderTerm
                ? partition
                : partition with { LeaderId = before.LeaderId, LeaderTerm = before.LeaderTerm };
        }

        return known with { Partitions = partitions };
    }

    /// <summary>The brokers that were told of, and those leaders that were heard of otherwise.</summary>
    private Dictionary<int, BrokerAddress> WithLeaders(
        IReadOnlyList<MetadataBroker> told, Dictionary<string, MetadataTopic> topics)
    {
        var brokers = told.ToDictionary(static broker => broker.Id, static broker => new BrokerAddress(broker.Host, broker.Port));
        foreach (var partition in topics.Values.SelectMany(static topic => topic.Partitions))
        {
            if (!brokers.ContainsKey(partition.LeaderId) && Brokers.TryGetValue(partition.LeaderId, out var address))
            {
                brokers.Add(partition.LeaderId, address);
            }
        }

        return brokers;
    }
}
