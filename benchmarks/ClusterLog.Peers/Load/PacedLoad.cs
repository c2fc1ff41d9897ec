using ClusterLog.Cli.Measurement;

namespace ClusterLog.Peers.Load;

/// <summary>Records at an even rate into partitions that are read meanwhile, and how long each takes.</summary>
internal sealed class PacedLoad
{
    private static readonly TimeSpan ArrivalMax = TimeSpan.FromSeconds(30);

    private readonly PeerLoad _load;
    private readonly TimeProvider _time;
    private readonly Flight _flight;
    private readonly Producing _producing;
    private readonly Task _consuming;
    private readonly long _run;
    private LatencyHistogram _consumed = new();

    /// <summary>Connects to partitions that exist.</summary>
    public PacedLoad(IPeer peer, PeerLoad load, TimeProvider time)
    {
        (_load, _time, _run, _flight) = (load, time, time.GetTimestamp(), new Flight(load.Window, time));
        _consuming = peer.ConsumeAsync(load.Partitions, OnRecord, CancellationToken.None);
        _producing = new Producing(load, peer.OpenPublisher(load.Partitions, _flight), _flight, time);
    }

    /// <summary>Creates the partitions, connects, and sends what does not count.</summary>
    public static async Task<PacedLoad> WarmUpAsync(IPeer peer, PeerLoad load, TimeProvider time)
    {
        await peer.CreateAsync(load.Partitions);
        var paced = new PacedLoad(peer, load, time);
        await paced._producing.RunAsync(~paced._run, load.WarmUp, load.Rate);
        return paced;
    }

    /// <summary>Sends for the load's duration, and waits for the acknowledgements.</summary>
    public Task SendAsync() => SendAsync(_load.Duration, _load.Rate);

    /// <summary>Sends for so long at that rate, and waits for the acknowledgements.</summary>
    public Task SendAsync(TimeSpan duration, double? rate) => _producing.RunAsync(_run, duration, rate);

    /// <summary>The figures of what the work sends, once all of that has been read.</summary>
    public async Task<PeerJson> MeasureAsync(Func<Task> work)
    {
        _flight.Restart();
        _consumed = new();
        var span = await MeasuredSpan.OfAsync(_time, () => _flight.Latencies.Count, work);
        for (var started = _time.GetTimestamp(); _consumed.Count < _flight.Latencies.Count;)
        {
            if (_time.GetElapsedTime(started) > ArrivalMax)
            {
                throw new TimeoutException($"Acknowledged records did not reach the consumer within {ArrivalMax.TotalSeconds} s.");
            }

            await await Task.WhenAny(_consuming, Task.Delay(TimeSpan.FromMilliseconds(10), _time));
        }

        return PeerJson.From(_flight.Latencies.Count, _load.RecordBytes, span, _flight.Latencies, _consumed);
    }

    private void OnRecord(ReadOnlySpan<byte> value)
    {
        if (StampedValues.TryRead(value, _run, out var intendedStart))
        {
            _consumed.Record(_time.GetElapsedTime(intendedStart));
        }
    }
}
