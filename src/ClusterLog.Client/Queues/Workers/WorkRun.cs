using ClusterLog.Client.Metadata;
using ClusterLog.Client.Records;
using ClusterLog.Client.Telemetry;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Queues;

/// <summary>One call that gives a subscription's records to a handler, until it is cancelled.</summary>
internal sealed class WorkRun : IDisposable
{
    private readonly TaskCompletionSource _halted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _halting = new();
    private readonly CancellationTokenSource _aborting;
    private readonly ClusterAccess _access;
    private readonly Worker _worker;
    private readonly Func<LeasedRecord, CancellationToken, Task> _handler;
    private readonly Func<LeasedRecord, Exception, CancellationToken, Task<SettleVerb>> _judge;
    private readonly Verdicts _verdicts;
    private readonly IsolationGate _isolation;
    private Exception? _failure;

    /// <param name="access">The cluster.</param>
    /// <param name="worker">Gets the records.</param>
    /// <param name="handler">Handles one.</param>
    /// <param name="judge">Tells what becomes of a record on which the handler has failed; null for what the worker's options say.</param>
    public WorkRun(
        ClusterAccess access,
        Worker worker,
        Func<LeasedRecord, CancellationToken, Task> handler,
        Func<LeasedRecord, Exception, CancellationToken, Task<SettleVerb>>? judge = null)
    {
        (_access, _worker, _handler, _judge) = (access, worker, handler, judge ?? worker.JudgeAsync);
        _aborting = new CancellationTokenSource(Timeout.InfiniteTimeSpan, access.Time);
        _verdicts = new Verdicts(access, worker);
        _isolation = new IsolationGate(worker.Options.IsolationTimeout, access.Time);
    }

