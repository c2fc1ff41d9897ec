using System.Text;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Queues.Rescheduling;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services.Queues;

/// <summary>Cancels and reschedules delayed records, and finds them by their message ids.</summary>
internal sealed class DelayService(ClientServices services)
{
    /// <summary>How much of the log one search request reads. The client continues with another.</summary>
    public const long SearchedBytesMax = 64 << 20;

    /// <summary>How much of it is in memory at a time.</summary>
    private const int PartBytesMax = 1 << 20;

    /// <summary>A search request also ends once it has found this many records.</summary>
    private const int FoundMax = 1_000;

    private readonly LeaseReader _reader = services.ColdFetches.Leases;

    /// <param name="dueAt">The new due time in Unix milliseconds; 0 cancels the record.</param>
    public async Task<DelayOutcome> ChangeAsync(ServiceRequest request, PartitionKey key, long offset, long dueAt)
    {
        var address = Authorize(request, key);
        var verb = dueAt == 0 ? "cancel" : "reschedule";

        // Applications may do this for every message, so the text has no offset, and repeats are merged.
        request.AuditChange(
            $"topic:{key.Topic}", $"{verb} a delayed record of partition {key.Partition}", countsRepeats: true);
        if (WriteCheck.RefuseProgress(services.Shards.Services, address, services.Options.BrokerId) is { } refusal)
        {
            throw refusal;
        }

        if (await RecallAsync(address, offset, dueAt) is { } known)
        {
            return known;
        }

        if (await DelayedRecordReader.ReadAsync(_reader, address, offset, dueAt) is not var (change, expiresAt))
        {
            // It may have been deleted since the first look.
            return await RecallAsync(address, offset, dueAt) ?? DelayOutcome.NotFound;
        }

        if (expiresAt != 0 && dueAt >= expiresAt)
        {
            return await RefuseExpiredAsync(address, change, expiresAt);
        }

        var work = new DelayWork(address, change)
        {
            DeadlineMilliseconds = services.Time.GetMilliseconds() + QueueWork.CommitMilliseconds,
        };
        services.Shards.PostOrAbandon(address.Group, work);
        return await work.Answer;
    }

    /// <summary>Searches the log itself, because the index of message ids forgets them after the window.</summary>
    public async Task<DelaySearch> FindAsync(
        ServiceRequest request, PartitionKey key, string messageId, long from)
    {
        var address = Authorize(request, key);
        if (Encoding.UTF8.GetByteCount(messageId) is (0 or > DeliveryAttributes.MessageIdBytesMax) and var length)
        {
            throw new BrokerException(
                ErrorCode.InvalidArgument,
                $"A message id must have 1 to {DeliveryAttributes.MessageIdBytesMax} bytes; found {length}.");
        }

        // A search that misses a new partition would answer "not found" for a record that exists.
        if (key.Partition == 0 && from == 0 && !await services.MetadataBarrier.TryPassAsync())
        {
            throw new BrokerException(ErrorCode.MetadataNotAvailable, "This broker cannot reach the controller.");
        }

        request.Weigh(PartBytesMax);
        var (next, end, freed, aborted) = await services.AskLeaderAsync(address, (Partition led) =>
            (FirstToSearch(led, from), led.HighWatermark, led.Freed, led.Aborted));
        List<FoundDelayed> found = [];
        for (var bytes = 0L; next < end && bytes < SearchedBytesMax && found.Count < FoundMax; bytes += PartBytesMax)
        {
            next = freed.Pass(await SearchPartAsync(address, next, messageId, found));
        }

        // Replicas remove these records at different times, and all must give the same answer.
        found.RemoveAll(record => record.Offset < from || freed.Contains(record.Offset));
        found.RemoveAll(record => aborted.Contains(record.Offset));
        var topic = services.Metadata.Snapshot.Topics.GetValueOrDefault(address.Topic)
            ?? throw new BrokerException(ErrorCode.UnknownTopic, $"Topic '{address.Topic}' was deleted.");
        return new DelaySearch(found, next, end, topic);
    }

    private static long FirstToSearch(Partition partition, long from)
    {
        var first = Math.Max(from, Math.Max(partition.FirstWorkOffset, partition.DeliveriesFrom));
        return partition.Delays.MayHaveFrom(first) ? partition.Freed.Pass(first) : partition.HighWatermark;
    }

    /// <summary>Needs Delete, as a trim does: Write must not let one producer withdraw another's records.</summary>
    private PartitionInfo Authorize(ServiceRequest request, PartitionKey key)
    {
        request.Access.Topic(key.Topic, AclOperation.Delete);
        FeatureGate.Require(FeatureLevel.Letters, "cancelling or rescheduling a delayed record", services.Metadata);
        var address = services.FindPartition(key);
        if (address.IsInternal)
        {
            throw new BrokerException(ErrorCode.InvalidTopicName, AuditLog.ReadOnly);
        }

        if (address.Config.IsReadOnly)
        {
            // Before any lookup, because a mirror may not have the record yet.
            throw new BrokerException(ErrorCode.ReadOnlyMirror, address.DescribeReadOnly());
        }

        if (address.Config.RefuseQueues() is not null)
        {
            throw new BrokerException(
                ErrorCode.InvalidArgument, $"Topic '{address.Topic}' cannot have subscriptions, so it delays nothing.");
        }

        return address;
    }

    /// <summary>A linearizable read of what can be answered without a commit.</summary>
    private Task<DelayOutcome?> RecallAsync(PartitionInfo address, long offset, long dueAt) =>
        services.AskLeaderAsync<Partition, DelayOutcome?>(address, partition =>
        {
            var known = DelayRules.Recall(partition.Queues.Table, offset, dueAt, partition.Queues.Bounds);
            return known is null && partition.Aborted.Contains(offset) ? DelayOutcome.NotFound : known;
        });

    /// <summary>A record that expires before its new due time would be lost.</summary>
    private async Task<DelayOutcome> RefuseExpiredAsync(PartitionInfo address, DelayChange change, long expiresAt)
    {
        var isInTime = await services.AskLeaderAsync(
            address, (Partition partition) => DelayRules.IsInTime(partition.Queues.Table, change, partition.UnixNow));
        if (!isInTime)
        {
            return DelayOutcome.TooLate;
        }

        throw new BrokerException(
            ErrorCode.InvalidArgument,
            $"The record at offset {change.Offset} of {address} expires at "
            + $"{DateTimeOffset.FromUnixTimeMilliseconds(expiresAt):u}, so it must be due before then. To deliver it "
            + "later, cancel it and send a new one.");
    }

    /// <summary>Returns the offset after the part that it has searched.</summary>
    private async Task<long> SearchPartAsync(
        PartitionInfo address, long first, string messageId, List<FoundDelayed> found)
    {
        using var memory = _reader.NewBuffers();
        var (start, entries) = await _reader.ReadFromAsync(address, first, PartBytesMax, memory, isUncommitted: true);

        // Parsing takes long, and this may be a shard's thread.
        await Task.Yield();
        var next = Math.Max(first, start);
        foreach (var entry in entries)
        {
            DelayedRecordReader.Find(entry, messageId, found);
            next = Math.Max(next, entry.NextOffset);
        }

        return next;
    }
}

/// <summary>What one request has found in a partition.</summary>
/// <param name="Next">The first offset that was not searched.</param>
/// <param name="End">The partition's high watermark.</param>
internal sealed record DelaySearch(IReadOnlyList<FoundDelayed> Records, long Next, long End, TopicInfo Topic);
