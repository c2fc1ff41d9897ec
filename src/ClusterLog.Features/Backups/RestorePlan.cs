using System.Collections.Immutable;
using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Schemas;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Catalog.Kinds;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Features.Backups;

/// <summary>
/// The commands that bring a backup's metadata into a cluster. A backup holds the whole <see cref="MetadataSnapshot"/>, so a new kind of
/// metadata only needs its commands in <see cref="Pending"/>, or a line in <see cref="RestoreOmissions"/>.
/// Creation ids mark what a restore has made, which lets it resume.
/// </summary>
/// <param name="Names">The topics to restore.</param>
/// <param name="NewName">The name for a single topic; empty for a whole cluster.</param>
/// <param name="Replicas">0 keeps each topic's count, up to the number of brokers.</param>
internal sealed record RestorePlan(long Id, MetadataSnapshot Source, IReadOnlySet<string> Names, string NewName, int Replicas)
{
    private const int CatalogBytesPerCommand = 256 << 10;

    public FinishRestoreCommand Finish => new(Id, IsWhole ? Source.Security : SecuritySnapshot.Empty);

    /// <summary>Whether the client restores the schemas, which <see cref="Source"/> does not hold.</summary>
    public bool RestoresSchemas { get; init; }

    /// <summary>Where each topic ends in the backup. Empty if the client is of release 0.3.0 or earlier.</summary>
    public IReadOnlyDictionary<string, TopicEnds> Ends { get; private init; } = new Dictionary<string, TopicEnds>();

    public bool IsWhole => NewName.Length == 0;

    public IEnumerable<TopicInfo> Topics => Names.Order(StringComparer.Ordinal).Select(name => Source.Topics[name]);

    public IEnumerable<SubscriptionInfo> Subscriptions => Source.Subscriptions.Values.Where(Restores);

    public IEnumerable<CatalogEntry> Definitions => RestoredEntries.Of(Source, HasOwner);

    /// <summary>Whether the entry makes its subscription a queue of a protocol, or the owner of its topic.</summary>
    public static bool DefinesQueue(CatalogEntry entry) =>
        CatalogKinds.Of(entry).Restore == RestoreScope.Queue && entry.Key.Resource == entry.OwnerSubscription;

    public IEnumerable<TopicInfo> Created(MetadataSnapshot target) =>
        Topics.Select(topic => target.Topics.GetValueOrDefault(NameOf(topic.Name))).OfType<TopicInfo>().Where(topic => topic.CreationId == Id);

    public void Validate()
    {
        if (Id <= 0 || Replicas < 0 || (!IsWhole && Names.Count != 1) || Names.Any(name => Source.Topics.GetValueOrDefault(name) is not { IsInternal: false }))
        {
            throw new BrokerException(ErrorCode.InvalidArgument, "A restore needs a positive id and topics of the backup, exactly one with a new name.");
        }
    }

    /// <param name="ends">One for each of the topics, or none.</param>
    public RestorePlan WithEnds(IReadOnlyList<string> topics, IReadOnlyList<TopicEnds> ends)
    {
        if (ends.Count > 0 && ends.Count != topics.Count)
        {
            throw new BrokerException(
                ErrorCode.InvalidArgument, $"Expected the end offsets of {topics.Count} topics; found {ends.Count}.");
        }

        Dictionary<string, TopicEnds> byName = [];
        foreach (var (name, end) in topics.Zip(ends))
        {
            if (end.Offsets.Count > Source.Topics[name].Partitions.Length || end.Offsets.Any(static one => one < 0))
            {
                throw new BrokerException(
                    ErrorCode.InvalidArgument, $"Expected one end offset of 0 or more per partition of '{name}'.");
            }

            byName[name] = end;
        }

        return this with { Ends = byName };
    }

    /// <summary>A whole restore starts only in an empty cluster. No restore touches a topic that is in use.</summary>
    public void RequireRoom(MetadataSnapshot target)
    {
        new LinkRestore(this).RequireRoom(target);
        var mustBeEmpty = IsWhole && !Created(target).Any();
        foreach (var topic in target.Topics.Values.Where(topic => !topic.IsInternal && !(topic.CreationId == Id && topic.Config.IsRestoring)))
        {
            if (mustBeEmpty || (IsWhole ? Names.Contains(topic.Name) : topic.Name == NewName))
            {
                var why = topic.CreationId == Id ? "this restore has already finished"
                    : topic.Config.IsRestoring ? "it belongs to an unfinished restore of another backup"
                    : IsWhole ? "a whole backup needs a cluster without topics"
                    : "restore it under another name with --as";
                throw new BrokerException(ErrorCode.TopicAlreadyExists, $"Topic '{topic.Name}' exists: {why}.");
            }
        }
    }

    /// <summary>What the target still lacks, in the order to propose it.</summary>
    public IEnumerable<MetadataCommand> Pending(MetadataSnapshot target)
    {
        var brokers = Math.Max(1, target.Brokers.Values.Count(static broker => broker.State == BrokerState.Active)
            + target.Founders.Count(founder => !target.Brokers.ContainsKey(founder) && !target.Removed.ContainsKey(founder)));
        var topics = Topics.Select(topic =>
            new CreateTopicCommand(NameOf(topic.Name), topic.Partitions.Length, Replicas > 0 ? Replicas : Math.Min(topic.ReplicaCount, brokers), Id, [])
            {
                Config = topic.Config with
                {
                    IsRestoring = true,
                    RetiredFrom = IsWhole ? topic.Config.RetiredFrom : "",
                    Lineage = LineageOf(topic, target),
                },
            });
        var subscriptions = Subscriptions.Where(one => !target.Subscriptions.ContainsKey(one.Name)).ToList();
        var deadLetters = subscriptions.Where(static one => one.Settings.DeadLetterTopic.Length > 0)
            .Select(one => new CreateTopicCommand(one.Settings.DeadLetterTopic, 1, Replicas, Id, []));
        var missing = topics.Concat(deadLetters).DistinctBy(static topic => topic.Name)
            .Where(topic => !target.Topics.ContainsKey(topic.Name));
        var links = new LinkRestore(this);
        return links.Pending(target)
            .Concat(missing.Select(links.Recreate))
            .Concat(subscriptions.Select(Recreate))
            .Concat(PendingCatalog(target))
            .Concat(PendingSchemaIds(target));
    }

