using ClusterLog.Chaos.Brokers;

namespace ClusterLog.Chaos.Nemeses;

/// <summary>Disk faults during which an operator's next step must work.</summary>
internal static class CheckedFaults
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan FullReportedMax = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RefillMax = TimeSpan.FromMinutes(3);

    /// <summary>All disks fill up. Every broker must say so, and deleting a topic must work.</summary>
    public static async Task FillAllAsync(Strike strike)
    {
        var topic = await ProbeTopic.CreateAsync(strike);
        var brokers = strike.Cluster.Founders;
        var faults = brokers.Select(broker => strike.Cluster[broker].Disk.Impose("full")).ToList();
        try
        {
            strike.Began("all brokers");
            foreach (var broker in brokers)
            {
                await WaitAsync(strike, broker, ReportsFullDisk, FullReportedMax, "does not report its full disk");
            }

            await topic.DeleteAsync("while all disks were full");
            await strike.LastAsync();
        }
        finally
        {
            faults.ForEach(static fault => fault.Dispose());
        }
    }

    /// <summary>A broker gets a new disk, and the next stops as soon as it is ready. Writes must go on.</summary>
    public static async Task ReplaceAndStopNextAsync(Strike strike)
    {
        var topic = await ProbeTopic.CreateAsync(strike);
        var before = await topic.DescribeAsync();
        var (replaced, next) = (strike.Broker, (strike.Broker % strike.Cluster.Founders.Count) + 1);
        await using (await strike.Cluster[replaced].TakeDownAsync(inOrder: false))
        {
            Directory.Delete(strike.Cluster[replaced].Place.Data, recursive: true);
            strike.Began($"broker {replaced}, then broker {next} stops");
        }

        await WaitAsync(strike, replaced, static health => health.IsReady, RefillMax, "is not ready on its new disk");

        // A fast refill could hide an early "ready" from the write below, so look at the logs too.
        foreach (var (id, group) in await topic.DescribeAsync())
        {
            var needed = before[id].Replicas.Max(static replica => replica.Commit);
            var held = group.Replicas.FirstOrDefault(replica => replica.BrokerId.Value == replaced)?.LastIndex ?? 0;
            if (held < needed)
            {
                throw new FaultCheckException(
                    $"broker {replaced} was ready with {held} of {needed} entries of {group.Topic}/{group.Partition}");
            }
        }

        await using var stopped = await strike.Cluster[next].TakeDownAsync(inOrder: true);
        var situation = $"with broker {replaced} ready on its new disk and broker {next} stopped";
        await topic.WriteAsync(situation);
        await topic.DeleteAsync(situation);
        await strike.LastAsync();
    }

    private static bool ReportsFullDisk(BrokerHealth health) =>
        health.Reasons.Any(static reason => reason.Contains("is full", StringComparison.Ordinal));

    private static async Task WaitAsync(
        Strike strike, int broker, Func<BrokerHealth, bool> condition, TimeSpan timeout, string failure)
    {
        var deadline = strike.Elapsed + timeout;
        while ((await strike.Cluster.LookAsync(strike.Cancelled))[broker] is var health
            && (health is null || !condition(health)))
        {
            if (strike.Elapsed > deadline)
            {
                var reasons = health is null ? "no answer" : string.Join("; ", health.Reasons);
                throw new FaultCheckException($"broker {broker} {failure} after {timeout.TotalSeconds} s: {reasons}");
            }

            await strike.WaitAsync(PollInterval);
        }
    }
}
