using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// Asks for committed entries of one partition, from an offset on; where there are fewer bytes than are worth an answer,
/// leaves a wait behind.
/// </summary>
internal readonly struct PartitionQuestion(PartitionInfo address, long offset, int bytesMax, int minBytes = 0, FetchWait? wait = null)
{
    /// <summary>Whether it may read the records below <see cref="Partition.ExpiredTo"/> that are kept for workers.</summary>
    public bool IsForWork { get; init; }

    /// <summary>Whether the records were chosen while this replica led. It need not lead to read them.</summary>
    public bool IsLeased { get; init; }

    /// <summary>Whether it also reads open and aborted transactions.</summary>
    public bool IsUncommitted { get; init; }

    /// <summary>Reads deleted records that a backup holds, and always hides aborted ones.</summary>
    public bool IsForBackup { get; init; }

    public ConsumerRack Rack { get; init; }

    /// <summary>The answer where the shard has stopped.</summary>
    public PartitionRead Abandoned() => PartitionRead.Failed(ErrorCode.ShuttingDown, $"{address} has stopped on this broker.");

    /// <summary>Answers it, in a turn of the partition's shard. A read that throws has changed nothing in the partition.</summary>
    /// <param name="entries">Empty; room for the entries of the answer.</param>
    /// <param name="held">Gets their payloads.</param>
    public PartitionRead ReadOn(Shard shard, List<LogEntry> entries, PayloadHold held)
    {
        if (shard.Find(address.Group) is not { } replica)
        {
            return PartitionRead.Failed(ErrorCode.NotLeader, $"This broker holds no replica of {address}.");
        }

        var partition = (Partition)replica.Machine;

        // A follower may be behind, so only the leader reports an offset as out of range.
        var isFollowerRead = Rack.CanReadFrom(replica) && offset >= partition.FirstOffset && offset <= replica.Log.NextOffset;
        var hasLeased = IsLeased && !replica.IsStopped && offset < partition.HighWatermark;
        if (!replica.IsReadyToServe && !isFollowerRead && !hasLeased)
        {
            return PartitionRead.Failed(
                replica.Leads ? ErrorCode.LeaderNotAvailable : ErrorCode.NotLeader,
                LeaderText.Describe($"{address}", replica.Leader, replica.Term));
        }

        var (first, end) = (IsForWork ? partition.FirstWorkOffset : partition.FirstOffset, partition.HighWatermark);
        first = IsForBackup ? Math.Max(partition.Trimmer.KeptFrom, partition.FirstStoredOffset) : first;
        if (offset < first || (offset > end && !isFollowerRead))
        {
            return PartitionRead.Failed(
                ErrorCode.OffsetOutOfRange,
                $"{address} holds offsets {first} to {end - 1}; offset {offset} is out of range.", end, first);
        }

        var stable = Math.Max(first, partition.StableOffset);
        if (!isFollowerRead && Rack.ChooseFollower(replica, offset) is > 0 and var follower)
        {
            replica.SendCommitsAtOnce();
            return new PartitionRead(ErrorCode.None, "", end, first, [], null, LogIndex.Zero) { StableOffset = stable, Follower = follower };
        }

        if (offset >= (IsUncommitted ? end : stable))
        {
            Wait(partition);
            return new PartitionRead(ErrorCode.None, "", end, first, [], null, LogIndex.Zero) { StableOffset = stable };
        }

        var upTo = IsUncommitted ? replica.Applied : partition.StableIndex;
        var remote = partition.RemoteAt(offset);
        var cold = remote is not null || replica.Log.TryReadFrom(offset, upTo, bytesMax, entries) ? null : replica.Log.ColdView();
        if (cold is not null || SizeBytes(entries) < minBytes)
        {
            Wait(partition);
        }

        return new PartitionRead(ErrorCode.None, "", end, first, held.AddForLong(entries), cold, upTo, held)
        {
            StableOffset = stable,
            Remote = remote,
            Aborted = IsUncommitted && !IsForBackup ? default : partition.Aborted,
        };
    }

    /// <summary>As <see cref="ReadOn"/>, for a link whose last read ended with this <see cref="HistoryMark"/>.</summary>
    /// <param name="mayReadExpired">Whether the link may read the records that ordinary fetches no longer get.</param>
    public (PartitionRead Read, LinkRead Link) ReadForLink(
        Shard shard, long mark, bool mayReadExpired, List<LogEntry> entries, PayloadHold held)
    {
        if (shard.Find(address.Group) is not { IsReadyToServe: true, Machine: Partition partition } replica)
        {
            return (ReadOn(shard, entries, held), default);
        }

        var history = HistoryMark.Check(partition, offset, mark);

        // Reporting these records as deleted instead would make the link skip the delayed work among them.
        var isDenied = !mayReadExpired && offset >= partition.FirstWorkOffset && offset < partition.FirstOffset;
        var refusal = history == HistoryCheck.Differs ? ErrorCode.OffsetOutOfRange
            : isDenied ? ErrorCode.AccessDenied
            : ErrorCode.None;
        var read = refusal != ErrorCode.None
            ? PartitionRead.Failed(refusal, "", partition.HighWatermark, partition.FirstWorkOffset)
            : ReadOn(shard, entries, held);
        var config = partition.Address.Config;
        var horizon = config.MayHaveCompacted
            ? partition.Tombstones.Horizon.At(replica.Services.Clock.LatestMs, config.TombstoneGraceMs)
            : -1;
        var link = new LinkRead(history, horizon, partition.Terms, partition.Transactions?.Ledger.Producers);
        read = read with { StableOffset = partition.StableOffset };
        TrackTermsCommand.ProposeIfNeeded(partition);
        return (read, link);
    }

    private void Wait(Partition partition)
    {
        if (wait is { } begun)
        {
            partition.Waits.Add(begun);
        }
    }

    private static long SizeBytes(List<LogEntry> entries)
    {
        var bytes = 0L;
        foreach (var entry in entries)
        {
            bytes += entry.Payload.Length;
        }

        return bytes;
    }
}

/// <summary>What only a link needs of a read. It is kept apart, because every fetch copies its reads.</summary>
/// <param name="History">The result of checking the link's mark.</param>
/// <param name="TombstoneHorizon">Tombstones below it may have been removed; -1 if it was never compacted.</param>
/// <param name="Terms">What the next mark is made from.</param>
/// <param name="TransactionalProducers">Null if there are none.</param>
internal readonly record struct LinkRead(
    HistoryCheck History, long TombstoneHorizon, TermHistory? Terms, IReadOnlySet<long>? TransactionalProducers);
