using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>Leases of records that are too large for the worker that got them.</summary>
internal static class OversizedLeases
{
    /// <summary>
    /// Fails them, as a worker does with records that it cannot decode. They are retried, perhaps by another worker,
    /// and end as dead letters that say why. Nobody waits for the result: at worst, the leases expire.
    /// </summary>
    public static void Fail(ClientServices services, SubscribedPartition asked, LeaseRead read, long bytesMax)
    {
        var (partition, subscription) = asked;
        var reason = $"The record has {read.SizeBytes} bytes, but its worker's client accepts {bytesMax}. "
            + "Upgrade the client, or raise its FrameBytesMax.";
        var failed = read.Leases.Select(lease =>
            new SettledItem(lease.First, lease.Count, lease.Token, SettleVerb.Fail, DelayMs: -1, reason));
        var work = new SettleWork(partition, subscription, [.. failed], services.RandomOf(partition.Group))
        {
            DeadlineMilliseconds = services.Time.GetMilliseconds() + QueueWork.CommitMilliseconds,
            EndsUndelivered = true,
        };
        services.Shards.Post(partition.Group, work);
    }
}
