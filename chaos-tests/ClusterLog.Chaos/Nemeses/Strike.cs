using ClusterLog.Chaos.Brokers;
using ClusterLog.Chaos.Network;
using ClusterLog.Chaos.Schedules;

namespace ClusterLog.Chaos.Nemeses;

/// <summary>What a nemesis needs to strike once.</summary>
internal sealed class Strike
{
    private readonly TimeProvider _time;
    private readonly Action<string> _onBegin;
    private readonly long _started;
    private readonly TimeSpan _lasts;

    /// <param name="onBegin">Told, in words, to what it is done, as soon as it is.</param>
    /// <param name="cancellationToken">The run is broken off.</param>
    public Strike(
        Cluster cluster, PlannedFault planned, TimeProvider time, Action<string> onBegin, CancellationToken cancellationToken)
    {
        (Cluster, _time, _onBegin, Cancelled) = (cluster, time, onBegin, cancellationToken);
        (Broker, Random) = (planned.Broker, new Random(planned.Draw));
        (_started, _lasts) = (time.GetTimestamp(), TimeSpan.FromMilliseconds(planned.LastsMs));
    }

    public Cluster Cluster { get; }

    public Links Links => Cluster.Links;

    /// <summary>The founder that the schedule chose.</summary>
    public int Broker { get; }

    /// <summary>All else that is left to chance.</summary>
    public Random Random { get; }

    public CancellationToken Cancelled { get; }

    /// <summary>Adds a line to the run's output.</summary>
    public Action<string> Say { get; init; } = static _ => { };

    public TimeSpan Elapsed => _time.GetElapsedTime(_started);

    /// <summary>The time is up.</summary>
    public bool IsOver => Elapsed >= _lasts;

    /// <summary>The fault is there from now on, at this target.</summary>
    public void Began(string target) => _onBegin(target);

    /// <summary>Waits until the time is up.</summary>
    public Task LastAsync() => WaitAsync(_lasts - Elapsed);

    /// <summary>Waits for so long.</summary>
    public Task WaitAsync(TimeSpan time) => time > TimeSpan.Zero ? Task.Delay(time, _time, Cancelled) : Task.CompletedTask;

    /// <summary>Everybody but one.</summary>
    public int[] Others(int broker) => [.. Cluster.Members.Where(other => other != broker)];

    /// <summary>A time between two, in milliseconds.</summary>
    public TimeSpan Between(int fromMs, int toMs) => TimeSpan.FromMilliseconds(Random.Next(fromMs, toMs + 1));
}
