using ClusterLog.Broker.Services.Admin;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Services.Groups;

/// <summary>
/// Describes, resets and deletes the offsets of share groups, one topic at a time. A native subscription that a group
/// shares also needs its own rights.
/// </summary>
internal sealed class ShareOffsetService(ClientServices services, ShareSubscriber subscriber)
{
    private readonly GroupRouter _router = new(services);
    private readonly ShareLeaders _leaders = new(services);

    /// <summary>The topics in which the group has offsets that the caller may see.</summary>
    public TopicInfo[] ListTopics(ServiceRequest request, string group)
    {
        Admit(request, group, AclOperation.Describe);
        var topics = ShareSubscriptions.TopicsOf(services.Metadata.Snapshot, group).Where(IsListed);
        return [.. topics.OrderBy(static topic => topic.Name, StringComparer.Ordinal)];

        bool IsListed(TopicInfo topic) => topic.FindShared(group) is { } subscription
            && request.Access.CanSee(AclResourceType.Topic, topic.Name)
            && (IsOwned(subscription) || request.Access.CanSee(AclResourceType.Subscription, subscription.Name));
    }

    /// <summary>Answers in the order of the partitions. One that the group does not consume has no offset.</summary>
    public async Task<(Guid TopicId, ShareOffset[] Offsets)> DescribeAsync(
        ServiceRequest request, string group, string topicName, int[] partitions)
    {
        Admit(request, group, AclOperation.Describe);
        request.Access.Topic(topicName, AclOperation.Describe);
        var topic = services.Metadata.Snapshot.Topics.GetValueOrDefault(topicName);
        if (topic?.FindShared(group) is not { } subscription)
        {
            return (topic?.Id ?? Guid.Empty, Array.ConvertAll(partitions, static _ => ShareOffset.None));
        }

        AuthorizeNative(request, subscription, AclOperation.Describe);
        var known = Array.FindAll(partitions, number => Has(topic, number));
        var found = new Queue<ShareOffset>(await _leaders.ReadAsync(
            subscription.Id, known.Select(number => topic.Partitions[number]), request.Caller.Closed));
        return (topic.Id, Array.ConvertAll(partitions, one => Has(topic, one) ? found.Dequeue() : ShareOffset.None));
    }

    /// <summary>Must precede <see cref="AlterAsync"/>. As in Kafka, a group that does not exist is created.</summary>
    public Task PrepareAlterAsync(ServiceRequest request, string group)
    {
        Admit(request, group, AclOperation.Read);
        return RequireEmptyAsync(group, mustExist: false);
    }

    /// <summary>Returns an outcome for each offset.</summary>
    public async Task<(Guid TopicId, ErrorCode[] Outcomes)> AlterAsync(
        ServiceRequest request, string group, string name, (int Partition, long Offset)[] offsets, bool isOnlyTopic)
    {
        Admit(request, group, AclOperation.Read);
        var topic = FindTopic(request, name);
        var outcomes = Array.ConvertAll(offsets, one =>
            !Has(topic, one.Partition) ? ErrorCode.UnknownPartition
            : one.Offset < 0 ? ErrorCode.InvalidArgument
            : ErrorCode.None);
        var valid = offsets.Where((_, i) => outcomes[i] == ErrorCode.None).ToArray();
        if (valid.Length == 0)
        {
            return (topic.Id, outcomes);
        }

        var audited = valid.Select(one => $"{topic.Name}/{one.Partition} to {one.Offset}");
        request.AuditChange($"group:{group}", $"set the offsets of {string.Join(", ", audited)}");
        var subscription = await subscriber.EnsureAsync(request, group, topic, isOnlyTopic, isAwaited: false);
        AuthorizeNative(request, subscription, AclOperation.Alter);
        await services.CatalogPeers.SyncAsync(subscription.Id, request.Caller.Closed);
        var targets = Array.ConvertAll(valid, one => (topic.Partitions[one.Partition], one.Offset));
        var results = new Queue<ShareOffset>(await _leaders.SeekAsync(subscription.Id, targets, request.Caller.Closed));
        return (topic.Id, Array.ConvertAll(outcomes, code => code == ErrorCode.None ? results.Dequeue().Error : code));
    }

    /// <summary>Must precede <see cref="DeleteAsync"/>.</summary>
    public Task PrepareDeleteAsync(ServiceRequest request, string group)
    {
        Admit(request, group, AclOperation.Delete);
        return RequireEmptyAsync(group, mustExist: true);
    }

    /// <summary>Deletes the group's subscription to a topic, and returns the topic's id. Dead letters stay.</summary>
    public async Task<Guid> DeleteAsync(ServiceRequest request, string group, string topicName)
    {
        Admit(request, group, AclOperation.Delete);
        var topic = FindTopic(request, topicName);
        request.AuditChange($"group:{group}", $"delete the offsets of topic '{topic.Name}'");
        var subscription = topic.FindShared(group)
            ?? throw new BrokerException(
                ErrorCode.UnknownTopic, $"Group '{group}' has no offsets in topic '{topic.Name}'.");
        if (!IsOwned(subscription))
        {
            throw new BrokerException(
                ErrorCode.InvalidArgument,
                $"Subscription '{group}' was not created by the share group. Use 'clusterlog subscription delete'.");
        }

        var delete = new DeleteQueueCommand(subscription.Name, subscription.Id, IfIdle: false);
        await new CatalogService(services).CommitAsync(request, delete, timeoutMs: 0);
        return topic.Id;
    }

    private static bool IsOwned(SubscriptionInfo subscription) => subscription.Settings.ShareGroup.Length > 0;

    private static bool Has(TopicInfo topic, int partition) => (uint)partition < (uint)topic.Partitions.Length;

    private static void AuthorizeNative(ServiceRequest request, SubscriptionInfo subscription, AclOperation operation)
    {
        if (!IsOwned(subscription))
        {
            request.Access.Subscription(subscription.Name, operation);
        }
    }

    private void Admit(ServiceRequest request, string group, AclOperation operation)
    {
        request.Access.Group(group, operation);
        GroupRouter.RequireName(group);
        services.RequireCaughtUp();
        FeatureGate.Require(FeatureLevel.KafkaTools, "a share group", services.Metadata);
    }

    private TopicInfo FindTopic(ServiceRequest request, string name)
    {
        request.Access.Topic(name, AclOperation.Read);
        return services.Metadata.Snapshot.Topics.GetValueOrDefault(name) is { IsInternal: false } topic
            ? topic
            : throw new BrokerException(ErrorCode.UnknownTopic, "The topic does not exist.");
    }

    private Task<GroupResult> RequireEmptyAsync(string name, bool mustExist) =>
        _router.AskAsync<GroupResult>(name, (work, machine) =>
        {
            var refusal = machine.Find(name) switch
            {
                null when mustExist && !ShareSubscriptions.OwnedBy(machine.Metadata, name).Any() =>
                    GroupTable.Unknown(name),
                { IsShare: false } => ShareRules.NotShare(name),
                { Members.Count: > 0 and var count } =>
                    new GroupResult(ErrorCode.GroupNotEmpty, $"Group '{name}' has {count} members. Stop them first."),
                _ => null,
            };
            if (refusal is null)
            {
                work.Complete(GroupResult.Done);
            }
            else
            {
                work.Refuse(refusal);
            }
        });
}
