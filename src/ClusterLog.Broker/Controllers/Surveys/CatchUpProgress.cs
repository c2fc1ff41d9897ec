using ClusterLog.Protocol.Text;

namespace ClusterLog.Broker.Controllers.Surveys;

/// <summary>What a broker's own replicas lack, as their leaders report it.</summary>
/// <param name="EntriesMax">The most entries that one replica lacks.</param>
/// <param name="BytesMax">About the most bytes that one replica lacks.</param>
/// <param name="Bytes">About the bytes that all of them lack.</param>
internal sealed record OwnLag(long EntriesMax, long BytesMax, long Bytes)
{
    public static OwnLag None { get; } = new(0, 0, 0);
}

/// <summary>Estimates how long a broker needs to catch up. One writer; read from any thread.</summary>
internal sealed class CatchUpProgress(TimeProvider time)
{
    /// <summary>How far back the rate looks.</summary>
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(30);

    /// <summary>How long it takes to know a rate: the leaders' first reports arrive one by one.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(3);

    private readonly Queue<(long At, long Bytes)> _samples = new();
    private volatile OwnLag _lag = OwnLag.None;
    private volatile string? _description;

    public OwnLag Lag => _lag;

    /// <summary>The lag and the estimate, for the broker's status. Null if nothing is lacking.</summary>
    public string? Description => _description;

    public void Note(OwnLag lag)
    {
        _lag = lag;
        if (lag.Bytes == 0)
        {
            _samples.Clear();
            _description = null;
            return;
        }

        _samples.Enqueue((time.GetTimestamp(), lag.Bytes));
        while (time.GetElapsedTime(_samples.Peek().At) > Window)
        {
            _samples.Dequeue();
        }

        _description = $"the replicas are {HumanFormat.Bytes(lag.Bytes)} behind their leaders{Estimate(lag.Bytes)}";
    }

    private string Estimate(long bytes)
    {
        if (time.GetElapsedTime(_samples.Peek().At) < WarmUp)
        {
            return "";
        }

        // The sum rises whenever another leader begins to report, so the rate counts from its peak.
        var peak = _samples.MaxBy(static sample => sample.Bytes);
        var seconds = time.GetElapsedTime(peak.At).TotalSeconds;
        if (peak.Bytes == bytes || seconds <= 0)
        {
            return ", and are not gaining on them";
        }

        var rate = (peak.Bytes - bytes) / seconds;
        var secondsLeft = Math.Min(Math.Ceiling(bytes / rate), int.MaxValue);
        var left = HumanFormat.Duration(TimeSpan.FromSeconds(secondsLeft));
        return $": about {left} left at {HumanFormat.BytesPerSecond(rate)}";
    }
}
