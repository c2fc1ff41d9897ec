using ClusterLog.Raft;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Storage.Wal;

/// <summary>Finds long runs among the entries written, and adds them to <see cref="WalRuns"/> once they are synced.</summary>
/// <remarks>
/// Segments name long runs of entries in place of copying them, and the file is kept for that; so
/// it must be worth it: where too little of a file was in long runs, nothing stays in the next one. Nor does anything where room
/// runs short: the WAL then needs its files back.
/// </remarks>
internal sealed class WalRunTracker(IStorageDisk disk, StorageOptions options, WalStores stores)
{
    private const int FilesFreeMin = 4;

    // Entries of the block that is laid out, and of blocks that were written and not synced.
    private readonly List<LaidEntry> _laid = [];
    private readonly List<LaidEntry> _unsynced = [];
    private long _bytesInRuns;

    /// <summary>Decides from the previous file whether segments may refer to entries in the next one.</summary>
    public void BeginFile(WalFile next, WalFile? before)
    {
        next.MayHaveSegments = IsWorthKeeping(before);
        _bytesInRuns = 0;
    }

    /// <summary>Notes an entry whose record ends at file position <paramref name="end"/>.</summary>
    public void NoteEntry(WalGroup group, LogEntry entry, int bytes, int end)
    {
        if (stores.IsOn)
        {
            _laid.Add(new LaidEntry(
                group.Progress, entry.Index, entry.Term, end - bytes, end, entry.Kind == EntryKind.Configuration));
        }
    }

    // The block is written: what it holds may be named now, or with the next sync.
    public void OnWritten(WalFile file, bool isSynced)
    {
        if (isSynced)
        {
            TellRuns(file, _laid);
        }
        else
        {
            _unsynced.AddRange(_laid);
        }

        _laid.Clear();
    }

    public void OnSynced(WalFile file)
    {
        TellRuns(file, _unsynced);
        _unsynced.Clear();
    }

    public void ForgetRuns(GroupProgress progress, LogIndex first)
    {
        progress.Runs.ForgetFrom(first);
        _laid.RemoveAll(entry => entry.Progress == progress && entry.Index >= first);
        _unsynced.RemoveAll(entry => entry.Progress == progress && entry.Index >= first);
    }

    private void TellRuns(WalFile file, List<LaidEntry> entries)
    {
        for (int first = 0, next = 1; first < entries.Count; first = next++)
        {
            while (next < entries.Count && entries[next].Continues(entries[next - 1]))
            {
                next++;
            }

            var bytes = entries[next - 1].End - entries[first].Start;
            if (bytes < options.RunBytesMin || entries[first].IsConfiguration)
            {
                continue;
            }

            _bytesInRuns += bytes;
            if (file.MayHaveSegments)
            {
                var (progress, index, term) = (entries[first].Progress, entries[first].Index, entries[first].Term);
                var starts = progress.Runs.BeginStarts();
                for (var i = first; i < next; i++)
                {
                    starts.Add(entries[i].Start);
                }

                starts.Add(entries[next - 1].End);
                progress.Runs.Add(new WalRun(file, index, term, starts));
            }
        }
    }

    private bool IsWorthKeeping(WalFile? before) =>
        stores.IsOn
        && (before is null || _bytesInRuns >= before.FileBytes / 100 * options.RunPercentMin)
        && disk.FreeBytes >= options.MinFreeBytes + (FilesFreeMin * options.WalFileBytes);

    private readonly record struct LaidEntry(
        GroupProgress Progress, LogIndex Index, Term Term, int Start, int End, bool IsConfiguration)
    {
        public bool Continues(in LaidEntry before) =>
            Start == before.End && Index == before.Index.Next && Term == before.Term && Progress == before.Progress
            && !IsConfiguration && !before.IsConfiguration;
    }
}
