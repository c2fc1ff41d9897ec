using System.Buffers;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Queues.Pending;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>Lists and reads pending records, and changes nothing.</summary>
internal sealed class PendingReadService(ClientServices services)
{
    private readonly PendingLookup _lookup = new(services);
    private readonly LargeLeases _large = new(services);

    public async Task<PendingListing> ListAsync(ServiceRequest request, PendingTarget target, PendingQuery query)
    {
        request.Access.Subscription(target.Subscription, AclOperation.Describe);
        request.Access.Topic(target.Topic, AclOperation.Describe);
        var found = await _lookup.FindAsync(target, writes: false);
        await LeaderRead.ConfirmAsync(services, found.Partition);
        return await AskAsync(found, queues => PendingListing.Of(queues, found.Subscription, query));
    }

    /// <returns>The batches, the first offset that did not fit or -1, and the topic's id.</returns>
    public async Task<(IReadOnlyList<ReadOnlySequence<byte>> Batches, long Next, Guid TopicId)> ReadAsync(
        ServiceRequest request, PendingTarget target, IReadOnlyList<long> offsets, int maxBytes)
    {
        request.Access.Queue(target.Subscription, target.Topic);
        var bytesMax = Math.Clamp(request.Caller.Quota.LimitFetch(maxBytes), 1, services.Options.Limits.FetchBytesMax);
        request.Weigh(bytesMax);

        // The claim before it was committed, so every later leader has applied it. An earlier one may not have.
        var found = await _lookup.FindAsync(target, writes: false);
        var held = await AskAsync(found, queues => SelectHeld(queues, found, offsets));
        if (held.Count < offsets.Count)
        {
            await LeaderRead.ConfirmAsync(services, found.Partition);
            held = await AskAsync(found, queues => SelectHeld(queues, found, offsets));
        }

        var leases = PendingLookup.ToRanges(held)
            .ConvertAll(static range => new QueueLease(range.First, (int)(range.End - range.First), 0, 0, 0));
        var memory = services.ColdFetches.NewBuffers();
        var isHeld = false;
        try
        {
            var read = await _large.ReadAsync(request, found, leases, bytesMax, QueueWork.CommitMilliseconds, memory);
            request.RequireDeliverable(found.Partition, read.SizeBytes, bytesMax);
            request.HoldRecords(read.SizeBytes);
            request.Hold(memory);
            isHeld = true;
            return (read.Batches, read.Surplus is [var first, ..] ? first.First : -1, found.TopicId);
        }
        finally
        {
            if (!isHeld)
            {
                memory.Dispose();
            }
        }
    }

    private static List<long> SelectHeld(PartitionQueues queues, SubscribedPartition found, IReadOnlyList<long> offsets)
    {
        var queue = queues.QueueOf(found.Subscription);
        var gone = new GoneOffsets(queues.Bounds, queue.Freed);
        return [.. offsets.Where(offset => queue.Pending?.Find(offset) is not null && !gone.Contains(offset))];
    }

    private async Task<T> AskAsync<T>(SubscribedPartition found, Func<PartitionQueues, T> read)
        where T : class
    {
        var group = found.Partition.Group;
        var result = await services.Shards.AskAsync(
            group, shard => PartitionQueues.LedOn(shard, group) is { } queues ? read(queues) : null);
        return result ?? throw new BrokerException(ErrorCode.NotLeader, $"This broker does not lead {found.Partition}.")
        {
            Leader = services.Leaders.LeaderOf(group),
        };
    }
}
