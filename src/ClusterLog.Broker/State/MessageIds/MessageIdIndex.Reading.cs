using ClusterLog.Broker.State.Keys;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.MessageIds;

/// <content>
/// After a start: what was applied before the state was captured is read again from the log, in pieces, and what is applied meanwhile with
/// it. So ids come in the order of their records, whoever brings them.
/// </content>
internal sealed partial class MessageIdIndex
{
    private const int PieceBytesMax = 1 << 20;
    private const long TryAgainMilliseconds = 1_000;

    // All ids below this offset that count are in the table.
    private long _knownTo;
    private bool _isReading;

    /// <summary>Whether every id that counts is known. Only then can a batch be judged.</summary>
    public bool IsWhole => _knownTo >= Span.End;

    /// <summary>The partition has its replica, and time begins to count.</summary>
    public void Start()
    {
        _clockAt = Replica.NowMilliseconds;
        if (!Span.IsEmpty)
        {
            Replica.CallSoon();
        }
    }

    /// <summary>Not all of what was known is known any more. What is under way still is.</summary>
    private void ReadAgain()
    {
        _table.Forget(Replica.NowMilliseconds, windowMilliseconds: 0);
        (_knownTo, _archivedUntil) = (Span.From, 0);
        Replica.CallSoon();
    }

    private void ReadOn()
    {
        if (IsWhole || _isReading)
        {
            return;
        }

        // The log keeps the batches of deleted records while their ids count.
        _knownTo = Math.Max(_knownTo, Replica.Log.FirstOffset);
        var (from, upTo, entries) = (_knownTo, Replica.Applied, new List<LogEntry>());
        if (IsWhole)
        {
            return;
        }

        if (Replica.Log.TryReadFrom(from, upTo, PieceBytesMax, entries))
        {
            Take(ReadIds(entries, from));
            return;
        }

        _isReading = true;
        Replica.ReadCold(log => ReadIds(log.ReadFromOffset(from, upTo, PieceBytesMax), from), Take);
    }

    private static ReadPiece ReadIds(IReadOnlyList<LogEntry> entries, long from)
    {
        var (found, end) = (new List<(long BaseOffset, KeyDigest[] Ids)>(), from);
        foreach (var entry in entries)
        {
            end = Math.Max(end, entry.NextOffset);
            if (entry.Kind == EntryKind.Data
                && RecordBatchHeader.TryRead(entry.Payload.Span, out var header)
                && BatchMessageIds.TryRead(entry.Payload.Span, header) is { } ids)
            {
                found.Add((entry.BaseOffset, ids));
            }
        }

        return new ReadPiece(found, from, end);
    }

    private void Take(ReadPiece piece)
    {
        _isReading = false;
        if (piece.From != _knownTo)
        {
            // It was begun before all was to be read again.
            Replica.CallSoon();
            return;
        }

        foreach (var (baseOffset, ids) in piece.Found)
        {
            Add(ids, baseOffset, Span.AgeOf(baseOffset) is { } age ? _clockAt - age : Replica.NowMilliseconds);
        }

        if (piece.End > _knownTo)
        {
            _knownTo = piece.End;
            Replica.CallSoon();
        }
        else
        {
            // The log's beginning is on the move.
            Replica.CallAt(Replica.NowMilliseconds + TryAgainMilliseconds);
        }
    }

    private sealed record ReadPiece(IReadOnlyList<(long BaseOffset, KeyDigest[] Ids)> Found, long From, long End);
}
