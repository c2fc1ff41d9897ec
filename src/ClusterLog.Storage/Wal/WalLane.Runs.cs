using ClusterLog.Raft;

namespace ClusterLog.Storage.Wal;

/// <content>
/// Where entries come to stand. Segments name long runs of them in place of copying them, and the file is kept for that; so
/// it must be worth it: where too little of a file was in long runs, nothing stays in the next one. Nor does anything where room
/// runs short: the WAL then needs its files back.
/// </content>
internal sealed partial class WalLane
{
    private const int FilesFreeMin = 4;

    // Entries of the block that is laid out, and of blocks that were written and not synced.
    private readonly List<LaidEntry> _laid = [];
    private readonly List<LaidEntry> _unsynced = [];
    private long _bytesInRuns;

    private void NoteEntry(WalGroup group, LogEntry entry, int bytes)
    {
        if (_stores.IsOn)
        {
            var end = (int)_current!.Position + _block.Length;
            _laid.Add(new LaidEntry(
                group.Progress, entry.Index, entry.Term, end - bytes, end, entry.Kind == EntryKind.Configuration));
        }
    }

    // The block is written: what it holds may be named now, or with the next sync.
    private void OnWritten(bool isSynced)
    {
        if (isSynced)
        {
            TellRuns(_laid);
        }
        else
        {
            _unsynced.AddRange(_laid);
        }

        _laid.Clear();
    }

    private void TellRuns(List<LaidEntry> entries)
    {
        for (int first = 0, next = 1; first < entries.Count; first = next++)
        {
            while (next < entries.Count && entries[next].Continues(entries[next - 1]))
            {
                next++;
            }

            var bytes = entries[next - 1].End - entries[first].Start;
            if (bytes < _options.RunBytesMin || entries[first].IsConfiguration)
            {
                continue;
            }

            _bytesInRuns += bytes;
            if (_current!.MayHaveSegments)
            {
                var (progress, index, term) = (entries[first].Progress, entries[first].Index, entries[first].Term);
                var starts = progress.Runs.BeginStarts();
                for (var i = first; i < next; i++)
                {
                    starts.Add(entries[i].Start);
                }

                starts.Add(entries[next - 1].End);
                progress.Runs.Add(new WalRun(_current, index, term, starts));
            }
        }
    }

    private bool IsWorthKeeping(WalFile? before) =>
        _stores.IsOn
        && (before is null || _bytesInRuns >= before.FileBytes / 100 * _options.RunPercentMin)
        && _disk.FreeBytes >= _options.MinFreeBytes + (FilesFreeMin * _options.WalFileBytes);

    private void ForgetRuns(GroupProgress progress, LogIndex first)
    {
        progress.Runs.ForgetFrom(first);
        _laid.RemoveAll(entry => entry.Progress == progress && entry.Index >= first);
        _unsynced.RemoveAll(entry => entry.Progress == progress && entry.Index >= first);
    }

    private readonly record struct LaidEntry(
        GroupProgress Progress, LogIndex Index, Term Term, int Start, int End, bool IsConfiguration)
    {
        public bool Continues(in LaidEntry before) =>
            Start == before.End && Index == before.Index.Next && Term == before.Term && Progress == before.Progress
            && !IsConfiguration && !before.IsConfiguration;
    }
}
