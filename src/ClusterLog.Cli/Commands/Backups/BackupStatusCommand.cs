using System.CommandLine;
using System.Globalization;
using System.Text;
using ClusterLog.Backup;
using ClusterLog.Backup.Scheduling;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Client.Diagnosis;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog backup status`: the state of the brokers' scheduled backups.</summary>
internal static class BackupStatusCommand
{
    public static Command Create(CliHost host)
    {
        var command = new CliCommand(
            "status",
            "Show the last successful scheduled backup",
            new("Print its age", "clusterlog backup status"),
            new("In a script", "clusterlog backup status -o json | jq .ageSeconds"))
        {
            Details = "Exits with 1 if there is no good scheduled backup, if it is older than two intervals, "
                + "if the last run failed, or if no running broker has Backup.Location.",
        };
        command.SetAction((parse, token) => RunAsync(new(host, parse), token));
        return command;
    }

    private static async Task<int> RunAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var client = context.CreateClient();
        var cluster = await ClusterIdentity.ReadAsync(client.Access, cancellationToken);
        var entries = await client.Admin.Catalog.ListAsync(ScheduleState.Key.Kind, cancellationToken);
        var entry = entries.FirstOrDefault(static one => one.Key == ScheduleState.Key);
        var state = ScheduleState.Decode(entry, cluster.Id);
        var age = state.LastGood?.AgeAt(context.Time.GetUtcNow());
        var isScheduled = state.Schedule is not null && await HasSchedulerAsync(client, cancellationToken);
        var status = new BackupStatusJson(
            IsHealthy: isScheduled && state.Failures == 0 && age / 2 <= state.Schedule?.Interval,
            isScheduled,
            cluster.Id,
            state.LastGood is null ? null : state.Location,
            state.Schedule?.Interval.TotalSeconds,
            state.LastGood?.Id,
            state.LastGood?.StartedAt,
            age?.TotalSeconds,
            state.LastGood?.SizeBytes,
            state.Runner == 0 ? null : state.Runner,
            state.Failures,
            state.Error,
            state.LastGood?.KeyId is { Length: > 0 } keyId ? keyId : null);
        var text = context.Format == OutputFormat.Json ? CliJson.Write(status) : Describe(state, age, isScheduled);
        await context.Console.WriteAsync(text, cancellationToken);
        return status.IsHealthy ? ExitCode.Success : ExitCode.Failed;
    }

    // The stored schedule outlives the setting, so only the brokers know whether another backup will run.
    private static async Task<bool> HasSchedulerAsync(ClusterLogClient client, CancellationToken cancellationToken)
    {
        var status = await client.Admin.PollStatusAsync([], unhealthyMax: 0, cancellationToken);
        return BackupRules.IsScheduled(status);
    }

    private static string Describe(ScheduleState state, TimeSpan? age, bool isScheduled)
    {
        if (state.Schedule is not { } schedule)
        {
            return "No scheduled backup has run, or you lack Describe on the cluster. "
                + "Backups start once the brokers have Backup.Location and there is a topic.\n";
        }

        var text = new StringBuilder();
        Add("Last good backup", state.LastGood is { } good
            ? $"{good.Id}, {HumanFormat.Duration(age!.Value)} old, "
                + $"{HumanFormat.Bytes(good.SizeBytes)}, in {state.Location}"
            : "none");
        if (state.LastGood?.KeyId is { } keyId)
        {
            Add("Encryption", keyId.Length > 0 ? $"key {keyId}" : "none, so secrets are left out");
        }

        var overdue = age / 2 > schedule.Interval ? ", overdue" : "";
        Add("Schedule", isScheduled
            ? $"every {HumanFormat.Duration(schedule.Interval)} as of the last run{overdue}"
            : "off: no running broker has Backup.Location");
        Add("Running", state.Runner == 0 ? "no" : $"on broker {state.Runner}");
        if (state.Failures > 0)
        {
            Add("Failed", $"{HumanFormat.Count(state.Failures, "time")} in a row. {state.Error}");
        }

        return text.ToString();

        void Add(string label, string value) =>
            text.Append(CultureInfo.InvariantCulture, $"{label + ":",-18}{PrintableText.Escape(value)}\n");
    }
}
