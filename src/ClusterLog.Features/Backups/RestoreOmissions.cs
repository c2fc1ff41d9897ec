using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Push;
using ClusterLog.Protocol.Redrives;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Features.Backups;

/// <summary>Names what a restore leaves out. Stateless, so a resumed restore gives the same list.</summary>
/// <param name="target">The metadata after all of <see cref="RestorePlan.Pending"/> is applied.</param>
internal sealed class RestoreOmissions(RestorePlan plan, MetadataSnapshot target)
{
    // Keeps the response within the protocol's limit on the length of a list.
    private const int ListedMax = 5_000;

    private const string Always = "Backups omit broker settings, replica placement, topic ids, group members, "
        + "groups without offsets, producer ids, open transactions, leases, record traces and temporary queues.";

    /// <summary>The value of <c>Push.AllowedDestinations</c> on this broker.</summary>
    public string PushDestinations { get; init; } = "";

    /// <summary>The value of <c>Links.AllowedSources</c> on this broker.</summary>
    public string LinkSources { get; init; } = "";

    private MetadataSnapshot Source => plan.Source;

    public IEnumerable<string> All()
    {
        List<string> found =
        [
            .. plan.IsWhole ? BackupSecrets.Describe(Source, target) : [],
            .. plan.IsWhole ? OfPushTargets() : [],
            .. new LinkRestore(plan).Describe(LinkSources),
            .. plan.Topics.SelectMany(OfTopic),
            .. OfSubscriptions(),
            .. OfRedrives(),
            .. OfMoveTasks(),
            .. OfMessageIds(),
            .. OfSchemas(),
            .. plan.IsWhole ? OfOtherTopics().Concat(OfAccounts()).Concat(OfCatalog()) : OfCluster(),
        ];
        return found.Count <= ListedMax
            ? [.. found, Always]
            : [.. found.Take(ListedMax), $"{found.Count - ListedMax} more omissions are not listed.", Always];
    }

    private IEnumerable<string> OfTopic(TopicInfo topic)
    {
        var name = plan.NameOf(topic.Name);
        if (plan.Replicas == 0 && target.Topics.GetValueOrDefault(name)?.ReplicaCount is { } count
            && count < topic.ReplicaCount)
        {
            yield return $"Topic '{name}' has {count} of its {topic.ReplicaCount} replicas: there are too few brokers.";
        }

        if (target.Topics.GetValueOrDefault(name) is { } restored
            && MinInSyncRule.Refuse(topic.Config, restored.ReplicaCount) is { } tooFew)
        {
            yield return $"Topic '{name}': {tooFew}.";
        }

        if (topic.Partitions.Any(static partition => partition.IsPinned || partition.OwnReplicaCount > 0))
        {
            yield return $"The manual replica assignments of '{name}' are not restored.";
        }

        if (Source.FeatureLevel < FeatureLevel.Resilience && HasAgeLimit(topic))
        {
            yield return $"The age of the records of '{name}' starts again: the backup has no append times.";
        }

        if (!topic.WasEmptyAtResize && !topic.Config.Cleanup.Has(CleanupPolicy.Compact)
            && topic.Partitions[0].CreatedAt != topic.Partitions[^1].CreatedAt)
        {
            yield return $"Topic '{name}' no longer records that partitions were added to it. Do not compact it.";
        }
    }

    private IEnumerable<string> OfSubscriptions()
    {
        var planned = plan.Subscriptions.Select(static one => one.Name).ToHashSet();
        var restored = plan.Names.Select(plan.NameOf).ToHashSet();
        foreach (var (name, one) in Source.Subscriptions)
        {
            var letters = one.Settings.DeadLetterTopic;
            if (!planned.Contains(name))
            {
                if (!QueueRules.IsTemporary(Source, one) && (plan.IsWhole || plan.Names.Any(one.Includes)))
                {
                    yield return $"Subscription '{name}' is not restored: it is for '{one.Topic}'.";
                }
            }
            else if (target.Subscriptions.TryGetValue(name, out var same) && same.CreationId != plan.CreationIdOf(one))
            {
                yield return $"Subscription '{name}' exists and is not restored.";
            }
            else if (Source.Topics.ContainsKey(letters) && !restored.Contains(letters))
            {
                yield return $"The dead letters of subscription '{name}' are not restored: they are in '{letters}'.";
            }
        }
    }

    // Names only the host and port, because the rest of a URL may hold a token.
    private IEnumerable<string> OfPushTargets()
    {
        var allowed = DestinationList.Parse(PushDestinations);
        return
            from entry in Source.Catalog.List(PushTarget.Kind)
            let url = PushTarget.Decode(target.Catalog.Find(entry.Key)?.Value ?? default)?.Url
            where url is not null && allowed?.MayAllow(url.IdnHost, url.Port) != true
            select $"Subscription '{entry.Key.Resource}' pushes to {url.Host}:{url.Port}, which is not in this "
                + "cluster's Push.AllowedDestinations. Add it there, then redrive any dead letters.";
    }

    private IEnumerable<string> OfRedrives() =>
        from entry in Source.Catalog.List(StoredRedrive.Kind)
        where StoredRedrive.Of(entry) is { IsActive: true }
            && plan.Subscriptions.Any(one => one.Name == entry.OwnerSubscription)
        select $"Redrive job {entry.Key.Name} of '{entry.Key.Resource}' is not resumed. "
            + "Its remaining dead letters stay.";

