using System.Collections.Immutable;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Catalog.Kinds;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Routing;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Applies a <see cref="CopyDefinitionsCommand"/>. Invariant: a link replaces or deletes a definition only while that
/// has the value that the link gave it. It takes over a queue that was declared alike on both sites, with its entries
/// and the equal routes to it, and the entries of a topic that became its mirror. Pure.
/// </summary>
internal sealed class CopiedDefinitionRules
{
    private const string Differs = "It was created or changed on this cluster, and differs from the source's. "
        + "Delete it here to have it copied.";

    private readonly string _link;
    private readonly ImmutableSortedDictionary<long, long>.Builder _owned;
    private MetadataSnapshot _snapshot;
    private MetadataResult? _refusal;
    private bool _hasCreated;

    private CopiedDefinitionRules(MetadataSnapshot before, LinkInfo link) =>
        (_snapshot, _link, _owned) = (before, link.Name, link.Definitions.ToBuilder());

    public static int CountPromoted(LinkInfo link) =>
        link.Mirrors.Values.Count(static mirror => mirror.State == MirrorState.Promoted);

    /// <summary>Whether both sites have declared the same. Each names the dead-letter buffers of its queues.</summary>
    public static bool IsAlike(SubscriptionInfo local, CopiedSubscription wanted)
    {
        var (here, there) = (local.Settings.DeadLetterTopic, wanted.Settings.DeadLetterTopic);
        var hasBuffers = DeadLetterRoute.QueueOf(here) is { } queue && queue == DeadLetterRoute.QueueOf(there);
        var settings = hasBuffers ? local.Settings with { DeadLetterTopic = there } : local.Settings;
        return (local.Topic, settings) == (wanted.Topic, wanted.Settings);
    }

    public static Applied Apply(MetadataSnapshot before, CopyDefinitionsCommand command)
    {
        if (before.Links.GetValueOrDefault(command.Link) is not { } link
            || link.Id != command.LinkId
            || CountPromoted(link) != command.Promoted)
        {
            return Applied.Refuse(
                before, ErrorCode.CatalogConflict, $"Link '{command.Link}' was deleted, or a topic was promoted.");
        }

        var rules = new CopiedDefinitionRules(before, link);
        rules._owned.RemoveRange(command.Forgotten);
        rules.Each(command.DeletedSubscriptions, rules.Delete);
        rules.Each(command.DeletedEntries, rules.Delete);
        rules.Each(command.Subscriptions, rules.Put);
        rules.Each(command.Entries, rules.Put);
        var links = before.Links.SetItem(link.Name, link with { Definitions = rules._owned.ToImmutable() });
        return rules._refusal is { } refusal
            ? new Applied(before, refusal)
            : Applied.Done(rules._snapshot with { Links = links });
    }

    private void Each<T>(IEnumerable<T> changes, Func<T, Applied> apply)
    {
        foreach (var change in changes.TakeWhile(_ => _refusal is null))
        {
            var applied = apply(change);
            (_snapshot, _refusal) = (applied.Snapshot, applied.Result.IsOk ? null : applied.Result);
        }
    }

    private Applied Delete(string name)
    {
        var isOwn = _snapshot.Subscriptions.GetValueOrDefault(name) is { } local && Owns(local);
        _owned.Remove(DefinitionHash.OfName(name));
        return isOwn ? CatalogRules.RemoveOrphans(SubscriptionRules.Delete(_snapshot, new(name))) : Unchanged();
    }

    private Applied Delete(CatalogKey key)
    {
        var local = _snapshot.Catalog.Find(key);
        var isOwn = local is not null && Owns(local);
        _owned.Remove(DefinitionHash.OfName(key));
        return isOwn ? Change(CatalogChange.Delete(key), local!) : Unchanged();
    }

    private Applied Put(CopiedSubscription wanted)
    {
        if (FindProblem(wanted) is { } problem)
        {
            return Applied.Refuse(_snapshot, ErrorCode.InvalidArgument, $"It is invalid here: {problem}.");
        }

        var (key, local) = (DefinitionHash.OfName(wanted.Name), _snapshot.Subscriptions.GetValueOrDefault(wanted.Name));
        if (local is not null && !Owns(local))
        {
            if (!IsAlike(local, wanted))
            {
                return Applied.Refuse(_snapshot, ErrorCode.SubscriptionAlreadyExists, Differs);
            }

            // A pattern that was created here may also have progress in local topics.
            if (local.Patterns is not null && (local.CreationId != wanted.CreationId || !_owned.ContainsKey(key)))
            {
                return Unchanged();
            }

            local = local with { CreationId = wanted.CreationId };
        }

        _owned[key] = DefinitionHash.OfValue(wanted);
        var isSame = local is not null && (local.Topic, local.CreationId) == (wanted.Topic, wanted.CreationId)
            && (local.Patterns is null || local.Settings.DeadLetterTopic == wanted.Settings.DeadLetterTopic);
        var step = isSame ? Unchanged() : Create(wanted);
        return step.Result.IsOk ? Applied.Done(Update(step.Snapshot, wanted)) : step;
    }

    private string? FindProblem(CopiedSubscription wanted) => wanted.Settings.Refuse() ?? wanted switch
    {
        _ when wanted.Starts.Values.Any(static starts => starts.Any(static start => start < 0)) =>
            "start offsets must be 0 or more",
        _ when wanted.Settings.DeadLetterTopic == wanted.Topic => "its dead-letter topic is its own topic",
        _ when !TopicName.IsPattern(wanted.Topic)
            && _snapshot.Topics.GetValueOrDefault(wanted.Topic)?.Config.MirrorLink != _link =>
            "its topic is not a mirror of this link",
        _ => null,
    };

