using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Applies the commands that create, attach to and delete queues. Pure. Invariant: an exclusive consumer is its queue's only one.</summary>
internal static class QueueRules
{
    public const string OwnershipKind = ResourceOwner.QueueKind;

    /// <summary>Whether the topic is deleted with the connection that owns its queue. Backups omit it.</summary>
    public static bool IsTemporary(MetadataSnapshot snapshot, TopicInfo topic) =>
        topic.Subscriptions.Where(static one => one.Patterns is null).ToList() is [var queue]
        && (queue.IsRetiredWithTopic
            ? queue.Settings.RetiredBy == QueueEnd.Disconnect
            : snapshot.Catalog.OwnerOf(queue.Name) is not null && OwnsTopic(snapshot, queue));

    /// <summary>Whether the subscription ends with one client's connection. Restores and links omit it.</summary>
    public static bool IsTemporary(MetadataSnapshot snapshot, SubscriptionInfo queue) =>
        snapshot.Catalog.OwnerOf(queue.Name) is not null
        || queue.Settings.RetiredBy == QueueEnd.Disconnect
        || (queue.Settings.Policy.AutoDeletes is true && QueueNames.IsReader(queue.Name, queue.Topic));

    /// <summary>Whether the subscription's topic was created together with it.</summary>
    public static bool OwnsTopic(MetadataSnapshot snapshot, SubscriptionInfo queue) => snapshot.Catalog.Find(OwnershipOf(queue.Name).Key) is not null;

    /// <summary>Whether a queue's idle timeout is running.</summary>
    public static bool CanExpire(MetadataSnapshot snapshot, SubscriptionInfo queue) =>
        queue.Settings is { Policy.IdleMs: not null, IsRetired: false }
        && !IsPaused(snapshot, queue)
        && snapshot.Catalog.CountConsumers(queue.Name) == 0;

    /// <summary>Whether an operator has paused the queue, or its topic is read-only.</summary>
    public static bool IsPaused(MetadataSnapshot snapshot, SubscriptionInfo queue) =>
        queue.Settings.IsPaused || snapshot.Topics.GetValueOrDefault(queue.Topic) is { Config.IsReadOnly: true };

    /// <summary>The payload of the result is the subscription's id.</summary>
    public static Applied Create(MetadataSnapshot before, CreateQueueCommand command)
    {
        if (before.Subscriptions.TryGetValue(command.Subscription.Name, out var existing) && existing.CreationId == command.Subscription.CreationId)
        {
            return Applied.Done(before, (long)existing.Id.Value);
        }

        if (TopicGuard.Of(command.Subscription.Topic, command.TopicId)?.Refuse(before) is { } refusal)
        {
            return new(before, refusal);
        }

        var name = command.Subscription.Name;
        var hasTopic = before.Topics.ContainsKey(command.Subscription.Topic);
        var changes = hasTopic ? command.Changes : [.. command.Changes, CatalogChange.Put(OwnershipOf(name))];
        var step = command.Topic is { } topic && !before.Topics.ContainsKey(topic.Name) ? TopicRules.Create(before, topic) : Applied.Done(before);
        step = step.Result.IsOk ? SubscriptionRules.Create(step.Snapshot, command.Subscription) : step;
        step = step.Result.IsOk ? CatalogRules.Change(step.Snapshot, changes) : step;
        return step.Result.IsOk ? Applied.Done(step.Snapshot, (long)before.Version.Value) : step with { Snapshot = before };
    }

    /// <summary>The payload of the result is the subscription's id.</summary>
    public static Applied Attach(MetadataSnapshot before, AttachQueueCommand command)
    {
        var wanted = Attachment.Of(command.Entry);
        if (Find(before, wanted.Queue, command.QueueId) is not { Settings.IsRetired: false } queue)
        {
            return SubscriptionRules.RefuseUnknownSubscription(before, wanted.Queue);
        }

        var applied = (before.Catalog.Find(wanted.Key), wanted.Role) switch
        {
            ({ } held, _) when held.Writer != command.Entry.Writer =>
                Applied.Refuse(before, ErrorCode.AccessDenied, $"Attachment {wanted.Id} of queue '{queue.Name}' belongs to another user."),
            ({ } held, AttachmentRole.None) => Detach(before, queue, Attachment.Of(held)),
            (not null, _) or (_, AttachmentRole.None) => Applied.Done(before),
            (_, AttachmentRole.Owner) => Applied.Refuse(
                before, ErrorCode.InvalidArgument, "The owner of a queue can be set only when the queue is created."),
            _ when before.Catalog.AttachmentsOf(queue.Name).Any(other => Excludes(other.Role, wanted.Role)) =>
                Applied.Refuse(before, ErrorCode.QueueInUse, $"Queue '{queue.Name}' has another consumer, and one of them is exclusive."),
            _ => CatalogRules.Change(before, [CatalogChange.Put(command.Entry)]),
        };
        return applied.Result.IsOk ? Applied.Done(applied.Snapshot, (long)queue.Id.Value) : applied;
    }

