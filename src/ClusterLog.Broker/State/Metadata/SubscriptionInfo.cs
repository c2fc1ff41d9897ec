using System.Collections.Immutable;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Filters;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>A named view of the records of one topic, or several, as work that is done once for all who take part. Immutable.</summary>
/// <param name="Name">A name that a topic could have; unique among subscriptions.</param>
/// <param name="Topic">The topic's name, or patterns for names: see <see cref="Includes"/>.</param>
/// <param name="Id">The metadata entry that created it; never that of another.</param>
/// <param name="CreationId">The creating command's id, by which a repeated command is known.</param>
/// <param name="ProducerIds">The first of the <see cref="ProducerIdCount"/> producer ids that are set aside for its dead letters.</param>
/// <param name="Starts">
/// The first offset that is work, by partition. Those that were added later are not in it. Of a pattern: <see cref="TopicStarts"/>.
/// </param>
/// <param name="Settings">What an operator has decided about it.</param>
internal sealed record SubscriptionInfo(
    string Name,
    string Topic,
    LogIndex Id,
    long CreationId,
    long ProducerIds,
    ImmutableArray<long> Starts,
    SubscriptionSettings Settings)
{
    /// <summary>How the names of topics for dead letters end that nobody has chosen.</summary>
    public const string DeadLetterSuffix = RedriveSubscription.TopicSuffix;

    /// <summary>The <see cref="TopicStarts"/> of what begins with the first record everywhere.</summary>
    public static ImmutableSortedDictionary<string, ImmutableArray<long>> NoStarts { get; } =
        ImmutableSortedDictionary.Create<string, ImmutableArray<long>>(StringComparer.Ordinal);

    /// <summary>What an operator has decided about it.</summary>
    public SubscriptionSettings Settings
    {
        get;
        init
        {
            field = value;
            Filter = RecordFilter.Parse(value.RoutingKeys, value.Filter);
        }
    } = Settings;

    /// <summary>Which of the topic's records are work here; null where all are.</summary>
    public RecordFilter? Filter { get; private init; } = RecordFilter.Parse(Settings.RoutingKeys, Settings.Filter);

    /// <summary>What <see cref="Topic"/> holds where it is no name; else null.</summary>
    public RoutingPatterns? Patterns { get; } = TopicName.IsPattern(Topic) ? TopicPatterns.Parse(Topic) : null;

    /// <summary>Of a pattern: <see cref="Starts"/> of topics that were there before it.</summary>
    public ImmutableSortedDictionary<string, ImmutableArray<long>> TopicStarts { get; init; } = NoStarts;

    /// <summary>
    /// Whether its tokens begin elsewhere in each group: so with patterns, and with all that are created from
    /// <see cref="FeatureLevel.WideQueues"/> on. It never changes, or tokens that workers have would be void.
    /// </summary>
    public bool HasTokensByGroup { get; init; } = TopicName.IsPattern(Topic);

    /// <summary>How many recoveries from a lost majority have invalidated its lease tokens.</summary>
    public int TokenEpoch { get; init; }

    /// <summary>Whether it is a <see cref="RedriveSubscription"/>: letters go in their order, however urgent their records were.</summary>
    public bool IsOfLetters => Settings.DeadLetterTopic.Length == 0 && Name.EndsWith(RedriveSubscription.Suffix, StringComparison.Ordinal);

    /// <summary>Its name before it was retired, or else its name.</summary>
    public string FormerName => Settings.IsRetired ? Settings.RetiredFrom : Name;

    /// <summary>Whether it is retired together with its topic, which therefore takes no more records.</summary>
    public bool IsRetiredWithTopic => Settings.IsRetired && Name == Topic;

    /// <summary>How many producer ids it needs: one for each partition that it may ever get.</summary>
    public long ProducerIdCount => Patterns is null ? MetadataLimits.PartitionsPerTopicMax : MetadataLimits.GroupsMax;

    /// <summary>
    /// Whether it is to a topic of this name. That never changes, whatever becomes of topics: a queue is dropped only with its
    /// subscription or its topic. Patterns leave out topics for dead letters, which would go round in circles.
    /// </summary>
    public bool Includes(string topic) => Patterns is null
        ? topic == Topic
        : topic != Settings.DeadLetterTopic
            && !topic.EndsWith(DeadLetterSuffix, StringComparison.Ordinal)
            && Patterns.Matches(topic);

    /// <summary>The first offset of a partition that is work: 0 in those that were added later.</summary>
    public long StartOf(PartitionInfo partition)
    {
        var starts = Patterns is null ? Starts
            : partition.CreatedAt < Id ? TopicStarts.GetValueOrDefault(partition.Topic, [])
            : [];
        return partition.Partition < starts.Length ? starts[partition.Partition] : 0;
    }

    /// <summary>What tells a partition from all others that the subscription ever has, also from those of deleted topics.</summary>
    public long NumberOf(PartitionInfo partition) => Patterns is null ? partition.Partition : (long)partition.Group.Value;

    /// <summary>The producer id of the dead letters that come from a partition: nobody else writes with it.</summary>
    public long LetterProducerOf(PartitionInfo partition) => ProducerIds + NumberOf(partition);

    /// <summary>
    /// Whether an unfinished offset may have lost its record: to compaction, because a share group has read an
    /// aborted one, which links and backups leave out, or while a parent had <c>durability=memory</c>.
    /// </summary>
    public bool MayLackRecords(PartitionInfo partition) =>
        partition.Config.MayHaveCompacted
        || Settings.ShareGroup.Length > 0
        || (partition.HasChildren && partition.DurabilityAt != LogIndex.Zero);
}
