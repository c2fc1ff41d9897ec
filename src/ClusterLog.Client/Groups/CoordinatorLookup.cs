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
    private readonly Lock _gate = new();
    private readonly ClusterAccess _access;
    private PartitionLeader? _leader;

    public CoordinatorLookup(ClusterAccess access, string group)
    {
        _access = access;
        Group = group;
    }

    public string Group { get; }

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

    /// <summary>Where the coordinator is, as far as is known; asks once if nothing is.</summary>
    public async ValueTask<PartitionLeader> FindAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (_leader is { } known)
            {
                return known;
            }
        }

        var found = await _access.CallAnyOnceAsync<FindCoordinatorRequest, FindCoordinatorResponse>(
            new FindCoordinatorRequest(Group, _access.BrokerTimeoutMs), cancellationToken, Lane.Groups).ConfigureAwait(false);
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
