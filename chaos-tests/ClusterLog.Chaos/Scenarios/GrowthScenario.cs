using ClusterLog.Protocol;

namespace ClusterLog.Chaos.Scenarios;

/// <summary>One broker becomes three, then five; then the first two leave.</summary>
internal static class GrowthScenario
{
    public static async Task RunAsync(Stage stage)
    {
        var (admin, token) = (stage.Cluster.Admin, stage.Token);
        await JoinAsync(stage, 2, 3);
        await admin.ResizeTopicAsync(stage.Topic, replicas: 3, cancellationToken: token);
        await SettleAsync(stage, "three replicas", async () => (await stage.DescribeAsync()).Partitions.All(static at => at.Replicas.Count == 3));
        await JoinAsync(stage, 4, 5);
        await SettleAsync(stage, "balanced replicas", async () => (await admin.RebalanceAsync(execute: true, token)).Count == 0);
        foreach (var broker in (BrokerId[])[new(1), new(2)])
        {
            await stage.MarkAsync("remove", [broker.Value], async () =>
            {
                await admin.DrainBrokerAsync(broker, token);
                await SettleAsync(stage, "an empty broker", async () => !(await stage.DescribeAsync()).Partitions.Any(at => at.Replicas.Contains(broker)));
                await admin.RemoveBrokerAsync(broker, token);
                await stage.Cluster.ForgetAsync(broker.Value);
            });
        }
    }

    private static Task JoinAsync(Stage stage, int first, int second) => stage.MarkAsync("join", [first, second], async () =>
    {
        await stage.Cluster.JoinAsync(first);
        await stage.Cluster.JoinAsync(second);
        await stage.RecoverAsync();
    });

    private static async Task SettleAsync(Stage stage, string what, Func<Task<bool>> condition)
    {
        await stage.WaitForAsync(what, async () => await condition() && (await stage.Cluster.Admin.ListMovesAsync(stage.Token)).Count == 0);
        await stage.RunLoadAsync(1_500 * stage.Rounds);
    }
}
