using ClusterLog.Cli.Measurement;

namespace ClusterLog.Peers.Load;

/// <summary>Sends records for a while and waits for their acknowledgements.</summary>
internal sealed class Producing(PeerLoad load, IPublisher publisher, Flight flight, TimeProvider time)
{
    private readonly Values _values = new(load);
    private int _next;

    /// <summary>Runs to the end, on a thread of its own.</summary>
    /// <param name="run">Stamped on the values; 0 for no stamp.</param>
    /// <param name="duration">For how long records are sent.</param>
    /// <param name="rate">Records per second; null for no limit.</param>
    public Task RunAsync(long run, TimeSpan duration, double? rate) => Task.Factory.StartNew(
        () =>
        {
            _values.Start(run);
            if (rate is { } limit)
            {
                SendPaced(limit, (long)Math.Round(duration.TotalSeconds * limit));
            }
            else
            {
                Send(duration);
            }

            publisher.Flush();
            flight.WaitForAll();
        },
        CancellationToken.None,
        TaskCreationOptions.LongRunning,
        TaskScheduler.Default);

    private void Send(TimeSpan duration)
    {
        var started = time.GetTimestamp();
        long now;
        while (time.GetElapsedTime(started, now = time.GetTimestamp()) < duration)
        {
            Publish(now);
        }
    }

    /// <summary>Each record at its time; those that are late go together.</summary>
    private void SendPaced(double rate, long records)
    {
        var pacer = new Pacer(rate, time);
        for (long i = 0; i < records; i++)
        {
            if (pacer.Lateness(i) < TimeSpan.Zero)
            {
                publisher.Flush();
                pacer.SleepUntil(i, CancellationToken.None);
            }

            Publish(pacer.IntendedTimestamp(i));
        }
    }

    private void Publish(long intendedStart)
    {
        if (flight.IsFull)
        {
            publisher.Flush();
            flight.WaitForRoom();
        }

        var number = flight.Begin(intendedStart);
        publisher.Publish(_next, number, _values.Next(number, intendedStart));
        _next = (_next + 1) % load.Partitions;
    }
}
