using ClusterLog.Broker.Controllers.Growth;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>Creates, alters, deletes and describes topics. Any broker takes these: the metadata service finds the controller.</summary>
internal sealed class TopicService(ClientServices services)
{
    public async Task<TopicInfo> CreateAsync(
        ServiceRequest request,
        string name,
        int partitions,
        int replicas,
        IReadOnlyList<KeyValuePair<string, string>> settings,
        int timeoutMs,
        int? requestedReplicas = null)
    {
        request.Access.CreateTopic(name);
        request.AuditChange(
            $"topic:{name}",
            AuditDetails.With($"create the topic{AuditDetails.Counts("with", partitions, replicas)}", settings));

        // Kafka caps min.insync.replicas at the count that the client asked for, which can be below the one it gets.
        var config = new TopicSettingsInput(services).ForNewTopic(settings, requestedReplicas ?? replicas);
        var topic = await services.MetadataService.CreateTopicAsync(
            name,
            partitions,
            replicas,
            config,
            services.AdminTimeout(timeoutMs),
            request.Caller.Closed);
        services.Logger.WarnIfEven($"Topic '{name}'", topic.ReplicaCount);
        return topic;
    }

    public async Task<TopicConfig> AlterAsync(
        ServiceRequest request, string name, Guid topicId, IReadOnlyList<KeyValuePair<string, string>> settings, int timeoutMs)
    {
        request.Access.Topic(name, AclOperation.AlterConfigs);
        request.AuditChange($"topic:{name}", AuditDetails.With("alter the topic", settings));
        var change = new TopicSettingsInput(services).ForChange(name, settings);
        services.RequireCaughtUp();
        if (name == InternalTopics.Audit && services.Metadata.Snapshot.Topics.GetValueOrDefault(name) is not { IsInternal: false })
        {
            throw new BrokerException(ErrorCode.InvalidTopicName, AuditLog.ReadOnly);
        }

        if (!request.Caller.MayMoveKeys)
        {
            await ResizeRules.CheckCompactionAsync(
                name, change, services.Metadata.Snapshot, services.NewProbe(), request.Caller.Closed);
        }

        try
        {
            return await services.MetadataService.AlterTopicAsync(
                name, change, services.AdminTimeout(timeoutMs), request.Caller.Closed, topicId);
        }
        catch (BrokerException error) when (SubscriptionConflict.Explain(request, name, change, error) is { } better)
        {
            throw better;
        }
    }

    public async Task DeleteAsync(ServiceRequest request, string name, Guid topicId, int timeoutMs)
    {
        request.Access.Topic(name, AclOperation.Delete);
        request.AuditChange($"topic:{name}", "delete the topic");
        await services.MetadataService.DeleteTopicAsync(name, services.AdminTimeout(timeoutMs), request.Caller.Closed, topicId);
    }

    /// <summary>Deletes a topic, but keeps its records for its subscriptions.</summary>
    public async Task RetireAsync(ServiceRequest request, string name, Guid topicId, int timeoutMs)
    {
        request.Access.Topic(name, AclOperation.Delete);
        request.AuditChange($"topic:{name}", "delete the topic and keep its subscriptions");
        await services.MetadataService.DeleteTopicAsync(
            name, services.AdminTimeout(timeoutMs), request.Caller.Closed, topicId, retires: true);
        await services.CatalogPeers.SyncAsync(services.Metadata.Snapshot.Version, request.Caller.Closed);
    }

    public async Task<(TopicInfo Topic, DescribedPartition[] Partitions)> DescribeAsync(ServiceRequest request, string name)
    {
        request.Access.Topic(name, AclOperation.Describe);
        if (!services.Metadata.Snapshot.Topics.TryGetValue(name, out var topic))
        {
            var (code, message) = services.Metadata.UnknownPartition(name, partition: 0);
            throw new BrokerException(code, message);
        }

        return (topic, await Task.WhenAll(topic.Partitions.Select(DescribeAsync)));
    }

    private async Task<DescribedPartition> DescribeAsync(PartitionInfo partition)
    {
        var (leader, term) = services.Leaders.LeaderOf(partition.Group);
        var (earliest, latest) = await services.Shards.AskAsync(partition.Group, shard =>
            shard.Find(partition.Group)?.Machine is Partition state
                ? (state.FirstOffset, state.HighWatermark)
                : (-1L, -1L));
        return new DescribedPartition(
            partition.Partition,
            leader.Value,
            term.Value,
            [.. partition.Replicas.Select(replica => replica.Value)],
            earliest,
            latest);
    }
}