    private IEnumerable<string> OfMoveTasks() => Source.Catalog.List(RestoredEntries.MoveTaskKind)
        .Select(static entry => entry.OwnerSubscription)
        .Intersect(plan.Subscriptions.Select(static one => one.Name))
        .Select(static queue => $"The SQS move tasks of '{queue}' are not restored. Its remaining messages stay.");

    private IEnumerable<string> OfMessageIds()
    {
        if (target.FeatureLevel >= FeatureLevel.Failover && plan.Ends.Count < plan.Names.Count)
        {
            yield return "Message ids that are derived from a record's position, such as webhook-id, can change: "
                + "keeping them needs a CLI that is newer than version 0.3.0.";
        }
    }

    private IEnumerable<string> OfSchemas() =>
        Source.Schemas.NextId == 1 || (plan.RestoresSchemas && plan.IsWhole) ? []
        : plan.RestoresSchemas ? ["Of the schemas, only the topic's two subjects and their references are restored."]
        : ["Schemas are not restored: both the backup and the restore need a CLI of version 0.3.0 or later."];

    private IEnumerable<string> OfOtherTopics() => Source.Topics.Values
        .Where(topic => !plan.Names.Contains(topic.Name) && !IsTemporary(topic.Name))
        .Where(static topic => topic is not { IsInternal: true, Name: InternalTopics.Groups })
        .OrderBy(static topic => topic.Name, StringComparer.Ordinal)
        .Select(static topic => topic switch
        {
            { IsInternal: true, Name: InternalTopics.Audit } => "The audit log is not restored.",
            { IsInternal: true, Name: InternalTopics.Transactions } =>
                "Transactional ids are not restored; producers register them again.",
            { Config.IsRestoring: true } => $"Topic '{topic.Name}' is not in the backup: it was being restored.",
            _ => $"Topic '{topic.Name}' is not in the backup: it was created or deleted during the backup.",
        });

    private IEnumerable<string> OfAccounts()
    {
        var (saved, current) = (Source.Security, target.Security);
        return
        [
            .. saved.Users.Keys.Where(current.Users.ContainsKey)
                .Select(static user => $"User '{user}' exists and keeps its current password and roles."),
            .. saved.AccessKeys
                .Where(key => current.Users.ContainsKey(key.Value.User) && !current.AccessKeys.ContainsKey(key.Key))
                .Select(static key => $"Access key '{key.Key}' is not restored: user '{key.Value.User}' exists."),
            .. saved.Quotas.Where(quota => current.Quotas.GetValueOrDefault(quota.Key, quota.Value) != quota.Value)
                .Select(static quota => $"The quota of '{quota.Key}' exists and is not restored."),
            .. saved.QuotaHints.Except(AlterQuotaCommand.Merge(saved.QuotaHints, current.QuotaHints))
                .Select(static hint => $"The Kafka quota {hint.Key} of user '{hint.User}' and client id "
                    + $"'{hint.ClientId}' exists and is not restored."),
            .. saved.Tenants.All
                .Where(one => (current.Tenants.Find(one.Name) ?? current.Tenants.FindOverlap(one)) is not null)
                .Select(static one => $"Tenant '{one.Name}' is not restored: its name or prefix is in use."),
        ];
    }

    private IEnumerable<string> OfCatalog() => plan.Definitions
        .Where(entry => !IsTemporary(entry.OwnerTopic))
        .Where(entry => target.Catalog.Find(entry.Key)?.Value.Span.SequenceEqual(entry.Value.Span) != true)
        .Select(entry => target.Catalog.Find(entry.Key) is null
            ? $"Catalog entry {entry.Key} is not restored: its topic or subscription is not."
            : $"Catalog entry {entry.Key} exists and is not restored.");

    private IEnumerable<string> OfCluster()
    {
        if (Source.Security is not { Users.IsEmpty: true, Acls.Entries.IsEmpty: true, Quotas.IsEmpty: true })
        {
            yield return "Users, access keys, ACLs and quotas are restored only with the whole cluster.";
        }

        if (!Source.Security.Tenants.IsEmpty)
        {
            yield return "Tenants are restored only with the whole cluster.";
        }

        var isQueue = plan.Definitions.ToLookup(RestorePlan.DefinesQueue);
        if (!plan.Names.Contains(plan.NewName)
            && isQueue[true].FirstOrDefault(entry => plan.Names.Contains(entry.OwnerSubscription)) is { } queue)
        {
            yield return $"Topic '{plan.NewName}' is not a queue: '{queue.OwnerSubscription}' is restored as one "
                + "only under its own name.";
        }

        if (isQueue[false].Any() || BackupSecrets.HasOmittedEntries(Source))
        {
            yield return "Catalog entries such as bindings, dead-letter routes and push endpoints are restored "
                + "only with the whole cluster.";
        }
    }

    private bool IsTemporary(string name) =>
        Source.Topics.TryGetValue(name, out var topic) && QueueRules.IsTemporary(Source, topic);

    private static bool HasAgeLimit(TopicInfo topic) =>
        topic.Config is { RetentionMs: >= 0 } or { Depth.AgeMs: > 0 }
        || topic.Subscriptions.Any(static one => one.Settings is { Depth.AgeMs: > 0 } or { Policy.TtlMs: > 0 });
}
