namespace ClusterLog.Broker.State.Queues.Sorting;

/// <content>
/// Picks for a receive with key batches. It holds as few keys as it can, which leaves the others to other consumers.
/// </content>
internal sealed partial class Backlog
{
    /// <summary>How many ready records beyond its limit a receive examines to find more of the same keys.</summary>
    public const int LookAheadMax = 500;

    // Reused by each receive: the records taken out of the ready window, and the order of their keys.
    private readonly List<(int Turn, SortedRecord Record)> _candidates = [];
    private readonly List<SortedRecord> _skipped = [];
    private readonly Dictionary<ulong, int> _keyTurns = [];

    /// <summary>Picks all it can of the oldest record's key, then of the next oldest key, and so on.</summary>
    private void TakeKeyBatches(int recordsMax, int keysMax, long now, PartitionQueue queue, List<QueuePick> picks)
    {
        FindCandidates(recordsMax, Math.Min(keysMax, recordsMax), now, queue);
        _candidates.Sort(static (a, b) => (a.Turn, a.Record.Offset).CompareTo((b.Turn, b.Record.Offset)));
        foreach (var (_, record) in _candidates)
        {
            if (recordsMax-- > 0)
            {
                AddPick(record, picks);
            }
            else
            {
                _picked.Remove(record.Offset);
                _skipped.Add(record);
            }
        }

        foreach (var record in _skipped)
        {
            _ready[0].Add(record);
        }

        _candidates.Clear();
        _skipped.Clear();
        _keyTurns.Clear();
    }

    /// <summary>Collects the ready records of the first keys. A record without a key counts as a key.</summary>
    private void FindCandidates(int recordsMax, int keysMax, long now, PartitionQueue queue)
    {
        var (keys, ofFirstKey) = (0, 0);
        for (var left = (long)recordsMax + LookAheadMax; left > 0 && ofFirstKey < recordsMax; left--)
        {
            if (!HasFirst(_ready[0], now, queue) || !_ready[0].TryTake(out var record))
            {
                return;
            }

            if (record.Key == 0 || !_keyTurns.TryGetValue(record.Key, out var turn))
            {
                if (keys >= keysMax)
                {
                    _skipped.Add(record);
                    continue;
                }

                turn = _keyTurns[record.Key] = keys++;
            }

            ofFirstKey += turn == 0 ? 1 : 0;
            _candidates.Add((turn, record));
            _picked.Add(record.Offset, record);

            // The key is not busy yet, so its next record comes as if this one were done.
            Free(record.Key, queue);
        }
    }
}
