using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation.Features;
using static ClusterLog.Broker.State.Metadata.Applied;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Applies an operator's pause, resume, promotion, failover or deletion, atomically. Pure.</summary>
internal static class LinkControlRules
{
    public static Applied Apply(MetadataSnapshot before, LinkInfo link, ControlLinkCommand command)
    {
        if (command.Topics.FirstOrDefault(topic => !link.Mirrors.ContainsKey(topic)) is { } unknown)
        {
            var message = $"Link '{link.Name}' has no topic '{PrintableText.Shorten(unknown)}'.";
            return Refuse(before, ErrorCode.UnknownTopic, message);
        }

        var isWhole = command.Topics.IsEmpty;
        var named = command.Topics.ToHashSet();

        // An AMQP queue's dead letters pass through its hidden buffer, so the two change together.
        var open = link.Mirrors.Values
            .Where(one => isWhole || named.Overlaps([one.Topic, DeadLetterRoute.QueueOf(one.Topic) ?? one.Topic]))
            .Where(static mirror => mirror.IsOpen)
            .ToList();
        return command.Action switch
        {
            LinkAction.Pause => Done(LinkRules.With(before, link with { IsPaused = true })),
            LinkAction.Delete => Delete(before, link),
            _ when link.Unpromoted.Any(mirror => before.Topics[mirror.Topic].Config.IsRestoring) => Refuse(
                before, ErrorCode.TopicRestoring, $"Link '{link.Name}' is being restored. Finish the restore first."),
            LinkAction.Resume => Resume(before, link, open, isWhole, command.GapAcceptedAtMs),
            LinkAction.Promote => Promote(before, link, open, isWhole),
            _ => Done(LinkRules.With(
                before,
                link.With(open.Select(static mirror => mirror with { State = MirrorState.Fencing, IsFailover = true }))
                    with { IsEnding = link.IsEnding || isWhole })),
        };
    }

    private static Applied Resume(
        MetadataSnapshot before, LinkInfo link, List<MirrorInfo> open, bool isWhole, long gapAcceptedAtMs)
    {
        bool StaysStopped(MirrorInfo mirror) => HasGap(mirror) && gapAcceptedAtMs == 0;

        if (!isWhole && open.Find(StaysStopped) is { } gap)
        {
            return RefuseState(
                before,
                $"Topic '{gap.Topic}' stopped because {gap.StopReason.InWords()}. Resume it with --accept-gap to "
                + "continue without the missing records, or delete the topic here to copy it again.");
        }

        var resumed = open.Where(mirror => mirror.State != MirrorState.Copying && !StaysStopped(mirror))
            .Select(mirror => mirror with
            {
                State = MirrorState.Copying,
                StopReason = MirrorStopReason.None,
                StopMessage = "",
                GapAcceptedAtMs = HasGap(mirror) ? gapAcceptedAtMs : mirror.GapAcceptedAtMs,
                FirstLateChild = HasGap(mirror) ? 0 : mirror.FirstLateChild,
            })
            .ToList();
        var after = link.With(resumed) with { IsPaused = false, IsEnding = link.IsEnding && resumed.Count == 0 };
        return Done(LinkRules.With(before, after));
    }

    private static Applied Promote(MetadataSnapshot before, LinkInfo link, List<MirrorInfo> open, bool isWhole)
    {
        const string Failover = "or use failover, which does not wait for the missing records";
        if (link.Mirrors.IsEmpty)
        {
            return RefuseState(before, $"Link '{link.Name}' has no topics to promote yet.");
        }

        if (link.IsPaused && open.Count > 0)
        {
            return RefuseState(before, $"Link '{link.Name}' is paused. Resume it first, {Failover}.");
        }

        if (isWhole && before.FeatureLevel >= FeatureLevel.Failover)
        {
            // The source no longer has these topics. The link's controller makes them old copies.
            open.RemoveAll(static mirror => mirror.IsOfDeletedTopic);
        }

        if (open.Find(static mirror => mirror.State == MirrorState.Stopped) is { } stopped)
        {
            return RefuseState(
                before,
                $"Topic '{stopped.Topic}' stopped because {stopped.StopReason.InWords()}. Resume it first, "
                + $"{Failover}.");
        }

        // A repeated request keeps its id.
        var earlier = open.FirstOrDefault()?.PromotionId ?? 0;
        var isRepeated = link.Mirrors.Values
            .Where(mirror => mirror.State == MirrorState.Promoting && mirror.PromotionId == earlier)
            .ToHashSet()
            .SetEquals(open);
        var id = isRepeated ? earlier : (long)before.Version.Value;
        var after = link.With(open.Select(mirror => mirror with { State = MirrorState.Promoting, PromotionId = id }));
        return Done(LinkRules.With(before, after with { IsEnding = link.IsEnding || isWhole }));
    }

    private static Applied Delete(MetadataSnapshot before, LinkInfo link) =>
        link.Unpromoted.ToList() is [var first, ..] all
            ? RefuseState(
                before,
                $"Link '{link.Name}' still has {HumanFormat.Count(all.Count, "mirror topic")}, such as "
                + $"'{first.Topic}'. Keep them with promote or failover, or pause the link and delete them.")
            : Done(before with { Links = before.Links.Remove(link.Name) });

    private static bool HasGap(MirrorInfo mirror) =>
        mirror.StopReason is MirrorStopReason.RecordsDeleted or MirrorStopReason.TombstonesMissed;

    private static Applied RefuseState(MetadataSnapshot before, string message) =>
        Refuse(before, ErrorCode.InvalidLinkState, message);
}
