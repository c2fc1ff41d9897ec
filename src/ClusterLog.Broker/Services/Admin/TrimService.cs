using ClusterLog.Broker.Services.Producing;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>Deletes the oldest records of a partition on request.</summary>
internal sealed class TrimService(ClientServices services)
{
    /// <param name="transaction">If set, the trim takes effect when that commits.</param>
    public async Task<long> TrimAsync(
        ServiceRequest request, PartitionKey target, long offset, int timeoutMs, ProducerEpoch? transaction = null)
    {
        request.Access.Topic(target.Topic, AclOperation.Delete);
        if (offset < 0)
        {
            throw new BrokerException(ErrorCode.InvalidArgument, $"The offset must be 0 or more; found {offset}.");
        }

        request.AuditChange(
            $"topic:{target.Topic}", $"delete the records of partition {target.Partition} before offset {offset}");
        var partition = services.FindPartition(target);
        if (partition.IsInternal)
        {
            throw new BrokerException(ErrorCode.InvalidTopicName, AuditLog.ReadOnly);
        }

        await new TrimOrder(services).RequireAsync(partition, offset, request.Caller.Closed);
        if (transaction is { } producer)
        {
            FeatureGate.Require(FeatureLevel.Failover, "a trim in a transaction", services.Metadata);
            var hold = new HoldTrimCommand(ProducerOwnership.Resolve(request, producer), offset);
            await services.ProposeAsync(partition.Group, hold);
            return offset;
        }

        var work = new TrimWork(partition, offset)
        {
            DeadlineMilliseconds = services.Time.GetMilliseconds() + services.CommitTimeout(timeoutMs),
        };
        services.Shards.PostOrAbandon(partition.Group, work);
        return await work.Done;
    }
}
