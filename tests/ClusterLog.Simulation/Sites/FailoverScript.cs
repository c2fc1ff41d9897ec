using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Invariants;
using ClusterLog.Simulation.Worlds;
using static ClusterLog.Simulation.Transactions.TransactionHistory;
using static ClusterLog.Simulation.Worlds.WorldSettings;

namespace ClusterLog.Simulation.Sites;

/// <summary>
/// Links two sites under load, pauses and cuts the link, rolls the source back, fails over, and finishes the work at
/// the standby.
/// </summary>
internal sealed class FailoverScript : IWorkload
{
    private const int BacklogSeconds = 80;

    /// <summary>How long a link may take to notice another history, once nothing fails any more.</summary>
    private const long NoticeTimeMax = 60 * Second;

    /// <summary>How long a healthy broker may take to make a demotion durable.</summary>
    private const long SaveTimeMax = 2 * Second;

    private readonly Site _source;
    private readonly Site _standby;
    private readonly SitesPlan _plan;
    private readonly SiteLink _link;
    private readonly SitesChecker _checker;
    private Application _application;
    private string? _missing = "the link is not created";

    public FailoverScript(Site source, Site standby, SitesPlan plan)
    {
        _source = source;
        _standby = standby;
        _plan = plan;
        _link = new(source, standby, plan);
        _checker = new(source.World, plan);
        _application = new(source, plan.PauseMsMax);
        source.World.Observe(_checker);
        standby.World.Observe(_checker);
        standby.World.Observe(_link);
    }

    private World World => _standby.World;

    private SimulatedRandom Random => _standby.Random;

    public async void Start(World world)
    {
        await Task.WhenAll(StartSourceAsync(), SiteLayout.FoundAsync(_standby));
        await _link.CreateAsync();

        _missing = "the link cannot be paused or resumed";
        var failoverAt = _plan.Duration - (_plan.Settles ? 0 : Random.Between(0, 10 * Second));
        await world.Delay(Random.Between(0, Math.Max(0, failoverAt - world.Now) / 2));
        if (_plan.RollsBack)
        {
            await RollBackAsync();
        }
        else if (Random.Chance(600))
        {
            await InterruptAsync(() => _standby.PauseAsync(20_000));
        }

        await world.Delay(Math.Max(failoverAt - world.Now, Random.Between(0, 5 * Second)));
        if (_plan.Settles)
        {
            await SettleAsync();
        }

        await FailOverAsync();
        await Task.WhenAll(DrainAsync(), CheckOldSiteAsync());
        _missing = null;
    }

    public string? MissingForLiveness(World world) => _missing;

    private async Task StartSourceAsync()
    {
        await SiteLayout.FoundAsync(_source);
        await SiteLayout.DeclareAsync(_source, _plan);
        while (_plan.IsFirstCopySlow && _checker.Source[SiteLayout.Results].Count < BacklogSeconds)
        {
            if (await _application.ProduceAsync(SiteLayout.Results, [-1], SiteLink.SlowBytesPerSecond) != 0)
            {
                await _source.PauseAsync(300);
            }
        }

        RestartApplication();
    }

    private void RestartApplication()
    {
        _application.Stop();
        _application = new(_source, _plan.PauseMsMax);
        _application.StartProducers();
        _application.StartConsumers();
    }

    private async Task RollBackAsync()
    {
        // After a cold copy, both histories start with an election, and so tend to reuse indexes and terms.
        var brokers = _source.World.Brokers;
        var history = _checker.Source.Fork();
        var disks = brokers.Select(static broker => broker.Disk.Copy()).ToArray();
        _source.World.Trace.Note($"the disks are copied");
        if (Random.Chance(600))
        {
            RestartSource();
        }

        await World.Delay(Random.Between(Second, 10 * Second));
        await (Random.Chance(800) ? InterruptAsync(RestoreAsync) : RestoreAsync());

        async Task RestoreAsync()
        {
            _source.World.Trace.Note($"the disks are rolled back");
            _checker.OnRolledBack(history);
            foreach (var (broker, disk) in brokers.Zip(disks))
            {
                broker.RollBack(disk);
                broker.Start();
            }

            // A client that survived could commit an input whose output the rollback has lost.
            RestartApplication();
            await _standby.PauseAsync(15_000);
        }
    }

    private void RestartSource()
    {
        foreach (var broker in _source.World.Brokers)
        {
            broker.Crash(powerLost: false, losesAll: false);
            broker.Start();
        }
    }

