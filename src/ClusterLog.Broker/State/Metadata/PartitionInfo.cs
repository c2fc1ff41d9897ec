using System.Collections.Immutable;
using ClusterLog.Protocol;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Where one partition lives.</summary>
/// <param name="Topic">The topic's name.</param>
/// <param name="Partition">The partition's number within its topic; from 0.</param>
/// <param name="Group">Its Raft group; never used again for another.</param>
/// <param name="CreatedAt">The metadata entry that created it.</param>
/// <param name="Founders">
/// The replicas that the group began with, of incarnation 0: its membership before the first change in its log.
/// </param>
/// <param name="Replicas">
/// The replicas that there are to be, one a broker at most; the first is the preferred leader. The incarnation of one
/// that is not a founder is the metadata entry that placed it, so that a replica which left and came back is another.
/// </param>
internal sealed record PartitionInfo(
    string Topic,
    int Partition,
    GroupId Group,
    LogIndex CreatedAt,
    ImmutableArray<ReplicaId> Founders,
    ImmutableArray<ReplicaId> Replicas)
{
    /// <summary>Its topic's settings.</summary>
    public TopicConfig Config { get; init; } = TopicConfig.Default;

    /// <summary>Whether its topic is one of the brokers' own: it holds no records.</summary>
    public bool IsInternal { get; init; }

    /// <summary>Whether it coordinates consumer groups instead of holding records.</summary>
    public bool IsCoordinator => IsInternal && Topic != InternalTopics.Audit;

    /// <summary>The metadata entry that last said which replicas there are to be. A leader goes by no earlier one than those before it.</summary>
    public LogIndex AssignedAt { get; init; } = CreatedAt;

    /// <summary>
    /// Replicas that are to be no longer, and that the group may still count on: they run until its leader has reported that
    /// they are out. Until then a broker that is to hold the partition again goes on as the same replica.
    /// </summary>
    public ImmutableArray<ReplicaId> Leaving { get; init; } = [];

    /// <summary>The brokers that held it before the move that is under way, preferred leader first; none where there is none.</summary>
    public ImmutableArray<int> MovesFrom { get; init; } = [];

    /// <summary>When that move began, in Unix milliseconds by the clock of the metadata's leader; 0 where there is none.</summary>
    public long MovingSince { get; init; }

    /// <summary>
    /// The metadata entry that last changed its durability; zero where it has the one that it was created with. The group's own
    /// log says from where on the change holds.
    /// </summary>
    public LogIndex DurabilityAt { get; init; }

    /// <summary>Whether the group's leader has yet to report that its log says so, on the disks of a majority.</summary>
    public bool IsDurabilityPending { get; init; }

    /// <summary>Whether a client chose its first replica, which then leads whenever it can.</summary>
    public bool IsPinned { get; init; }

    /// <summary>The replica count of a manual assignment, if it differs from the topic's; otherwise 0.</summary>
    public int OwnReplicaCount { get; init; }

    /// <summary>Null unless its replicas are known to hold different records.</summary>
    public Dispute? Dispute { get; init; }

    /// <summary>The subscriptions to its topic, by name or by pattern.</summary>
    public ImmutableArray<SubscriptionInfo> Subscriptions { get; init; } = [];

    /// <summary>
    /// Those whose workers get its records: none where the topic's settings do not go with queues. Patterns may describe such topics, and
    /// have them from the first record on once that has changed.
    /// </summary>
    public ImmutableArray<SubscriptionInfo> ServedSubscriptions
    {
        get
        {
            if (IsDurabilityPending || Config.IsRestoring || Config.RefuseQueues(allowsCompaction: true) is not null)
            {
                return [];
            }

            var isCompacted = Config.Cleanup.Has(CleanupPolicy.Compact);
            return isCompacted ? SubscriptionIndex.Of(Subscriptions).OfShareGroups : Subscriptions;
        }
    }

    /// <summary>
    /// The metadata entry as of which <see cref="Subscriptions"/> are all there are: one that is not among them, and has no higher
    /// <see cref="SubscriptionInfo.Id"/>, is deleted. Others may be newer than what this broker has heard.
    /// </summary>
    public LogIndex SubscriptionsAt { get; init; }

    /// <summary>Whether the group's leader has yet to report that its members are those that there are to be.</summary>
    public bool IsMoving => !MovesFrom.IsEmpty;

    /// <summary>Whether it refuses records, because producers may still write its keys to its parent.</summary>
    public bool IsClosed => Config.Splits?.ParentOf(Partition) is { IsPending: true };

    /// <summary>Whether a growth has added it.</summary>
    public bool HasParent => Config.Splits?.ParentOf(Partition) is not null;

    /// <summary>Whether its records replace those of the same keys in its ancestors, which are trimmed first.</summary>
    public bool ReplacesAncestors => Config.Cleanup.Has(CleanupPolicy.Compact) && HasParent;

    /// <summary>Whether a growth has moved some of its keys to other partitions.</summary>
    public bool HasChildren => Partition < Config.Splits?.Last.From;

    /// <summary>The latest entry that placed one of the replicas.</summary>
    public LogIndex LastPlacedAt => Replicas.Aggregate(CreatedAt, (last, replica) => LogIndex.Max(last, PlacedAt(replica)));

    /// <summary>Whether a move is adding a replica on a broker. The partition does not rely on it yet.</summary>
    public bool IsMovingTo(int broker) => IsMoving && !MovesFrom.Contains(broker) && !ReplicaOn(broker).IsNone;

    /// <summary>How many replicas it should have.</summary>
    public int ReplicaCountIn(MetadataSnapshot snapshot) =>
        OwnReplicaCount > 0 ? OwnReplicaCount : snapshot.Topics[Topic].ReplicaCount;

    /// <summary>The metadata entry that placed a replica.</summary>
    public LogIndex PlacedAt(ReplicaId replica) =>
        replica.Incarnation == 0 ? CreatedAt : new LogIndex(replica.Incarnation);

    /// <summary>The subscription to its topic with an id; null where there is none, as far as is known here.</summary>
    public SubscriptionInfo? FindSubscription(LogIndex id) => SubscriptionIndex.Of(Subscriptions).Find(id);

    /// <summary>The one of <see cref="ServedSubscriptions"/> with a name; null where there is none.</summary>
    public SubscriptionInfo? FindServed(string name) => SubscriptionIndex.Of(ServedSubscriptions).Find(name);

    /// <summary>
    /// Whether a subscription is paused as of this description, which may be newer than the argument. The readers of an
    /// AMQP stream are paused with the stream, and so are retired queues and all subscriptions of a read-only topic.
    /// </summary>
    public bool IsPaused(SubscriptionInfo subscription) =>
        Config.IsReadOnly
        || (FindSubscription(subscription.Id) ?? subscription).Settings is { IsPaused: true } or { IsRetired: true }
        || (subscription.Settings.Policy.AutoDeletes is true
            && QueueNames.IsReader(subscription.Name, Topic)
            && FindServed(Topic) is { Settings.IsPaused: true });

    /// <summary>The replica on a broker; none where it is to hold none.</summary>
    public ReplicaId ReplicaOn(int broker) => Find(Replicas, broker);

    /// <summary>The replica that runs on a broker: one that is to be there, or one that is leaving; else none.</summary>
    public ReplicaId RunningOn(int broker) =>
        Find(Replicas, broker) is { IsNone: false } placed ? placed : Find(Leaving, broker);

    /// <summary>The message of <see cref="ErrorCode.ReadOnlyMirror"/>.</summary>
    public string DescribeReadOnly() => Config.IsDemoted
        ? $"Topic \"{Topic}\" is read-only, because it was demoted: {Config.Demotion}"
        : $"Topic \"{Topic}\" is a read-only mirror of link \"{Config.MirrorLink}\". Write to its source, "
            + $"or run \"clusterlog link promote {Config.MirrorLink}\".";

    public override string ToString() => $"{Topic}/{Partition}";

    private static ReplicaId Find(ImmutableArray<ReplicaId> replicas, int broker)
    {
        foreach (var replica in replicas)
        {
            if (replica.Value == broker)
            {
                return replica;
            }
        }

        return ReplicaId.None;
    }
}
