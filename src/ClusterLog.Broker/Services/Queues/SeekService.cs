using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>Has subscriptions go on elsewhere.</summary>
internal sealed class SeekService(ClientServices services)
{
    public async Task<long> SeekAsync(
        ServiceRequest request, string subscription, PartitionKey target, SeekGoal goal, int timeoutMs)
    {
        var (offset, skipsEarlier, source) = goal;
        request.Access.Queue(subscription, target.Topic, AclOperation.Alter);
        if (source.Length > 0)
        {
            request.Access.Subscription(source, AclOperation.Read);
        }

        var position = source.Length > 0 ? $"the state of '{source}' in" : $"offset {offset} of";
        request.AuditChange(
            $"subscription:{subscription}", $"seek to {position} {target.Topic}/{target.Partition}");
        if (offset < 0)
        {
            throw new BrokerException(ErrorCode.InvalidArgument, $"The offset must be 0 or more; found {offset}.");
        }

        services.RequireCaughtUp();
        FeatureGate.Require(FeatureLevel.QueueControl, "seeking in a subscription", services.Metadata);
        var found = SubscribedPartition.Find(services, subscription, target.Topic, target.Partition);
        if (target.TopicId != Guid.Empty && target.TopicId != found.TopicId)
        {
            throw new BrokerException(
                ErrorCode.TopicIdMismatch,
                $"Topic '{target.Topic}' was deleted and created again: its id is {found.TopicId}, but the offset is "
                + $"for id {target.TopicId}.");
        }

        var work = new SeekWork(found.Partition, found.Subscription, offset, skipsEarlier)
        {
            Source = source.Length > 0 ? FindSource(source, target) : null,
            DeadlineMilliseconds = services.Time.GetMilliseconds() + services.CommitTimeout(timeoutMs),
        };
        found.Post(services, work);
        return await work.Answer;
    }

    private SubscriptionInfo FindSource(string name, PartitionKey target)
    {
        FeatureGate.Require(FeatureLevel.Streams, "seeking to a snapshot", services.Metadata);
        return SubscribedPartition.Find(services, name, target.Topic, target.Partition).Subscription;
    }
}

/// <param name="Source">A subscription whose state is copied instead; empty for none.</param>
internal readonly record struct SeekGoal(long Offset, bool SkipsEarlier, string Source = "");
