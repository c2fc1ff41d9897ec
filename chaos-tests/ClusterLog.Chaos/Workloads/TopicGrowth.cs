using ClusterLog.Checking.Histories;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Chaos.Workloads;

/// <summary>Adds partitions, one at a time, to the topics that the other workloads use. Their checks cover the new partitions.</summary>
internal static class TopicGrowth
{
    private const int Steps = 8;

    // Step n waits n intervals, so a one-minute run grows twice and a ten-minute run grows until near its end.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    public static int InitialPartitions(LoadSettings settings) => Math.Max(1, settings.Partitions - Steps);

    public static async Task RunAsync(RunContext run, CancellationToken finishing, CancellationToken cancellationToken)
    {
        await using var client = run.NewClient("growth", TimeSpan.FromSeconds(10));
        var initial = InitialPartitions(run.Settings);
        for (var count = initial + 1; count <= run.Settings.Partitions; count++)
        {
            await Task.Delay(Interval * (count - initial), run.Time, finishing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var invoked = run.History.Now();
            await ResizeAsync(run, client, run.RecordsTopic, count, cancellationToken);
            run.History.Write(RunFunctions.Grow, null, Outcome.Ok, count, invoked);
            try
            {
                await client.Admin.ResizeTopicAsync(run.RegistersTopic, count, cancellationToken: cancellationToken);
            }
            catch (ClusterLogException)
            {
                // A compacted topic may refuse to grow. Whether it grows or not, reads must stay linearizable.
            }
        }
    }

    /// <summary>Adds partitions, and waits out faults that leave too few brokers to place them.</summary>
    public static Task ResizeAsync(
        RunContext run, ClusterLogClient client, string topic, int partitions, CancellationToken cancellationToken) => run.RetryAsync(
            () => client.Admin.ResizeTopicAsync(topic, partitions, cancellationToken: cancellationToken),
            cancellationToken,
            ErrorCode.InvalidReplicaCount);
}
