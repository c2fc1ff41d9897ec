using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog.Kinds;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>Counts and purges the records of a subscription in a partition that this broker leads.</summary>
internal sealed class CountService(ClientServices services)
{
    /// <summary>Later looks only wait: under steady expiry, every sweep would find more.</summary>
    private const int SweepsMax = 10;

    private static readonly TimeSpan SettlingMax = TimeSpan.FromSeconds(2);

    public async Task<(QueueCount Count, int Consumers)> CountAsync(ServiceRequest request, string name, PartitionKey target, bool purges, int timeoutMs)
    {
        request.Access.Subscription(name, purges ? AclOperation.Alter : AclOperation.Describe);
        request.Access.Topic(target.Topic, purges ? AclOperation.Read : AclOperation.Describe);
        if (purges)
        {
            request.AuditChange($"subscription:{name}", $"purge the records of {target.Topic}/{target.Partition}");
            services.RequireCaughtUp();
            FeatureGate.Require(FeatureLevel.Gateways, "purging a queue", services.Metadata);
            RequirePurgeable(name);
        }

        var found = SubscribedPartition.Find(services, name, target.Topic, target.Partition, writes: false);
        await LeaderRead.ConfirmAsync(services, found.Partition);
        var count = await LookAsync(found, sweeps: true);
        var end = count.End;
        for (var looks = 1; (count.IsShedding || count.UnsortedFrom < end) && services.Time.GetElapsedTime(request.StartedAt) < SettlingMax; looks++)
        {
            // Most waits are for one commit, and some clients declare a queue before each message.
            var pause = TimeSpan.FromMilliseconds(Math.Min(looks, ReceiveService.SortingPause.TotalMilliseconds));
            await Task.Delay(pause, services.Time, request.Caller.Closed);
            count = await LookAsync(found, sweeps: looks < SweepsMax || count.UnsortedFrom < end);
        }

        if (purges && end > 0)
        {
            var work = new DiscardWork(found.Partition, found.Subscription, new(found.Subscription.Id, [(0, end)], DiscardReason.Purged, DeadLetters: false))
            {
                DeadlineMilliseconds = services.Time.GetMilliseconds() + services.CommitTimeout(timeoutMs),
            };
            found.Post(services, work);
            var (purged, error) = await work.Answer;
            count = error is null ? count with { Purged = purged } : throw error;
        }

        return (count, services.Metadata.Snapshot.Catalog.CountConsumers(name));
    }

    private void RequirePurgeable(string name)
    {
        var catalog = services.Metadata.Snapshot.Catalog;
        if (CatalogKinds.FindObstacle(catalog, name, ResourceOperation.PurgeQueue) is { } reason)
        {
            throw new BrokerException(ErrorCode.InvalidArgument, reason);
        }
    }

    private async Task<QueueCount> LookAsync(SubscribedPartition found, bool sweeps)
    {
        var group = found.Partition.Group;
        var parksDead = LetterQueues.ParksDead(services.Metadata.Snapshot, found.Subscription);
        var count = await services.Shards.AskAsync(group, shard =>
        {
            if (PartitionQueues.LedOn(shard, group) is not { } queues)
            {
                return null;
            }

            if (sweeps)
            {
                queues.Shedder.Shed();
            }

            var runs = queues.QueueOf(found.Subscription).Runs;
            return queues.CountOf(found.Subscription) with
            {
                Uninspected = queues.UninspectedOf(found.Subscription),
                Parked = runs.Parked + (parksDead ? runs.Dead : 0),
            };
        });
        return count ?? throw new BrokerException(ErrorCode.NotLeader, $"This broker does not lead {found.Partition}.") { Leader = services.Leaders.LeaderOf(group) };
    }
}
