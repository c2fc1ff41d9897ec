using ClusterLog.Broker.Controllers.Repair;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>
/// Shows an operator where replicas differ, and takes the choice between them. Any broker takes these.
/// </summary>
internal sealed class DivergenceService(ClientServices services)
{
    public async Task<(Dispute? Dispute, ComparedReplica[] Replicas)> CompareAsync(
        ServiceRequest request, string topic, int number)
    {
        request.Access.Cluster(AclOperation.Describe);
        request.Access.Topic(topic, AclOperation.Read);
        var partition = Find(topic, number);
        if (partition.Dispute is not { } dispute)
        {
            return (null, []);
        }

        var pages = await AskAsync(request, partition, dispute.Offset);
        return (dispute, ReplicaComparison.Describe(partition, dispute.Offset, pages));
    }

    public async Task KeepAsync(
        ServiceRequest request, string topic, int number, ulong divergence, int broker, int timeoutMs)
    {
        request.Access.Cluster(AclOperation.Alter);
        request.AuditChange($"topic:{topic}", $"keep the replica of partition {number} on broker {broker}");
        var partition = Find(topic, number);
        if (partition.Dispute is null)
        {
            throw new BrokerException(ErrorCode.InvalidArgument, $"No divergence of {partition} is known.");
        }

        var pages = await AskAsync(request, partition, offset: long.MaxValue);
        if (!pages.Any(page => page.Broker == broker))
        {
            var message = $"Broker {broker} has no running replica of {partition}, so it cannot be kept.";
            if (!partition.RunningOn(broker).IsNone)
            {
                message += " If the broker is down, start it. A replica that is corrupt or has lost its WAL can never "
                    + "be kept: choose another. If its intact records differ, they are then saved in damaged/.";
            }

            throw new BrokerException(ErrorCode.InvalidArgument, message);
        }

        var askedAt = services.Time.GetUtcNow().ToUnixTimeMilliseconds();
        await services.MetadataService.ChangeAsync(
            new KeepReplicaCommand(partition.Group, new(divergence), broker, askedAt),
            $"The replica of {partition} on broker {broker} is kept",
            services.AdminTimeout(timeoutMs),
            request.Caller.Closed);
    }

    private PartitionInfo Find(string topic, int number)
    {
        services.RequireCaughtUp();
        var snapshot = services.Metadata.Snapshot;
        if (snapshot.FeatureLevel < FeatureLevel.SafeRepair)
        {
            throw new BrokerException(
                ErrorCode.FeatureLevelTooLow,
                $"Repairing diverged replicas needs feature level {FeatureLevel.SafeRepair}, but the cluster is at "
                + $"level {snapshot.FeatureLevel}. Finish the upgrade.");
        }

        if (snapshot.FindPlaced(topic, number) is not { } partition)
        {
            var (code, message) = services.Metadata.UnknownPartition(topic, number);
            throw new BrokerException(code, message);
        }

        return partition;
    }

    private Task<IReadOnlyList<ReplicaPage>> AskAsync(ServiceRequest request, PartitionInfo partition, long offset)
    {
        var reader = new ReplicaReader(services.Options.BrokerId, services.Shards, services.Peers);
        var question = new PageQuestion(partition.Group, offset, BytesMax: 1, IncludesBatch: offset >= 0);
        return reader.AskAllAsync(partition, question, request.Caller.Closed);
    }
}
