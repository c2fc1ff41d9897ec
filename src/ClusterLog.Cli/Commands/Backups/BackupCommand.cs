using System.CommandLine;
using System.Text;
using ClusterLog.Backup;
using ClusterLog.Cli.Output;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog backup create|list|verify|restore|prune`.</summary>
internal sealed class BackupCommand(CommandContext context, BackupFlags flags, ParseResult parse)
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(10);

    private readonly BackupRun _run = new(parse.GetValue(flags.Parallel) ?? BackupFlags.ParallelDefault, context.Warn);
    private IReadOnlyList<string>? _notRestored;

    public static Command Create(CliHost host)
    {
        var flags = new BackupFlags(host);
        var create = new CliCommand(
            "create",
            "Back up the running cluster",
            new("To a directory", "clusterlog backup create --to /mnt/backups"),
            new("To S3, encrypted", "clusterlog backup create --to s3://backups/prod --key-file backup.key")) { flags.To, flags.Full };
        var list = new CliCommand(
            "list",
            "List the backups in a location, oldest first",
            new("Print a table", "clusterlog backup list --from /mnt/backups"),
            new("Print JSON", "clusterlog backup list --from s3://backups/prod -o json")) { flags.From, flags.Endpoint };
        var verify = new CliCommand(
            "verify",
            "Read a whole backup and check its checksums",
            new("The newest", "clusterlog backup verify --from /mnt/backups"),
            new("An earlier one", "clusterlog backup verify --from /mnt/backups --id 20260301-020000-000")) { flags.From, flags.Id };
        var restore = new CliCommand(
            "restore",
            "Restore a backup into an empty cluster, or one topic into any",
            new("Everything", "clusterlog backup restore --from /mnt/backups"),
            new("One topic", "clusterlog backup restore --from /mnt/backups --topic pets --as pets-old")) { flags.From, flags.Id, flags.Topic, flags.As, flags.Replicas };
        var prune = new CliCommand(
            "prune",
            "Delete all but the newest backups",
            new("Keep seven", "clusterlog backup prune --from /mnt/backups --keep 7"),
            new("Encrypted", "clusterlog backup prune --from s3://backups/prod --keep 7 --key-file backup.key")) { flags.From, flags.Keep, flags.KeyFile, flags.Endpoint };
        foreach (var command in new[] { create, verify, restore })
        {
            Array.ForEach<Option>([flags.KeyFile, flags.Endpoint, flags.Parallel], command.Add);
        }

        restore.Add(flags.KeepAges);
        Array.ForEach([list, verify, restore, prune], command => command.Add(flags.ClusterId));
        create.Details = "Copies only the records that the location lacks. To resume an interrupted backup, run it again.";
        restore.Details = "Verifies the backup first. The topics become available together at the end. To resume an interrupted restore, run it again.";
        list.Aliases.Add("ls");
        list.SetAction((parse, token) => Of(parse).ListAsync(token));
        prune.SetAction((parse, token) => Of(parse).PruneAsync(token));
        create.SetAction((parse, token) => Of(parse).RunAsync("Created", (self, repository) => self.CreateAsync(repository, token), token));
        verify.SetAction((parse, token) => Of(parse).RunAsync("Verified", (self, repository) => self.VerifyAsync(repository, token), token));
        restore.SetAction((parse, token) => Of(parse).RunAsync("Restored", (self, repository) => self.RestoreAsync(repository, token), token));
        return new CliCommand(
            "backup",
            "Create, verify and restore backups",
            new("Back up", "clusterlog backup create --to /mnt/backups"),
            new("Restore", "clusterlog backup restore --from /mnt/backups"))
        {
            create, list, verify, restore, prune, BackupStatusCommand.Create(host),
        };

        BackupCommand Of(ParseResult parse) => new(new(host, parse), flags, parse);
    }

    private async Task<int> RunAsync(string done, Func<BackupCommand, BackupRepository, Task<BackupSummary>> work, CancellationToken cancellationToken)
    {
        using var repository = flags.Open(parse);
        Task<BackupSummary> running;
        await using (new ProgressLine(context.Console, context.Time, () => DescribeProgress(hasBar: true)))
        {
            for (running = work(this, repository); !running.IsCompleted;)
            {
                await ((Task)running).WaitAsync(LogInterval, context.Time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (!running.IsCompleted && !context.Console.IsErrorTerminal)
                {
                    await context.Console.Error.WriteLineAsync(DescribeProgress(hasBar: false));
                }
            }
        }

        var summary = await running;
        _notRestored?.ToList().ForEach(context.Warn);
        var added = parse.GetResult(flags.To) is null ? "" : $" ({HumanFormat.Bytes(summary.NewBytes)} new)";
        await context.Console.WriteAsync(
            context.Format == OutputFormat.Json
                ? CliJson.Write(ToJson(summary.Id, "complete", summary) with { NotRestored = _notRestored })
                : $"{done} backup {PrintableText.Escape(summary.Id)}: {HumanFormat.Count(summary.Topics, "topic")}, {HumanFormat.Bytes(summary.SizeBytes)}{added}.\n",
            cancellationToken);
        return ExitCode.Success;
    }

    private string DescribeProgress(bool hasBar)
    {
        var (phase, share, bytes) = _run.Progress();
        var bar = hasBar ? ProgressBar.Draw(share, 24) + " " : "";
        return $"{phase} {bar}{(int)(100 * share)}%, {HumanFormat.Bytes(bytes)}";
    }

    private async Task<BackupSummary> CreateAsync(BackupRepository repository, CancellationToken cancellationToken)
    {
        await using var client = Connect();
        await using var recorder = new BackupRecorder(client.Access, _run, $"{repository.Store}");
        try
        {
            var writer = new BackupWriter(client.Access, repository, _run);
            var summary = await writer.CreateAsync(parse.GetValue(flags.Full), cancellationToken);
            recorder.Succeeded(summary);
            return summary;
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            recorder.Failed(error.Message);
            throw;
        }
    }

    private async Task<BackupSummary> VerifyAsync(BackupRepository repository, CancellationToken cancellationToken)
    {
        var file = await Select(repository).ForVerifyAsync(context.Warn, cancellationToken);
        await repository.VerifyAsync(file.ReadManifest(repository.Cipher), _run, cancellationToken);
        return file.ReadSummary();
    }

    private async Task<BackupSummary> RestoreAsync(BackupRepository repository, CancellationToken cancellationToken)
    {
        var topic = parse.GetValue(flags.Topic);
        var newName = parse.GetValue(flags.As) is not { } text ? null
            : topic is null ? throw new UsageException("--as needs --topic.")
            : RestoredName.Parse(text);
        var file = await Select(repository)
            .ForRestoreAsync(Connect, isWhole: topic is null, context.Warn, cancellationToken);
        var (summary, manifest) = (file.ReadSummary(), file.ReadManifest(repository.Cipher));
        if (topic is not null)
        {
            manifest = manifest with { Partitions = [.. manifest.Partitions.Where(one => one.Topic == topic)], Offsets = [.. manifest.Offsets.Where(one => one.Topic == topic)] };
            summary = manifest.Partitions.Count > 0
                ? summary with { Topics = 1, Partitions = manifest.Partitions.Count, SizeBytes = manifest.Segments().Sum(static segment => segment.SizeBytes) }
                : throw new InvalidDataException($"Backup {summary.Id} has no topic '{topic}'.");
        }

        await using var client = Connect();
        var restorer = new BackupRestorer(client.Access, repository, _run)
        {
            KeepsAges = parse.GetValue(flags.KeepAges),
        };
        var replicas = parse.GetValue(flags.Replicas) ?? 0;
        _notRestored = await restorer.RestoreAsync(manifest, newName?.Stored ?? topic, replicas, cancellationToken);
        if (newName is not null && await newName.RecordAsync(client.Admin.Catalog, cancellationToken) is { } warning)
        {
            context.Warn(warning);
        }

        return summary;
    }

    private async Task<int> ListAsync(CancellationToken cancellationToken)
    {
        using var repository = flags.Open(parse);
        List<BackupJson> all = [];
        var only = flags.ClusterIdOf(parse);
        var stored = await repository.ListWithClustersAsync(cancellationToken);
        foreach (var (id, bytes, clusterId) in stored.Where(one => one.IsOf(only)))
        {
            try
            {
                var file = bytes is null ? null : await repository.LoadAsync(id, bytes.Value, cancellationToken);
                var state = file is null ? "incomplete" : "complete";
                all.Add(ToJson(id, state, file?.ReadSummary()) with { ClusterId = clusterId });
            }
            catch (InvalidDataException error)
            {
                context.Warn(error.Message);
                all.Add(ToJson(id, "corrupt") with { ClusterId = clusterId });
            }
        }

        var table = new TextTable("ID", "STATE", "TOPICS", "SIZE", "NEW", "KEY", "SECRETS", "CLUSTER");
        var text = new StringBuilder();
        all.ForEach(one => table.Add(
            one.Id,
            one.State,
            one.Topics is { } count ? $"{count}" : "-",
            Size(one.SizeBytes),
            Size(one.NewBytes),
            one.KeyId ?? "-",
            one.Secrets ?? "-",
            PrintableText.Escape($"{one.ClusterId ?? "-"} {one.ClusterName}".TrimEnd())));
        table.AppendTo(text, context.Console.Palette);
        await context.Console.WriteAsync(
            context.Format == OutputFormat.Json ? CliJson.Write(new BackupListJson(all)) : all.Count == 0 ? "No backups.\n" : text.ToString(), cancellationToken);
        return ExitCode.Success;

        static string Size(long? bytes) => bytes is { } known ? HumanFormat.Bytes(known) : "-";
    }

    private async Task<int> PruneAsync(CancellationToken cancellationToken)
    {
        using var repository = flags.Open(parse);
        var (keep, clusterId) = (parse.GetValue(flags.Keep)!.Value, flags.ClusterIdOf(parse));
        if (keep == 0 && clusterId is null)
        {
            throw new UsageException("--keep 0 deletes every backup of a cluster, so it needs --cluster-id.");
        }

        if (keep > 0 && clusterId == StoredBackup.UnknownCluster)
        {
            throw new UsageException("--cluster-id unknown needs --keep 0: the backups may span several clusters.");
        }

        var pruner = new BackupPruner(repository, context.Warn);
        var (deleted, bytes) = await pruner.PruneAsync(keep, clusterId, cancellationToken);
        await context.Console.WriteAsync(
            context.Format == OutputFormat.Json
                ? CliJson.Write(new BackupsPrunedJson(deleted, bytes))
                : $"Deleted {HumanFormat.Count(deleted.Length, "backup")} and freed {HumanFormat.Bytes(bytes)}.\n",
            cancellationToken);
        return ExitCode.Success;
    }

    private BackupSelection Select(BackupRepository repository) =>
        new(repository, parse.GetValue(flags.Id), flags.ClusterIdOf(parse));

    private ClusterLogClient Connect()
    {
        context.ClientOptions.FrameBytesMax = BackupRun.FrameBytesMax;
        return context.CreateClient();
    }

    private static BackupJson ToJson(string id, string state, BackupSummary? summary = null) =>
        new(id, BackupRepository.TimeOf(id), state, summary?.KeyId, summary?.Topics, summary?.Partitions,
            summary?.SizeBytes, summary?.NewBytes)
        {
            ClusterId = summary?.ClusterId,
            ClusterName = summary?.ClusterName,
            Secrets = summary switch
            {
                null => null,
                { KeyId: not null } => "encrypted",
                { OmittedSecrets: not null } => "omitted",
                _ => "plaintext",
            },
        };
}
