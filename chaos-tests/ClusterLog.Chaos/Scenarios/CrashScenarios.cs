using ClusterLog.Protocol;

namespace ClusterLog.Chaos.Scenarios;

/// <summary>Crashes that follow each other before the cluster has recovered.</summary>
internal static class CrashScenarios
{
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
