namespace ClusterLog.Client.Queues;

/// <summary>
/// A phase-fair reader-writer lock for handlers: ordinary records share it, and a suspect takes it alone. Ordinary records that arrive
/// during one suspect run before the next. Waits between the two kinds are limited, so a long task cannot stall the worker. Thread safe.
/// </summary>
/// <param name="timeout">See <see cref="WorkerOptions.IsolationTimeout"/>.</param>
/// <param name="time">The clock.</param>
internal sealed class IsolationGate(TimeSpan timeout, TimeProvider time)
{
    private readonly Lock _gate = new();
    private Phase _phase = new(Task.CompletedTask);
    private bool _hasSuspect;

    /// <summary>Registers an ordinary record. The caller awaits <see cref="Phase.Opened"/>, and calls <see cref="Phase.Exit"/> when done.</summary>
    public Phase Enter()
    {
        lock (_gate)
        {
            _phase.Enter();
            return _phase;
        }
    }

    /// <summary>Runs a suspect alone. False, without running it, while another suspect runs beyond the timeout.</summary>
    public async Task<bool> TryRunAloneAsync(Func<Task> run, CancellationToken cancellationToken)
    {
        var opened = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (await TakeTurnAsync(new Phase(opened.Task), cancellationToken).ConfigureAwait(false) is not { } previous)
        {
            return false;
        }

        try
        {
            await previous.DrainAsync().WaitAsync(timeout, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            using var overdue = time.CreateTimer(_ => opened.TrySetResult(), null, timeout, Timeout.InfiniteTimeSpan);
            await run().ConfigureAwait(false);
            return true;
        }
        finally
        {
            lock (_gate)
            {
                _hasSuspect = false;
                opened.TrySetResult();
            }
        }
    }

    /// <summary>Starts the next phase and returns the previous one; null if the running suspect is overdue.</summary>
    private async Task<Phase?> TakeTurnAsync(Phase next, CancellationToken cancellationToken)
    {
        while (true)
        {
            Phase current;
            lock (_gate)
            {
                current = _phase;
                if (!_hasSuspect)
                {
                    (_hasSuspect, _phase) = (true, next);
                    return current;
                }

                if (current.Opened.IsCompleted)
                {
                    return null;
                }
            }

            await current.Opened.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>The ordinary records between two suspects.</summary>
    internal sealed class Phase(Task opened)
    {
        private readonly TaskCompletionSource _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);

        // One for each record, and one until the phase is closed.
        private int _count = 1;

        /// <summary>Completes when the records may run.</summary>
        public Task Opened => opened;

        public void Enter() => Interlocked.Increment(ref _count);

        public void Exit()
        {
            if (Interlocked.Decrement(ref _count) == 0)
            {
                _drained.SetResult();
            }
        }

        /// <summary>Closes the phase, and completes when all its records have exited.</summary>
        public Task DrainAsync()
        {
            Exit();
            return _drained.Task;
        }
    }
}
