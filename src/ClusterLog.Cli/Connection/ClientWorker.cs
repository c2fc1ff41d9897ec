using ClusterLog.Client;

namespace ClusterLog.Cli.Connection;

/// <summary>A worker for a subscription in a real cluster.</summary>
internal sealed class ClientWorker(Worker worker) : IWorker
{
    /// <inheritdoc/>
    public Task<IReadOnlyList<LeasedRecord>> ReceiveAsync(int recordsMax, TimeSpan wait, CancellationToken cancellationToken) =>
        worker.ReceiveAsync(recordsMax, wait, cancellationToken);

    /// <inheritdoc/>
    public async Task AckAsync(IReadOnlyList<LeasedRecord> records, CancellationToken cancellationToken)
    {
        try
        {
            await worker.AckAsync(records, cancellationToken);
        }
        catch (LeaseLostException error) when (error.IsOutcomeUnknown)
        {
            // An answer was lost, which is no reason to end. At worst they are printed once more.
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => worker.DisposeAsync();
}
