namespace ClusterLog.Chaos.Scenarios;

/// <summary>Scenarios with latency limits.</summary>
internal static class TimedScenarios
{
    // Covers warm-up, and the leader balancing that follows a restart.
    private const int SettleMs = 8_000;

    private static readonly (string Fault, int MedianMs, int MaxMs)[] FailoverLimits =
        [("kill", 2_000, 4_000), ("stop", 300, 1_000), ("pause", 1_000, 4_000), ("isolate", 1_000, 4_000)];

    public static async Task FailoverAsync(Stage stage)
    {
        foreach (var (fault, medianMs, maxMs) in FailoverLimits)
        {
            var waits = new List<double>();
            for (var round = 0; round < stage.Rounds; round++)
            {
                await stage.RunLoadAsync(SettleMs);
                var leader = (await stage.DescribeAsync()).Partitions.CountBy(static at => at.Leader?.Value ?? 1).MaxBy(static led => led.Value).Key;
                stage.Acks.Take();
                await stage.StrikeAsync(fault, maxMs + 500, leader);
                await stage.RecoverAsync();
                await stage.WaitForAckAsync();
                waits.Add(stage.Acks.Take().Values.Max(static acks => acks.MaxMs));
            }

            stage.Expect(
                Median(waits) <= medianMs && waits.Max() <= maxMs,
                $"{fault}: longest wait, median {Median(waits):F0} ms (limit {medianMs}), maximum {waits.Max():F0} ms (limit {maxMs})");
        }
    }

    public static async Task RestartAsync(Stage stage)
    {
        await stage.RunLoadAsync(SettleMs);
        var gaps = new List<double>();
        foreach (var broker in Enumerable.Range(0, stage.Rounds).SelectMany(_ => stage.Cluster.Founders))
        {
            stage.Acks.Take();
            await stage.StrikeAsync("stop", 0, broker);
            stage.Expect(stage.Cluster[broker].LastExitCode == 0, $"broker {broker} exited with {stage.Cluster[broker].LastExitCode}");
            await stage.RecoverAsync();
            await stage.RunLoadAsync(SettleMs);
            gaps.Add(stage.Acks.Take().Values.Max(static acks => acks.GapMs));
        }

        stage.Expect(Median(gaps) < 500, $"longest gap between acknowledgements: median {Median(gaps):F0} ms (limit 500)");
        await stage.WaitForAsync("balanced leaders", async () =>
        {
            var led = (await stage.Cluster.LookAsync(stage.Token)).Values.Select(static health => health?.Partitions?.Led ?? 0).ToArray();
            return led.Min() > 0 && led.Max() - led.Min() <= 1;
        });
    }

    public static async Task SlowBrokerAsync(Stage stage)
    {
        const int Victim = 2;
        await stage.RunLoadAsync(SettleMs);
        stage.Acks.Take();
        await stage.RunLoadAsync(9_000 * stage.Rounds);
        var (healthy, before) = (stage.Acks.Take(), await stage.DescribeAsync());
        for (var i = 0; i < 3 * stage.Rounds; i++)
        {
            await stage.StrikeAsync("pause", 700, Victim);
            await stage.RunLoadAsync(2_300);
        }

        var (paused, after) = (stage.Acks.Take(), await stage.DescribeAsync());
        var others = healthy.Keys.Except(
            before.Partitions.Concat(after.Partitions).Where(static at => at.Leader?.Value == Victim).Select(static at => at.Partition)).ToArray();
        var (was, now) = (Median(others.Select(number => healthy[number].P99Ms)), Median(others.Select(number => paused[number].P99Ms)));
        stage.Expect(now < 2 * was, $"p99 of the other brokers' partitions: {was:F1} ms healthy, {now:F1} ms with pauses (limit: twice)");
    }

    private static double Median(IEnumerable<double> values)
    {
        double[] sorted = [.. values.Order()];
        return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }
}
