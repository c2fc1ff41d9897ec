using ClusterLog.Protocol;

namespace ClusterLog.Chaos.Scenarios;

/// <summary>Crashes that follow each other before the cluster has recovered.</summary>
internal static class CrashScenarios
{
    private static readonly string[] Faults = ["kill", "kill", "pause", "stop"];

    public static async Task RandomFaultsAsync(Stage stage)
    {
        var brokers = stage.Cluster.Founders.ToArray();
        for (var i = 0; i < 4 * stage.Rounds; i++)
        {
            await stage.RunLoadAsync(stage.Random.Next(4_000));
            stage.Random.Shuffle(brokers);
            var fault = Faults[stage.Random.Next(Faults.Length)];
            var count = fault == "stop" ? 1 : Math.Max(1, stage.Random.Next(-1, 4));
            await stage.StrikeAsync(fault, stage.Random.Next(6_000), brokers[..count]);
        }
    }

    public static async Task PowerLossAsync(Stage stage, bool alters)
    {
        for (var round = 0; round < stage.Rounds; round++)
        {
            await stage.RunLoadAsync(stage.Random.Next(200, 3_000));
            if (alters)
            {
                await SetDurabilityAsync(stage, "memory");
                await stage.WaitForAckAsync();
                await stage.RunLoadAsync(stage.Random.Next(300));
                await SetDurabilityAsync(stage, "disk");
            }

            await stage.StrikeAsync("kill", 100, [.. stage.Cluster.Founders]);
            await stage.WaitForAckAsync();
        }
    }

    private static async Task SetDurabilityAsync(Stage stage, string value) => await stage.Cluster.Admin.AlterTopicAsync(
        stage.Topic, new Dictionary<string, string> { [TopicSetting.Durability] = value }, stage.Token);
}
