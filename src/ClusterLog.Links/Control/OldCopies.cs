using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Naming;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Links.Control;

/// <summary>
/// Frees the name of a mirror whose source topic is gone, and keeps its records as an old copy. Old copies are deleted
/// when a name has too many, after Links.OldCopyRetention, or when live topics need their room. One call at a time.
/// </summary>
internal sealed class OldCopies(ControlledLink link)
{
    /// <summary>Full disks spare what was deleted this recently, because that may have been an accident.</summary>
    private static readonly TimeSpan AccidentAgeMax = TimeSpan.FromDays(1);

    // Stands in for the time of a stop from before feature level 32.
    private long? _firstSeenAtMs;

    private TimeSpan Retention => link.Environment.Services.Options.Links.OldCopyRetention;

    private DateTimeOffset Now => DateTimeOffset.FromUnixTimeMilliseconds(link.Environment.Services.Clock.EarliestMs);

    /// <summary>Returns a finding for each name that has old copies.</summary>
    /// <param name="topics">The source's topics. Mirrors that differ from them are already stopped.</param>
    /// <param name="isFinal">Whether a promotion is about to fence its topics.</param>
    public async Task<IEnumerable<LinkFinding>> FollowAsync(
        IReadOnlyDictionary<string, SourceTopic> topics, bool isFinal, CancellationToken cancellationToken)
    {
        var view = link.Read();
        if (!MayChange(view))
        {
            return [];
        }

        // Until its last step, a promotion may be cancelled, and should then have changed nothing.
        var isOver = view.Link.IsEnding && (isFinal || !view.Link.AddsTopics);
        var due = FindDeleted(view, topics).Where(topic => isOver || HasExpired(DeletedAt(topic, view)));
        await ControlledLink.ForEachAsync(
            due, topic => RetireAsync(view.Link, topic, DeletedAt(topic, view), cancellationToken), cancellationToken);

        view = link.Read();
        var filter = LinkFilter.TopicsOf(view.Link.Definition);
        if (!view.Link.AddsTopics)
        {
            return [];
        }

        var sourceIds = topics.Values.Select(one => one.Id).ToHashSet();
        var gone = view.TopicsIn(MirrorState.Stopped)
            .Where(topic => IsSelected(topic.Name, filter, topics) && IsGone(topic, view, topics, sourceIds));
        await ControlledLink.ForEachAsync(
            gone, topic => RetireAsync(view.Link, topic, Now, cancellationToken), cancellationToken);


        // Old delayed messages may belong to no link any more. All links have the same retention, so any expires them.
        var copies = Find(link.Read().Snapshot, filter.Accepts);
        await ControlledLink.ForEachAsync(
            copies.SelectMany(FindExpired), topic => DeleteAsync(topic, cancellationToken), cancellationToken);
        return copies.Where(one => IsSelected(one.Key, filter, topics)).Select(Describe);
    }

    /// <summary>Deletes what the source deleted first, if live topics lack room. Returns whether it did.</summary>
    /// <param name="refusedCount">How many topics exceed this cluster's limits on topics or replicas.</param>
    public async Task<bool> MakeRoomAsync(
        IReadOnlyDictionary<string, SourceTopic> topics,
        int refusedCount,
        bool isStorageFull,
        CancellationToken cancellationToken)
    {
        var view = link.Read();
        if ((refusedCount == 0 && !isStorageFull) || !MayChange(view) || !view.Link.AddsTopics)
        {
            return false;
        }

        var filter = LinkFilter.TopicsOf(view.Link.Definition);
        var oldest = Find(view.Snapshot, name => IsSelected(name, filter, topics))
            .SelectMany(static copies => copies)
            .Concat(FindDeleted(view, topics))
            .Where(topic => refusedCount > 0 || Now - DeletedAt(topic, view) > AccidentAgeMax)
            .OrderBy(topic => DeletedAt(topic, view))
            .Take(Math.Max(1, refusedCount))
            .ToList();
        await ControlledLink.ForEachAsync(
            oldest, topic => EvictAsync(view, topic, cancellationToken), cancellationToken);
        return oldest.Count > 0;
    }

    /// <summary>The source also lists delayed messages that it has selected with their queues.</summary>
    private static bool IsSelected(string name, LinkFilter filter, IReadOnlyDictionary<string, SourceTopic> topics) =>
        filter.Matches(name) || topics.ContainsKey(name);

    private static bool MayChange(LinkView view) =>
        view.Snapshot.FeatureLevel >= FeatureLevel.StreamLifecycle && !view.Link.IsPaused;

    private static IEnumerable<TopicInfo> FindDeleted(LinkView view, IReadOnlyDictionary<string, SourceTopic> topics) =>
        view.TopicsIn(MirrorState.Stopped)
            .Where(_ => view.Snapshot.FeatureLevel >= FeatureLevel.Failover)
            .Where(topic => view.Link.Mirrors[topic.Name].IsOfDeletedTopic && !topics.ContainsKey(topic.Name));

