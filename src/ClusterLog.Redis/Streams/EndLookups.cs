using System.Runtime.InteropServices;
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
    private readonly Dictionary<string, Activity> _topics = [];

    /// <summary>Collects the writes that arrive after a timestamp, until <see cref="Close"/>.</summary>
    public Lookup Open(string topic, long arrivedAt)
    {
        var lookup = new Lookup(topic);
        lock (_gate)
        {
            var activity = ActivityOf(topic);
            activity.Lookups.Add(lookup);

            // Connections run on different threads, so a write that arrived later may have started already.
            var later = activity.Writes.Where(write => write.ArrivedAt > arrivedAt);
            lookup.LaterWrites.AddRange(later.Select(static write => write.FirstId.Task));
        }

        return lookup;
    }

    /// <summary>May be called more than once.</summary>
    public void Close(Lookup lookup)
    {
        lock (_gate)
        {
            _topics.GetValueOrDefault(lookup.Topic)?.Lookups.Remove(lookup);
            RemoveIfIdle(lookup.Topic);
        }
    }

    public Write BeginWrite(string topic, long arrivedAt)
    {
        var write = new Write(topic, arrivedAt);
        lock (_gate)
        {
            var activity = ActivityOf(topic);
            activity.Writes.Add(write);
            foreach (var lookup in activity.Lookups)
            {
                lookup.LaterWrites.Add(write.FirstId.Task);
            }
        }

        return write;
    }

    /// <summary>The id is null if the write has failed. Only the first call counts.</summary>
    public void EndWrite(Write? write, RecordId? firstId)
    {
        if (write is null || !write.FirstId.TrySetResult(firstId))
        {
            return;
        }

        lock (_gate)
        {
            _topics[write.Topic].Writes.Remove(write);
            RemoveIfIdle(write.Topic);
        }
    }

    private Activity ActivityOf(string topic) =>
        CollectionsMarshal.GetValueRefOrAddDefault(_topics, topic, out _) ??= new([], []);

    private void RemoveIfIdle(string topic)
    {
        if (_topics.GetValueOrDefault(topic) is { Lookups.Count: 0, Writes.Count: 0 })
        {
            _topics.Remove(topic);
        }
    }

    private sealed record Activity(HashSet<Lookup> Lookups, HashSet<Write> Writes);

    /// <summary>A batch of XADDs to one stream that is being stored.</summary>
    internal sealed class Write(string topic, long arrivedAt)
    {
        public string Topic => topic;

        public long ArrivedAt => arrivedAt;

        public TaskCompletionSource<RecordId?> FirstId { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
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
