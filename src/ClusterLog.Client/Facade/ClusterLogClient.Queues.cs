using ClusterLog.Client.Queues;

namespace ClusterLog.Client;

/// <content>Processing the records of subscriptions.</content>
public sealed partial class ClusterLogClient
{
    // So many records wait for each handler at least, so that it has the next one when it ends.
    private const int AheadPerWorker = 2;

    /// <summary>
    /// Processes a subscription's records with a handler until cancelled; each record goes to one of the subscription's
    /// workers. A record is acknowledged when the handler returns. If the handler throws, the record is redelivered
    /// after a backoff, or dead-lettered once its retries are exhausted. On cancellation, stops receiving, finishes the
    /// records in progress and completes.
    /// </summary>
    /// <remarks>
    /// A record may be handled more than once if a worker or connection fails. The client extends a record's lease
    /// while its handler runs. If it cannot, it cancels the handler's token, because another worker may receive the
    /// record.
    /// </remarks>
    /// <param name="subscription">The subscription's name.</param>
    /// <param name="handler">Processes a record. Its token is cancelled when it should abandon the record.</param>
    /// <param name="options">The concurrency and which errors to retry; default one handler at a time.</param>
    /// <param name="cancellationToken">Requests a graceful stop: the call completes without throwing.</param>
    /// <exception cref="ClusterLogException">
    /// The subscription does not exist, was deleted, or has a lease of 0 that the options do not override.
    /// </exception>
    /// <exception cref="ArgumentException">The lease in the options is 0.</exception>
    public async Task WorkAsync(
        string subscription,
        Func<LeasedRecord, CancellationToken, Task> handler,
        WorkerOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(handler);
        var worker = Worker.Open(_access, subscription, options, AheadPerWorker);
        await using var closing = worker.ConfigureAwait(false);
        using var run = new WorkRun(_access, worker, handler);
        await run.RunAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Creates a worker for receiving and settling records manually, in batches or at the application's own pace. It
    /// connects on first use. Dispose it before the client.
    /// </summary>
    /// <param name="subscription">The subscription's name.</param>
    /// <param name="options">The worker's options; those for handlers are ignored.</param>
    public Worker OpenWorker(string subscription, WorkerOptions? options = null) =>
        Worker.Open(_access, subscription, options, aheadPerWorker: 0);

    /// <summary>
    /// Gets a consumer whose records stay pending under its name until they are acknowledged or claimed, as in a Redis
    /// consumer group. It is cheap, connects on first use, and needs no disposal.
    /// </summary>
    /// <param name="subscription">The subscription's name.</param>
    /// <param name="name">The consumer's name, of 1 to 256 bytes. Use the same name after a restart.</param>
    public NamedConsumer GetNamedConsumer(string subscription, string name) => new(_access, subscription, name);
}
