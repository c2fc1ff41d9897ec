using ClusterLog.Raft;

namespace ClusterLog.Storage.Wal;

/// <summary>
/// The long runs of one group's entries in WAL files that are not in segments yet: told by the WAL lane once they are synced,
/// taken by the segment writer, for which a segment then names them in place of holding the entries. Any thread.
/// <para>
/// Invariant: the lane forgets a run before it lets go of a file that nothing else in it needs, and a run that was taken before
/// has marked its file. So no file is recycled that a segment may come to name.
/// </para>
/// </summary>
internal sealed class WalRuns
{
    private readonly Lock _gate = new();
    private readonly List<WalRun> _runs = [];

    /// <summary>Adds the next run, in place of what stood at its indexes and behind.</summary>
    public void Add(WalRun run)
    {
        lock (_gate)
        {
            _runs.RemoveAll(item => item.Last >= run.First);
            _runs.Add(run);
        }
    }

    /// <summary>Entries from an index on count no more where they are.</summary>
    public void ForgetFrom(LogIndex first)
    {
        lock (_gate)
        {
            _runs.RemoveAll(run => run.Last >= first);
        }
    }

    /// <summary>Entries up to an index are in segments.</summary>
    public void ForgetThrough(LogIndex last)
    {
        lock (_gate)
        {
            _runs.RemoveAll(run => run.Last <= last);
        }
    }

    /// <summary>Whether an entry of this index is in a run.</summary>
    public bool Has(LogIndex index)
    {
        lock (_gate)
        {
            foreach (var run in _runs)
            {
                if (run.First <= index && run.Last >= index)
                {
                    return true;
                }
            }

            return false;
        }
    }

    /// <summary>The run that has an entry, whose file is kept for segments from now on; null where none has.</summary>
    public WalRun? Take(LogIndex index, Term term)
    {
        lock (_gate)
        {
            var run = _runs.Find(run => run.First <= index && run.Last >= index && run.Term == term);
            if (run is not null)
            {
                run.File.HasSegments = true;
            }

            return run;
        }
    }
}
