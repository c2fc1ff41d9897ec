using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation;
using ClusterLog.Storage.Segments;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>Reads leased records, which may be large, or too large for their worker.</summary>
internal sealed class LargeLeases(ClientServices services)
{
    /// <summary>Reads as <see cref="LeaseReader.ReadAsync"/> does, within the budget of large responses.</summary>
    public async ValueTask<LeaseRead> ReadAsync(
        ServiceRequest request,
        SubscribedPartition asked,
        IReadOnlyList<QueueLease> leases,
        int bytesMax,
        int leaseMs,
        ReadBuffers memory)
    {
        var reader = services.ColdFetches.Leases;
        var ahead = services.ReadAhead.Of(asked.Partition.Group, asked.Subscription.Id);
        var read = await reader.ReadAsync(asked.Partition, leases, bytesMax, memory, ahead, request.NeedsNativeBatches);
        read = await BatchConverter.ConvertAsync(request, read, memory);
        var bytes = read.SizeBytes;
        if (bytes > request.BatchBytesMax(bytesMax) || request.TryReserveLarge(bytes))
        {
            return read;
        }

        // The leases are running, so most of their time is left to the worker.
        memory.Dispose();
        await request.ReserveLargeAsync(bytes, TimeSpan.FromMilliseconds(leaseMs / 4));
        read = await reader.ReadAsync(asked.Partition, leases, bytesMax, memory, ahead, request.NeedsNativeBatches);
        return await BatchConverter.ConvertAsync(request, read, memory);
    }

    /// <summary>
    /// Fails records that their worker's client cannot receive, as a worker does with those that it cannot decode. They
    /// are retried, perhaps by another worker, and end as dead letters that say why. Nobody waits for the result: at
    /// worst, the leases expire.
    /// </summary>
    public bool FailIfOversized(SubscribedPartition asked, LeaseRead read, int bytesMax)
    {
        if (read.SizeBytes <= bytesMax)
        {
            return false;
        }

        var reason = $"The record has {read.SizeBytes} bytes, but its worker's client accepts {bytesMax}. "
            + "Upgrade the client, or raise its FrameBytesMax.";
        if (read.Leases[0].Consumer is not null)
        {
            // A pending record cannot fail. It returns to the queue.
            throw new BrokerException(ErrorCode.FrameTooLarge, reason);
        }

        Fail(asked, read.Leases, reason);
        return true;
    }

    private void Fail(SubscribedPartition asked, IReadOnlyList<QueueLease> leases, string reason)
    {
        var (partition, subscription) = asked;
        var failed = leases.Select(lease =>
            new SettledItem(lease.First, lease.Count, lease.Token, SettleVerb.Fail, DelayMs: -1, reason));
        var work = new SettleWork(partition, subscription, [.. failed], services.RandomOf(partition.Group))
        {
            DeadlineMilliseconds = services.Time.GetMilliseconds() + QueueWork.CommitMilliseconds,
            EndsUndelivered = true,
        };
        services.Shards.Post(partition.Group, work);
    }
}
