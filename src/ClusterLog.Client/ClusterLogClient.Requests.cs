using ClusterLog.Client.Queues;
using ClusterLog.Client.Requests;

namespace ClusterLog.Client;

/// <content>Requests and their replies.</content>
public sealed partial class ClusterLogClient
{
    /// <summary>
    /// Sends a request to whoever responds to the records of a topic, and completes with the reply. The request may be worked on more than
    /// once; the first reply counts.
    /// </summary>
    /// <param name="topic">The topic, to which a subscription belongs whose workers call <see cref="RespondAsync"/>.</param>
    /// <param name="value">The request's value.</param>
    /// <param name="options">How long to wait, where replies come, and what else the request has; null for the defaults.</param>
    /// <param name="cancellationToken">Ends the waiting; the request may be worked on all the same.</param>
    /// <exception cref="RequestFailedException">The responder has failed, and says why.</exception>
    /// <exception cref="ClusterLogException">
    /// <see cref="Protocol.ErrorCode.RequestTimedOut"/>: no reply came in time; the request may have been worked on, and may still be.
    /// <see cref="Protocol.ErrorCode.UnknownTopic"/>: the topic does not exist, or one that the options name for replies.
    /// <see cref="Protocol.ErrorCode.TooManyRequests"/>: 100,000 requests of this client wait for replies.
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
    /// As <see cref="RequestAsync(string, ReadOnlyMemory{byte}, RequestOptions, CancellationToken)"/>, with nothing but a
    /// <see cref="RequestOptions.Timeout"/>.
    /// </summary>
    public Task<ConsumedRecord> RequestAsync(
        string topic, ReadOnlyMemory<byte> value, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        RequestAsync(topic, value, new RequestOptions { Timeout = timeout }, cancellationToken);

    /// <summary>
    /// Gives requests of a subscription to a handler, and sends what it returns to who waits for it, until cancelled: as
    /// <see cref="WorkAsync"/> in everything else. A request is done once its reply is on the disks of a majority, or as safe as the topic of
    /// replies has it; so it may be worked on, and answered, more than once.
    /// </summary>
    /// <remarks>
    /// Nobody works on a request that is not waited for any more: it is done without the handler, and the token of a handler that runs is
    /// cancelled. Where the handler throws, the request comes again after a pause. The sender gets the error's type and message when there
    /// is no other attempt in time, or <see cref="WorkerOptions.ShouldRetry"/> says that it would not help. A record that is no request is
    /// handled as by <see cref="WorkAsync"/>, and what the handler returns is dropped.
    /// </remarks>
    /// <param name="subscription">The subscription's name.</param>
    /// <param name="handler">Returns the reply's value; its token is cancelled when there is no use in going on.</param>
    /// <param name="options">How many handlers at a time, and which errors are final; default one handler.</param>
    /// <param name="cancellationToken">Ends the call in order: it completes, and does not throw.</param>
    /// <exception cref="ClusterLogException">There is no such subscription, it was deleted, or its lease is 0 and the options name none.</exception>
    /// <exception cref="ArgumentException">The lease of the options is 0.</exception>
    public async Task RespondAsync(
        string subscription,
        Func<LeasedRecord, CancellationToken, Task<ReadOnlyMemory<byte>>> handler,
        WorkerOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(handler);
        var worker = Open(subscription, options, AheadPerWorker);
        await using var closing = worker.ConfigureAwait(false);
        var responder = new Responder(_access, _requester.GetProducer(), worker, handler);
        using var run = new WorkRun(_access, worker, responder.HandleAsync, responder.JudgeAsync);
        await run.RunAsync(cancellationToken).ConfigureAwait(false);
    }
}
