using System.Collections.Immutable;
using ClusterLog.Broker.State.Queues.Sorting;
using ClusterLog.Raft;

namespace ClusterLog.Broker.State.Queues.Spilling;

/// <summary>The spilled records of one queue. Any thread may look them up.</summary>
internal sealed class QueueSpill(GroupId group, LogIndex subscription, Backlog backlog)
{
    public GroupId Group => group;

    public LogIndex Subscription => subscription;

    /// <summary>The records are valid until it is dropped.</summary>
    public Backlog Backlog => backlog;

    /// <summary>Held while files are written or deleted.</summary>
    public Lock Lock { get; } = new();

    /// <summary>By offset; their ranges do not overlap.</summary>
    public ImmutableArray<SpillFile> Files { get; set; } = [];

    /// <summary>Whether it was deleted, and takes no more records.</summary>
    public bool IsClosed { get; set; }

    /// <summary>The offset of the last record that was seen to have a priority or a delay.</summary>
    public long LastUnordered { get; set; }

    /// <summary>Null if the record is not spilled.</summary>
    public SpillPlace? Find(long offset)
    {
        var files = Files;
        var preceding = CountUpTo(files, offset) - 1;
        return preceding < 0 || backlog.IsDropped ? null : files[preceding].Find(offset);
    }

    /// <summary>How many files begin at or below an offset.</summary>
    public int CountUpTo(long offset) => CountUpTo(Files, offset);

    /// <summary>The part of a range that no file covers, as far as it is in one piece.</summary>
    public (long First, long End) FindFree(long first, long end)
    {
        foreach (var file in Files)
        {
            if (file.First > first)
            {
                return (first, Math.Min(end, file.First));
            }

            first = Math.Max(first, file.End);
        }

        return (first, end);
    }

    private static int CountUpTo(ImmutableArray<SpillFile> files, long offset)
    {
        var low = 0;
        var high = files.Length;
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (files[middle].First <= offset)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }
}
