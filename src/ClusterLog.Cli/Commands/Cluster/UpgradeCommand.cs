using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog cluster upgrade`: holds the feature level, so that an upgrade can be rolled back.</summary>
internal static class UpgradeCommand
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan RiseTimeMax = TimeSpan.FromSeconds(30);

    private static readonly CommandExample[] Examples =
    [
        new("Before the first restart", "clusterlog cluster upgrade hold"),
        new("In a script", "clusterlog cluster upgrade status -o json | jq .state"),
        new("Once you are sure of the new version", "clusterlog cluster upgrade finalize"),
    ];

    private delegate Task Step(Admin admin, TimeProvider time, CancellationToken cancellationToken);

    public static Command Create(CliHost host) =>
        new CliCommand("upgrade", "Hold or finalize an upgrade", Examples)
        {
            Create(host, "status", "Show the feature level, and whether it is held", step: null),
            Create(host, "hold", "Keep the feature level, so that all brokers can be rolled back", HoldAsync),
            Create(host, "finalize", "End the hold and raise the feature level, which cannot be undone", FinalizeAsync),
        };

    private static CliCommand Create(CliHost host, string name, string description, Step? step)
    {
        var command = new CliCommand(name, description, Examples);
        command.SetAction(async (parse, cancellationToken) =>
        {
            var context = new CommandContext(host, parse);
            await using var client = context.CreateClient();
            if (step is not null)
            {
                await step(client.Admin, context.Time, cancellationToken);
            }

            var status = await ReadAsync(client.Admin, cancellationToken);
            var text = context.Format == OutputFormat.Json ? CliJson.Write(status) : status.Describe();
            await context.Console.WriteAsync(text, cancellationToken);
            return ExitCode.Success;
        });
        return command;
    }

    private static async Task HoldAsync(Admin admin, TimeProvider time, CancellationToken cancellationToken) =>
        await admin.Catalog.ChangeAsync([UpgradeHold.Hold()], cancellationToken);

    private static async Task FinalizeAsync(Admin admin, TimeProvider time, CancellationToken cancellationToken)
    {
        var brokers = await admin.ListBrokersAsync(cancellationToken);
        var level = brokers.Max(static one => one.HighestFeatureLevel);

        // A broker that is down may be in the middle of a rollback.
        if (brokers.FirstOrDefault(one => one.HighestFeatureLevel < level || !one.IsConnected) is { } late)
        {
            var problem = late.IsConnected ? $"still runs version {PrintableText.Escape(late.Version)}" : "is down";
            throw new ClusterLogException(
                ErrorCode.InvalidArgument, $"Nothing was finalized, because broker {late.Id} {problem}.");
        }

        await admin.Catalog.ChangeAsync([UpgradeHold.Allow(level)], cancellationToken);
        var started = time.GetTimestamp();
        while ((await ReadAsync(admin, cancellationToken)).FeatureLevel < level)
        {
            if (time.GetElapsedTime(started) > RiseTimeMax)
            {
                throw new ClusterLogException(
                    ErrorCode.MetadataNotAvailable,
                    $"The hold has ended, but the feature level has not risen to {level} yet.");
            }

            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    private static async Task<UpgradeStatusJson> ReadAsync(Admin admin, CancellationToken cancellationToken)
    {
        var entries = await admin.Catalog.ListAsync(UpgradeHold.Kind, cancellationToken);
        var brokers = await admin.ListBrokersAsync(cancellationToken);
        return UpgradeStatusJson.Of(brokers, entries.FirstOrDefault(static one => one.Key == UpgradeHold.Key));
    }
}
