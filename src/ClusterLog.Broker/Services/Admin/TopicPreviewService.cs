using System.Collections.Immutable;
using ClusterLog.Broker.Controllers.Growth;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>Dry runs of topic changes against this broker's metadata. Each throws what the real change would.</summary>
internal sealed class TopicPreviewService(ClientServices services)
{
    public TopicInfo Find(ServiceRequest request, string name, AclOperation operation)
    {
        request.Access.Topic(name, operation);
        services.RequireCaughtUp();
        return services.Metadata.Snapshot.Topics.GetValueOrDefault(name)
            ?? throw new BrokerException(
                ErrorCode.UnknownTopic, $"Topic '{PrintableText.Shorten(name)}' does not exist.");
    }

    public TopicInfo Create(
        ServiceRequest request,
        string name,
        int partitions,
        int replicas,
        IReadOnlyList<KeyValuePair<string, string>> settings,
        int? requestedReplicas = null)
    {
        request.Access.CreateTopic(name);
        services.RequireCaughtUp();
        var config = new TopicSettingsInput(services).ForNewTopic(settings, requestedReplicas ?? replicas);
        return services.MetadataService.Preview(new CreateTopicCommand(name, partitions, replicas, CreationId: 0, []) { Config = config }).Topics[name];
    }

    public Task AlterAsync(ServiceRequest request, string name, IReadOnlyList<KeyValuePair<string, string>> settings)
    {
        Find(request, name, AclOperation.AlterConfigs);
        var change = new TopicSettingsInput(services).ForChange(name, settings);
        try
        {
            services.MetadataService.Preview(new AlterTopicCommand(name, change) { IsWide = change.IsWide });
        }
        catch (BrokerException error) when (SubscriptionConflict.Explain(request, name, change, error) is { } better)
        {
            throw better;
        }

        return request.Caller.MayMoveKeys
            ? Task.CompletedTask
            : ResizeRules.CheckCompactionAsync(
                name, change, services.Metadata.Snapshot, services.NewProbe(), request.Caller.Closed);
    }

    /// <summary>Unlike a resize, this also fails if the count would stay the same.</summary>
    public Task GrowAsync(
        ServiceRequest request,
        string name,
        int partitions,
        ImmutableArray<ImmutableArray<int>>? placement,
        bool keepsOrder = false)
    {
        if (Find(request, name, AclOperation.Alter).Partitions.Length is var present && partitions <= present)
        {
            throw new BrokerException(
                ErrorCode.InvalidPartitionCount,
                $"Topic '{name}' already has {HumanFormat.Count(present, "partition")}"
                + (partitions < present ? ", and partitions cannot be removed." : "."));
        }

        var add = new AddPartitionsCommand(name, partitions, placement ?? [])
        {
            IsPinned = placement is not null,
            KeepsOrder = keepsOrder,
        };
        services.MetadataService.Preview(add);
        return ResizeCheck.RunAsync(request, add, force: false);
    }
}
