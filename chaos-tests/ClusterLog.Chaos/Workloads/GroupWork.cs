using ClusterLog.Client;

namespace ClusterLog.Chaos.Workloads;

/// <summary>
/// A consumer group whose members come and go: each lives for some seconds, then leaves in order or just falls silent, and another one
/// comes. At the end they stay until everything is processed.
/// </summary>
internal sealed class GroupWork : IWorkload
{
    /// <summary>Members at a time.</summary>
    public const int Places = 4;

    private readonly CancellationTokenSource _stopping = new();
    private readonly RunContext _run;
    private readonly string _name;
    private readonly Member _member;
    private readonly PartitionProgress _progress;
    private readonly Task[] _places;
    private int _members;
    private volatile bool _isSettled;

    /// <param name="member">Default: the native client.</param>
    public GroupWork(RunContext run, string name = "group", Member? member = null)
    {
        (_run, _name, _member) = (run, name, member ?? RunNativeMemberAsync);
        _progress = new PartitionProgress(run.Settings.Partitions);
        _places = [.. Enumerable.Range(0, Places).Select(place => Task.Run(() => RunAsync(run.NewRandom(1000 + place))))];
    }

    /// <summary>Runs one member until it is cancelled. It then leaves the group, or goes silent.</summary>
    public delegate Task Member(int number, PartitionProgress progress, bool leaves, CancellationToken cancellationToken);

    /// <inheritdoc/>
    public async Task FinishAsync(CancellationToken cancellationToken)
    {
        _isSettled = true;
        await _progress.WaitForEndAsync(_run, _name, cancellationToken);
        await _stopping.CancelAsync();
        await Task.WhenAll(_places).WaitAsync(cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await Task.WhenAll(_places);
        _stopping.Dispose();
    }

    private async Task RunAsync(Random random)
    {
        while (!_stopping.IsCancellationRequested)
        {
            var life = TimeSpan.FromSeconds(random.Next(5, 45));
            using var ending = new CancellationTokenSource(_isSettled ? Timeout.InfiniteTimeSpan : life, _run.Time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(ending.Token, _stopping.Token);
            await _member(Interlocked.Increment(ref _members), _progress, leaves: random.Next(3) > 0, either.Token);
        }
    }

    private async Task RunNativeMemberAsync(int number, PartitionProgress progress, bool leaves, CancellationToken cancellationToken)
    {
        using var one = new MemberLife(_run, number, progress);
        try
        {
            await one.RunAsync(leaves, cancellationToken);
        }
        catch (ClusterLogException error)
        {
            await _run.OnEndedAsync($"member {number}", error, one.HasBegun, _stopping.Token);
        }
    }
}