    private DateTimeOffset DeletedAt(TopicInfo topic, LinkView view)
    {
        if (RetirementRules.IsOldCopy(topic))
        {
            return RetiredTopics.TimeOf(topic.Name)!.Value;
        }

        var stoppedAtMs = view.Link.Mirrors[topic.Name].StoppedAtMs;
        _firstSeenAtMs ??= Now.ToUnixTimeMilliseconds();
        return DateTimeOffset.FromUnixTimeMilliseconds(stoppedAtMs > 0 ? stoppedAtMs : _firstSeenAtMs.Value);
    }

    private bool HasExpired(DateTimeOffset? deletedAt) => Retention > TimeSpan.Zero && Now - deletedAt > Retention;

    private async Task EvictAsync(LinkView view, TopicInfo topic, CancellationToken cancellationToken)
    {
        // Deleting a mirror directly could hit one that an operator has just failed over.
        if (topic.Config.IsMirror)
        {
            await RetireAsync(view.Link, topic, DeletedAt(topic, view), cancellationToken);
        }

        var snapshot = link.Read().Snapshot;
        if (snapshot.ByGroup.TryGetValue(topic.Partitions[0].Group, out var partition)
            && RetirementRules.IsOldCopy(snapshot.Topics[partition.Topic]))
        {
            await DeleteAsync(snapshot.Topics[partition.Topic], cancellationToken);
            link.Logger.OldCopyEvicted(link.Name, partition.Topic);
        }
    }

    /// <summary>The old copies by their former name, newest first.</summary>
    private static ILookup<string, TopicInfo> Find(MetadataSnapshot snapshot, Func<string, bool> isWanted) =>
        snapshot.Topics.Values
            .Where(topic => RetirementRules.IsOldCopy(topic) && isWanted(topic.Config.RetiredFrom))
            .OrderByDescending(static topic => topic.CreatedAt.Value)
            .ToLookup(static topic => topic.Config.RetiredFrom);

    private static bool IsGone(
        TopicInfo topic, LinkView view, IReadOnlyDictionary<string, SourceTopic> topics, HashSet<Guid> sourceIds)
    {
        // The topics of a promotion move together, so none may drop out of it. A new topic joins that of a whole link.
        var mirror = view.Link.Mirrors[topic.Name];
        var isNamed = mirror.PromotionId != 0 && !view.Link.IsEnding && view.Link.FirstPromoting is not null;
        if (mirror.SourceTopicId == Guid.Empty || isNamed)
        {
            return false;
        }

        if (topics.TryGetValue(topic.Name, out var source))
        {
            return source.Id != Guid.Empty
                && source.Id != mirror.SourceTopicId
                && !MirrorPlan.IsMirrorOfThisCluster(source, view.Snapshot);
        }

        // Redis streams expire, and a retired topic keeps its id under a new name until its subscriptions are gone.
        // Any other deletion may be an accident, after which a failover should bring the topic back as it was.
        return mirror.StopReason == MirrorStopReason.SourceDeleted
            && (view.Snapshot.Catalog.Find(QueueNameEntry.StreamKeyOf(topic.Name)) is not null
                || sourceIds.Contains(mirror.SourceTopicId)
                || topic.Config.IsRetired);
    }

    /// <summary>
    /// Beyond the limit, those in the middle go. If an application re-creates a topic in a loop after an accident, the
    /// oldest copy has the records that matter.
    /// </summary>
    private IEnumerable<TopicInfo> FindExpired(IEnumerable<TopicInfo> newestFirst)
    {
        const int Half = LinkLimits.OldCopiesMax / 2;
        var kept = newestFirst.ToLookup(topic => !HasExpired(RetiredTopics.TimeOf(topic.Name)));
        return kept[false].Concat(kept[true].Skip(Half).SkipLast(Half));
    }

    private async Task RetireAsync(
        LinkInfo info, TopicInfo topic, DateTimeOffset deletedAt, CancellationToken cancellationToken)
    {
        try
        {
            await link.Store.RetireAsync(info, topic, deletedAt, cancellationToken);
        }
        catch (BrokerException error) when (!error.IsTransient)
        {
            // An operator has just deleted, resumed or failed over the mirror.
            return;
        }

        link.Logger.MirrorRetired(info.Name, topic.Name);
        link.Environment.Services.Audit.RecordCopy(
            info.Name, "RetireMirror", $"topic:{topic.Name}", "keep the mirror of a deleted topic as an old copy");
    }

    private async Task DeleteAsync(TopicInfo topic, CancellationToken cancellationToken)
    {
        var services = link.Environment.Services;
        try
        {
            await services.MetadataService.DeleteTopicAsync(
                topic.Name, services.AdminTimeout(0), cancellationToken, topic.Id);
        }
        catch (BrokerException error) when (!error.IsTransient)
        {
            // An operator or another link was first.
            return;
        }

        services.Audit.RecordCopy(link.Name, "DeleteTopic", $"topic:{topic.Name}", "delete an old copy");
    }

    private static LinkFinding Describe(IGrouping<string, TopicInfo> copies) => new(
        FindingSeverity.Info,
        "topic",
        copies.Key,
        $"It was deleted at the source. Its records are kept in {string.Join(", ", copies.Select(one => one.Name))}");
}
