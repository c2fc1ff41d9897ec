using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Foundation.Features;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Native;

/// <summary>Settles leased records: they are a part of the next entry of their partition's log.</summary>
internal sealed class SettleHandler(ClientServices services)
{
    public async Task HandleAsync(ClientRequest request, SettleRequest body)
    {
        var found = SubscribedPartition.Find(services, body.Subscription, body.Topic, body.Partition);
        if (body.TopicId != Guid.Empty && body.TopicId != found.TopicId)
        {
            // A rebuilt cluster hands out the same tokens again, for other records.
            request.Succeed(new SettleResponse([.. body.Items.Select(static _ => ErrorCode.LeaseLost)]));
            return;
        }

        var (partition, subscription) = found;
        var work = new SettleWork(partition, subscription, found.FromClient(body.Items), services.RandomOf(partition.Group))
        {
            DeadlineMilliseconds = services.Time.GetMilliseconds() + Timeout(services, body.TimeoutMs),
            KeepsReasons = services.Metadata.Snapshot.FeatureLevel >= FeatureLevel.Reasons,
        };
        found.Post(services, work);
        request.Succeed(new SettleResponse(await work.Answer));
    }

    /// <summary>How long a request waits for its commit, in milliseconds.</summary>
    /// <param name="asked">What the client wants; 0 or less where it does not say.</param>
    public static long Timeout(ClientServices services, int asked)
    {
        var most = (long)services.Options.Limits.ProduceTimeoutMax.TotalMilliseconds;
        return asked <= 0 ? Math.Min(QueueWork.CommitMilliseconds, most) : Math.Min(asked, most);
    }
}
