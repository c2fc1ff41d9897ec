using ClusterLog.Broker.State.Queues.Sorting;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Encryption;

namespace ClusterLog.Broker.State.Queues.Delays;

/// <summary>
/// The delayed records of one queue that its leader's memory has no room for, by their times, in a file: 16 or 32
/// bytes for each, which say where it is in the log. One thread at a time.
/// </summary>
/// <remarks>
/// An external priority queue: what is added becomes a sorted run, and the earliest records are merged from the fronts of all runs
/// (Knuth, The Art of Computer Programming, volume 3, 5.4.1). The file is a cache. It is never synced, and nobody else can read it.
/// </remarks>
internal sealed class Timetable(DataCipher? cipher = null)
{
    private readonly TimetableBlocks _blocks = new(cipher);
    private readonly List<TimetableRun> _runs = [];

    /// <summary>How many sorted runs it has: one for so many records as are given at a time, when it had most, and one more.</summary>
    public int RunCount => _runs.Count;

    /// <summary>Takes the exchange's records in, and puts the earliest of all in their place, each once and in their order.</summary>
    /// <param name="file">Empty the first time, and the same from then on.</param>
    /// <param name="exchange">What is given and wanted.</param>
    /// <exception cref="IOException">The file cannot be written, or reads otherwise than it was: the timetable is of no more use.</exception>
    public TimetableRest Exchange(IStorageFile file, TimetableExchange exchange)
    {
        var records = exchange.Records;
        if (records.Count > 0)
        {
            TakeShortRuns(file, records, exchange.RunRecords);
            records.Sort(static (one, other) => one.Rank.CompareTo(other.Rank));
            _runs.Add(new TimetableRun(_blocks, file, records));
            records.Clear();
        }

        TakeEarliest(file, records, exchange.Wanted);
        return new TimetableRest(_runs.Sum(static run => (long)run.Count), _runs.Count > 0 ? _runs.Min(static run => run.First) : DueRank.Never);
    }

    /// <summary>A few records that are due much later than the rest of their run would keep it for ever: they join the next.</summary>
    private void TakeShortRuns(IStorageFile file, List<SortedRecord> records, int runRecords)
    {
        for (var taken = 0; taken < runRecords && _runs.MinBy(static run => run.Count) is { } run && run.Count < runRecords;)
        {
            for (_runs.Remove(run); run.Count > 0; taken++)
            {
                records.Add(run.Take(file));
            }
        }
    }

    private void TakeEarliest(IStorageFile file, List<SortedRecord> records, int count)
    {
        var fronts = new PriorityQueue<TimetableRun, DueRank>(_runs.Select(static run => (run, run.First)));
        while (fronts.TryDequeue(out var run, out var rank))
        {
            var isRepeated = records.Count > 0 && records[^1].Rank == rank;
            if (!isRepeated && records.Count == count)
            {
                break;
            }

            var record = run.Take(file);
            if (!isRepeated)
            {
                records.Add(record);
            }

            if (run.Count > 0)
            {
                fronts.Enqueue(run, run.First);
            }
        }

        _runs.RemoveAll(static run => run.Count == 0);
        _runs.ForEach(static run => run.Rest());
    }
}
