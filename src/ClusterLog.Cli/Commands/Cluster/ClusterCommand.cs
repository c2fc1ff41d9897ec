using System.CommandLine;
using ClusterLog.Cli.Output;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog cluster`: what the brokers say about themselves.</summary>
internal static class ClusterCommand
{
    /// <summary>Builds the group.</summary>
    public static Command Create(CliHost host) =>
        new CliCommand("cluster", "Inspect or upgrade the cluster", StatusExamples)
    {
        CreateStatus(host),
        UpgradeCommand.Create(host),
    };

    private static readonly CommandExample[] StatusExamples =
    [
        new("Check cluster health", "clusterlog cluster status"),
        new("Show every replica", "clusterlog cluster status --replicas"),
        new("Show every partition of a large cluster", "clusterlog cluster status --all"),
        new("In a script", "clusterlog cluster status -o json | jq .isHealthy"),
    ];

    private static CliCommand CreateStatus(CliHost host)
    {
        var replicas =
            new Option<bool>("--replicas", "-r") { Description = "Show each replica, not only those that differ" };
        var all = new Option<bool>("--all", "-a")
        {
            Description =
                $"Show all partitions. Default: in larger clusters, only the {StatusSelection.GroupsMax} worst whose "
                + "state is not 'equal'",
        };
        var command = new CliCommand(
            "status", "Show brokers, partitions, leaders and replica consistency", StatusExamples)
        {
            replicas,
            all,
        };
        command.Details =
            "Exits with 1 if a broker is unreachable, a partition or the metadata log has no leader, "
            + "a replica has failed or is lost, "
            + "replicas at the same offset have different checksums, or an internal or dead-letter topic is still "
            + "waiting for replicas on added brokers. Lag, under-replication and unready brokers are shown but exit "
            + "with 0.";
        command.SetAction((parse, cancellationToken) =>
            RunAsync(new CommandContext(host, parse), parse.GetValue(replicas), parse.GetValue(all), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        CommandContext context, bool showReplicas, bool all, CancellationToken cancellationToken)
    {
        await using var cluster = context.Connect();
        var status = await cluster.GetClusterStatusAsync(cancellationToken);
        var health = ClusterHealth.Of(status);
        var selection = StatusSelection.Of(status, health, all);
        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(StatusJson.From(status, health, selection))
            : StatusText.Write(status, health, selection, context.Console.Palette, showReplicas);
        await context.Console.WriteAsync(text, cancellationToken);
        context.WarnIfEven(await context.TryLookUpAsync(cluster.ListTopicsAsync, cancellationToken));
        return health.IsHealthy ? ExitCode.Success : ExitCode.Failed;
    }
}