    /// <summary>Runs until cancelled, and disposes the worker. When it ends, no handler runs any more.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var handling = Task.WhenAll(
            Enumerable.Range(0, _worker.Options.Workers).Select(_ => Task.Run(RunHandlerAsync, CancellationToken.None)));
        using (cancellationToken.Register(Halt))
        {
            await _halted.Task.ConfigureAwait(false);
        }

        await _worker.StopReceivingAsync().ConfigureAwait(false);
        await handling.ConfigureAwait(false);
        await _verdicts.CloseAsync().ConfigureAwait(false);
        await _worker.DisposeAsync().ConfigureAwait(false);
        await _verdicts.AwaitAnswersAsync().ConfigureAwait(false);
        if (_failure is { } failure)
        {
            throw failure;
        }
    }

    public void Dispose()
    {
        _aborting.Dispose();
        _halting.Dispose();
    }

    private async Task RunHandlerAsync()
    {
        try
        {
            await ProcessAsync(_halting.Token).ConfigureAwait(false);
        }
        catch (Exception end) when (
            _halting.IsCancellationRequested && end is OperationCanceledException or ObjectDisposedException { ObjectName: nameof(Worker) })
        {
            // In order, or after a failure that is thrown when no handler runs any more. The worker is closed right behind the token.
        }
        catch (Exception error)
        {
            // Thrown when no handler runs any more.
            Interlocked.CompareExchange(ref _failure, error, null);
            Halt();
        }
    }

    private async Task ProcessAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var lease = (await _worker.TakeAsync(1, Timeout.InfiniteTimeSpan, cancellationToken).ConfigureAwait(false))[0];
            if (lease.Record.IsSuspect)
            {
                await IsolateAsync(lease, cancellationToken).ConfigureAwait(false);
                continue;
            }

            var phase = _isolation.Enter();
            try
            {
                await phase.Opened.WaitAsync(cancellationToken).ConfigureAwait(false);
                if (!lease.Ended.IsCancellationRequested
                    && await HandleAsync(lease).ConfigureAwait(false) is var (verb, reason))
                {
                    _verdicts.Add(lease.Record, verb, reason);
                }
            }
            finally
            {
                phase.Exit();
            }
        }
    }

    private async Task IsolateAsync(HeldLease lease, CancellationToken cancellationToken)
    {
        if (!await _isolation.TryRunAloneAsync(() => HandleSuspectAsync(lease, cancellationToken), cancellationToken).ConfigureAwait(false))
        {
            // Frees this handler for ordinary records.
            var delayMs = (int)_worker.Options.IsolationTimeout.TotalMilliseconds;
            await _worker.SettleAsync([lease.Record], SettleVerb.Release, delayMs).WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>The broker blames the record for a crash between the two commits, so both are awaited while it has the gate.</summary>
    private async Task HandleSuspectAsync(HeldLease lease, CancellationToken cancellationToken)
    {
        var record = lease.Record;
        var announced = await _worker.SettleAsync([record], SettleVerb.Isolate).WaitAsync(cancellationToken).ConfigureAwait(false);
        (SettleVerb, FailureText)? verdict = (SettleVerb.Release, FailureText.None);
        if (announced.Errors[0] == ErrorCode.None && !lease.Ended.IsCancellationRequested)
        {
            QueuesLog.Isolated(_access.Logger, _worker.Subscription, record.Record.Partition, record.Record.Offset.Value);
            verdict = await HandleAsync(lease).ConfigureAwait(false);
        }

        if (verdict is var (verb, reason))
        {
            await _verdicts.SendAsync(record, verb, reason).WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Has the record handled, and tells what is to become of it. Fails only where the options' own code does.</summary>
    /// <returns>Null if a transaction has settled it.</returns>
    private async Task<(SettleVerb Verb, FailureText Reason)?> HandleAsync(HeldLease lease)
    {
        var record = lease.Record;
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(lease.Ended, _aborting.Token);
        using var span = ClientTracing.IsOn
            ? ClientTracing.StartHandling(record.Record, MessagingTags.Subscription, _worker.Subscription)
            : null;
        try
        {
            var handling = ClientMeter.ProcessAsync(
                _handler, record, record.Record.Topic, group: null, _worker.Subscription, _access.Time, ending.Token);
            await handling.ConfigureAwait(false);
            if (await HandlerOutput.OfAsync(handling).ConfigureAwait(false) is not { } output)
            {
                return (SettleVerb.Ack, FailureText.None);
            }

            var isAborted = await CommitAsync(record, output, ending.Token).ConfigureAwait(false);
            return isAborted ? (SettleVerb.Release, FailureText.None) : null;
        }
        catch (Exception) when (ending.IsCancellationRequested)
        {
            // Whatever it is: there was no use in going on, and the handler was told.
            return (SettleVerb.Release, FailureText.None);
        }
        catch (Exception error)
        {
            ClientTracing.Fail(span, error);
            LogFailure(record, error);
            var verb = await _judge(record, error, ending.Token).ConfigureAwait(false);
            var text = FailureText.Of(error, _worker.Options.ReportsExceptions);
            return (verb, verb == SettleVerb.Ack ? FailureText.None : text);
        }
    }

    /// <returns>Whether the transaction was aborted.</returns>
    private async Task<bool> CommitAsync(LeasedRecord record, HandlerOutput output, CancellationToken cancellationToken)
    {
        var outcome = await _worker.CommitAsync(record, output, cancellationToken).ConfigureAwait(false);
        if (outcome == TransactionOutcome.Committed && output.OnCommitted is { } next)
        {
            try
            {
                await next(_aborting.Token).ConfigureAwait(false);
            }
            catch (Exception error) when (error is ClusterLogException or OperationCanceledException)
            {
                // The record is acknowledged, so there is no further attempt.
                LogFailure(record, error);
            }
        }

        return outcome == TransactionOutcome.Aborted;
    }

    private void LogFailure(LeasedRecord work, Exception error) => QueuesLog.HandlerFailed(
        _access.Logger,
        FailureText.Printable(error),
        _worker.Subscription,
        work.Record.Partition,
        work.Record.Offset.Value,
        work.Failures);

    /// <summary>Nothing new begins. What has begun may end, but not take for ever.</summary>
    private void Halt()
    {
        if (!_halting.IsCancellationRequested)
        {
            _aborting.CancelAfter(_worker.Options.StopTimeout);
            _halting.Cancel();
        }

        // Last: the worker is closed then, and who still waited for records would take that for a failure.
        _halted.TrySetResult();
    }
}
