using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Services.Admin;
using ClusterLog.Broker.Services.Groups;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>Creates and deletes queues, and tracks their attachments. Any broker serves these requests.</summary>
internal sealed class QueueService(ClientServices services)
{
    private readonly CatalogService _catalog = new(services);

    private bool ReachesController =>
        services.Metadata.IsLeader || services.Peers.IsConnected(services.Metadata.Leader);

    /// <summary>Requires the rights to delete a queue, including the topic that would go with it.</summary>
    public static void AuthorizeDeletion(ServiceRequest request, MetadataSnapshot snapshot, string name)
    {
        request.Access.Subscription(name, AclOperation.Delete);
        if (!snapshot.Subscriptions.TryGetValue(name, out var queue) || QueueRules.OwnsTopic(snapshot, queue))
        {
            request.Access.Topic(name, AclOperation.Delete);
        }
    }

    /// <returns>The queue's id.</returns>
    public async Task<long> CreateAsync(ServiceRequest request, NewQueue body, int timeoutMs)
    {
        var command = AdmitCreation(request, body);
        var settings = command.Subscription.Settings;
        var startedAt = services.Time.GetMilliseconds();
        long id;
        try
        {
            id = await _catalog.CommitAsync(request, command, timeoutMs);
        }
        catch (BrokerException error) when (error.Code == ErrorCode.UnknownTopic
            && settings.DeadLetterTopic == body.Name + SubscriptionInfo.DeadLetterSuffix)
        {
            // Only now, so that an invalid queue leaves no topic behind. Nor may one beyond its tenant's limit.
            QueueDefaults.Preview(new DryRun(request), body.Name, settings, command);
            await QueueDefaults.CreateDeadLetterTopicAsync(services, request, body.Name, settings, timeoutMs);
            id = await _catalog.CommitAsync(request, command, timeoutMs);
        }

        if (settings.Policy.IdleMs is not null)
        {
            services.CatalogPeers.Activity.Keep(id, startedAt);
        }

        await services.CatalogPeers.ElectAsync(body.Name, request.Caller.Closed);
        await services.MetadataService.WaitForLeadersAsync(
            body.Name, services.AdminTimeout(timeoutMs), request.Caller.Closed);
        return id;
    }

    /// <summary>Authorizes and validates a new queue, and returns its command.</summary>
    public CreateQueueCommand AdmitCreation(ServiceRequest request, NewQueue body)
    {
        request.Access.Queue(body.Name, body.Name, AclOperation.Create);
        request.AuditChange(
            $"subscription:{body.Name}",
            AuditDetails.With("create the subscription and its topic", [.. body.TopicConfig, .. body.Settings]));
        if (body.HoldsRedriven)
        {
            body.RequireNameForRedrive(services);
        }

        var settings = QueueDefaults.Apply(QueueDefaults.Parse(body.Name, body.Settings, existing: null));
        if (settings.DeadLetterTopic.Length > 0)
        {
            request.Access.Topic(settings.DeadLetterTopic, AclOperation.Write);
        }

        if ((settings.Refuse() ?? (body.CreationId > 0 ? null : "its creation id must be positive")) is { } problem)
        {
            throw new BrokerException(
                ErrorCode.InvalidArgument, $"Queue '{PrintableText.Shorten(body.Name)}' cannot be created: {problem}.");
        }

        var changes = CatalogService.Admit(request, body.Changes, body.Name);
        if (body.OwnerTimeoutMs != 0)
        {
            var owner = new Attachment(body.Name, body.CreationId, AttachmentRole.Owner, body.OwnerTimeoutMs);
            var entry = ToEntry(request, Admit(owner with { Session = body.OwnerSession }));
            changes = [.. changes, CatalogChange.Put(entry)];
        }

        return new(TopicOf(request, body), new(body.Name, body.Name, body.CreationId, [], settings), changes);
    }

