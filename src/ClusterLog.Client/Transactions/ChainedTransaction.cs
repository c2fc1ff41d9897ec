using ClusterLog.Client.Producing;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Transactions;

/// <summary>
/// A transaction that a commit has opened in advance. The application's next transaction claims it, or it is ended
/// unused. Never both, because that end would commit a part of the work. Thread safe.
/// </summary>
internal sealed class ChainedTransaction : IDisposable
{
    private readonly Lock _gate = new();
    private readonly CoordinatorClient _coordinator;
    private readonly ITimer _timer;
    private Task<EndTransactionResponse>? _ending;
    private bool _isClaimed;

    /// <param name="keepFor">After this time it is ended, unless it is claimed.</param>
    public ChainedTransaction(
        CoordinatorClient coordinator, TransactionStart start, TimeProvider time, TimeSpan keepFor)
    {
        _coordinator = coordinator;
        Start = start;
        _timer = time.CreateTimer(_ => Expire(), state: null, keepFor, Timeout.InfiniteTimeSpan);
    }

    public TransactionStart Start { get; }

    public bool TryClaim()
    {
        lock (_gate)
        {
            _isClaimed = _ending is null && Start.Open is not null;
            return _isClaimed;
        }
    }

    /// <summary>Requires that it is not claimed. Shares an attempt that is under way or has succeeded.</summary>
    public Task<EndTransactionResponse> EndAsync()
    {
        lock (_gate)
        {
            if (_ending is null or { IsCompleted: true, IsCompletedSuccessfully: false })
            {
                // It is empty. A commit keeps operators from seeing an abort after work that succeeded.
                var (id, epoch) = Start.Identity;
                _ending = _coordinator.CallAsync<EndTransactionRequest, EndTransactionResponse>(
                    new(_coordinator.Id, id, epoch, Commit: true), CancellationToken.None);

                // The next transaction repeats a failed attempt. If there is none, the timeout ends this one.
                var ending = _ending;
                ending.ConfigureAwait(false).GetAwaiter().OnCompleted(() => _ = ending.Exception);
            }

            return _ending;
        }
    }

    public void Dispose() => _timer.Dispose();

    private void Expire()
    {
        lock (_gate)
        {
            if (!_isClaimed && _ending is null)
            {
                _ = EndAsync();
            }
        }
    }
}
