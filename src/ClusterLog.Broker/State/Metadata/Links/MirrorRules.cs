using System.Collections.Immutable;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using static ClusterLog.Broker.State.Metadata.Applied;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Applies the commands with which a link changes its mirror topics. Pure.</summary>
internal static class MirrorRules
{
    public static Applied Create(MetadataSnapshot before, LinkInfo link, CreateMirrorCommand command)
    {
        var topic = command.Topic with { Config = command.Topic.Config with { MirrorLink = link.Name } };
        if (before.Topics.ContainsKey(topic.Name))
        {
            // It is a repeated command, or the name is taken.
            return TopicRules.Create(before, topic);
        }

        return Add(before, link, command.Mirror with { Topic = topic.Name }, TopicRules.Create(before, topic));
    }

    /// <summary>The topic keeps its id, its subscriptions and its local settings.</summary>
    public static Applied Adopt(MetadataSnapshot before, LinkInfo link, AdoptTopicCommand command)
    {
        var topic = before.Topics.GetValueOrDefault(command.Mirror.Topic);
        if (topic?.Id == command.TopicId && link.Mirrors.ContainsKey(topic.Name))
        {
            return Done(before);
        }

        if (topic?.Id != command.TopicId
            || topic.Partitions.Length != command.PartitionCount
            || !MayAdopt(before, topic))
        {
            return Refuse(before, ErrorCode.MetadataNotAvailable, $"Topic '{command.Mirror.Topic}' has just changed.");
        }

        var config = MirrorSettings.Merge(command.Config, topic.Config) with { MirrorLink = link.Name };
        var changed = TopicConfigRules.Replace(before, topic, config, mayChangeDurability: true);
        return Add(before, link, command.Mirror, changed);
    }

    /// <summary>Whether a topic can become a mirror, provided that it was never written to.</summary>
    public static bool MayAdopt(MetadataSnapshot snapshot, TopicInfo topic) =>
        topic is { IsInternal: false, Config: { IsMirror: false, IsRestoring: false } }
        && !QueueRules.IsTemporary(snapshot, topic);

    /// <summary>Null if the link may still change the topic.</summary>
    public static Applied? RefuseUnlessOpen(MetadataSnapshot before, LinkInfo link, string topic) =>
        link.Mirrors.GetValueOrDefault(topic) is { IsOpen: true }
            ? null
            : Refuse(before, ErrorCode.InvalidLinkState, $"Link '{link.Name}' no longer copies topic '{topic}'.");

    public static Applied Configure(MetadataSnapshot before, string name, TopicConfig source)
    {
        var topic = before.Topics[name];
        var config = MirrorSettings.Merge(source, topic.Config);
        return TopicConfigRules.Replace(before, topic, config, mayChangeDurability: true);
    }

    /// <summary>A stopped topic keeps its first reason, and a fenced one is past stopping.</summary>
    public static Applied Stop(MetadataSnapshot before, LinkInfo link, StopMirrorCommand command)
    {
        if (link.Mirrors.GetValueOrDefault(command.Topic)
            is not { State: MirrorState.Copying or MirrorState.Promoting } mirror)
        {
            return Done(before);
        }

        var stopped = mirror with
        {
            State = MirrorState.Stopped,
            StopReason = command.Reason,
            StopMessage = command.Message,
            StoppedAtMs = command.NowMs,
        };
        return Done(LinkRules.With(before, link.With([stopped])));
    }

    /// <summary>Skips the topics whose promotion was cancelled meanwhile.</summary>
    public static Applied BeginFencing(MetadataSnapshot before, LinkInfo link, ImmutableArray<string> topics)
    {
        var fencing =
            from topic in topics
            let mirror = link.Mirrors.GetValueOrDefault(topic)
            where mirror is { State: MirrorState.Promoting }
            select mirror with { State = MirrorState.Fencing };
        return Done(LinkRules.With(before, link.With(fencing)));
    }

    public static Applied FinishPromotion(MetadataSnapshot before, LinkInfo link, FinishPromotionCommand command)
    {
        var mirror = link.Mirrors.GetValueOrDefault(command.Topic);
        if (mirror is { State: MirrorState.Promoted })
        {
            return Done(before);
        }

        if (mirror is not { State: MirrorState.Fencing })
        {
            return Refuse(before, ErrorCode.InvalidLinkState, $"Topic '{command.Topic}' is not being fenced.");
        }

        var topic = before.Topics[command.Topic];
        var fenced = command.Fenced.Sort(static (one, other) => one.Partition.CompareTo(other.Partition));
        if (!fenced.Select(static one => one.Partition).SequenceEqual(Enumerable.Range(0, topic.Partitions.Length)))
        {
            return Refuse(
                before,
                ErrorCode.InvalidLinkState,
                $"Topic '{topic.Name}' needs a fence in each of its {topic.Partitions.Length} partitions; "
                + $"found {fenced.Length}.");
        }

        var config = topic.Config with
        {
            MirrorLink = "",
            Lineage = LineageRules.Promote(before, topic, fenced),
            Splits = topic.Config.Splits?.LimitedTo([.. fenced.Select(static one => one.EndOffset)]),
        };
        var writable = TopicConfigRules.WithConfig(before, topic, config);
        writable = ExpiryRules.Postpone(writable, topic.Name, command.NowMs);
        mirror = mirror with { State = MirrorState.Promoted, Fenced = fenced, Transactions = command.Transactions };
        if (link.Definition.FencesSource)
        {
            mirror = mirror with { SourceDemotion = SourceDemotion.Pending };
        }

        return Done(LinkRules.With(writable, link.With([mirror])));
    }

    /// <summary>Forgets a mirror whose topic is being deleted, so that its link copies it again.</summary>
    public static MetadataSnapshot Forget(MetadataSnapshot before, TopicInfo topic) =>
        before.Links.TryGetValue(topic.Config.MirrorLink, out var link)
            ? LinkRules.With(before, link with { Mirrors = link.Mirrors.Remove(topic.Name) })
            : before;

    /// <param name="withTopic">The result of creating or changing the mirror's topic.</param>
    private static Applied Add(MetadataSnapshot before, LinkInfo link, MirrorInfo mirror, Applied withTopic)
    {
        if (!withTopic.Result.IsOk)
        {
            return withTopic;
        }

        var (name, isRestoring) = (mirror.Topic, withTopic.Snapshot.Topics[mirror.Topic].Config.IsRestoring);
        var problem = !link.AddsTopics && !isRestoring ? "it is promoted or failed over as a whole"
            : link.Mirrors.ContainsKey(name) ? "the topic was already promoted"
            : link.Mirrors.Count >= LinkLimits.MirrorsMax ? $"a link can have at most {LinkLimits.MirrorsMax} topics"
            : null;
        if (problem is not null)
        {
            return Refuse(
                before, ErrorCode.InvalidLinkState, $"Link '{link.Name}' cannot add topic '{name}': {problem}.");
        }

        if (link.IsEnding && !isRestoring)
        {
            mirror = mirror with { State = MirrorState.Promoting, PromotionId = link.FirstPromoting!.PromotionId };
        }

        return Done(LinkRules.With(withTopic.Snapshot, link.With([mirror])));
    }
}
