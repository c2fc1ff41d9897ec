using System.Text.Json;
using ClusterLog.Storage.Foundation;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Foundation.Telemetry;

/// <summary>Counts operations that take at least a threshold, and logs a summary per cause. Thread-safe.</summary>
internal sealed class StallMonitor
{
    /// <summary>The shortest time between two log events of one cause.</summary>
    public static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(10);

    private static readonly string[] Names = Array.ConvertAll(Enum.GetNames<StallCause>(), JsonNamingPolicy.SnakeCaseLower.ConvertName);

    private readonly Lock _gate = new();
    private readonly Unlogged[] _unlogged = new Unlogged[Names.Length];
    private readonly TimeSpan _threshold;
    private readonly BrokerMetrics _metrics;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private long _gcPauseTicks = GC.GetTotalPauseDuration().Ticks;

    public StallMonitor(TimeSpan threshold, BrokerMetrics metrics, TimeProvider time, ILogger logger)
    {
        (_threshold, _metrics, _time, _logger) = (threshold, metrics, time, logger);

        // A series that starts at zero lets rate() see the first stall.
        Array.ForEach(Names, name => metrics.Stalled(name, count: 0, TimeSpan.Zero));
    }

    /// <summary>Takes the duration of any operation. Never logs, so the WAL thread and shards can call it.</summary>
    public void Observe(StallCause cause, TimeSpan elapsed)
    {
        if (elapsed < _threshold)
        {
            return;
        }

        _metrics.Stalled(Names[(int)cause], count: 1, elapsed);
        lock (_gate)
        {
            ref var stalls = ref _unlogged[(int)cause];
            stalls = stalls with { Count = stalls.Count + 1, Total = stalls.Total + elapsed };
            if (elapsed > stalls.Longest)
            {
                stalls = stalls with { Longest = elapsed, LongestAt = _time.GetUtcNow() - elapsed };
            }
        }
    }

    /// <summary>
    /// Takes a shard turn, with the process's total GC pause time before and after it. The pause time between two turns counts as one
    /// pause; even an idle broker has four turns a second.
    /// </summary>
    public void ObserveTurn(TimeSpan elapsed, TimeSpan pausedBefore, TimeSpan pausedAfter)
    {
        Observe(StallCause.ShardTurn, elapsed - (pausedAfter - pausedBefore));
        var seen = Volatile.Read(ref _gcPauseTicks);
        if (pausedAfter.Ticks > seen && Interlocked.CompareExchange(ref _gcPauseTicks, pausedAfter.Ticks, seen) == seen)
        {
            Observe(StallCause.GcPause, TimeSpan.FromTicks(pausedAfter.Ticks - seen));
        }
    }

    /// <summary>Logs the summaries that are due. Called about once a second.</summary>
    public void Log()
    {
        for (var cause = 0; cause < Names.Length; cause++)
        {
            if (TakeDue(cause) is { Count: > 0 } stalls)
            {
                var (longest, total) = ((long)stalls.Longest.TotalMilliseconds, (long)stalls.Total.TotalMilliseconds);
                var others = stalls.Count == 1 ? "" : $"; {stalls.Count} such stalls took {total} ms in total";
                _logger.Stalled(Names[cause], longest, stalls.LongestAt, stalls.Count, total, others);
            }
        }
    }

    private Unlogged TakeDue(int cause)
    {
        lock (_gate)
        {
            var stalls = _unlogged[cause];
            if (stalls.Count == 0 || (stalls.LoggedAt is { } at && _time.GetElapsedTime(at) < LogInterval))
            {
                return default;
            }

            _unlogged[cause] = new Unlogged { LoggedAt = _time.GetTimestamp() };
            return stalls;
        }
    }

    private readonly record struct Unlogged(int Count, TimeSpan Total, TimeSpan Longest, DateTimeOffset LongestAt, long? LoggedAt);
}
