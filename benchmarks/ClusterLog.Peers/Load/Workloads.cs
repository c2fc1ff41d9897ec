using ClusterLog.Cli.Measurement;

namespace ClusterLog.Peers.Load;

/// <summary>The three things that are measured, with the same meaning as in `clusterlog bench`.</summary>
internal static class Workloads
{
    private static readonly TimeSpan ArrivalMax = TimeSpan.FromSeconds(30);

    /// <summary>Sends into new partitions, and leaves them as they are then, for <see cref="ConsumeAsync"/>.</summary>
    public static async Task<PeerJson> ProduceAsync(IPeer peer, PeerLoad load, TimeProvider time)
    {
        peer.Create(load.Partitions);
        var flight = new Flight(load.Window, time);
        var producing = new Producing(load, peer.OpenPublisher(load.Partitions, flight, load.BatchBytes), flight, time);
        await producing.RunAsync(0, load.WarmUp);
        flight.Restart();
        var span = await MeasuredSpan.OfAsync(time, () => flight.Latencies.Count, () => producing.RunAsync(0, load.Duration));
        return PeerJson.From(flight.Latencies.Count, load.RecordBytes, span, flight.Latencies);
    }

    /// <summary>Sends at an even rate into new partitions while they are read.</summary>
    public static async Task<PeerJson> LatencyAsync(IPeer peer, PeerLoad load, TimeProvider time)
    {
        peer.Create(load.Partitions);
        var run = time.GetTimestamp();
        var consumed = new LatencyHistogram();
        peer.Subscribe(load.Partitions, value =>
        {
            if (StampedValues.TryRead(value, run, out var intendedStart))
            {
                consumed.Record(time.GetElapsedTime(intendedStart));
            }
        });
        var flight = new Flight(load.Window, time);
        var producing = new Producing(load, peer.OpenPublisher(load.Partitions, flight, load.BatchBytes), flight, time);
        await producing.RunAsync(~run, load.WarmUp);
        flight.Restart();
        var span = await MeasuredSpan.OfAsync(time, () => flight.Latencies.Count, () => producing.RunAsync(run, load.Duration));
        await WaitForAsync(() => consumed.Count >= flight.Latencies.Count, time);
        return PeerJson.From(flight.Latencies.Count, load.RecordBytes, span, flight.Latencies, consumed);
    }

    /// <summary>Reads so many records from the start of the partitions. To connect is not measured, unless records come meanwhile.</summary>
    public static async Task<PeerJson> ConsumeAsync(IPeer peer, PeerLoad load, long records, TimeProvider time)
    {
        for (var started = time.GetTimestamp(); time.GetElapsedTime(started) < load.WarmUp;)
        {
            await ConsumeOnceAsync(peer, load, records, time);
        }

        return await ConsumeOnceAsync(peer, load, records, time);
    }

    private static async Task<PeerJson> ConsumeOnceAsync(IPeer peer, PeerLoad load, long records, TimeProvider time)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        long count = 0;
        var subscribing = Task.Run(() => peer.Subscribe(load.Partitions, _ =>
        {
            begun.TrySetResult();
            if (Interlocked.Increment(ref count) == records)
            {
                done.SetResult();
            }
        }));
        await await Task.WhenAny(begun.Task, subscribing);
        var span = await MeasuredSpan.OfAsync(time, () => Interlocked.Read(ref count), async () =>
        {
            await subscribing;
            await done.Task;
        });
        return PeerJson.From(records, load.RecordBytes, span);
    }

    private static async Task WaitForAsync(Func<bool> condition, TimeProvider time)
    {
        var started = time.GetTimestamp();
        while (!condition())
        {
            if (time.GetElapsedTime(started) > ArrivalMax)
            {
                throw new TimeoutException($"Acknowledged records did not reach the consumer within {ArrivalMax.TotalSeconds} s.");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(10), time);
        }
    }
}
