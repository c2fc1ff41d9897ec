using ClusterLog.Client;

namespace ClusterLog.Queues;

/// <summary>
/// Many delayed records, of which a hundredth falls due within a second, twice: first some that were produced together, then some that
/// are scattered over the whole log. The others are due at any time of the next day.
/// </summary>
/// <param name="lead">From the first record that is produced to the first that is due: all have to be produced and sorted by then.</param>
internal sealed class DelayedRun(FilledQueues queues, int records, TimeSpan lead, TimeProvider time)
{
    private const int Partitions = 3;
    private const int OneIn = 100;
    private const int Workers = 6;
    private const int AtATime = 1_000;

    private static readonly TimeSpan Between = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan LatenessMax = TimeSpan.FromSeconds(20);

    private readonly byte[] _value = new byte[FilledQueues.ValueBytes];
    private readonly Random _random = new(1);
    private readonly DueBurst _together = new("produced together", records / OneIn, time.GetUtcNow() + lead);
    private readonly DueBurst _scattered = new("scattered over the log", records / OneIn, time.GetUtcNow() + lead + Between);

    /// <summary>False if a record came early, or not at all.</summary>
    public async Task<bool> RunAsync()
    {
        var started = time.GetTimestamp();
        var name = await queues.CreateAsync(
            Partitions, records, (topic, number) => new ProducerRecord(topic, _value) { DeliverAt = DueAt(number) });
        Console.WriteLine($"{records:N0} delayed records are produced after {time.GetElapsedTime(started).TotalSeconds:N1} s");

        // Who does not wait gets the answer when the leaders have looked at all records.
        await using var worker = queues.Client.OpenWorker(name, new WorkerOptions { InFlightMax = 2 * Workers * AtATime });
        await WorkOnceAsync(worker, TimeSpan.Zero);
        Console.WriteLine($"and sorted after {time.GetElapsedTime(started).TotalSeconds:N1} s");
        if (time.GetUtcNow() > _together.Start)
        {
            Console.WriteLine($"FAILED: the first were due after {lead.TotalSeconds} s already; give it a longer lead");
            return false;
        }

        await Task.WhenAll(Enumerable.Range(0, Workers).Select(async _ =>
        {
            while (!(_together.IsComplete && _scattered.IsComplete) && time.GetUtcNow() < _scattered.Start + LatenessMax)
            {
                await WorkOnceAsync(worker, TimeSpan.FromSeconds(1));
            }
        }));
        Console.WriteLine(_together);
        Console.WriteLine(_scattered);
        Samples.Record("lateness", _scattered.LatenessP99.TotalMilliseconds);
        return _together.IsRight && _scattered.IsRight;
    }

    private DateTimeOffset DueAt(int number) =>
        (number % OneIn == 0 ? _scattered.PlanNext() : number > records / 2 ? _together.PlanNext() : null)
        ?? _scattered.Start.AddDays(1 + _random.NextDouble());

    private async Task WorkOnceAsync(Worker worker, TimeSpan wait)
    {
        var tasks = await worker.ReceiveAsync(AtATime, wait);
        var now = time.GetUtcNow();
        foreach (var task in tasks)
        {
            var dueAt = task.Record.DeliverAt!.Value;
            (dueAt < _scattered.Start - (Between / 2) ? _together : _scattered).Count(now - dueAt);
        }

        await worker.AckAsync(tasks);
    }
}
