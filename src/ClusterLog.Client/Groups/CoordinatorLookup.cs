using ClusterLog.Client.Connections;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Groups;

/// <summary>
/// Finds the coordinator of one consumer group, and asks it. Remembers where it was until it is not there any more. Thread
/// safe.
/// </summary>
internal sealed class CoordinatorLookup
{
    /// <summary>How late an answer may be before other brokers are asked whether the coordinator has moved.</summary>
    private static readonly TimeSpan OverdueAfter = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>A broker that is asked may be frozen too, or be the coordinator under another address.</summary>
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly ClusterAccess _access;
    private PartitionLeader? _leader;

    public CoordinatorLookup(ClusterAccess access, string group)
    {
        _access = access;
        Group = group;
    }

    public string Group { get; }

    private PartitionLeader? Known
    {
        get
        {
            lock (_gate)
            {
                return _leader;
            }
        }
    }

    /// <summary>
    /// Asks the group's coordinator until it answers, refuses for good, or the client's request timeout has passed. Only for
    /// what may be done twice.
    /// </summary>
    public Task<TResponse> CallAsync<TRequest, TResponse>(TRequest request, CancellationToken cancellationToken)
        where TRequest : IRequest<TRequest, TResponse>
        where TResponse : IWireFields<TResponse> =>
        _access.RetryAsync(
            token => CallOnceAsync<TRequest, TResponse>(request, _access.Options.RequestTimeout, token), cancellationToken);

    /// <summary>
    /// Asks the group's coordinator once, and those to whom it points. After a transient error the next call looks for it anew:
    /// the caller pauses before that.
    /// </summary>
    /// <param name="request">What is asked.</param>
    /// <param name="timeout">How long each answer may take.</param>
    /// <param name="cancellationToken">Ends the waiting, not the request.</param>
    public async Task<TResponse> CallOnceAsync<TRequest, TResponse>(
        TRequest request, TimeSpan timeout, CancellationToken cancellationToken)
        where TRequest : IRequest<TRequest, TResponse>
        where TResponse : IWireFields<TResponse>
    {
        while (true)
        {
            var leader = await FindAsync(cancellationToken).ConfigureAwait(false);
            try
            {
                var connection = await _access.Connections.GetAsync(leader.Address, Lane.Groups).WaitAsync(cancellationToken)
                    .ConfigureAwait(false);
                return await connection.SendAsync<TRequest, TResponse>(request, timeout, cancellationToken)
                    .ConfigureAwait(false);
            }
            catch (ClusterLogException error) when (error.IsTransient)
            {
                if (!TryFollow(leader, error))
                {
                    throw error.At($"The coordinator of group '{Group}'", leader);
                }
            }
        }
    }

    /// <summary>
    /// As <see cref="CallOnceAsync"/>, but fails with a transient error as soon as the answer is overdue and another
    /// broker names a later coordinator. A frozen broker would otherwise take up the whole timeout.
    /// </summary>
    /// <param name="request">What is asked.</param>
    /// <param name="wait">How long the coordinator may hold the answer.</param>
    /// <param name="timeout">How long each answer may take.</param>
    /// <param name="cancellationToken">Ends the waiting, not the request.</param>
    public async Task<TResponse> CallUntilReplacedAsync<TRequest, TResponse>(
        TRequest request, TimeSpan wait, TimeSpan timeout, CancellationToken cancellationToken)
        where TRequest : IRequest<TRequest, TResponse>
        where TResponse : IWireFields<TResponse>
    {
        using var attempt = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var search = FindSuccessorAsync(Known, wait + OverdueAfter, attempt.Token);
        var call = CallOnceAsync<TRequest, TResponse>(request, timeout, attempt.Token);
        await Task.WhenAny(call, search).ConfigureAwait(false);
        await attempt.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(call, search).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!call.IsCanceled)
        {
            return await call.ConfigureAwait(false);
        }

        var successor = await search.ConfigureAwait(false);
        throw new ClusterLogException(
            ErrorCode.NotLeader,
            $"The coordinator of group '{Group}' did not answer in time, and is now at {successor.Address}.");
    }

    /// <summary>Where the coordinator is, as far as is known; asks once if nothing is.</summary>
    public async ValueTask<PartitionLeader> FindAsync(CancellationToken cancellationToken)
    {
        if (Known is { } known)
        {
            return known;
        }

        var found = await _access.CallAnyOnceAsync<FindCoordinatorRequest, FindCoordinatorResponse>(
            new FindCoordinatorRequest(Group, _access.BrokerTimeoutMs), cancellationToken, Lane.Groups).ConfigureAwait(false);
        return Remember(found);
    }

    /// <summary>After a delay, asks the other brokers in turn until one names a later coordinator.</summary>
    /// <param name="silent">The coordinator that does not answer; null if the lookup itself may hang.</param>
    /// <param name="delay">The time until the first broker is asked.</param>
    /// <param name="cancellationToken">Ends the search.</param>
    private async Task<PartitionLeader> FindSuccessorAsync(
        PartitionLeader? silent, TimeSpan delay, CancellationToken cancellationToken)
    {
        await Task.Delay(delay, _access.Time, cancellationToken).ConfigureAwait(false);
        while (true)
        {
            foreach (var broker in _access.Metadata.GetCandidates().Where(broker => broker != silent?.Address))
            {
                if (await ProbeAsync(broker, cancellationToken).ConfigureAwait(false) is { } found
                    && (silent is null || found.LeaderTerm > silent.Term))
                {
                    return Remember(found);
                }

                await Task.Delay(ProbeInterval, _access.Time, cancellationToken).ConfigureAwait(false);
            }

            // There may be no other broker.
            await Task.Delay(ProbeInterval, _access.Time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Null if the broker names no coordinator in time.</summary>
    private async Task<FindCoordinatorResponse?> ProbeAsync(BrokerAddress broker, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(ProbeTimeout, _access.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        var request = new FindCoordinatorRequest(Group, (int)ProbeTimeout.TotalMilliseconds);
        try
        {
            return await _access.CallAsync<FindCoordinatorRequest, FindCoordinatorResponse>(
                broker, request, either.Token, Lane.Groups).ConfigureAwait(false);
        }
        catch (Exception error) when (error is ClusterLogException or OperationCanceledException)
        {
            // The call to the coordinator goes on, and reports its own error.
            return null;
        }
    }

    private PartitionLeader Remember(FindCoordinatorResponse found)
    {
        var leader = new PartitionLeader(found.LeaderId, found.LeaderTerm, new BrokerAddress(found.Host, found.Port));
        lock (_gate)
        {
            // Somebody else may have heard of a later one meanwhile.
            return _leader = _leader is { } other && other.Term > leader.Term ? other : leader;
        }
    }

    /// <summary>
    /// Forgets the broker that failed. True where a later leader is known, to which the request can go at once. Terms only
    /// rise, so nobody is sent back and forth.
    /// </summary>
    private bool TryFollow(PartitionLeader failed, ClusterLogException error)
    {
        lock (_gate)
        {
            if (_leader is { } other && other.Term > failed.Term)
            {
                return error.Code == ErrorCode.NotLeader;
            }

            _leader = error.Leader is { } hint && hint.Term > failed.Term
                ? new PartitionLeader(hint.BrokerId, hint.Term, new BrokerAddress(hint.Host, hint.Port))
                : null;
            return _leader is not null;
        }
    }
}
