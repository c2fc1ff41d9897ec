using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Client.Diagnosis;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog doctor`: the cluster's problems, and what mends them.</summary>
internal static class DoctorCommand
{
    public static Command Create(CliHost host)
    {
        var stalledAfter = Options.Duration(
            "--stalled-after", "Report queues, groups and links whose records have waited this long. Default: 5m");
        var command = new CliCommand(
            "doctor",
            "Find the cluster's problems, and say how to mend them",
            new("Examine the cluster", "clusterlog doctor"),
            new("Allow for hourly jobs", "clusterlog doctor --stalled-after 2h"),
            new("In a script", "clusterlog doctor -o json | jq -r '.findings[].code'"))
        {
            stalledAfter,
        };
        command.Details =
            "Prints each problem, worst first, with its evidence and remedy. It changes nothing, and needs Describe on "
            + "the cluster. Whatever has not answered after 4 s, or after --timeout, is a finding too. Exits with 4 if "
            + "a finding is critical, with 3 if one is a warning, and otherwise with 0.";
        command.SetAction((parse, cancellationToken) => RunAsync(
            new(host, parse),
            parse.GetValue(GlobalOptions.Timeout) ?? Doctor.TimeoutDefault,
            parse.GetValue(stalledAfter) ?? Doctor.StalledAfterDefault,
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        CommandContext context, TimeSpan timeout, TimeSpan stalledAfter, CancellationToken cancellationToken)
    {
        // Findings show queues under their given names already, and their commands must keep the stored ones.
        context.Names.IsVerbatim = true;
        await using var client = context.CreateClient();
        var findings = await Doctor.ExamineAsync(client, timeout, stalledAfter, cancellationToken);
        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(DoctorJson.From(findings))
            : DoctorText.Write(findings, context.Console.Palette);
        await context.Console.WriteAsync(text, cancellationToken);
        return findings.Select(static finding => finding.Severity).DefaultIfEmpty(Severity.Notice).Min() switch
        {
            Severity.Critical => ExitCode.Critical,
            Severity.Warning => ExitCode.Warnings,
            _ => ExitCode.Success,
        };
    }
}
