using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;

namespace ClusterLog.Broker.Tests.State.Queues;

/// <summary>
/// Judges one queue, record by record, from what it answers: a record is with one holder at a time, a token only rises, what is
/// done stays done, of each key only one is outstanding, and letters are numbered in the order of death.
/// </summary>
internal sealed class QueueWitness(PartitionQueue queue)
{
    private readonly Dictionary<long, ulong> _held = [];
    private readonly Dictionary<long, ulong> _lastTokens = [];
    private readonly Dictionary<long, long> _letters = [];
    private readonly HashSet<long> _done = [];
    private long _lettersSeen;

    public void OnLeased(IReadOnlyList<QueueLease> leases, ulong index)
    {
        foreach (var lease in leases)
        {
            Assert.Equal(index, lease.Token);
            foreach (var offset in Range(lease.First, lease.Count))
            {
                Assert.True(_lastTokens.GetValueOrDefault(offset) < index, $"{offset} is leased twice by entry {index}");
                Assert.DoesNotContain(offset, _done);
                _held[offset] = _lastTokens[offset] = index;
            }
        }
    }

    public void OnSettled(SettleChange settle, ErrorCode error, long startOffset)
    {
        var offsets = Range(settle.First, settle.Count).Where(offset => offset >= startOffset).ToList();
        if (settle.Verb == SettleVerb.Redeliver)
        {
            Assert.Equal(settle.First >= startOffset && settle.First + settle.Count <= queue.Next, error == ErrorCode.None);
            if (error == ErrorCode.None)
            {
                _done.ExceptWith(offsets);
            }

            return;
        }

        if (settle.Verb == SettleVerb.Drop)
        {
            Assert.Equal(ErrorCode.None, error);
            return;
        }

        var isHeld = offsets.All(offset => _held.TryGetValue(offset, out var token) && token == settle.Token);
        Assert.Equal(isHeld, error == ErrorCode.None);
        if (error == ErrorCode.None && settle.Verb != SettleVerb.Extend)
        {
            offsets.ForEach(offset => _held.Remove(offset));
            _done.UnionWith(settle.Verb == SettleVerb.Ack ? offsets : []);
        }
    }

    public void OnSought(SeekChange seek)
    {
        var owed = _letters.Keys.Where(offset => seek.KeepsLetters && offset < seek.Offset).ToList();
        var concerned = _held.Keys.Concat(_letters.Keys).Where(offset => offset >= seek.Offset || seek.SkipsEarlier);
        foreach (var offset in concerned.Except(owed).ToList())
        {
            _held.Remove(offset);
            _letters.Remove(offset);
        }

        _done.RemoveWhere(offset => offset >= seek.Offset);
        _done.UnionWith(seek.SkipsEarlier ? Range(0, (int)seek.Offset).Except(owed) : []);
    }

    /// <summary>After each command: looks at who has died, and that the queue's runs say the same.</summary>
    public void Look(long startOffset)
    {
        var letters = new Dictionary<long, long>();
        var keys = new HashSet<ulong>();
        foreach (var run in queue.Runs.InOrder)
        {
            Assert.True(run.Key == 0 || (run.Count == 1 && keys.Add(run.Key)), $"{run} is not the only one of its key");
            Assert.InRange(run.First, startOffset, queue.Next - run.Count);
            foreach (var offset in Range(run.First, (int)run.Count))
            {
                Assert.DoesNotContain(offset, _done);
                if (run.State == RunState.Dead)
                {
                    _held.Remove(offset);
                    letters.Add(offset, run.At + (offset - run.First));
                }
            }
        }

        foreach (var (offset, letter) in letters)
        {
            Assert.True(
                _letters.TryGetValue(offset, out var before) ? letter == before : letter >= _lettersSeen && letter < queue.NextLetter,
                $"{offset} has letter {letter}, of {_lettersSeen} to {queue.NextLetter}");
        }

        var outstanding = queue.Runs.InOrder.SelectMany(static run => Range(run.First, (int)run.Count)).ToHashSet();
        _done.UnionWith(_letters.Keys.Except(letters.Keys).Where(offset => !outstanding.Contains(offset)));
        _letters.Clear();
        letters.ToList().ForEach(pair => _letters.Add(pair.Key, pair.Value));
        _lettersSeen = queue.NextLetter;
    }

    private static IEnumerable<long> Range(long first, int count) => Enumerable.Range(0, count).Select(i => first + i);
}
