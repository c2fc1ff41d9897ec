using System.Collections.Concurrent;
using ClusterLog.Client.Connections;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Producing;

/// <summary>
/// Records that cannot go into the buffer yet. Each partition has its own queue, so a stalled one delays no other. Records without a
/// partition (the topic is not known yet, or any partition will do) wait in a queue of their topic, and so does every later record of
/// that topic: the order in each partition stays that of the calls. Any thread adds; one loop removes.
/// </summary>
/// <param name="recordsMax">The maximum number of waiting records, not counting the first of each queue.</param>
/// <param name="wake">Set when a queue may be able to advance.</param>
/// <param name="time">The clock.</param>
/// <param name="put">Tries to buffer the first record of a queue. Returns null on success, else the queue in which it has to wait.</param>
/// <param name="onBlocked">Called when records are left waiting.</param>
internal sealed class WaitingRecords(
    int recordsMax, AsyncSignal wake, TimeProvider time, Func<WaitingRecord, int, int?> put, Action onBlocked)
{
    /// <summary>The partition number of a topic's own queue.</summary>
    public const int Unassigned = -1;

    // A partition becomes slow without any event. Keyless records that wait for it then go elsewhere.
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(250);

    // Changed under the lock. Invariant: no queue is empty.
    private readonly ConcurrentDictionary<(string Topic, int Partition), Queue<WaitingRecord>> _queues = new();
    private readonly ConcurrentDictionary<Placement, int> _countsByPlacement = new();
    private readonly Lock _gate = new();
    private readonly AsyncSignal _arrived = new();
    private volatile int _count;
    private bool _ended;

    /// <summary>Whether records wait in this queue, which a later record must not overtake.</summary>
    public bool Contains(string topic, int partition) => _count > 0 && _queues.ContainsKey((topic, partition));

    /// <summary>Whether records from before a growth wait in the queue of an ancestor, and may belong here.</summary>
    public bool HasOlderFor(PartitionSender sender) =>
        _count > 0 && Array.Exists(sender.Ancestors, _countsByPlacement.ContainsKey);

    /// <summary>Adds a record to the end of a queue of its topic. Completes when it is in the buffer.</summary>
    public Task AddAsync(int partition, WaitingRecord waiting)
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_ended, typeof(Producer));
            if (_count >= recordsMax && Contains(waiting.Record.Topic, partition))
            {
                throw new ClusterLogException(
                    ErrorCode.TooManyRequests,
                    $"The producer's buffer is full, and {recordsMax} records are already waiting for space.");
            }

            Enqueue(partition, waiting);
        }

        return waiting.WaitAsync();
    }

    /// <summary>Completes when every record that waits now is in the buffer, has failed or was cancelled.</summary>
    public async Task WhenDrainedAsync()
    {
        Task all;
        lock (_gate)
        {
            all = _count == 0
                ? Task.CompletedTask
                : Task.WhenAll(_queues.SelectMany(static queue => queue.Value).Select(static waiting => waiting.Completion.Task));
        }

        await all.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Serves the queues until it is cancelled; those who wait then fail.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await ProcessAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            // The producer has been disposed.
        }

        lock (_gate)
        {
            _ended = true;
        }

        foreach (var waiting in _queues.SelectMany(static queue => queue.Value))
        {
            waiting.Completion.TrySetException(new ObjectDisposedException(nameof(Producer)));
        }
    }

    private async Task ProcessAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            // Released buffer space is of no interest while nothing waits.
            await _arrived.WaitAsync(cancellationToken).ConfigureAwait(false);
            while (!TryDrain())
            {
                onBlocked();
                await wake.WaitAsync(RetryInterval, time, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private bool TryDrain()
    {
        var isDrained = true;
        foreach (var (key, queue) in _queues)
        {
            isDrained &= TryDrain(key.Partition, queue);
        }

        return isDrained;
    }

    private bool TryDrain(int partition, Queue<WaitingRecord> queue)
    {
        while (Peek(queue) is { } waiting)
        {
            var next = Put(waiting, partition);
            if (next == partition)
            {
                return false;
            }

            lock (_gate)
            {
                // In this order, so that a caller of Contains always finds the record in one of the two queues.
                if (next is { } assigned)
                {
                    Enqueue(assigned, waiting);
                }

                if (partition != Unassigned)
                {
                    Count(waiting.Placement!.Value, -1);
                }

                queue.Dequeue();
                _count--;
                if (queue.Count == 0)
                {
                    _queues.TryRemove((waiting.Record.Topic, partition), out _);
                }
            }
        }

        return true;
    }

    private int? Put(WaitingRecord waiting, int partition)
    {
        try
        {
            if (!waiting.TryClaim())
            {
                // Cancelled.
                return null;
            }

            var next = put(waiting, partition);
            if (next is null)
            {
                waiting.Completion.TrySetResult();
            }
            else
            {
                waiting.Unclaim();
            }

            return next;
        }
        catch (Exception error)
        {
            // Passed on to the record's caller.
            waiting.Completion.TrySetException(error);
            return null;
        }
    }

    private void Enqueue(int partition, WaitingRecord waiting)
    {
        var queue = _queues.GetOrAdd((waiting.Record.Topic, partition), static _ => []);
        if (partition != Unassigned)
        {
            Count(waiting.Placement!.Value, 1);
        }

        queue.Enqueue(waiting);
        _count++;
        if (queue.Count == 1)
        {
            _arrived.Set();
            wake.Set();
        }
    }

    private void Count(Placement placement, int change)
    {
        var count = _countsByPlacement[placement] = _countsByPlacement.GetValueOrDefault(placement) + change;
        if (count == 0)
        {
            _countsByPlacement.TryRemove(placement, out _);
        }
    }

    private WaitingRecord? Peek(Queue<WaitingRecord> queue)
    {
        lock (_gate)
        {
            return queue.TryPeek(out var waiting) ? waiting : null;
        }
    }
}
