using System.Collections.Immutable;
using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.Services.Admin;
using ClusterLog.Broker.Services.Registry;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>
/// Creates, alters and deletes subscriptions, for which any broker does: the metadata service finds the controller. Describes them as
/// far as they are led here.
/// </summary>
internal sealed class SubscriptionService(ClientServices services)
{
    private static readonly TimeSpan SortingWaitMax = TimeSpan.FromMilliseconds(500);

    private readonly SubscriptionReader _reader = new(
        services.Shards,
        new LagReader(services.Shards, services.ColdFetches, () => services.Metadata.Snapshot),
        () => services.Metadata.Snapshot,
        questions => services.Parents.AskKeysAsync(questions, pause: TimeSpan.Zero, sorts: false));

    public async Task CreateAsync(ServiceRequest request, NewSubscription body, int timeoutMs)
    {
        var settings = AdmitCreation(request, body.Name, body.Topic, body.Settings);
        if (body.TopicStarts.FirstOrDefault(start => services.Metadata.Snapshot.HasOtherTopic(start.Topic, start.TopicId)) is { } stale)
        {
            throw new BrokerException(
                ErrorCode.TopicIdMismatch, $"The start offsets belong to another topic named '{stale.Topic}', with id {stale.TopicId}.");
        }

        if (body.Changes.Count > 0)
        {
            await CreateWithEntriesAsync(request, body, settings, timeoutMs);
            return;
        }

        var topicId = body.TopicStarts.FirstOrDefault(start => start.Topic == body.Topic)?.TopicId ?? Guid.Empty;
        await (TopicName.IsPattern(body.Topic)
            ? services.MetadataService.CreatePatternSubscriptionAsync(
                body.Name, body.Topic, ReadStarts(body), settings, services.AdminTimeout(timeoutMs), request.Caller.Closed)
            : services.MetadataService.CreateSubscriptionAsync(
                body.Name, body.Topic, [.. body.Starts], settings, services.AdminTimeout(timeoutMs), request.Caller.Closed, topicId));
    }

    public async Task<IReadOnlyList<KeyValuePair<string, string>>> AlterAsync(
        ServiceRequest request,
        string name,
        IReadOnlyList<KeyValuePair<string, string>> changes,
        int timeoutMs,
        IReadOnlyList<CatalogChange>? entries = null)
    {
        var command = AdmitChange(request, name, changes, entries ?? []);
        var (change, existing) = (command.Change, services.Metadata.Snapshot.Subscriptions.GetValueOrDefault(name));
        if (existing is not null && change.RefuseOver(existing.Settings, existing.Patterns is null) is null)
        {
            // Entries beyond their tenant's limit must not leave a dead-letter topic behind.
            if (entries is [_, ..] && change.Values.DeadLetterTopic == name + SubscriptionInfo.DeadLetterSuffix)
            {
                QueueDefaults.Preview(new DryRun(request), name, change.Values, command);
            }

            await QueueDefaults.CreateDeadLetterTopicAsync(services, request, name, change.Values, timeoutMs);
        }

        var settings = entries is [_, ..]
            ? await AlterQueueAsync(request, command, timeoutMs)
            : await services.MetadataService.AlterSubscriptionAsync(
                name, change, services.AdminTimeout(timeoutMs), request.Caller.Closed);
        if (change.Named.Contains(SubscriptionDescriptors.Paused))
        {
            // When the caller gets the answer, no responsive broker hands out further records.
            await services.CatalogPeers.SyncAsync(services.Metadata.Snapshot.Version, request.Caller.Closed);
        }

        return SubscriptionFilter.ApplyToSettings(
            request.Access.Names, name, SubscriptionSettingsText.Format(settings));
    }

