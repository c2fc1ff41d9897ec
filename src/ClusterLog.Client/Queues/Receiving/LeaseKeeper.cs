using ClusterLog.Client.Connections;
using ClusterLog.Client.Foundation;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Queues;

/// <summary>
/// Holds a receiver's leases until they are settled. Extends those that somebody works on, gives back those that have
/// waited too long, and tells whoever works on a record when its lease is over. Thread safe.
/// </summary>
internal sealed class LeaseKeeper : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly List<Task> _settling = [];
    private readonly HashSet<Task> _running = [];
    private readonly AsyncSignal _signal = new();
    private readonly ClusterAccess _access;
    private readonly string _subscription;
    private readonly ReceiverOptions _options;
    private readonly SettleSender _sender;
    private readonly Action _onReleased;
    private readonly Task _run;
    private volatile bool _isStopping;
    private int _requeuing;

    /// <param name="access">The cluster.</param>
    /// <param name="subscription">The subscription's name.</param>
    /// <param name="options">Those of the receiver.</param>
    /// <param name="leases">The leases.</param>
    /// <param name="onReleased">Told when records are given back that nobody has come to.</param>
    public LeaseKeeper(
        ClusterAccess access, string subscription, ReceiverOptions options, LeaseTable leases, Action onReleased)
    {
        (_access, _subscription, _options, Leases, _onReleased) = (access, subscription, options, leases, onReleased);
        _sender = new SettleSender(access, subscription, options.DiscardsRejected);
        _run = options.Mode == ReceiveMode.Request ? Task.CompletedTask : Task.Run(ProcessAsync);
    }

    /// <summary>Raised when <see cref="IsRequeuing"/> may have become false, on any thread.</summary>
    public event Action? Requeued;

    public LeaseTable Leases { get; }

    /// <summary>Whether <see cref="Settle"/> has given records back, and that is not committed yet.</summary>
    public bool IsRequeuing => Volatile.Read(ref _requeuing) > 0;

    /// <summary>The latest refusal of a settlement that nobody waited for.</summary>
    public ClusterLogException? Failure { get; private set; }

    /// <summary>Adds records whose leases begin now. They wait for a reader.</summary>
    public void Add(IReadOnlyList<LeasedRecord> records, TimeSpan length)
    {
        if (Leases.Add(records, length))
        {
            _signal.Set();
        }
    }

    /// <inheritdoc cref="SettleSender.SendAsync"/>
    public Task SendAsync(SettleCall call) => _sender.SendAsync(call);

    /// <summary>
    /// Ends these leases without waiting, and takes over the list. A refused record is redelivered when its lease ends.
    /// </summary>
    public void Settle(IReadOnlyList<LeasedRecord> records, SettleVerb verb, int delayMs = 0, string reason = "")
    {
        Leases.Remove(records);
        if (records.Count == 0 || _options.IsDeleted)
        {
            return;
        }

        lock (_gate)
        {
            var isRequeue = verb is SettleVerb.Release or SettleVerb.Return or SettleVerb.Fail;
            var call = new SettleCall(records, verb, delayMs, reason);
            _settling.RemoveAll(static task => task.IsCompleted);
            _settling.Add(isRequeue ? RequeueAsync(call) : SettleAsync(call));
        }
    }

    /// <summary>Gives back the records that no reader has taken.</summary>
    public void ReturnWaiting() =>
        Settle([.. Leases.Take(int.MaxValue).Select(static lease => lease.Record)], SettleVerb.Return);

    /// <summary>Completes when the settlements that nobody waited for have their answers.</summary>
    public Task DrainAsync()
    {
        lock (_gate)
        {
            return Task.WhenAll(_settling);
        }
    }

    /// <summary>Releases the unsettled records, and waits up to the request timeout for all answers.</summary>
    public async ValueTask DisposeAsync()
    {
        Settle(Leases.FindAll(LeaseState.Taken), SettleVerb.Release);

        // One deadline for both waits. The sender stays open for the first, because a refusal may need a second
        // request.
        using var deadline = new CancellationTokenSource(_access.Options.RequestTimeout, _access.Time);
        await DrainAsync().WaitAsync(deadline.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _sender.CloseAsync(deadline.Token).ConfigureAwait(false);
        _isStopping = true;
        _signal.Set();
        await _run.ConfigureAwait(false);
        await DrainAsync().ConfigureAwait(false);
    }

    private async Task RequeueAsync(SettleCall call)
    {
        Interlocked.Increment(ref _requeuing);
        var settling = SettleAsync(call);

        // A partition that stays without a leader must not stop the others.
        await settling.WaitAsync(_access.Options.RequestTimeout, _access.Time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Interlocked.Decrement(ref _requeuing);
        Requeued?.Invoke();
        await settling.ConfigureAwait(false);
    }

    private async Task SettleAsync(SettleCall call)
    {
        await _sender.SendAsync(call).ConfigureAwait(false);
        SettleVerb? fallback = call.Verb switch
        {
            // Older brokers do not know this verb.
            SettleVerb.Return => SettleVerb.Release,
            SettleVerb.Reject when _options.DiscardsRejected => SettleVerb.Ack,
            _ => null,
        };
        if (fallback is { } verb && call.Errors.Contains(ErrorCode.InvalidArgument))
        {
            LeasedRecord[] refused = [.. call.Records.Where((_, i) => call.Errors[i] == ErrorCode.InvalidArgument)];
            await SettleAsync(new SettleCall(refused, verb)).ConfigureAwait(false);
        }
        else if (call.Verb != SettleVerb.Return)
        {
            var lost = call.MayBeDone && !call.HasOutdated ? [] : call.Lost;
            Failure = call.Failure ?? (lost.Count > 0 ? new LeaseLostException(lost) : Failure);
        }
    }

    private async Task ProcessAsync()
    {
        while (!_isStopping)
        {
            var check = Leases.Check();
            foreach (var length in check.Extend.GroupBy(static lease => lease.Length))
            {
                _running.Add(ExtendAsync([.. length], length.Key));
            }

            if (check.Release.Count > 0)
            {
                _onReleased();
                Settle([.. check.Release.Select(static lease => lease.Record)], SettleVerb.Return);
            }

            End(check.Ended);
            _running.RemoveWhere(static task => task.IsCompleted);
            var wait = check.NextAt == long.MaxValue ? Timeout.InfiniteTimeSpan : _access.Time.GetTimeUntil(check.NextAt);
            await _signal.WaitAsync(wait, _access.Time, CancellationToken.None).ConfigureAwait(false);
        }

        await Task.WhenAll(_running).ConfigureAwait(false);
    }

    private async Task ExtendAsync(HeldLease[] leases, TimeSpan length)
    {
        var endsAt = _access.Time.GetTimestampIn(length);
        var call = new SettleCall(
            Array.ConvertAll(leases, static lease => lease.Record), SettleVerb.Extend, (int)length.TotalMilliseconds);
        await _sender.SendAsync(call).ConfigureAwait(false);
        End(Leases.Renew(leases, call.Errors, endsAt));
        _signal.Set();
    }

    private void End(IReadOnlyList<HeldLease> leases)
    {
        foreach (var lease in leases)
        {
            QueuesLog.LeaseLost(_access.Logger, _subscription, lease.Record.Record.Partition, lease.Record.Record.Offset.Value);
            lease.End();
        }
    }
}
