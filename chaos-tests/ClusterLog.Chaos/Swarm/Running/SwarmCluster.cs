using System.Collections.Concurrent;
using System.Globalization;
using ClusterLog.Chaos.Brokers;
using ClusterLog.Chaos.Nemeses;
using ClusterLog.Chaos.Runs;
using ClusterLog.Chaos.Schedules;
using ClusterLog.Chaos.Swarm.Clients;
using ClusterLog.Chaos.Swarm.Commands;
using ClusterLog.Chaos.Swarm.Drawing;
using ClusterLog.Client;

namespace ClusterLog.Chaos.Swarm.Running;

/// <summary>
/// The brokers of a situation, with their drawn settings and faults, and a standby if a lane needs one.
/// </summary>
internal sealed class SwarmCluster(Situation situation, SwarmSettings settings, RunClock clock, TimeProvider time)
    : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly ConcurrentQueue<string> _complaints = [];
    private readonly Choice? _upgrade = situation.Of(FeatureKind.Release).SingleOrDefault();
    private ClusterSettings? _current;
    private Cluster? _cluster;
    private Cluster? _standby;

    public Site Site => Site.Of(_cluster!);

    public Site? Standby => _standby is null ? null : Site.Of(_standby);

    /// <inheritdoc cref="LaneContext.KeyFile"/>
    public string? KeyFile { get; private set; }

    private string BrokerFolder => Path.Combine(settings.Folder, "brokers");

    private string StandbyFolder => Path.Combine(settings.Folder, "standby");

    /// <exception cref="IOException">The brokers do not come up.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        var drawn = await ListDrawnSettingsAsync();
        _current = Describe(SituationDraw.Brokers, settings.PortBase, BrokerFolder, drawn);
        var first = _current;
        if (_upgrade is not null)
        {
            // The last release does not know every setting, so the drawn ones come with the upgrade.
            string[] key = KeyFile is null ? [] : [$"{SettingFeatures.EncryptionKey}={KeyFile}"];
            first = Describe(SituationDraw.Brokers, settings.PortBase, BrokerFolder, key) with
            {
                Program = settings.Previous,
            };
        }

        _cluster = new Cluster(first, clock, time, OnExit);
        if (situation.Of(FeatureKind.Reader).Any(static reader => reader.Name == ClientTable.Link))
        {
            var portBase = settings.PortBase + (SwarmSettings.Ports / 2);
            var standby = Describe(brokers: 1, portBase, StandbyFolder, ["Links.AllowedSources=127.0.0.1"]);
            _standby = new Cluster(standby, clock, time, OnExit);
        }

        await Task.WhenAll(
            _cluster.StartAsync(cancellationToken), _standby?.StartAsync(cancellationToken) ?? Task.CompletedTask);
    }

    /// <summary>Injects the faults, heals them, and waits until the cluster has recovered.</summary>
    /// <remarks>An upgrade comes first, since faults would only show those of the last release.</remarks>
    public async Task StrikeAsync(Action<string> say, Action onRolledOut, CancellationToken cancellationToken)
    {
        if (_upgrade is null)
        {
            await InjectFaultsAsync(say, cancellationToken);
            return;
        }

        await Task.Delay(TimeSpan.FromMilliseconds(_upgrade.AtMs), time, cancellationToken);
        if (_upgrade.Name == FeatureTable.HeldUpgrade)
        {
            await RunUpgradeCommandAsync("hold", cancellationToken);
        }

        say("the upgrade begins");
        if (await _cluster!.RollOutAsync(_current!, cancellationToken) is { } complaint)
        {
            throw new IOException($"during the upgrade, {complaint}");
        }

        say("all brokers are upgraded");
        onRolledOut();
        await InjectFaultsAsync(say, cancellationToken);

        // A lane's command can have set a hold too.
        await RunUpgradeCommandAsync("finalize", cancellationToken);
        say("the upgrade is finalized");
    }

    /// <summary>What has been wrong with the cluster, or still is.</summary>
    public async Task<IReadOnlyList<string>> CheckAsync(CancellationToken cancellationToken)
    {
        try
        {
            var complaint = await _cluster!.WaitUntilWellAsync(Patience, cancellationToken)
                ?? await ReplicaCheck.RunAsync(_cluster.Admin, Patience, time, cancellationToken);
            return complaint is null ? [.. _complaints] : [.. _complaints, complaint];
        }
        catch (ClusterLogException error)
        {
            return [.. _complaints, $"the cluster has no status: {error.Message}"];
        }
    }

    public async ValueTask DisposeAsync()
    {
        await (_standby?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_cluster?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    private async Task InjectFaultsAsync(Action<string> say, CancellationToken cancellationToken)
    {
        var faults = situation.Of(FeatureKind.Fault).Select(static choice => new PlannedFault(
            Storm: 0,
            choice.AtMs,
            choice.Name,
            Broker: 1 + (int)((uint)choice.Draw % SituationDraw.Brokers),
            int.Parse(choice.Value, CultureInfo.InvariantCulture),
            choice.Draw));
        var schedule = new Schedule(situation.Seed, SituationDraw.Brokers, Storms: 1, CalmMs: 0, [.. faults]);
        using var log = new FaultLog(new RunFolder(settings.Folder));
        var run = new ScheduleRun(_cluster!, schedule, log, clock, time, say);
        foreach (var complaint in await run.RunAsync(cancellationToken))
        {
            _complaints.Enqueue(complaint);
        }
    }

    private async Task RunUpgradeCommandAsync(string verb, CancellationToken cancellationToken)
    {
        string[] arguments = ["cluster", "upgrade", verb];
        var result = await new Cli(time).RunAsync(Site, ledger: null, arguments, input: "", cancellationToken);
        if (result.ExitCode != 0)
        {
            throw new IOException($"cluster upgrade {verb}: {result}");
        }
    }

    private async Task<List<string>> ListDrawnSettingsAsync()
    {
        var drawn = new List<string>();
        foreach (var choice in situation.Of(FeatureKind.Broker))
        {
            var value = choice.Value;
            if (choice.Name == SettingFeatures.EncryptionKey)
            {
                KeyFile = await new ClusterSecurity(settings.Folder).CreateMasterKeyAsync();
                value = KeyFile;
            }

            drawn.Add($"{choice.Name}={value}");
        }

        return drawn;
    }

    private ClusterSettings Describe(int brokers, int portBase, string folder, IEnumerable<string> particular)
    {
        var store = Directory.CreateDirectory(Path.Combine(folder, "store"));
        return new ClusterSettings(brokers, portBase, folder, situation.Seed)
        {
            Program = settings.Server,
            IsolatesDamage = _upgrade is not null,
            HasKafka = true,
            HasGateways = true,
            HasRedis = true,
            HasPubSub = true,
            LogsElections = situation.Of(FeatureKind.Fault).Any(static fault => fault.Name == NemesisTable.NarrowLinks),
            Overrides =
            [
                "Web.Mode=api",
                "Push.AllowedDestinations=127.0.0.1",
                "Groups.Coordinators=3",
                "Compaction.Interval=1 s",
                $"TieredStorage.Location={store.FullName}",
                .. particular,
            ],
        };
    }

    // A broker whose disk fails ends with 1 and is started again. Nothing else may end one.
    private void OnExit(BrokerExit exit)
    {
        if (exit.Code != 1 || situation.Of(FeatureKind.Fault).Count == 0)
        {
            _complaints.Enqueue($"broker {exit.Broker} ended with exit code {exit.Code}: {exit.LastWords}");
        }
    }
}
