using ClusterLog.Broker.State.Keys;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.MessageIds;

/// <summary>
/// Which message ids a partition has seen within its topic's window, and in which records. The leader asks it what of a batch is to be
/// stored; every replica keeps it up to date with what it applies. It follows from the log, and is no part of the captured state: after a
/// start the ids are read again, from where <see cref="MessageIdSpan"/> says. Owned by the group's shard.
/// </summary>
internal sealed partial class MessageIdIndex : IPartitionFeature
{
    private readonly IPartitionMachine _partition;
    private readonly IMessageIdArchive? _archive;
    private readonly MessageIdTable _table = new();

    // What this leader has appended and not applied yet.
    private readonly Dictionary<KeyDigest, long> _appending = [];
    private readonly Queue<AppendedIds> _appended = [];

    /// <param name="partition">The partition.</param>
    /// <param name="span">What its state says.</param>
    /// <param name="archive">Holds the ids that do not fit in memory; null keeps all in memory.</param>
    public MessageIdIndex(IPartitionMachine partition, MessageIdSpan span, IMessageIdArchive? archive)
    {
        (_partition, Span, _knownTo, _archive) = (partition, span, span.From, archive);
    }

    /// <summary>What the partition's state says of the ids. Replicated.</summary>
    public MessageIdSpan Span { get; }

    /// <summary>Whether the record at an offset is aborted, and so has not used up its id.</summary>
    public Func<long, bool> IsAborted { get; init; } = static _ => false;

    private long WindowMs => _partition.Address.Config.DeduplicationMs;

    private Replica Replica => _partition.Replica;

    /// <summary>
    /// Judges a batch that is about to be appended. Its new ids count from now on, until <see cref="TakeBack"/> or for good: it must be
    /// appended or taken back.
    /// </summary>
    /// <param name="ids">One for each record; the default for none.</param>
    /// <param name="archived">Where those are that memory does not have; empty where it has all.</param>
    /// <param name="baseOffset">The offset that the first record that is stored gets.</param>
    /// <param name="inherited">The originals in ancestors, which count first.</param>
    public MessageIdVerdict Judge(
        ReadOnlySpan<KeyDigest> ids,
        ReadOnlySpan<MessageIdPlace?> archived,
        long baseOffset,
        InheritedIds? inherited = null)
    {
        if (WindowMs == 0)
        {
            return new(ids.Length, []);
        }

        var (next, offsets) = (baseOffset, Array.Empty<long>());
        for (var i = 0; i < ids.Length; i++)
        {
            var first = ids[i] == default ? null : Find(ids[i], archived.Length > i ? archived[i] : null);
            if (inherited?.Find(i) is { } original)
            {
                first = original.Offset;
            }

            if (first is not null && offsets.Length == 0)
            {
                offsets = StandBehindEachOther(baseOffset, i, ids.Length);
            }

            if (first is null && ids[i] != default)
            {
                _appending.Add(ids[i], next);
            }

            var offset = ~first ?? next++;
            if (offsets.Length > 0)
            {
                offsets[i] = offset;
            }
        }

        return new((int)(next - baseOffset), offsets);
    }

    /// <summary>The offset of the record that has used up an id, committed or not; null if there is none.</summary>
    public long? Find(KeyDigest id, MessageIdPlace? archived)
    {
        if (_appending.TryGetValue(id, out var offset))
        {
            return offset;
        }

        // What is applied again after a start seems to be new here. The span knows better.
        var place = _table.Find(id) ?? archived;
        return place?.AgeAt(Replica.NowMilliseconds) < WindowMs && Span.Covers(place.Value.Offset) && !IsAborted(place.Value.Offset)
            ? place.Value.Offset
            : null;
    }

    /// <summary>A batch that was judged is not appended after all.</summary>
    public void TakeBack(ReadOnlySpan<KeyDigest> ids, long baseOffset)
    {
        foreach (var id in ids)
        {
            if (_appending.TryGetValue(id, out var offset) && offset >= baseOffset)
            {
                _appending.Remove(id);
            }
        }
    }

