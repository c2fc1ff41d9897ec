using System.Buffers;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Links.History;

/// <summary>
/// Checks that a source still has the history that a mirror partition has copied, by comparing their last records.
/// Indexes, terms and epochs cannot prove that, because a source that is put back to a copy of its disks reuses them.
/// It looks further back until both sides have a record at the same offset. One call at a time.
/// </summary>
/// <param name="mirror">The partition's committed position, which must not be at offset 0.</param>
internal sealed class HistoryComparison(
    ClientServices services, PartitionInfo partition, MirrorPosition mirror, LinkProtocol protocol)
{
    private const int FirstWindowOffsets = 8;
    private const int WindowGrowth = 8;
    private const int ReadBytes = 64 << 10;

    private readonly CompactedHistory _compacted = new();

    // Invariant: _first <= Offset < _end, and the offsets from _end on have no difference.
    private long _first = Math.Max(0, mirror.End - FirstWindowOffsets);
    private long _end = mirror.End;
    private long? _next;
    private bool _hasMatch;
    private bool _hasUnmatched;
    private long? _undeleted;
    private long? _reread;

    /// <summary>Where to fetch from the source next.</summary>
    public long Offset => _next ?? _first;

    /// <summary>
    /// After the verdict Read: the mirror keeps records that the source has compacted away, and none was left to
    /// compare. A native source's checksum proves its history without them.
    /// </summary>
    public bool IsInconclusive =>
        !_hasMatch && _hasUnmatched && protocol == LinkProtocol.Kafka && partition.Config.MayHaveCompacted;

    /// <summary>Takes the result of a fetch at <see cref="Offset"/>.</summary>
    /// <returns>Null if it needs another fetch; otherwise Read for the same history, Truncated or Retry.</returns>
    public async Task<FetchedPartition?> StepAsync(FetchedPartition fetched, CancellationToken cancellationToken)
    {
        if (fetched.Outcome == FetchOutcome.Invalid || fetched.IsWithheld)
        {
            // Only the window's later records can be compared.
            _compacted.MarkIncomplete();
            return MoveTo(Math.Max(Offset + 1, _end - 1), sourceStart: _end);
        }

        if (fetched.Outcome == FetchOutcome.OutOfRange && fetched.Range.Start > Offset)
        {
            return MoveTo(fetched.Range.Start, fetched.Range.Start);
        }

        if (fetched.Outcome != FetchOutcome.Read || fetched.Range.Stable < mirror.End)
        {
            var outcome = fetched.Outcome == FetchOutcome.Truncated ? fetched.Outcome : FetchOutcome.Retry;
            var behind = $"The source has not committed {partition} up to the mirror's end at {mirror.End}.";
            return Verdict(outcome, fetched.Message ?? behind);
        }

        try
        {
            if (await FindDifferenceAsync(fetched).WaitAsync(cancellationToken) is { } offset)
            {
                return Verdict(FetchOutcome.Truncated, $"the two differ at offset {offset}");
            }
        }
        catch (BrokerException error)
        {
            return Verdict(FetchOutcome.Retry, $"{partition} cannot be compared with its source. {error.Message}");
        }

        return MoveTo(fetched.NextOffset, fetched.Range.Start);
    }

    private async Task<long?> FindDifferenceAsync(FetchedPartition fetched)
    {
        var end = Math.Min(fetched.NextOffset, _end);
        var there = new RecordWindow(Offset, end);
        foreach (var batch in fetched.Batches)
        {
            there.Add(batch.IsSingleSegment ? batch.First : batch.ToArray());
        }

        var (here, start) = await ReadMirrorAsync(end);
        var config = partition.Config;

        // A parent's records are also replaced by those of its children, and acks delete in any order.
        if (protocol == LinkProtocol.Kafka && config.Cleanup.Has(CleanupPolicy.Compact)
            && config.Splits is null && !config.WasAcked)
        {
            _compacted.Add(here, there, Math.Max(start, fetched.Range.Start));
        }

        var allowsGaps = config.MayHaveCompacted || config.DeletesAcked || config.WasAcked || fetched.HasCompactedGap
            || !here.IsReadable || !there.IsReadable;
        foreach (var offset in here.Hashes.Keys.Union(there.Hashes.Keys).Order())
        {
            if (offset < start)
            {
                _undeleted = offset;
            }
            else if (here.Hashes.TryGetValue(offset, out var own) && there.Hashes.TryGetValue(offset, out var other))
            {
                if (own != other)
                {
                    return offset;
                }

                _hasMatch = true;
            }
            else if (!allowsGaps && offset >= fetched.Range.Start)
            {
                return offset;
            }
            else
            {
                _hasUnmatched |= offset >= fetched.Range.Start && here.Hashes.ContainsKey(offset);
            }
        }

        return protocol == LinkProtocol.ClusterLog ? FindNewerBatch(here, there) : null;
    }

    // Between native clusters, a batch whose records are gone on either side still shows when they were written.
    private static long? FindNewerBatch(RecordWindow here, RecordWindow there)
    {
        var index = 0;
        foreach (var batch in there.Batches)
        {
            while (index < here.Batches.Count && here.Batches[index].NextOffset <= batch.LastOffset)
            {
                index++;
            }

            if (index < here.Batches.Count
                && here.Batches[index].BaseOffset <= batch.LastOffset
                && here.Batches[index].MaxTimestamp < batch.MaxTimestamp)
            {
                return batch.LastOffset;
            }
        }

        return null;
    }

    private async Task<(RecordWindow Window, long Start)> ReadMirrorAsync(long end)
    {
        var reader = services.ColdFetches.Leases;
        var start = mirror.Start;
        var window = new RecordWindow(Math.Max(Offset, start), end);
        for (var offset = Math.Max(Offset, start); offset < end;)
        {
            using var memory = reader.NewBuffers();
            (start, var entries) = await reader.ReadFromAsync(partition, offset, ReadBytes, memory);
            var next = start;
            foreach (var entry in entries.Where(static entry => entry.Kind == EntryKind.Data))
            {
                window.Add(entry.Payload);
                next = entry.NextOffset;
            }

            offset = next > offset
                ? next
                : throw new BrokerException(ErrorCode.LeaderNotAvailable, $"Offset {offset} cannot be read here.");
        }

        return (window, start);
    }

    private FetchedPartition? MoveTo(long offset, long sourceStart)
    {
        if (offset < _end)
        {
            _next = offset;
            return null;
        }

        // A mirror deletes only what its source has deleted. For a drained queue, that is all there is to compare.
        if (!_hasMatch && _undeleted is not null)
        {
            return Verdict(FetchOutcome.Truncated, $"it has a record at offset {_undeleted}, which it had deleted");
        }

        if (_compacted.Missed is { } missed)
        {
            if (missed == _reread)
            {
                return Verdict(FetchOutcome.Truncated, $"it has a record at offset {missed} that was never copied");
            }

            // The source may have compacted between two fetches, and so has removed that record too.
            _compacted.ForgetMissed();
            _next = _reread = missed;
            return null;
        }

        if (_hasMatch || _first <= sourceStart)
        {
            return Verdict(FetchOutcome.Read, message: null);
        }

        _end = _first;
        _first = Math.Max(sourceStart, mirror.End - (WindowGrowth * (mirror.End - _first)));
        _next = null;
        return null;
    }

    private FetchedPartition Verdict(FetchOutcome outcome, string? message) =>
        new(outcome, default, [], mirror.End, MirrorCheckpoint.NoMark) { Message = message };
}
