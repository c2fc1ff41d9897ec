using System.Security.Cryptography;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Producing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Transactions;

/// <summary>
/// A producer's hold on its transactional id: the producer id, and the epoch of its next transaction. While
/// transactions follow each other closely on the same participants, each commit opens the next. One caller at a time.
/// </summary>
internal sealed class TransactionSession(ClusterAccess access, string id, TransactionalProducerOptions options)
    : IAsyncDisposable
{
    private ProducerIdentity? _identity;
    private long? _nonce;
    private ChainedTransaction? _chained;
    private SentCommit? _lastCommit;
    private bool _followsClosely;

    public CoordinatorClient Coordinator { get; } = new(access, id);

    public bool IsFenced { get; private set; }

    /// <summary>Gets a producer id, unless it has one.</summary>
    public async ValueTask InitializeAsync(CancellationToken cancellationToken)
    {
        if (IsFenced)
        {
            throw new TransactionException(id, TransactionOutcome.Fenced, cause: null);
        }

        if (_identity is not { Epoch: < int.MaxValue })
        {
            _nonce ??= BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))) & long.MaxValue;
            var (producerId, epoch) = await Coordinator.CallAsync<InitTransactionRequest, InitTransactionResponse>(
                new(id, (int)options.Timeout.TotalMilliseconds, _nonce.Value), cancellationToken).ConfigureAwait(false);
            (_identity, _nonce) = (new(producerId, epoch), null);
        }
    }

    /// <summary>Called at a transaction's first record, ack or offset, after <see cref="InitializeAsync"/>.</summary>
    public async Task<TransactionStart> StartAsync(CancellationToken cancellationToken)
    {
        _followsClosely = WindowLeft() > TimeSpan.Zero;
        if (_chained is not { } chained)
        {
            return new(_identity!);
        }

        if (_followsClosely && chained.TryClaim())
        {
            ForgetChained();
            return chained.Start;
        }

        await AwaitEndAsync(chained.Start.Identity, chained.EndAsync().WaitAsync(cancellationToken))
            .ConfigureAwait(false);
        return new(_identity!);
    }

    /// <summary>Whether the coordinator may still hold this transaction open, so that no other can begin.</summary>
    public bool IsCurrent(ProducerIdentity identity) => !IsFenced && identity == _identity;

    /// <summary>Returns whether the transaction is committed.</summary>
    /// <param name="blocks">The participants that it has used.</param>
    public async Task<bool> CommitAsync(ProducerIdentity identity, IReadOnlySet<ParticipantBlock> blocks)
    {
        // A repeated commit keeps the time of the first, which may have started the next transaction's timeout.
        var chains = false;
        if (_lastCommit?.Identity != identity)
        {
            // A chained transaction that is ended unused takes an epoch too.
            var hasEpochs = identity.Epoch < int.MaxValue - 2;
            chains = _followsClosely && hasEpochs && blocks.SetEquals(_lastCommit!.Blocks);
            _lastCommit = new(identity, blocks, access.Time.GetTimestamp());
        }

        var request = new EndTransactionRequest(id, identity.Id, identity.Epoch, Commit: true) { Chain = chains };
        var response = await EndAsync(identity, request, CancellationToken.None).ConfigureAwait(false);
        if (response.HasNext && !response.IsFenced)
        {
            var next = new TransactionStart(_identity!, response.IsNextOpen ? blocks : null);
            _chained = new ChainedTransaction(Coordinator, next, access.Time, WindowLeft());
        }

        return response.IsCommitted;
    }

    public Task AbortAsync(ProducerIdentity identity, CancellationToken cancellationToken) =>
        EndAsync(identity, new(id, identity.Id, identity.Epoch, Commit: false), cancellationToken);

    /// <summary>Ends an unused chained transaction. It holds nothing back, so this waits only briefly.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_chained is { } chained)
        {
            ForgetChained();
            Task ending = chained.EndAsync();
            await ending.WaitAsync(options.ChainWindow, access.Time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private Task<EndTransactionResponse> EndAsync(
        ProducerIdentity identity, EndTransactionRequest request, CancellationToken cancellationToken) =>
        AwaitEndAsync(
            identity, Coordinator.CallAsync<EndTransactionRequest, EndTransactionResponse>(request, cancellationToken));

    private async Task<EndTransactionResponse> AwaitEndAsync(
        ProducerIdentity identity, Task<EndTransactionResponse> ending)
    {
        try
        {
            var response = await ending.ConfigureAwait(false);
            (_identity, IsFenced) = (identity with { Epoch = identity.Epoch + 1 }, response.IsFenced);
            ForgetChained();
            return response;
        }
        catch (ClusterLogException error) when (error.Code is ErrorCode.ProducerFenced or ErrorCode.UnknownTransaction)
        {
            // An expired id has no holder, so initializing it again fences nobody.
            (_identity, IsFenced) = (null, error.Code == ErrorCode.ProducerFenced);
            ForgetChained();
            throw;
        }
    }

    private TimeSpan WindowLeft()
    {
        if (_lastCommit is null)
        {
            return TimeSpan.Zero;
        }

        var elapsed = access.Time.GetElapsedTime(_lastCommit.SentAt);
        return elapsed < options.ChainWindow ? options.ChainWindow - elapsed : TimeSpan.Zero;
    }

    private void ForgetChained()
    {
        _chained?.Dispose();
        _chained = null;
    }

    private sealed record SentCommit(ProducerIdentity Identity, IReadOnlySet<ParticipantBlock> Blocks, long SentAt);
}