    public async Task DeleteAsync(ServiceRequest request, string name, int timeoutMs)
    {
        request.Access.Subscription(name, AclOperation.Delete);
        request.AuditChange($"subscription:{name}", "delete the subscription");
        var snapshot = services.Metadata.Snapshot;
        if (snapshot.Subscriptions.TryGetValue(name, out var queue))
        {
            await new QueueEndGuard(services).RequireDeletableAsync(queue, request.Caller.Closed);
        }

        if (queue is not null && await services.RetiredQueues.MustRetireAsync(snapshot, queue, request.Caller.Closed))
        {
            var retire = new DeleteQueueCommand(name, queue.Id, IfIdle: false) { Retires = true, KeepsTopic = true };
            await new CatalogService(services).CommitAsync(request, retire, timeoutMs);
            return;
        }

        await services.MetadataService.DeleteSubscriptionAsync(name, services.AdminTimeout(timeoutMs), request.Caller.Closed);
    }

    public async Task<ListedSubscription[]> DescribeAsync(ServiceRequest request, IReadOnlyList<string> names)
    {
        // Clients also ask for the redrive subscription of each name, to count its dead letters. That needs no right.
        var companions = names.Select(RedriveSubscription.NameOf).ToHashSet();
        foreach (var name in names.Where(name => !companions.Contains(name)))
        {
            request.Access.Subscription(name, AclOperation.Describe);
        }

        if (SubscribedPartition.RefuseUntilCaughtUp(services) is { } refusal)
        {
            throw refusal;
        }

        var known = services.Metadata.Snapshot.Subscriptions;
        SubscriptionInfo[] asked = names.Count == 0
            ? [.. known.Values.Where(subscription => request.Access.CanSee(AclResourceType.Subscription, subscription.Name))]
            : [.. names.Distinct().Order(StringComparer.Ordinal).Select(name => known.GetValueOrDefault(name)).OfType<SubscriptionInfo>()];
        asked = Array.FindAll(asked, one => !companions.Contains(one.Name)
            || (one.IsOfLetters && !companions.Contains(one.Name[..^RedriveSubscription.Suffix.Length]))
            || request.Access.CanSee(AclResourceType.Subscription, one.Name));

        // A list has only those logs read that may hold delayed records.
        while (await _reader.RequestSortingAsync(asked, appliesFilters: names.Count > 0)
            && services.Time.GetElapsedTime(request.StartedAt) < SortingWaitMax)
        {
            await Task.Delay(ReceiveService.SortingPause, services.Time, request.Caller.Closed);
        }

        var partitions = await _reader.ReadAsync(asked);

        // Workers ask by name, too often for a pass over all connections.
        var consumers = new ConsumerCensus(names.Count == 0 ? services.Connections.All : []);
        return [.. asked.Zip(partitions, (subscription, topics) => new ListedSubscription(
            subscription.Name,
            subscription.Topic,
            SubscriptionSettingsText.Format(subscription.Settings),
            subscription.Patterns is null ? [.. topics.SelectMany(static topic => topic.Partitions)] : [])
        {
            LetterProblem = topics.Any(static topic => topic.Partitions.Any(static partition => partition.Dead > 0))
                ? AutomaticLetterTopic.Explain(request.Access.Names, services.Metadata.Snapshot, subscription)
                : string.Empty,
            GatewayConsumers = consumers.Of(subscription.Name, isDirect: false),
            DirectConsumers = consumers.Of(subscription.Name, isDirect: true),
            Topics = subscription.Patterns is null ? [] : [.. topics.Where(topic => request.Access.CanSee(AclResourceType.Topic, topic.Topic))],
        })];
    }

    /// <summary>Authorizes a new subscription, and returns its settings.</summary>
    public static SubscriptionSettings AdmitCreation(
        ServiceRequest request, string name, string topic, IReadOnlyList<KeyValuePair<string, string>> given)
    {
        request.Access.Subscription(name, AclOperation.Create);
        if (SnapshotNames.Parse(name) is not null)
        {
            // The client's next step needs it, and must not leave half a snapshot behind.
            request.Access.Subscription(name, AclOperation.Alter);
        }

        request.Access.ReadTopics(topic);
        request.AuditChange(
            $"subscription:{name}",
            AuditDetails.With($"create the subscription to topic '{topic}'", given));
        var settings = SubscriptionSettingsText.Parse(name, given);
        AuthorizeDeadLetters(request, settings.DeadLetterTopic);
        return settings;
    }