    public long CreationIdOf(SubscriptionInfo original) => Id ^ (long)original.Id.Value;

    public string NameOf(string topic) => IsWhole ? topic : NewName;

    private bool Restores(SubscriptionInfo one) =>
        (one.Patterns is null ? Names.Contains(one.Topic) : IsWhole) && !QueueRules.IsTemporary(Source, one);

    private bool HasOwner(CatalogEntry entry) =>
        (entry.OwnerTopic.Length == 0 || Names.Contains(entry.OwnerTopic))
        && (!Source.Subscriptions.TryGetValue(entry.OwnerSubscription, out var queue) || Restores(queue));

    /// <summary>Null under another name: that topic can exist beside its original, so it has its own ids.</summary>
    private TopicLineage? LineageOf(TopicInfo topic, MetadataSnapshot target)
    {
        if (target.FeatureLevel < FeatureLevel.Failover || NameOf(topic.Name) != topic.Name)
        {
            return null;
        }

        // It comes back as a mirror, whose own records begin at its promotion.
        if (IsWhole && topic.Config.IsMirror)
        {
            return topic.Config.Lineage;
        }

        return Ends.TryGetValue(topic.Name, out var ends) ? LineageRules.Of(Source, topic).ContinuedAt(ends) : null;
    }

    // The restored records may carry any id of the source. A lost cluster may have assigned more after the backup.
    private IEnumerable<MetadataCommand> PendingSchemaIds(MetadataSnapshot target)
    {
        var nextId = Source.Schemas.NextId + (IsWhole ? SchemaStoreLimits.IdGap : 0);
        return Source.Schemas != SchemaStore.Empty && target.Schemas.NextId < nextId
            ? [new RestoreSchemasCommand(SchemaArchive.Empty with { NextId = nextId })]
            : [];
    }

    private IEnumerable<MetadataCommand> PendingCatalog(MetadataSnapshot target)
    {
        var (queues, bytes) = (Subscriptions.Where(TakesEntries).Select(static one => one.Name).ToHashSet(), 0);
        return Definitions
            .Where(entry => IsWhole || IsPartOfTopic(entry))
            .Where(entry => target.Catalog.Find(entry.Key) is null
                && (entry.OwnerTopic.Length == 0 || Names.Contains(entry.OwnerTopic))
                && (entry.OwnerSubscription.Length == 0 || queues.Contains(entry.OwnerSubscription)))
            .UnionBy(StreamMark().Where(entry => target.Catalog.Find(entry.Key) is null), static entry => entry.Key)

            // Versions restart, so they can no longer tell a deleted writer from a later user of the same name.
            .Select(entry => Source.HasNewerUserThan(entry) ? entry with { Writer = "" } : entry)
            .ToLookup(entry => (bytes += CatalogSnapshot.SizeOf(entry)) / CatalogBytesPerCommand, static entry => CatalogChange.Put(entry))
            .Select(part => new AlterCatalogCommand(Id ^ ((long)target.Version.Value << 16) ^ part.Key, [.. part]));

        // A queue and its topic have one name. A subscription that this restore did not create stays as it is.
        bool TakesEntries(SubscriptionInfo one) => IsWhole || (one.Topic == NewName
            && (!target.Subscriptions.TryGetValue(one.Name, out var same) || same.CreationId == CreationIdOf(one)));
    }

    /// <summary>Whether a single topic brings the entry along. Under another name, none would describe it.</summary>
    private bool IsPartOfTopic(CatalogEntry entry)
    {
        var kind = CatalogKinds.Of(entry);
        var hasOwner = kind.Link == LinkScope.Topic
            ? CatalogKinds.TopicOf(entry) is not null
            : entry.OwnerTopic.Length > 0 || entry.OwnerSubscription.Length > 0;
        return Names.Contains(NewName) && hasOwner && (kind.Restore == RestoreScope.Topic || DefinesQueue(entry));
    }

    /// <summary>A single Redis stream stays one. If its new name has a hash, the client records the key.</summary>
    private IEnumerable<CatalogEntry> StreamMark()
    {
        if (!IsWhole && Source.Catalog.Find(QueueNameEntry.StreamKeyOf(Names.Single())) is { } mark)
        {
            var value = Names.Contains(NewName) ? mark.Value : QueueNameEntry.ForStream(NewName).Value;
            yield return new(QueueNameEntry.StreamKeyOf(NewName), value) { OwnerTopic = NewName };
        }
    }

    private MetadataCommand Recreate(SubscriptionInfo one) => one.Patterns is null
        ? new CreateSubscriptionCommand(one.Name, NameOf(one.Topic), CreationIdOf(one), one.Starts, one.Settings)
        : new CreatePatternSubscriptionCommand(
            one.Name,
            one.Topic,
            CreationIdOf(one),
            Topics.Where(topic => one.TopicStarts.ContainsKey(topic.Name)).ToImmutableSortedDictionary(
                static topic => topic.Name, topic => ImmutableArray.CreateRange(topic.Partitions, one.StartOf), StringComparer.Ordinal),
            one.Settings);
}
