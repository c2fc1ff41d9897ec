using System.CommandLine;
using System.Security.Cryptography;
using ClusterLog.Chaos.Swarm.Clients;
using ClusterLog.Chaos.Swarm.Commands;
using ClusterLog.Chaos.Swarm.Drawing;
using ClusterLog.Chaos.Swarm.Running;

namespace ClusterLog.Chaos.CommandLine;

/// <summary><c>swarm</c>: situations that seeds draw, each judged by a ledger of its records.</summary>
internal static class SwarmVerb
{
    private const int SeedMax = 1_000_000_000;

    private static readonly Option<int> Seed = new("--seed")
    {
        Description = "The first seed; when left out, a random one that draws faults",
        DefaultValueFactory = static _ => SituationDraw.FindSeedWithFaults(RandomNumberGenerator.GetInt32(SeedMax)),
    };

    private static readonly Option<int> Runs = RunVerb.Number("--runs", "How many consecutive seeds", 1, 1, 1_000_000);
    private static readonly Option<int> AtOnce = RunVerb.Number("--at-once", "Runs at the same time", 1, 1, 32);
    private static readonly Option<int> Lanes = RunVerb.Number("--lanes", "Topics in each run", 4, 1, 32);
    private static readonly Option<int> PortBase =
        RunVerb.Number("--port-base", "The first port; each run at a time takes 100", 23_400, 1_024, 60_000);

    private static readonly Option<double> Minutes =
        RunVerb.Number("--minutes", "Instead of --runs: start new runs for this long", 0.0, 0.0, 7 * 24 * 60);

    private static readonly Option<FileInfo> Replayed = new Option<FileInfo>("--situation")
    {
        Description = "The situation.jsonl of an earlier run, to be run again --runs times",
    }.AcceptExistingOnly();

    private static readonly Option<bool> Shrink = new("--shrink")
    {
        Description = "After a failure, look for the fewest choices that still fail",
    };

    private static readonly Option<string[]> Without = new("--without")
    {
        Description = "Leave out the features whose ids begin with this, such as Fault: or Reader:redis; repeatable",
    };

    private static readonly Option<FileInfo> Server = new Option<FileInfo>("--server")
    {
        Description = "Another build's ClusterLog.PowerLoss.dll, to run its brokers",
    }.AcceptExistingOnly();

    private static readonly Option<FileInfo> Previous = new Option<FileInfo>("--previous")
    {
        Description = "The last release's ClusterLog.PowerLoss.dll, so that some runs upgrade from it",
    }.AcceptExistingOnly();

    private static readonly Option<string> Bootstrap = new("--bootstrap")
    {
        Description = "HOST:PORT,... of a running test cluster without security, to use instead of starting brokers",
    };

    private static readonly Option<DirectoryInfo> Report = RunVerb.NewReportOption();

    public static Command Create()
    {
        const string Summary = "Draws settings, clients, commands and faults, and accounts for every record.";
        var command = new Command("swarm", Summary)
        {
            Seed, Runs, Minutes, AtOnce, Lanes, Without, Replayed, Shrink, Server, Previous, Bootstrap, Report,
            PortBase,
        };
        command.SetAction(static (parsed, cancellationToken) => RunAsync(parsed, cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        try
        {
            var existing = parsed.GetValue(Bootstrap) is { } addresses ? Site.AtUsualPorts(addresses.Split(',')) : null;
            var settings = new SwarmSettings(parsed.GetRequiredValue(Report).FullName, parsed.GetValue(PortBase))
            {
                Server = parsed.GetValue(Server)?.FullName,
                Previous = parsed.GetValue(Previous)?.FullName,
                Existing = existing,
            };
            var campaign = new Campaign(settings, TimeProvider.System, Console.Out)
            {
                AtOnce = parsed.GetValue(AtOnce),
                Shrinks = parsed.GetValue(Shrink),
            };
            return await campaign.RunAsync(ListSituations(parsed, existing is not null), cancellationToken) ? 0 : 1;
        }
        catch (Exception error) when (error is InvalidDataException or FormatException or IOException)
        {
            await Console.Error.WriteLineAsync($"error: {error.Message}");
            return Invocation.WrongUsage;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            await Console.Error.WriteLineAsync($"Interrupted. The logs are in {parsed.GetValue(Report)}.");
            return 1;
        }
    }

    private static IEnumerable<Situation> ListSituations(ParseResult parsed, bool isExisting)
    {
        var replayed = parsed.GetValue(Replayed) is { } file ? Situation.Read(file.FullName) : null;
        var prefixes = parsed.GetValue(Without) ?? [];
        foreach (var prefix in prefixes)
        {
            if (!FeatureTable.All.Any(feature => feature.Id.StartsWith(prefix, StringComparison.Ordinal)))
            {
                var kinds = string.Join(":, ", Enum.GetNames<FeatureKind>());
                throw new FormatException($"--without: no feature begins with '{prefix}'. They begin with {kinds}:");
            }
        }

        var kept = replayed?.Choices.Select(static one => one.Id) ?? FeatureTable.All.Select(static one => one.Id);
        if (!kept.Any(id => id.StartsWith($"{FeatureKind.Sender}:", StringComparison.Ordinal) && IsWanted(id)))
        {
            throw new FormatException("No sender is left, so the runs would test nothing.");
        }

        var upgrades = replayed?.Of(FeatureKind.Release).Any(choice => IsWanted(choice.Id)) is true;
        if (upgrades && parsed.GetValue(Previous) is null)
        {
            throw new FormatException("The situation has an upgrade. Give --previous, or --without Release:");
        }

        var duration = TimeSpan.FromMinutes(parsed.GetValue(Minutes));
        var started = TimeProvider.System.GetTimestamp();
        var numbers = duration == TimeSpan.Zero
            ? Enumerable.Range(0, parsed.GetValue(Runs))
            : Enumerable.Range(0, int.MaxValue).TakeWhile(_ => TimeProvider.System.GetElapsedTime(started) < duration);
        return numbers.Select(number =>
        {
            var seed = unchecked(parsed.GetValue(Seed) + number);
            var whole = replayed ?? SituationDraw.Draw(seed, parsed.GetValue(Lanes));
            var allowed = whole.Choices
                .Where(choice => IsWanted(choice.Id))
                .Where(choice => choice.Kind != FeatureKind.Release || parsed.GetValue(Previous) is not null)
                .Where(choice => !isExisting || !NeedsOwnCluster(choice));
            return whole with { Choices = [.. allowed] };
        });

        bool IsWanted(string id) => !prefixes.Any(prefix => id.StartsWith(prefix, StringComparison.Ordinal));
    }

    private static bool NeedsOwnCluster(Choice choice) => choice.Kind switch
    {
        FeatureKind.Broker or FeatureKind.Release or FeatureKind.Fault => true,
        FeatureKind.Reader => choice.Name is ClientTable.Link or ClientTable.Backup or ClientTable.Push,
        FeatureKind.Command => CommandTable.Find(choice).IsClusterWide,
        _ => false,
    };
}
