using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.State.Queues;

/// <summary>
/// Follows a queue as a link does: it installs the state that it read one step earlier, after trims that the state
/// does not know. Invariant: a record is finished in the mirror exactly if the source had finished or deleted it.
/// </summary>
internal sealed class QueueMirror(LogIndex subscription)
{
    private const int FreedEvery = 7;

    private static readonly LogIndex LocalId = new(99);

    private readonly QueueTable _table = new();
    private (ReadOnlyMemory<byte> Command, long Next, Dictionary<long, QueueRun?> Unfinished)? _pending;
    private int _steps;

    public void Step(QueueTable source, in QueueBounds bounds)
    {
        _table.TrimTo(bounds.StartOffset);
        if (_pending is var (command, next, unfinished))
        {
            var progress = Assert.IsType<ProgressCommand>(PartitionCommandCodec.Decode(command, out _));
            Assert.InRange(progress.EndOffsetMin, next, bounds.HighWatermark);
            _table.Install(progress.State.Queues, bounds.StartOffset);
            Check(next, unfinished, bounds.StartOffset);
        }

        // A record that is deleted while its state waits must not come back.
        var queue = source.Find(subscription)!;
        if (++_steps % FreedEvery == 0 && queue.Runs.First is { } first)
        {
            _table.Expire(LogIndex.Zero, [(first, first + 1)]);
        }

        var copy = ProgressCommand.Combine(null, new Dictionary<LogIndex, PartitionQueue> { [LocalId] = queue });
        _pending = (copy.Encode(), queue.Next, Unfinished(queue));
    }

    private static Dictionary<long, QueueRun?> Unfinished(PartitionQueue queue)
    {
        var aside = queue.Aside.Ranges.Select(static range => (range.First, range.End, Run: (QueueRun?)null));
        return queue.Runs.InOrder.Select(static run => (run.First, run.End, Run: (QueueRun?)run)).Concat(aside)
            .SelectMany(
                static one => Enumerable.Range(0, (int)(one.End - one.First)),
                static (one, i) => (Offset: one.First + i, Run: one.Run?.Cut(one.First + i, one.First + i + 1)))
            .ToDictionary(static one => one.Offset, static one => one.Run);
    }

    private void Check(long next, Dictionary<long, QueueRun?> unfinished, long start)
    {
        var queue = _table.Find(LocalId)!;
        var found = Unfinished(queue);
        Assert.Equal(_table.Freed.Pass(Math.Max(next, start)), queue.Next);
        Assert.Equal(
            unfinished.Keys.Where(one => one >= start && !_table.Freed.Contains(one)).Order(), found.Keys.Order());
        foreach (var (offset, run) in found)
        {
            var was = unfinished[offset];
            var isLeased = was?.State == RunState.Leased;
            Assert.Equal(
                (isLeased ? RunState.Waiting : was?.State, isLeased ? 1 : was?.At, was?.Failures, was?.Key),
                (run?.State, run?.At, run?.Failures, run?.Key));
        }

        QueueTableHex.Read(QueueTableHex.Of(_table), start, out var error);
        Assert.Null(error);
    }
}