    /// <summary>Authorizes a change of settings and catalog entries, and returns its command.</summary>
    public static AlterQueueCommand AdmitChange(
        ServiceRequest request,
        string name,
        IReadOnlyList<KeyValuePair<string, string>> changes,
        IReadOnlyList<CatalogChange> entries)
    {
        request.Access.Subscription(name, AclOperation.Alter);

        // A filter's match count reveals record contents.
        // A subscription that this broker does not know yet may be on any topic.
        var existing = request.Access.Snapshot.Subscriptions.GetValueOrDefault(name);
        request.Access.ReadTopicsOf(name, existing?.Topic ?? "*");
        request.AuditChange($"subscription:{name}", AuditDetails.With("alter the subscription", changes));
        var change = existing is null
            ? SubscriptionSettingsText.ParseChange(name, changes)
            : QueueDefaults.Parse(name, changes, existing);
        if (change.DeadLetterTopic is { Length: > 0 } deadLetters)
        {
            request.Access.Topic(deadLetters, AclOperation.Write);
        }

        if (change.Values.Policy is { IdleMs: > 0 } or { AutoDeletes: true })
        {
            QueueService.AuthorizeDeletion(request, request.Access.Snapshot, name);
        }

        return new(name, change, entries.Count > 0 ? CatalogService.Admit(request, entries) : []);
    }

    // Brokers write the dead letters, and create their topic, on behalf of the subscription's creator.
    private static void AuthorizeDeadLetters(ServiceRequest request, string topic)
    {
        if (topic.Length > 0)
        {
            request.Access.Topic(topic, AclOperation.Write);
            if (!request.Access.Snapshot.Topics.ContainsKey(topic))
            {
                request.Access.CreateTopic(topic);
            }
        }
    }

    private static ImmutableSortedDictionary<string, ImmutableArray<long>> ReadStarts(NewSubscription body)
    {
        var starts = SubscriptionInfo.NoStarts.ToBuilder();
        foreach (var topic in body.TopicStarts)
        {
            // Of one that comes twice the last counts.
            starts[topic.Topic] = [.. topic.Starts];
        }

        return starts.ToImmutable();
    }

    private Task<long> CreateWithEntriesAsync(
        ServiceRequest request, NewSubscription body, SubscriptionSettings settings, int timeoutMs)
    {
        var topicId = body.TopicStarts.FirstOrDefault(start => start.Topic == body.Topic)?.TopicId ?? Guid.Empty;
        var id = services.MetadataService.NextChangeId();
        var create = new CreateSubscriptionCommand(body.Name, body.Topic, id, [.. body.Starts], settings);
        var changes = CatalogService.Admit(request, body.Changes, body.Name);
        var command = new CreateQueueCommand(null, create, changes) { TopicId = topicId };
        return new CatalogService(services).CommitAsync(request, command, timeoutMs);
    }

    private async Task<SubscriptionSettings> AlterQueueAsync(
        ServiceRequest request, AlterQueueCommand command, int timeoutMs)
    {
        await new CatalogService(services).CommitAsync(request, command, timeoutMs);
        return services.Metadata.Snapshot.Subscriptions.GetValueOrDefault(command.Name)?.Settings
            ?? throw new BrokerException(
                ErrorCode.UnknownSubscription, $"Subscription '{command.Name}' was altered, and then deleted.");
    }
}

/// <param name="Topic">A topic's name, or patterns.</param>
internal sealed record NewSubscription(
    string Name,
    string Topic,
    IReadOnlyList<long> Starts,
    IReadOnlyList<TopicStart> TopicStarts,
    IReadOnlyList<KeyValuePair<string, string>> Settings)
{
    /// <summary>Catalog changes for the same commit.</summary>
    public IReadOnlyList<CatalogChange> Changes { get; init; } = [];
}
