using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Queues.Rescheduling;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Queues;

/// <content>
/// Records that are aside. The partition's leader has looked at them, and picks by its own rules which of them come next: here it only
/// counts that each is delivered by one lease at a time, and each key by one lease.
/// </content>
internal sealed partial class PartitionQueue
{
    /// <summary>How many records may be aside: 12.5 MB of bits. New ones wait behind them until there are fewer.</summary>
    public const long AsideMax = 100_000_000;

    /// <summary>
    /// In how many chunks they may be, which is reached before where only a few of many records are aside: 128 MiB of bits.
    /// </summary>
    public const int AsideChunksMax = 1 << 18;

    /// <summary>Records below <see cref="Next"/> that were never delivered, and are in no run.</summary>
    public OffsetSet Aside { get; } = new();

    /// <summary>The partition's cancelled and rescheduled records; null for none.</summary>
    public ChangedDelays? Delays { get; set; }

    /// <summary>How many more records may be set aside.</summary>
    public long AsideRoom => Aside.Chunks.Count < AsideChunksMax ? AsideMax - Aside.Count : 0;

    /// <summary>Sets new records aside, and passes over others.</summary>
    /// <returns>
    /// None; else why nothing has changed: <see cref="ErrorCode.OffsetOutOfRange"/> where they are not the next ones, or not all
    /// committed; <see cref="ErrorCode.TooManyRequests"/> where too many are aside.
    /// </returns>
    public ErrorCode Sort(SortChange change, long highWatermark)
    {
        if (change.First != Next || change.End <= Next || change.End > highWatermark)
        {
            return ErrorCode.OffsetOutOfRange;
        }

        // The leader may have read records that are freed, where it still has them.
        var ranges = Next < Freed.End ? [.. OffsetRanges.Except(change.Kept, Freed.Ranges)] : change.Kept;
        ranges = Delays?.WithoutCancelled(ranges) ?? ranges;
        var kept = ranges.Sum(static range => range.End - range.First);
        if (kept > AsideRoom)
        {
            return ErrorCode.TooManyRequests;
        }

        foreach (var (first, end) in ranges)
        {
            Aside.Add(first, end);
        }

        Next = change.End;
        _counts += new QueueCounts(Filtered: Math.Max(0, CountRecords(change.First, change.End) - kept));
        return ErrorCode.None;
    }

    private IEnumerable<QueuePick> DuePicks(IReadOnlyList<QueuePick> picks, long now) =>
        Delays is { DueTimes.Count: > 0 } ? Delays.WithoutPostponed(picks, now) : picks;

    /// <summary>Takes picked records as far as they are aside still, their key is free, and there is room for them.</summary>
    /// <param name="keys">With key batches: the keys of earlier picks, and whether more of each may follow.</param>
    /// <returns>How many it has leased.</returns>
    private long LeasePick(QueuePick pick, long room, Dictionary<ulong, bool>? keys, in Grant grant)
    {
        var leased = 0L;
        foreach (var (first, end) in Aside.RangesIn(pick.First, pick.First + pick.Count))
        {
            var isFree = keys is not null && keys.TryGetValue(pick.Key, out var mayFollow)
                ? mayFollow
                : !Runs.IsHeld(pick.Key);
            if (keys is not null && pick.Key != 0)
            {
                keys[pick.Key] = isFree && leased < room;
            }

            if (leased >= room || !isFree)
            {
                break;
            }

            var count = pick.Key == 0 ? Math.Min(end - first, room - leased) : 1;
            Aside.Remove(first, first + count);
            Give(new QueueRun(first, first + count, RunState.Leased) { Key = pick.Key, Priority = pick.Priority }, grant);
            leased += count;
        }

        return leased;
    }
}
