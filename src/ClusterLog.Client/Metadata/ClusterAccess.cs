using System.Security.Cryptography;
using ClusterLog.Client.Connections;
using ClusterLog.Client.Foundation;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Client.Metadata;

/// <summary>What producers, consumers and admin calls of one client share: connections, metadata, pauses. Thread safe.</summary>
internal sealed class ClusterAccess : IAsyncDisposable
{
    /// <summary>The key under which a cancelled attempt carries the last error message that a broker sent.</summary>
    private const string LastAnswerKey = "ClusterLog.LastAnswer";

    private readonly CancellationTokenSource _stopping = new();
    private readonly List<Task> _closing = [];

    public ClusterAccess(ClusterLogClientOptions options)
    {
        Options = options;
        Logger = options.LoggerFactory?.CreateLogger("ClusterLog.Client") ?? NullLogger.Instance;
        options.Layer = options.Tls.ToFiles() is { } files ? new ClientTls(files, Logger).ConnectAsync : null;
        var seed = options.RandomSeed ?? RandomNumberGenerator.GetInt32(int.MaxValue);
        Backoff = new Backoff(options.RetryBackoffMin, options.RetryBackoffMax, seed, options.TimeProvider);
        Connections = new ConnectionPool(options, Logger);
        Metadata = new MetadataCache(options, Connections, Backoff, Logger);
        Outages = new OutageWarnings(options, Logger);
        Stopping = _stopping.Token;
    }

    public ClusterLogClientOptions Options { get; }

    public ILogger Logger { get; }

    public TimeProvider Time => Options.TimeProvider;

    public Backoff Backoff { get; }

    public ConnectionPool Connections { get; }

    public MetadataCache Metadata { get; }

    public OutageWarnings Outages { get; }

    /// <summary>Cancelled when the client is disposed.</summary>
    public CancellationToken Stopping { get; }

    /// <summary>What brokers are told to be the limit of a request, so that their answer comes within ours.</summary>
    public int BrokerTimeoutMs => (int)Math.Clamp(Options.RequestTimeout.TotalMilliseconds * 0.75, 1, int.MaxValue);

    public void ThrowIfDisposed()
    {
        if (Stopping.IsCancellationRequested)
        {
            ThrowDisposed();
        }

        static void ThrowDisposed() => throw new ObjectDisposedException(ObjectNames.ClientFullName);
    }

    /// <summary>Asks one broker once.</summary>
    public async Task<TResponse> CallAsync<TRequest, TResponse>(
        BrokerAddress broker, TRequest request, CancellationToken cancellationToken, Lane lane = Lane.Main)
        where TRequest : IRequest<TRequest, TResponse>
        where TResponse : IWireFields<TResponse>
    {
        var connection = await Connections.GetAsync(broker, lane).WaitAsync(cancellationToken).ConfigureAwait(false);
        return await connection.SendAsync<TRequest, TResponse>(request, Options.RequestTimeout, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Asks one broker after another until one does not fail with a transient error; each once.</summary>
    /// <remarks>On success the cache is current for <paramref name="changedTopic"/>, even if the watch or other brokers lag.</remarks>
    public async Task<TResponse> CallAnyOnceAsync<TRequest, TResponse>(
        TRequest request, CancellationToken cancellationToken, Lane lane = Lane.Main, string? changedTopic = null)
        where TRequest : IRequest<TRequest, TResponse>
        where TResponse : IWireFields<TResponse>
    {
        ClusterLogException? last = null;
        string? answer = null;
        foreach (var broker in Metadata.GetCandidates())
        {
            try
            {
                var response = await CallAsync<TRequest, TResponse>(broker, request, cancellationToken, lane).ConfigureAwait(false);
                if (changedTopic is not null)
                {
                    await RefreshFromAsync(broker, changedTopic, cancellationToken).ConfigureAwait(false);
                }

                return response;
            }
            catch (ClusterLogException error) when (error.IsTransient && !error.IsOutcomeUnknown)
            {
                last = error;
                answer = error.IsUnanswered ? answer : error.Message;
            }
            catch (OperationCanceledException cancelled) when (answer is not null)
            {
                cancelled.Data[LastAnswerKey] = answer;
                throw;
            }
        }

        throw last!.WithAnswer(answer);
    }

    /// <summary>
    /// Tries until it succeeds, fails for good, or the request timeout has passed; then it fails with the last error. That tells of an
    /// unknown outcome if any attempt had one: what it asked for may have been done, whatever became of the others.
    /// </summary>
    public async Task<T> RetryAsync<T>(Func<CancellationToken, Task<T>> attempt, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(Options.RequestTimeout, Time);
        using var any = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken, Stopping);
        ClusterLogException? last = null;
        string? answer = null;
        var start = Time.GetTimestamp();
        for (var failures = 1; ; failures++)
        {
            var isInFlight = true;
            try
            {
                try
                {
                    return await attempt(any.Token).ConfigureAwait(false);
                }
                catch (ClusterLogException error) when (
                    error.IsTransient && Time.GetElapsedTime(start) < Connections.Patience)
                {
                    last = error.After(last);
                    answer = error.IsUnanswered ? answer : error.Message;
                }
                catch (ClusterLogException error) when (last is { IsOutcomeUnknown: true })
                {
                    throw error.After(last);
                }

                isInFlight = false;
                await Backoff.DelayAsync(failures, last.RetryAfter, any.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException cancelled) when (!cancellationToken.IsCancellationRequested)
            {
                ThrowIfDisposed();
                answer = cancelled.Data[LastAnswerKey] as string ?? answer;
                var limit = HumanFormat.ExactDuration(Options.RequestTimeout);
                var what = answer is null ? "No broker answered" : "The request did not succeed";
                var unanswered = new ClusterLogException(ErrorCode.RequestTimedOut, $"{what} within {limit}.")
                {
                    IsUnanswered = true,
                };

                // An earlier refusal says nothing about the attempt that was cut short, which may still take effect.
                var failure = last?.After(isInFlight ? unanswered : null)
                    ?? cancelled.InnerException as ClusterLogException
                    ?? unanswered;
                throw failure.WithAnswer(answer);
            }
        }
    }

    /// <summary>Keeps a task that outlives its caller. It must end when <see cref="Stopping"/> is cancelled.</summary>
    public void AwaitOnDispose(Task task)
    {
        lock (_closing)
        {
            _closing.Add(task);
            _closing.RemoveAll(static kept => kept.IsCompletedSuccessfully);
        }
    }

    /// <summary>Ends everything that goes on.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await Metadata.DisposeAsync().ConfigureAwait(false);
        await Connections.DisposeAsync().ConfigureAwait(false);
        Task closed;
        lock (_closing)
        {
            closed = Task.WhenAll(_closing);
        }

        await closed.ConfigureAwait(false);
    }

    private async Task RefreshFromAsync(BrokerAddress broker, string topic, CancellationToken cancellationToken)
    {
        try
        {
            Metadata.WatchChanged(topic);
            var connection = await Connections.GetAsync(broker).WaitAsync(cancellationToken).ConfigureAwait(false);
            await Metadata.AskAsync(connection, Metadata.Topics, wait: TimeSpan.Zero, cancellationToken).ConfigureAwait(false);
        }
        catch (ClusterLogException)
        {
            // The change has been made, and must not be retried or reported as failed.
        }
    }
}
