using ClusterLog.Broker.Controllers.Tiering;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Tiering;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Broker.Services.Fetching;

/// <summary>Finds a partition's earliest offset, or its first record at or after a time, in all tiers.</summary>
internal sealed class OffsetSearch(ClientServices services)
{
    private const long Earliest = -2;
    private const long NoneFound = -1;

    /// <summary>Searches on the leader, without authorizing or confirming its leadership.</summary>
    public async Task<ListedOffset> SearchAsync(
        PartitionInfo partition, ListOffsetsPartition wanted, bool isUncommitted)
    {
        for (var from = 0L; ;)
        {
            var found = await services.Shards.AskAsync(
                partition.Group, shard => Look(shard, partition, wanted.Timestamp, from, isUncommitted));
            using var held = found.Held;

            LogEntry? entry;
            try
            {
                entry = await FindStoredAsync(partition, found, wanted.Timestamp);
            }
            catch (BrokerException error) when (found.Remote is not null)
            {
                return Answer(wanted, error.Code, NoneFound, NoneFound);
            }

            if (entry is null && found.Cold is { IsTrimmed: true })
            {
                // The record may have moved to the object store during the search.
                continue;
            }

            entry ??= found.InMemory;
            if (entry is null)
            {
                return Answer(wanted, found.Code, found.Offset, NoneFound);
            }

            if (!TransactionMarker.Is(entry.Payload.Span) && !found.Aborted.Contains(entry.BaseOffset)
                && FirstRecordAt(wanted, entry, found.FirstOffset) is { } record)
            {
                return record;
            }

            from = entry.NextOffset;
        }
    }

    /// <summary>
    /// The first committed batch from an offset on whose highest timestamp is at least a time, even if it is empty,
    /// aborted, or deleted and still kept for record ids. Null if there is none.
    /// </summary>
    /// <exception cref="BrokerException">NotLeader, or another transient error.</exception>
    public async Task<(long BaseOffset, long Timestamp)?> FindBatchAsync(PartitionInfo info, long timestamp, long from)
    {
        while (true)
        {
            var found = await services.Shards.AskAsync(info.Group, shard => LookAtKept(shard, info, timestamp, from));
            using var held = found.Held;
            var entry = await FindStoredAsync(info, found, timestamp);
            if (entry is not null || found.Cold is not { IsTrimmed: true })
            {
                return (entry ?? found.InMemory) is { } batch ? (batch.BaseOffset, batch.MaxTimestamp) : null;
            }
        }
    }

    /// <summary>Searches the object store and then the disk, which is oldest first.</summary>
    private async Task<LogEntry?> FindStoredAsync(PartitionInfo partition, Found found, long timestamp)
    {
        if (found.Remote is { } manifest
            && await RemoteLog.Require(services.ColdFetches.Remote)
                .FindAsync(partition, manifest, timestamp, found.FirstOffset, found.LocalStart) is { } entry)
        {
            return entry.Index <= found.UpTo ? entry : null;
        }

        return found.Cold is { } cold
            ? await services.ColdFetches.ReadAsync(
                partition, () => cold.FindByTimestamp(timestamp, found.FirstOffset, found.UpTo))
            : null;
    }

    private static Found Look(Shard shard, PartitionInfo info, long timestamp, long from, bool isUncommitted)
    {
        if (shard.Find(info.Group) is not { IsReadyToServe: true } replica)
        {
            var leads = shard.Find(info.Group)?.Leads ?? false;
            return new Found(leads ? ErrorCode.LeaderNotAvailable : ErrorCode.NotLeader, NoneFound);
        }

        var partition = (Partition)replica.Machine;
        if (timestamp == Earliest)
        {
            return new Found(ErrorCode.None, partition.FirstOffset);
        }

        var first = Math.Max(from, partition.FirstOffset);
        return LookFrom(partition, timestamp, first, isUncommitted);
    }

    private static Found LookAtKept(Shard shard, PartitionInfo info, long timestamp, long from)
    {
        if (shard.Find(info.Group) is not { IsReadyToServe: true, Machine: Partition partition })
        {
            throw new BrokerException(ErrorCode.NotLeader, $"This broker does not lead {info}.");
        }

        return from < Math.Min(partition.FirstStoredOffset, partition.Trimmer.KeptFrom)
            ? throw new BrokerException(ErrorCode.TooManyRequests, $"{info} was cut during the search.")
            : LookFrom(partition, timestamp, Math.Max(from, partition.FirstStoredOffset), isUncommitted: true);
    }

    private static Found LookFrom(Partition partition, long timestamp, long first, bool isUncommitted)
    {
        var replica = partition.Replica;
        var upTo = isUncommitted ? replica.Applied : partition.StableIndex;
        var inMemory = replica.Log.FindInMemoryByTimestamp(timestamp, first, upTo);
        var held = new PayloadHold();
        if (inMemory is not null)
        {
            held.Add(inMemory);
        }

        return new Found(ErrorCode.None, NoneFound)
        {
            Cold = replica.Log.ColdView(),
            Remote = partition.RemoteAt(first),
            LocalStart = replica.Log.FirstOffset,
            InMemory = inMemory,
            Held = held,
            FirstOffset = first,
            UpTo = upTo,
            Aborted = isUncommitted ? default : partition.Aborted,
        };
    }

    /// <summary>Null if the records that gave the batch its highest timestamp were trimmed or compacted away.</summary>
    private static ListedOffset? FirstRecordAt(ListOffsetsPartition wanted, LogEntry entry, long firstOffset)
    {
        using var memory = new RecordMemory();
        var opened = RecordBatchReader.TryOpen(entry.Payload, memory, out var reader);
        while (opened.IsValid && reader.TryRead(out var record))
        {
            if (record.Timestamp >= wanted.Timestamp && record.Offset >= firstOffset)
            {
                return Answer(wanted, ErrorCode.None, record.Offset, record.Timestamp);
            }
        }

        var isIntact = opened.IsValid && reader.Error is null;
        return isIntact ? null : Answer(wanted, ErrorCode.CorruptBatch, NoneFound, NoneFound);
    }

    private static ListedOffset Answer(ListOffsetsPartition wanted, ErrorCode code, long offset, long timestamp) =>
        new(wanted.Topic, wanted.Partition, code, offset, timestamp);

    private sealed record Found(ErrorCode Code, long Offset)
    {
        public LogEntry? InMemory { get; init; }

        /// <summary>Keeps the payload of <see cref="InMemory"/>.</summary>
        public PayloadHold? Held { get; init; }

        public LogReadView? Cold { get; init; }

        public RemoteManifest? Remote { get; init; }

        public long LocalStart { get; init; }

        public AbortedOffsets Aborted { get; init; }

        public LogIndex UpTo { get; init; }

        /// <summary>The oldest offset that may be shown: entries may hold older ones that have been trimmed.</summary>
        public long FirstOffset { get; init; }
    }
}
