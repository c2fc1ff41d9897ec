using ClusterLog.Client;

namespace ClusterLog.Chaos.Workloads;

/// <summary>Runs work, such as administrative changes, that must be completed, not abandoned, when the load ends.</summary>
internal sealed class AdminWork : IWorkload
{
    private readonly CancellationTokenSource _finishing = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _work;

    /// <param name="process">Takes a token that asks it to finish, and one that aborts it.</param>
    public AdminWork(RunContext run, string name, Func<RunContext, CancellationToken, CancellationToken, Task> process) =>
        _work = Task.Run(async () =>
        {
            try
            {
                await process(run, _finishing.Token, _stopping.Token);
            }
            catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
            {
                // The load was aborted, or has already recorded that finishing timed out.
            }
            catch (ClusterLogException error)
            {
                run.NoteFailure(name, error);
            }
        });

    /// <inheritdoc/>
    public async Task FinishAsync(CancellationToken cancellationToken)
    {
        await _finishing.CancelAsync();
        await _work.WaitAsync(cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _finishing.CancelAsync();
        await _work;
        _finishing.Dispose();
        _stopping.Dispose();
    }
}
