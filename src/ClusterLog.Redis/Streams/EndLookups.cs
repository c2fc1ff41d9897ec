using ClusterLog.Protocol;

namespace ClusterLog.Redis.Streams;

/// <summary>
/// Keeps <c>$</c> in command order among one broker's connections. Finding a stream's end takes a round trip, which a
/// later XADD can overtake. Such an XADD reports its id, and the read starts before it. Writers never wait for readers.
/// Thread safe.
/// </summary>
internal sealed class EndLookups
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, HashSet<Lookup>> _open = [];

    /// <summary>Collects the writes to a topic from now on, until <see cref="Close"/>.</summary>
    public Lookup Open(string topic)
    {
        var lookup = new Lookup(topic);
        lock (_gate)
        {
            _open.TryAdd(topic, []);
            _open[topic].Add(lookup);
        }

        return lookup;
    }

    /// <summary>May be called more than once.</summary>
    public void Close(Lookup lookup)
    {
        lock (_gate)
        {
            if (_open.TryGetValue(lookup.Topic, out var lookups) && lookups.Remove(lookup) && lookups.Count == 0)
            {
                _open.Remove(lookup.Topic);
            }
        }
    }

    /// <summary>Returns where a write must report its first id or its failure; null if no reader needs that.</summary>
    public TaskCompletionSource<RecordId?>? BeginWrite(string topic)
    {
        lock (_gate)
        {
            if (!_open.TryGetValue(topic, out var lookups))
            {
                return null;
            }

            var firstId = new TaskCompletionSource<RecordId?>(TaskCreationOptions.RunContinuationsAsynchronously);
            foreach (var lookup in lookups)
            {
                lookup.LaterWrites.Add(firstId.Task);
            }

            return firstId;
        }
    }

    /// <summary>One read's search for the end of one stream.</summary>
    internal sealed class Lookup(string topic)
    {
        /// <summary>A writer that waits for its quota must not hold up a reader for longer.</summary>
        private static readonly TimeSpan WriteWaitMax = TimeSpan.FromSeconds(3);

        public string Topic => topic;

        public List<Task<RecordId?>> LaterWrites { get; } = [];

        /// <summary>Moves the end that the leader has reported before the later writes. Close it first.</summary>
        public async Task<RecordId> ExcludeLaterWritesAsync(
            RecordId end, TimeProvider time, CancellationToken cancellationToken)
        {
            Task writing = Task.WhenAll(LaterWrites).WaitAsync(WriteWaitMax, time, cancellationToken);
            await writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach (var write in LaterWrites)
            {
                if (write.IsCompleted && await write is { } id && id <= end)
                {
                    end = id.Previous();
                }
            }

            return end;
        }
    }
}
