using ClusterLog.Cli.Connection;
using ClusterLog.Cli.Measurement;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Cli.Commands.Bench;

/// <summary>Reads a topic's end while records are produced, and measures how long each took to get there.</summary>
internal sealed class BenchTail : IAsyncDisposable
{
    private readonly CancellationTokenSource _ending = new();
    private readonly TaskCompletionSource _arrived = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TimeProvider _time;
    private readonly long _run;
    private readonly Task _reading;
    private long _expected = long.MaxValue;

    /// <summary>Measures the records that <paramref name="read"/> tells of until it is cancelled.</summary>
    public BenchTail(Func<Action<ConsumedRecord>, CancellationToken, Task> read, long run, TimeProvider time)
    {
        (_time, _run) = (time, run);
        _reading = Task.Run(() => read(Count, _ending.Token));
    }

    /// <summary>From each record's intended start to this reader.</summary>
    public LatencyHistogram Latencies { get; } = new();

    /// <summary>Reads from where the topic ends now; nothing that is produced after this call is missed.</summary>
    /// <param name="cluster">Where.</param>
    /// <param name="topic">What.</param>
    /// <param name="run">Only values with this stamp count (see <see cref="StampedValues"/>).</param>
    /// <param name="time">The clock that stamped them.</param>
    /// <param name="cancellationToken">Ends the question where the topic ends.</param>
    public static async Task<BenchTail> StartAsync(
        ICluster cluster, string topic, long run, TimeProvider time, CancellationToken cancellationToken)
    {
        var ends = await cluster.ListOffsetsAsync(topic, StartPosition.Latest, cancellationToken);
        var options = new ConsumeOptions
        {
            Topic = topic,
            FromOffsets = ends.ToDictionary(static end => end.Partition.Partition, static end => end.Offset ?? Offset.Zero),
        };
        return new BenchTail((onRecord, ending) => ReadAsync(cluster, options, onRecord, ending), run, time);
    }

    /// <summary>Waits until so many records have come; false when they have not after this time.</summary>
    public async Task<bool> WaitForAsync(long records, TimeSpan atMost, CancellationToken cancellationToken)
    {
        Interlocked.Exchange(ref _expected, records);
        SignalIfComplete();
        try
        {
            // The reader ends by itself only when it fails.
            await await Task.WhenAny(_arrived.Task, _reading).WaitAsync(atMost, _time, cancellationToken);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await _reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _ending.Dispose();
    }

    private static async Task ReadAsync(
        ICluster cluster, ConsumeOptions options, Action<ConsumedRecord> onRecord, CancellationToken cancellationToken)
    {
        await foreach (var record in cluster.ConsumeAsync(options, cancellationToken))
        {
            onRecord(record);
        }
    }

    private void Count(ConsumedRecord record)
    {
        if (record.Value is { } value && StampedValues.TryRead(value.Span, _run, out var intendedStart))
        {
            Latencies.Record(_time.GetElapsedTime(intendedStart));
            SignalIfComplete();
        }
    }

    private void SignalIfComplete()
    {
        if (Latencies.Count >= Interlocked.Read(ref _expected))
        {
            _arrived.TrySetResult();
        }
    }
}
