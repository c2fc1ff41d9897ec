using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Foundation.Features;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>Settles leased records: they are a part of the next entry of their partition's log.</summary>
internal sealed class SettleService(ClientServices services)
{
    public async Task<IReadOnlyList<ErrorCode>> SettleAsync(
        ServiceRequest request, string name, PartitionKey target, IReadOnlyList<SettledItem> items, int timeoutMs)
    {
        var found = SubscribedPartition.Find(services, name, target.Topic, target.Partition);
        if (target.TopicId != Guid.Empty && target.TopicId != found.TopicId)
        {
            // A rebuilt cluster hands out the same tokens again, for other records.
            return [.. items.Select(static _ => ErrorCode.LeaseLost)];
        }

        var (partition, subscription) = found;
        var work = new SettleWork(partition, subscription, found.FromClient(items), services.RandomOf(partition.Group))
        {
            DeadlineMilliseconds = services.Time.GetMilliseconds() + services.CommitTimeout(timeoutMs),
            KeepsReasons = services.Metadata.Snapshot.FeatureLevel >= FeatureLevel.Reasons,
        };
        found.Post(services, work);
        return await work.Answer;
    }
}
