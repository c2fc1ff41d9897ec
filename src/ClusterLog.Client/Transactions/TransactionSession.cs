using System.Security.Cryptography;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Producing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Transactions;

/// <summary>A producer's hold on its transactional id: the producer id, and the epoch of its next transaction. One caller at a time.</summary>
internal sealed class TransactionSession(ClusterAccess access, string id, TimeSpan timeout)
{
    private ProducerIdentity? _identity;
    private long? _nonce;

    public CoordinatorClient Coordinator { get; } = new(access, id);

    public bool IsFenced { get; private set; }

    public async ValueTask<ProducerIdentity> GetIdentityAsync(CancellationToken cancellationToken)
    {
        if (IsFenced)
        {
            throw new TransactionException(id, TransactionOutcome.Fenced, cause: null);
        }

        if (_identity is not { Epoch: < int.MaxValue })
        {
            _nonce ??= BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))) & long.MaxValue;
            var (producerId, epoch) = await Coordinator.CallAsync<InitTransactionRequest, InitTransactionResponse>(
                new(id, (int)timeout.TotalMilliseconds, _nonce.Value), cancellationToken).ConfigureAwait(false);
            (_identity, _nonce) = (new(producerId, epoch), null);
        }

        return _identity;
    }

    /// <summary>Whether the coordinator may still hold this transaction open, so that no other can begin.</summary>
    public bool IsCurrent(ProducerIdentity identity) => !IsFenced && identity == _identity;

    /// <summary>Returns whether the transaction is committed.</summary>
    public async Task<bool> EndAsync(ProducerIdentity identity, bool commits, CancellationToken cancellationToken)
    {
        try
        {
            var response = await Coordinator.CallAsync<EndTransactionRequest, EndTransactionResponse>(
                new(id, identity.Id, identity.Epoch, commits), cancellationToken).ConfigureAwait(false);
            (_identity, IsFenced) = (identity with { Epoch = identity.Epoch + 1 }, response.IsFenced);
            return response.IsCommitted;
        }
        catch (ClusterLogException error) when (error.Code is ErrorCode.ProducerFenced or ErrorCode.UnknownTransaction)
        {
            // An expired id has no holder, so initializing it again fences nobody.
            (_identity, IsFenced) = (null, error.Code == ErrorCode.ProducerFenced);
            throw;
        }
    }
}
