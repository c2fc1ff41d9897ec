using ClusterLog.Client.Metadata;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Consuming;

/// <summary>
/// Keeps a grown topic's keys in order: a partition is not fetched until the loop has fetched its ancestors up to their
/// split offsets. The reader gets answers in the order in which they came. Owned by the <see cref="FetchLoop"/>.
/// </summary>
internal sealed class ParentGate(FetchSettings settings, ILogger logger)
{
    private readonly List<Wait> _waits = [];
    private readonly HashSet<PartitionCursor> _extended = [];
    private ClusterSnapshot? _snapshot;

    public void OnCursorAdded() => _snapshot = null;

    /// <summary>Sets <see cref="PartitionCursor.WaitsFor"/>.</summary>
    /// <param name="cursors">All that the loop fetches.</param>
    /// <param name="snapshot">Also names the leaders, so that no child is fetched before its parent is known.</param>
    public void Update(List<PartitionCursor> cursors, ClusterSnapshot snapshot)
    {
        if (snapshot != _snapshot)
        {
            _snapshot = snapshot;
            FindWaits(cursors, snapshot);
        }

        // A parent goes on past its end only while a child needs that. A failover may have lowered the split.
        foreach (var parent in _extended)
        {
            parent.EndOffset = parent.NextOffset;
        }

        _waits.ForEach(static wait => wait.Reader.WaitsFor = null);
        foreach (var wait in _waits)
        {
            var reader = wait.Reader;
            var wantsRecords = reader.HasRange && reader.NextOffset < reader.EndOffset;
            if (wantsRecords && reader.WaitsFor is null && !IsOver(wait))
            {
                reader.WaitsFor = wait.Parent;
                Pursue(wait);
            }
        }
    }

    /// <summary>Lists each partition's oldest ancestor first, which waits for nothing else.</summary>
    private void FindWaits(List<PartitionCursor> cursors, ClusterSnapshot snapshot)
    {
        _waits.Clear();
        var byId = cursors.ToLookup(static cursor => cursor.Id);
        foreach (var cursor in cursors)
        {
            cursor.WaitsFor = null;
            var splits = snapshot.FindTopic(cursor.Id.Topic)?.Splits;
            var child = cursor.Id.Partition;
            foreach (var growth in splits?.Growths.Reverse() ?? [])
            {
                if (child >= growth.Offsets.Count && child < growth.To)
                {
                    var number = child % growth.Offsets.Count;
                    if (byId[new(cursor.Id.Topic, number)].FirstOrDefault() is { } parent)
                    {
                        _waits.Add(new(cursor, parent, child, growth.Offsets[number], splits!.IsCopying));
                    }

                    child = number;
                }
            }
        }

        _waits.Reverse();
    }

    private bool IsOver(Wait wait)
    {
        // A start offset past the parent's end is about to be reset to its first record.
        var parent = wait.Parent;
        var mayGoBack = settings.WhenOutOfRange == OffsetResetPolicy.Earliest
            && !parent.HasFetched && !parent.IsDone && parent.NextOffset > parent.HighWatermark;
        return wait.Split >= 0 && parent.LookFor is null && parent.NextOffset >= wait.Target && !mayGoBack;
    }

    /// <summary>Ends a wait that fetching the parent would not end.</summary>
    private void Pursue(Wait wait)
    {
        var parent = wait.Parent;
        var mayHaveLostRecords = !wait.IsCopying && parent.HighWatermark < wait.Split
            && (!wait.IsConfirmed || parent.HighWatermark < parent.ConfirmedEnd);
        if (mayHaveLostRecords && parent.HasRange && !parent.IsBusy)
        {
            parent.ConfirmsFor = Math.Max(wait.Child, parent.ConfirmedFor);
        }
        else if (parent.IsDone && settings.LeavesWaitingChildren)
        {
            wait.Reader.EndOffset = wait.Reader.NextOffset;
        }
        else if (parent.IsDone && wait.Split >= 0)
        {
            // The parent's end was looked up before the split, or lies at an open transaction, or is being copied.
            parent.EndOffset = wait.Target;
            if (_extended.Add(parent))
            {
                ConsumingLog.WaitsForParent(logger, wait.Reader.Id, parent.Id, wait.Target);
            }
        }
    }

    /// <summary>A partition's wait for one ancestor, whose direct child on the way to it is <c>Child</c>.</summary>
    private sealed record Wait(PartitionCursor Reader, PartitionCursor Parent, int Child, long Split, bool IsCopying)
    {
        /// <summary>The parent's end was confirmed after this split. Later growths add higher numbers.</summary>
        public bool IsConfirmed => Parent.ConfirmedFor >= Child;

        /// <summary>A parent that has lost its last records may never reach the split offset.</summary>
        public long Target => IsConfirmed ? Math.Min(Split, Parent.ConfirmedEnd) : Split;
    }
}
