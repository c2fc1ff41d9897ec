using System.Globalization;
using ClusterLog.Checking.Histories;
using ClusterLog.Client;

namespace ClusterLog.Chaos.Workloads;

/// <summary>What has become of the work once nothing more is produced: what workers have seen is held against it.</summary>
internal static class QueueEnd
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>Waits until the brokers call all records done. The history tells how far that came, in time or not.</summary>
    /// <exception cref="OperationCanceledException">That took too long.</exception>
    public static async Task WaitAsync(RunContext run, CancellationToken cancellationToken)
    {
        await using var client = run.NewClient("queue-end", TimeSpan.FromSeconds(5));
        var progress = new PartitionProgress(run.Settings.Partitions);
        var waiting = progress.WaitForEndAsync(run, "queue", cancellationToken);
        while (await Task.WhenAny(waiting, Task.Delay(Pause, run.Time, CancellationToken.None)) != waiting)
        {
            await LookAsync(run, client, progress);
        }

        foreach (var (partition, done) in progress.ToOffsets())
        {
            run.History.Write(RunFunctions.Done, RunContext.PartitionKey(partition), Outcome.Ok, done.Value);
        }

        await waiting;
    }

    /// <summary>Reads all dead letters. A record is done only after its letter is there, so none of those is missed.</summary>
    /// <exception cref="ClusterLogException">They could not be read.</exception>
    public static async Task ReadLettersAsync(RunContext run, CancellationToken cancellationToken)
    {
        await using var client = run.NewClient("letters", TimeSpan.FromSeconds(30));
        var letters = await client.Admin.ReadDeadLettersAsync(run.Subscription, cancellationToken).ToLookupAsync(
            static letter => Number(letter, "partition"),
            static letter => new QueuedRecord(Number(letter, "offset"), 0, Payload.Read(letter)),
            cancellationToken: cancellationToken);
        for (var partition = 0; partition < run.Settings.Partitions; partition++)
        {
            run.History.Write(RunFunctions.Letters, RunContext.PartitionKey(partition), Outcome.Ok, letters[partition]);
        }
    }

    private static async Task LookAsync(RunContext run, ClusterLogClient client, PartitionProgress progress)
    {
        try
        {
            foreach (var partition in (await client.Admin.DescribeSubscriptionAsync(run.Subscription)).Partitions)
            {
                progress.Reach(partition.Partition, partition.LowWatermark);
            }
        }
        catch (ClusterLogException)
        {
            // It is asked again. If nobody ever tells, the records count as stuck.
        }
    }

    private static long Number(ConsumedRecord letter, string header) =>
        long.Parse(letter.GetHeader($"clusterlog.failed.{header}")!, CultureInfo.InvariantCulture);
}
