using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services.Fetching;

/// <summary>
/// Lets a read see the acknowledged records behind short open transactions. All reads share one deadline per
/// transaction, so a long one delays only those of the first seconds.
/// </summary>
internal static class TransactionWait
{
    public const int WaitMsMax = 2_000;

    /// <summary>What a waiting request takes, about.</summary>
    private const int WaitBytes = 1024;

    /// <summary>Waits for the transactions that are open now. Returns at once unless this broker leads.</summary>
    /// <param name="lastOffset">The highest offset that the caller needs.</param>
    public static async Task RunAsync(ServiceRequest request, PartitionInfo address, long lastOffset = long.MaxValue)
    {
        var services = request.Services;
        var end = await AskAsync(services, address, (partition, nowMs) => Begin(partition, lastOffset, nowMs));
        if (end == 0)
        {
            return;
        }

        // The commit may come over the same connection, so its window must stay open.
        request.HoldRecords(WaitBytes);
        request.Shelve();
        var (waiter, since) = (new FetchWaiter(services.Time), services.Time.GetTimestamp());
        for (var leftMs = 1L; leftMs > 0 && !services.IsStopping;)
        {
            request.Caller.Closed.ThrowIfCancellationRequested();
            var (begun, woken) = (waiter.Begin(), new FetchWakeup());
            try
            {
                leftMs = await AskAsync(services, address, (partition, nowMs) => Watch(partition, end, begun, nowMs));
                if (leftMs > 0)
                {
                    waiter.Rest(woken, TimeSpan.FromMilliseconds(leftMs), request.Caller.Closed);
                    await woken.Task;
                }
            }
            finally
            {
                waiter.End();
            }
        }

        request.HasWaited(since);
    }

    /// <summary>Returns the stable offset to wait for, or 0.</summary>
    private static long Begin(Partition partition, long lastOffset, long nowMs)
    {
        var (stable, end) = (partition.StableOffset, partition.HighWatermark);

        // If all the rest belongs to open transactions, they hold back nothing that was acknowledged.
        if (partition.Transactions is not { Oldest: { } oldest } transactions
            || stable > lastOffset
            || transactions.PendingCount == end - stable)
        {
            return 0;
        }

        foreach (var open in transactions.Ledger.Open.Where(static one => one.Work.Ranges.Count > 0))
        {
            open.Work.AwaitedUntilMs ??= nowMs + WaitMsMax;
        }

        return oldest.AwaitedUntilMs > nowMs ? Math.Min(end - 1, lastOffset) + 1 : 0;
    }

    /// <summary>Returns how long to wait at most.</summary>
    private static long Watch(Partition partition, long end, FetchWait wait, long nowMs)
    {
        if (partition.StableOffset >= end || partition.Transactions?.Oldest?.AwaitedUntilMs is not { } untilMs)
        {
            return 0;
        }

        partition.Waits.Add(wait);
        return untilMs - nowMs;
    }

    private static Task<long> AskAsync(
        ClientServices services, PartitionInfo address, Func<Partition, long, long> read) =>
        services.Shards.AskAsync(address.Group, shard =>
            shard.Find(address.Group) is { IsReadyToServe: true, Machine: Partition partition }
                ? read(partition, services.Time.GetMilliseconds())
                : 0);
}
