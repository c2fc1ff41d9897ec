using ClusterLog.Client.Queues;
using ClusterLog.Client.Requests;

namespace ClusterLog.Client;

/// <content>Requests and their replies.</content>
public sealed partial class ClusterLogClient
{
    /// <summary>
    /// Sends a request to a topic and returns the reply. The request may be processed more than once; the first reply
    /// is used.
    /// </summary>
    /// <param name="topic">A topic with a subscription whose workers call <see cref="RespondAsync"/>.</param>
    /// <param name="value">The request's value.</param>
    /// <param name="options">The timeout, reply topic and other request properties; null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the wait; the request may still be processed.</param>
    /// <exception cref="RequestFailedException">The responder failed and returned an error.</exception>
    /// <exception cref="ClusterLogException">
    /// <see cref="Protocol.ErrorCode.RequestTimedOut"/>: no reply arrived in time; the request may have been processed,
    /// or may be later. <see cref="Protocol.ErrorCode.UnknownTopic"/>: the topic, or the reply topic in the options,
    /// does not exist. <see cref="Protocol.ErrorCode.TooManyRequests"/>: this client already has 100,000 pending
    /// requests.
    /// </exception>
    public Task<ConsumedRecord> RequestAsync(
        string topic, ReadOnlyMemory<byte> value, RequestOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(topic);
        options ??= new RequestOptions();
        options.Validate();
        return _requester.SendAsync(topic, value, options, cancellationToken);
    }

    /// <summary>
    /// Sends a request with the given <see cref="RequestOptions.Timeout"/> and otherwise default options. See
    /// <see cref="RequestAsync(string, ReadOnlyMemory{byte}, RequestOptions, CancellationToken)"/>.
    /// </summary>
    public Task<ConsumedRecord> RequestAsync(
        string topic, ReadOnlyMemory<byte> value, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        RequestAsync(topic, value, new RequestOptions { Timeout = timeout }, cancellationToken);

    /// <summary>
    /// Processes a subscription's requests with a handler and sends each result to the requester, until cancelled.
    /// Otherwise behaves like <see cref="WorkAsync"/>. A request is acknowledged once its reply is on disk on a
    /// majority of replicas, or as durable as the reply topic's settings make it. A request may therefore be processed
    /// and answered more than once.
    /// </summary>
    /// <remarks>
    /// An expired request is acknowledged without calling the handler; if its handler is already running, the handler's
    /// token is cancelled. If the handler throws, the request is redelivered after a backoff. The requester receives
    /// the error's type and message if no retry is possible before the timeout, or if
    /// <see cref="WorkerOptions.ShouldRetry"/> returns false. A record that is not a request is processed as in
    /// <see cref="WorkAsync"/>, and the handler's result is discarded.
    /// </remarks>
    /// <param name="subscription">The subscription's name.</param>
    /// <param name="handler">
    /// Returns the reply's value. Its token is cancelled when it should abandon the request.
    /// </param>
    /// <param name="options">The concurrency and which errors to retry; default one handler at a time.</param>
    /// <param name="cancellationToken">Requests a graceful stop: the call completes without throwing.</param>
    /// <exception cref="ClusterLogException">
    /// The subscription does not exist, was deleted, or has a lease of 0 that the options do not override.
    /// </exception>
    /// <exception cref="ArgumentException">The lease in the options is 0.</exception>
    public async Task RespondAsync(
        string subscription,
        Func<LeasedRecord, CancellationToken, Task<ReadOnlyMemory<byte>>> handler,
        WorkerOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(handler);
        await RespondOrNullAsync(
            subscription,
            async (request, token) => new Reply(await handler(request, token).ConfigureAwait(false)),
            options,
            cancellationToken).ConfigureAwait(false);
    }

    /// <summary>As <see cref="RespondAsync"/>, for replies that may have headers, or no value.</summary>
    internal async Task RespondOrNullAsync(
        string subscription,
        Func<LeasedRecord, CancellationToken, Task<Reply>> handler,
        WorkerOptions? options,
        CancellationToken cancellationToken)
    {
        var worker = Worker.Open(_access, subscription, options, AheadPerWorker);
        await using var closing = worker.ConfigureAwait(false);
        var responder = new Responder(_access, _requester.GetProducer(), worker, handler);
        using var run = new WorkRun(_access, worker, responder.HandleAsync, responder.JudgeAsync);
        await run.RunAsync(cancellationToken).ConfigureAwait(false);
    }
}
