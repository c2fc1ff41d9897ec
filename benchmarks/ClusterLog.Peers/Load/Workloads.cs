using ClusterLog.Cli.Measurement;

namespace ClusterLog.Peers.Load;

/// <summary>What is measured, with the same meaning as in `clusterlog bench`.</summary>
internal static class Workloads
{
    /// <summary>Sends into new partitions, and leaves them as they are then, for <see cref="ConsumeAsync"/>.</summary>
    public static async Task<PeerJson> ProduceAsync(IPeer peer, PeerLoad load, TimeProvider time)
    {
        await peer.CreateAsync(load.Partitions);
        var flight = new Flight(load.Window, time);
        var producing = new Producing(load, peer.OpenPublisher(load.Partitions, flight), flight, time);
        await producing.RunAsync(0, load.WarmUp, load.Rate);
        flight.Restart();
        var span = await MeasuredSpan.OfAsync(
            time, () => flight.Latencies.Count, () => producing.RunAsync(0, load.Duration, load.Rate));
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

    /// <summary>Reads so many records from the start of the partitions, once, after the warm-up.</summary>
    public static async Task<PeerJson> ConsumeAsync(IPeer peer, PeerLoad load, long records, TimeProvider time)
    {
        if (load.WarmUp > TimeSpan.Zero)
        {
            await ConsumeForAsync(peer, load, records, load.WarmUp, time);
        }

        return await ConsumeForAsync(peer, load, records, TimeSpan.Zero, time);
    }

    /// <summary>Reads the records repeatedly, and at least once. Each pass is timed from its first record.</summary>
    public static async Task<PeerJson> ConsumeForAsync(
        IPeer peer, PeerLoad load, long records, TimeSpan duration, TimeProvider time)
    {
        var started = time.GetTimestamp();
        List<MeasuredSpan> passes = [];
        do
        {
            passes.Add(await ConsumeOnceAsync(peer, load, records, time));
        }
        while (time.GetElapsedTime(started) < duration);

        var elapsed = TimeSpan.FromTicks(passes.Sum(pass => pass.Elapsed.Ticks));
        var total = new MeasuredSpan(elapsed, passes.Average(pass => pass.ClientCores), []);
        return PeerJson.From(records * passes.Count, load.RecordBytes, total);
    }

    private static async Task<MeasuredSpan> ConsumeOnceAsync(IPeer peer, PeerLoad load, long records, TimeProvider time)
    {
        var done = new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var stop = new CancellationTokenSource();
        long count = 0, first = 0;
        var cpu = TimeSpan.Zero;
        var consuming = peer.ConsumeAsync(load.Partitions, OnRecord, stop.Token);
        await await Task.WhenAny(done.Task, consuming);
        var elapsed = time.GetElapsedTime(first, await done.Task);
        var cores = (Environment.CpuUsage.TotalTime - cpu) / elapsed;
        await stop.CancelAsync();
        await consuming.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return new MeasuredSpan(elapsed, cores, []);

        void OnRecord(ReadOnlySpan<byte> value)
        {
            var number = Interlocked.Increment(ref count);
            if (number == 1)
            {
                (first, cpu) = (time.GetTimestamp(), Environment.CpuUsage.TotalTime);
            }

            if (number == records)
            {
                done.SetResult(time.GetTimestamp());
            }
        }
    }
}
