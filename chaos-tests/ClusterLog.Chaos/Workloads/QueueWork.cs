using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Chaos.Workloads;

/// <summary>
/// Workers of a subscription to the numbered records: each lives for some seconds, then stops in order or crashes, and another one comes. At
/// the end there are ones that abandon nothing, and stay until all is done.
/// </summary>
internal sealed class QueueWork : IWorkload
{
    private const int Places = 3;

    private readonly CancellationTokenSource _calming = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly AbandonedLeases _abandoned = new();
    private readonly RunContext _run;
    private readonly Task[] _places;
    private int _workers;

    public QueueWork(RunContext run)
    {
        _run = run;
        _places = [.. Enumerable.Range(0, Places).Select(place => Task.Run(() => RunAsync(run.NewRandom(2000 + place))))];
    }

    /// <summary>Those of the subscription: leases are shorter than most faults.</summary>
    public static SubscriptionOptions Options { get; } = new()
    {
        Settings = new Dictionary<string, string> { [SubscriptionSetting.Lease] = "3s", [SubscriptionSetting.Backoff] = "50ms" },
    };

    /// <inheritdoc/>
    public async Task FinishAsync(CancellationToken cancellationToken)
    {
        await _calming.CancelAsync();
        try
        {
            await QueueEnd.WaitAsync(_run, cancellationToken);
        }
        finally
        {
            // Whatever has made a record done has to be in the history.
            await StopAsync();
        }

        await QueueEnd.ReadLettersAsync(_run, cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _calming.Dispose();
        _stopping.Dispose();
    }

    private async Task StopAsync()
    {
        await _stopping.CancelAsync();
        await _calming.CancelAsync();
        await Task.WhenAll(_places);
    }

    private async Task RunAsync(Random random)
    {
        while (!_stopping.IsCancellationRequested)
        {
            var isCalm = _calming.IsCancellationRequested;
            using var ending = new CancellationTokenSource(TimeSpan.FromSeconds(random.Next(5, 45)), _run.Time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(ending.Token, _calming.Token);
            var number = Interlocked.Increment(ref _workers);
            var one = new WorkerLife(_run, number, random, _abandoned, isCalm);
            try
            {
                await one.RunAsync(isCalm ? _stopping.Token : either.Token);
            }
            catch (ClusterLogException error)
            {
                await _run.OnEndedAsync($"worker {number}", error, one.HasBegun, _stopping.Token);
            }
        }
    }
}
