using ClusterLog.Cli.Measurement;

namespace ClusterLog.Peers.Load;

/// <summary>What is measured, with the same meaning as in `clusterlog bench`.</summary>
internal static class Workloads
{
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
        var paced = await PacedLoad.WarmUpAsync(peer, load, time);
        return await paced.MeasureAsync(paced.SendAsync);
    }

    /// <summary>
    /// The same by turns, until the input ends: says when it is ready, and sends for the load's duration for each line with something in it.
    /// An empty line has it tell the figures since the last.
    /// </summary>
    public static async Task TurnsAsync(IPeer peer, PeerLoad load, TimeProvider time)
    {
        var paced = await PacedLoad.WarmUpAsync(peer, load, time);
        for (var line = ReadCommand(); line is not null; line = ReadCommand())
        {
            Console.WriteLine(await paced.MeasureAsync(async () =>
            {
                for (; line is { Length: > 0 }; line = ReadCommand())
                {
                    await paced.SendAsync();
                }
            }));
        }

        static string? ReadCommand()
        {
            Console.WriteLine("ready");
            return Console.ReadLine();
        }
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
}