    public async Task DeleteAsync(
        ServiceRequest request, string name, int timeoutMs, bool ifUnused = false, bool ifEmpty = false)
    {
        var snapshot = services.Metadata.Snapshot;
        AuthorizeDeletion(request, snapshot, name);
        request.AuditChange($"subscription:{name}", "delete the subscription and its topic");
        var queue = Find(snapshot, name);
        await new QueueEndGuard(services).RequireDeletableAsync(queue, request.Caller.Closed);

        var hasConditions = snapshot.FeatureLevel >= FeatureLevel.Failover;
        var delete = new DeleteQueueCommand(name, queue.Id, IfIdle: false)
        {
            IfUnused = ifUnused && hasConditions,
            Retires = await services.RetiredQueues.MustRetireAsync(snapshot, queue, request.Caller.Closed),
        };
        if (!QueueRules.OwnsTopic(snapshot, queue))
        {
            await _catalog.CommitAsync(request, delete, timeoutMs);
        }
        else if (ifEmpty && hasConditions)
        {
            await DeleteIfEmptyAsync(request, snapshot.Topics[queue.Topic], delete, timeoutMs);
        }
        else
        {
            await DeleteWithReadersAsync(request, snapshot.Topics[queue.Topic], delete, timeoutMs);
        }
    }

    /// <summary>Only a change is committed: a heartbeat stays in this broker's memory.</summary>
    /// <returns>The queue's id.</returns>
    public async Task<long> AttachAsync(ServiceRequest request, Attachment wanted, long queueId, int timeoutMs)
    {
        request.Access.Subscription(wanted.Queue, AclOperation.Read);
        var (snapshot, activity) = (services.Metadata.Snapshot, services.CatalogPeers.Activity);
        if (snapshot.Subscriptions.TryGetValue(wanted.Queue, out var known) && wanted.Role != AttachmentRole.Owner)
        {
            activity.Touch(known);
        }

        if (wanted.Id == 0)
        {
            return await KeepAsync(request, Find(snapshot, wanted.Queue), timeoutMs);
        }

        var entry = ToEntry(request, Admit(wanted));
        if (wanted.Role == AttachmentRole.None || snapshot.Catalog.Find(entry.Key)?.Writer != entry.Writer)
        {
            var attach = new AttachQueueCommand(new LogIndex((ulong)queueId), entry);
            if (!await new QueueEndGuard(services).AllowsAsync(attach, waits: true, request.Caller.Closed))
            {
                // The client need not wait. Its heartbeats end, so the controller removes it when that is safe.
                return queueId;
            }

            return await _catalog.CommitAsync(request, attach, timeoutMs);
        }

        activity.Add(QueueActivity.IdOf(wanted));
        return ReachesController
            ? QueueActivity.IdOf(known!)
            : throw new BrokerException(
                ErrorCode.MetadataNotAvailable, "This broker cannot forward heartbeats to the controller.");
    }

    /// <summary>
    /// Makes sure that a queue which was just touched outlives its idle timeout from now. Its user is about to send to
    /// it, and a deletion that is under way would drop those records.
    /// </summary>
    /// <returns>The queue's id.</returns>
    private async Task<long> KeepAsync(ServiceRequest request, SubscriptionInfo queue, int timeoutMs)
    {
        var id = QueueActivity.IdOf(queue);
        if (queue.Settings.Policy.IdleMs is null || services.Metadata.Snapshot.FeatureLevel < FeatureLevel.Letters)
        {
            return id;
        }

        var activity = services.CatalogPeers.Activity;
        var touchedAt = services.Time.GetMilliseconds();
        if (!activity.IsKept(queue) || !ReachesController)
        {
            var use = QueueUse.Note(queue.Name, services.MetadataService.NextChangeId());
            await services.MetadataService.CommitAsync(use, services.AdminTimeout(timeoutMs), request.Caller.Closed);
        }

        activity.Keep(id, touchedAt);
        return id;
    }

