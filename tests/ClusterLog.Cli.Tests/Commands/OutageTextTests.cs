using ClusterLog.Cli.Tests.Support;
using ClusterLog.Client.Testing;

namespace ClusterLog.Cli.Tests.Commands;

/// <summary>What commands say about real brokers that are drained or down.</summary>
public sealed class OutageTextTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact(Timeout = 120_000)]
    public async Task Drain_TooFewBrokers_IsExplained()
    {
        await using var cluster = await TestCluster.StartAsync(new() { Brokers = 3, Topics = ["t"] }, Cancel);

        // The warning needs the partition to have a leader, and the answering broker to know of the drain.
        const string Blocked = "needs 3 active brokers, and the cluster has 2. Add a broker, or run";
        await UntilAsync(cluster, "broker drain 3", 0, (_, error) => error.Contains(Blocked, StringComparison.Ordinal));
        await UntilAsync(cluster, "rebalance", 0, (output, error) =>
            output == "No moves are planned.\n" && error.Contains(Blocked, StringComparison.Ordinal));
    }

    [Fact(Timeout = 120_000)]
    public async Task Commands_BadFilesAndADeletedDeadLetterTopic_NameTheCause()
    {
        await using var cluster = await TestCluster.StartAsync(new() { Topics = ["t", "dead"] }, Cancel);
        var file = typeof(OutageTextTests).Assembly.Location;
        await RunAsync("subscription create jobs --topic t --config dead.letter.topic=dead", 0);

        Assert.Contains("Subscription 'jobs' sends its dead letters to 'dead'", await RunAsync("topic rm dead -y", 0));
        Assert.Contains(
            "the password file 'missing' does not exist.",
            await RunAsync("topic list --user u --password-file missing", 1));
        var location = Path.GetRelativePath(Environment.CurrentDirectory, file);
        Assert.Contains($"but '{location}' is a file.", await RunAsync($"backup create --to {location}/sub", 1));

        async Task<string> RunAsync(string line, int exitCode) =>
            (await ClusterCli.RunAsync(cluster, line, exitCode, Cancel)).Error;
    }

    private static async Task UntilAsync(
        TestCluster cluster, string line, int exitCode, Func<string, string, bool> isDone)
    {
        (string Output, string Error) result;
        do
        {
            result = await ClusterCli.RunAsync(cluster, line, exitCode, Cancel);
        }
        while (!isDone(result.Output, result.Error));
    }
}
