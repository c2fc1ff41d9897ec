using ClusterLog.Chaos.Swarm.Commands;
using ClusterLog.Chaos.Swarm.Drawing;
using ClusterLog.Checking.Histories;
using ClusterLog.Client;

namespace ClusterLog.Chaos.Swarm.Clients;

/// <summary>Readers that get a topic's records through the CLI: printed, backed up or mirrored.</summary>
internal static class CopyReaders
{
    private const int CopyAttemptsMax = 15;

    /// <summary>The CLI's commands that these readers use.</summary>
    public static IReadOnlyList<string> Commands { get; } =
    [
        "consume", "backup create", "backup verify", "backup restore", "link create", "link pause", "link resume",
        "link promote", "link failover",
    ];

    public static async Task ConsumeWithCliAsync(Reader reader, CancellationToken cancellationToken)
    {
        var output = await RequireAsync(reader, reader.Lane.Site, $"consume {reader.Topic}", cancellationToken);
        foreach (var line in output.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            reader.Take(line);
        }
    }

    /// <summary>A backup that succeeded has what was confirmed before it began.</summary>
    public static async Task BackUpAndRestoreAsync(Reader reader, CancellationToken cancellationToken)
    {
        var (lane, site) = (reader.Lane, reader.Lane.Site);
        var restored = $"{lane.Topic}-restored";
        await lane.WaitAsync(reader.Next(Situation.DurationMs), cancellationToken);
        reader.Account.EntitledUntil = lane.Ledger.Now;
        await AttemptAsync(reader, site, "backup create --to {folder}", cancellationToken);
        await lane.Drained.WaitAsync(cancellationToken);
        await RequireAsync(reader, site, "backup verify --from {folder}", cancellationToken);
        var restore = $"backup restore --from {{folder}} --topic {lane.Topic} --as {restored}";
        await RequireAsync(reader, site, restore, cancellationToken);
        await NativeClients.ReadToEndAsync(reader, site, restored, cancellationToken);
    }

    /// <summary>A mirror has everything after a promotion, and after a failover that began without a lag.</summary>
    public static async Task LinkAndPromoteAsync(Reader reader, CancellationToken cancellationToken)
    {
        var lane = reader.Lane;
        var standby = lane.Standby ?? throw new RefusedException("There is no second cluster.");
        var source = string.Join(',', lane.Site.Bootstrap);
        await lane.WaitAsync(reader.Next(Situation.DurationMs / 2), cancellationToken);
        var create = $"link create {lane.Topic} --clusterlog {source} --topic {lane.Topic}";
        await AttemptAsync(reader, standby, create, cancellationToken);
        if (reader.Next(3) == 0)
        {
            await lane.WaitAsync(reader.Next(4_000), cancellationToken);
            await RequireAsync(reader, standby, $"link pause {lane.Topic}", cancellationToken);
            await lane.WaitAsync(reader.Next(4_000), cancellationToken);
            await RequireAsync(reader, standby, $"link resume {lane.Topic}", cancellationToken);
        }

        await lane.Drained.WaitAsync(cancellationToken);
        var isCopied = await TryAwaitCopyAsync(lane, standby, cancellationToken);
        if (!isCopied)
        {
            // A link stops at records that its source has deleted first. The ledger needs a rule for each of them.
            await RequireAsync(reader, standby, $"link resume {lane.Topic} --accept-gap", cancellationToken);
            isCopied = await TryAwaitCopyAsync(lane, standby, cancellationToken);
        }

        // A failover is refused until the link has also copied the progress of groups and queues once.
        var isFailedOver = isCopied && reader.Next(2) == 0
            && (await RunAsync(reader, standby, $"link failover {lane.Topic} --yes", cancellationToken)).ExitCode == 0;
        if (!isFailedOver)
        {
            await RequireAsync(reader, standby, $"link promote {lane.Topic} --yes", cancellationToken);
        }

        await NativeClients.ReadToEndAsync(reader, standby, lane.Topic, cancellationToken);
    }

    private static async Task<bool> TryAwaitCopyAsync(
        LaneContext lane, Site standby, CancellationToken cancellationToken)
    {
        await using var source = lane.NewClient("source");
        await using var mirror = lane.NewClient("mirror", standby);
        var ends = await ListEndsAsync(source);
        for (var attempt = 0; attempt < CopyAttemptsMax; attempt++)
        {
            var topics = await mirror.Admin.ListTopicsAsync(cancellationToken);
            if (topics.Any(topic => topic.Name == lane.Topic) && ends.SequenceEqual(await ListEndsAsync(mirror)))
            {
                return true;
            }

            await lane.WaitAsync(1_000, cancellationToken);
        }

        return false;

        async Task<List<long?>> ListEndsAsync(ClusterLogClient client)
        {
            var topic = await client.Admin.DescribeTopicAsync(lane.Topic, cancellationToken);
            return [.. topic.Partitions.Select(static partition => partition.LatestOffset?.Value)];
        }
    }

    // Faults may make the command fail, and the reader then has no copy to be judged by.
    private static async Task AttemptAsync(Reader reader, Site site, string line, CancellationToken cancellationToken)
    {
        try
        {
            await RequireAsync(reader, site, line, cancellationToken);
        }
        catch (IOException error)
        {
            throw new RefusedException(error.Message, error);
        }
    }

    private static async Task<string> RequireAsync(
        Reader reader, Site site, string line, CancellationToken cancellationToken)
    {
        var result = await RunAsync(reader, site, line, cancellationToken);
        return result.Outcome == Outcome.Ok ? result.Output : throw new IOException($"{line}: {result}");
    }

    private static async Task<CliResult> RunAsync(
        Reader reader, Site site, string line, CancellationToken cancellationToken)
    {
        var folder = Path.Combine(reader.Lane.Folder, $"{reader.Topic}-backup");
        var arguments = line.Split(' ').Select(word => word == "{folder}" ? folder : word).ToList();
        if (arguments[0] == "backup" && reader.Lane.KeyFile is { } key)
        {
            arguments.AddRange(["--key-file", key]);
        }

        var result = await reader.Lane.Cli.RunAsync(site, reader.Lane.Ledger, arguments, input: "", cancellationToken);
        reader.Lane.Ledger.Note($"clusterlog {line}: {result}");
        return result;
    }
}
