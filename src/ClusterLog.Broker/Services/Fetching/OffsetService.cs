using ClusterLog.Broker.Controllers.Tiering;
using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Tiering;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Raft;
using ClusterLog.Storage;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Broker.Services.Fetching;

/// <summary>Finds offsets: the earliest, the latest, and the first record at or after a time. Linearizable.</summary>
internal sealed class OffsetService(ClientServices services)
{
    private const long Latest = -1;
    private const long Earliest = -2;
    private const long NoneFound = -1;

    public Task<ListedOffset[]> ListAsync(ServiceRequest request, IReadOnlyList<ListOffsetsPartition> partitions) =>
        // Side by side: they wait for the same round trip to a majority.
        Task.WhenAll(partitions.Select(wanted => FindAsync(request, wanted, findsNewest: false)));

    /// <summary>Finds the first of the records with the highest timestamp.</summary>
    public Task<ListedOffset> FindNewestAsync(ServiceRequest request, string topic, int partition) =>
        FindAsync(request, new(topic, partition, 0), findsNewest: true);

    /// <summary>Finds a boundary between the disk and the object store. The wanted timestamp is ignored.</summary>
    public async Task<ListedOffset> FindInTiersAsync(
        ServiceRequest request, ListOffsetsPartition wanted, Func<TierOffsets, long?> select)
    {
        // Authorizes, and confirms that this broker leads.
        var latest = await FindAsync(request, wanted with { Timestamp = Latest }, findsNewest: false);
        if (latest.Error != ErrorCode.None)
        {
            return latest;
        }

        var group = services.FindPartition(new(wanted.Topic, wanted.Partition, wanted.TopicId)).Group;
        var tiers = await services.Shards.AskAsync(group, shard =>
            shard.Find(group) is { IsReadyToServe: true, Machine: Partition led } ? TierOffsets.Of(led) : null);
        return tiers is null
            ? Answer(wanted, ErrorCode.NotLeader, NoneFound, NoneFound)
            : Answer(wanted, ErrorCode.None, select(tiers) ?? NoneFound, NoneFound);
    }

    private async Task<ListedOffset> FindAsync(ServiceRequest request, ListOffsetsPartition wanted, bool findsNewest)
    {
        if (request.Access.Refuse(AclResourceType.Topic, wanted.Topic, AclOperation.Describe) is { } refusal)
        {
            return Answer(wanted, refusal.Code, NoneFound, NoneFound);
        }

        if (services.Metadata.Snapshot.FindPartition(wanted.Topic, wanted.Partition, wanted.TopicId) is not { } partition)
        {
            return Answer(wanted, services.Metadata.UnknownPartition(wanted.Topic, wanted.Partition, wanted.TopicId).Code, NoneFound, NoneFound);
        }

        // Also before a search: a deposed leader's "no such record" would make the caller skip or trim newer ones.
        var isUncommitted = request.ReadsUncommitted;
        var (code, latest) = await LeaderRead.ReadLatestAsync(services, partition, isUncommitted);
        var found = code != ErrorCode.None || wanted.Timestamp == Latest
            ? Answer(wanted, code, latest, NoneFound)
            : await SearchAsync(partition, wanted, isUncommitted);
        if (wanted.CountFrom is { } from && found is { Error: ErrorCode.None, Offset: not NoneFound })
        {
            var first = wanted.Timestamp == Latest ? from : Math.Max(from, found.Offset);
            return found with { Records = await CountAsync(partition, first, latest) };
        }

        return findsNewest ? await SearchNewestAsync(request, partition, found) : found;
    }

    private Task<long?> CountAsync(PartitionInfo info, long first, long end) => services.Shards.AskAsync(
        info.Group,
        shard => shard.Find(info.Group) is { IsReadyToServe: true, Machine: Partition partition }
            ? partition.Records.Count(Math.Max(first, partition.FirstOffset), end)
            : (long?)null);

    /// <summary>A binary search over timestamps, with at most 64 index lookups.</summary>
    private async Task<ListedOffset> SearchNewestAsync(
        ServiceRequest request, PartitionInfo partition, ListedOffset best)
    {
        for (var high = long.MaxValue; best.Offset >= 0 && best.Timestamp < high;)
        {
            request.Caller.Closed.ThrowIfCancellationRequested();
            var middle = high - ((high - best.Timestamp) / 2);
            var found = await SearchAsync(partition, new(best.Topic, best.Partition, middle), request.ReadsUncommitted);
            var isNone = found is { Error: ErrorCode.None, Offset: NoneFound };
            (best, high) = isNone ? (best, middle - 1) : (found, high);
        }

        return best;
    }

    /// <summary>Searches on the leader, without authorizing or confirming its leadership.</summary>
    public async Task<ListedOffset> SearchAsync(
        PartitionInfo partition, ListOffsetsPartition wanted, bool isUncommitted)
    {
        for (var from = 0L; ;)
        {
            var found = await services.Shards.AskAsync(partition.Group, shard => Look(shard, partition, wanted.Timestamp, from, isUncommitted));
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

    /// <summary>Searches the object store and then the disk, which is oldest first.</summary>
    private async Task<LogEntry?> FindStoredAsync(PartitionInfo partition, Found found, long timestamp)
    {
        if (found.Remote is { } manifest
            && await RemoteLog.Require(services.ColdFetches.Remote).FindAsync(partition, manifest, timestamp, found.FirstOffset, found.LocalStart) is { } entry)
        {
            return entry.Index <= found.UpTo ? entry : null;
        }

        return found.Cold is { } cold
            ? await services.ColdFetches.ReadAsync(partition, () => cold.FindByTimestamp(timestamp, found.FirstOffset, found.UpTo))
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

        var (first, upTo) = (Math.Max(from, partition.FirstOffset), isUncommitted ? replica.Applied : partition.StableIndex);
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
