using ClusterLog.Raft;

namespace ClusterLog.Broker.Replication.Shards;

/// <content>Committed entries on their way to the state machine, from memory or, after a start, from disk.</content>
internal sealed partial class Replica
{
    /// <summary>Most bytes of entries taken from the log at a time.</summary>
    private const int ApplyBytesMax = 4 << 20;

    private bool _isReadingCold;

    // The commit index as of the last output: the log knows of it, though the core may have gone on in this turn.
    private LogIndex _toApply;

    private Term _appliedTerm;
    private long _appliedOffset;

    /// <summary>
    /// True once the entry that opened the present leader's term has been applied here: everything committed before
    /// that leader was elected is then known to this replica.
    /// </summary>
    public bool HasCaughtUp => _appliedTerm == _core.Term;

    /// <summary>Step 12: applies all that is committed and in memory; what is not is read off the shard first.</summary>
    private void ApplyCommitted()
    {
        while (!_isReadingCold && Applied < _toApply)
        {
            var entries = _shard.Applying;
            entries.Clear();
            if (!Log.TryRead(Applied.Next, _toApply, ApplyBytesMax, entries))
            {
                ReadCold();
                return;
            }

            Apply(entries);
            entries.Clear();
        }
    }

    private void Apply(IReadOnlyList<LogEntry> entries)
    {
        var hadCaughtUp = HasCaughtUp;
        for (var i = 0; i < entries.Count; i++)
        {
            var entry = entries[i];
            if (entry.Index != Applied.Next)
            {
                throw new InvalidOperationException(
                    $"Group {Group}: entry {entry.Index} cannot be applied, the next to apply is {Applied.Next}.");
            }

            Machine.Apply(entry);
            (Applied, _appliedTerm, _appliedOffset) = (entry.Index, entry.Term, entry.NextOffset);
            _proposals.OnApplied(entry);
            CountForCheckpoint(entry);
        }

        Machine.OnApplied();
        _shard.Services.Applied?.OnApplied(Group, Applied);
        _reads?.OnApplied(Applied);
        if (!hadCaughtUp && HasCaughtUp)
        {
            OnCaughtUp();
        }

        SaveCheckpointIfDue();
    }

    private void ReadCold()
    {
        _isReadingCold = true;
        var (first, last) = (Applied.Next, _toApply);
        ReadCold(log => log.ReadFromIndex(first, last, ApplyBytesMax), entries =>
        {
            _isReadingCold = false;
            Apply(entries);
            ApplyCommitted();
        });
    }
}
