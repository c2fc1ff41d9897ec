using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using ClusterLog.Client.Abstractions;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Hosting.Transactions;

/// <summary>Lends one transactional producer to each open transaction. Thread safe.</summary>
[SuppressMessage("Usage", "CA2213", Justification = "They hold no handle, and late callers still use them.")]
internal sealed class TransactionPool : ITransactionalProducer, IAsyncDisposable
{
    private readonly ClusterLogClient _client;
    private readonly TransactionPoolOptions _options;
    private readonly ProducerSlot[] _slots;
    private readonly SemaphoreSlim _free;
    private readonly CancellationTokenSource _stopping = new();

    // A stack, so that an application only ever uses as many ids as it had concurrent transactions.
    private readonly ConcurrentStack<ProducerSlot> _idle;
    private int _isDisposed;

    public TransactionPool(ClusterLogClient client, string idPrefix, TransactionPoolOptions options)
    {
        (_client, _options) = (client, options);
        var random = Guid.NewGuid().ToString("N")[^12..];
        var instance = string.IsNullOrEmpty(options.InstanceName) ? random : options.InstanceName;
        _slots =
        [
            .. Enumerable.Range(0, options.ProducersMax).Select(number => new ProducerSlot(
                client, options.ForProducer(), $"{idPrefix}-{instance}-{number}", $"{idPrefix}-{random}-{number}")),
        ];
        _idle = new(Enumerable.Reverse(_slots));
        _free = new(_slots.Length);
    }

    public async Task<ITransaction> BeginTransactionAsync(CancellationToken cancellationToken = default)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stopping.Token);
        try
        {
            var slot = await TakeAsync(either.Token).ConfigureAwait(false);
            return await LendAsync(slot, either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            ObjectDisposedException.ThrowIf(_stopping.IsCancellationRequested, this);
            throw;
        }
    }

    /// <summary>Fails waiting callers, aborts open transactions, and waits for commits that have been sent.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        await _stopping.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(_slots.Select(_ => _free.WaitAsync())).ConfigureAwait(false);
        await Task.WhenAll(_slots.Select(static slot => slot.DisposeAsync().AsTask())).ConfigureAwait(false);
    }

    private async Task<ProducerSlot> TakeAsync(CancellationToken cancellationToken)
    {
        if (!await _free.WaitAsync(_options.WaitTimeout, cancellationToken).ConfigureAwait(false))
        {
            throw new ClusterLogException(
                ErrorCode.TooManyRequests,
                $"All {_slots.Length} transactional producers were in use for {_options.WaitTimeout}. "
                + "End transactions sooner, or raise TransactionPoolOptions.ProducersMax.");
        }

        return _idle.TryPop(out var slot) ? slot : throw new InvalidOperationException("A free producer is missing.");
    }

    private async Task<ITransaction> LendAsync(ProducerSlot slot, CancellationToken cancellationToken)
    {
        try
        {
            var transaction = await slot.BeginAsync(cancellationToken).ConfigureAwait(false);
            return new PooledTransaction(
                transaction, slot.Id, _client.Access, _options.Timeout, () => Return(slot), _stopping.Token);
        }
        catch
        {
            Return(slot);
            throw;
        }
    }

    private void Return(ProducerSlot slot)
    {
        _idle.Push(slot);
        _free.Release();
    }
}