    /// <summary>A batch that was judged is appended.</summary>
    /// <param name="term">The term in which that was.</param>
    /// <param name="baseOffset">The offset of its first record.</param>
    /// <param name="ids">Those of the records that it has.</param>
    public void OnAppended(Term term, long baseOffset, KeyDigest[] ids) => _appended.Enqueue(new(term, baseOffset, ids));

    /// <summary>
    /// Where the records of a batch are that was sent before, as <see cref="MessageIdVerdict.Offsets"/> are; null where that is not known
    /// any more.
    /// </summary>
    /// <param name="ids">One for each record; the default for none.</param>
    /// <param name="archived">As for <see cref="Judge"/>.</param>
    /// <param name="baseOffset">The offset that the batch had, or would have had, the first time.</param>
    /// <param name="skippedCount">How many of its records were not stored then.</param>
    /// <param name="inherited">As for <see cref="Judge"/>.</param>
    public long[]? Recall(
        ReadOnlySpan<KeyDigest> ids,
        ReadOnlySpan<MessageIdPlace?> archived,
        long baseOffset,
        int skippedCount,
        InheritedIds? inherited = null)
    {
        if (WindowMs == 0)
        {
            return skippedCount == 0 ? [] : null;
        }

        // An id that was forgotten meanwhile may stand right behind the batch now, as another's record.
        var end = baseOffset + ids.Length - skippedCount;
        var (next, offsets) = (baseOffset, new long[ids.Length]);
        for (var i = 0; i < ids.Length; i++)
        {
            if (skippedCount > 0 && inherited?.Find(i) is { } original)
            {
                offsets[i] = ~original.Offset;
                continue;
            }

            var known = ids[i] == default ? next : (_table.Find(ids[i]) ?? (archived.Length > i ? archived[i] : null))?.Offset;
            if (known is not { } offset || offset > next)
            {
                return null;
            }

            offsets[i] = offset == next && next < end ? next++ : ~offset;
        }

        return next == baseOffset + ids.Length ? [] : offsets;
    }

    /// <summary>A batch with ids is committed.</summary>
    public void Apply(LogEntry entry, in RecordBatchHeader header, DeliveryBlock block)
    {
        var isKnown = _appended.TryPeek(out var appended)
            && (appended.Term, appended.BaseOffset) == (entry.Term, entry.BaseOffset);
        if (isKnown)
        {
            _appended.Dequeue();
            TakeBack(appended.Ids, entry.BaseOffset);
        }

        if (IsWhole)
        {
            var ids = isKnown ? appended.Ids : BatchMessageIds.Read(header, block);
            Add(ids, entry.BaseOffset, Replica.NowMilliseconds);
            _knownTo = entry.NextOffset;
        }

        Span.Add(entry.BaseOffset, entry.NextOffset);
        CallWhenDue();
    }

    /// <summary>What was appended and not applied belongs to a term that is over.</summary>
    public void OnLeaderChanged(bool leads)
    {
        _appending.Clear();
        _appended.Clear();
        CallWhenDue();
    }

    private static long[] StandBehindEachOther(long baseOffset, int count, int length)
    {
        var offsets = new long[length];
        for (var i = 0; i < count; i++)
        {
            offsets[i] = baseOffset + i;
        }

        return offsets;
    }

    private void Add(ReadOnlySpan<KeyDigest> ids, long baseOffset, long storedAt)
    {
        _table.Forget(Replica.NowMilliseconds, WindowMs);
        for (var i = 0; i < ids.Length; i++)
        {
            if (ids[i] != default)
            {
                _table.Add(ids[i], baseOffset + i, storedAt);
            }
        }

        MakeRoom();
    }

    private readonly record struct AppendedIds(Term Term, long BaseOffset, KeyDigest[] Ids);
}
