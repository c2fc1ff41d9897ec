using ClusterLog.Client.Queues;

namespace ClusterLog.Client;

/// <content>Work on the records of subscriptions.</content>
public sealed partial class ClusterLogClient
{
    // So many records wait for each handler at least, so that it has the next one when it ends.
    private const int AheadPerWorker = 2;

    /// <summary>
    /// Gives records of a subscription to a handler, each to one of all that work for it, until cancelled: then it takes no more, finishes what
    /// has begun, and completes. When the handler returns, the record is done. When it throws, the record comes again after a pause, or goes
    /// to the dead letters once it has failed too often.
    /// </summary>
    /// <remarks>
    /// A record may be handled more than once, where a worker or a connection fails at the wrong time. While a handler runs the client extends
    /// the record's lease; if it cannot, the handler's token is cancelled, since another worker may get the record.
    /// </remarks>
    /// <param name="subscription">The subscription's name.</param>
    /// <param name="handler">Handles a record; its token is cancelled when there is no use in going on.</param>
    /// <param name="options">How many handlers at a time, and which errors are final; default one handler.</param>
    /// <param name="cancellationToken">Ends the call in order: it completes, and does not throw.</param>
    /// <exception cref="ClusterLogException">There is no such subscription, it was deleted, or its lease is 0 and the options name none.</exception>
    /// <exception cref="ArgumentException">The lease of the options is 0.</exception>
    public async Task WorkAsync(
        string subscription,
        Func<LeasedRecord, CancellationToken, Task> handler,
        WorkerOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(handler);
        var worker = Open(subscription, options, AheadPerWorker);
        await using var closing = worker.ConfigureAwait(false);
        using var run = new WorkRun(_access, worker, handler);
        await run.RunAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Makes a worker that receives and settles records by hand: in batches, or at a pace of the application's own. It connects when it is first
    /// used; the caller disposes it before the client.
    /// </summary>
    /// <param name="subscription">The subscription's name.</param>
    /// <param name="options">The settings; those about handlers have no meaning here.</param>
    public Worker OpenWorker(string subscription, WorkerOptions? options = null) => Open(subscription, options, aheadPerWorker: 0);

    private Worker Open(string subscription, WorkerOptions? options, int aheadPerWorker)
    {
        ArgumentException.ThrowIfNullOrEmpty(subscription);
        options = (options ?? new WorkerOptions()) with { IsForHandlers = aheadPerWorker > 0 };
        options.Validate();
        ObjectDisposedException.ThrowIf(_access.Stopping.IsCancellationRequested, this);
        return new Worker(_access, subscription, options, Math.Max(options.Prefetch, options.Workers * aheadPerWorker));
    }
}
