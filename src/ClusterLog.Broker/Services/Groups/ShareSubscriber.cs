using System.Collections.Concurrent;
using System.Collections.Immutable;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Services.Groups;

/// <summary>Creates the subscriptions of share groups, for callers who may read the group and the topic.</summary>
internal sealed class ShareSubscriber(ClientServices services)
{
    // Members that start together would otherwise choose different names, and leave dead-letter topics behind.
    private readonly ConcurrentDictionary<string, Task> _creatingByGroup = new(StringComparer.Ordinal);

    /// <summary>Returns the group's subscription to a topic, which is created if there is none.</summary>
    /// <param name="isOnlyTopic">Whether the caller uses no other topic.</param>
    /// <param name="isAwaited">Whether the topic was created after the caller subscribed to it.</param>
    /// <exception cref="BrokerException">Why the group cannot consume the topic, now or at all.</exception>
    public async Task<SubscriptionInfo> EnsureAsync(
        ServiceRequest request, string group, TopicInfo topic, bool isOnlyTopic, bool isAwaited)
    {
        request.Access.Group(group, AclOperation.Read);
        request.Access.Topic(topic.Name, AclOperation.Read);
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        while (_creatingByGroup.GetOrAdd(group, done.Task) is var other && other != done.Task)
        {
            await other.WaitAsync(request.Caller.Closed);
        }

        try
        {
            if (Find(group, topic) is null)
            {
                await CreateAsync(request, group, topic, isOnlyTopic, isAwaited);
            }

            return Find(group, topic) ?? throw Changed(topic);
        }
        catch (BrokerException error) when (error.Code is ErrorCode.SubscriptionAlreadyExists
            or ErrorCode.UnknownSubscription or ErrorCode.UnknownTopic or ErrorCode.TopicIdMismatch)
        {
            throw Changed(topic);
        }
        finally
        {
            _creatingByGroup.TryRemove(group, out _);
            done.SetResult();
        }
    }

    /// <summary>Creates a group's default dead-letter topic again if it was deleted. Never fails a heartbeat.</summary>
    public async Task EnsureDeadLetterTopicAsync(
        ServiceRequest request, SubscriptionInfo subscription, TimeSpan timeout)
    {
        var (group, name) = (subscription.Settings.ShareGroup, subscription.Settings.DeadLetterTopic);
        if (services.Metadata.Snapshot.Topics.ContainsKey(name)
            || name != ShareSubscriptions.DeadLetterTopicOf(subscription.Name)
            || request.Access.Refuse(AclResourceType.Topic, subscription.Topic, AclOperation.Read) is not null
            || AutomaticLetterTopic.Check(request, subscription.Name) != LetterRefusal.None)
        {
            return;
        }

        try
        {
            // The preview keeps a lasting refusal, such as a tenant's limit, out of the metadata log.
            var create = ShareSubscriptions.CreateDeadLetterTopic(name, group, subscription.Topic);
            services.MetadataService.Preview(create);
            await services.MetadataService.ChangeAsync(
                create, $"Topic '{name}' is created", timeout, request.Caller.Closed);
            var details = $"create the deleted dead-letter topic of share group '{group}' again";
            services.Audit.Record(request.Caller, request.ApiName, $"topic:{name}", AuditOutcome.Succeeded, details);
        }
        catch (BrokerException)
        {
            // The next heartbeat tries again. Meanwhile the records wait, and the partition's leader logs why.
        }
    }

    private static BrokerException Changed(TopicInfo topic) => new(
        ErrorCode.MetadataNotAvailable, $"Topic '{topic.Name}' or its subscriptions are changing. Try again.");

    private SubscriptionInfo? Find(string group, TopicInfo topic) =>
        services.Metadata.Snapshot.FindPartition(topic.Name, 0, topic.Id)?.FindShared(group);