    private async Task DeleteIfEmptyAsync(
        ServiceRequest request, TopicInfo topic, DeleteQueueCommand delete, int timeoutMs)
    {
        var seal = new CatalogEntry(QueueSeal.KeyOf(topic.Name), default) { OwnerSubscription = delete.Name };
        var put = new AlterCatalogCommand(services.MetadataService.NextChangeId(), [CatalogChange.Put(seal)]);
        var version = await _catalog.CommitAsync(request, put, timeoutMs);
        try
        {
            var counts = await new ShareLeaders(services)
                .CountSealedAsync(delete.QueueId, topic.Partitions, version, request.Caller.Closed);
            if (Array.Exists(counts, static one => one.Error != ErrorCode.None))
            {
                throw new BrokerException(ErrorCode.LeaderNotAvailable, $"Queue '{delete.Name}' cannot be counted.");
            }

            if (Array.Exists(counts, static one => one.Lag > 0))
            {
                throw new BrokerException(ErrorCode.QueueInUse, $"Queue '{delete.Name}' is not empty.");
            }

            await DeleteWithReadersAsync(request, topic, delete with { SealVersion = version }, timeoutMs);
        }
        catch (BrokerException)
        {
            // If this fails too, the controller removes the seal.
            Task removing = _catalog.CommitAsync(request, QueueSeal.Remove(topic.Name, version), timeoutMs);
            await removing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    // The consumers of an AMQP stream have subscriptions of their own, which would keep its topic.
    private async Task DeleteWithReadersAsync(
        ServiceRequest request, TopicInfo topic, DeleteQueueCommand delete, int timeoutMs)
    {
        foreach (var reader in topic.Subscriptions.Where(one => QueueNames.IsReader(one.Name, topic.Name)))
        {
            await _catalog.CommitAsync(request, delete with { Name = reader.Name, QueueId = reader.Id }, timeoutMs);
        }

        await _catalog.CommitAsync(request, delete, timeoutMs);
    }

    private static CatalogEntry ToEntry(ServiceRequest request, Attachment attachment) =>
        attachment is { Id: > 0, Role: <= AttachmentRole.Owner, TimeoutMs: >= Attachment.TimeoutMsMin and <= Attachment.TimeoutMsMax }
        && TopicName.IsValid(attachment.Queue)
            ? CatalogService.Stamp(request, attachment.ToEntry())
            : throw new BrokerException(
                ErrorCode.InvalidArgument,
                $"An attachment needs a valid queue name, a positive id, a known role and a timeout of {Attachment.TimeoutMsMin} to "
                + $"{Attachment.TimeoutMsMax} ms; found id {attachment.Id}, role {attachment.Role} and {attachment.TimeoutMs} ms.");

    /// <summary>Refuses an ended session, and removes the fields that older brokers cannot parse.</summary>
    private Attachment Admit(Attachment attachment)
    {
        if (services.Metadata.Snapshot.FeatureLevel < FeatureLevel.Compatibility)
        {
            return attachment with { Session = 0, Priority = 0 };
        }

        var machines = (MachineServices)services.Shards.Services;
        return attachment.Role != AttachmentRole.None && machines.HasSessionEnded(attachment.Session)
            ? throw new BrokerException(ErrorCode.LeaseLost, LiveSessions.EndedMessage)
            : attachment;
    }

    private SubscriptionInfo Find(MetadataSnapshot snapshot, string name)
    {
        services.RequireCaughtUp();
        return snapshot.Subscriptions.GetValueOrDefault(name)
            ?? throw new BrokerException(
                ErrorCode.UnknownSubscription, $"Subscription '{PrintableText.Shorten(name)}' does not exist.");
    }

    // Subscribing to an existing topic needs no right to create one.
    private CreateTopicCommand? TopicOf(ServiceRequest request, NewQueue body)
    {
        if (request.Access.Mode != AuthorizationMode.Off && request.Access.Snapshot.Topics.ContainsKey(body.Name))
        {
            return null;
        }

        request.Access.CreateTopic(body.Name);
        var hasCleanup = body.TopicConfig.Any(
            static setting => TopicDescriptors.Table.Find(setting.Key) == TopicDescriptors.Cleanup);
        var config = new TopicSettingsInput(services).ForNewTopic(
            hasCleanup ? body.TopicConfig : [.. body.TopicConfig, new(TopicSetting.Cleanup, "acked")], body.Replicas);
        config = config with { HoldsRedriven = body.HoldsRedriven };
        var level = services.Metadata.Snapshot.FeatureLevel;
        var kinds = body.Changes.Select(static change => change.Entry.Key.Kind);
        if (kinds.Max(kind => GatewayQueueLimits.For(kind, config, level, services.Options)) is { } max)
        {
            config = config with { MaxRecordBytes = max };
        }

        return new CreateTopicCommand(body.Name, body.Partitions, body.Replicas, body.CreationId, []) { Config = config };
    }
}
