using ClusterLog.Cli.Connection;
using ClusterLog.Client;

namespace ClusterLog.Cli.Tests.Support;

/// <summary>Gives each record of a subscription's topic once, and keeps in the cluster which of them are done.</summary>
internal sealed class MemoryWorker(MemoryCluster cluster, string topic) : IWorker
{
    public Task<IReadOnlyList<LeasedRecord>> ReceiveAsync(int recordsMax, TimeSpan wait, CancellationToken cancellationToken)
    {
        LeasedRecord[] records =
        [
            .. cluster.Topic(topic).SelectMany(static list => list).Where(record => !cluster.Acked.Contains(record)).Take(recordsMax)
                .Select(static record => new LeasedRecord(record, 1, 1, 0)),
        ];
        return records.Length > 0 || wait == TimeSpan.Zero
            ? Task.FromResult<IReadOnlyList<LeasedRecord>>(records)
            : WaitInVainAsync(cancellationToken);
    }

    public Task AckAsync(IReadOnlyList<LeasedRecord> records, CancellationToken cancellationToken)
    {
        cluster.Acked.AddRange(records.Select(static record => record.Record));
        return Task.CompletedTask;
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private static async Task<IReadOnlyList<LeasedRecord>> WaitInVainAsync(CancellationToken cancellationToken)
    {
        await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken);
        return [];
    }
}
