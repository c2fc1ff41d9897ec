using System.CommandLine;
using System.Globalization;
using System.IO.Compression;
using System.Text;
using ClusterLog.Cli.Output;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog support-bundle`: one archive with what a bug report needs.</summary>
internal static class SupportBundleCommand
{
    private static readonly TimeSpan TimeoutDefault = TimeSpan.FromSeconds(10);

    public static Command Create(CliHost host)
    {
        var file = Options.Text("--file", "FILE", "The ZIP file to create. Default: clusterlog-support-TIME.zip");
        var command = new CliCommand(
            "support-bundle",
            "Collect status, settings, metrics and recent logs from all brokers",
            new("For a bug report", "clusterlog support-bundle"),
            new("Choose the name", "clusterlog support-bundle --file incident.zip"))
        {
            file,
        };
        command.Details =
            "The archive has no secrets and no records, but it has names and addresses. A broker that has not answered "
            + "after 10 s, or after --timeout, is left out with a warning. Needs Describe, DescribeConfigs and Alter "
            + "on the cluster. An existing file is never overwritten.";
        command.SetAction((parse, cancellationToken) => RunAsync(
            new(host, parse),
            parse.GetValue(file),
            parse.GetValue(GlobalOptions.Timeout) ?? TimeoutDefault,
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        CommandContext context, string? path, TimeSpan timeout, CancellationToken cancellationToken)
    {
        context.Names.IsVerbatim = true;
        path ??= string.Create(
            CultureInfo.InvariantCulture, $"clusterlog-support-{context.Time.GetUtcNow():yyyyMMdd-HHmmss}.zip");
        await using var client = context.CreateClient();
        var bundle = await SupportBundle.CollectAsync(client, timeout, cancellationToken);
        await WriteAsync(path, bundle, cancellationToken);
        bundle.Missing.ForEach(missing => context.Warn($"The bundle lacks {missing}"));
        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(new SupportBundleJson(path, [.. bundle.Files.Keys], bundle.Missing))
            : $"Wrote {HumanFormat.Count(bundle.Files.Count, "file")} to {PrintableText.Escape(path)}\n";
        await context.Console.WriteAsync(text, cancellationToken);
        return ExitCode.Success;
    }

    private static async Task WriteAsync(string path, SupportBundle bundle, CancellationToken cancellationToken)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        await using var file = new FileStream(path, options);
        await using var archive = new ZipArchive(file, ZipArchiveMode.Create);
        foreach (var (name, content) in bundle.Files)
        {
            await using var entry = await archive.CreateEntry(name).OpenAsync(cancellationToken);
            await entry.WriteAsync(Encoding.UTF8.GetBytes(content), cancellationToken);
        }
    }
}
