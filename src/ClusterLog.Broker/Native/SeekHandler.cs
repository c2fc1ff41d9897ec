using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Foundation.Features;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Native;

/// <summary>Has subscriptions go on elsewhere.</summary>
internal sealed class SeekHandler(ClientServices services)
{
    public async Task HandleAsync(ClientRequest request, SeekRequest body)
    {
        if (body.Offset < 0)
        {
            throw new BrokerException(ErrorCode.InvalidArgument, $"An offset is 0 or more; found {body.Offset}.");
        }

        FeatureGate.Require(FeatureLevel.QueueControl, "seeking in a subscription", services.Metadata.Snapshot);
        var found = SubscribedPartition.Find(services, body.Subscription, body.Topic, body.Partition);
        if (body.TopicId != Guid.Empty && body.TopicId != found.TopicId)
        {
            throw new BrokerException(
                ErrorCode.TopicIdMismatch, $"Topic '{body.Topic}' has id {found.TopicId}; the offset belongs to id {body.TopicId}.");
        }

        var work = new SeekWork(found.Partition, found.Subscription, body.Offset, body.SkipsEarlier)
        {
            DeadlineMilliseconds = services.Time.GetMilliseconds() + SettleHandler.Timeout(services, body.TimeoutMs),
        };
        found.Post(services, work);
        request.Succeed(new SeekResponse(await work.Answer));
    }
}