    private async Task CreateAsync(
        ServiceRequest request, string group, TopicInfo topic, bool isOnlyTopic, bool isAwaited)
    {
        var level = services.Metadata.Snapshot.FeatureLevel;
        if (topic.Config.RefuseQueues(allowsCompaction: level >= FeatureLevel.Failover) is { } problem)
        {
            throw new BrokerException(ErrorCode.InvalidArgument, $"It does not support subscriptions: {problem}.");
        }

        if (topic.Config.IsRestoring || topic.Partitions.Any(static partition => partition.IsDurabilityPending))
        {
            throw Changed(topic);
        }

        var settings = GroupSettings.Of(services.Metadata.Snapshot, group);
        var name = ChooseName(request, group, topic.Name, isOnlyTopic);
        var (timeout, closed) = (services.AdminTimeout(0), request.Caller.Closed);
        var starts = await FindStartsAsync(topic, settings.ValueOf(GroupSetting.OffsetReset), isAwaited, closed);
        var created = settings.ToSubscription(group, name, level);
        if (level >= FeatureLevel.Letters
            && AutomaticLetterTopic.Check(request, name) is not LetterRefusal.None and var refusal)
        {
            // The group still consumes, and its dead records are parked.
            created = created with { DeadLetterTopic = string.Empty, LetterRefusal = refusal };
        }

        await services.MetadataService.CreateSubscriptionAsync(
            name, topic.Name, starts, created, timeout, closed, topic.Id);
        services.Audit.Record(
            request.Caller,
            request.ApiName,
            $"subscription:{name}",
            AuditOutcome.Succeeded,
            $"create the subscription to topic '{topic.Name}' for share group '{group}'");

        // A change of the settings that was committed meanwhile did not see this subscription.
        var current = GroupSettings.Of(services.Metadata.Snapshot, group);
        if (current.ToSubscription(group, name, level) != settings.ToSubscription(group, name, level))
        {
            await services.MetadataService.AlterSubscriptionAsync(
                name, current.ToChange(GroupSetting.OfSubscriptions(level)), timeout, closed);
        }
    }

    private string ChooseName(ServiceRequest request, string group, string topic, bool isOnlyTopic)
    {
        var snapshot = services.Metadata.Snapshot;
        return ShareSubscriptions.FreeNames(snapshot, group, topic, isOnlyTopic).FirstOrDefault(MayUseDeadLetterTopic)
            ?? throw new BrokerException(
                ErrorCode.InvalidArgument, "No name is free for its subscription. Use another group id.");

        // Brokers write the dead letters, so a topic that somebody else created needs the caller's right to write.
        bool MayUseDeadLetterTopic(string name)
        {
            if (!snapshot.Topics.TryGetValue(ShareSubscriptions.DeadLetterTopicOf(name), out var existing))
            {
                return true;
            }

            return existing.Config.RefuseQueues() is null
                && (existing.CreationId == ShareSubscriptions.DeadLetterCreationId(group, topic)
                    || request.Access.Mode == AuthorizationMode.Off
                    || request.Access.Allows(AclResourceType.Topic, existing.Name, AclOperation.Write));
        }
    }

    /// <summary>A partition without a start, such as one that is added later, starts at its first record.</summary>
    private async Task<ImmutableArray<long>> FindStartsAsync(
        TopicInfo topic, string reset, bool isAwaited, CancellationToken cancellationToken)
    {
        if (reset == GroupSetting.Earliest || (reset == GroupSetting.Latest && isAwaited))
        {
            return [];
        }

        var timestamp = GroupSetting.ParseDuration(reset) is { } age
            ? Math.Max(0, services.Clock.EarliestMs - (long)age.TotalMilliseconds)
            : ShareLeaders.End;
        var found = await new ShareLeaders(services).LocateAsync(topic.Partitions, timestamp, cancellationToken);
        var failed = Array.FindIndex(found, static one => one.Error != ErrorCode.None);
        return failed < 0
            ? [.. found.Select(static one => one.Offset)]
            : throw new BrokerException(
                ErrorCode.LeaderNotAvailable,
                $"The start offset in {topic.Partitions[failed]} cannot be found now: {found[failed].Error}.");
    }
}