    // Without its dead-letter topic, which may not be mirrored yet. A local one of that name would block the mirror.
    private Applied Create(CopiedSubscription wanted)
    {
        // A subscription's id is the index of the entry that created it, and must be unique.
        if (_hasCreated)
        {
            return Applied.Refuse(_snapshot, ErrorCode.InvalidArgument, "A command can create only one subscription.");
        }

        _hasCreated = true;
        var before = _snapshot.Subscriptions.ContainsKey(wanted.Name)
            ? CatalogRules.RemoveOrphans(SubscriptionRules.Delete(_snapshot, new(wanted.Name))).Snapshot
            : _snapshot;
        var settings = new SubscriptionSettings { FailuresMax = 0, ShareGroup = wanted.Settings.ShareGroup };
        var (name, topic, id) = (wanted.Name, wanted.Topic, wanted.CreationId);
        return TopicName.IsPattern(topic)
            ? SubscriptionRules.Create(
                before, new CreatePatternSubscriptionCommand(name, topic, id, wanted.Starts, settings))
            : SubscriptionRules.Create(before, new CreateSubscriptionCommand(name, topic, id, [], settings));
    }

    private static MetadataSnapshot Update(MetadataSnapshot before, CopiedSubscription wanted)
    {
        var local = before.Subscriptions[wanted.Name];
        local = local with { Settings = wanted.Settings, CreationId = wanted.CreationId };
        local = local.Patterns is null
            ? local with { Starts = wanted.Starts.GetValueOrDefault(wanted.Topic, []) }
            : local with { TopicStarts = wanted.Starts };
        return before.With(before.Subscriptions.SetItem(wanted.Name, local));
    }

    private Applied Put(CatalogEntry wanted)
    {
        if (!CatalogKinds.IsCopied(wanted))
        {
            return Applied.Refuse(_snapshot, ErrorCode.InvalidArgument, "Links do not copy entries of this kind.");
        }

        // Whatever their kind, entries of topics were first copied at that level.
        var ofTopics = CatalogKinds.TopicOf(wanted) is null ? 0 : FeatureLevel.Streams;
        var level = Math.Max(CatalogKinds.Of(wanted).LinkLevel, ofTopics);
        if (_snapshot.FeatureLevel < level)
        {
            return Applied.Refuse(_snapshot, ErrorCode.FeatureLevelTooLow, $"It needs feature level {level} here.");
        }

        // It deletes its topic without a further check, and a local topic may have just replaced the mirror.
        if (ExpiryEntry.IsAuthorized(wanted) && _snapshot.FeatureLevel >= FeatureLevel.StreamLifecycle
            && _snapshot.Topics.GetValueOrDefault(wanted.OwnerTopic)?.Config.MirrorLink != _link)
        {
            return Applied.Refuse(_snapshot, ErrorCode.InvalidArgument, "Its topic is not a mirror of this link.");
        }

        var (key, value) = (DefinitionHash.OfName(wanted.Key), DefinitionHash.OfValue(wanted));
        if (_snapshot.Catalog.Find(wanted.Key) is { } local && !Owns(local) && !TakesOver(local, wanted))
        {
            if (DefinitionHash.OfValue(local) != value)
            {
                return Applied.Refuse(_snapshot, ErrorCode.CatalogConflict, Differs);
            }

            if (!_owned.ContainsKey(key))
            {
                return Unchanged();
            }
        }

        _owned[key] = value;
        return Change(CatalogChange.Put(wanted), wanted);
    }

    // Gateways notice a change of policies by their version entry, whose writer applies them.
    private Applied Change(CatalogChange change, CatalogEntry entry)
    {
        var version = entry with { Key = PolicyEntries.VersionKeyOf(entry.Key.Resource), Value = default };
        var isPolicy = entry.Key.Kind is PolicyEntries.Kind or PolicyEntries.OperatorKind;
        return CatalogRules.Change(_snapshot, isPolicy ? [change, CatalogChange.Put(version)] : [change]);
    }

    // The entries of a queue or topic differ between sites, for example by an SQS queue's creation time.
    private bool TakesOver(CatalogEntry local, CatalogEntry wanted)
    {
        if (CatalogKinds.TopicOf(wanted) is { } topic)
        {
            return !_owned.ContainsKey(DefinitionHash.OfName(local.Key))
                && _snapshot.Topics.GetValueOrDefault(topic)?.Config.MirrorLink == _link;
        }

        var queue = CatalogKinds.IsOfQueue(local) ? local.Key.Resource
            : DefinitionHash.OfValue(local) == DefinitionHash.OfValue(wanted) ? RouteGraph.QueueBehind(local)
            : null;
        return queue is not null
            && !_owned.ContainsKey(DefinitionHash.OfName(local.Key))
            && _snapshot.Subscriptions.GetValueOrDefault(queue) is { } subscription
            && Owns(subscription);
    }

    private bool Owns(SubscriptionInfo local) => _owned.GetValueOrDefault(DefinitionHash.OfName(local.Name))
        == DefinitionHash.OfValue(CopiedSubscription.Of(local, []));

    private bool Owns(CatalogEntry local) =>
        _owned.GetValueOrDefault(DefinitionHash.OfName(local.Key)) == DefinitionHash.OfValue(local);

    private Applied Unchanged() => Applied.Done(_snapshot);
}
