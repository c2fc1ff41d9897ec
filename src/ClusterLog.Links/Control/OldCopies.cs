using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Foundation.Features;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Naming;

namespace ClusterLog.Links.Control;

/// <summary>
/// Frees the name of a mirror whose source topic is gone, and keeps its records as an old copy. Old copies are deleted
/// when a name has too many, or after Links.OldCopyRetention. One call at a time.
/// </summary>
internal sealed class OldCopies(ControlledLink link)
{
    private TimeSpan Retention => link.Environment.Services.Options.Links.OldCopyRetention;

    private DateTimeOffset Now => DateTimeOffset.FromUnixTimeMilliseconds(link.Environment.Services.Clock.EarliestMs);

    /// <summary>Returns a finding for each name that has old copies.</summary>
    /// <param name="topics">The source's topics. Mirrors that differ from them are already stopped.</param>
    public async Task<IEnumerable<LinkFinding>> FollowAsync(
        IReadOnlyDictionary<string, SourceTopic> topics, CancellationToken cancellationToken)
    {
        var view = link.Read();
        if (view.Snapshot.FeatureLevel < FeatureLevel.StreamLifecycle || view.Link.IsEnding || view.Link.IsPaused)
        {
            return [];
        }

        var filter = LinkFilter.TopicsOf(view.Link.Definition);
        var sourceIds = topics.Values.Select(one => one.Id).ToHashSet();
        var gone = view.TopicsIn(MirrorState.Stopped)
            .Where(topic => filter.Matches(topic.Name) && IsGone(topic, view, topics, sourceIds));
        await ControlledLink.ForEachAsync(
            gone, topic => RetireAsync(view.Link, topic, cancellationToken), cancellationToken);

        var copies = Find(link.Read().Snapshot, filter);
        await ControlledLink.ForEachAsync(
            copies.SelectMany(FindExpired), topic => DeleteAsync(topic, cancellationToken), cancellationToken);
        return copies.Select(Describe);
    }

    /// <summary>The old copies by their former name, newest first.</summary>
    private static ILookup<string, TopicInfo> Find(MetadataSnapshot snapshot, LinkFilter filter) =>
        snapshot.Topics.Values
            .Where(topic => RetirementRules.IsOldCopy(topic) && filter.Matches(topic.Config.RetiredFrom))
            .OrderByDescending(static topic => topic.CreatedAt.Value)
            .ToLookup(static topic => topic.Config.RetiredFrom);

    private static bool IsGone(
        TopicInfo topic, LinkView view, IReadOnlyDictionary<string, SourceTopic> topics, HashSet<Guid> sourceIds)
    {
        // The topics of a promotion move together, so none may drop out of it.
        var mirror = view.Link.Mirrors[topic.Name];
        if (mirror.SourceTopicId == Guid.Empty || (mirror.PromotionId != 0 && view.Link.FirstPromoting is not null))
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
        var kept = newestFirst.ToLookup(
            topic => Retention <= TimeSpan.Zero || Now - RetiredTopics.TimeOf(topic.Name) <= Retention);
        return kept[false].Concat(kept[true].Skip(Half).SkipLast(Half));
    }

    private async Task RetireAsync(LinkInfo info, TopicInfo topic, CancellationToken cancellationToken)
    {
        try
        {
            await link.Store.RetireAsync(info, topic, Now, cancellationToken);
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
