using System.Threading.Channels;
using ClusterLog.Client.Connections;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Channels;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Channels;

/// <summary>Keeps a subscriber registered with one broker, and polls that broker for its messages.</summary>
/// <param name="gate">Guards <paramref name="keys"/>, and orders the updates on the connection.</param>
internal sealed class SubscriberLink(
    ClusterAccess access,
    BrokerAddress broker,
    Lock gate,
    HashSet<ChannelKey> keys,
    ChannelWriter<IReadOnlyList<ChannelDelivery>> inbox)
{
    private static readonly TimeSpan PollWait = TimeSpan.FromSeconds(10);

    /// <summary>While the reader takes nothing, the link asks this often whether the broker has dropped it.</summary>
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(1);

    private static long _lastId;

    private readonly long _id = Interlocked.Increment(ref _lastId);
    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile TaskCompletionSource<ClusterLogException?> _attempt = NewAttempt();
    private volatile BrokerConnection? _connection;

    // Set if the broker's subscriptions may differ from ours, so that all must be registered again.
    private volatile ClusterLogException? _lostUpdate;

    /// <summary>Called for each response.</summary>
    public required Action OnAnswer { get; init; }

    /// <summary>Called with an error that a new connection would not fix.</summary>
    public required Action<Exception> OnFailure { get; init; }

    /// <summary>The result of the latest attempt to register: its error, or null.</summary>
    public Task<ClusterLogException?> Attempt => _attempt.Task;

    public void Stop() => _stopped.TrySetResult();

    public async Task RunAsync()
    {
        using var stopping = new CancellationTokenSource();
        var processing = ProcessAsync(stopping.Token);
        await Task.WhenAny(processing, _stopped.Task).ConfigureAwait(false);
        await stopping.CancelAsync().ConfigureAwait(false);
        await processing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (processing.Exception?.InnerException is { } error && !_stopped.Task.IsCompleted)
        {
            OnFailure(error);
        }

        _attempt.TrySetResult(NotConnected());
        Task closed;
        lock (gate)
        {
            closed = UpdateAsync(SubscriberAction.Close, []);
            _connection = null;
        }

        await closed.WaitAsync(ProbeInterval, access.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Enqueues the requests before it returns. The caller holds the lock.</summary>
    /// <returns>The error, or null.</returns>
    public async Task<ClusterLogException?> UpdateAsync(SubscriberAction action, IEnumerable<ChannelKey> changed)
    {
        if (_connection is not { } connection)
        {
            return NotConnected();
        }

        try
        {
            var requests = changed.Chunk(ChannelLimits.ItemsMax).DefaultIfEmpty([]).Select(chunk =>
                connection.SendAsync<UpdateSubscriberRequest, UpdateSubscriberResponse>(
                    new(_id, action, chunk), access.Options.RequestTimeout, CancellationToken.None));
            await Task.WhenAll(requests).ConfigureAwait(false);
            OnAnswer();
            return null;
        }
        catch (ClusterLogException error)
        {
            _lostUpdate = error.IsTransient && connection == _connection ? error : _lostUpdate;
            return error;
        }
    }

    private static TaskCompletionSource<ClusterLogException?> NewAttempt() =>
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private ClusterLogException NotConnected() =>
        new(ErrorCode.LeaderNotAvailable, $"The subscriber is not connected to broker {broker}.");

    private async Task ProcessAsync(CancellationToken cancellationToken)
    {
        for (var failures = 1; ; failures++)
        {
            try
            {
                var connection = await RegisterAsync(cancellationToken).ConfigureAwait(false);
                failures = 1;
                while (_lostUpdate is null)
                {
                    await PollAsync(connection, cancellationToken).ConfigureAwait(false);
                }
            }
            catch (ClusterLogException error) when (error.IsTransient)
            {
                lock (gate)
                {
                    _connection = null;
                    _attempt = _attempt.Task.IsCompleted ? NewAttempt() : _attempt;
                    _attempt.SetResult(error);
                }

                await access.Backoff.DelayAsync(failures, error.RetryAfter, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private async Task<BrokerConnection> RegisterAsync(CancellationToken cancellationToken)
    {
        var connection = await access.Connections.GetAsync(broker, Lane.Channels).WaitAsync(cancellationToken)
            .ConfigureAwait(false);
        Task<ClusterLogException?[]> registered;
        lock (gate)
        {
            (_connection, _lostUpdate) = (connection, null);
            _attempt = _attempt.Task.IsCompleted ? NewAttempt() : _attempt;
            registered = Task.WhenAll(
                UpdateAsync(SubscriberAction.Open, []), UpdateAsync(SubscriberAction.Subscribe, keys));
        }

        var errors = await registered.WaitAsync(cancellationToken).ConfigureAwait(false);
        if ((errors[0] ?? errors[1]) is { } error)
        {
            throw error;
        }

        _attempt.SetResult(null);
        return connection;
    }

    private async Task PollAsync(BrokerConnection connection, CancellationToken cancellationToken)
    {
        try
        {
            var request = new PollSubscriberRequest(_id, (int)PollWait.TotalMilliseconds);
            var response = await connection.SendAsync<PollSubscriberRequest, PollSubscriberResponse>(
                request, PollWait + access.Options.RequestTimeout, cancellationToken).ConfigureAwait(false);
            while (response.Messages.Count > 0 && !inbox.TryWrite(response.Messages))
            {
                await WaitForReaderAsync(cancellationToken).ConfigureAwait(false);
            }
        }
        catch (ClusterLogException error) when (
            error.Code is ErrorCode.QuotaExceeded or ErrorCode.TooManyRequests && !connection.IsClosed)
        {
            // The backlog is still there.
            await access.Backoff.DelayAsync(1, error.RetryAfter, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task WaitForReaderAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(ProbeInterval, access.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            ObjectDisposedException.ThrowIf(!await inbox.WaitToWriteAsync(either.Token).ConfigureAwait(false), this);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // An update without keys changes nothing, so its order does not matter.
            var probe = UpdateAsync(SubscriberAction.Unsubscribe, []);
            if (await probe.WaitAsync(cancellationToken).ConfigureAwait(false) is { } error)
            {
                throw error;
            }
        }
    }
}
