using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Foundation.Features;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>Has subscriptions go on elsewhere.</summary>
internal sealed class SeekService(ClientServices services)
{
    public async Task<long> SeekAsync(
        ServiceRequest request, string subscription, PartitionKey target, long offset, bool skipsEarlier, int timeoutMs)
    {
        request.Access.Queue(subscription, target.Topic, AclOperation.Alter);
        request.AuditChange(
            $"subscription:{subscription}", $"seek to offset {offset} of {target.Topic}/{target.Partition}");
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
            DeadlineMilliseconds = services.Time.GetMilliseconds() + services.CommitTimeout(timeoutMs),
        };
        found.Post(services, work);
        return await work.Answer;
    }
}
