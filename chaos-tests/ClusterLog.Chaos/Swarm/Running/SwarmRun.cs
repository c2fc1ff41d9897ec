using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Security.Cryptography;
using ClusterLog.Chaos.Nemeses;
using ClusterLog.Chaos.Runs;
using ClusterLog.Chaos.Swarm.Clients;
using ClusterLog.Chaos.Swarm.Commands;
using ClusterLog.Chaos.Swarm.Drawing;
using ClusterLog.Chaos.Swarm.Ledgers;
using ClusterLog.Client;

namespace ClusterLog.Chaos.Swarm.Running;

/// <summary>One situation, from the first broker's start to the verdict.</summary>
internal sealed class SwarmRun(Situation situation, SwarmSettings settings, TimeProvider time)
{
    private readonly ConcurrentQueue<string> _timeline = [];
    private readonly RunClock _clock = new(time);
    private readonly List<LaneRun> _lanes = [];
    private readonly List<Violation> _violations = [];
    private LaneResult[] _results = [];

    private TimeSpan Now => TimeSpan.FromMicroseconds(_clock.Now);

    // Somebody else's cluster can have faults at any time.
    private bool HasFaults => settings.Existing is not null || situation.HasFaults;

    private bool LosesPower => settings.Existing is not null
        || situation.Of(FeatureKind.Fault).Any(static fault => NemesisTable.PowerLosses.Contains(fault.Name));

    private bool IsUpgraded => situation.Of(FeatureKind.Release).Count > 0;

    // The last release lacks the setting.
    private bool HasEmptyMarkers => !IsUpgraded
        && situation.Of(FeatureKind.Broker).Any(static setting => setting.Name == SettingFeatures.EmptyMarkers);

    public async Task<SwarmResult> RunAsync(CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(settings.Folder);
        situation.Write(settings.SituationFile);
        await using var cluster =
            settings.Existing is null ? new SwarmCluster(situation, settings, _clock, time) : null;
        try
        {
            await (cluster?.StartAsync(cancellationToken) ?? Task.CompletedTask);
            await RunLanesAsync(cluster, cancellationToken);
        }
        catch (Exception error) when (IsOfThisRun(error))
        {
            _violations.Add(new Violation(Violation.Unhealthy, $"the run could not go on: {error.Message}"));
            Say(error.ToString());
        }
        finally
        {
            await Task.WhenAll(_lanes.Select(static lane => lane.DisposeAsync().AsTask()));
        }

        var lines = _timeline.Concat(_results.SelectMany(static lane => lane.Timeline));
        await File.WriteAllLinesAsync(settings.TimelineFile, lines.Order(StringComparer.Ordinal), cancellationToken);
        return new SwarmResult(situation, settings, _violations, _results, Now);
    }

    // A port that is taken would fail every later run too.
    private static bool IsOfThisRun(Exception error) => error switch
    {
        IOException { InnerException: SocketException { SocketErrorCode: SocketError.AddressAlreadyInUse } } => false,
        _ => error is IOException or ClusterLogException or TimeoutException or HttpRequestException,
    };

    private async Task RunLanesAsync(SwarmCluster? cluster, CancellationToken cancellationToken)
    {
        var site = settings.Existing ?? cluster!.Site;
        _lanes.AddRange(await Task.WhenAll(
            situation.Lanes.Select(lane => CreateLaneAsync(lane, site, cluster, cancellationToken))));
        Say("the clients start");
        await Task.WhenAll(
        [
            Task.Delay(TimeSpan.FromMilliseconds(Situation.DurationMs), time, cancellationToken),
            cluster?.StrikeAsync(Say, EndRollout, cancellationToken) ?? Task.CompletedTask,
            .. _lanes.Select(lane => lane.RunAsync(cancellationToken)),
        ]);
        if (cluster is not null)
        {
            _lanes.ForEach(static lane => lane.Ledger.EndPowerLosses());
        }

        _results = await Task.WhenAll(_lanes.Select(lane => lane.FinishAsync(cancellationToken)));
        _violations.AddRange(_results.SelectMany(static lane => lane.Violations));
        Say("the lanes are judged");
        if (!HasFaults)
        {
            var (agrees, figures) = await DeletedWorkCounters.CompareAsync(site, _results, time, cancellationToken);
            Say(figures);
            if (!agrees)
            {
                var path = Path.Combine(settings.Folder, "deleted-work.txt");
                var stories = _results.SelectMany(static lane => lane.DeletedWorkStories);
                await File.WriteAllLinesAsync(path, stories, cancellationToken);
                _violations.Add(new Violation(Violation.Miscounted, $"{figures}. The expected records: {path}"));
            }
        }

        if (cluster is not null)
        {
            var complaints = await cluster.CheckAsync(cancellationToken);
            _violations.AddRange(complaints.Select(static complaint => new Violation(Violation.Unhealthy, complaint)));
        }
    }

    private async Task<LaneRun> CreateLaneAsync(
        int number, Site site, SwarmCluster? cluster, CancellationToken cancellationToken)
    {
        // Runs on an existing cluster must not meet the topics of earlier ones.
        var prefix = settings.Existing is null ? "lane" : $"swarm-{RandomNumberGenerator.GetHexString(8, true)}-";
        var choices = situation.Of(number);
        var setup = new LaneSetup($"{prefix}{number}", choices);
        await setup.CreateAsync(site, cancellationToken);
        var rules = new Rules
        {
            Topic = setup.TopicSettings,
            Queue = setup.QueueSettings,
            HasFaults = HasFaults,
            RolloutEnds = IsUpgraded ? TimeSpan.MaxValue : TimeSpan.Zero,
            PowerLossesEnd = LosesPower ? TimeSpan.MaxValue : TimeSpan.Zero,
        };
        var lane = new LaneContext
        {
            Topic = $"{prefix}{number}",
            Partitions = setup.Partitions,
            Traits = setup.Flags<Traits>(FeatureKind.Trait),
            Habits = setup.Flags<Habits>(FeatureKind.Habit),
            Ledger = new Ledger(rules, () => Now),
            Site = site,
            Standby = cluster?.Standby,
            KeyFile = cluster?.KeyFile,
            HasEmptyMarkers = HasEmptyMarkers,
            Cli = new Cli(time),
            Folder = settings.Folder,
            Time = time,
        };
        return new LaneRun(lane, setup, choices);
    }

    private void EndRollout() => _lanes.ForEach(static lane => lane.Ledger.EndRollout());

    private void Say(string text) => _timeline.Enqueue(Story.Line(Now, text.Trim()));
}
