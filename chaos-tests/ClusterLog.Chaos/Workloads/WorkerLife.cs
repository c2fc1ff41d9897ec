using ClusterLog.Checking.Histories;
using ClusterLog.Client;

namespace ClusterLog.Chaos.Workloads;

/// <summary>One worker from its start to its end. It acks most records, and gives back, fails, rejects or abandons the others.</summary>
/// <param name="run">The run.</param>
/// <param name="number">What the history calls it.</param>
/// <param name="random">Its choices.</param>
/// <param name="abandoned">Those of all workers.</param>
/// <param name="isCalm">Whether it abandons nothing, and does not crash.</param>
internal sealed class WorkerLife(RunContext run, int number, Random random, AbandonedLeases abandoned, bool isCalm)
{
    // Longer than any fault: a receive has no reason to fail.
    private static readonly TimeSpan Wait = TimeSpan.FromDays(1);

    // About the records of a second. So workers keep up, and no more records die than letters can be sent, whatever the rate.
    private readonly int _many = Math.Max(100, run.Settings.Rate);

    /// <summary>Whether it has got any record.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>Works until it is cancelled. All that it has said is in the history then.</summary>
    /// <exception cref="ClusterLogException">It could not go on, though nobody had ended it.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await using var client = run.NewClient($"worker-{number}", TimeSpan.FromSeconds(10));
        await using var worker = client.OpenWorker(run.Subscription, new WorkerOptions { InFlightMax = 10 * _many });
        try
        {
            await ProcessAsync(worker, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            if (!isCalm && random.Next(2) == 0)
            {
                // Without its connections it gives nothing back.
                await client.DisposeAsync();
            }
        }
    }

    private async Task ProcessAsync(Worker worker, CancellationToken cancellationToken)
    {
        while (true)
        {
            var invoked = run.History.Now();
            var tasks = await worker.ReceiveAsync(3 * _many, Wait, cancellationToken);
            HasBegun = true;
            Write(RunFunctions.Lease, tasks, Outcome.Ok, invoked);
            await SayAsync(worker, RunFunctions.Ack, abandoned.Take(tasks));

            // The work.
            await Task.Delay(TimeSpan.FromMilliseconds(random.Next(20, 200)), run.Time, cancellationToken);
            var chosen = tasks.ToLookup(Choose);
            abandoned.Add(chosen[RunFunctions.Extend]);
            await Task.WhenAll(chosen.Select(same => SayAsync(worker, same.Key, [.. same])));
        }
    }

    private string Choose(LeasedRecord task) => (task.Record.Offset.Value % _many, random.Next(100)) switch
    {
        (7, _) => RunFunctions.Retry,
        (8, < 80) => RunFunctions.Reject,
        (_, < 3) => RunFunctions.Retry,
        (_, < 6) => RunFunctions.Release,
        (_, < 8) when !isCalm => RunFunctions.Extend,
        _ => RunFunctions.Ack,
    };

    private async Task SayAsync(Worker worker, string function, IReadOnlyList<LeasedRecord> tasks)
    {
        var invoked = run.History.Now();
        try
        {
            await (function switch
            {
                RunFunctions.Ack => worker.AckAsync(tasks),
                RunFunctions.Release => worker.ReleaseAsync(tasks),
                RunFunctions.Retry => worker.FailAsync(tasks, $"worker {number} could not"),
                RunFunctions.Reject => worker.RejectAsync(tasks, "nobody can"),

                // To abandon them: the lease is over at once, before the client extends it by itself.
                _ => worker.ExtendAsync(tasks, TimeSpan.Zero),
            });
            Write(function, tasks, Outcome.Ok, invoked);
        }
        catch (LeaseLostException error)
        {
            Write(function, error.Records, Outcomes.Of(error), invoked);
            Write(function, tasks.ExceptBy(error.Records.Select(Identify), Identify), Outcome.Ok, invoked);
        }
        catch (ClusterLogException)
        {
            // Whatever it says, it does not say of which records.
            Write(function, tasks, Outcome.Unknown, invoked);
        }
    }

    private static (int, long, long) Identify(LeasedRecord task) => (task.Record.Partition.Partition, task.Record.Offset.Value, task.Token);

    private void Write(string function, IEnumerable<LeasedRecord> tasks, Outcome outcome, long invoked)
    {
        foreach (var partition in tasks.GroupBy(static task => task.Record.Partition.Partition))
        {
            var records = partition.Select(static task =>
                new QueuedRecord(task.Record.Offset.Value, task.Token, Payload.Read(task.Record)));
            run.History.Write(function, RunContext.PartitionKey(partition.Key), outcome, records, invoked, number);
        }
    }
}