    public static Applied Alter(MetadataSnapshot before, AlterQueueCommand command)
    {
        var step = CatalogRules.Change(before, command.Changes);
        step = step.Result.IsOk ? SubscriptionRules.Alter(step.Snapshot, new(command.Name, command.Change)) : step;
        return step.Result.IsOk ? step : step with { Snapshot = before };
    }

    /// <summary>Succeeds if the queue is gone already, so that it can be retried.</summary>
    public static Applied Delete(MetadataSnapshot before, DeleteQueueCommand command)
    {
        if (Find(before, command.Name, command.QueueId) is not { } queue)
        {
            return Applied.Done(before);
        }

        var wasUsed = command.IdleAsOf != 0 && QueueUse.IsAfter(before, queue.Name, command.IdleAsOf);
        if (wasUsed || (command.IfIdle && !CanExpire(before, queue)) || (command.IfUnused && IsInUse(before, queue)))
        {
            return Applied.Refuse(before, ErrorCode.QueueInUse, $"Queue '{queue.Name}' is no longer idle.");
        }

        var seal = before.Catalog.Find(QueueSeal.KeyOf(queue.Topic));
        if (command.SealVersion != 0 && seal?.Version != command.SealVersion)
        {
            return Applied.Refuse(
                before, ErrorCode.MetadataNotAvailable, $"Queue '{queue.Name}' may have new records.");
        }

        var cause = command switch
        {
            { IfIdle: true } => QueueEnd.IdleTimeout,
            { Retires: true } => QueueEnd.Request,
            _ => QueueEnd.None,
        };
        return Drop(before, queue, cause, command.KeepsTopic);
    }

    /// <summary>Whether it has a consumer, or holds the delayed messages of an exchange that exists.</summary>
    public static bool IsInUse(MetadataSnapshot snapshot, SubscriptionInfo queue)
    {
        if (RouteTopics.SourceOf(queue.Name) is { } exchange)
        {
            return snapshot.Catalog.Find(ExchangeDefinition.KeyOf(exchange)) is not null;
        }

        var others = snapshot.Topics.GetValueOrDefault(queue.Topic)?.Subscriptions ?? [];
        return others.Where(one => QueueNames.IsReader(one.Name, queue.Name))
            .Append(queue)
            .Any(one => snapshot.Catalog.CountConsumers(one.Name) > 0);
    }

    private static CatalogEntry OwnershipOf(string queue) => new(new(OwnershipKind, AclResourceType.Subscription, queue), default) { OwnerSubscription = queue };

    private static bool Excludes(AttachmentRole present, AttachmentRole wanted) =>
        present == AttachmentRole.ExclusiveConsumer || (present == AttachmentRole.Consumer && wanted == AttachmentRole.ExclusiveConsumer);

    private static SubscriptionInfo? Find(MetadataSnapshot snapshot, string name, LogIndex id) =>
        snapshot.Subscriptions.TryGetValue(name, out var queue) && (id == LogIndex.Zero || id == queue.Id) ? queue : null;

    private static Applied Detach(MetadataSnapshot before, SubscriptionInfo queue, Attachment held)
    {
        if (held.Role == AttachmentRole.Owner)
        {
            return Drop(before, queue, QueueEnd.Disconnect);
        }

        if (AutoDeletes(before, queue) && before.Catalog.CountConsumers(queue.Name) == 1)
        {
            // An exclusive queue stays temporary while it is retired.
            return Drop(before, queue, IsTemporary(before, queue) ? QueueEnd.Disconnect : QueueEnd.AutoDelete);
        }

        return Applied.Done(before with { Catalog = before.Catalog.Without(held.Key) });
    }

    private static bool AutoDeletes(MetadataSnapshot snapshot, SubscriptionInfo queue)
    {
        // The consumers of a demoted queue leave for the other site, which may lack its last records.
        var config = snapshot.Topics.GetValueOrDefault(queue.Topic)?.Config ?? TopicConfig.Default;
        var isLeftBehind = config.IsDemoted && OwnsTopic(snapshot, queue);

        // A consumer that comes and goes before the promotion, or during the restore, could not receive anything.
        var isWaiting = snapshot.FeatureLevel >= FeatureLevel.Failover
            && (config.IsMirror || config.IsRestoring)
            && !IsTemporary(snapshot, queue);
        return queue.Settings.Policy.AutoDeletes is true && !isLeftBehind && !isWaiting;
    }

    /// <param name="cause">If there is one, a queue that can owe dead letters is only retired.</param>
    private static Applied Drop(
        MetadataSnapshot before, SubscriptionInfo queue, QueueEnd cause, bool keepsTopic = false)
    {
        var withTopic = !keepsTopic
            && OwnsTopic(before, queue)
            && before.Topics[queue.Topic].Subscriptions.Count(static other => other.Patterns is null) == 1;
        if (cause != QueueEnd.None && RetirementRules.CanRetire(before, queue))
        {
            return CatalogRules.RemoveOrphans(RetirementRules.RetireQueue(before, queue, cause, withTopic));
        }

        return CatalogRules.RemoveOrphans(withTopic
            ? TopicRules.Delete(before, queue.Topic)
            : SubscriptionRules.Delete(before, new DeleteSubscriptionCommand(queue.Name)));
    }
}