    /// <summary>Cuts the link, pauses it, or both. Sometimes the operator never resumes it.</summary>
    private async Task InterruptAsync(Func<Task> meanwhile)
    {
        var pauses = Random.Chance(500);
        if (pauses)
        {
            await _link.ControlAsync(LinkAction.Pause);
        }

        _link.Network.IsCut = !pauses || Random.Chance(500);
        await meanwhile();
        _link.Network.IsCut = false;
        if (pauses && Random.Chance(700))
        {
            await _link.ControlAsync(LinkAction.Resume);
        }
    }

    private async Task SettleAsync()
    {
        _application.Stop();
        var deadline = World.Now + NoticeTimeMax;
        var link = await _link.WaitAsync(one => _checker.FindUnnoticed(one) is null || World.Now > deadline);
        var unnoticed = _checker.FindUnnoticed(link);
        Require(unnoticed is null, Invariant.MirrorsArePrefixes, $"A mirror has not stopped, though {unnoticed}.");

        // Without these, a link that copies nothing would keep every invariant.
        _missing = "a mirror neither catches up nor stops";
        await _link.WaitAsync(one => one.IsPaused
            || SiteLayout.All.All(mirror => _checker.HasCaughtUp(mirror) || SitesChecker.IsStopped(one, mirror)));
        _missing = "the consumers' progress is not copied";
        await _link.WaitAsync(one => one.IsPaused
            || _checker.HasProgress
            || one.Mirrors.Any(static mirror => mirror.State == MirrorState.Stopped));
    }

    private async Task FailOverAsync()
    {
        _missing = "the failover does not end";
        _checker.CheckStops(await _link.WaitAsync(static _ => true));
        var cuts = Random.Chance(600);
        if (cuts && !_plan.Settles && !_plan.RollsBack)
        {
            // A cut at a random time rarely falls between the two records of a transaction.
            var deadline = World.Now + (5 * Second);
            while (!_checker.HasSplitTransaction && World.Now < deadline)
            {
                await World.Delay(5 * Millisecond);
            }
        }

        _link.Network.IsCut = cuts;
        await _standby.PauseAsync(2_000);
        await _link.ControlAsync(LinkAction.Failover);
        var link = await _link.WaitAsync(
            static one => one.IsEnding && one.Mirrors.All(static mirror => mirror.State == MirrorState.Promoted));
        _checker.CheckTransactions(link);
        _application.Stop();
        _link.Network.IsCut = false;
    }

    private async Task DrainAsync()
    {
        _missing = "the standby does not finish the work";
        await SiteLayout.DeclareAsync(_standby, _plan);
        var application = new Application(_standby, pauseMsMax: 1_000);
        application.StartConsumers();
        while (!_checker.IsDrained)
        {
            await _standby.PauseAsync(1_000);
        }

        application.Stop();
        _missing = _plan.FencesSource ? "the old site is not demoted" : "the old site refuses writes after a drill";
    }

    private async Task CheckOldSiteAsync()
    {
        var link = await _link.WaitAsync(one => one.IsEnding
            && (!_plan.FencesSource || one.Mirrors.All(static mirror => mirror.SourceDemotion == SourceDemotion.Done)));
        if (_plan.FencesSource)
        {
            await WaitForDemotionAsync(link);
            if (Random.Chance(500))
            {
                RestartSource();
            }
        }

        var application = new Application(_source, _plan.PauseMsMax);
        var expected = _plan.FencesSource ? ErrorCode.ReadOnlyMirror : ErrorCode.None;
        await Task.WhenAll(link.Mirrors.Select(async mirror =>
        {
            while (await application.ProduceAsync(new(mirror.Topic, 0), [-1]) is var error && error != expected)
            {
                Require(error != ErrorCode.None, Invariant.DemotedTopicsRefuseWrites, $"{mirror.Topic} took a write.");
                await _source.PauseAsync(200);
            }
        }));
    }

    // A broker that lacks the demotion, or has lost it in a crash, accepts writes until its metadata has caught up.
    private async Task WaitForDemotionAsync(LinkDescription link)
    {
        while (!World.IsHealed || !_source.World.Brokers.All(HasApplied))
        {
            await _source.PauseAsync(200);
        }

        await World.Delay(SaveTimeMax);

        bool HasApplied(SimulatedBroker broker) => link.Mirrors.All(mirror =>
            broker.Life?.Metadata.Snapshot.Topics.GetValueOrDefault(mirror.Topic) is { Config.IsDemoted: true });
    }
}
